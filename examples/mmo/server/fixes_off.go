// SPDX-License-Identifier: MIT

//go:build !hotfix

package server

import (
	"errors"

	"github.com/troupe-go/troupe/server"
)

// errNoFixes: see fixes.go.
var errNoFixes = errors.New("-fix-key needs a program that was built with -tags hotfix")

func fixParts(key string) ([]server.Part, error) {
	if key != "" {
		return nil, errNoFixes
	}
	return nil, nil
}

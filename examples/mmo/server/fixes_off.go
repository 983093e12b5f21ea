// SPDX-License-Identifier: MIT

//go:build !hotfix

package server

import (
	"errors"

	"github.com/troupe-go/troupe/admin"
)

// errNoFixes: see fixes.go.
var errNoFixes = errors.New("-fix-key needs a program that was built with -tags hotfix")

func (i *Instance) openFixes(_ *admin.Desk, key string) error {
	if key != "" {
		return errNoFixes
	}
	return nil
}

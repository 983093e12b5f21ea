// SPDX-License-Identifier: MIT

//go:build !linux

package cases

import (
	"errors"

	"github.com/troupe-go/troupe/bench/compare"
)

var errNoNamespaces = errors.New("network namespaces need Linux")

func newNamespace(*compare.B, ...string) *namespace { panic(errNoNamespaces) }

func (*namespace) do(func() error) error { return errNoNamespaces }

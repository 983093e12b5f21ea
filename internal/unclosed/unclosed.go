// SPDX-License-Identifier: MIT

// Package unclosed lets several orm.DB share a store that a test owns.
package unclosed

import "github.com/troupe-go/troupe/orm"

// Store returns a view of s whose Close does nothing. It is an orm.FenceLater if s is one.
func Store(s orm.Store) orm.Store {
	if later, ok := s.(orm.FenceLater); ok {
		return laterView{later}
	}
	return view{s}
}

type view struct{ orm.Store }

func (view) Close() error { return nil }

type laterView struct{ orm.FenceLater }

func (laterView) Close() error { return nil }

// Capabilities makes a DB send the same requests as it would send the store itself.
func (v laterView) Capabilities() orm.Capabilities {
	can := v.FenceLater.Capabilities()
	if can.Self == orm.Store(v.FenceLater) {
		can.Self = nil
	}
	return can
}

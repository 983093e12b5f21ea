// SPDX-License-Identifier: MIT

//go:build !unix

package server

// keepOwner does nothing: new files inherit their permissions on this system.
func keepOwner(string) error { return nil }

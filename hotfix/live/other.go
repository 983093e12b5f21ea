// SPDX-License-Identifier: MIT

//go:build !linux || !amd64 || !cgo

package live

// Code is new code for functions.
type Code struct{}

// Check returns ErrUnsupported.
func Check() error { return ErrUnsupported }

// Load fails with ErrUnsupported.
func Load(string, []string) (*Code, error) { return nil, ErrUnsupported }

// Use fails with ErrUnsupported.
func Use(*Code, func() func()) (int, error) { return 0, ErrUnsupported }

// Settle returns 0.
func Settle() (int, error) { return 0, nil }

// Traps returns 0.
func Traps() uint64 { return 0 }

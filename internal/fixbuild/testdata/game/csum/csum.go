// Package csum has C code.
package csum

// int one(void) { return 1; }
import "C"

func One() int { return int(C.one()) }

// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import "testing"

func TestChecksum(t *testing.T) {
	// The example of RFC 1071, section 3, folded and inverted.
	if got := checksum(0, []byte{0x00, 0x01, 0xf2, 0x03, 0xf4, 0xf5, 0xf6, 0xf7}); got != ^uint16(0xddf2) {
		t.Errorf("got %#x", got)
	}
}

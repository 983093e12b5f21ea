// SPDX-License-Identifier: MIT

package codec

import (
	"bytes"
	"testing"
)

// TestIsPlain puts every byte at every place among neighbours that are just
// allowed.
func TestIsPlain(t *testing.T) {
	for _, around := range []byte{' ', '!', '#', '[', ']', 0x7f} {
		for length := range 18 {
			text := bytes.Repeat([]byte{around}, length)
			if !isPlain(string(text)) {
				t.Fatalf("isPlain(%q) = false", text)
			}
			for i := range text {
				for c := range 256 {
					text[i] = byte(c)
					want := c >= ' ' && c < 0x80 && c != '"' && c != '\\'
					if got := isPlain(string(text)); got != want {
						t.Fatalf("isPlain(%q) = %t", text, got)
					}
				}
				text[i] = around
			}
		}
	}
}

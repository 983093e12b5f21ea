// SPDX-License-Identifier: MIT

package wire

import "testing"

// TestSecretIsNoEncoding: the option changes neither what is written nor what is read.
func TestSecretIsNoEncoding(t *testing.T) {
	for tag, want := range map[string]string{"3,secret": "", ",secret": "", "3,secret,fixed": "fixed", "3,zigzag,secret": "zigzag"} {
		_, option, err := parseTag(tag, 3)
		if err != nil || option != want {
			t.Errorf("%q: got %q, %v, want %q", tag, option, err, want)
		}
	}
	if _, _, err := parseTag("3,secrets", 3); err == nil {
		t.Error("a typing mistake must not show a secret")
	}
}

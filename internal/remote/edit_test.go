// SPDX-License-Identifier: MIT

package remote

import "testing"

func TestSameValue(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{`500`, " 500"}: true, {`500`, "50"}: false, {`"ann"`, "ann"}: true, {`"ann"`, "ann "}: false, {`null`, ""}: false,
	} {
		if sameValue([]byte(pair[0]), pair[1]) != want {
			t.Errorf("%q: want %v", pair, want)
		}
	}
}

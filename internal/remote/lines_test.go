// SPDX-License-Identifier: MIT

package remote

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Operators' scripts contain these forms, which released versions accept.
func TestReleasedCommandLines(t *testing.T) {
	t.Setenv("TROUPE_TO", "")
	for line, want := range map[string]options{
		"-why x player/42 Grant -5":        {why: "x", rest: []string{"player/42", "Grant", "-5"}},
		"player/42 -why x Grant 5":         {why: "x", rest: []string{"player/42", "Grant", "5"}},
		"player/42 Grant -why x -json 5":   {why: "x", json: true, rest: []string{"player/42", "Grant", "5"}},
		"player/42 Say -why x -- hi -json": {why: "x", rest: []string{"player/42", "Say", "hi", "-json"}},
		"player/42 Wait -1h ---to=s -f=0":  {to: "s", rest: []string{"player/42", "Wait", "-1h"}},
		"-since 2d player/42 -erase":       {own: map[string]string{"since": "2d", "erase": ""}, rest: []string{"player/42"}},
	} {
		var own []ownFlag
		if want.own != nil {
			own = historyFlags
		}
		got, err := parse(strings.Fields(line), own...)
		require.NoError(t, err, line)
		require.Equal(t, want, got, line)
	}
}

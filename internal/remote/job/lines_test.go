// SPDX-License-Identifier: MIT

package job

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/remote"
)

// Operators' scripts contain these forms, which released versions accept.
func TestReleasedCommandLines(t *testing.T) {
	for line, want := range map[string]*options{
		"start -why x pay player Pay -5 -.5 -all":           {why: "x", all: true, words: []string{"pay", "player", "Pay", "-5", "-.5"}},
		"try -where A=1 player Pay --where=B>2 -- -x -json": {where: []string{"A=1", "B>2"}, words: []string{"player", "Pay", "-x", "-json"}},
		"try player Pay -only - -why x -- 5":                {only: "-", why: "x", words: []string{"player", "Pay", "5"}},
		"show -f -json=true pay -to s":                      {follow: true, json: true, to: "s", words: []string{"pay"}},
		"cancel pay -why a -why -dupe":                      {why: "-dupe", words: []string{"pay"}},
	} {
		args := strings.Fields(line)
		got, err := parse(remote.Troupe(), args[0], args[1:], false, io.Discard)
		require.NoError(t, err, line)
		require.Equal(t, want, got, line)
	}
}

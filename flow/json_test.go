// SPDX-License-Identifier: MIT

package flow_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/flow"
)

// The decoders of the Go releases report these errors differently.
func TestLinesOfSyntaxErrors(t *testing.T) {
	const start = "{\n\"a\": [\n{},\n{},\n{}\n],\n"
	for rest, want := range map[string]string{
		``:                       "line 6: unexpected end of file",
		`"b":`:                   "line 7: unexpected end of file",
		`"b": tru`:               "line 7: unexpected end of file",
		"\"b\": [1\n\n":          "line 7: unexpected end of file",
		"\"b\": trux\n}":         "line 7: invalid character 'x'",
		"\"b\": \"two\nlines\"}": `line 7: invalid character '\n'`,
		"b: 1\n}":                "line 7: invalid character 'b'",
		"\"b\": 1}\nx":           "unexpected text after the end of the chart",
	} {
		_, err := flow.Parse([]byte(start + rest))
		require.ErrorContains(t, err, want, rest)
	}
}

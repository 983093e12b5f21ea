// SPDX-License-Identifier: MIT

package troupe_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func FuzzParseTraceparent(f *testing.F) {
	const good = "00-ab000000000000000000000000000001-cd00000000000002-01"
	for text, valid := range map[string]bool{
		good: true, "01" + good[2:] + "-more": true,
		"": false, good[:54]: false, good + "-more": false, "01" + good[2:] + "x": false, "ff" + good[2:]: false, strings.ReplaceAll(good, "-", "_"): false,
		strings.Replace(good, "ab", "xy", 1): false, good[:36] + "0000000000000000-01": false,
	} {
		_, ok := troupe.ParseTraceparent(text)
		require.Equal(f, valid, ok, text)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		tc, ok := troupe.ParseTraceparent(text)
		if !ok {
			require.Zero(t, tc)
			return
		}
		require.Equal(t, "00"+strings.ToLower(text[2:55]), tc.Traceparent())
	})
}

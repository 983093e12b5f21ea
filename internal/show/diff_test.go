// SPDX-License-Identifier: MIT

package show

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDiff(t *testing.T) {
	long := strings.Repeat("x", 400)
	for _, c := range []struct {
		before, after string
		want          []Change
	}{
		{`{"a":1,"b":[1,2]}`, `{"a":1,"b":[1,2]}`, nil},
		{`{"a":{"n":9007199254740992}}`, `{"a":{"n":9007199254740993}}`, []Change{{"a.n", "9007199254740992", "9007199254740993"}}},
		{`{"a":null}`, `{"b":"<i>"}`, []Change{{"a", "null", ""}, {"b", "", `"<i>"`}}},
		{`{"bag":[1,2,3,4]}`, `{"bag":[1,3,4]}`, []Change{{"bag[1]", "2", ""}}},
		{`{"bag":[]}`, `{"bag":[{"id":7}]}`, []Change{{"bag[0]", "", `{"id":7}`}}},
		{`{"a":""}`, `{"a":"` + long + `"}`, []Change{{"a", `""`, `"` + long[:299] + "…"}}},
		{`[1,2,3,4]`, `[5,6,7,8]`, []Change{{"[0]", "1", "5"}, {"[1]", "2", "6"}, {"…", "", "2 more"}}},
	} {
		require.Equal(t, c.want, Diff([]byte(c.before), []byte(c.after), 2), c.after)
	}
}

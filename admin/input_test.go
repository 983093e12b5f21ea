// SPDX-License-Identifier: MIT

package admin_test

import (
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

func TestTypedRefs(t *testing.T) {
	for _, text := range []string{"player/42 ", " player / 42", "player/42\r\n", "player/42\u00a0", "\ufeffplayer/42\u200b", "player／４２"} {
		ref, err := admin.ParseRef(text)
		require.NoError(t, err, text)
		require.Equal(t, troupe.ID("player", 42), ref, text)
	}
	for _, key := range []string{"042", "+42", "#42", "42.0", "42,", "42；player/43", "4 2", "1,000", "4.2E+17", "99999999999999999999", "4\u200b2", "42\nplayer/43", "42/", "/42", "42#", "'42'", "<42>", "@ann", " @42", "＠ann", "@@ann", "@", `""`, " ", "\xb5"} {
		_, err := admin.ParseRef("player/" + key)
		require.ErrorIs(t, err, troupe.ErrBadArguments, key)
	}
	_, err := admin.ParseRef("player/@ann")
	require.ErrorContains(t, err, `write "ann"`)
	require.Equal(t, `player/"@ann"`, admin.FormatRef(troupe.Name("player", "@ann")))
	for _, name := range []string{"reds", "ann@example.com", "2026-03-04", "10,20", "李\u3000明"} {
		require.Equal(t, "guild/"+name, admin.FormatRef(troupe.Name("guild", name)))
	}
}

func FuzzFormatRef(f *testing.F) {
	for _, name := range []string{"reds", "reds ", "４２", "042", "@ann", `"`, "a\nb", "\xb5", ""} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		for _, ref := range []troupe.Ref{{Kind: "guild", Name: name}, {Kind: "game/guild", Node: "n1", Name: name}} {
			back, err := admin.ParseRef(admin.FormatRef(ref))
			require.NoError(t, err)
			require.Equal(t, ref, back)
		}
	})
}

func TestReadJSON(t *testing.T) {
	var v struct{ Why string }
	read := func(body string) error { // of unknown length
		return admin.ReadJSON(httptest.NewRequest("POST", "/", io.MultiReader(strings.NewReader(body))), 40, &v)
	}
	require.NoError(t, read("\ufeff{\"why\":\"x\"}\r\n"))
	require.Equal(t, "x", v.Why)
	for body, cause := range map[string]string{
		`{"wy":""}`: `unknown member "wy"`, `{"why":"","Why":""}`: "twice", `{} {}`: "invalid JSON", `{"why":`: "incomplete", ``: "incomplete",
		`[]`: "a JSON object", "{\"why\":\"\xe9\"}": "line 1 is not UTF-8",
		`{"why":"` + strings.Repeat("x", 40) + `"}`: "limit for this request is 40 bytes",
	} {
		require.ErrorContains(t, read(body), cause)
	}
}

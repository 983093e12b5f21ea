// SPDX-License-Identifier: MIT

package flow

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
)

// TestProblems: what can be wrong with a chart is told with its box.
func TestProblems(t *testing.T) {
	wide := strings.TrimSuffix(strings.Repeat(`{"id": "x%d", "do": "bite"},`, 33), ",")
	numbers := make([]any, 33)
	for i := range numbers {
		numbers[i] = i
	}
	for _, c := range []struct{ root, want string }{
		{`{"id": "c7ty", "do": "chase", "with": {"pace": 5}}`, `test, box c7ty "chase": pace is 5, but must be at most 3`},
		{`{"id": "a", "do": "chase", "with": {"pace": "1,5"}}`, `pace is "1,5", but must be a number`},
		{`{"id": "a", "do": "chase", "with": {"speed": 1}}`, `chase has no argument "speed"`},
		{`{"id": "a", "do": "chasse"}`, `no function "chasse" for beast; did you mean "chase"?`},
		{`{"id": "a", "do": "say", "with": {"item": 5}}`, `item is 5, which is not one of the 2 choices`},
		{`{"id": "a", "do": "say", "with": {"item": "Iron swird"}}`, `did you mean "Iron sword"?`},
		{`{"id": "a", "do": "say", "with": {"times": 1.5}}`, `times is 1.5, but must be a whole number`},
		{`{"id": "a", "do": "yes"}`, `yes is a condition or a value, not an action`},
		{`{"id": "a", "if": [{"ask": "bite"}], "do": "bite"}`, `bite is an action, not a condition`},
		{`{"id": "a", "if": [{"ask": "health"}], "do": "bite"}`, `health is a whole number: compare it with is, above or below`},
		{`{"id": "a", "if": [{"ask": "yes", "above": 5}], "do": "bite"}`, `above is 5, but must be true or false`},
		{`{"id": "a", "wait": "soon"}`, `wait is "soon": write a duration like`},
		{`{"id": "a", "wait": "4s..2s"}`, `the shorter duration must come first`},
		{`{"id": "a", "wait": "cron 61 * * * *"}`, `minute`},
		{`{"id": "a", "on": "slein"}`, `no event "slein"; did you mean "slain"?`},
		{`{"id": "a", "on": "slain", "where": {"who": 1}}`, `slain has no field "who"`},
		{`{"id": "a", "on": "slain", "where": {"monster": null}}`, `box a: a field of where is null, which would match any event`},
		{`{"id": "a", "set": "x", "to": 1}`, `the chart has no variable "x"`},
		{`{"id": "a", "chart": "nowhere"}`, `no chart "nowhere"`},
		{`{"id": "a", "chart": "test"}`, `the chart contains itself: test, test`},
		{`{"id": "a"}`, `test, box a: the box has no node type`},
		{`{"id": "a", "steps": []}`, `the box has no children`},
		{`{"id": "a b", "do": "bite"}`, `"a b" is not a valid id`},
		{`{"do": "bite"}`, `the box has no id`},
		{`{"id": "r", "steps": [{"id": "a", "do": "bite"}, {"id": "a", "do": "bite"}]}`, `two boxes have the id a: change one of them`},
		{`{"id": "r", "steps": [{"id": "a", "do": "bite", "next": "bb"}, {"id": "b", "do": "bite"}]}`, `test, box a "bite": jump target "bb" is not in the same sequence`},
		{`{"id": "r", "first": [{"id": "a", "do": "bite", "next": "b"}, {"id": "b", "do": "bite"}]}`, `next and else are only allowed on a child of a sequence`},
		{`{"id": "r", "first": [` + fmt.Sprintf(wide, numbers...) + `]}`, `the box has 33 children, but the limit is 32`},
		{`{"id": "r", "do": "bite", "wait": "1s"}`, `box r has "do" and "wait": a box can have only one node type`},
		{`{"id": "r", "do": "bite", "within": "1x"}`, `within is "1x"`},
		{`{"id": "r", "dо": "bite"}`, `has no field`}, // a Cyrillic o
		{`{"id": "r", "stesp": []}`, `box r has no field "stesp"; did you mean "steps"?`},
		{"{\"id\": \"r\",\n\"do\": \"bite\",\n\"do\": \"goHome\"}", `line 3: duplicate key "do"`},
		{`{"id": "r", "do": "bite"`, `line 1: `},
		{"{\n<<<<<<< ours\n\"id\": \"r\"}", `line 2: unresolved merge conflict`},
		{strings.Repeat(`{"id": "r", "repeat": `, 300) + `{}` + strings.Repeat("}", 300), `boxes are nested more than 64 levels deep`},
		{`{"id": "r", "note": "` + strings.Repeat("x", MaxBytes) + `"}`, `but the limit is 262144`},
	} {
		_, err := open("test", c.root)
		require.ErrorIs(t, err, ErrCharts, "%s", c.want)
		require.ErrorContains(t, err, c.want)
	}
	huge := `{"id": "r", "steps": [`
	for i := range 1001 {
		huge += fmt.Sprintf(`{"id": "x%d", "do": "bite"},`, i)
	}
	_, err := open("test", strings.TrimSuffix(huge, ",")+"]}")
	require.ErrorContains(t, err, "more than 1000 boxes")
}

func TestWarnings(t *testing.T) {
	b := newBuilder([]Palette{palette()}, nil, nil, map[string]*Source{"test": mustParse(t, `{"self": "beast", "root": {"id": "r", "steps": [
		{"id": "a", "do": "bite", "next": "end"}, {"id": "b", "repeat": {"id": "c", "do": "bite"}}]}}`)})
	b.build("test")
	require.Equal(t, []Problem{
		{Chart: "test", Box: "b", What: "repeat", Field: "repeat", Text: "the loop never waits, so it repeats at every step", Warning: true},
		{Chart: "test", Box: "b", Text: "the box is unreachable", Warning: true},
	}, b.problems)
}

func mustParse(t *testing.T, text string) *Source {
	t.Helper()
	s, err := Parse([]byte(text))
	require.NoError(t, err)
	return s
}

// TestFilesAsPeopleSaveThem: the same chart, or the cause.
func TestFilesAsPeopleSaveThem(t *testing.T) {
	clean := Format(mustParse(t, `{"self": "beast", "chart": "test", "root": `+common+`}`))
	for name, text := range map[string][]byte{
		"byte order mark":  append([]byte("\ufeff"), clean...),
		"Windows":          bytes.ReplaceAll(clean, []byte("\n"), []byte("\r\n")),
		"capital letters":  bytes.ReplaceAll(clean, []byte(`"steps"`), []byte(`"Steps"`)),
		"numbers as texts": bytes.ReplaceAll(clean, []byte(`0.5`), []byte(`"0.5"`)),
		"blanks in times":  bytes.ReplaceAll(clean, []byte(`"1s"`), []byte(`"1 S"`)),
		"blanks in names":  bytes.ReplaceAll(clean, []byte(`"beast"`), []byte(`" beast "`)),
		"empty lines":      bytes.ReplaceAll(clean, []byte("\n"), []byte("\n\n")),
	} {
		c, err := Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{"test.json": {Data: text}}})
		require.NoError(t, err, name)
		r, err := Begin[beast](c, "test")
		require.NoError(t, err, name)
		b := &beast{home: 10, x: 10, prey: 30}
		for ms := int64(0); ms < 4000; ms += 100 {
			r.Step(b, at(ms))
		}
		require.Equal(t, int64(2), b.health, name)
	}
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(string(clean))) {
		wide = append(wide, byte(u), byte(u>>8))
	}
	_, err := Parse(wide)
	require.NoError(t, err)
	_, err = Parse(append(clean[:len(clean)-4:len(clean)-4], 0xe9))
	require.ErrorContains(t, err, "not UTF-8")
}

func TestNamesOfFiles(t *testing.T) {
	chart := []byte(`{"chart": "wolf", "self": "beast", "root": {"id": "r", "do": "bite"}}`)
	_, err := Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{"fox.json": {Data: chart}}})
	require.ErrorContains(t, err, `fox: the "chart" field is wolf`)
	_, err = Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{"wolf.json": {Data: chart}, "Wolf.json": {Data: chart}}})
	require.ErrorContains(t, err, "only in letter case")
	c, err := Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{"wolf.json": {Data: chart}}, Dir: t.TempDir() + "/absent"})
	require.NoError(t, err)
	_, err = Begin[beast](c, "wolfs")
	require.ErrorIs(t, err, ErrNoChart)
	require.ErrorContains(t, err, `did you mean "wolf"?`)
	_, err = Begin[slain](c, "wolf")
	require.ErrorContains(t, err, `is for beast, not for slain`)
}

// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// reload saves a run and loads it again.
func reload(t *testing.T, r *Run[beast]) {
	t.Helper()
	next, lost, err := r.run.p.load(r.run.save(), r.run.last)
	require.NoError(t, err)
	require.Empty(t, lost)
	r.run.switchTo(nil, r.run.last, &next)
}

func TestWholeNumbersStayExact(t *testing.T) {
	for _, id := range []int64{7, 1<<53 + 1, 262_144_000_000_004_099, math.MaxInt64 - 1, math.MinInt64} {
		c, err := open("main", `{"self": "beast", "vars": {"id": 0.5}, "root": {"id": "r", "steps": [
			{"id": "s", "set": "id", "to": {"get": "health"}}, {"id": "w", "wait": "1s"}, {"id": "a", "set": "id", "add": 1},
			{"id": "c", "chart": "sub", "with": {"n": {"var": "id"}}}]}}`,
			"sub", fmt.Sprintf(`{"self": "beast", "vars": {"n": 0}, "root": {"id": "r", "do": "bite",
				"if": [{"var": "n", "is": %d}, {"var": "n", "above": %d}]}}`, id+1, id))
		require.NoError(t, err)
		r, err := Begin[beast](c, "main")
		require.NoError(t, err)
		b := &beast{health: id}
		r.Step(b, at(0))
		reload(t, r)
		require.Equal(t, Done, r.Step(b, at(1000)), id)

		v, err := (&dynamicArg{from: Float, param: &Param{Type: Int}}).convert(numberOf(id))
		require.NoError(t, err)
		require.Equal(t, IntOf(id), v)
	}
}

// TestInvalidArgumentFailsBox: a looked-up value is checked like a literal.
func TestInvalidArgumentFailsBox(t *testing.T) {
	for _, x := range []struct {
		value, box string
		want       Status
	}{
		{"2", `"do": "say", "with": {"times": {"var": "v"}}`, Done},
		{"2.5", `"do": "say", "with": {"times": {"var": "v"}}`, Failed},
		{"10", `"do": "say", "with": {"times": {"var": "v"}}`, Failed},
		{"4", `"do": "say", "with": {"item": {"var": "v"}}`, Done},
		{"5", `"do": "say", "with": {"item": {"var": "v"}}`, Failed},
		{"-1", `"if": [{"ask": "ledAway", "not": true, "with": {"beyond": {"var": "v"}}}], "do": "bite"`, Failed},
		{"9007199254740993", `"do": "wander", "with": {"pace": {"var": "v"}}`, Failed},
		{strconv.FormatInt(math.MaxInt64, 10), `"set": "v", "add": 1`, Failed},
	} {
		r := begin(t, `{"self": "beast", "vars": {"v": `+x.value+`}, "root": {"id": "r", `+x.box+`}}`)
		require.Equal(t, x.want, r.Step(&beast{}, at(0)), x)
	}
}

func TestNarrowIntegers(t *testing.T) {
	for _, x := range []struct {
		param       Param
		least, most int64
	}{{Param{Type: Int, Bits: 32}, math.MinInt32, math.MaxInt32}, {Param{Type: Int, Bits: 8, Unsigned: true}, 0, math.MaxUint8}} {
		for n, fits := range map[int64]bool{x.least - 1: false, x.least: true, x.most: true, x.most + 1: false} {
			_, err := x.param.value(Arg{Text: fmt.Sprint(n), Number: true}, nil)
			require.Equal(t, fits, err == nil, "literal %d", n)
			_, err = (&dynamicArg{from: Int, param: &x.param}).convert(IntOf(n))
			require.Equal(t, fits, err == nil, "looked up %d", n)
		}
	}
}

func TestVariableNamesSurviveSaving(t *testing.T) {
	for _, name := range []string{"", "kills:wolf", "stage:2 of 3", "a (b) $c", "100%", "狼"} {
		r := begin(t, strings.ReplaceAll(`{"self": "beast", "vars": {"x V": 0}, "root": {"id": "r", "steps": [
			{"id": "s", "set": "x V", "to": 3}, {"id": "w", "wait": "1s"}, {"id": "b", "if": [{"var": "x V", "is": 3}], "do": "bite"}]}}`, " V", name))
		r.Step(&beast{}, at(0))
		reload(t, r)
		require.Equal(t, Done, r.Step(&beast{}, at(1000)), name)
	}
	old, _, err := parseState("$kills:wolf:7 r:o:1", 0)
	require.NoError(t, err, "as older versions saved it")
	require.Equal(t, map[string]int64{savedName("kills:wolf"): 7}, old.vars)
}

func TestWeightZero(t *testing.T) {
	const loot = `{"self": "beast", "root": {"id": "r", "pick": [{"id": "a", "weight": 0, "do": "a"}, {"id": "b", "weight": 0.1, "do": "b"}, {"id": "c", "weight": 0, "do": "a"}]}}`
	r, b := begin(t, string(Format(mustParse(t, loot)))), &beast{}
	for ms := range int64(200) {
		r.Step(b, at(ms))
	}
	require.Equal(t, 200, count(b.did, "b"))
	for weight, want := range map[string]string{"0": "all children of the box have weight 0", `"NaN"`: "expected a number"} {
		_, err := open("test", strings.Replace(loot, "0.1", weight, 1))
		require.ErrorContains(t, err, want)
	}
}

func TestDurationsAreExact(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"4.35s": 4350 * time.Millisecond, "1 500 ms": 1500 * time.Millisecond, "20000d1ms": 20000*24*time.Hour + time.Millisecond,
		"0": 0, "30M 1D": 1470 * time.Minute, ".5d1d": 36 * time.Hour, "0.001d": 86400 * time.Millisecond, "1.S": time.Second,
	} {
		got, err := parseDuration(text)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	for _, text := range []string{"1 30m", "0s...4s", "1.2.3s", "1.2.3d", "-1s", "5", "30000d", "999999d"} {
		_, _, err := parseSpan(text)
		require.Error(t, err, text)
	}
	require.Equal(t, Running, begin(t, `{"id": "r", "wait": "0.5ms"}`).Step(&beast{}, at(0)), "it never ends early")
}

func TestArgumentGivenTwice(t *testing.T) {
	_, err := open("test", `{"id": "r", "do": "chase", "with": {"pace": 1, "Pace": 2}}`)
	require.ErrorContains(t, err, "pace is given twice")
}

func TestErrorsAreCut(t *testing.T) {
	text := make(Errors, 250).Error()
	require.Equal(t, 101, strings.Count(text, "\n"))
	require.Contains(t, text, "and 150 more")
}

// BenchmarkOpen checks that the time to open charts grows in proportion to their size.
func BenchmarkOpen(b *testing.B) {
	list := func(n int, format string) string {
		all := make([]string, n)
		for i := range all {
			all[i] = fmt.Sprintf(format, i)
		}
		return strings.Join(all, ",")
	}
	for _, n := range []int{100, 1000} {
		var broken []string
		for i := range n {
			broken = append(broken, fmt.Sprint("chart", i), `{"id": "r", "steps": [`+list(30, `{"id": "b%[1]d", "do": "gone%[1]d"}`)+`]}`)
		}
		b.Run(fmt.Sprint("charts with missing functions/", n), func(b *testing.B) {
			for b.Loop() {
				_, err := open(broken...)
				require.ErrorIs(b, err, ErrCharts)
			}
		})
		variables := `{"self": "beast", "vars": {` + list(20*n, `"v%d":0`) + `}, "root": {"id": "r", "do": "bite"}}`
		b.Run(fmt.Sprint("variables/", 20*n), func(b *testing.B) {
			for b.Loop() {
				_, err := open("test", variables)
				require.NoError(b, err)
			}
		})
	}
}

// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
)

// beast is what the charts of these tests are for.
type beast struct {
	x, home, prey, goal float64
	health              int64
	did                 []string
	answer              func(name string) bool
	act                 func(name string) Status
	keys                []uint64
}

type slain struct {
	Monster int64
	By      string
}

func (b *beast) walk(to, pace float64) Status {
	if b.x < to {
		b.x += pace
		return Running
	}
	b.x = to
	return Done
}

// palette is what troupe gen would write for beast.
func palette() Palette {
	self := func(s any) *beast { return s.(*beast) }
	say := func(name string) func(any, *Turn) Status {
		return func(s any, t *Turn) Status {
			b := self(s)
			word := name
			if t.Stopping() {
				word = "stop " + name
			}
			b.did, b.keys = append(b.did, word), append(b.keys, t.Key())
			if b.act != nil && !t.Stopping() {
				return b.act(name)
			}
			return Done
		}
	}
	return Palette{
		Package: "flow",
		Funcs: []Func{
			{Self: "beast", Name: "ledAway", Params: []Param{{Name: "beyond", Type: Float, Default: "100", Min: "0"}}, Ask: func(s any, t *Turn) bool { return self(s).x > self(s).home+t.Float(0) }},
			{Self: "beast", Name: "seesPrey", Ask: func(s any, _ *Turn) bool { return self(s).prey != 0 && self(s).prey-self(s).x < 50 }},
			{Self: "beast", Name: "health", Result: Int, Get: func(s any, _ *Turn) Value { return IntOf(self(s).health) }},
			{Self: "beast", Name: "goHome", Waits: true, Do: func(s any, _ *Turn) Status { return self(s).walk(self(s).home, 1) }},
			{Self: "beast", Name: "chase", Was: []string{"hunt"}, Waits: true, Params: []Param{{Name: "pace", Type: Float, Default: "1", Min: "0", Max: "3"}}, Do: func(s any, t *Turn) Status { return self(s).walk(self(s).prey, t.Float(0)) }},
			{Self: "beast", Name: "bite", Do: func(s any, _ *Turn) Status { self(s).health++; return Done }},
			{Self: "beast", Name: "wander", Waits: true, Params: []Param{{Name: "pace", Type: Float}}, Do: func(s any, t *Turn) Status {
				if t.First() {
					self(s).goal = self(s).home + 20
				}
				return self(s).walk(self(s).goal, t.Float(0))
			}},
			{Self: "beast", Name: "a", Waits: true, Tidy: true, Do: say("a")},
			{Self: "beast", Name: "b", Waits: true, Tidy: true, Do: say("b")},
			{Self: "beast", Name: "c", Waits: true, Do: say("c")},
			{Self: "beast", Name: "yes", Ask: func(s any, _ *Turn) bool { return self(s).answer("yes") }},
			{Self: "beast", Name: "no", Ask: func(s any, _ *Turn) bool { return self(s).answer("no") }},
			{Self: "beast", Name: "say", Params: []Param{{Name: "text", Type: String}, {Name: "times", Type: Int, Max: "9"}, {Name: "item", Type: Int, List: "item"}}, Do: func(s any, t *Turn) Status {
				self(s).did = append(self(s).did, fmt.Sprint(t.Text(0), t.Int(1)))
				return Done
			}},
		},
		Events: []Event{{
			Name: "slain", Type: reflect.TypeFor[slain](), Fields: []Param{{Name: "monster", Type: Int}, {Name: "by", Type: String}},
			Field: func(e any, i int) Value {
				if i == 0 {
					return IntOf(e.(slain).Monster)
				}
				return StringOf(e.(slain).By)
			},
		}},
	}
}

var items = List{Type: "item", Choices: func() []Choice {
	return []Choice{{Value: "0", Name: "Nothing"}, {Value: "4", Name: "Iron sword"}}
}}

// open opens charts that are given as name, root, name, root.
func open(files ...string) (*Charts, error) {
	m := fstest.MapFS{}
	for i := 0; i < len(files); i += 2 {
		text := files[i+1]
		if !strings.Contains(text, `"root"`) {
			text = `{"self": "beast", "root": ` + text + `}`
		}
		m[files[i]+".json"] = &fstest.MapFile{Data: []byte(text)}
	}
	return Open(Config{Palettes: []Palette{palette()}, Files: m, Lists: []List{items}, Zone: time.UTC, Logger: slog.New(slog.DiscardHandler)})
}

func begin(t testing.TB, root string) *Run[beast] {
	t.Helper()
	c, err := open("test", root)
	require.NoError(t, err)
	r, err := Begin[beast](c, "test")
	require.NoError(t, err)
	return r
}

func at(ms int64) time.Time { return time.UnixMilli(1e12 + ms) }

const common = `{"id": "k3fa", "first": [
  {"id": "p8x2", "while": [{"ask": "ledAway", "with": {"beyond": 100}}], "do": "goHome"},
  {"id": "w5nd", "while": [{"ask": "seesPrey"}], "steps": [
    {"id": "c7ty", "do": "chase", "with": {"pace": 1}},
    {"id": "m2qe", "do": "bite"},
    {"id": "z9rk", "wait": "1s"}
  ]},
  {"id": "h4ub", "steps": [
    {"id": "t6vs", "do": "wander", "with": {"pace": 0.5}},
    {"id": "e1jg", "wait": "3s"}
  ]}
]}`

func TestMonster(t *testing.T) {
	r, b := begin(t, common), &beast{home: 10, x: 10}
	for ms := int64(0); ms < 10_000; ms += 100 { // 40 steps to the goal, then a rest
		r.Step(b, at(ms))
	}
	require.InDelta(t, 30, b.x, 0.1)
	b.prey = 60
	for ms := int64(10_000); ms < 16_000; ms += 100 {
		r.Step(b, at(ms))
	}
	require.InDelta(t, 60, b.x, 0.1)
	require.Equal(t, int64(3), b.health, "a bite a second, once it is there")
}

// TestStopsInOrder is FC2: the last one first, and stopping before starting.
func TestStopsInOrder(t *testing.T) {
	r := begin(t, `{"id": "r", "first": [{"id": "x", "if": [{"ask": "yes"}], "do": "c"}, {"id": "y", "all": [{"id": "a", "do": "a"}, {"id": "b", "do": "b"}]}]}`)
	yes := false
	b := &beast{answer: func(string) bool { return yes }, act: func(string) Status { return Running }}
	r.Step(b, at(0))
	yes = true
	r.Step(b, at(1))
	require.Equal(t, []string{"a", "b", "stop b", "stop a", "c"}, b.did)
}

// TestTakesOverOnce is FC3: what has taken over and failed does not restart the others
// at every step.
func TestTakesOverOnce(t *testing.T) {
	r := begin(t, `{"id": "r", "first": [{"id": "x", "while": [{"ask": "yes"}], "do": "c"}, {"id": "y", "do": "a"}]}`)
	yes := false
	b := &beast{answer: func(string) bool { return yes }, act: func(name string) Status {
		if name == "c" {
			return Failed
		}
		return Running
	}}
	r.Step(b, at(0))
	yes = true
	for ms := range int64(5) {
		r.Step(b, at(1+ms))
	}
	require.Equal(t, []string{"a", "stop a", "c", "a", "a", "a", "a", "a"}, b.did)
	require.Equal(t, 1, count(b.did, "c"))
	yes = false
	r.Step(b, at(10))
	yes = true
	r.Step(b, at(11))
	require.Equal(t, 2, count(b.did, "c"))
}

func count(list []string, word string) (n int) {
	for _, w := range list {
		if w == word {
			n++
		}
	}
	return n
}

// TestEvents is FC4: an event is heard by the boxes whose turn came before it.
func TestEvents(t *testing.T) {
	r := begin(t, `{"id": "r", "steps": [{"id": "o", "on": "slain", "where": {"monster": 2}, "times": 2}, {"id": "b", "do": "bite"}]}`)
	b := &beast{}
	require.Equal(t, Running, r.Tell(b, at(0), slain{Monster: 2}), "it begins, and hears")
	r.Tell(b, at(0), slain{Monster: 1})
	require.Zero(t, b.health)
	require.True(t, r.Wake().IsZero())
	require.Equal(t, Done, r.Tell(b, at(0), slain{Monster: 2}))
	require.Equal(t, int64(1), b.health)
}

func TestTimeLimit(t *testing.T) {
	r := begin(t, `{"id": "r", "steps": [{"id": "o", "on": "slain", "within": "7d", "else": "late"}, {"id": "b", "do": "bite", "next": "end"}, {"id": "late", "do": "c"}]}`)
	b := &beast{}
	r.Step(b, at(0))
	require.Equal(t, 7*24*time.Hour, r.Wake().Sub(at(0)))
	require.Equal(t, Done, r.Tell(b, at(8*24*3600*1000), slain{}), "the end came first")
	require.Equal(t, []string{"c"}, b.did)
	require.Zero(t, b.health)
}

func TestCron(t *testing.T) {
	r := begin(t, `{"id": "r", "wait": "cron 0 20 * * 6"}`)
	r.Step(&beast{}, at(0))
	require.Equal(t, time.Saturday, r.Wake().UTC().Weekday())
	require.Equal(t, 20, r.Wake().UTC().Hour())
}

func TestVariablesAndSubcharts(t *testing.T) {
	c, err := open("main", `{"self": "beast", "vars": {"tries": 0}, "root": {"id": "r", "steps": [
		{"id": "i", "set": "tries", "add": 1},
		{"id": "s", "chart": "sub/say", "with": {"n": {"var": "tries"}}},
		{"id": "q", "if": [{"var": "tries", "below": 3}], "do": "bite", "next": "i", "else": "end"}]}}`,
		"sub/say", `{"self": "beast", "vars": {"n": 7}, "root": {"id": "r", "do": "say", "with": {"text": "try ", "times": {"var": "n"}}}}`)
	require.NoError(t, err)
	r, err := Begin[beast](c, "main")
	require.NoError(t, err)
	b := &beast{}
	for r.Step(b, at(0)) == Running {
	}
	require.Equal(t, []string{"try 1", "try 2", "try 3"}, b.did)
}

func TestPickGoesByWeight(t *testing.T) {
	r := begin(t, `{"id": "r", "pick": [{"id": "a", "weight": 9, "do": "a"}, {"id": "b", "do": "b"}]}`)
	b := &beast{}
	for ms := range int64(2000) {
		r.Step(b, at(ms))
	}
	require.InDelta(t, 1800, count(b.did, "a"), 100)
}

func TestKeys(t *testing.T) {
	r := begin(t, `{"id": "r", "repeat": {"id": "a", "do": "a"}}`)
	b := &beast{}
	r.Step(b, at(0))
	s := r.run.save()
	r.Step(b, at(1))
	again, lost, err := r.run.p.load(s, 0)
	require.NoError(t, err)
	require.Empty(t, lost)
	again.step(b, 5, nil, nil)
	require.NotEqual(t, b.keys[0], b.keys[1])
	require.Equal(t, b.keys[1], b.keys[2], "the same step after a crash")
}

func TestReloadGoesOn(t *testing.T) {
	files := fstest.MapFS{"test.json": {Data: []byte(`{"self": "beast", "root": {"id": "r", "steps": [{"id": "w", "wait": "10s"}, {"id": "b", "do": "bite"}]}}`)}}
	c, err := Open(Config{Palettes: []Palette{palette()}, Files: files})
	require.NoError(t, err)
	r, err := Begin[beast](c, "test")
	require.NoError(t, err)
	b := &beast{}
	r.Step(b, at(0))
	files["test.json"] = &fstest.MapFile{Data: []byte(`{"self": "beast", "root": {"id": "r", "steps": [{"id": "n", "do": "c"}, {"id": "w", "within": "1d", "wait": "99s"}, {"id": "b", "do": "bite"}, {"id": "b2", "do": "bite"}]}}`)}
	require.NoError(t, c.Reload())
	r.Step(b, at(9_000))
	require.Zero(t, b.health)
	r.Step(b, at(10_000))
	require.Equal(t, int64(2), b.health, "the time that it has waited counts, and the new step is there")
	require.Empty(t, b.did)

	files["test.json"] = &fstest.MapFile{Data: []byte(`{"self": "beast", "root": {"id": "r", "do": "bites"}}`)}
	err = c.Reload()
	require.ErrorIs(t, err, ErrCharts)
	require.ErrorContains(t, err, `test, box r "bites": no function "bites" for beast; did you mean "bite"?`)
	r.Step(b, at(20_000)) // what ran runs on
}

// BenchmarkStep is the interpreter with functions that do next to nothing: a step of each of 10,000
// monsters in turn. share is what they take of a processor core if each steps 10 times a second.
func BenchmarkStep(b *testing.B) {
	c, err := open("test", common)
	require.NoError(b, err)
	c.of = &actorView{entries: map[string]*entry{}} // as In does in an actor
	random := rand.New(rand.NewPCG(1, 2))
	runs, all := make([]*Run[beast], 10_000), make([]beast, 10_000)
	for i := range runs {
		runs[i], err = Begin[beast](c, "test")
		require.NoError(b, err)
		all[i].home = random.Float64() * 1000
		if all[i].x = all[i].home; i%4 == 0 {
			all[i].prey = all[i].home + 40
		}
	}
	now := at(0)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		n := i % len(runs)
		if n == 0 {
			now = now.Add(100 * time.Millisecond)
		}
		runs[n].Step(&all[n], now)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)*10*float64(len(runs))/1e9*100, "%core")
	b.ReportMetric(float64(int(unsafe.Sizeof(Run[beast]{}))+8*len(runs[0].run.cells)), "B/run")
}

func TestStepAllocatesNothing(t *testing.T) {
	r, b := begin(t, common), &beast{home: 10, x: 10, prey: 30}
	now := at(0)
	require.Zero(t, testing.AllocsPerRun(1000, func() {
		now = now.Add(100 * time.Millisecond)
		r.Step(b, now)
	}))
}

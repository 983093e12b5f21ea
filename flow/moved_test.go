// SPDX-License-Identifier: MIT

package flow

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestMoved is FC6: where a saved run goes on whose box is gone.
func TestMoved(t *testing.T) {
	wait := func(id string) string { return `{"id": "` + id + `", "on": "slain"}` }
	both := func(left string) string {
		return `{"id": "r", "steps": [{"id": "s", "do": "bite"}, {"id": "both", "all": [{"id": "l", "steps": [` + left + `]}, ` + wait("m") + `, {"id": "d", "do": "c"}]}]}`
	}
	for _, c := range []struct {
		name, before, after, moved string
		runs, lost                 []string
	}{
		{"gone", `{"id": "r", "steps": [` + wait("x") + `]}`, `{"id": "r", "steps": [` + wait("y") + `]}`, ``, nil, []string{"x"}},
		{"a sister", `{"id": "r", "steps": [` + wait("x") + `]}`, `{"id": "r", "steps": [{"id": "n", "do": "c"}, ` + wait("y") + `]}`, `"x": "y"`, []string{"r"}, nil},
		{"over two versions", `{"id": "r", "steps": [` + wait("x") + `]}`, `{"id": "r", "steps": [{"id": "n", "do": "c"}, ` + wait("z") + `]}`, `"x": "y", "y": "z"`, []string{"r"}, nil},
		{"another kind of box", `{"id": "r", "steps": [` + wait("x") + `]}`, `{"id": "r", "steps": [{"id": "x", "wait": "1h"}, ` + wait("y") + `]}`, `"x": "y"`, []string{"r"}, nil},
		{"deeper", `{"id": "r", "steps": [` + wait("x") + `]}`, `{"id": "r", "steps": [{"id": "n", "do": "c"}, {"id": "in", "first": [` + wait("y") + `]}]}`, `"x": "y"`, []string{"r", "in"}, nil},
		{"another root", `{"id": "x", "on": "slain"}`, `{"id": "r", "steps": [{"id": "n", "do": "c"}, ` + wait("y") + `]}`, `"x": "y"`, []string{"r"}, nil},
		{"what runs beside it goes on", both(wait("x")), both(wait("y")), `"x": "y"`, []string{"r", "both", "l", "m"}, nil},
		{"nor is it lost silently", both(wait("x")), both(wait("y")), ``, nil, []string{"x"}},
		{"back", both(wait("x")), both(wait("y")), `"x": "s"`, []string{"r"}, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, b := begin(t, c.before), &beast{}
			require.Equal(t, Running, r.Step(b, at(0)))
			did := len(b.did)
			after, err := open("test", `{"self": "beast", "moved": {`+c.moved+`}, "root": `+c.after+`}`)
			require.NoError(t, err)
			next, lost, err := (*after.entries.Load())["test"].active.Load().load(r.run.save(), at(0).UnixMilli())
			require.NoError(t, err)
			require.Equal(t, c.lost, lost)
			if lost != nil {
				return
			}
			require.Equal(t, c.runs, next.in())
			require.Equal(t, Running, next.step(b, at(1).UnixMilli(), nil, nil))
			if c.name == "back" {
				did++
			}
			require.Len(t, b.did, did, "nothing else is done again")
		})
	}
}

// TestMovedInSubchart: a chart that is put in says for itself what has moved.
func TestMovedInSubchart(t *testing.T) {
	const main = `{"self": "beast", "vars": {"n": 1}, "root": {"id": "r", "steps": [{"id": "z", "set": "n", "to": 0}, {"id": "s", "chart": "sub", "with": {"m": 7}}, {"id": "q", "if": [{"var": "n", "is": 0}], "do": "c"}]}}`
	before, err := open("main", main, "sub", `{"self": "beast", "vars": {"m": 3}, "root": {"id": "x", "on": "slain"}}`)
	require.NoError(t, err)
	r, err := Begin[beast](before, "main")
	require.NoError(t, err)
	b := &beast{}
	r.Step(b, at(0))
	after, err := open("main", main, "sub", `{"self": "beast", "vars": {"m": 3}, "moved": {"x": "y"}, "root": {"id": "w", "steps": [{"id": "n", "do": "bite"}, {"id": "y", "if": [{"var": "m", "is": 7}], "on": "slain"}]}}`)
	require.NoError(t, err)
	next, lost, err := (*after.entries.Load())["main"].active.Load().load(r.run.save(), 0)
	require.NoError(t, err)
	require.Empty(t, lost)
	e := after.event(slain{})
	require.Equal(t, Running, next.step(b, at(1).UnixMilli(), nil, nil))
	require.Equal(t, Done, next.step(b, at(2).UnixMilli(), e, slain{}), "variables have kept their values")
	require.Equal(t, []string{"c"}, b.did)
	require.Zero(t, b.health)
}

// TestZeroVariable: a variable that has become 0 is not set again.
func TestZeroVariable(t *testing.T) {
	c, err := open("test", `{"self": "beast", "vars": {"n": 5}, "root": {"id": "r", "steps": [{"id": "a", "set": "n", "to": 0}, {"id": "w", "wait": "1s"}, {"id": "say", "do": "say", "with": {"text": "n ", "times": {"var": "n"}}}]}}`)
	require.NoError(t, err)
	r, err := Begin[beast](c, "test")
	require.NoError(t, err)
	b := &beast{}
	r.Step(b, at(0))
	r.Step(b, at(500))
	r.Step(b, at(1000))
	require.Equal(t, []string{"n 0"}, b.did)
}

// TestRandomVersions takes a box away from charts at work. A run whose box is there stays as it is,
// one whose box is gone is known to be lost, or goes on where the chart says, and is whole.
func TestRandomVersions(t *testing.T) {
	kept, gone, led := 0, 0, 0
	for seed := range uint64(1500) {
		random := rand.New(rand.NewPCG(seed, 2))
		source := chart(random)
		r := begin(t, string(Format(source)))
		self := &beast{answer: func(string) bool { return random.IntN(2) == 0 }, act: func(string) Status { return Status(1 + random.IntN(3)) }}
		now := int64(0)
		for range 1 + random.IntN(8) {
			now += 100
			r.Step(self, at(now))
		}
		if !r.run.runs() {
			continue
		}
		removed := removeOne(random, source.Root)
		if removed == nil {
			continue
		}
		var all []string
		walk(source.Root, func(b *Box) { all = append(all, b.ID) })
		if random.IntN(2) == 0 {
			source.Moved = []Named{{Name: removed.ID, Arg: Arg{Text: all[random.IntN(len(all))]}}}
		}
		c, err := open("test", string(Format(source)))
		require.NoError(t, err)
		next, lost, err := (*c.entries.Load())["test"].active.Load().load(r.run.save(), at(now).UnixMilli())
		require.NoError(t, err)
		before, after := r.run.in(), next.in()
		ran := slices.Contains(before, removed.ID)
		switch {
		case ran && source.Moved == nil:
			require.Contains(t, lost, removed.ID)
			gone++
		case ran:
			require.Empty(t, lost)
			led++
		case len(lost) == 0 && source.Moved == nil:
			require.Equal(t, before, after)
			kept++
		}
		whole(t, &next)
		next.step(self, at(now+100).UnixMilli(), nil, nil)
		whole(t, &next)
	}
	t.Log(kept, "stayed,", gone, "lost,", led, "led elsewhere")
	require.Greater(t, min(kept, gone, led), 20)
}

func walk(b *Box, see func(*Box)) {
	see(b)
	for _, child := range b.children() {
		walk(child, see)
	}
}

// removeOne takes a child away that has sisters, and the jumps to it.
func removeOne(random *rand.Rand, root *Box) (removed *Box) {
	var lists []*[]*Box
	walk(root, func(b *Box) {
		for _, list := range []*[]*Box{&b.Steps, &b.First, &b.All, &b.Race} {
			if len(*list) > 1 {
				lists = append(lists, list)
			}
		}
	})
	if len(lists) == 0 {
		return nil
	}
	list := lists[random.IntN(len(lists))]
	i := random.IntN(len(*list))
	removed = (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	for _, s := range *list {
		for _, to := range []*string{&s.Next, &s.Else} {
			if *to == removed.ID {
				*to = ""
			}
		}
	}
	return removed
}

// whole checks that what runs hangs together: each box in one that runs, and leads to it.
func whole(t *testing.T, r *run) {
	t.Helper()
	for i := 1; i < len(r.p.ops); i++ {
		o := &r.p.ops[i]
		if r.cells[o.cell] == 0 {
			continue
		}
		parent := &r.p.ops[o.parent]
		cell := r.cells[parent.cell]
		require.NotZero(t, cell, "%s runs, and %s does not", o.id, parent.id)
		switch parent.kind {
		case kindSteps, kindFirst, kindPick, kindSub:
			require.Equal(t, int32(i), int32(uint32(cell)), "%s runs, and %s is elsewhere", o.id, parent.id)
		}
	}
}

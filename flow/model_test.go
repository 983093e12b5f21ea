// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// model runs a chart slowly, on its boxes as the file has them: what a step means,
// written a second time.
type model struct {
	now     int64
	begun   map[string]int64 // boxes that run: when they began
	at      map[string]string
	count   map[string]int
	over    map[string]map[string]bool // first: who has taken over and failed
	done    map[string]map[string]bool // all
	event   bool
	ask     func(name string) bool
	act     func(name string) Status
	stopped func(name string)
}

func newModel() *model {
	return &model{begun: map[string]int64{}, at: map[string]string{}, count: map[string]int{}, over: map[string]map[string]bool{}, done: map[string]map[string]bool{}}
}

func (m *model) allowed(b *Box, running bool) bool {
	for _, a := range b.If {
		if !running && m.ask(a.Ask) == a.Not {
			return false
		}
	}
	for _, a := range b.While {
		if m.ask(a.Ask) == a.Not {
			return false
		}
	}
	return true
}

func (m *model) runs(b *Box) bool { _, ok := m.begun[b.ID]; return ok }

func (m *model) stop(b *Box) {
	for _, child := range slices.Backward(b.children()) {
		m.stop(child)
	}
	if m.runs(b) && (b.Do == "a" || b.Do == "b") {
		m.stopped(b.Do)
	}
	m.forget(b)
}

func (m *model) forget(b *Box) {
	delete(m.begun, b.ID)
	delete(m.at, b.ID)
	delete(m.count, b.ID)
	delete(m.over, b.ID)
	delete(m.done, b.ID)
}

func (m *model) step(b *Box) Status {
	if !m.allowed(b, m.runs(b)) {
		if m.runs(b) {
			m.stop(b)
		}
		return Failed
	}
	return m.enter(b)
}

func (m *model) enter(b *Box) Status {
	limit, _ := parseDuration(b.Within)
	if b.Within != "" && m.runs(b) && m.now >= m.begun[b.ID]+limit.Milliseconds() {
		m.stop(b)
		return Failed
	}
	s := m.do(b)
	if s == Running {
		if !m.runs(b) {
			m.begun[b.ID] = m.now
		}
	} else {
		m.forget(b)
	}
	return s
}

func (m *model) do(b *Box) Status {
	switch {
	case b.Do != "":
		return m.act(b.Do)
	case b.Wait != "":
		d, _ := parseDuration(b.Wait)
		if m.runs(b) && m.now >= m.begun[b.ID]+d.Milliseconds() || d == 0 {
			return Done
		}
		return Running
	case b.On != "":
		if m.runs(b) && m.event {
			m.count[b.ID]++
		}
		if m.count[b.ID] >= max(1, b.Times) {
			return Done
		}
		return Running
	case b.Fail:
		return Failed
	case b.Repeat != nil:
		if s := m.step(b.Repeat); s == Running {
			return s
		} else if m.count[b.ID]++; b.Times > 0 && m.count[b.ID] >= b.Times {
			return s
		}
		return Running
	case b.Race != nil:
		for _, child := range b.Race {
			if s := m.step(child); s != Running {
				m.stop(b)
				return s
			}
		}
		return Running
	case b.All != nil:
		if m.done[b.ID] == nil {
			m.done[b.ID] = map[string]bool{}
		}
		left := false
		for _, child := range b.All {
			if m.done[b.ID][child.ID] {
				continue
			}
			switch m.step(child) {
			case Failed:
				m.stop(b)
				return Failed
			case Running:
				left = true
			default:
				m.done[b.ID][child.ID] = true
			}
		}
		if left {
			return Running
		}
		return Done
	case b.First != nil:
		return m.first(b)
	}
	return m.steps(b)
}

func (m *model) first(b *Box) Status {
	if m.over[b.ID] == nil {
		m.over[b.ID] = map[string]bool{}
	}
	over := m.over[b.ID]
	for n, child := range b.First {
		running := slices.IndexFunc(b.First, func(c *Box) bool { return c.ID == m.at[b.ID] })
		questions := len(child.If)+len(child.While) > 0
		var s Status
		switch {
		case n == running:
			s = m.step(child)
		case questions && !m.allowed(child, false):
			delete(over, child.ID)
			continue
		case n < running && (!questions || over[child.ID]):
			continue
		default:
			if running > n {
				m.stop(b.First[running])
				delete(m.at, b.ID)
			}
			s = m.enter(child)
		}
		if s == Failed {
			over[child.ID] = true
			if n == running {
				delete(m.at, b.ID)
			}
			continue
		}
		if m.at[b.ID] = child.ID; s != Running {
			delete(m.at, b.ID)
		}
		return s
	}
	return Failed
}

func (m *model) steps(b *Box) Status {
	n := max(0, slices.IndexFunc(b.Steps, func(c *Box) bool { return c.ID == m.at[b.ID] }))
	for n < len(b.Steps) {
		child := b.Steps[n]
		s := m.step(child)
		if s == Running {
			m.at[b.ID] = child.ID
			return Running
		}
		to := child.Next
		if s == Failed {
			if to = child.Else; to == "" {
				return Failed
			}
		}
		switch to {
		case "":
			n++
		case "end":
			return Done
		default:
			next := slices.IndexFunc(b.Steps, func(c *Box) bool { return c.ID == to })
			if next <= n {
				m.at[b.ID] = to
				return Running
			}
			n = next
		}
	}
	return Done
}

// visits counts how often a box is visited.
type visits map[string]int

func (v visits) visited(o *op, _ Status) { v[o.id]++ }
func (v visits) asked(*op, *cond, Value) {}
func (v visits) acts(*op, []Value)       {}

// chart draws a random one.
func chart(random *rand.Rand) *Source {
	id := 0
	var box func(depth int) *Box
	list := func(depth int) []*Box {
		l := make([]*Box, 1+random.IntN(4))
		for i := range l {
			l[i] = box(depth - 1)
		}
		return l
	}
	box = func(depth int) *Box {
		id++
		b := &Box{ID: fmt.Sprint("n", id)}
		if random.IntN(5) == 0 {
			b.Within = "500ms"
		}
		for _, into := range []*[]Ask{&b.If, &b.While} {
			if random.IntN(4) == 0 {
				*into = []Ask{{Ask: []string{"yes", "no"}[random.IntN(2)], Not: random.IntN(4) == 0}}
			}
		}
		kind := random.IntN(11)
		if depth == 0 {
			kind = 6 + random.IntN(5)
		}
		switch kind {
		case 0, 1:
			b.First = list(depth)
		case 2:
			b.All = list(depth)
		case 3:
			b.Race = list(depth)
		case 4:
			b.Repeat, b.Times = box(depth-1), random.IntN(3)
		case 5:
			b.Steps = list(depth)
			for _, s := range b.Steps {
				to := append([]string{"", "end"}, b.Steps[random.IntN(len(b.Steps))].ID, b.Steps[random.IntN(len(b.Steps))].ID)
				s.Next, s.Else = to[random.IntN(4)], to[random.IntN(4)]
			}
		case 6:
			b.Wait = "200ms"
		case 7:
			b.On, b.Times = "slain", random.IntN(3)
		default:
			b.Do = []string{"a", "b", "c"}[random.IntN(3)]
		}
		return b
	}
	return &Source{Chart: "test", Self: "beast", Root: box(4)}
}

// FuzzCharts: a step visits each box at most once (FC1) and does what the model does;
// a run that was saved and loaded at every step goes on as one that was not (FC5); the
// canonical form is stable.
func FuzzCharts(f *testing.F) {
	for seed := range uint64(60) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 1))
		text := Format(chart(random))
		source, err := Parse(text)
		require.NoError(t, err)
		require.Equal(t, string(text), string(Format(source)))
		c, err := open("test", string(text))
		require.NoError(t, err, "%s", text)
		r, err := Begin[beast](c, "test")
		require.NoError(t, err)

		answers := map[string]bool{}
		outcomes := map[string]Status{}
		var slow []string
		m := newModel()
		m.ask = func(name string) bool { return answers[name] }
		m.act = func(name string) Status { slow = append(slow, name); return outcomes[name] }
		m.stopped = func(name string) { slow = append(slow, "stop "+name) }
		self := &beast{answer: m.ask, act: func(name string) Status { return outcomes[name] }}
		seen := map[string]int{}
		var who stepObserver
		if seed%2 == 0 { // there is a shorter way while nobody looks
			who = visits(seen)
		}
		for now := int64(0); now < 5000; now += 100 {
			answers["yes"], answers["no"] = random.IntN(2) == 0, random.IntN(3) == 0
			for _, name := range []string{"a", "b", "c"} {
				outcomes[name] = Status(1 + random.IntN(3))
			}
			clear(seen)
			self.did, slow = nil, nil
			m.now, m.event = now, random.IntN(3) == 0
			var (
				event *Event
				what  any
			)
			if m.event {
				event, what = c.event(slain{}), slain{}
			}
			got := r.run.stepObserved(who, self, at(now).UnixMilli(), event, what)
			want := m.step(source.Root)
			require.Equal(t, slow, self.did, "at %d\n%s", now, text)
			require.Equal(t, want, got, "at %d\n%s", now, text)
			for box, n := range seen {
				require.Equal(t, 1, n, "%s at %d\n%s", box, now, text)
			}
			if got == Running {
				again, lost, err := r.run.p.load(r.run.save(), at(now).UnixMilli())
				require.NoError(t, err, "%+v", r.run.save())
				require.Empty(t, lost)
				for i := range again.cells { // but for who has taken over and failed
					if o := &r.run.p.ops[min(i, len(r.run.p.ops)-1)]; o.kind != kindFirst || int(o.cell) != i {
						require.Equal(t, int32(r.run.cells[i]), int32(again.cells[i]), "cell %d of %s\n%+v", i, text, r.run.save())
					}
				}
			}
		}
	})
}

// FuzzParse: any text is a chart or an error, and what is a chart stays the same when
// it is written and read again.
func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"self": "beast", "root": ` + common + `}`))
	f.Add([]byte("\ufeff{\r\n\"Root\": {\"ID\": \"a\", \"Do\": \"bite\"}}\r\n"))
	f.Add([]byte(`{"vars": {"x": true, "y": -1e3}, "moved": {"a": "b"}, "root": {"id": "<&>", "set": "x", "add": {"get": "health"}, "note": "` + strings.Repeat("é", 9) + `"}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := Parse(text)
		if err != nil {
			return
		}
		first := Format(s)
		again, err := Parse(first)
		require.NoError(t, err, "%s", first)
		require.Equal(t, string(first), string(Format(again)))
	})
}

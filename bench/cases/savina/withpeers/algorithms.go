// SPDX-License-Identifier: MIT

package withpeers

import "github.com/troupe-go/troupe/bench/cases/savina"

// These actors make no blocking requests, because two messages are much faster in the frameworks.
// An actor reuses a message that it owns.
type (
	tagged struct{ tag, v int64 }
	row    struct{ values []int64 }
	board  struct{ columns []byte }
	apply  struct {
		from            PID
		op, key, result int64
	}
	term struct {
		from PID
		x    float64
	}
	blockData struct {
		step, from int32
		data       []int32
	}
)

// script is an actor that runs a function when it is started.
type script func(s Scope)

func (f script) Receive(s Scope, m any) {
	if _, ok := m.(*start); ok {
		f(s)
	}
}

func launch(s Scope, b Behavior) { s.Send(s.Spawn(b), &start{}) }

// Concurrent dictionary.

func dictionary(s Scope, n int64) int64 {
	k := s.Spawn(keeper{})
	for i := range int64(savina.Clients) {
		launch(s, &client{keeper: k, id: i, random: savina.Random(i), left: n})
	}
	return s.Results().Sum(savina.Clients)
}

type keeper savina.Dictionary

func (k keeper) Receive(s Scope, m any) {
	if m, ok := m.(*apply); ok {
		m.result = savina.Dictionary(k).Apply(m.op, m.key)
		s.Send(m.from, m)
	}
}

type client struct {
	keeper          PID
	random          savina.Random
	request         apply
	id, left, total int64
}

func (c *client) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		c.request.from = s.Self()
	case *apply:
		c.total += m.result
		c.left--
	default:
		return
	}
	if c.left == 0 {
		s.Results() <- c.total
		return
	}
	c.request.op, c.request.key = c.random.Request(c.id)
	s.Send(c.keeper, &c.request)
}

// Logistic map.

func logmap(s Scope, n int64) int64 {
	var all []PID
	for i := range int64(savina.Series) {
		all = append(all, s.Spawn(&series{computer: s.Spawn(computer(i)), term: term{x: savina.FirstTerm(i)}, of: n}))
	}
	launch(s, script(func(s Scope) {
		for range n {
			for _, one := range all {
				s.Send(one, next{})
			}
		}
	}))
	return s.Results().Sum(savina.Series)
}

// series counts the requests that arrive while it waits, which is cheaper than a stash.
type series struct {
	computer          PID
	term              term
	terms, wanted, of int64
}

func (r *series) Receive(s Scope, m any) {
	switch m.(type) {
	case next:
		r.wanted++
		if r.wanted == r.terms+1 {
			r.term.from = s.Self()
			s.Send(r.computer, &r.term)
		}
	case *term:
		r.terms++
		if r.terms == r.of {
			s.Results() <- savina.TermResult(r.term.x)
		} else if r.wanted > r.terms {
			s.Send(r.computer, &r.term)
		}
	}
}

type computer int64

func (c computer) Receive(s Scope, m any) {
	if m, ok := m.(*term); ok {
		m.x = savina.NextTerm(int64(c), m.x)
		s.Send(m.from, m)
	}
}

// Filter bank.

func filterbank(s Scope, n int64) int64 {
	join := s.Spawn(&integrator{next: s.Spawn(combiner{s.Spawn(&sink{of: n})})})
	var channels fork
	for channel := range int64(savina.Channels) {
		first := s.Spawn(&tagger{channel, join})
		for stage := int64(savina.FilterStages - 1); stage >= 0; stage-- {
			first = s.Spawn(&filter{savina.Filter{Channel: channel, Stage: stage}, first})
		}
		channels = append(channels, first)
	}
	launch(s, &pacer{fork: s.Spawn(channels), left: n})
	return <-s.Results()
}

type pacer struct {
	fork, source PID
	left         int64
}

func (p *pacer) Receive(s Scope, m any) {
	switch m.(type) {
	case *start:
		p.source = s.Spawn(&source{pacer: s.Self(), fork: p.fork})
	case next:
	default:
		return
	}
	if p.left > 0 {
		p.left--
		s.Send(p.source, next{})
	}
}

type source struct {
	pacer, fork PID
	made        int64
}

func (c *source) Receive(s Scope, m any) {
	if _, ok := m.(next); ok {
		s.Send(c.fork, &add{savina.Sample(c.made)})
		c.made++
		s.Send(c.pacer, next{})
	}
}

type fork []PID

func (f fork) Receive(s Scope, m any) {
	if m, ok := m.(*add); ok {
		for _, channel := range f {
			s.Send(channel, &tagged{v: m.v})
		}
	}
}

type filter struct {
	filter savina.Filter
	next   PID
}

func (f *filter) Receive(s Scope, m any) {
	if m, ok := m.(*tagged); ok {
		m.v = f.filter.Step(m.v)
		s.Send(f.next, m)
	}
}

type tagger struct {
	channel int64
	next    PID
}

func (t *tagger) Receive(s Scope, m any) {
	if m, ok := m.(*tagged); ok {
		m.tag = t.channel
		s.Send(t.next, m)
	}
}

type integrator struct {
	rows savina.Integrator
	next PID
}

func (g *integrator) Receive(s Scope, m any) {
	if m, ok := m.(*tagged); ok {
		values := g.rows.Add(m.tag, m.v)
		if values != nil {
			s.Send(g.next, &row{values})
		}
	}
}

type combiner struct{ next PID }

func (c combiner) Receive(s Scope, m any) {
	if m, ok := m.(*row); ok {
		s.Send(c.next, &add{savina.Combine(m.values)})
	}
}

type sink struct {
	sum savina.Checksum
	of  int64
}

func (k *sink) Receive(s Scope, m any) {
	if m, ok := m.(*add); ok {
		k.sum.Add(m.v)
		if k.sum.Count == k.of {
			s.Results() <- k.sum.Value
		}
	}
}

// Sieve.

func sieve(s Scope, n int64) int64 {
	launch(s, script(func(s Scope) {
		first := s.Spawn(&sifter{})
		for v := int64(3); v < n; v += 2 {
			s.Send(first, &add{v})
		}
		s.Send(first, &part{})
	}))
	return <-s.Results()
}

type sifter struct {
	sieve savina.Sieve
	next  PID
}

func (f *sifter) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *add:
		if !f.sieve.Passes(m.v) {
			return
		}
		if f.next == nil {
			f.next = s.Spawn(&sifter{})
		}
		s.Send(f.next, m)
	case *part:
		m.v += f.sieve.Sum
		if f.next == nil {
			s.Results() <- m.v
			return
		}
		s.Send(f.next, m)
	}
}

// N-queens.

func nqueens(s Scope, n int64) int64 {
	launch(s, &master{n: n})
	return <-s.Results()
}

type master struct {
	solvers              []PID
	n, turn, open, total int64
}

func (r *master) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		for range savina.QueenWorkers {
			r.solvers = append(r.solvers, s.Spawn(&solver{s.Self(), r.n}))
		}
		r.Receive(s, &board{})
	case *board:
		r.open++
		r.turn++
		s.Send(r.solvers[r.turn%savina.QueenWorkers], m)
	case int64: // a small integer needs no allocation
		r.total += m
		r.open--
		if r.open == 0 {
			s.Results() <- r.total
		}
	}
}

type solver struct {
	master PID
	n      int64
}

func (v *solver) Receive(s Scope, m any) {
	if m, ok := m.(*board); ok {
		s.Send(v.master, savina.Queens(v.n, m.columns, func(longer []byte) { s.Send(v.master, &board{longer}) }))
	}
}

// All-pairs shortest paths.

func apsp(s Scope, side int64) int64 {
	all := make([]PID, side*side)
	for i := range all {
		all[i] = s.Spawn(&block{block: savina.NewBlock(side, int64(i)), id: int32(i), all: all})
	}
	for _, b := range all {
		s.Send(b, &start{})
	}
	return s.Results().Sum(side * side)
}

type block struct {
	block   *savina.Block
	all     []PID
	id      int32
	started bool
}

func (b *block) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		b.started = true
		b.publish(s)
	case *blockData:
		b.block.Take(m.step, m.from, m.data)
	}
	for b.started && b.block.Advance() {
		if b.block.IsDone() {
			s.Results() <- b.block.Result()
			return
		}
		b.publish(s)
	}
}

func (b *block) publish(s Scope) {
	m := &blockData{b.block.Step, b.id, b.block.Data}
	for _, other := range b.block.Neighbors {
		s.Send(b.all[other], m)
	}
}

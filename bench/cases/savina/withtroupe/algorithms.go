// SPDX-License-Identifier: MIT

package withtroupe

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/compare"
)

// size is a service with the size of the run. It is set before the first message.
type size struct{ n int64 }

func sizeOf(a troupe.Caller) int64 {
	s, _ := troupe.Service[*size](a)
	return s.n
}

// sized is embedded by the actors that need the size for each message.
//
//troupe:ignore
type sized struct {
	troupe.Actor
	n int64
}

func (s *sized) OnActivate(context.Context) error {
	s.n = sizeOf(s)
	return nil
}

// Feeder is the source of several workloads.
type Feeder struct{ sized }

// Concurrent dictionary.

type Keeper struct {
	troupe.Actor
	dictionary savina.Dictionary
}

func (k *Keeper) OnActivate(context.Context) error {
	k.dictionary = savina.Dictionary{}
	return nil
}

func (k *Keeper) Apply(_ context.Context, op, key int64) (int64, error) {
	return k.dictionary.Apply(op, key), nil
}

type Client struct{ sized }

func (c *Client) Run(ctx context.Context) error {
	keeper, random, total := KeeperOf(c, 0), savina.Random(c.ID()), int64(0)
	for range c.n {
		op, key := random.Request(c.ID())
		v, err := keeper.Apply(ctx, op, key)
		compare.Must(err)
		total += v
	}
	return report(c, total)
}

// Logistic map.

func (f *Feeder) Terms(context.Context) error {
	for range f.n {
		for i := range int64(savina.Series) {
			compare.Must(SeriesOf(f, i).SendNext())
		}
	}
	return nil
}

type Series struct {
	troupe.Actor
	term float64
	left int64
}

func (s *Series) OnActivate(context.Context) error {
	s.term, s.left = savina.FirstTerm(s.ID()), sizeOf(s)
	return nil
}

func (s *Series) Next(ctx context.Context) (err error) {
	s.term, err = ComputerOf(s, s.ID()).Compute(ctx, s.term)
	compare.Must(err)
	s.left--
	if s.left == 0 {
		return report(s, savina.TermResult(s.term))
	}
	return nil
}

type Computer struct{ troupe.Actor }

func (c *Computer) Compute(_ context.Context, x float64) (float64, error) {
	return savina.NextTerm(c.ID(), x), nil
}

// Filter bank.

type Pacer struct {
	sized
	made int64
}

func (p *Pacer) Next(context.Context) error {
	if p.made < p.n {
		p.made++
		compare.Must(SourceOf(p, 0).SendEmit())
	}
	return nil
}

type Source struct {
	troupe.Actor
	made int64
}

func (s *Source) Emit(context.Context) error {
	compare.Must(ForkOf(s, 0).SendTake(savina.Sample(s.made)))
	s.made++
	compare.Must(PacerOf(s, 0).SendNext())
	return nil
}

type Fork struct{ troupe.Actor }

func (f *Fork) Take(_ context.Context, v int64) error {
	for channel := range int64(savina.Channels) {
		compare.Must(FilterOf(f, channel*savina.FilterStages).SendTake(v))
	}
	return nil
}

type Filter struct {
	troupe.Actor
	filter savina.Filter
}

func (f *Filter) OnActivate(context.Context) error {
	f.filter = savina.Filter{Channel: f.ID() / savina.FilterStages, Stage: f.ID() % savina.FilterStages}
	return nil
}

func (f *Filter) Take(_ context.Context, v int64) error {
	v = f.filter.Step(v)
	if f.filter.Stage < savina.FilterStages-1 {
		compare.Must(FilterOf(f, f.ID()+1).SendTake(v))
		return nil
	}
	compare.Must(TaggerOf(f, f.filter.Channel).SendTake(v))
	return nil
}

type Tagger struct{ troupe.Actor }

func (t *Tagger) Take(_ context.Context, v int64) error {
	compare.Must(IntegratorOf(t, 0).SendTake(t.ID(), v))
	return nil
}

type Integrator struct {
	troupe.Actor
	rows savina.Integrator
}

func (g *Integrator) Take(_ context.Context, channel, v int64) error {
	row := g.rows.Add(channel, v)
	if row != nil {
		compare.Must(CombinerOf(g, 0).SendTake(row))
	}
	return nil
}

type Combiner struct{ troupe.Actor }

func (c *Combiner) Take(_ context.Context, row []int64) error {
	compare.Must(SinkOf(c, 0).SendTake(savina.Combine(row)))
	return nil
}

type Sink struct {
	sized
	sum savina.Checksum
}

func (s *Sink) Take(_ context.Context, v int64) error {
	s.sum.Add(v)
	if s.sum.Count == s.n {
		return report(s, s.sum.Value)
	}
	return nil
}

// Sieve.

func (f *Feeder) OddNumbers(context.Context) error {
	ref, err := troupe.Spawn[Sieve](f, "sieve", nil)
	compare.Must(err)
	first := SieveAt(f, ref)
	for v := int64(3); v < f.n; v += 2 {
		compare.Must(first.SendTest(v))
	}
	compare.Must(first.SendEnd(0))
	return nil
}

type Sieve struct {
	troupe.Actor
	sieve savina.Sieve
	next  troupe.Ref
}

func (s *Sieve) Test(_ context.Context, v int64) (err error) {
	if !s.sieve.Passes(v) {
		return nil
	}
	if s.next.IsZero() {
		s.next, err = troupe.Spawn[Sieve](s, "sieve", nil)
		compare.Must(err)
	}
	compare.Must(SieveAt(s, s.next).SendTest(v))
	return nil
}

func (s *Sieve) End(_ context.Context, sum int64) error {
	if s.next.IsZero() {
		return report(s, sum+s.sieve.Sum)
	}
	compare.Must(SieveAt(s, s.next).SendEnd(sum + s.sieve.Sum))
	return nil
}

// N-queens.

type Master struct {
	troupe.Actor
	open, total int64
}

func (m *Master) Add(_ context.Context, board []byte) error {
	m.open++
	compare.Must(SolverAny(m).SendSolve(board))
	return nil
}

func (m *Master) Done(_ context.Context, solutions int64) error {
	m.total += solutions
	m.open--
	if m.open == 0 {
		return report(m, m.total)
	}
	return nil
}

type Solver struct{ sized }

func (s *Solver) Solve(_ context.Context, board []byte) error {
	master := MasterOf(s, 0)
	solutions := savina.Queens(s.n, board, func(longer []byte) { compare.Must(master.SendAdd(longer)) })
	compare.Must(master.SendDone(solutions))
	return nil
}

// All-pairs shortest paths.

type Block struct {
	troupe.Actor
	block   *savina.Block
	started bool
}

func (b *Block) OnActivate(context.Context) error {
	b.block = savina.NewBlock(sizeOf(b), b.ID())
	return nil
}

func (b *Block) Start(context.Context) error {
	b.started = true
	b.publish()
	return b.advance()
}

func (b *Block) Take(_ context.Context, step, from int32, data []int32) error {
	b.block.Take(step, from, data)
	return b.advance()
}

func (b *Block) advance() error {
	for b.started && b.block.Advance() {
		if b.block.IsDone() {
			return report(b, b.block.Result())
		}
		b.publish()
	}
	return nil
}

func (b *Block) publish() {
	for _, other := range b.block.Neighbors {
		compare.Must(BlockOf(b, other).SendTake(b.block.Step, int32(b.ID()), b.block.Data))
	}
}

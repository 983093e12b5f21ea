// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// A slot is a few clients that work on one entity together. After a number of
// operations the entity is read for the last time, its history goes to the
// checker, and the slot goes on with a new one: histories stay short enough to
// be checked while the run goes on. Slow slots keep an entity for minutes, and
// so through many faults.
const (
	fastSlots = 40
	slowSlots = 8
	slots     = fastSlots + slowSlots
	perSlot   = 4
	life      = 160 // operations of an entity
	slower    = 8   // times that slow slots are
)

// The numbers of entities tell what they are for.
const (
	slotBase    = int64(1_000_000)
	accountBase = int64(1_000_000_000)
	stormBase   = int64(2_000_000_000)
)

// history is all operations on one entity.
type history struct {
	entity int64
	ops    []*operation
}

// answered is what the picture and the figures need of an operation.
type answered struct {
	at     time.Duration
	entity int64
	epoch  uint64
	node   int8
	failed uint8
	// generation changes with F14 only.
	generation uint16
}

// slotLog is the answers of a slot.
type slotLog struct {
	mu   sync.Mutex
	list []answered
}

func (l *slotLog) add(op *operation) {
	a := answered{at: op.End, entity: op.Entity, epoch: op.Epoch, generation: uint16(op.Generation), node: nodeNumber(op.Node), failed: uint8(min(op.Failed, 255))}
	l.mu.Lock()
	l.list = append(l.list, a)
	l.mu.Unlock()
}

// last is the newest answer.
func (l *slotLog) last() (a answered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.list); n > 0 {
		a = l.list[n-1]
	}
	return a
}

// nodeNumber is the place of a node, whatever suffix its name has; -1 if none.
func nodeNumber(name string) int8 {
	if len(name) < 2 || name[1] < '0' || name[1] >= '0'+nodes {
		return -1
	}
	return int8(name[1] - '0')
}

// claimLog is when first operations on new entities were answered: each needs a
// claim, and with it the leader.
type claimLog struct {
	mu   sync.Mutex
	ends []time.Duration
}

// interval is how often a client of slot n sends.
func (o options) interval(n int) time.Duration {
	weight := fastSlots*slower + slowSlots
	each := time.Duration(float64(perSlot*weight) / float64(o.rate) * float64(time.Second))
	if n < fastSlots {
		return each / slower
	}
	return each
}

// runSlot works on one entity after the other until ctx ends; what is open then
// may take until last ends.
func (w *workload) runSlot(ctx, last context.Context, n int) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(n)))
	share := 1 + rng.IntN(life/perSlot) // so that slots do not change entities together
	for ; ctx.Err() == nil; share = life / perSlot {
		h := &history{entity: slotBase + w.next.Add(1)}
		first := &operation{Entity: h.entity, ID: 1}
		if w.do(last, rng, first) {
			w.slots[n].add(first)
			w.claims.mu.Lock()
			w.claims.ends = append(w.claims.ends, first.End)
			w.claims.mu.Unlock()
		}
		h.ops = append(h.ops, first)
		var mu sync.Mutex
		var users sync.WaitGroup
		for i := range perSlot {
			mine := rand.New(rand.NewPCG(rng.Uint64(), uint64(i)))
			users.Go(func() {
				ops := w.client(ctx, last, n, i, h.entity, share, mine)
				mu.Lock()
				h.ops = append(h.ops, ops...)
				mu.Unlock()
			})
		}
		users.Wait()
		end := &operation{Entity: h.entity, Client: perSlot, Read: true}
		if w.do(last, rng, end) {
			w.slots[n].add(end)
		}
		h.ops = append(h.ops, end)
		w.checks <- h
	}
}

// client makes its share of an entity's operations, at an even pace; it catches
// up a little after a time without answers.
func (w *workload) client(ctx, last context.Context, n, number int, entity int64, share int, rng *rand.Rand) []*operation {
	every := w.o.interval(n)
	var ops []*operation
	due := w.now() + time.Duration(rng.Int64N(int64(every)))
	for seq := int64(1); seq <= int64(share) && ctx.Err() == nil; seq++ {
		testbed.Pause(ctx, max(due-w.now(), every/4))
		due = max(due+every, w.now()-2*time.Second)
		if ctx.Err() != nil {
			break
		}
		op := &operation{Entity: entity, Client: number, Read: rng.IntN(4) == 0, ID: int64(number+1)*1000 + seq}
		ops = append(ops, op)
		if !w.do(last, rng, op) {
			break
		}
		w.slots[n].add(op)
	}
	return ops
}

// kept is an entity that was checked and must never change again.
type kept struct {
	entity int64
	list   uint64 // hash of its operations, in order
}

// verify is I13 and I6 at the end: every entity that there was answers, and has
// exactly what it had when it was left alone, whatever faults came since.
func (w *workload) verify(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, verifyFor)
	defer cancel()
	list := slices.Clone(w.kept)
	var users sync.WaitGroup
	const readers = 48
	for i := range readers {
		rng := rand.New(rand.NewPCG(w.seed, uint64(0x5e771e+i)))
		users.Go(func() {
			for n := i; n < len(list); n += readers {
				op := &operation{Entity: list[n].entity, Read: true}
				switch ok := w.do(ctx, rng, op); {
				case !ok:
					w.violate(errorf("I13: entity %d does not answer at the end", op.Entity))
				case hash(op.Ops) != list[n].list:
					w.lost(errorf("I6: entity %d has changed since it was left alone: %d operations at the end", op.Entity, len(op.Ops)))
				}
			}
		})
	}
	users.Wait()
}

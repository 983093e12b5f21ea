// SPDX-License-Identifier: MIT

// Package postman is the delivery worker for durable messages. It delivers the messages of a stream to
// their receivers: in order for each receiver, and without letting one receiver delay another. Package
// mq and the in-memory queue of troupetest share it.
//
// A message is open from Add until it is processed or dead-lettered. All messages up to the floor are
// done, except those of receivers that are set aside: they did not answer in time, failed, or have more
// messages waiting than are kept in memory. Their messages are fetched from the stream again. Any
// number of receivers can be set aside; one that waits for a retry has a timer and no goroutine.
package postman

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

// Letter is a durable message that was read from the stream.
type Letter struct {
	troupe.Arrival
	To troupe.Ref
	// Stored is when the stream stored the message, for Config.Taken and Config.GiveUp.
	Stored time.Time
	// Invalid is why the message cannot be delivered to any actor. To is zero then, and the message is
	// dead-lettered without an attempt.
	Invalid string
	// Doubt is why the receiver may have processed the message already. The message is dead-lettered
	// without an attempt.
	Doubt string
}

// Config connects a Postman to the stream and the receivers. The functions may be called on any goroutine, and may
// block.
type Config struct {
	// HandOver is troupe.DeliverLetters.
	HandOver func(ctx context.Context, to troupe.Ref, messages []troupe.Arrival) (troupe.Taken, error)
	// Wakeups, if set, delays HandOver while memory is low. That time is neither an attempt nor a reason to
	// set the receiver aside, so Add blocks when MaxOpen messages wait.
	Wakeups memlimit.Wakeups[troupe.Ref]
	// Fetch reads up to limit messages for an actor again, beginning at the offset from. An empty result means that
	// there are none up to last. Fetch must fail while it cannot be sure of that.
	Fetch func(ctx context.Context, to troupe.Ref, from, last uint64, limit int) ([]Letter, error)
	// Bury stores a dead letter with its reason. It may be called again for the same message. It is retried after an
	// error, which it must log itself.
	Bury func(ctx context.Context, l Letter, why string, tries int) error
	// Taken, if set, receives one or more messages that an actor has processed. It must not block.
	Taken func(messages []Letter)
	// Rejected, if set, is called when all invalid messages up to seq are done. It must not block.
	Rejected func(seq uint64)
	// Changed, if set, is called when State has changed. It must not block.
	Changed func()
	Logger  *slog.Logger
	// Tries is how often a handler may fail before its message is dead-lettered.
	Tries int
	// RetryMin and RetryMax bound the pause after a handler has failed. It doubles in between.
	RetryMin, RetryMax time.Duration
	// GiveUp is how long a message waits for an actor that cannot be reached or activated.
	GiveUp time.Duration
}

// Limits of the deliveries in progress.
const (
	MaxOpen   = 4096        // letters in memory
	MaxLine   = 256         // messages in memory for one actor
	MaxBatch  = 64          // messages that an actor processes with one save
	MaxBytes  = 256 << 10   // bytes of arguments in a batch, unless it has only one message
	MaxAside  = 10_000      // places that State returns
	LateAfter = time.Second // an actor that takes longer is set aside
	// callLimit bounds one call of a target.
	callLimit = 10 * time.Second
	// awayMax bounds the pause while an actor cannot be reached.
	awayMax = 30 * time.Second
	// awayMin is how long this worker tries to reach an actor before it applies Config.GiveUp. After a
	// long outage of the cluster, all messages are old.
	awayMin = 10 * time.Minute
	// maxCached bounds the arguments of a failing message that stays in memory between retries.
	maxCached = 1 << 10
)

// Place records that the messages for an actor are done before the offset Next.
type Place struct {
	To   troupe.Ref
	Next uint64
}

// Trouble describes an actor whose messages are delayed.
type Trouble struct {
	Place
	Since  time.Time
	Reason string // of the last failure, empty if it is only slow
	Tries  int    // failed attempts of this worker, including those that did not reach the actor
}

// Postman is a delivery worker. Create it with New. Any goroutine may call its methods.
type Postman struct {
	cfg    Config
	era    uint64
	ctx    context.Context
	cancel context.CancelFunc
	done   sync.WaitGroup
	slots  chan struct{} // one for each open message
	// retries runs the next attempt of receivers that have failed.
	retries limiter

	mu        sync.Mutex
	receivers map[troupe.Ref]*receiver
	open      []*entry // the first is neither done nor aside
	head      uint64   // the last message that was added
	ended     bool
}

// entry is an open message.
type entry struct {
	Letter
	over bool // done, or its actor is aside
}

// receiver has the pending messages of one actor. It has a goroutine, except while it waits for a retry.
type receiver struct {
	to      troupe.Ref
	waiting []*entry // while it is not aside
	aside   bool
	next    uint64 // aside: the first message that is not done
	last    uint64 // aside: the last message that was added

	// The following fields describe the failing message, if there is one.
	failing uint64
	since   time.Time
	tries   int
	away    int // failures to reach or activate the actor
	reason  string
	single  bool     // a batch has panicked, so messages are delivered singly to find the cause
	cached  []Letter // the failing message, so that a retry need not fetch it

	awaySince time.Time   // the first of the consecutive failures to reach the actor
	misses    int         // away, but only since the last Resume
	resumed   bool        // Resume was called during the current attempt
	pauses    int         // consecutive attempts without progress
	timer     *time.Timer // of the next retry
}

// New returns a worker that continues at the floor and the places of its predecessor; see State. It must be
// closed.
func New(cfg Config, era, floor uint64, places []Place) *Postman {
	p := &Postman{cfg: cfg, era: era, receivers: make(map[troupe.Ref]*receiver), slots: make(chan struct{}, MaxOpen), head: floor}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, place := range places {
		l := &receiver{to: place.To, aside: true, next: place.Next, last: floor, since: time.Now()}
		p.receivers[l.to] = l
		p.retries.run(0, func() { p.serve(l) })
	}
	return p
}

// Close cancels the calls in progress, and waits for them.
func (p *Postman) Close() {
	p.mu.Lock()
	p.ended = true
	for _, l := range p.receivers {
		if l.timer != nil {
			l.timer.Stop()
		}
	}
	p.mu.Unlock()
	p.cancel()
	p.retries.close()
	p.done.Wait()
}

// Add queues the next message of the stream. It blocks while MaxOpen messages are open, and fails if ctx ends or
// the worker is closed.
func (p *Postman) Add(ctx context.Context, l Letter) error {
	select {
	case p.slots <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ctx.Done():
		return p.ctx.Err()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended {
		return context.Canceled
	}
	p.head = l.At.Seq
	to := p.receivers[l.To]
	if to == nil {
		to = &receiver{to: l.To}
		p.receivers[l.To] = to
		p.done.Go(func() { p.serve(to) })
	}
	if !to.aside && len(to.waiting) >= MaxLine {
		p.setAsideLocked(to)
	}
	if to.aside {
		to.last = l.At.Seq
		<-p.slots
		p.changed()
		return nil
	}
	e := &entry{Letter: l}
	p.open, to.waiting = append(p.open, e), append(to.waiting, e)
	return nil
}

// Skip records that all messages of the stream up to seq have been added.
func (p *Postman) Skip(seq uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.head < seq {
		p.head = seq
		p.changed()
	}
}

// Resume retries the selected actors that could not be reached or activated, and restarts their backoff.
// An actor whose handler has failed keeps its pause, because its attempts count toward Config.Tries.
// selected must not block.
func (p *Postman) Resume(selected func(troupe.Ref) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.receivers {
		if l.awaySince.IsZero() || !selected(l.to) {
			continue
		}
		l.misses = 0
		waiting := l.timer != nil && l.timer.Stop()
		if waiting {
			p.retries.run(l.pauses, func() { p.serve(l) })
		} else {
			l.resumed = true
		}
	}
}

// State returns where a successor is to begin: after floor, and at the places, which are ordered by
// Next. If more than MaxAside receivers are set aside, the floor is before the messages of the others.
func (p *Postman) State() (floor uint64, places []Place) {
	p.mu.Lock()
	if floor = p.head; len(p.open) > 0 {
		floor = p.open[0].At.Seq - 1
	}
	for _, l := range p.receivers {
		if l.aside {
			places = append(places, Place{l.to, l.next})
		}
	}
	p.mu.Unlock()
	slices.SortFunc(places, func(a, b Place) int { return cmp.Compare(a.Next, b.Next) })
	if len(places) > MaxAside {
		floor, places = min(floor, places[MaxAside].Next-1), places[:MaxAside]
	}
	return floor, places
}

// Open returns how many messages are in memory.
func (p *Postman) Open() int { return len(p.slots) }

// Troubles returns the actors that are set aside.
func (p *Postman) Troubles() []Trouble {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []Trouble
	for _, l := range p.receivers {
		if l.aside {
			all = append(all, Trouble{Place{l.to, l.next}, l.since, l.reason, l.tries + l.away})
		}
	}
	return all
}

func (p *Postman) changed() {
	if p.cfg.Changed != nil {
		p.cfg.Changed()
	}
}

// setAsideLocked drops an actor's messages from memory, so that the floor can pass them.
func (p *Postman) setAsideLocked(l *receiver) {
	if l.aside || len(l.waiting) == 0 {
		return
	}
	l.aside, l.next, l.last = true, l.waiting[0].At.Seq, l.waiting[len(l.waiting)-1].At.Seq
	if l.since.IsZero() {
		l.since = time.Now()
	}
	for _, e := range l.waiting {
		p.closeLocked(e)
	}
	l.waiting = nil
	p.advanceLocked()
}

func (p *Postman) closeLocked(e *entry) {
	e.over = true
	<-p.slots
}

func (p *Postman) advanceLocked() {
	n := 0
	for n < len(p.open) && p.open[n].over {
		p.open[n] = nil
		n++
	}
	if p.open = p.open[n:]; len(p.open) == 0 {
		p.open = nil
	}
	p.changed()
}

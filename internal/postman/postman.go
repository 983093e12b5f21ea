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
)

// Letter is a letter as it was read.
type Letter struct {
	troupe.Arrival
	To troupe.Ref
	// Stored is when the stream got it, for Config.Taken and Config.GiveUp.
	Stored time.Time
	// Invalid is why the message cannot be delivered to any actor. To is zero then, and the message is
	// dead-lettered without an attempt.
	Invalid string
	// Doubt is why the receiver may have processed the message already. The message is dead-lettered
	// without an attempt.
	Doubt string
}

// Config says where letters go. The functions may be called on any goroutine, and block.
type Config struct {
	// HandOver is troupe.DeliverLetters.
	HandOver func(ctx context.Context, to troupe.Ref, messages []troupe.Arrival) (troupe.Taken, error)
	// Fetch reads the first letters for an actor again, at most limit, from the place from on. None
	// means that there are none up to last: it fails while it cannot know that.
	Fetch func(ctx context.Context, to troupe.Ref, from, last uint64, limit int) ([]Letter, error)
	// Bury keeps a letter that was given up, and why, for people. It may be called again for
	// the same letter, and is retried after an error, which it must log itself.
	Bury func(ctx context.Context, l Letter, why string, tries int) error
	// Taken, if set, is told of letters that an actor has taken in, one at least. It must not block.
	Taken func(messages []Letter)
	// Rejected, if set, is called when all invalid messages up to seq are done. It must not block.
	Rejected func(seq uint64)
	// Changed, if set, is called when State has changed. It must not block.
	Changed func()
	Logger  *slog.Logger
	// Tries is how often a handler may fail before its letter is buried.
	Tries int
	// RetryMin and RetryMax bound the pause after a handler has failed. It doubles in between.
	RetryMin, RetryMax time.Duration
	// GiveUp is how long a letter waits for an actor that cannot be reached or activated.
	GiveUp time.Duration
}

// The bounds of what is under way.
const (
	MaxOpen   = 4096        // letters in memory
	MaxLine   = 256         // of them, for one actor
	MaxBatch  = 64          // that an actor takes in with one save
	MaxBytes  = 256 << 10   // of arguments in a batch, or one letter
	MaxAside  = 10_000      // places that State returns
	LateAfter = time.Second // then an actor is set aside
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

// Place says that letters for an actor are done up to, not including, Next.
type Place struct {
	To   troupe.Ref
	Next uint64
}

// Trouble is an actor whose letters wait.
type Trouble struct {
	Place
	Since  time.Time
	Reason string // of the last failure, empty if it is only slow
	Tries  int
}

// Postman hands letters over. Make one with New; its methods may be called on any goroutine.
type Postman struct {
	cfg    Config
	era    uint64
	ctx    context.Context
	cancel context.CancelFunc
	done   sync.WaitGroup
	slots  chan struct{} // one for each open letter
	// retries runs the next attempt of lines that have failed.
	retries limiter

	mu        sync.Mutex
	receivers map[troupe.Ref]*receiver
	open      []*entry // the first is neither done nor aside
	head      uint64   // the last letter that was added
	ended     bool
}

// entry is an open letter.
type entry struct {
	Letter
	over bool // done, or its actor is aside
}

// line is what waits for one actor. It has a goroutine, except while it waits for a retry.
type receiver struct {
	to      troupe.Ref
	waiting []*entry // while it is not aside
	aside   bool
	next    uint64 // aside: the first letter that is not done
	last    uint64 // aside: the last letter that was added

	// Of the letter that fails, if one does.
	failing uint64
	since   time.Time
	tries   int
	away    int // failures that are no handler's
	reason  string
	single  bool     // a batch has panicked: find out which letter it was
	cached  []Letter // the failing message, so that a retry need not fetch it

	awaySince time.Time   // the first of the consecutive failures to reach the actor
	misses    int         // away, but only since the last Resume
	resumed   bool        // Resume was called during the current attempt
	pauses    int         // consecutive attempts without progress
	timer     *time.Timer // of the next retry
}

// New returns a postman that goes on where another one was: at its floor, with its places. It
// must be closed.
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

// Close ends all calls under way and waits for them.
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

// Add takes over the next letter of the stream. It waits when too many are open, and fails
// when ctx or the postman has ended.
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

// Skip tells the postman that the stream has no letter up to seq that was not added.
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

// Open returns how many letters are in memory.
func (p *Postman) Open() int { return len(p.slots) }

// Troubles returns the actors that are aside.
func (p *Postman) Troubles() []Trouble {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []Trouble
	for _, l := range p.receivers {
		if l.aside {
			all = append(all, Trouble{Place{l.to, l.next}, l.since, l.reason, l.tries})
		}
	}
	return all
}

func (p *Postman) changed() {
	if p.cfg.Changed != nil {
		p.cfg.Changed()
	}
}

// setAsideLocked lets the floor pass the letters of an actor.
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

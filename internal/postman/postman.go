// SPDX-License-Identifier: MIT

// Package postman hands letters of a stream over to their targets: each actor's in order,
// and nobody's held up by another one's trouble. Package mq and the queue in memory of
// troupetest share it.
//
// A letter is open from Add until it is taken in or buried. All before the floor are done,
// except those of actors that are aside: they did not answer in time, failed, or have more
// letters waiting than are kept in memory. Their letters are read from the stream again, each
// actor's by itself.
package postman

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// Letter is a letter as it was read.
type Letter struct {
	troupe.Arrival
	To troupe.Ref
	// Stored is when the stream got it, for Config.Taken.
	Stored time.Time
}

// Config says where letters go. The functions may be called on any goroutine, and block.
type Config struct {
	// HandOver is troupe.DeliverLetters.
	HandOver func(ctx context.Context, to troupe.Ref, letters []troupe.Arrival) (troupe.Taken, error)
	// Fetch reads the first letters for an actor again, at most limit, from the place from on. None
	// means that there are none up to last: it fails while it cannot know that.
	Fetch func(ctx context.Context, to troupe.Ref, from, last uint64, limit int) ([]Letter, error)
	// Bury keeps a letter that was given up, and why, for people. It may be called again for
	// the same letter.
	Bury func(ctx context.Context, l Letter, why string, tries int) error
	// Taken, if set, is told of letters that an actor has taken in, one at least. It must not block.
	Taken func(letters []Letter)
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
	MaxAside  = 10_000      // actors in trouble
	LateAfter = time.Second // then an actor is one of them
	// callLimit bounds one call of a target.
	callLimit = 10 * time.Second
	// awayMax bounds the pause while an actor cannot be reached.
	awayMax = 30 * time.Second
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

	mu    sync.Mutex
	lines map[troupe.Ref]*line
	open  []*entry // the first is neither done nor aside
	head  uint64   // the last letter that was added
	aside int
	ended bool
}

// entry is an open letter.
type entry struct {
	Letter
	over bool // done, or its actor is aside
}

// line is what waits for one actor. It has a goroutine.
type line struct {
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
	single  bool // a batch has panicked: find out which letter it was
}

// New returns a postman that goes on where another one was: at its floor, with its places. It
// must be closed.
func New(cfg Config, era, floor uint64, places []Place) *Postman {
	p := &Postman{cfg: cfg, era: era, lines: make(map[troupe.Ref]*line), slots: make(chan struct{}, MaxOpen), head: floor}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, place := range places {
		p.aside++
		p.startLocked(&line{to: place.To, aside: true, next: place.Next, last: floor, since: time.Now()})
	}
	return p
}

// Close ends all calls under way and waits for them.
func (p *Postman) Close() {
	p.mu.Lock()
	p.ended = true
	p.mu.Unlock()
	p.cancel()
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
	to := p.lines[l.To]
	if to == nil {
		to = &line{to: l.To}
		defer p.startLocked(to)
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

// State returns where a successor is to begin: behind floor, and at the places.
func (p *Postman) State() (floor uint64, places []Place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if floor = p.head; len(p.open) > 0 {
		floor = p.open[0].At.Seq - 1
	}
	for _, l := range p.lines {
		if l.aside {
			places = append(places, Place{l.to, l.next})
		}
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
	for _, l := range p.lines {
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

func (p *Postman) startLocked(l *line) {
	p.lines[l.to] = l
	p.done.Add(1)
	go p.serve(l)
}

// setAsideLocked lets the floor pass the letters of an actor.
func (p *Postman) setAsideLocked(l *line) {
	if l.aside || len(l.waiting) == 0 || p.aside >= MaxAside {
		return
	}
	p.aside++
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

// serve brings letters to one actor until none is left.
func (p *Postman) serve(l *line) {
	defer p.done.Done()
	for {
		letters, pause := p.batch(l)
		if letters == nil && pause == 0 {
			return
		}
		if letters != nil {
			pause = p.deliver(l, letters)
		}
		if pause > 0 && !p.sleep(pause) {
			return
		}
	}
}

// batch returns the next letters for an actor, or how long to wait for them. Neither means that
// there are none, and the line has ended.
func (p *Postman) batch(l *line) ([]Letter, time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	limit := MaxBatch
	if l.single {
		limit = 1
	}
	var letters []Letter
	if l.aside {
		from, last := l.next, l.last
		p.mu.Unlock()
		found, err := p.cfg.Fetch(p.ctx, l.to, from, last, limit)
		p.mu.Lock()
		switch {
		case p.ctx.Err() != nil:
			return nil, 0
		case err != nil:
			l.reason = err.Error()
			return nil, p.cfg.RetryMin
		case len(found) == 0 && last == l.last:
			p.aside--
			delete(p.lines, l.to)
			p.changed()
			return nil, 0
		case len(found) == 0: // one was added meanwhile
			return nil, time.Millisecond
		}
		letters = found
	} else {
		if len(l.waiting) == 0 {
			delete(p.lines, l.to)
			return nil, 0
		}
		for _, e := range l.waiting[:min(limit, len(l.waiting))] {
			letters = append(letters, e.Letter)
		}
	}
	size := 0
	for i := range letters {
		if size += len(letters[i].Args); size > MaxBytes && i > 0 {
			return letters[:i], 0
		}
	}
	return letters, 0
}

// deliver hands letters over and returns how long to wait before the next ones.
func (p *Postman) deliver(l *line, letters []Letter) time.Duration {
	arrivals := make([]troupe.Arrival, len(letters))
	for i := range letters {
		arrivals[i] = letters[i].Arrival
	}
	late := time.AfterFunc(LateAfter, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.setAsideLocked(l)
	})
	ctx, cancel := context.WithTimeout(p.ctx, callLimit)
	taken, err := p.cfg.HandOver(ctx, l.to, arrivals)
	cancel()
	late.Stop()
	if p.ctx.Err() != nil {
		return time.Hour // sleep knows
	}
	done := 0
	if err == nil {
		for done < len(letters) && !taken.Done.Less(letters[done].At) {
			done++
		}
	}
	if done > 0 && p.cfg.Taken != nil {
		p.cfg.Taken(letters[:done])
	}
	p.finish(l, letters[:done])
	if done == len(letters) {
		return 0
	}
	why, bury, pause := p.failed(l, letters[done], len(letters), taken, err)
	if !bury {
		return pause
	}
	return p.bury(l, letters[done], why, pause)
}

// finish notes letters that are done.
func (p *Postman) finish(l *line, letters []Letter) {
	if len(letters) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	last := letters[len(letters)-1].At.Seq
	l.failing, l.tries, l.away, l.reason, l.single = 0, 0, 0, "", false
	if l.aside {
		l.next = max(l.next, last+1)
		p.changed()
		return
	}
	for len(l.waiting) > 0 && l.waiting[0].At.Seq <= last {
		p.closeLocked(l.waiting[0])
		l.waiting = l.waiting[1:]
	}
	l.since = time.Time{}
	p.advanceLocked()
}

// failed notes why a letter was not taken in, and says whether to give it up.
func (p *Postman) failed(l *line, head Letter, batch int, taken troupe.Taken, err error) (why string, bury bool, pause time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.failing != head.At.Seq {
		l.failing, l.tries, l.away, l.since = head.At.Seq, 0, 0, time.Now()
	}
	p.setAsideLocked(l)
	switch {
	case err == nil:
		l.reason = taken.Failed
		l.tries++
	case errors.Is(err, troupe.ErrPanic) && batch > 1:
		l.reason, l.single = err.Error(), true
		return "", false, p.cfg.RetryMin
	case errors.Is(err, troupe.ErrPanic):
		l.reason = err.Error()
		l.tries++
	default:
		l.reason = err.Error()
		l.away++
		pause = min(p.cfg.RetryMin<<min(l.away-1, 16), awayMax)
		return l.reason, time.Since(l.since) > p.cfg.GiveUp, pause
	}
	pause = min(p.cfg.RetryMin<<min(l.tries-1, 16), p.cfg.RetryMax)
	return l.reason, taken.Hopeless || l.tries >= p.cfg.Tries, pause
}

// bury gives a letter up. It is kept for people first; then its actor hears that it is over, so
// that it cannot be taken in after all when it is read once more.
func (p *Postman) bury(l *line, head Letter, why string, pause time.Duration) time.Duration {
	if err := p.cfg.Bury(p.ctx, head, why, l.tries+l.away); err != nil {
		p.cfg.Logger.Error("troupe: a durable message that was given up cannot be kept", "to", l.to, "method", head.Method, "err", err)
		return max(pause, p.cfg.RetryMin)
	}
	p.cfg.Logger.Warn("troupe: a durable message was given up", "to", l.to, "method", head.Method, "from", head.From, "why", why)
	ctx, cancel := context.WithTimeout(p.ctx, callLimit)
	defer cancel()
	skip := troupe.Arrival{At: head.At, From: head.From, Method: head.Method, Skip: true}
	if _, err := p.cfg.HandOver(ctx, l.to, []troupe.Arrival{skip}); err != nil {
		p.cfg.Logger.Info("troupe: the target of a durable message that was given up has not heard of that", "to", l.to, "err", err)
	}
	p.finish(l, []Letter{head})
	return 0
}

// sleep reports false when the postman was closed first.
func (p *Postman) sleep(d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-p.ctx.Done():
		return false
	}
}

// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// pulse is how late this node is: how long a goroutine waits for a processor behind all that
// are ready to run. Heartbeats wait there as well, several times each. So before that costs
// the node its lease, calls from outside wait in a line. That the whole process gets no
// processor, because of a neighbour or a quota, does not count: fewer calls would not help.
type pulse struct {
	limit  int64 // from when on the node is late, in nanoseconds; negative: never
	fullAt int64 // and from when on it becomes full
	late   atomic.Int64
	line   callLine
	far    callLine     // for calls from other nodes, which come back instead of waiting, see putOff
	there  atomic.Int32 // lines for other nodes that are on, see peerLink
	told   trouble
	lately int32 // the share of late beats among the last some, of allBeats; the sweeper's
	// full is for how many more beats nobody is to be let in.
	full atomic.Int32
}

const (
	allBeats = 1 << 16
	// A node is full while fullShare of its last lateBeats or so were late. By how much does not
	// count: a garbage collection makes a few very late, too many players make many a little late.
	lateBeats = 128
	fullShare = allBeats / 16
	// fullAfter is how many beats a node stays full for each late one meanwhile. Those who have
	// just come are not yet all the load that they will be. A short stall closes it for a short time.
	fullAfter = 10
	fullMost  = 2000 // some 20 s
)

// trouble is a time in which a node was late again and again, without a calm minute in between:
// the log has a line at its begin and one at its end. It belongs to the sweeper.
type trouble struct {
	since, last int64 // node time: its begin, 0 if there is none, and when a line was on last
	waited      int   // calls that waited here
	refused     int   // of those
	back        int   // calls from other nodes that were sent back
}

// calmAfter is how long a node has to keep up until the log says so.
const calmAfter = int64(time.Minute)

// note adds what has happened since the last beat, and reports whether there is trouble.
func (t *trouble) note(on bool, late, now int64, log *slog.Logger) bool {
	switch {
	case on && t.since == 0:
		t.since = now
		log.Warn("troupe: the node has more to do than it can, calls from outside wait for their turn", "late", time.Duration(late))
		fallthrough
	case on:
		t.last = now
	case t.since != 0 && now-t.last >= calmAfter:
		log.Info("troupe: the node keeps up again, for a minute now", "after", time.Duration(t.last-t.since).Round(time.Millisecond),
			"waited", t.waited, "refused", t.refused, "sentBack", t.back)
		*t = trouble{}
	}
	return t.since != 0
}

// beat takes a new measurement. The sweeper of calls makes them, while calls are under way,
// also from other nodes: so a node on which nobody calls has no more goroutines woken than
// without it. It reports whether the next one is due in any case.
func (p *pulse) beat(late, now int64, log *slog.Logger) (again bool) {
	old, crowded := p.late.Load(), late > p.fullAt
	if late > old {
		late = (old + late) / 2
	} else {
		late = (3*old + late) / 4
	}
	if late != old {
		p.late.Store(late)
	}
	if p.limit < 0 {
		return false
	}
	p.fill(crowded)
	far, _ := p.far.beat(late > p.limit, now)
	line, _ := p.line.beat(late > p.limit, now)
	p.told.waited += line.waited
	p.told.refused += line.refused
	p.told.back += far.waited
	trouble := p.told.note(p.line.on.Load() || p.far.on.Load(), late, now, log)
	// Who lets nobody in gets no calls, which would wake the sweeper.
	return trouble || p.there.Load() > 0 || p.full.Load() > 0
}

// fill finds out whether the node is full, from whether this beat was later than fullAt.
func (p *pulse) fill(late bool) {
	p.lately -= p.lately / lateBeats
	if late {
		p.lately = min(p.lately+allBeats/lateBeats, 2*fullShare)
	}
	switch full := p.full.Load(); {
	case p.lately > fullShare && late:
		p.full.Store(min(full+fullAfter, fullMost))
	case p.lately <= fullShare && full > 0:
		p.full.Store(full - 1)
	}
}

// crowd is called when thousands of calls are under way, which will make the node late.
func (p *pulse) crowd(now int64) {
	if p.limit >= 0 {
		p.line.begin(now)
	}
}

// comeBack returns when somebody who was refused should try again: not all at once.
func (p *pulse) comeBack(now int64) time.Duration {
	least := min(max(p.line.wait(now), time.Second), 10*time.Second)
	return least + rand.N(least/2)
}

// A callLine lets as many calls from outside of actors be under way as the node can do without
// being late; the others wait, and have touched nothing yet. While the node never was late,
// on is false and nothing is counted.
//
// OL1: what has begun ends: calls of handlers do not come here. OL2: a line that stands still
// opens: the limit only falls while the node is late and calls end, and rises otherwise while it
// is used up; those inside may wait for a database, or for somebody in the line. OL4: who
// waits is kept until its deadline. OL5: the newest goes first, since the oldest are the
// likeliest to give up.
//
// It knows no clock and starts nothing: beat tells it the time and how late the node is.
type callLine struct {
	on atomic.Bool

	mu      sync.Mutex
	limit   float64
	inside  int
	waiting []*inLine // newest last; nil where one has left
	front   int       // of waiting, nil at least up to there
	count   int       // of waiting, without those
	busy    int64     // when somebody waited last, or the node was late
	ended   bool      // a call has ended since the last beat
	moved   int64     // the last beat for which one had
	turned  int       // calls that were sent back since the last beat
	back    int64     // after how long those are to come back
	period  linePeriod
}

// linePeriod is what happened since the line was turned on.
type linePeriod struct {
	since           int64 // node time
	waited, refused int
}

type inLine struct {
	in    chan struct{} // closed when it may go on
	place int           // in callLine.waiting; -1: it has left the line
	since int64
}

const (
	lineFirst = 128     // calls inside when a line begins
	lineLeast = 16      // and at least
	lineMost  = 1 << 16 // who wait
	lineSpare = 1 << 10 // places of those who have left
	lineOver  = int64(time.Second)
	lineStill = int64(100 * time.Millisecond) // without the end of a call
	lineBack  = 128                           // calls to be sent back in a beat
)

// begin turns the line on, if it was not.
func (l *callLine) begin(now int64) (begun bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.on.Load() {
		return false
	}
	l.limit, l.busy, l.moved, l.period = lineFirst, now, now, linePeriod{since: now}
	l.on.Store(true)
	return true
}

// end turns the line off and lets everybody in. It reports whether it was on.
func (l *callLine) end() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.limit = math.MaxInt32
	l.letInLocked()
	return l.on.Swap(false)
}

// beat is called every sweepPeriod while calls are under way. It reports the period that has
// ended with it, if so.
func (l *callLine) beat(late bool, now int64) (over linePeriod, ended bool) {
	if !l.on.Load() {
		if late {
			l.begin(now)
		}
		return over, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ended {
		l.ended, l.moved = false, now
	}
	switch {
	case late && now-l.moved < lineStill:
		l.limit = max(lineLeast, l.limit*0.9)
	case l.inside >= int(l.limit)*3/4:
		l.limit += 1 + l.limit/16
	}
	l.letInLocked()
	l.oldestLocked()
	if late || l.count > 0 || l.turned > 0 {
		l.busy = now
	}
	if l.turned > lineBack { // else most of the work is to say no
		l.back = min(l.back+l.back/4, int64(time.Second))
	} else {
		l.back = max(l.back-l.back/8, int64(sweepPeriod))
	}
	l.turned = 0
	if now-l.busy < lineOver {
		return over, false
	}
	l.waiting, l.front = nil, 0
	l.on.Store(false)
	return l.period, true
}

// letInLocked lets in as many as there is room for.
func (l *callLine) letInLocked() {
	for l.inside < int(l.limit) && l.count > 0 {
		end := len(l.waiting) - 1
		w := l.waiting[end]
		l.waiting[end] = nil
		l.waiting = l.waiting[:end]
		if w == nil {
			continue
		}
		w.place = -1
		l.count--
		l.inside++
		close(w.in)
	}
	if l.count == 0 {
		l.waiting = l.waiting[:0]
	}
	l.front = min(l.front, len(l.waiting))
}

// oldestLocked returns who has waited the longest, nil if nobody waits. The newest go first and
// the oldest give up, so it also lets go of the places that those have left in front.
func (l *callLine) oldestLocked() *inLine {
	for l.front < len(l.waiting) && l.waiting[l.front] == nil {
		l.front++
	}
	if l.front > lineSpare && l.front > len(l.waiting)/2 {
		l.waiting = slices.Delete(l.waiting, 0, l.front)
		l.front = 0
		for i, w := range l.waiting {
			if w != nil {
				w.place = i
			}
		}
	}
	if l.front == len(l.waiting) {
		return nil
	}
	return l.waiting[l.front]
}

// enter waits for a place inside, which the caller gives up with leave. Without a deadline of
// its own it waits for patience. The error is ErrBusy, or that of a context that was canceled.
func (l *callLine) enter(ctx context.Context, now int64, patience time.Duration) error {
	w := l.stand(now)
	if w == nil {
		return nil
	}
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, patience)
		defer cancel()
	}
	select {
	case <-w.in:
		return l.refusedMeanwhile(w)
	case <-ctx.Done():
	}
	if !l.giveUp(w) {
		l.leave()
	}
	if errors.Is(ctx.Err(), context.Canceled) {
		return ErrCanceled
	}
	return ErrBusy
}

// stand takes a place inside, or one in the line.
func (l *callLine) stand(now int64) *inLine {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == 0 && l.inside < int(l.limit) || !l.on.Load() {
		l.inside++
		return nil
	}
	w := &inLine{in: make(chan struct{}), place: len(l.waiting), since: now}
	l.waiting = append(l.waiting, w)
	l.count++
	l.period.waited++
	if l.count > lineMost {
		l.sendAwayLocked()
	}
	return w
}

// slipIn takes a place inside for a call that does not wait here. If there is none, the call is
// to come back after a while.
func (l *callLine) slipIn() (after time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.inside < int(l.limit) {
		l.inside++
		return 0, true
	}
	l.turned++
	l.period.waited++
	return time.Duration(max(l.back, int64(sweepPeriod))), false
}

// sendAwayLocked refuses the oldest.
func (l *callLine) sendAwayLocked() {
	kept := l.waiting[:0]
	for _, w := range l.waiting { // without those who have left
		if w != nil {
			w.place = len(kept)
			kept = append(kept, w)
		}
	}
	clear(l.waiting[len(kept):])
	oldest := kept[0]
	oldest.place = lineRefused
	kept[0] = nil
	l.waiting, l.front = kept, 0
	l.count--
	l.period.refused++
	close(oldest.in)
}

// lineRefused is the place of one that was sent away.
const lineRefused = -2

func (l *callLine) refusedMeanwhile(w *inLine) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.place == lineRefused {
		return ErrBusy
	}
	return nil
}

// giveUp leaves the line. It reports false if w was let in meanwhile.
func (l *callLine) giveUp(w *inLine) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.place < 0 {
		return w.place == lineRefused
	}
	l.waiting[w.place], w.place = nil, -1
	l.count--
	l.period.refused++
	return true
}

// leave gives up a place inside.
func (l *callLine) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inside--
	l.ended = true
	l.letInLocked()
}

// wait returns for how long somebody has waited in the line now, 0 if nobody does: the age of
// the oldest.
func (l *callLine) wait(now int64) time.Duration {
	if !l.on.Load() {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.oldestLocked(); w != nil {
		return time.Duration(now - w.since)
	}
	return 0
}

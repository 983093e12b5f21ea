// SPDX-License-Identifier: MIT

// The delivery worker of a partition: which receiver is served when.
//
// A receiver with pending messages has a line. A line waits for a slot, makes one attempt, and then waits again,
// pauses or ends. So a receiver gets its messages in order, and delays no other receiver (Q3, Q4).
//
// The number of lines is bounded. A line whose messages are all parked can be dropped, and the scan in
// delivery_backlog.go finds it again.

package queue

import (
	"container/list"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
)

const (
	// maxAttempts bounds the attempts under way, and maxRetries those among them that follow a failure.
	maxAttempts, maxRetries = 4096, 256
	// failedSlotTime is how long a retry that has failed keeps its slot. So failing receivers get about 500 attempts
	// a second and leave the node time for the others, while those that have recovered are served at full speed.
	failedSlotTime = 500 * time.Millisecond
	// slowAfter is when a receiver counts as slow. Its attempt then frees its slot.
	slowAfter = time.Second
	// A line that has failed quickTries times in a row stays in memory only as one of maxResidents.
	quickTries, maxResidents = 3, 10_000
	// maxLines is the number above which other lines are dropped too.
	maxLines = 20_000
	// priorities is the number of queues for slots. Lines with fewer failures go first.
	priorities = 16
)

// delivery is safe for concurrent use.
type delivery struct {
	p       *partition
	era     uint64
	wakeups memlimit.Wakeups[troupe.Ref]
	// rescan has an element when the scan of the backlog should end its pause.
	rescan chan struct{}
	// dropped has an element when a line has been dropped.
	dropped  chan struct{}
	attempts sync.WaitGroup

	mu                          sync.Mutex
	lines                       map[troupe.Ref]*line
	waiting                     [priorities]list.List // of *line
	running, retries, residents int
	backlog                     backlog
	isClosed                    bool
}

// line has the delivery state of one receiver. delivery.mu guards it.
type line struct {
	to troupe.Ref
	// recent has its messages of the journal that are not done.
	recent []*entry
	// parkings counts the occasions on which it may have got parked messages. It has none if checked is equal.
	parkings, checked uint64
	// unparked is its last parked message that is done, and page is the limit of the next query.
	unparked uint64
	page     int
	// oldest is Stored of its first parked message, if that has been read.
	oldest int64
	// suspected is the last message of a batch that has panicked. Those up to it are delivered singly, to find the cause.
	suspected uint64

	// failures counts the attempts since the last progress.
	failures   int
	isResident bool
	// place is its element of waiting[priority], and timer ends its pause. Both are nil during an attempt.
	place    *list.Element
	priority int
	timer    *time.Timer
	// isFromFirstScan exempts its first attempt from failedSlotTime. After a start, its receiver may well be healthy.
	isFromFirstScan bool
	// started, if not nil, is closed when the line stops waiting for its first slot.
	started chan struct{}

	trouble
}

func newDelivery(p *partition, era uint64, hasParked bool) *delivery {
	d := &delivery{p: p, era: era, lines: make(map[troupe.Ref]*line), rescan: make(chan struct{}, 1), dropped: make(chan struct{}, 1)}
	d.wakeups, _ = troupe.Service[memlimit.Wakeups[troupe.Ref]](p.q.node)
	d.backlog = backlog{hasUnknown: hasParked, isFirstScan: hasParked}
	return d
}

// run returns when the partition has ended, and all attempts have.
func (d *delivery) run() {
	d.scanBacklog()
	d.mu.Lock()
	d.isClosed = true
	for _, l := range d.lines {
		if l.timer != nil {
			l.timer.Stop()
		}
	}
	d.mu.Unlock()
	d.attempts.Wait()
}

// add takes over committed messages of the journal, in order.
func (d *delivery) add(entries []*entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range entries {
		l := d.lineLocked(e.To)
		l.recent = append(l.recent, e)
		if l.reason != "" {
			e.isStalled.Store(true)
		}
	}
	d.startAttemptsLocked()
}

// noteParked is called after the commit that has parked messages.
func (d *delivery) noteParked(entries []*entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range entries {
		l := d.lineLocked(e.To) // it may have ended, if the message was processed during the commit
		l.parkings++
		l.dropRecent(e.Seq)
		if l.oldest == 0 {
			l.oldest = e.Stored
		}
		if l.place != nil && len(l.recent) == 0 && !l.isResident && len(d.lines) > maxLines {
			d.dropLocked(l)
		}
	}
	d.startAttemptsLocked()
}

func (l *line) dropRecent(last uint64) {
	for len(l.recent) > 0 && l.recent[0].Seq <= last {
		l.recent[0] = nil
		l.recent = l.recent[1:]
	}
}

// lineLocked returns the line of a receiver. A new one waits for a slot.
func (d *delivery) lineLocked(to troupe.Ref) *line {
	l := d.lines[to]
	if l == nil {
		l = &line{to: to, page: firstPage}
		if d.backlog.hasUnknown {
			l.parkings++
		}
		d.lines[to] = l
		d.enqueueLocked(l)
	}
	return l
}

func (d *delivery) enqueueLocked(l *line) {
	l.timer, l.priority = nil, min(l.failures, priorities-1)
	l.place = d.waiting[l.priority].PushBack(l)
}

func (d *delivery) dequeueLocked(l *line) {
	if l.place != nil {
		d.waiting[l.priority].Remove(l.place)
		l.place = nil
	}
	if l.started != nil {
		close(l.started)
		l.started = nil
	}
}

// startAttemptsLocked gives the free slots to waiting lines.
func (d *delivery) startAttemptsLocked() {
	for priority := range d.waiting {
		waiting, isRetry := &d.waiting[priority], priority > 0
		for waiting.Len() > 0 && !d.isClosed {
			isAtLimit := d.running >= maxAttempts
			if isRetry {
				isAtLimit = d.retries >= maxRetries
			}
			if isAtLimit {
				break
			}
			l := waiting.Front().Value.(*line)
			d.dequeueLocked(l)
			a := &attempt{d: d, line: l, slots: &d.running}
			if isRetry {
				a.slots = &d.retries
			}
			*a.slots++
			d.attempts.Go(a.run)
		}
	}
}

// continueLocked decides what a line does after an attempt. pause is 0 if the attempt has not failed.
func (d *delivery) continueLocked(l *line, pause time.Duration) {
	switch isIdle := len(l.recent) == 0 && l.parkings == l.checked; {
	case d.isClosed:
	case isIdle || !d.p.owns(bucketOf(l.to)):
		d.removeLocked(l)
	case pause == 0:
		d.enqueueLocked(l)
	default:
		d.pauseLocked(l, pause)
	}
}

func (d *delivery) pauseLocked(l *line, pause time.Duration) {
	l.failures++
	if l.failures >= quickTries && !l.isResident && d.residents < maxResidents {
		l.isResident = true
		d.residents++
	}
	mayStay := l.isResident || l.failures < quickTries && len(d.lines) <= maxLines
	if !mayStay && len(l.recent) == 0 && l.verdict == "" {
		d.dropLocked(l)
		return
	}
	l.timer = time.AfterFunc(pause, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.enqueueLocked(l)
		d.startAttemptsLocked()
	})
}

func (d *delivery) removeLocked(l *line) {
	d.dequeueLocked(l)
	d.endResidenceLocked(l)
	delete(d.lines, l.to)
}

func (d *delivery) endResidenceLocked(l *line) {
	if l.isResident {
		l.isResident = false
		d.residents--
	}
}

// dropLocked leaves a line to the scan of the backlog. All its messages must be parked.
func (d *delivery) dropLocked(l *line) {
	d.removeLocked(l)
	d.backlog.noteDropped(l)
	signal(d.dropped)
}

// forgetMoved ends the pausing lines whose receivers a split has given to another partition. The others end at their
// next attempt.
func (d *delivery) forgetMoved() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, l := range d.lines {
		if !d.p.owns(bucketOf(l.to)) && l.timer != nil && l.timer.Stop() {
			d.removeLocked(l)
		}
	}
}

// resume retries the receivers that could not be reached or activated, and restarts their backoff. A receiver
// whose handler has failed keeps its pause, because its attempts count toward Config.Tries.
func (d *delivery) resume() {
	signal(d.rescan)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, l := range d.lines {
		if l.awaySince.IsZero() {
			continue
		}
		l.misses = 0
		if l.timer != nil && l.timer.Stop() {
			d.enqueueLocked(l)
		} else {
			l.isResumed = true
		}
	}
	d.startAttemptsLocked()
}

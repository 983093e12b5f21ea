// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// reading is the part of a reader that runs outside of its turn. It follows the
// stream, activates senders with overdue messages, and purges processed
// messages.
type reading struct {
	q     *Queue
	part  partition
	ctx   context.Context
	stop  context.CancelFunc
	ended chan struct{}
	save  func(context.Context) error // reader.saveNow
	past  readLog                     // only delivery.retain uses it, and never concurrently
	// hasRaises: the main reader's document lists a raise.
	hasRaises atomic.Bool
	// earlier is nil for the main stream, and until the readers of all earlier streams have answered.
	earlier atomic.Pointer[earlier]
	sweeper postman.Sweeper
	// upToDate has, for the main reader, when each partition's reader has last reported that it is, in nanoseconds since 1970.
	upToDate [2 * maxPartitions]atomic.Int64
	// deadReceivers is not maintained if the queue has a backup.
	deadReceivers deadReceivers
	// programs is what the predecessor has saved. Constant.
	programs programUse
	// lastWitness belongs to follow, and after ended to the reader.
	lastWitness witnessed

	mu       sync.Mutex
	data     ReaderData // the loaded document, updated from the delivery worker
	horizon  horizon
	delivery *delivery
	// checkpoint is data.Read at a time when the floor had passed the previous checkpoint.
	checkpoint moment
}

// newReading resumes at the loaded documents of a reader.
func newReading(q *Queue, p partition, of *reader) *reading {
	r := &reading{q: q, part: p, data: of.doc.Data, horizon: inheritHorizon(&of.doc.Data, &of.pause.Data), save: of.saveNow, ended: make(chan struct{})}
	r.deadReceivers.list, r.programs = slices.Clone(of.pause.Data.Late), programUse(of.pause.Data.Floor)
	r.ctx, r.stop = context.WithCancel(q.ctx)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.readers[p] = r
	return r
}

// note copies the offsets into the reader's document, and returns the horizon that belongs to them.
func (r *reading) note(data *ReaderData) horizon {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.delivery != nil {
		r.data.Floor, r.data.Late = r.delivery.worker.State()
		if r.data.Floor >= r.checkpoint.done {
			r.checkpoint = moment{time.Now(), r.data.Read}
		}
	}
	layout, raises := data.Layout, data.Raises // the reader's turn maintains these
	*data = r.data
	data.Late, data.Layout, data.Raises = slices.Clone(r.data.Late), layout, raises
	return r.horizon
}

// The delays before a retry.
const (
	readAgain = 100 * time.Millisecond
	readLater = time.Second
	// lagLooks is how many checks, readLater apart, must find that a replicated
	// stream has lost its end.
	lagLooks = 10
)

// run reads until the reading is stopped.
func (r *reading) run() {
	defer close(r.ended)
	unwatch := r.q.node.WatchMembers(func(troupe.MemberEvent) { r.resume() })
	defer unwatch()
	var sweep sync.WaitGroup
	defer sweep.Wait()
	sweep.Go(r.sweep)
	sweep.Go(r.reportState)
	if r.part == mainStream {
		sweep.Go(r.maintainPartitions)
	} else {
		sweep.Go(r.watchEarlier)
	}
	for r.part != mainStream && r.earlier.Load() == nil && sleep(r.ctx, nil, beginEvery) { // M14, M15
	}
	for logged := (time.Time{}); r.ctx.Err() == nil; {
		began, connected := time.Now(), r.q.nextConnection()
		s, err := r.q.openPartition(r.ctx, r.part)
		if err == nil {
			err = r.follow(s)
			r.q.lost(s)
			if r.ctx.Err() == nil {
				r.q.problems.report(faultRead.in(r.part), err)
			}
		}
		if r.ctx.Err() != nil {
			return
		}
		// begin logs an error if errShort is not from a server that is merely behind. A rolling restart
		// causes short outages, and faultRead reports one that lasts.
		routine := errors.Is(err, ErrNotReady) || errors.Is(err, errShort) || errors.Is(err, errMoved) || isOutage(err)
		if time.Since(logged) > time.Minute && !routine {
			logged = time.Now()
			r.q.log.Warn("mq: reader restarts", "err", err)
		}
		select {
		case <-time.After(max(readLater-time.Since(began), readAgain)):
		case <-connected:
		case <-r.ctx.Done():
		}
	}
}

// sweep wakes the senders of this partition (M3), until the next raise.
func (r *reading) sweep() {
	db, ok := troupe.Service[*orm.DB](r.q.node)
	if !ok {
		return // without a database there are no outboxes
	}
	failed := false // the last query
	due := func(ctx context.Context, _ time.Time, limit int) ([]troupe.Ref, error) {
		if r.q.view.known().count() != r.part.among() {
			return nil, nil
		}
		refs, err := private.Of(db).DueAmong(ctx, r.q.cfg.clock.Due(), limit, r.part.has)
		if failed && err == nil {
			r.resume()
		}
		failed = err != nil
		return refs, err
	}
	r.sweeper.Due, r.sweeper.Wake, r.sweeper.Wakeups, r.sweeper.Logger = due, r.wake, r, r.q.log
	r.sweeper.Run(r.ctx)
}

// resume ends the backoff of senders and receivers that could not be reached or activated. It is called
// when the cluster's members change, and when the database responds again.
func (r *reading) resume() {
	r.sweeper.Resume()
	if d := r.current(); d != nil {
		d.worker.Resume(func(troupe.Ref) bool { return true })
	}
}

// Admit implements memlimit.Wakeups. It also waits while many senders of this node wait for the server,
// so that other messages do not queue behind all reminders.
func (r *reading) Admit(ctx context.Context, ref troupe.Ref) (done func(), err error) {
	for d := r.current(); d != nil && d.s.waiting.Load() > int64(maxSenders/r.part.among()) && sleep(ctx, nil, 20*time.Millisecond); {
	}
	memory, _ := troupe.Service[memlimit.Wakeups[troupe.Ref]](r.q.node) // every node has it
	return memory.Admit(ctx, ref)
}

// wake activates an actor that is due.
func (r *reading) wake(ctx context.Context, ref troupe.Ref) error {
	var messages []troupe.Arrival
	othersSettled := r.part == mainStream || r.earlier.Load().isSettled()
	if !r.isSettled() || !othersSettled {
		// Old messages may still be redelivered, or compared with their senders. An empty delivery makes a deleted document keep its outbox.
		messages = []troupe.Arrival{{Skip: true}}
	}
	_, err := troupe.DeliverLetters(ctx, r.q.node, ref, messages)
	return err
}

// isSettled reports whether the reader's successor would read only recent messages, and deliver only recent ones again.
func (r *reading) isSettled() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	d := r.delivery
	return d.isUpToDate() && time.Since(d.began) >= redeliveryTime && time.Since(r.checkpoint.at) <= redeliveryTime
}

// current returns the delivery, or nil while there is none.
func (r *reading) current() *delivery {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.delivery
}

// redeliveryTime is how far the reader's floor may lag behind when deleted documents are removed. It is
// well under the minute for which package orm keeps them.
const redeliveryTime = 20 * time.Second

// applySettings updates the streams from Config. A refusal does not stop delivery. An outage is
// reported as faultUnavailable.
func (r *reading) applySettings(ctx context.Context, s *stream) {
	err := s.applySettings(ctx)
	refused := isRefused(err) && !isUnavailable(err)
	f := faultLimits.in(r.part)
	switch {
	case ctx.Err() != nil:
	case refused || errors.Is(err, ErrConfig):
		f.after = 0
		r.q.problems.set(f, err)
	case err == nil || remedyFor(err) != "":
		r.q.problems.set(f, err)
	}
}

// follow delivers the messages of one era until the stream or the connection is
// lost.
func (r *reading) follow(s *stream) error {
	r.lastWitness = witnessed{}
	if _, err := r.q.currentRaises(r.ctx); err != nil { // for s.knownRaises
		return err
	}
	r.applySettings(r.ctx, s)
	if err := r.begin(s); err != nil {
		return err
	}
	if err := r.spreadRestore(s); err != nil {
		return err
	}
	repaired, err := r.examine(s)
	if err != nil {
		return err
	}
	data := r.state()
	saved := s.offsetsOf(&data)
	d, err := r.newDelivery(s, &data, saved)
	if err != nil {
		return err
	}
	r.setDelivery(d)
	ctx, cancel := context.WithCancel(r.ctx)
	var tasks sync.WaitGroup
	defer func() {
		cancel()
		tasks.Wait()
		d.worker.Close()
		r.note(new(ReaderData))
		r.setDelivery(nil)
	}()
	tasks.Go(func() {
		for repaired && d.advanceWitness(ctx) != nil && sleep(ctx, nil, readAgain) { // it ends the wait of the senders
		}
		if hasDelayed := saved.first <= data.Read; hasDelayed && !repaired && s.backup == nil {
			if err := d.noteResume(ctx); err != nil { // delivery must go on
				r.q.log.Debug("mq: start of the reader not noted in the history", "err", err)
			}
		}
		if ctx.Err() == nil {
			r.lastWitness = r.witness(ctx, s)
		}
	})
	if s.events != nil {
		tasks.Go(func() { r.q.guardEvents(ctx, s) })
	}
	tasks.Go(func() {
		if d.index(ctx, saved) {
			d.retain(ctx)
		}
	})
	next, wait := d.head.Load()+1, idleAfter
	for logged := ""; ; sleep(ctx, nil, readAgain) {
		err := d.read(ctx, &next, &wait)
		r.pause()
		state, _, stateErr := s.state(ctx)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(stateErr, errEra), errors.Is(stateErr, jetstream.ErrStreamNotFound):
			return stateErr
		case stateErr == nil && state.LastSeq+1 < next:
			return errShort
		case s.js.Conn().IsClosed():
			return errMoved
		}
		r.q.problems.report(faultRead.in(r.part), err)
		if err.Error() != logged {
			logged = err.Error()
			r.q.log.Info("mq: reader resumes after an error", "at", next, "err", err)
		}
	}
}

// errMoved: the connection was replaced, or the servers have moved, see Layout.
var errMoved = errors.New("the connection was replaced")

// errShort: the server that has responded is behind, or the stream has lost its end.
var errShort = errors.New("a server reports that the stream ends before the last message that was read")

func (r *reading) setDelivery(d *delivery) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.delivery, r.checkpoint = d, moment{done: r.data.Read}
}

func (r *reading) state() ReaderData {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.data
}

func (r *reading) set(data ReaderData) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = data
}

// saw records the last message that was read. Messages that are read again do not move it back.
func (r *reading) saw(seq uint64, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if seq > r.data.Read {
		r.data.Read, r.data.ReadAt = seq, at.UnixNano()
	}
}

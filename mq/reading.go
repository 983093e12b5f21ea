// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// reading is the work of a reader, off its turn: it follows the stream, wakes senders whose
// letters nobody sends, and forgets what is done.
type reading struct {
	q     *Queue
	ctx   context.Context
	stop  context.CancelFunc
	ended chan struct{}
	idle  time.Duration // run's: see idleAfter

	mu      sync.Mutex
	data    ReaderData // where it began, and then as postman says
	postman *postman.Postman
}

func newReading(q *Queue, data ReaderData) *reading {
	r := &reading{q: q, data: data, ended: make(chan struct{})}
	r.ctx, r.stop = context.WithCancel(q.ctx)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.reader = r
	return r
}

// note copies the place into the reader's document, if it has changed.
func (r *reading) note(data *ReaderData) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.postman != nil {
		floor, places := r.postman.State()
		slices.SortFunc(places, func(a, b postman.Place) int { return int(int64(a.Next) - int64(b.Next)) })
		r.data.Floor, r.data.Late = floor, places
	}
	layout := data.Layout // not ours
	*data = r.data
	data.Late, data.Layout = slices.Clone(r.data.Late), layout
}

// The pauses after something went wrong.
const (
	readAgain = 100 * time.Millisecond
	readLater = time.Second
	// lagLooks is how often, readLater apart, several servers have to say that they have lost the
	// stream's end.
	lagLooks = 10
)

// run reads until the reading is stopped.
func (r *reading) run() {
	defer close(r.ended)
	var sweep sync.WaitGroup
	defer sweep.Wait()
	sweep.Go(r.sweep)
	sweep.Go(r.tell)
	for told := false; r.ctx.Err() == nil; {
		s, err := r.q.open(r.ctx)
		if err == nil {
			told = false
			err = r.follow(s)
			r.q.lost(s)
		}
		if r.ctx.Err() != nil {
			return
		}
		if !told && !errors.Is(err, ErrNotReady) {
			r.q.log.Warn("mq: reading begins anew", "err", err)
		}
		told = true
		sleep(r.ctx, nil, readLater)
	}
}

// sweep wakes senders (M3).
func (r *reading) sweep() {
	db, ok := troupe.Service[*orm.DB](r.q.node)
	if !ok {
		return // nobody has a document
	}
	sweeper := postman.Sweeper{Due: db.Due, Logger: r.q.log, Wake: func(ctx context.Context, ref troupe.Ref) error {
		_, err := troupe.DeliverLetters(ctx, r.q.node, ref, nil)
		return err
	}}
	sweeper.Run(r.ctx)
}

// follow hands over the letters of one era until something is wrong with the stream.
func (r *reading) follow(s *stream) error {
	if err := r.begin(s); err != nil {
		return err
	}
	if err := r.examine(s); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(r.ctx)
	var witness sync.WaitGroup
	defer witness.Wait()
	defer cancel()
	witness.Go(func() { r.witness(ctx, s) })
	r.mu.Lock()
	data := r.data
	r.mu.Unlock()
	p := postman.New(postman.Config{
		HandOver: func(ctx context.Context, to troupe.Ref, letters []troupe.Arrival) (troupe.Taken, error) {
			return troupe.DeliverLetters(ctx, r.q.node, to, letters)
		},
		Fetch: s.fetch, Bury: r.giveUp(s), Logger: r.q.log, Taken: r.taken,
		Tries: r.q.cfg.Tries, RetryMin: 100 * time.Millisecond, RetryMax: 5 * time.Minute, GiveUp: r.q.cfg.GiveUp,
	}, s.era, data.Floor, data.Late)
	r.setPostman(p)
	defer func() {
		p.Close()
		var end ReaderData
		r.note(&end)
		r.setPostman(nil)
	}()
	next, past := data.Floor+1, memory{keep: r.q.cfg.Keep}
	for told := ""; r.ctx.Err() == nil; {
		err := r.read(s, p, &next, &past)
		state, _, stateErr := s.state(r.ctx)
		switch {
		case r.ctx.Err() != nil:
			return r.ctx.Err()
		case errors.Is(stateErr, errEra), errors.Is(stateErr, jetstream.ErrStreamNotFound):
			return stateErr
		case stateErr == nil && state.LastSeq+1 < next:
			return errShort
		case s.js.Conn().IsClosed():
			return errMoved
		}
		if err != nil && err.Error() != told {
			told = err.Error()
			r.q.log.Info("mq: reading goes on", "at", next, "err", err)
		}
		if stateErr != nil {
			past.reset()
		}
		sleep(r.ctx, nil, readAgain)
	}
	return r.ctx.Err()
}

// taken tells of letters that an actor has taken in.
func (r *reading) taken(letters []postman.Letter) {
	r.q.cfg.Metrics.Taken(len(letters), time.Since(letters[0].Stored))
}

// giveUp buries letters, and tells.
func (r *reading) giveUp(s *stream) func(context.Context, postman.Letter, string, int) error {
	return func(ctx context.Context, l postman.Letter, why string, tries int) error {
		err := s.buryLetter(ctx, l, why, tries)
		if err == nil {
			r.q.cfg.Metrics.GivenUp()
		}
		return err
	}
}

// errMoved: the servers are elsewhere, see Layout.
var errMoved = errors.New("the servers are elsewhere now")

// errShort: the stream has lost its end.
var errShort = errors.New("the stream ends before what was read: its servers have an old copy")

func (r *reading) setPostman(p *postman.Postman) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.postman = p
}

// begin finds the place in the stream. One that is new, or has lost its end, begins an era (M9).
func (r *reading) begin(s *stream) error {
	r.mu.Lock()
	data := r.data
	r.mu.Unlock()
	if s.era > data.Era {
		if data.Era != 0 && s.begin == 0 {
			r.q.log.Error("mq: the stream has begun anew: letters that were between sender and receiver may be lost", "stream", s.name, "read", data.Read)
		}
		data = ReaderData{Era: s.era, Floor: s.begin, Read: s.begin}
		r.set(data)
	}
	state, _, err := s.state(r.ctx)
	if err != nil {
		return err
	}
	old := s.era < data.Era // somebody has put older files in place
	for looks := 0; !old; looks++ {
		if old, err = s.isOld(r.ctx, state, data.Read, data.ReadAt); err != nil || !old {
			return err
		}
		if looks < lagLooks && s.letters.CachedInfo().Config.Replicas > 1 { // one that begins to lead may lag
			old = false
			if !sleep(r.ctx, nil, readLater) {
				return r.ctx.Err()
			}
			if state, _, err = s.state(r.ctx); err != nil {
				return err
			}
		}
	}
	floor, err := s.before(r.ctx, state, data.ReadAt)
	if err != nil {
		return err
	}
	r.q.log.Error("mq: the servers have an old copy of the stream", "stream", s.name, "read", data.Read, "last", state.LastSeq, "old letters", floor)
	if s.era < data.Era {
		data.Floor, data.Late = 0, nil // they say nothing about this one
	}
	if err := r.buryOld(s, data, floor); err != nil {
		return err
	}
	era := max(uint64(time.Now().UnixMicro()), data.Era+1, s.era+1)
	if err := s.note(r.ctx, map[string]uint64{metaEra: era, metaBegin: floor}); err != nil {
		return err
	}
	return errEra
}

// buryOld buries the letters up to end that were under way when the stream lost its end. Marks
// of the era that begins are greater than those of their targets, which would take them in twice.
func (r *reading) buryOld(s *stream, data ReaderData, end uint64) error {
	const why = "in doubt: it was on its way when the queue's servers came back with an old copy of their files, and may have arrived"
	bury := func(subject string, from, to uint64) error {
		for from <= to {
			m, err := s.next(r.ctx, subject, from)
			if m == nil || err != nil || m.Sequence > to {
				return err
			}
			l, _ := s.letterOf(m.Subject, m.Header, m.Sequence, m.Time, m.Data) // a bad one is buried as it is
			if err := r.giveUp(s)(r.ctx, l, why, 0); err != nil {
				return err
			}
			from = m.Sequence + 1
		}
		return nil
	}
	for _, place := range data.Late {
		if err := bury(s.subjectTo(place.To), place.Next, min(end, data.Floor)); err != nil {
			return err
		}
	}
	return bury(s.name+".*.*.to.>", data.Floor+1, end)
}

func (r *reading) set(data ReaderData) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = data
}

// saw notes the last letter that was read.
func (r *reading) saw(seq uint64, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data.Read, r.data.ReadAt = seq, at.UnixNano()
}

// idleAfter is how long no letter may come before the reader compares its place with the stream's end. It
// doubles up to idleMax while letters are there that do not come.
const (
	idleAfter = time.Second
	idleMax   = 10 * time.Second
)

// read follows the stream until something goes wrong or nothing comes.
func (r *reading) read(s *stream, p *postman.Postman, next *uint64, m *memory) error {
	consumer, err := s.letters.OrderedConsumer(r.ctx, jetstream.OrderedConsumerConfig{
		FilterSubjects: []string{s.name + ".*.*.to.>"}, DeliverPolicy: jetstream.DeliverByStartSequencePolicy, OptStartSeq: *next,
	})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	defer messages.Stop()
	defer context.AfterFunc(r.ctx, messages.Stop)()
	r.idle = min(max(2*r.idle, idleAfter), idleMax)
	for {
		msg, err := messages.Next(jetstream.NextMaxWait(r.idle))
		if m.isDue(time.Now()) {
			if err := r.forget(s, p, m); err != nil {
				return err
			}
		}
		if errors.Is(err, nats.ErrTimeout) {
			if r.missed(s, *next) {
				return errStalled
			}
			continue
		}
		if err != nil {
			return err
		}
		meta, err := msg.Metadata()
		if err != nil {
			return err
		}
		r.idle = idleAfter
		seq := meta.Sequence.Stream
		if seq < *next {
			continue
		}
		l, bad := s.letterOf(msg.Subject(), msg.Headers(), seq, meta.Timestamp, msg.Data())
		if bad != nil {
			err := r.giveUp(s)(r.ctx, l, bad.Error(), 0)
			if noRoom(err) { // nobody else's letters wait for that
				r.q.log.Error("mq: a letter that is for nobody is lost, because there is no room for more dead letters: throw some away", "subject", msg.Subject(), "why", bad)
			} else if err != nil {
				return err
			}
			p.Skip(seq)
		} else if err := p.Add(r.ctx, l); err != nil {
			return err
		}
		r.saw(seq, meta.Timestamp)
		*next = seq + 1
	}
}

// errStalled: the stream has letters that do not come.
var errStalled = errors.New("letters do not come")

// missed reports whether the stream has a letter from a place on.
func (r *reading) missed(s *stream, from uint64) bool {
	m, err := s.next(r.ctx, s.name+".*.*.to.>", from)
	return m != nil && err == nil
}

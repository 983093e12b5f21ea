// SPDX-License-Identifier: MIT

package troupetest

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/orm"
)

// Queue is an in-memory replacement for package mq. It delivers durable messages in tests,
// including tests in virtual time. All nodes of a test join the same Queue:
//
//	queue := troupetest.NewQueue(t)
//	c := troupetest.Start(t, troupetest.Config{Setup: func(i int, n *troupe.Node) {
//		troupe.Provide(n, db[i])
//		queue.Join(n)
//	}, ...})
type Queue struct {
	// Before and After are optional hooks for fault injection. Set them before the first
	// node joins.
	//
	// Before is called before messages are stored. If it returns an error, the messages
	// are not stored and the sender receives the error, as when the queue has no quorum.
	//
	// After is called after the messages are stored. If it returns an error, the sender
	// receives that error although the messages are stored, as when a response is lost.
	Before, After func(from troupe.Ref, letters []troupe.Letter) error

	postman *postman.Postman
	cancel  context.CancelFunc
	done    sync.WaitGroup
	more    chan struct{} // holds a token when letters have come

	mu     sync.Mutex
	nodes  []*troupe.Node
	turn   int                       // of nodes: who hands over
	stream []postman.Letter          // the letter with Seq n is at n-1
	last   map[troupe.Ref]lastLetter // by sender
	dead   []DeadLetter
	events []Event

	byReceiver map[troupe.Ref][]uint64 // the Seq of each message in stream
}

// Event is an event that an actor published with troupe.PublishDurable.
type Event struct {
	From troupe.Ref
	Name string
	JSON string
}

// lastLetter is the last letter of a sender, and where it lies.
type lastLetter struct {
	at     troupe.Mark
	letter troupe.Letter
}

// DeadLetter is a durable message that could not be processed.
type DeadLetter struct {
	To     troupe.Ref
	From   string
	Method string
	Reason string
	Tries  int
}

const queueEra = 1

// NewQueue returns an empty queue, which stops when the test ends.
func NewQueue(t testing.TB) *Queue {
	q := &Queue{more: make(chan struct{}, 1), last: make(map[troupe.Ref]lastLetter), byReceiver: make(map[troupe.Ref][]uint64)}
	log := slog.New(slog.DiscardHandler)
	q.postman = postman.New(postman.Config{
		HandOver: q.handOver, Fetch: q.fetch, Bury: q.bury, Logger: log,
		Tries: 15, RetryMin: 100 * time.Millisecond, RetryMax: 5 * time.Minute, GiveUp: 24 * time.Hour,
	}, queueEra, 0, nil)
	ctx, cancel := context.WithCancel(context.Background())
	q.cancel = cancel
	sweeper := &postman.Sweeper{Due: q.due, Logger: log, Wake: func(ctx context.Context, ref troupe.Ref) error {
		_, err := q.handOver(ctx, ref, nil)
		return err
	}}
	q.done.Go(func() { sweeper.Run(ctx) })
	q.done.Go(func() { q.read(ctx) })
	t.Cleanup(q.close)
	return q
}

func (q *Queue) close() {
	q.cancel()
	q.postman.Close()
	q.done.Wait()
}

// Join lets the actors of a node send and process durable messages. Call it before Start.
func (q *Queue) Join(n *troupe.Node) {
	troupe.Provide[troupe.Carrier](n, q)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.nodes = append(q.nodes, n)
}

// Dead returns the dead letters, oldest first.
func (q *Queue) Dead() []DeadLetter {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.dead)
}

// Events returns the published events, in order of arrival.
func (q *Queue) Events() []Event {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Clone(q.events)
}

// Carry implements troupe.Carrier.
func (q *Queue) Carry(_ context.Context, from troupe.Ref, last troupe.Mark, letters []troupe.Letter) (uint64, troupe.Mark, error) {
	if q.Before != nil {
		if err := q.Before(from, letters); err != nil {
			return 0, last, err
		}
	}
	number, at := q.store(from, last, letters)
	if q.After != nil {
		if err := q.After(from, letters); err != nil {
			return 0, last, err
		}
	}
	return number, at, nil
}

// store appends what is new of letters.
func (q *Queue) store(from troupe.Ref, last troupe.Mark, letters []troupe.Letter) (uint64, troupe.Mark) {
	q.mu.Lock()
	defer q.mu.Unlock()
	sender, _ := q.namesLocked(from)
	number, there := letters[len(letters)-1].Number, q.last[sender]
	if there.at != last {
		n := postman.Arrived(letters, there.letter)
		if letters = letters[n:]; n > 0 {
			number = max(number, there.letter.Number) // a successor has sent more
		}
	}
	for _, l := range letters {
		there = lastLetter{troupe.Mark{Era: queueEra, Seq: uint64(len(q.stream)) + 1}, l}
		to, _ := q.namesLocked(l.To)
		q.stream = append(q.stream, postman.Letter{
			To: to, Stored: time.Now(),
			At: there.at, From: from.String(), Method: l.Method, Args: l.Args, Self: to == sender, Trace: l.Trace,
		})
		if _, err := orm.Key(to); err != nil { // an older version has accepted it
			to = troupe.Ref{}
			q.stream[len(q.stream)-1].To, q.stream[len(q.stream)-1].Invalid = to, err.Error()
		}
		if !l.To.IsZero() {
			q.byReceiver[to] = append(q.byReceiver[to], there.at.Seq)
		} else {
			q.events = append(q.events, Event{From: from, Name: l.Method, JSON: string(l.Args)})
		}
	}
	q.last[sender] = there
	select {
	case q.more <- struct{}{}:
	default:
	}
	return number, there.at
}

// namesLocked returns an actor under the former and the current name of its kind, as the newest
// node's database knows them. The queue files messages under the former name, which survives a rename.
func (q *Queue) namesLocked(ref troupe.Ref) (former, current troupe.Ref) {
	former, current = ref, ref
	for _, n := range slices.Backward(q.nodes) {
		if db, ok := troupe.Service[*orm.DB](n); ok {
			current.Kind, former.Kind = db.KindNames(ref.Kind)
			break
		}
	}
	return former, current
}

// read gives the postman what is stored.
func (q *Queue) read(ctx context.Context) {
	for next := 0; ; {
		q.mu.Lock()
		letters := q.stream[next:]
		q.mu.Unlock()
		for _, l := range letters {
			if l.To.IsZero() && l.Invalid == "" {
				q.postman.Skip(l.At.Seq)
			} else if q.postman.Add(ctx, l) != nil {
				return
			}
			next++
		}
		if len(letters) > 0 {
			continue
		}
		select {
		case <-q.more:
		case <-ctx.Done():
			return
		}
	}
}

// started returns the nodes whose Start has been called. As in package mq, other nodes do not
// deliver or sweep: their owner may still be registering kinds.
func (q *Queue) started() []*troupe.Node {
	q.mu.Lock()
	nodes := slices.Clone(q.nodes)
	q.mu.Unlock()
	return slices.DeleteFunc(nodes, func(n *troupe.Node) bool { return n.Health().State == "new" })
}

// handOver calls the target from one node after the other: some may be down or cut off.
func (q *Queue) handOver(ctx context.Context, to troupe.Ref, letters []troupe.Arrival) (taken troupe.Taken, err error) {
	nodes := q.started()
	q.mu.Lock()
	turn := q.turn
	_, to = q.namesLocked(to)
	q.mu.Unlock()
	err = troupe.ErrStopped
	for i := range nodes {
		taken, err = troupe.DeliverLetters(ctx, nodes[(turn+i)%len(nodes)], to, letters)
		if !errors.Is(err, troupe.ErrStopped) && !errors.Is(err, troupe.ErrUnknownKind) && !errors.Is(err, troupe.ErrUnreachable) && !errors.Is(err, troupe.ErrTimeout) && !errors.Is(err, troupe.ErrNoQuorum) {
			return taken, err
		}
		q.mu.Lock()
		q.turn = turn + i + 1
		q.mu.Unlock()
	}
	return taken, err
}

// fetch implements postman.Config.
func (q *Queue) fetch(_ context.Context, to troupe.Ref, from, _ uint64, limit int) ([]postman.Letter, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	seqs := q.byReceiver[to]
	first, _ := slices.BinarySearch(seqs, from)
	var found []postman.Letter
	for _, seq := range seqs[first:min(first+limit, len(seqs))] {
		found = append(found, q.stream[seq-1])
	}
	return found, nil
}

// bury implements postman.Config.
func (q *Queue) bury(_ context.Context, l postman.Letter, why string, tries int) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	_, to := q.namesLocked(l.To)
	q.dead = append(q.dead, DeadLetter{To: to, From: l.From, Method: l.Method, Reason: why, Tries: tries})
	return nil
}

// due asks the databases of all nodes: one that is closed has left its rows to the others.
func (q *Queue) due(ctx context.Context, t time.Time, limit int) ([]troupe.Ref, error) {
	seen := make(map[troupe.Ref]bool)
	var refs []troupe.Ref
	for _, n := range q.started() {
		db, ok := troupe.Service[*orm.DB](n)
		if !ok || n.Inspect().Context().Err() != nil {
			continue
		}
		found, err := db.Due(ctx, t, limit)
		if err != nil {
			continue // the test has taken it away; the next second sees
		}
		for _, ref := range found {
			if !seen[ref] {
				seen[ref] = true
				refs = append(refs, ref)
			}
		}
	}
	return refs, nil
}

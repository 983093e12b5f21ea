// SPDX-License-Identifier: MIT

// Partitions: which stream has a message, and how a node knows the number of partitions.
//
// After a raise, the messages of actors go to one of K partitions, by a hash of the receiver's key. A
// partition is a copy of the design in queue.go: a stream with its parked stream, history, era and reader.
// Events and the messages of programs, As and SendAgain stay in the main stream, for which a receiver
// has a separate offset. No message is ever moved. The raises are listed in the main reader's document.
//
//   - M12: a raise gives each stream in use an end, and an actor's message beyond it is invalid. A node
//     relies on a reading of the list for a limited time, and the ends are taken after that time. So no
//     sender counts a message beyond an end as stored, and no reader delivers one.
//   - M13: before a sender appends a message, it looks for that message up to the ends of the receiver's
//     earlier streams. M8 applies if those have purged it.
//   - M14: a partition delivers to a receiver only when that receiver has no message pending up to
//     those ends. Other receivers do not wait.
//   - M15: if the database is older than any stream, all streams are repaired before any sender goes on.

package mq

import (
	"context"
	"fmt"
	"math/bits"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
)

// partition identifies a stream with its reader: partition i of K is K+i. K is a power of two, so all
// receivers of a partition had the same stream at each smaller K.
type partition int

const (
	// mainStream is the only partition of 1. It keeps events and external messages at every K.
	mainStream partition = 0
	// maxPartitions bounds K.
	maxPartitions = 32
	// partitionKind is the kind of the readers other than the main stream's.
	partitionKind = "mq_partition"
)

// partitionOf returns a receiver's partition of count. It depends only on the key, because a kind can be renamed.
func partitionOf(to troupe.Ref, count int) partition {
	switch {
	case count == 1:
		return mainStream
	case to.Name != "":
		return partition(count + int(troupe.ShardOfName(to.Name, count)))
	}
	return partition(count + int(troupe.ShardOf(to.ID, count)))
}

// partitionsOf returns all partitions of count.
func partitionsOf(count int) []partition {
	if count == 1 {
		return []partition{mainStream}
	}
	all := make([]partition, count)
	for i := range all {
		all[i] = partition(count + i)
	}
	return all
}

// among returns the K that p belongs to.
func (p partition) among() int { return 1 << (bits.Len(uint(p)|1) - 1) }

func (p partition) index() int { return int(p) % p.among() }

func (p partition) has(to troupe.Ref) bool { return partitionOf(to, p.among()) == p }

// within returns the partition of a smaller count that had the receivers of p.
func (p partition) within(count int) partition {
	if count == 1 {
		return mainStream
	}
	return partition(count + p.index()%count)
}

// name returns the name of the stream, which is also the first part of its subjects.
func (p partition) name(queue string) string {
	if p == mainStream {
		return queue
	}
	return fmt.Sprintf("%s_%dof%d", queue, p.index()+1, p.among())
}

// idPrefix keeps the ids of dead letters apart: two streams may have the same era.
func (p partition) idPrefix() string {
	if p == mainStream {
		return ""
	}
	return p.name("") + "-"
}

func (p partition) reader() troupe.Ref {
	if p == mainStream {
		return troupe.ID(kindName, 0)
	}
	return troupe.ID(partitionKind, int64(p))
}

// raiseRecord records an increase of the number of partitions.
type raiseRecord struct {
	// To is the new number.
	To int `troupe:"1"`
	// Ends has the end of each stream that was in use (M12). Until the raise is complete, the ends can
	// still move forward.
	Ends []troupe.Mark `troupe:"2"`
	// At is when the raise was completed, in microseconds since 1970, and 0 until then.
	At int64 `troupe:"3"`
}

func (r *raiseRecord) isComplete() bool { return r != nil && r.At != 0 }

// raiseList is ReaderData.Raises. Only the last raise can be under way.
type raiseList []raiseRecord

func (r raiseList) isUnderWay() bool { return len(r) > 0 && !r[len(r)-1].isComplete() }

// target returns the number of partitions after all raises.
func (r raiseList) target() int {
	if len(r) == 0 {
		return 1
	}
	return r[len(r)-1].To
}

// count returns the number of partitions after the complete raises.
func (r raiseList) count() int {
	if r.isUnderWay() {
		return r[:len(r)-1].target()
	}
	return r.target()
}

// partitions returns the streams that have a reader: the main stream and those of all complete raises.
func (r raiseList) partitions() []partition {
	all := []partition{mainStream}
	for i := range r {
		if r[i].isComplete() {
			all = append(all, partitionsOf(r[i].To)...)
		}
	}
	return all
}

// endOf returns the raise that ends a stream, or nil, and that end.
func (r raiseList) endOf(p partition) (*raiseRecord, troupe.Mark) {
	for i := range r {
		if len(r[i].Ends) == p.among() {
			return &r[i], r[i].Ends[p.index()]
		}
	}
	return nil, troupe.Mark{}
}

// earlier returns the streams that the receivers of p had before, the oldest first.
func (r raiseList) earlier(p partition) (list []partition) {
	for i := range r {
		if r[i].To <= p.among() {
			list = append(list, p.within(len(r[i].Ends)))
		}
	}
	return list
}

// trustFor is how long a node relies on the raises that it has read, from the start of that query. A
// raise waits twice as long before it takes the ends (M12).
const trustFor = time.Second

// view is a node's copy of the raises in the database. Any goroutine may call its methods.
type view struct {
	reading chan struct{} // a lock, held during the database query
	last    atomic.Pointer[readRaises]
}

type readRaises struct {
	raises          raiseList
	asked, answered time.Time
}

// isYounger reports whether the query began less than d before now. The monotonic clock stops while a
// machine is suspended, so the wall clock has to agree.
func (r *readRaises) isYounger(d time.Duration, now time.Time) bool {
	if r != nil && r.raises.isUnderWay() {
		d /= 10 // senders wait for the change
	}
	return r != nil && now.Sub(r.asked) < d && now.UnixNano()-r.asked.UnixNano() < int64(d)
}

// isSlow reports whether the last query took a large part of the time for which its result holds.
func (v *view) isSlow() bool {
	last := v.last.Load()
	return last != nil && last.answered.Sub(last.asked) > trustFor/4
}

// known returns the raises that were read last, however long ago.
func (v *view) known() raiseList {
	if last := v.last.Load(); last != nil {
		return last.raises
	}
	return nil
}

// currentRaises returns the raises that the database had at most trustFor before the call. Shortly before that
// time is over, one caller queries again while the others go on.
func (q *Queue) currentRaises(ctx context.Context) (raiseList, error) {
	v, now := &q.view, time.Now()
	switch last := v.last.Load(); {
	case last.isYounger(trustFor*3/4, now):
		return last.raises, nil
	case last.isYounger(trustFor, now) && len(v.reading) > 0:
		return last.raises, nil
	}
	if err := acquire(ctx, v.reading); err != nil {
		return nil, err
	}
	defer func() { <-v.reading }()
	if last := v.last.Load(); last.isYounger(trustFor*3/4, now) {
		return last.raises, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*q.cfg.requestTimeout)
	defer cancel()
	asked := time.Now()
	data, err := readerInDatabase(ctx, q.node, mainStream)
	if err != nil {
		return nil, fmt.Errorf("%w: read the number of partitions: %w", ErrNotReady, err)
	}
	v.last.Store(&readRaises{data.Raises, asked, time.Now()})
	return data.Raises, nil
}

// likelyRaises is currentRaises, but also accepts the result of a slow query that has just ended. It suffices to
// choose a stream, but not to count a message as stored.
func (q *Queue) likelyRaises(ctx context.Context) (raiseList, error) {
	if last := q.view.last.Load(); q.view.isSlow() && !last.raises.isUnderWay() && time.Since(last.answered) < trustFor*3/4 {
		return last.raises, nil
	}
	return q.currentRaises(ctx)
}

var errRaiseUnderWay = fmt.Errorf("%w: the number of partitions is being raised", ErrNotReady)

// checkRaises fails if read finds that a raise has begun since there were n.
func checkRaises(ctx context.Context, read func(context.Context) (raiseList, error), n int) error {
	raises, err := read(ctx)
	if err == nil && len(raises) != n {
		return errRaiseUnderWay
	}
	return err
}

// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// replica is this node's copy of the state. Entries are applied in log order by Raft's FSM
// goroutine on voters, and by runFeed on other nodes. Only that goroutine may call apply and
// restore. Any goroutine may call the other methods.
type replica struct {
	state   atomic.Pointer[core.State]
	formats core.Formats
	wanted  chan struct{} // signals the follower that a caller waits for newer entries

	snapshotBytes atomic.Int64 // size of the last snapshot that was written or read

	mu       sync.Mutex
	recent   []feedEntry // for followers of the feed, oldest first
	bytes    int         // sum of their costs
	maxCount int
	maxBytes int
	floor    uint64 // entries up to here are not in recent any more
	waiters  []waiter
	needed   uint64 // see need
	subs     map[int]func([]core.Change)
	nextSub  int

	onTouched func(term uint64, list []core.Touch) // set before the first apply
	halted    atomic.Pointer[error]
	hash      atomic.Pointer[stateHash] // newest recorded one, for Noop (R8)
	now       atomic.Pointer[stateHash] // at the applied index (I12)
}

type stateHash struct{ index, hash uint64 }

type feedEntry struct {
	index, term uint64
	data        []byte
}

// cost is the entry's memory, including its share of replica.recent.
func (e feedEntry) cost() int { return cap(e.data) + 64 }

// minFeedBytes of entries are kept however small the state is: over 10 s of a busy log.
const minFeedBytes = 4 << 20

type waiter struct {
	index uint64
	ch    chan struct{}
}

func newReplica(cfg Config) *replica {
	r := &replica{formats: cfg.Formats, wanted: make(chan struct{}, 1), subs: map[int]func([]core.Change){}}
	if cfg.Voter { // only voters have followers
		r.maxCount, r.maxBytes = cfg.FeedEntries, cfg.FeedBytes
	}
	r.state.Store(cfg.Formats.NewState())
	r.hash.Store(&stateHash{})
	r.now.Store(&stateHash{})
	return r
}

// apply executes one entry. After an error the replica never applies again.
func (r *replica) apply(index, term uint64, data []byte) ([]core.Result, error) {
	if p := r.halted.Load(); p != nil {
		return nil, *p
	}
	done, err := r.state.Load().Apply(index, term, data)
	if err != nil {
		err = fmt.Errorf("%w: %w", ErrHalted, err)
		r.halted.Store(&err)
		return nil, err
	}
	r.now.Store(&stateHash{index, r.state.Load().Hash()})
	if i, h := r.state.Load().LatestHash(); i > r.hash.Load().index {
		r.hash.Store(&stateHash{i, h})
	}
	if r.onTouched != nil {
		r.onTouched(term, done.Touched)
	}
	r.publish(done.Changes, index, func() { r.keep(feedEntry{index, term, data}) })
	return done.Results, nil
}

// keep adds an entry to the tail and drops the oldest ones beyond the bounds. The tail is as
// large as a snapshot. It therefore outlasts a download on any link that is faster than the log
// grows, and a follower that is further behind is better served by a snapshot. r.mu is held.
func (r *replica) keep(e feedEntry) {
	if r.maxCount == 0 {
		r.floor = e.index
		return
	}
	r.recent = append(r.recent, e)
	r.bytes += e.cost()
	limit := min(max(r.snapshotBytes.Load(), minFeedBytes), int64(r.maxBytes))
	drop := 0
	for len(r.recent)-drop > r.maxCount || (int64(r.bytes) > limit && drop < len(r.recent)) {
		r.bytes -= r.recent[drop].cost()
		r.floor = r.recent[drop].index
		drop++
	}
	if drop > 0 {
		clear(r.recent[:drop])
		r.recent = r.recent[drop:]
	}
}

// restore replaces the state by a snapshot. After one of a format that this
// build does not read, the replica never applies again.
func (r *replica) restore(in io.Reader) error {
	counted := &io.LimitedReader{R: in, N: math.MaxInt64}
	s, err := r.formats.Restore(counted)
	if errors.Is(err, core.ErrFormat) {
		err = fmt.Errorf("%w: %w", ErrHalted, err)
		r.halted.Store(&err)
	}
	if err != nil {
		return err
	}
	r.now.Store(&stateHash{s.Applied(), s.Hash()})
	r.state.Store(s)
	r.snapshotBytes.Store(math.MaxInt64 - counted.N)
	r.publish([]core.Change{{Type: core.ChangeRestored, Index: s.Applied()}}, s.Applied(), func() {
		r.recent, r.bytes, r.floor = nil, 0, s.Applied()
	})
	return nil
}

// publish calls record under the lock, wakes the waiters up to index, and calls the subscribers.
func (r *replica) publish(changes []core.Change, index uint64, record func()) {
	r.mu.Lock()
	record()
	keep := r.waiters[:0]
	for _, w := range r.waiters {
		if w.index <= index {
			close(w.ch)
		} else {
			keep = append(keep, w)
		}
	}
	clear(r.waiters[len(keep):])
	r.waiters = keep
	var subs []func([]core.Change)
	if len(changes) > 0 {
		for _, f := range r.subs {
			subs = append(subs, f)
		}
	}
	r.mu.Unlock()
	for _, f := range subs {
		f(changes)
	}
}

// waitApplied returns when the entry at index has been applied here.
func (r *replica) waitApplied(ctx context.Context, index uint64) error {
	if r.state.Load().Applied() >= index {
		return nil
	}
	r.mu.Lock()
	if r.state.Load().Applied() >= index {
		r.mu.Unlock()
		return nil
	}
	w := waiter{index, make(chan struct{})}
	r.waiters = append(r.waiters, w)
	wakeUp(r.wanted)
	r.mu.Unlock()
	select {
	case <-w.ch:
		return nil
	case <-ctx.Done():
		r.mu.Lock()
		for i := range r.waiters {
			if r.waiters[i].ch == w.ch {
				r.waiters = append(r.waiters[:i], r.waiters[i+1:]...)
				break
			}
		}
		r.mu.Unlock()
		return ctx.Err()
	}
}

// need announces that a caller is about to poll for the committed entry at index.
func (r *replica) need(index uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index > r.state.Load().Applied() {
		r.needed = max(r.needed, index)
		wakeUp(r.wanted)
	}
}

// awaited reports whether a caller waits or polls for a newer entry, and resets wanted.
func (r *replica) awaited() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	select {
	case <-r.wanted:
	default:
	}
	return len(r.waiters) > 0 || r.needed > r.state.Load().Applied()
}

// entryBytes returns the mean cost of the recent entries, or 0 if there are none.
func (r *replica) entryBytes() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.bytes / max(len(r.recent), 1)
}

// subscribe calls f, in apply order, with the changes of every entry. f runs
// on the applying goroutine: it must be quick and must not call back into
// subscribe. The slice is valid only during the call.
func (r *replica) subscribe(f func([]core.Change)) (cancel func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	id := r.nextSub
	r.nextSub++
	r.subs[id] = f
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.subs, id)
	}
}

// tail returns entries after index, at most limit bytes but at least one; ok
// is false when the follower needs a snapshot first.
func (r *replica) tail(index uint64, limit int) (list []feedEntry, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index < r.floor {
		return nil, false
	}
	i := sort.Search(len(r.recent), func(i int) bool { return r.recent[i].index > index })
	size := 0
	for _, e := range r.recent[i:] {
		size += len(e.data)
		if len(list) > 0 && size > limit {
			break
		}
		list = append(list, e)
	}
	return list, true
}

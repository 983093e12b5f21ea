// SPDX-License-Identifier: MIT

package metastore

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// netTransport is Raft's network transport, with a workaround for a deadlock in its pipelines.
//
// A pipeline of raft v1.7.3 has three goroutines: a sender of requests, a reader of responses, and
// a consumer of responses. The consumer exits when a response is a rejection or the connection
// breaks. The reader then blocks forever on the consumer, and the sender on the reader. Only the
// sender would close the pipeline. So the follower receives no more entries, although heartbeats
// keep the leader in office, and Raft cannot shut down.
//
// netTransport closes a pipeline in which a request is stuck, and all pipelines at shutdown.
type netTransport struct {
	*raft.NetworkTransport
	limit time.Duration // a request that waits longer is stuck

	splice  splice
	checked chan raft.RPC // requests that filterRequests has checked
	closed  chan struct{}
	end     func() // closes closed, once

	mu         sync.Mutex
	open       map[*pipeline]struct{} // nil once shut
	lastStored uint64                 // index of the entry that wakingLog stored last
	wake       chan struct{}          // for staysIdle; may be nil
}

func newNetTransport(s splice, c *raft.NetworkTransportConfig) *netTransport {
	t := &netTransport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(c),
		limit:            2 * c.Timeout, // one timeout to write, one to read the previous response
		splice:           s,
		checked:          make(chan raft.RPC),
		closed:           make(chan struct{}),
		open:             make(map[*pipeline]struct{}),
	}
	t.end = sync.OnceFunc(func() { close(t.closed) })
	go t.filterRequests()
	return t
}

// AppendEntriesPipeline implements raft.Transport.
func (t *netTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, voterAt(id, target))
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, t: t}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open == nil {
		_ = inner.Close()
		return nil, raft.ErrTransportShutdown
	}
	t.open[p] = struct{}{}
	return p, nil
}

// shut ends all pipelines and refuses new ones.
func (t *netTransport) shut() {
	t.mu.Lock()
	open := t.open
	t.open = nil
	t.wakeLocked()
	t.mu.Unlock()
	for p := range open {
		_ = p.AppendPipeline.Close()
	}
}

// pipeline closes itself when a request is stuck, and skips most requests that carry no new
// information.
type pipeline struct {
	raft.AppendPipeline
	t *netTransport

	commit   uint64 // the commit index that was sent last, at told
	sentAt   time.Time
	calledAt time.Time // time of the last request, sent or skipped
}

// A leader sends its commit index with the next entries, or after one to two times commitDelay. A
// caller on a follower waits that long to see its own claim, so commitDelay is much shorter than
// Raft's default of 50 ms. To save traffic, a request without new entries or a new commit index is
// sent only every idleAppendEvery. Heartbeats do not use the pipeline.
//
// Requests less than commitDelay apart do not come from that timer, and are all sent. Before a
// leadership transfer, Raft sends requests in a tight loop until the follower has every entry, and
// only the pipeline's backpressure slows that loop.
const (
	commitDelay     = 5 * time.Millisecond
	idleAppendEvery = 50 * time.Millisecond
)

// AppendEntries implements raft.AppendPipeline. Raft calls it from one goroutine and ignores the
// future, which is nil for a skipped request.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	now := time.Now()
	byTimer := now.Sub(p.calledAt) >= commitDelay
	p.calledAt = now
	if byTimer && len(args.Entries) == 0 && args.LeaderCommitIndex == p.commit && now.Sub(p.sentAt) < idleAppendEvery {
		committed := args.PrevLogEntry == p.commit // then only a new entry can change the request
		if !committed || !p.t.staysIdle(p.commit, idleAppendEvery-now.Sub(p.sentAt)) {
			return nil, nil
		}
		now = time.Now()
		p.calledAt = now
	}
	p.commit, p.sentAt = args.LeaderCommitIndex, now
	stuck := time.AfterFunc(p.t.limit, func() { _ = p.AppendPipeline.Close() })
	defer stuck.Stop()
	return p.AppendPipeline.AppendEntries(args, resp)
}

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.t.mu.Lock()
	delete(p.t.open, p)
	p.t.mu.Unlock()
	return p.AppendPipeline.Close()
}

// SPDX-License-Identifier: MIT

package metastore

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// netTransport is raft's network transport with pipelines that always end.
//
// A pipeline of raft v1.7.3 has three goroutines in a row: one sends requests,
// one reads the responses, one takes them. When a response says no, or its
// connection broke, the last one leaves; the reader then waits for somebody to
// take the next response and the sender for the reader, for ever. The sender is
// the one that would close the pipeline. So that follower gets no more entries
// from a leader that keeps its lease by heartbeats, and Raft never shuts down.
type netTransport struct {
	*raft.NetworkTransport
	limit time.Duration // a request that waits longer is stuck

	splice splice
	seen   chan raft.RPC // by look
	closed chan struct{}
	end    func() // closes closed, once

	mu         sync.Mutex
	open       map[*pipeline]struct{} // nil once shut
	lastStored uint64                 // index of the entry that wakingLog stored last
	wake       chan struct{}          // for staysIdle; may be nil
}

func newNetTransport(s splice, c *raft.NetworkTransportConfig) *netTransport {
	t := &netTransport{
		NetworkTransport: raft.NewNetworkTransportWithConfig(c),
		limit:            2 * c.Timeout, // to write, and to read the response before
		splice:           s,
		seen:             make(chan raft.RPC),
		closed:           make(chan struct{}),
		open:             make(map[*pipeline]struct{}),
	}
	t.end = sync.OnceFunc(func() { close(t.closed) })
	go t.look()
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

// pipeline ends itself when a request is stuck in it, and sends no news only
// now and then.
type pipeline struct {
	raft.AppendPipeline
	t *netTransport

	commit uint64 // the last that was told
	told   time.Time
	asked  time.Time // the last request, told or not
}

// A leader tells its followers what is committed with the next entries, or when
// commitDelay, up to twice as long, has passed. Whoever waits on a follower for
// its own claim waits for that, so it is short; raft's default is 50 ms. What
// says nothing new is sent every noNewsEvery only: heartbeats go another way.
// Requests that follow each other faster are raft's own wish, and all sent: before
// it transfers the leadership it asks without a pause until the follower has every
// entry, and only a request that waits for its place in the pipeline slows it down.
const (
	commitDelay = 5 * time.Millisecond
	noNewsEvery = 50 * time.Millisecond
)

// AppendEntries implements raft.AppendPipeline. raft calls it from one goroutine
// and does not look at the future, which is nil for a request that is left out.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	now := time.Now()
	byTimer := now.Sub(p.asked) >= commitDelay
	p.asked = now
	if byTimer && len(args.Entries) == 0 && args.LeaderCommitIndex == p.commit && now.Sub(p.told) < noNewsEvery {
		committed := args.PrevLogEntry == p.commit // then only a new entry can change the request
		if !committed || !p.t.staysIdle(p.commit, noNewsEvery-now.Sub(p.told)) {
			return nil, nil
		}
		now = time.Now()
		p.asked = now
	}
	p.commit, p.told = args.LeaderCommitIndex, now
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

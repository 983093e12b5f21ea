// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/ballast"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/sleep"
)

// attemptTimeout limits one attempt, so that a request has time to try the next leader if the
// current one stops responding.
const attemptTimeout = 2 * time.Second

// leader returns the address of the presumed leader, and whether it is this node. Use it only for
// routing: it may be outdated, and proves nothing.
func (n *Node) leader() (addr string, self bool) {
	if n.raft != nil {
		a, id := n.raft.LeaderWithID()
		return string(a), string(id) == n.cfg.ID
	}
	if p := n.hint.Load(); p != nil {
		return *p, false
	}
	return "", false
}

// sendToLeader commits count encoded commands through the leader, and returns their results. All
// commands are idempotent, so it retries until Config.ProposeTimeout, even if an outcome is
// unknown.
func (n *Node) sendToLeader(ctx context.Context, cmds []byte, count int) ([]core.Result, error) {
	if err := n.vet(Peer{}, cmds, count); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	ctx, cancel := context.WithTimeout(ctx, n.cfg.ProposeTimeout)
	defer cancel()
	var last error
	doubt := false
	pauses := backoff.Backoff{Min: 10 * time.Millisecond, Max: 200 * time.Millisecond}
	for {
		results, err := n.attempt(ctx, cmds, count)
		if err == nil {
			return results, nil
		}
		last = err
		doubt = doubt || errors.Is(err, ErrInDoubt)
		if errors.Is(err, errRemote) {
			return nil, fmt.Errorf("%w: %w", ErrRefused, err)
		}
		sleep.For(ctx, pauses.Next())
		if ctx.Err() == nil {
			continue
		}
		switch {
		case doubt:
			return nil, fmt.Errorf("%w: %w", ErrInDoubt, last)
		case n.ctx.Err() != nil:
			return nil, n.closedError()
		}
		return nil, fmt.Errorf("%w: %w", ErrNoQuorum, last)
	}
}

func (n *Node) closedError() error {
	if p := n.fault.Load(); p != nil {
		return errors.Join(ErrClosed, *p)
	}
	return ErrClosed
}

func (n *Node) attempt(ctx context.Context, cmds []byte, count int) ([]core.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	addr, self := n.leader()
	switch {
	case self:
		b := n.packer.submit(cmds, count)
		select {
		case <-b.done:
			return b.results, b.err
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: no commit in time", ErrInDoubt)
		}
	case addr == "":
		n.findLeader(ctx, "")
		return nil, errNotLeader
	}
	req := append(binary.AppendUvarint(make([]byte, 0, len(cmds)+4), uint64(count)), cmds...)
	body, err := n.askLeader(ctx, addr, opPropose, req)
	if err != nil {
		return nil, err
	}
	results, err := core.DecodeResults(body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInDoubt, err)
	}
	return results, nil
}

// askLeader is like call, for the presumed leader. It fails with ErrInDoubt as soon as another node
// is known to lead.
func (n *Node) askLeader(ctx context.Context, addr string, op byte, req []byte) ([]byte, error) {
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watch.Go(func() { n.untilReplaced(ctx, addr); cancel() })
	body, err := n.call(ctx, addr, op, req)
	if err != nil {
		n.redirected(addr, err)
	}
	return body, err
}

// untilReplaced returns when ctx ends or a node other than addr leads. It begins to check after
// half an election timeout. A crashed machine sends no error, so without this check a request would
// keep waiting although a new leader is available.
func (n *Node) untilReplaced(ctx context.Context, addr string) {
	for sleep.For(ctx, n.cfg.ElectionTimeout/2); ctx.Err() == nil; sleep.For(ctx, replacedEvery) {
		if n.seeking.TryLock() { // one of several requests asks for all
			n.findLeader(ctx, addr)
			n.seeking.Unlock()
		}
		if now, _ := n.leader(); now != "" && now != addr {
			return
		}
	}
}

// replacedEvery is the interval between two checks of untilReplaced.
const replacedEvery = 100 * time.Millisecond

// redirected updates the leader hint after a failed request to tried. Voters keep no hint, because
// they ask Raft.
func (n *Node) redirected(tried string, err error) {
	if n.raft != nil {
		return
	}
	var r *redirectError
	if errors.As(err, &r) && r.leader != "" && r.leader != tried {
		n.hint.Store(&r.leader)
		return
	}
	if hint := n.hint.Load(); hint != nil && *hint == tried {
		n.hint.CompareAndSwap(hint, nil)
	}
}

// findLeader updates the leader hint of a non-voter. It asks the voters in parallel, because a dead
// voter would use up the whole timeout. It skips the address silent, and ignores responses that
// name it. A voter that names itself as leader ends the search immediately.
func (n *Node) findLeader(ctx context.Context, silent string) {
	if n.raft != nil {
		return
	}
	asking, enough := context.WithCancel(ctx)
	defer enough()
	var found atomic.Bool
	var asked sync.WaitGroup
	for _, addr := range n.voters() {
		if addr == silent {
			continue
		}
		asked.Go(func() {
			st, err := n.askStatus(asking, addr)
			if err != nil || st.leader == "" || st.leader == silent {
				return
			}
			leads := st.leader == addr
			if found.Swap(true) && !leads {
				return
			}
			n.hint.Store(&st.leader)
			if !leads {
				sleep.For(asking, leaderReplyWait)
			}
			enough()
		})
	}
	asked.Wait()
	if !found.Load() {
		n.findSeeds()
	}
}

// leaderReplyWait is how long findLeader waits for the leader's own response after another voter has named
// a leader.
const leaderReplyWait = 20 * time.Millisecond

// voters returns the possible addresses of the other voters: from the sessions, the Raft
// configuration, Config.Bootstrap and the seeds.
func (n *Node) voters() []string {
	var list []string
	seen := map[string]bool{"": true, n.cfg.Addr: true}
	add := func(addr string) {
		if !seen[addr] {
			seen[addr] = true
			list = append(list, addr)
		}
	}
	for _, s := range n.replica.state.Load().Sessions() {
		if s.Info.Voter {
			add(s.Info.Address)
		}
	}
	for _, v := range n.Voters() {
		add(v.Dialable())
	}
	if b := n.cfg.Bootstrap; b != nil {
		for _, s := range b.Servers {
			add(s.Addr)
		}
	}
	for _, addr := range n.cfg.Seeds {
		add(addr)
	}
	if found := n.found.Load(); found != nil {
		for _, addr := range *found {
			add(addr)
		}
	}
	return list
}

type peerStatus struct {
	cluster core.ClusterID
	applied uint64
	leader  string
	node    string
	// The responder's record of the requesting voter: the mark of its data directory, and its log
	// position.
	mark     []byte
	position position
	disk     ballast.State // of the responder; OK if it sends none
	knows    byte          // knowsNothing, knowsVoter or knowsNoVoter
	voters   []Voter       // the Raft configuration; empty from a follower
	identity []byte        // the label of SetIdentity, if any
}

// MaxRoundTrip is the longest network round trip between nodes that the timeouts allow for.
const MaxRoundTrip = 300 * time.Millisecond

const (
	statusTimeout = 500 * time.Millisecond
	// connectTimeout allows for TCP, TLS and the two round trips of the transport's handshake.
	connectTimeout = 5 * MaxRoundTrip
)

// askStatusOnce is like askStatus, for a request that is not retried. It allows extra time to
// connect.
func (n *Node) askStatusOnce(ctx context.Context, addr string) (peerStatus, error) {
	if c, ok := n.cfg.Peers.(Connector); ok {
		connecting, cancel := context.WithTimeout(ctx, connectTimeout)
		defer cancel()
		if err := c.Connect(connecting, addr); err != nil {
			return peerStatus{}, err
		}
	}
	return n.askStatus(ctx, addr)
}

func (n *Node) askStatus(ctx context.Context, addr string) (peerStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	body, err := n.call(ctx, addr, opStatus, fields.AppendText(nil, n.cfg.ID))
	if err != nil {
		return peerStatus{}, err
	}
	if len(body) < 16 {
		return peerStatus{}, fmt.Errorf("%w: short status", ErrInDoubt)
	}
	w := &fields.Reader{Rest: body[16:]}
	st := peerStatus{cluster: core.ClusterID(body[:16]), applied: w.Uvarint(), leader: w.Text(), node: w.Text(), mark: w.Bytes()}
	st.position = decodePosition(w.Bytes())
	st.disk = ballast.State(w.Uvarint())
	st.knows = w.Byte()
	st.voters = readVoters(w)
	st.identity = w.Bytes()
	n.roster.learn(st)
	return st, nil
}

// renew sends one renewal to the leader.
func (n *Node) renew(ctx context.Context, r core.Renewal) (core.Code, error) {
	addr, self := n.leader()
	if addr == "" {
		n.findLeader(ctx, "")
		addr, self = n.leader()
	}
	switch {
	case self:
		return n.renewals.renew(ctx, r)
	case addr == "":
		return 0, errNotLeader
	}
	var req []byte
	for _, v := range []uint64{r.Session, r.Seq, r.Nonce, r.Ack} {
		req = binary.AppendUvarint(req, v)
	}
	body, err := n.askLeader(ctx, addr, opRenew, req)
	if err != nil {
		return 0, err
	}
	if len(body) != 1 {
		return 0, ErrInDoubt
	}
	return core.Code(body[0]), nil
}

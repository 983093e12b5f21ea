// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Actions of opMember.
const (
	memberAdd    = 1
	memberRemove = 2
	memberCheck  = 4 // fails with errAbsentMember if the node is not listed; 3 is retired
	memberFormat = 5 // activates the log format that is given in place of a node id
	memberInvite = 6
	memberDemote = 7 // memberInvite, also for a node that votes
)

// errAbsentMember is recognized by its text in responses, so the text must not change; see removed.
var errAbsentMember = errors.New("metastore: not a member")

// caughtUp is how far behind, in entries, a new voter may be when it gets its
// vote.
const caughtUp = 64

// Join makes this node a voter, or updates its address if it already is one. It returns when the
// change is committed. The node must have been opened with Config.Voter. It is added without a
// vote, and gets its vote when it has caught up, because a lagging voter would reduce the cluster's
// fault tolerance.
func (n *Node) Join(ctx context.Context) error {
	if n.raft == nil {
		return errors.New("metastore: Join needs Config.Voter")
	}
	return n.AddVoter(ctx, n.cfg.ID, n.cfg.Addr)
}

// AddVoter makes a node a voter, or changes the address of one. It may be
// called on any node.
func (n *Node) AddVoter(ctx context.Context, id, addr string) error {
	return n.member(ctx, memberAdd, id, addr)
}

// RemoveVoter removes a voter for good. Only Invite makes its name usable
// with an empty data directory.
func (n *Node) RemoveVoter(ctx context.Context, id string) error {
	return n.member(ctx, memberRemove, id, "")
}

// member finds the leader and has it carry the change out. All actions are
// idempotent.
func (n *Node) member(ctx context.Context, action byte, id, addr string) error {
	for {
		err := n.memberAttempt(ctx, action, id, addr)
		if err == nil || errors.Is(err, errRemote) || errors.Is(err, ErrWrongCluster) {
			return err
		}
		n.findSeeds()
		sleep.For(ctx, 2*tickEvery)
		if ctx.Err() != nil || n.ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
	}
}

func (n *Node) memberAttempt(ctx context.Context, action byte, id, addr string) error {
	leader, self := n.leader()
	if self {
		return n.change(ctx, action, id, addr)
	}
	targets := n.voters()
	if leader != "" {
		targets = append([]string{leader}, targets...)
	}
	req := fields.AppendText(fields.AppendText([]byte{action}, id), addr)
	last := error(errNotLeader)
	for len(targets) > 0 {
		to := targets[0]
		targets = targets[1:]
		if err := n.learnCluster(ctx, to); err != nil {
			continue
		}
		_, err := n.call(ctx, to, opMember, req)
		var r *redirectError
		if errors.As(err, &r) && r.leader != "" && r.leader != to {
			_, err = n.call(ctx, r.leader, opMember, req)
		}
		if err == nil || errors.Is(err, errRemote) {
			return err
		}
	}
	return last
}

// configured reports whether this node is in the newest configuration that it
// knows.
func (n *Node) configured() bool {
	for _, v := range n.Voters() {
		if v.ID == n.cfg.ID {
			return true
		}
	}
	return false
}

// removed finds the leader through the other voters, and asks it whether this node was removed from
// the configuration. It returns false if there is no answer.
func (n *Node) removed(ctx context.Context) bool {
	if n.cfg.Peers == nil {
		return false
	}
	req := fields.AppendText(fields.AppendText([]byte{memberCheck}, n.cfg.ID), "")
	for _, v := range n.Voters() {
		if v.ID == n.cfg.ID {
			continue
		}
		st, err := n.askStatus(ctx, v.Addr)
		if err != nil || st.leader == "" || st.leader == n.cfg.Addr {
			continue
		}
		_, err = n.call(ctx, st.leader, opMember, req)
		return err != nil && strings.Contains(err.Error(), errAbsentMember.Error())
	}
	return false
}

func (n *Node) handleMember(ctx context.Context, from Peer, w *fields.Reader) []byte {
	if n.raft == nil || len(w.Rest) == 0 {
		return n.redirect()
	}
	if _, self := n.leader(); !self {
		return n.redirect()
	}
	action := w.Rest[0]
	w.Rest = w.Rest[1:]
	id, addr := w.Text(), w.Text()
	if w.Bad || id == "" {
		return refused(errors.New("member"))
	}
	if action != memberCheck {
		if err := n.cfg.AuthorizeMember(from, action == memberAdd, id); err != nil {
			return refused(err)
		}
	}
	err := n.change(ctx, action, id, addr)
	switch {
	case errors.Is(err, errAbsentMember):
		return refused(errAbsentMember)
	case err != nil:
		return n.failed(err)
	}
	return []byte{statusOK}
}

// change runs on the leader.
func (n *Node) change(ctx context.Context, action byte, id, addr string) error {
	switch action {
	case memberAdd:
		return n.add(ctx, id, addr)
	case memberRemove:
		return n.withChangeLock(ctx, func() error {
			if cur, err := n.server(id); err != nil || cur == nil {
				return err
			}
			return n.confChange(n.raft.RemoveServer(raft.ServerID(id), 0, n.cfg.ProposeTimeout))
		})
	case memberInvite, memberDemote:
		return n.withChangeLock(ctx, func() error { return n.invite(id, action == memberDemote) })
	case memberFormat:
		return n.activateFormat(ctx, id)
	case memberCheck:
		cur, err := n.server(id)
		if err == nil && cur == nil {
			err = errAbsentMember
		}
		return err
	}
	return fmt.Errorf("%w: action %d", ErrRefused, action)
}

// withChangeLock runs f while no other membership change runs on this node. Raft could itself refuse a
// change that is based on an outdated configuration, but v1.7.3 does not expose the configuration's
// index.
func (n *Node) withChangeLock(ctx context.Context, f func() error) error {
	select { // a channel instead of a mutex, so that the wait can be canceled
	case n.changing <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrInDoubt, ctx.Err())
	}
	defer func() { <-n.changing }()
	return f()
}

// server returns the entry of id in the Raft configuration, or nil.
func (n *Node) server(id string) (*raft.Server, error) {
	servers, err := n.servers()
	for i := range servers {
		if string(servers[i].ID) == id {
			return &servers[i], err
		}
	}
	return nil, err
}

func (n *Node) servers() ([]raft.Server, error) {
	f := n.raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInDoubt, err)
	}
	return f.Configuration().Servers, nil
}

func (n *Node) confChange(f raft.IndexFuture) error {
	switch err := await(f, n.ended); {
	case err == nil:
		return nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", errNotLeader, err)
	default:
		return fmt.Errorf("%w: %w", ErrInDoubt, err)
	}
}

// add makes id a voter at addr, or updates the address of an existing voter.
func (n *Node) add(ctx context.Context, id, addr string) error {
	sid, saddr := raft.ServerID(id), raft.ServerAddress(addr)
	joins := false
	err := n.withChangeLock(ctx, func() error {
		if err := n.vacate(ctx, id, addr); err != nil {
			return err
		}
		cur, err := n.server(id)
		switch {
		case err != nil:
			return err
		case cur == nil || cur.Suffrage != raft.Voter:
			joins = true
			return n.confChange(n.raft.AddNonvoter(sid, saddr, 0, n.cfg.ProposeTimeout))
		case cur.Address == saddr:
			return nil
		}
		return n.confChange(n.raft.AddVoter(sid, saddr, 0, n.cfg.ProposeTimeout))
	})
	if err == nil && joins {
		err = n.waitCaughtUp(ctx, id, addr)
	}
	if err != nil || !joins {
		return err
	}
	return n.withChangeLock(ctx, func() error {
		if err := n.joining(id, addr); err != nil {
			return err
		}
		return n.confChange(n.raft.AddVoter(sid, saddr, 0, n.cfg.ProposeTimeout))
	})
}

// catchUpFor limits the leader's wait for a new voter. The leader is not notified if the node gives
// up, and a node that still wants to join repeats its request.
const catchUpFor = 30 * time.Second

// waitCaughtUp polls the new voter until it is within caughtUp entries of this node twice in a row.
func (n *Node) waitCaughtUp(ctx context.Context, id, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpFor)
	defer cancel()
	for close := 0; ; sleep.For(ctx, 2*tickEvery) {
		if err := errors.Join(ctx.Err(), n.ctx.Err()); err != nil {
			return fmt.Errorf("%w: the new voter did not catch up: %w", ErrInDoubt, err)
		}
		st, err := n.askStatus(ctx, addr)
		isNewVoter := err == nil && st.node == id && st.cluster == *n.cluster.Load()
		if isNewVoter && st.applied+caughtUp >= n.Applied() {
			close++
		} else {
			close = 0
		}
		if err := n.joining(id, addr); err != nil || close == 2 {
			return err
		}
	}
}

// joining returns an error unless this node leads and the configuration still lists id at addr. The
// node may have been removed, or have restarted at another address.
func (n *Node) joining(id, addr string) error {
	if _, self := n.leader(); !self {
		return errNotLeader
	}
	cur, err := n.server(id)
	if err == nil && (cur == nil || string(cur.Address) != addr) {
		err = fmt.Errorf("%w: %s is no longer joining at %s", ErrInDoubt, id, addr)
	}
	return err
}

// Voter is one server of the Raft configuration as this voter knows it.
type Voter struct {
	Server
	Voting bool
}

// Voters returns the Raft configuration; nil on nodes that are no voters.
func (n *Node) Voters() []Voter {
	if n.raft == nil {
		return nil
	}
	servers, err := n.servers()
	if err != nil {
		return nil
	}
	return votersOf(servers)
}

// SetGeneration raises the operator's generation from from to to. It only
// works on the leader.
func (n *Node) SetGeneration(from, to uint64) error {
	if n.packer == nil {
		return errNotLeader
	}
	b, err := n.packer.propose(core.SetGeneration{From: from, To: to})
	if err != nil {
		return err
	}
	return refusal("set generation", b.results[0].Outcome)
}

// SPDX-License-Identifier: MIT

package metastore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/fields"
)

// A voter whose data directory was restored from a copy has forgotten what it
// acknowledged since, and how it voted: with it, a majority may agree on a past
// that lacks committed entries. So every voter writes among the keys how far its
// own log is, and one that starts asks the others first: what is in the log of its
// own is behind that only if it went backwards.
//
// It is written when a session opens, so at every start, and every positionEvery
// after that. A copy that is younger, and was made since the last start, is not
// found out; nor is one while no other voter answers, until one does.

const (
	positionPrefix = "log/"
	positionEvery  = 10 * time.Second
)

// OfVoter reports whether only voters may write a key.
func OfVoter(key string) bool {
	return strings.HasPrefix(key, markPrefix) || strings.HasPrefix(key, positionPrefix) || strings.HasPrefix(key, holdPrefix)
}

// position is how far a voter's log is on its disk. Positions of one log only grow:
// an entry may be replaced, but not in the term in which it was written.
type position struct{ term, index uint64 }

func (p position) less(o position) bool {
	return cmp.Or(cmp.Compare(p.term, o.term), cmp.Compare(p.index, o.index)) < 0
}

func (p position) encode() []byte {
	return binary.AppendUvarint(binary.AppendUvarint(nil, p.term), p.index)
}

func decodePosition(b []byte) position {
	w := &fields.Reader{Rest: b}
	return position{w.Uvarint(), w.Uvarint()}
}

// readPosition reads what raft has not opened yet.
func (s stores) readPosition() (p position, err error) {
	p.term, err = s.log.GetUint64([]byte("CurrentTerm")) // raft's own key
	if err != nil && err.Error() != "not found" {        // see get
		return p, err
	}
	if p.index, err = s.log.LastIndex(); err != nil {
		return p, err
	}
	snaps, err := s.snaps.List()
	if err == nil && len(snaps) > 0 {
		p.index = max(p.index, snaps[0].Index)
	}
	return p, err
}

// position returns the present one. The term is read first: an index that is read
// too late belongs to a later term, and never counts against this voter.
func (n *Node) position() position {
	term := n.raft.CurrentTerm()
	return position{term, n.raft.LastIndex()}
}

// keepPosition writes the voter's mark, once, and its position, again and again,
// until the session is over.
func (s *Session) keepPosition(ctx context.Context) {
	n := s.n
	if n.replica.waitApplied(ctx, s.epoch) != nil {
		return
	}
	if kv, ok := n.Get(positionPrefix + n.cfg.ID); ok && !n.rejoining {
		if own, known := n.reached.get(), decodePosition(kv.Value); own.less(known) {
			n.fatal(staleError("the log of the cluster", n.cfg.ID, own, known))
			return
		}
	}
	s.keepMark(ctx)
	for ctx.Err() == nil && s.deadline.Load() != 0 {
		pause := n.cfg.positionEvery
		if now := n.position(); n.reached.raise(now) {
			if _, err := s.Put(ctx, positionPrefix+n.cfg.ID, now.encode(), false); err != nil {
				pause = time.Second
			}
		}
		sleep(ctx, pause)
	}
}

// reached is the position at the start of this process or, when that is greater,
// the last one that it told: never less than what others know of it.
type reached struct {
	mu sync.Mutex
	p  position
}

func (r *reached) get() position {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.p
}

// raise reports whether p is greater, and takes it then.
func (r *reached) raise(p position) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	ok := r.p.less(p)
	if ok {
		r.p = p
	}
	return ok
}

func staleError(who, id string, own, known position) error {
	return fmt.Errorf("%w: it ends at term %d, index %d, and %s knows the voter %q to have been at term %d, index %d; "+
		"was it restored from a copy? Replace the voter; see docs/recovery.md",
		ErrStaleLog, own.term, own.index, who, id, known.term, known.index)
}

// checkPast fails with ErrStaleLog if another voter knows this one's log to have
// been further, and with ErrBootstrapped if there is no log and another voter
// knows this one's name with another data directory, or is of a cluster that this
// one is to begin without being among its voters. Nobody may answer: on the first
// start of a cluster there is nobody else.
func (n *Node) checkPast(ctx context.Context, hasLog bool) error {
	if n.cfg.Peers == nil {
		return nil
	}
	addrs, err := n.pastVoters(hasLog)
	if err != nil {
		return err
	}
	own := n.reached.get()
	var mu sync.Mutex
	var found error
	var wg sync.WaitGroup
	for addr := range addrs {
		wg.Go(func() {
			st, err := n.askStatusOnce(ctx, addr)
			switch {
			case err != nil:
				return
			case hasLog && own.less(st.position):
				err = staleError(addr, n.cfg.ID, own, st.position)
			case !hasLog && len(st.mark) > 0 && !bytes.Equal(st.mark, n.mark()):
				err = fmt.Errorf("%w: %s knows the voter %q with a different data directory; without that directory the voter must be replaced",
					ErrBootstrapped, addr, n.cfg.ID)
			case !hasLog && n.cfg.Bootstrap != nil && n.stranger(ctx, st):
				err = fmt.Errorf("%w: %s belongs to a running cluster that does not have %q as a voter; remove Bootstrap to join it",
					ErrBootstrapped, addr, n.cfg.ID)
			}
			if err != nil {
				mu.Lock()
				found = err
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	if n.rejoining = n.invited(); n.rejoining {
		return nil
	}
	return found
}

// What a node says about another in opStatus. The numbers cross the wire.
const (
	knowsNothing = 0 // it is no voter, or of an older build
	knowsVoter   = 1
	knowsNoVoter = 2 // the other is not in its configuration
)

func (n *Node) knows(voter string) byte {
	list := n.Voters()
	switch {
	case len(list) == 0:
		return knowsNothing
	case slices.ContainsFunc(list, func(v Voter) bool { return v.ID == voter }):
		return knowsVoter
	}
	return knowsNoVoter
}

// stranger reports whether the cluster of a node that has answered with st has voters,
// without this one. A node that is none names the leader.
func (n *Node) stranger(ctx context.Context, st peerStatus) bool {
	if st.knows == knowsNothing && st.leader != "" {
		st, _ = n.askStatusOnce(ctx, st.leader)
	}
	return st.knows == knowsNoVoter
}

// pastVoters returns the addresses of the others: those of the configuration and
// those in the log.
func (n *Node) pastVoters(hasLog bool) (map[string]bool, error) {
	addrs := make(map[string]bool)
	for _, addr := range n.cfg.Seeds {
		addrs[addr] = true
	}
	if b := n.cfg.Bootstrap; b != nil {
		for _, s := range b.Servers {
			addrs[s.Addr] = true
		}
	}
	if hasLog {
		servers, err := n.stores.lastServers()
		if err != nil {
			return nil, fmt.Errorf("metastore: read log: %w", err)
		}
		for _, s := range servers {
			addrs[Server{Addr: string(s.Address)}.Dialable()] = true
		}
	}
	delete(addrs, "")
	delete(addrs, n.cfg.Addr)
	return addrs, nil
}

// lastServers reads the newest configuration of the log, or that of the newest
// snapshot.
func (s stores) lastServers() ([]raft.Server, error) {
	first, err := s.log.FirstIndex()
	if err != nil {
		return nil, err
	}
	last, err := s.log.LastIndex()
	if err != nil {
		return nil, err
	}
	for i := last; i >= first && i > 0; i-- {
		var entry raft.Log
		if err := s.log.GetLog(i, &entry); errors.Is(err, raft.ErrLogNotFound) {
			break
		} else if err != nil {
			return nil, err
		}
		if entry.Type == raft.LogConfiguration {
			return raft.DecodeConfiguration(entry.Data).Servers, nil
		}
	}
	snaps, err := s.snaps.List()
	if err != nil || len(snaps) == 0 {
		return nil, err
	}
	return snaps[0].Configuration.Servers, nil
}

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
	"github.com/troupe-go/troupe/internal/sleep"
)

// Detection of a voter whose data directory was restored from a copy. Such a voter has forgotten
// its later votes and acknowledgments, so a majority that includes it could lose committed entries.
//
// Every voter therefore stores its log position under a replicated key: when it opens a session,
// and then every positionEvery. At startup it asks the other voters for that key. If its log is
// behind the stored position, the log has gone backward, and the voter refuses to start. If no
// other voter responds, keepPosition makes the check once the session is open.
//
// A copy that is newer than the last stored position is not detected.

const (
	positionPrefix = "log/"
	positionEvery  = 10 * time.Second
)

// OfVoter reports whether only voters may write a key.
func OfVoter(key string) bool {
	return strings.HasPrefix(key, markPrefix) || strings.HasPrefix(key, positionPrefix) || strings.HasPrefix(key, holdPrefix)
}

// position is a voter's current term and the last index of its log on disk. It only increases,
// comparing terms first, because an entry is replaced only in a later term.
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

// readPosition reads the position from the stores, before Raft is started.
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

// position returns the current position. The term is read first. If it changes before the index is
// read, the result is still below every position of the later term, so it cannot cause a false
// ErrStaleLog.
func (n *Node) position() position {
	term := n.raft.CurrentTerm()
	return position{term, n.raft.LastIndex()}
}

// keepPosition halts the node if its log is behind the stored position. Otherwise it stores the
// voter's mark, and then its position periodically until the session ends.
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
		sleep.For(ctx, pause)
	}
}

// reached is the greater of the voter's position at startup and the last position that it tried to
// store. Unless the log is stale, no other node knows a greater one.
type reached struct {
	mu sync.Mutex
	p  position
}

func (r *reached) get() position {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.p
}

// raise stores p if it is greater than the current value, and reports whether it was.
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
		"was it restored from a copy? Replace the voter; see docs/operate/voters.md",
		ErrStaleLog, own.term, own.index, who, id, known.term, known.index)
}

// checkPast asks the other voters whether this voter may safely start. It fails
//
//   - with ErrStaleLog if they have a later log position for it;
//   - with ErrBootstrapped if it has no log, and they have the mark of another data directory;
//   - with ErrBootstrapped if it is about to bootstrap, and a cluster without it already runs.
//
// An invited voter is exempt. It is no error if no voter responds, as on a cluster's first start.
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
			case !hasLog && n.cfg.Bootstrap != nil && n.isUnlisted(ctx, st):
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

// Whether the requester of opStatus is in the responder's Raft configuration. The numbers are part
// of the protocol.
const (
	knowsNothing = 0 // the responder is not a voter
	knowsVoter   = 1
	knowsNoVoter = 2 // the requester is not in the configuration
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

// isUnlisted reports whether st comes from a cluster whose configuration lacks this node. If the
// responder does not know the configuration, isUnlisted asks its leader.
func (n *Node) isUnlisted(ctx context.Context, st peerStatus) bool {
	if st.knows == knowsNothing && st.leader != "" {
		st, _ = n.askStatusOnce(ctx, st.leader)
	}
	return st.knows == knowsNoVoter
}

// pastVoters returns the addresses of the other voters, from Config and from the log.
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

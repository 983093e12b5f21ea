// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

// tickEvery drives the grantor and the holders. It must be well below a
// quarter of the shortest TTL.
const tickEvery = 50 * time.Millisecond

// granting runs the core's Grantor on a voter.
type granting struct {
	n *Node

	mu         sync.Mutex
	g          *core.Grantor
	leading    bool
	term       uint64
	lastCommit int64 // of the own term, on the node's clock

	// Owned by runGrantor.
	lastLed       int64  // when the node last knew a leader
	sought        int64  // the later of lastLed and the last search for moved voters
	hashProposed  uint64 // index of the last state hash that was proposed for comparison (R8)
	formatChecked int64  // when raiseFormat last checked the members
	member        bool   // the node was seen in the configuration
}

// touched is called by the FSM for every applied entry.
func (s *granting) touched(term uint64, list []core.Touch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.n.cfg.Clock()
	s.g.Step(core.Touched{List: list}, now)
	if s.leading && term >= s.term {
		s.lastCommit = now
		s.g.Step(core.Committed{}, now)
	}
}

func (s *granting) runGrantor(ctx context.Context) {
	tick := time.NewTicker(tickEvery)
	defer tick.Stop()
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		select {
		case led := <-s.n.raft.LeaderCh():
			if led {
				s.led(ctx, &wg)
			} else {
				s.deposed()
			}
		case <-tick.C:
			if s.n.raft.State() == raft.Shutdown {
				if ctx.Err() == nil { // check ctx after the state: Close cancels ctx before it stops Raft
					s.n.fatal(ErrRemoved)
				}
				return
			}
			s.tick()
			s.noteContact()
			s.raiseFormat()
			s.leaderless(ctx, &wg)
			s.orphaned(ctx, &wg)
		case <-ctx.Done():
			return
		}
	}
}

func (s *granting) deposed() {
	defer s.n.disk.soon()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leading = false
	s.g.Step(core.Deposed{}, s.n.cfg.Clock())
}

// led starts a term as leader. No lease expires until the term's barrier entry is applied here.
func (s *granting) led(ctx context.Context, wg *sync.WaitGroup) {
	s.mu.Lock()
	s.term = s.n.raft.CurrentTerm()
	s.leading = true
	term := s.term
	s.lastCommit = s.n.cfg.Clock()
	s.g.Step(core.Led{Term: term}, s.lastCommit)
	s.mu.Unlock()
	s.n.disk.soon()
	wg.Go(func() { s.barrier(ctx, term) })
}

// barrier proposes the term's first entry until it commits or the term ends. It uses an ordinary
// entry instead of raft.Barrier, because it needs the term in which the entry was committed.
func (s *granting) barrier(ctx context.Context, term uint64) {
	for ctx.Err() == nil {
		b, err := s.n.packer.propose(core.InitCluster{Cluster: *s.n.cluster.Load()}, core.Noop{})
		s.mu.Lock()
		if !s.leading || s.term != term {
			s.mu.Unlock()
			return // the term is over; a later one has its own barrier
		}
		if err == nil {
			s.granted(b.term)
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
		sleep.For(ctx, 2*tickEvery)
	}
}

// granted lets the Grantor expire leases, after a barrier of term was applied. s.mu is held.
func (s *granting) granted(term uint64) {
	now := s.n.cfg.Clock()
	if term != s.term { // deposed and re-elected before the barrier committed
		s.term = term
		s.g.Step(core.Led{Term: term}, now)
	}
	var all []core.Touch
	s.n.replica.state.Load().EachTimer(func(t core.Touch) { all = append(all, t) })
	s.g.Step(core.BarrierApplied{Term: term, All: all}, now)
}

func (s *granting) tick() {
	s.mu.Lock()
	fx, leading := s.g.Step(core.GrantorTick{}, s.n.cfg.Clock()), s.leading
	s.mu.Unlock()
	for _, c := range fx.Expire {
		s.n.log.Debug("metastore: proposing expiry", "command", c)
		s.n.packer.submit(core.AppendCommand(nil, c), 1)
	}
	h := s.n.replica.hash.Load()
	newHash := leading && h.index > s.hashProposed
	if fx.Noop || newHash {
		s.hashProposed = h.index
		s.n.packer.submit(core.AppendCommand(nil, core.Noop{HashIndex: h.index, Hash: h.hash}), 1)
	}
	if fx.StepDown {
		s.n.log.Warn("metastore: leader cannot commit, transferring leadership")
		s.n.offerLeadership(nil) // the watchdog escalates if this has no effect
	}
	if fx.Mute && s.n.stream != nil {
		s.n.log.Warn("metastore: leader still cannot commit, isolating the node")
		s.n.stream.mute(2 * s.n.cfg.ElectionTimeout)
	}
	if fx.GiveUp {
		s.n.fatal(ErrStalled)
	}
}

// noteContact records the last contact with a quorum. Raft's own record is valid only while
// it knows a leader: a vote also counts as contact there.
func (s *granting) noteContact() {
	s.mu.Lock()
	leading, committed := s.leading, s.lastCommit
	s.mu.Unlock()
	switch addr, self := s.n.leader(); {
	case self && leading:
		s.n.contactAt(committed)
	case !self && addr != "":
		if age := time.Since(s.n.raft.LastContact()); age < quorumWindow {
			s.n.contactAt(s.n.cfg.Clock() - int64(age))
		}
	}
}

// leaderless searches for the other voters while there is no leader, because their addresses may
// have changed.
func (s *granting) leaderless(ctx context.Context, wg *sync.WaitGroup) {
	now := s.n.cfg.Clock()
	if addr, _ := s.n.leader(); addr != "" || s.sought == 0 {
		s.sought = now
		return
	}
	if now-s.sought >= int64(searchEvery) && s.n.stream != nil && s.n.cfg.Peers != nil {
		s.sought = now
		wg.Go(func() { s.n.search(ctx) })
	}
}

// orphanedAfter is how long a voter has no leader before it asks the others whether it was removed.
// It must ask, because they send nothing to a removed voter.
const orphanedAfter = 5 * time.Second

func (s *granting) orphaned(ctx context.Context, wg *sync.WaitGroup) {
	now := s.n.cfg.Clock()
	s.member = s.member || s.n.configured()
	if addr, _ := s.n.leader(); addr != "" || s.lastLed == 0 || !s.member {
		s.lastLed = now
		return
	}
	if now-s.lastLed < int64(orphanedAfter) {
		return
	}
	s.lastLed = now
	wg.Go(func() {
		ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
		defer cancel()
		if s.n.removed(ctx) {
			s.n.fatal(ErrRemoved)
		}
	})
}

// admit asks the grantor about a renewal.
func (s *granting) admit(r core.Renewal) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.g.Step(core.RenewArrived{Renewal: r}, s.n.cfg.Clock()).Admit
}

// committedRecently reports whether this leader committed something of its
// own term within the last 2 s.
func (s *granting) committedRecently() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leading && s.n.cfg.Clock()-s.lastCommit < int64(quorumWindow)
}

// quorumWindow is how long a node is considered to have a quorum after its last contact with one.
const quorumWindow = 2 * time.Second

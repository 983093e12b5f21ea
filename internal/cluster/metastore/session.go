// SPDX-License-Identifier: MIT

package metastore

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/sleep"
)

// Session is this node's lease, and the owner of the node's claims. A session that has ended stays
// ended: after Done, open a new one. All methods are safe for concurrent use.
type Session struct {
	n     *Node
	epoch uint64
	done  chan struct{}

	mu sync.Mutex
	h  *core.Holder

	// Copies of the holder's state, so that Gate needs no lock. Written under mu.
	deadline atomic.Int64 // 0 when fenced
	held     atomic.Bool
	lastTick atomic.Int64
	limit    int64 // pause limit, constant
	// For Live: the time until which dispatch is allowed, on Go's monotonic clock relative to
	// start.
	start        time.Time
	liveUntil    atomic.Int64
	requestSeq   atomic.Uint64
	requests     sync.Mutex
	outstanding  map[uint64]struct{}
	cancelHolder context.CancelFunc
	renewalTook  atomic.Int64 // a time.Duration
}

// OpenSession opens a session for the node, after fencing its previous one. If another live session
// has this node's name and a different data directory, OpenSession waits until that session expires
// or ctx ends. That happens with a second process, or after a restart without a data directory.
func (n *Node) OpenSession(ctx context.Context, info core.Info) (*Session, error) {
	if old := n.session.Load(); old != nil {
		old.end()
	}
	info.Address = n.cfg.Addr
	info.Voter = n.cfg.Voter
	info.Format = n.cfg.Formats.Max
	cmd := core.OpenSession{
		Node: n.cfg.ID, Proof: sha256.Sum256(n.secret), Secret: n.secret, TTL: int64(n.cfg.TTL), Info: info,
	}
	_, _ = rand.Read(cmd.Incarnation[:]) // never fails, see crypto/rand
	// The lease counts from the first attempt whose outcome is unknown, because that attempt may
	// have started the Grantor's timer.
	t0 := n.cfg.Clock()
	for {
		res, err := n.outbox.do(ctx, cmd)
		transient := err != nil && !errors.Is(err, ErrClosed) && !errors.Is(err, ErrRefused)
		switch {
		case transient && ctx.Err() == nil:
			if n.cfg.Clock()-t0 > int64(n.cfg.TTL)/2 { // too little of the lease would remain
				_, _ = rand.Read(cmd.Incarnation[:])
				t0 = n.cfg.Clock()
			}
			continue
		case err != nil:
			return nil, err
		case res.Code == core.CodeOK:
			s, err := n.startSession(res.Epoch, t0)
			if err != nil {
				return nil, err
			}
			if err := n.replica.waitApplied(ctx, res.Index); err != nil {
				s.end()
				return nil, errors.Join(ErrInDoubt, err)
			}
			if s.Gate() != core.GateFenced {
				return s, nil
			}
			// The lease expired while the local copy caught up. Open a new session.
			_, _ = rand.Read(cmd.Incarnation[:])
			cmd.Replaces = res.Epoch
		case res.Code == core.CodeBusy && cmd.Replaces != res.Session:
			cmd.Replaces = res.Session // succeeds if that session has this data directory's secret
		case res.Code == core.CodeBusy:
			sleep.For(ctx, n.cfg.TTL/20)
			if ctx.Err() != nil {
				return nil, refusal("open session", res.Outcome)
			}
		case res.Code == core.CodeOldFormat:
			return nil, n.formatRefusal(res.Outcome)
		case res.Code == core.CodeRetry:
		case res.Code == core.CodeSessionDead:
			_, _ = rand.Read(cmd.Incarnation[:])
		default:
			return nil, refusal("open session", res.Outcome)
		}
		t0 = n.cfg.Clock() // a committed refusal: the next attempt starts afresh
	}
}

// startSession renews a session from now on. If the node is closed, the session is left to expire.
func (n *Node) startSession(epoch uint64, t0 int64) (*Session, error) {
	s := &Session{
		n: n, epoch: epoch, done: make(chan struct{}), h: core.NewHolder(n.cfg.Timing), limit: int64(n.cfg.TTL) / 4,
		start: time.Now(), outstanding: map[uint64]struct{}{},
	}
	ctx, cancel := context.WithCancel(n.ctx)
	s.cancelHolder = cancel
	s.step(core.Opened{Session: epoch, TTL: int64(n.cfg.TTL), T0: t0})
	n.life.Lock()
	defer n.life.Unlock()
	if n.ctx.Err() != nil {
		return nil, n.closedError()
	}
	n.session.Store(s)
	n.wg.Go(func() { s.runHolder(ctx) })
	if n.cfg.Voter {
		n.wg.Go(func() { s.keepPosition(ctx) })
	}
	return s, nil
}

// step advances the holder and publishes its decision.
func (s *Session) step(ev core.HolderEvent) core.HolderEffects {
	s.mu.Lock()
	defer s.mu.Unlock()
	mono := int64(time.Since(s.start)) // read before now, so that a pause between the reads shortens Live
	now := s.n.cfg.Clock()
	fx := s.h.Step(ev, now)
	state := s.h.Gate(now)
	if _, isTick := ev.(core.HolderTick); isTick || s.lastTick.Load() == 0 {
		s.lastTick.Store(now)
	}
	s.held.Store(state == core.GateHold)
	if state == core.GateFenced {
		s.deadline.Store(0)
		s.liveUntil.Store(0)
		select {
		case <-s.done:
		default:
			close(s.done)
		}
		return fx
	}
	s.deadline.Store(s.h.Deadline())
	live := int64(0)
	if state == core.GateLive {
		live = mono + min(s.h.Deadline()-now, s.limit)
	}
	s.liveUntil.Store(live)
	return fx
}

func (s *Session) runHolder(ctx context.Context) {
	tick := time.NewTicker(tickEvery)
	defer tick.Stop()
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		select {
		case <-tick.C:
		case <-s.done:
			return
		case <-ctx.Done():
			s.end()
			return
		}
		var nonce [8]byte
		_, _ = rand.Read(nonce[:])
		fx := s.step(core.HolderTick{Nonce: binary.LittleEndian.Uint64(nonce[:])})
		if fx.Renew != nil {
			r := *fx.Renew
			wg.Go(func() { s.renew(ctx, r) })
		}
		if fx.Fence {
			s.n.log.Warn("metastore: node lease lost", "session", s.epoch)
		}
	}
}

// renew sends a renewal. After TTL/4 without a response, the holder sends the same renewal again.
// This attempt continues in parallel, because on a busy machine its response may only be late. The
// first response counts, and the lease is measured from the start of the first attempt.
func (s *Session) renew(ctx context.Context, r core.Renewal) {
	ctx, cancel := context.WithTimeout(ctx, s.n.cfg.TTL)
	defer cancel()
	again := time.AfterFunc(s.n.cfg.TTL/4, func() { s.step(core.RenewFailed{Seq: r.Seq}) })
	begun := time.Now()
	code, err := s.n.renew(ctx, r)
	first := again.Stop()
	if err != nil {
		s.n.log.Debug("metastore: lease renewal failed", "session", s.epoch, "seq", r.Seq, "err", err)
		if first {
			s.step(core.RenewFailed{Seq: r.Seq})
		}
		return
	}
	s.renewalTook.Store(int64(time.Since(begun)))
	if s.step(core.Renewed{Seq: r.Seq, Code: code}).Fence {
		s.n.log.Warn("metastore: node lease lost", "session", s.epoch, "answer", code)
	}
}

// RenewalTook returns the duration of the last renewal that was answered, or 0.
func (s *Session) RenewalTook() time.Duration { return time.Duration(s.renewalTook.Load()) }

func (s *Session) end() {
	s.step(core.Closed{})
	s.cancelHolder()
}

// Epoch identifies the session in the whole cluster, for ever.
func (s *Session) Epoch() uint64 { return s.epoch }

// Done is closed when the session has ended. The caller must then drop everything owned under the
// session, without writing it.
func (s *Session) Done() <-chan struct{} { return s.done }

// Gate returns whether the lease allows dispatching messages. Its clock includes suspended time,
// and costs one system call (about 250 ns). Use Live for a check per message.
func (s *Session) Gate() core.Gate {
	deadline := s.deadline.Load()
	now := s.n.cfg.Clock()
	switch {
	case deadline == 0 || now >= deadline:
		return core.GateFenced
	case s.held.Load() || now-s.lastTick.Load() > s.limit:
		return core.GateHold
	}
	return core.GateLive
}

// Live is a cheap form of Gate() == GateLive (about 30 ns). It uses Go's monotonic clock, so it may
// wrongly return true for up to 50 ms after the machine resumes from a suspend. Fencing by epochs
// makes that harmless.
func (s *Session) Live() bool {
	return int64(time.Since(s.start)) < s.liveUntil.Load()
}

// Row is the state of LiveIn for a run of messages that one goroutine handles without blocking
// between them.
type Row struct {
	tick, until int64 // lastTick and liveUntil when the clock was read
	left        int   // remaining messages that need no clock read
}

// rowLength is how many messages of a Row share one clock read.
const rowLength = 8

// LiveIn is like Live for the next message of r, but reads the clock only for every eighth message.
// The session ticks every 50 ms. If it has not ticked since the last read, and more than two ticks
// of the lease remained then, the lease is still valid, however long the handlers took. The
// exception is a pause of the whole process: afterward up to eight messages may be handled, instead
// of one.
func (s *Session) LiveIn(r *Row) bool {
	tick, until := s.lastTick.Load(), s.liveUntil.Load()
	if r.left > 0 && r.tick == tick && r.until == until {
		r.left--
		return true
	}
	left := until - int64(time.Since(s.start))
	r.tick, r.until, r.left = tick, until, 0
	if left > int64(2*tickEvery) {
		r.left = rowLength - 1
	}
	return left > 0
}

// Left returns the remaining time of the lease, or 0 if it has ended. The lease is renewed every
// TTL/4, so the result is rarely below TTL/2.
func (s *Session) Left() time.Duration {
	deadline := s.deadline.Load()
	return max(0, time.Duration(deadline-s.n.cfg.Clock()))
}

// Suspect suspends dispatch (GateHold) until a renewal sent after this call commits. Call it on
// seeing a newer epoch for something that the node believes it owns.
func (s *Session) Suspect() { s.step(core.Suspected{}) }

// Drain makes the session keep what it owns, but acquire nothing new.
func (s *Session) Drain(ctx context.Context) error {
	return s.command(ctx, "drain", core.DrainSession{Session: s.epoch})
}

// Update replaces the session's Info. It sets Address, Voter and Format itself.
func (s *Session) Update(ctx context.Context, info core.Info) error {
	return s.command(ctx, "update info", s.update(info))
}

// Announce is Update that also waits until this node's copy of the state has info.
func (s *Session) Announce(ctx context.Context, info core.Info) error {
	res, err := s.n.outbox.do(ctx, s.update(info))
	if err == nil {
		err = refusal("update info", res.Outcome)
	}
	if err != nil {
		return err
	}
	if err := s.n.replica.waitApplied(ctx, res.Index); err != nil {
		return errors.Join(ErrInDoubt, err)
	}
	return nil
}

func (s *Session) update(info core.Info) core.UpdateInfo {
	info.Address, info.Voter, info.Format = s.n.cfg.Addr, s.n.cfg.Voter, s.n.cfg.Formats.Max
	return core.UpdateInfo{Session: s.epoch, Info: info}
}

// Close ends the session, and releases everything that it owns. Dispatch stops before the request
// is sent.
func (s *Session) Close(ctx context.Context) error {
	s.end()
	err := s.command(ctx, "close session", core.CloseSession{Session: s.epoch})
	if errors.Is(err, ErrSessionLost) {
		return nil
	}
	return err
}

// Abandon ends the session locally, without notifying the cluster. The other nodes wait for the
// lease to expire.
func (s *Session) Abandon() { s.end() }

func (s *Session) command(ctx context.Context, what string, cmd core.Command) error {
	res, err := s.n.outbox.do(ctx, cmd)
	if err != nil {
		return err
	}
	return refusal(what, res.Outcome)
}

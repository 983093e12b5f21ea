// SPDX-License-Identifier: MIT

// The successor's side of the lease of a standalone node; see standalone.go.

package identity

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

// OneReplica is the advice for a process that waits for a database, or has handed it over.
const OneReplica = "if this is no deploy, the game needs one replica or a cluster (see docs/reference/standalone.md)"

// watcher measures the silence of a lease's holder.
type watcher struct {
	beat  string
	since time.Time // zero before the first read, and after a failed one
	// alive reports that the holder has written at some time.
	alive bool
}

// observe takes the result of a read, and returns for how long the holder has not written.
func (w *watcher) observe(r Record) time.Duration {
	var beat string
	if r.Lease != nil {
		beat = r.Lease.Beat
	}
	if w.since.IsZero() || beat != w.beat {
		w.alive = !w.since.IsZero()
		w.beat, w.since = beat, time.Now()
	}
	return time.Since(w.since)
}

// Check returns a refusal if the process may not succeed the owner of the database. It writes nothing, and
// can take 3 s to find out whether that owner runs. Acquire repeats the check.
func (p *Process) Check(ctx context.Context, db Database, r Record) error {
	for w := new(watcher); ; {
		silence := w.observe(r)
		decided, err := p.judge(r, w.alive, silence)
		if decided {
			p.suspended.Store(r.Lease.isHeld() && !p.hasEnded(r.Lease))
			if err == nil && r.Lease != nil && !p.Suspended() { // a restart
				db.Preconnect()
			}
			return err
		}
		if !sleep.For(ctx, pollEvery) {
			return ctx.Err()
		}
		r, err = Read(ctx, db)
		if err != nil {
			return err
		}
	}
}

// judge returns a refusal if the process may not succeed the owner. decided is false while that depends on
// whether the owner runs.
func (p *Process) judge(r Record, alive bool, silence time.Duration) (decided bool, err error) {
	if err := (Cluster{}).Check(r); err != nil || r.Lease == nil {
		return true, err
	}
	when := p.Program.succeeds(r.Lease, p.FormerHost)
	switch {
	case when == always, p.hasEnded(r.Lease):
		return true, nil
	case when == never, alive && r.Lease.isHeld():
		return true, p.Program.refusal(r.Lease.Program)
	}
	return r.Lease.Released || silence >= stoppedAfter, nil
}

// hasEnded reports whether the directory proves that the holder of a lease has ended.
func (p *Process) hasEnded(l *Lease) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dir.lock(p.Dir) && p.dir.hadHolder(l)
}

// Acquire waits until the process has the lease of a database, or ctx ends. It returns ErrNoTable if the
// database cannot store a lease, and a refusal as Check does.
func (p *Process) Acquire(ctx context.Context, db Database, log *slog.Logger) error {
	s := &successor{Process: p, db: db, log: log}
	defer s.endWait()
	for responded := time.Now(); ; {
		done, err := s.step(ctx)
		switch {
		case done:
			return nil
		case IsRefusal(err), errors.Is(err, ErrNoTable), errors.Is(err, ErrClosed):
			return err
		case errors.Is(err, ErrForbidden):
			return fmt.Errorf("check the database: %w", err)
		case err == nil, errors.Is(err, errChanged):
			responded = time.Now()
		case !s.waiting && time.Since(responded) >= RequestTimeout:
			return fmt.Errorf("check the database: %w", err)
		default: // the holder may be unable to write too
			s.watcher.since = time.Time{}
		}
		if !sleep.For(ctx, pollEvery) {
			return s.interrupted(ctx.Err())
		}
	}
}

// ErrWaiting is in the error of an Acquire whose context has ended while another process had the database.
var ErrWaiting = errors.New("another standalone node is using the database")

func (s *successor) interrupted(cause error) error {
	if s.waiting {
		return fmt.Errorf("%w: %w; stop that node, or correct the database's address", ErrWaiting, cause)
	}
	return fmt.Errorf("check the database: %w", cause)
}

// successor is one call of Acquire.
type successor struct {
	*Process
	db      Database
	log     *slog.Logger
	watcher watcher
	waiting bool
	// canWrite reports that Database.CheckTables has succeeded.
	canWrite bool
	// probed is when the successor last rewrote the row because the holder was silent.
	probed time.Time
	// announced is when it last rewrote the row to keep the holder from resting.
	announced time.Time
}

// step reads the row once, and reports whether the process has the lease.
func (s *successor) step(ctx context.Context) (done bool, err error) {
	if !s.canWrite { // a process on a standby must not wait as a successor, which counts as ready
		if err := s.db.CheckTables(ctx); err != nil {
			return false, err
		}
		s.canWrite = true
	}
	r, err := s.db.Read(ctx)
	if errors.Is(err, ErrNoTable) {
		r, err = s.create(ctx, r)
	}
	if err != nil {
		return false, err
	}
	silence, l := s.watcher.observe(r), r.Lease
	if l.isHeld() && l.Holder == s.id { // the response was lost, or the node has opened the database twice
		return s.finish(ctx, r)
	}
	decided, err := s.judge(r, s.watcher.alive, silence)
	if err != nil || !decided {
		return false, err
	}
	if l == nil {
		return s.take(ctx, r)
	}
	var delay time.Duration
	otherAsks := l.Successor != "" && l.Successor != s.id
	if s.yields.Load() || (otherAsks && !s.hasEnded(l)) {
		delay = yieldTime
	}
	probed := s.probed.After(s.watcher.since)
	switch {
	case l.Released && silence >= delay:
		if s.waiting && l.Successor != s.id { // a signal has stopped the holder
			s.db.Preconnect()
		}
		return s.take(ctx, r)
	case l.Released:
	case s.hasEnded(l), probed && time.Since(s.probed) >= probeWait+delay:
		return s.take(ctx, r)
	case !probed && silence >= probeAfter:
		err = write(ctx, s.db, r, new(*l))
		if err == nil {
			s.probed = time.Now()
		}
	case s.asked.Load() && l.Successor == "":
		next := *l
		next.Successor = s.id
		s.db.Preconnect()
		err = write(ctx, s.db, r, &next)
	case s.mustAnnounce(l):
		err = write(ctx, s.db, r, new(*l))
		if err == nil {
			s.announced = time.Now()
		}
	}
	s.wait(l)
	return false, err
}

// mustAnnounce reports whether the holder of l could be resting when this process asks for the database.
func (s *successor) mustAnnounce(l *Lease) bool {
	mayAsk := !s.yields.Load() && l.Successor == ""
	return mayAsk && time.Since(s.announced) >= restAfter/2
}

// create creates the Table. It returns ErrNoTable if the database responds, but has no Table afterward.
func (s *successor) create(ctx context.Context, r Record) (Record, error) {
	if err := (Cluster{}).Check(r); err != nil {
		return r, err
	}
	creating, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	cause := s.db.Create(creating)
	r, err := s.db.Read(ctx)
	if err != nil {
		return r, errors.Join(err, cause)
	}
	return r, nil
}

// wait records that the process waits for the holder of l.
func (s *successor) wait(l *Lease) {
	s.suspended.Store(true)
	s.mu.Lock()
	if s.awaited != nil && s.awaited.Players != l.Players {
		s.refusing = time.Time{}
	}
	s.awaited = l
	s.mu.Unlock()
	if s.waiting {
		return
	}
	s.waiting = true
	s.log.Info("troupe: another process may be using the database, waiting as its successor", "note", OneReplica)
	if s.OnWait != nil {
		s.OnWait()
	}
}

func (s *successor) endWait() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaited = nil
}

// take writes the process's first lease.
func (s *successor) take(ctx context.Context, was Record) (done bool, err error) {
	var next Lease
	var before Predecessor
	if was.Lease != nil {
		before = Predecessor{*was.Lease, s.hasEnded(was.Lease)}
	}
	if before.Until < time.Now().Add(maxSkew).UnixMilli() {
		s.floor.Store(max(s.floor.Load(), before.Until))
	}
	s.term.Store(max(s.term.Load(), before.Term+1))
	s.mu.Lock()
	s.predecessor, s.hosts = before, before.Hosts
	if len(s.hosts) >= maxHosts { // make room for the names that are in use now
		s.hosts = s.hosts[:maxHosts/2]
	}
	if s.dir.lock(s.Dir) {
		err = s.dir.record(s.id, before.Holder)
	}
	if !slices.Contains(s.databases, s.db) { // before the write, whose outcome may stay unknown
		s.databases = append(s.databases, s.db)
	}
	s.mu.Unlock()
	if err != nil {
		s.log.Warn("troupe: failed to write the lock file, a restart after a crash takes 3 s longer", "err", err)
	}
	next.Indexes, next.FormerHost, next.FormerUntil = s.db.Indexes(), before.FormerHost, before.FormerUntil
	if was := before.Program; was.Game != "" && !was.Dev && was.Host != s.Program.Host {
		next.FormerHost, next.FormerUntil = was.Host, time.Now().Add(rollbackTime).UnixMilli()
	}
	if err := s.beat(ctx, s.db, was, &next); err != nil {
		return false, err
	}
	s.suspended.Store(false)
	return true, nil
}

// finish continues after the process's first lease is in the database.
func (s *successor) finish(ctx context.Context, r Record) (done bool, err error) {
	next := *r.Lease
	if err := s.beat(ctx, s.db, r, &next); err != nil {
		return false, err
	}
	s.suspended.Store(false)
	return true, nil
}

// Waiting reports whether the process waits for another to release a database.
func (p *Process) Waiting() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.awaited != nil
}

// KnowsHost reports whether a request with that Host header may come from the game's players. That is
// false for a staging server, and for a probe that addresses the process itself.
func (p *Process) KnowsHost(host string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.awaited
	if l == nil || len(l.Hosts) == 0 {
		return true
	}
	name := hostName(host)
	isOwnURL := name != "" && name == p.Program.Host
	holderHasURL := l.Program.Host != ""
	return slices.Contains(l.Hosts, name) || (isOwnURL && holderHasURL)
}

// The errors of Ask.
var (
	ErrOtherHost = errors.New("the server that uses the database has had no players under this host name")
	ErrReplica   = errors.New("another replica uses the database; the game needs one replica or a cluster (see docs/reference/standalone.md)")
)

// Ask makes a waiting process ask for a handover, because a player's request with that Host header has
// reached it. After an error the process does not ask, and takes the database only if no other process does.
func (p *Process) Ask(host string) error {
	known := p.KnowsHost(host)
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.awaited
	switch {
	case l == nil || p.asked.Load():
		return nil
	case !known && l.Program.Host == "": // with a URL, the process has passed Check
		p.yields.Store(true)
		return ErrOtherHost
	case l.Replicated && !l.Released && l.Program.Build == p.Program.Build:
		// The retries of refused players reach the holder, unless this is a deploy that has moved the traffic.
		if p.refusing.IsZero() {
			p.refusing = time.Now()
		}
		if time.Since(p.refusing) < trafficMoved {
			p.yields.Store(true)
			return ErrReplica
		}
	}
	p.yields.Store(false)
	p.asked.Store(true)
	return nil
}

// AwaitVacancy returns nil when a database that the process has lost is free again: its holder has stopped or
// crashed, and no successor has taken it. hasPlayers reports whether players still reach this process. The
// holder's lease then records that, so that the restart of a replica does not take the database back.
func (p *Process) AwaitVacancy(ctx context.Context, db Database, hasPlayers func() bool) error {
	for w := new(watcher); ; {
		if !sleep.For(ctx, checkEvery) {
			return ctx.Err()
		}
		db.CloseIdle() // the console can have opened some
		vacant, err := p.isVacant(ctx, db, w, hasPlayers())
		if vacant {
			return nil
		}
		if err != nil { // the holder reports an outage
			w.since = time.Time{}
		}
	}
}

func (p *Process) isVacant(ctx context.Context, db Database, w *watcher, hasPlayers bool) (bool, error) {
	began := time.Now()
	r, err := db.Read(ctx)
	if err != nil || r.Lease == nil {
		return false, err
	}
	silence := w.observe(r) - time.Since(began) // a slow response can be as old as its request
	l := *r.Lease
	isReplica := hasPlayers && l.Holder != p.id && l.Program.Build == p.Program.Build
	switch {
	case l.Released:
		return silence >= yieldTime, nil
	case isReplica && !l.Replicated:
		l.Replicated = true
		return false, write(ctx, db, r, &l)
	}
	return silence >= stoppedAfter+yieldTime, nil
}

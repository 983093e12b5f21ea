// SPDX-License-Identifier: MIT

// The holder's side of the lease of a standalone node; see standalone.go.

package identity

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// ErrReplaced reports that another standalone node has taken the lease without a handover.
var ErrReplaced = errors.New("another standalone node has taken over the database, because this node has written no heartbeat for 3 s")

// Process has the leases of one standalone node. The node provides it as a service. Set the fields before
// the node starts; the functions may be nil, and must not block. Any goroutine may call the methods.
type Process struct {
	Program Program
	// FormerHost is the host of the URL that the game had before.
	FormerHost string
	// Dir is a directory that a restart on the same disk finds again, or "".
	Dir string
	// HasPlayers reports that the server calls NotePlayer and Ask.
	HasPlayers bool
	// OutlastsNode reports that the server calls Release after Node.Stop, which otherwise calls it.
	OutlastsNode bool
	// OnWait is called once, when the process begins to wait as a successor.
	OnWait func()
	// OnAsked is called, perhaps repeatedly, when a successor asks for the database. OnReplaced is called
	// when one has taken it.
	OnAsked, OnReplaced func()
	// LastID returns the timestamp of the node's last ID.
	LastID func() time.Time
	// Errors returns Lease.Errors.
	Errors func() json.RawMessage

	id   string
	term atomic.Uint64 // see Lease.Term
	// floor and ceiling bound the result of Now, in milliseconds since 1970.
	floor, ceiling atomic.Int64
	suspended      atomic.Bool
	asked          atomic.Bool   // players have reached this successor
	yields         atomic.Bool   // it is a further replica, or other players than the game's reach it
	players        atomic.Uint64 // see Lease.Players
	renewing       sync.WaitGroup

	mu        sync.Mutex
	dir       directory
	databases []Database // whose leases the process holds, or has held
	hosts     []string
	awaited   *Lease // as last read, while the process waits
	// refusing is when the process first refused a player since the holder last had one, or zero.
	refusing    time.Time
	predecessor Predecessor
	stop        context.CancelFunc // ends the heartbeats; nil without them
}

// Predecessor describes the process that had the database before.
type Predecessor struct {
	Lease
	// SameDisk reports that it had the same Process.Dir.
	SameDisk bool
}

// NewProcess returns a process without a lease.
func NewProcess() *Process {
	p := &Process{id: randomID()}
	p.ceiling.Store(math.MaxInt64)
	return p
}

// Now returns the time for IDs, in whole milliseconds. That time is after the predecessor's IDs, also if its
// clock was ahead. It stands still while the heartbeats fail, so that it stays before a successor's IDs.
func (p *Process) Now() time.Time {
	return time.UnixMilli(max(p.floor.Load(), min(time.Now().UnixMilli(), p.ceiling.Load())))
}

// Suspended reports whether the process must not issue IDs, because another may have the database. p may be nil.
func (p *Process) Suspended() bool { return p != nil && p.suspended.Load() }

// Holds reports whether no other process can have the lease now.
func (p *Process) Holds() bool {
	return !p.suspended.Load() && time.Now().UnixMilli() < p.ceiling.Load()
}

// HasLease is Holds, except that it is false if the process runs without a lease in db; see ErrNoTable.
func (p *Process) HasLease(db Database) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Contains(p.databases, db) && p.Holds()
}

// Predecessor returns the last holder of the lease, or zero if there was none.
func (p *Process) Predecessor() Predecessor {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.predecessor
}

// NotePlayer records the Host header of a player's request to the holder.
func (p *Process) NotePlayer(host string) {
	p.players.Add(1)
	name := hostName(host)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hosts = withHost(p.hosts, name)
}

// Renew writes heartbeats until the lease is released. If another process or a cluster takes a database, it
// calls lost with ErrReplaced or a refusal. The node calls it once, after Acquire.
func (p *Process) Renew(log *slog.Logger, lost func(error)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	p.stop = cancel
	for _, db := range p.databases {
		p.renewing.Go(func() {
			err := p.renew(ctx, db, log)
			if err == nil {
				return
			}
			p.suspended.Store(true)
			lost(err)
			if p.OnReplaced != nil && errors.Is(err, ErrReplaced) {
				p.OnReplaced()
			}
		})
	}
}

// renew returns an error only if the lease is lost.
func (p *Process) renew(ctx context.Context, db Database, log *slog.Logger) error {
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	// A canceled request closes its connection, and the release would have to open another while players wait.
	requests, cancel := WithGrace(ctx)
	defer cancel()
	h := &holder{Process: p, db: db, log: log, disturbed: time.Now()}
	for written := time.Now(); ctx.Err() == nil; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		began, interval := time.Now(), beatEvery
		resting := h.isResting()
		if resting {
			interval = restingBeatEvery
		}
		due := began.Sub(written) > interval-checkEvery/2
		if resting && !due {
			continue
		}
		err := h.check(requests, due)
		if errors.Is(err, errChanged) { // a successor has written, and counts the silence meanwhile
			err = h.check(requests, due)
		}
		switch {
		case IsRefusal(err), errors.Is(err, ErrReplaced):
			return err
		case errors.Is(err, ErrClosed):
			return nil
		case err != nil: // the saves report an outage
			h.disturbed = time.Now()
			log.Debug("troupe: failed to refresh the owner of the database", "err", err)
		case due:
			written = began
		}
	}
	return nil
}

// holder is one call of renew.
type holder struct {
	*Process
	db  Database
	log *slog.Logger
	// stored is at most the Lease.Until of the last heartbeat that the database has confirmed.
	stored int64
	// version is the Lease.Version, and seenPlayers the Lease.Players, that the holder has seen last.
	version     string
	seenPlayers uint64
	// disturbed is when the holder last had a reason not to rest.
	disturbed time.Time
}

func (h *holder) isResting() bool {
	players := h.players.Load()
	if players != h.seenPlayers {
		h.seenPlayers, h.disturbed = players, time.Now()
	}
	return time.Since(h.disturbed) >= restAfter
}

// check reads the row, and writes a heartbeat if beat is set.
func (h *holder) check(ctx context.Context, beat bool) error {
	began := time.Now()
	r, err := h.db.Read(ctx)
	if err != nil {
		return err
	}
	isSlow := time.Since(began) > checkEvery/2
	if isSlow || r.Lease.version() != h.version {
		h.version, h.disturbed = r.Lease.version(), time.Now()
	}
	if err := (Cluster{}).Check(r); err != nil {
		return confirm(ctx, h.db, r, err)
	}
	if r.Lease == nil { // it is not written again: the row would collide with a restore in progress
		h.ceiling.Store(h.nextCeiling())
		return nil
	}
	next := *r.Lease
	switch {
	case r.Lease.Holder != h.id && r.Lease.Term < h.term.Load():
		// A failover or a restore has brought back the lease of a predecessor.
		next, beat = Lease{Indexes: h.db.Indexes()}, true
	case r.Lease.Holder != h.id:
		return ErrReplaced
	case r.Lease.Successor != "" && h.OnAsked != nil:
		h.OnAsked()
	}
	if !beat {
		return nil
	}
	until := h.nextCeiling() + idMargin.Milliseconds()
	if err := h.beat(ctx, h.db, r, &next); err != nil {
		return err
	}
	if r.Lease.Until < h.stored {
		ahead := (leaseTime + idMargin).Milliseconds()
		logGoneBack(h.log, r.Lease.Until-ahead, h.stored-ahead)
	}
	h.stored, h.version = until, next.Version
	return nil
}

func (p *Process) nextCeiling() int64 {
	return max(time.Now().Add(leaseTime).UnixMilli(), p.floor.Load())
}

// beat replaces the record was with next, which it changes into a lease of this process.
func (p *Process) beat(ctx context.Context, db Database, was Record, next *Lease) error {
	ceiling := p.nextCeiling()
	next.Holder, next.Term, next.Program = p.id, p.term.Load(), p.Program
	next.Beat, next.Until = shortID(), ceiling+idMargin.Milliseconds()
	next.Players = p.players.Load()
	p.mu.Lock()
	next.Hosts = p.hosts
	p.mu.Unlock()
	if err := write(ctx, db, was, next); err != nil {
		return err
	}
	p.ceiling.Store(ceiling)
	return nil
}

// write gives next a new Version, and replaces the record was with it.
func write(ctx context.Context, db Database, was Record, next *Lease) error {
	next.Version = shortID()
	return swap(ctx, db, was, Record{Lease: next})
}

// shortID returns 32 random bits. A value that only has to differ from the previous ones needs no more, and
// each heartbeat puts it into the database's log twice.
func shortID() string { return randomID()[:8] }

// releaseTimeout limits Release. A successor waits for only a little longer if it fails.
const releaseTimeout = 2 * time.Second

// Release releases the leases. It blocks on the database, also if ctx has ended. After an error, the
// successor waits as it does after a crash. Further calls do nothing.
func (p *Process) Release(ctx context.Context) (err error) {
	p.mu.Lock()
	stop, databases := p.stop, p.databases
	p.databases = nil
	p.mu.Unlock()
	if stop != nil {
		stop()
	}
	p.renewing.Wait()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	for _, db := range databases {
		p.suspended.Store(true)
		db.CloseIdle() // the successor needs the connections as soon as it has the lease
		err = cmp.Or(err, p.release(ctx, db))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return errors.Join(err, p.dir.unlock())
}

func (p *Process) release(ctx context.Context, db Database) error {
	last := max(time.Now().UnixMilli(), p.floor.Load())
	p.ceiling.Store(min(last, p.ceiling.Load()))
	if p.LastID != nil {
		last = max(last, p.LastID().UnixMilli())
	}
	var errs json.RawMessage
	if p.Errors != nil {
		errs = p.Errors()
	}
	return update(ctx, db, func(l *Lease) bool {
		held := l.Holder == p.id && !l.Released
		l.Released, l.Players = true, p.players.Load()
		l.Beat, l.Until, l.Errors = shortID(), last+1, errs
		return held
	})
}

// update changes the lease in a database, if it has one and change reports true. It retries after a conflict.
func update(ctx context.Context, db Database, change func(*Lease) bool) error {
	for {
		r, err := db.Read(ctx)
		if err != nil || r.Lease == nil {
			return err
		}
		next := *r.Lease
		if !change(&next) {
			return nil
		}
		err = write(ctx, db, r, &next)
		if !errors.Is(err, errChanged) {
			return err
		}
	}
}

// SPDX-License-Identifier: MIT

package audit

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/orm"
)

const (
	// maxDelay is how long an action waits for the database. Operators must be able to act in an outage.
	maxDelay    = time.Second
	saveTimeout = 30 * time.Second
	retryEvery  = 5 * time.Second
	// maxUnsaved limits the entries in memory. An action has two.
	maxUnsaved = 2000
)

// Recorder is the service that admin.Desk.Do looks up.
type Recorder = interface {
	BeginAction(ctx context.Context, e admin.Entry) (_ context.Context, end func(admin.Entry))
}

// Log writes the actions of one node. Entries stay in memory while the database fails, and on a node
// without a database. Any goroutine may call its methods.
type Log struct {
	node    *troupe.Node
	wake    chan struct{}
	repeats loglimit.Limiter
	// hasTable belongs to Run.
	hasTable bool

	mu      sync.Mutex
	last    int64 // the time in the last ID
	unsaved []*pending
	failing bool
	dropped int // entries that maxUnsaved has removed
}

type pending struct {
	Entry
	saved chan struct{}
}

// NewLog returns the log of a node. The caller must call Run.
func NewLog(node *troupe.Node) *Log { return &Log{node: node, wake: make(chan struct{}, 1)} }

func (l *Log) db() *orm.DB {
	db, _ := troupe.Service[*orm.DB](l.node)
	return db
}

// BeginAction records the start of an action. History attributes the calls with the returned context to it.
func (l *Log) BeginAction(ctx context.Context, a admin.Entry) (_ context.Context, end func(admin.Entry)) {
	id := l.newID(a.At)
	e := Entry{
		ID: hex.EncodeToString(id[:]), At: a.At.UTC(), Node: a.Node, User: clip(a.User),
		Do: clip(a.Do), Method: clip(a.Method), Why: clip(a.Why), Detail: clip(a.Detail),
	}
	if !a.Ref.IsZero() {
		e.Actor = clip(admin.FormatRef(l.canonical(a.Ref)))
	}
	l.record(e)
	return attribute(ctx, l.db(), id), func(a admin.Entry) {
		e.Done, e.Failed, e.Outcome = true, a.Error != "", clip(cmp.Or(a.Error, a.Outcome))
		l.record(e)
	}
}

// canonical removes the node from a reference to a virtual actor. A call accepts this node's name, which would hide
// the entry from the actor's page and from Redact.
func (l *Log) canonical(ref troupe.Ref) troupe.Ref {
	if slices.ContainsFunc(l.node.Kinds(), func(k troupe.KindInfo) bool { return k.Name == ref.Kind && k.Class == "virtual" }) {
		ref.Node = ""
	}
	return ref
}

func (l *Log) newID(at time.Time) (id [16]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := at.UnixMicro()
	if ahead := l.last - now; ahead >= 0 && ahead < time.Second.Microseconds() { // keeps the order on a coarse clock
		now = l.last + 1
	}
	l.last = now
	binary.BigEndian.PutUint64(id[:], uint64(now))
	_, _ = rand.Read(id[8:]) // never fails
	return id
}

func (l *Log) record(e Entry) {
	p := &pending{e, make(chan struct{})}
	l.mu.Lock()
	excess := max(0, len(l.unsaved)+1-maxUnsaved)
	l.unsaved, l.dropped = append(l.unsaved[excess:], p), l.dropped+excess
	failing, dropped := l.failing, l.dropped
	l.mu.Unlock()
	if l.db() == nil {
		return
	}
	if excess > 0 {
		l.repeats.Warn(l.node.Logger(), "console: too many audit entries wait for the database, dropping the oldest", "dropped_total", dropped,
			"remedy", "check the database; the log, or admin.Config.Audit, has all entries")
	}
	select {
	case l.wake <- struct{}{}:
	default:
	}
	if failing {
		return
	}
	select {
	case <-p.saved:
	case <-time.After(maxDelay):
	}
}

// Unsaved returns the entries that are only in memory.
func (l *Log) Unsaved() (entries []Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range l.unsaved {
		entries = append(entries, p.Entry)
	}
	return entries
}

// Run saves entries until ctx ends.
func (l *Log) Run(ctx context.Context) {
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.wake:
		case <-retry:
		}
		err := l.flush(ctx)
		if err != nil && retry == nil {
			l.node.Logger().Warn("console: failed to store audit entries, will retry while the node runs", "err", err)
		}
		retry = nil
		if err != nil {
			retry = time.After(retryEvery)
		}
		l.mu.Lock()
		l.failing = err != nil
		l.mu.Unlock()
	}
}

func (l *Log) flush(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	if !l.hasTable {
		if err := createTable(ctx, l.db()); err != nil {
			return err
		}
		l.hasTable = true
	}
	l.mu.Lock()
	batch := slices.Clone(l.unsaved)
	l.mu.Unlock()
	for _, p := range batch {
		if err := save(ctx, l.db(), p.Entry); err != nil {
			l.hasTable = false // a restore may have removed it
			return err
		}
		l.mu.Lock()
		l.unsaved = slices.DeleteFunc(l.unsaved, func(other *pending) bool { return other == p })
		l.mu.Unlock()
		close(p.saved)
	}
	return nil
}

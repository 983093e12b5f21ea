// SPDX-License-Identifier: MIT

// Each node logs when it ran, which fields it recorded, and which other members it saw. A release
// without history leaves no trace itself, so At can only infer it from these rows.

package history

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	// heartbeat is how often a node extends its run. It also does so when the members change.
	heartbeat = time.Minute
	// runTimeout bounds one update, which delays a start or a stop.
	runTimeout = 2 * time.Second
	// runsPage is the number of runs that are read at a time.
	runsPage = 100
)

// presence is the time of a node under one node lease. Session is 0 for a standalone node.
type presence struct {
	Node    string    `json:"node"`
	Session uint64    `json:"session,omitempty"`
	Kinds   []string  `json:"kinds,omitempty"`
	From    time.Time `json:"from"`
	// Until is zero for a peer that is still a member.
	Until time.Time `json:"until,omitzero"`
}

// run is a row of the links. It expires like the others.
type run struct {
	presence
	// Ended is false while the node runs, and after a crash.
	Ended bool `json:"ended,omitempty"`
	// Types has the document types with history.
	Types map[string]recording `json:"types"`
	// Peers are the other members, except for those that are known to have the same Types.
	Peers []presence `json:"peers,omitempty"`
}

// recording is how a release records a document type.
type recording struct {
	Version int `json:"version"`
	// Omitted are the fields without history. A field that the release does not have cannot change.
	Omitted []string `json:"omitted,omitempty"`
}

// describes reports whether r is the run of a peer. A rebuilt cluster repeats sessions.
func (r *run) describes(peer presence) bool {
	return r.Node == peer.Node && r.Session == peer.Session && r.Until.Add(2*heartbeat).After(peer.From)
}

// runs returns up to limit runs whose keys have a prefix. Of one node, the latest is first.
func (b *book) runs(ctx context.Context, prefix string, limit int) (runs []run, err error) {
	for before, more := journal.End, true; more && len(runs) < limit; {
		page := min(limit, runsPage)
		rows, err := b.newest(ctx, b.Links, prefix, before, page)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			var r run
			if err := json.Unmarshal(row.Data, &r); err != nil {
				return nil, fmt.Errorf("history: damaged row %q in %s: %w", row.Key, journal.LinksTable, err)
			}
			runs, before = append(runs, r), row.Key[len(prefix):]
		}
		more = len(rows) == page
	}
	// An update whose reply was lost leaves an outdated row behind the current one.
	return slices.CompactFunc(runs, func(a, b run) bool { return a.Node == b.Node && a.From.Equal(b.From) }), nil
}

// runLog keeps the row of this node's run current. Only note may be called concurrently.
type runLog struct {
	book *book
	node *troupe.Node
	// changed signals new events.
	changed chan struct{}

	mu     sync.Mutex
	events []sighting

	run    run
	writes uint64
	stored string // the key of the last confirmed row
}

// sighting is a change of the members, and its time.
type sighting struct {
	troupe.MemberEvent
	at time.Time
}

// logRuns is the phase Start of the part.
func logRuns(ctx context.Context, s *server.Server) error {
	b, err := open(s.DB())
	if err != nil || b.Links == nil {
		return err
	}
	l := &runLog{book: b, node: s.Node(), changed: make(chan struct{}, 1)}
	l.run = run{Node: l.node.Name(), From: time.Now().UTC(), Types: make(map[string]recording)}
	for _, t := range b.Types {
		_, omitted := t.Layout.Paths()
		l.run.Types[t.Documents.Name] = recording{t.Version, omitted}
	}
	unwatch := l.node.WatchMembers(l.note)
	l.addMembers()
	l.update(ctx)
	stopped := make(chan struct{})
	s.OnStop(func(ctx context.Context) error {
		unwatch()
		select {
		case <-stopped:
			l.run.Ended = true
			l.update(ctx)
		case <-ctx.Done():
		}
		return nil
	})
	s.Go(func(ctx context.Context) error {
		defer close(stopped)
		for ctx.Err() == nil {
			select {
			case <-l.changed:
			case <-time.After(heartbeat):
			case <-ctx.Done():
			}
			l.update(ctx)
		}
		return nil
	})
	return nil
}

func (l *runLog) note(e troupe.MemberEvent) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events = append(l.events, sighting{e, time.Now().UTC()})
	select {
	case l.changed <- struct{}{}:
	default:
	}
}

// addMembers adds the present members to a run that has just begun.
func (l *runLog) addMembers() {
	for _, m := range l.node.Members() {
		l.run.see(sighting{troupe.MemberEvent{Member: m}, l.run.From})
	}
}

// see applies a change of the members.
func (r *run) see(s sighting) {
	m, p := s.Member, &r.presence
	if m.Name != r.Node {
		i := slices.IndexFunc(r.Peers, func(peer presence) bool { return peer.Session == m.Session })
		if i < 0 {
			i, r.Peers = len(r.Peers), append(r.Peers, presence{Node: m.Name, From: s.at})
		}
		p = &r.Peers[i]
	}
	p.Session = max(p.Session, m.Session)
	p.Kinds = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Kinds, m.Kinds))))
	if s.Left {
		p.Until = s.at
	}
}

// update extends the stored run to the present. After a failure, the next update makes up for it.
func (l *runLog) update(ctx context.Context) {
	if ctx.Err() != nil {
		return
	}
	l.mu.Lock()
	events, now := l.events, time.Now().UTC()
	l.events = nil
	l.mu.Unlock()
	for _, s := range events {
		if s.Member.Name == l.run.Node && s.Member.Session > l.run.Session { // the node has rejoined
			l.run.From, l.run.Peers, l.stored = s.at, nil, ""
			l.addMembers()
		}
		l.run.see(s)
	}
	l.run.Until = now
	limited, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()
	err := l.save(limited)
	if err == nil && !l.run.Ended {
		err = l.dropEqualPeers(limited)
	}
	if err != nil && ctx.Err() == nil {
		l.node.Logger().Warn("history: cannot log that this node is recording", "err", err)
	}
}

// save replaces the row of the run.
func (l *runLog) save(ctx context.Context) error {
	data, err := json.Marshal(l.run)
	if err != nil {
		return err
	}
	l.writes++
	key := journal.RunKey(l.run.Node, l.run.Session, l.run.From, l.writes)
	group := orm.Group{{Table: l.book.Links, Key: key, Data: data, Index: []any{l.run.Until.UnixMicro()}, Mode: orm.Insert}}
	if l.stored != "" {
		group = append(group, removal(l.book.Links, l.stored))
	}
	if err := l.book.save(ctx, group); err != nil {
		return err
	}
	l.stored = key
	return nil
}

// dropEqualPeers keeps the row small in a large or long-lived cluster.
func (l *runLog) dropEqualPeers(ctx context.Context) error {
	for i, peer := range slices.Backward(l.run.Peers) {
		if !peer.Until.IsZero() && time.Since(peer.Until) > 2*heartbeat {
			continue // it has been looked up since it left
		}
		runs, err := l.book.runs(ctx, journal.RunPrefix(peer.Node, peer.Session), 1)
		if err != nil {
			return err
		}
		if len(runs) > 0 && runs[0].describes(peer) && reflect.DeepEqual(runs[0].Types, l.run.Types) {
			l.run.Peers = slices.Delete(l.run.Peers, i, i+1)
		}
	}
	return nil
}

// SPDX-License-Identifier: MIT

// The stored lists of interrupted sessions. One row has them all. The last gate that stops adds a list without
// an owner. The next gate that starts becomes its owner, and deletes it when the players have returned or got
// their Closed events. If the owner crashes before, a starting gate takes the list over again.

package gate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// interruptedKey is the key of the row. It sorts after identity.Key, which must be the table's first key.
	interruptedKey = "troupe:sessions"
	// maxStoredSessions keeps the row below 16 MB, the limit of MongoDB and MariaDB.
	maxStoredSessions = 80_000
	// storeTimeout bounds an attempt of a stopping gate to store its list, which delays the saving of the actors.
	storeTimeout = 2 * time.Second
	storePause   = 250 * time.Millisecond
	// syncRetry is the pause of a running gate after the row could not be read or written.
	syncRetry = 30 * time.Second
)

// storedLists is the content of the row, as JSON. The key is the name of the gate that owns a list, or empty.
type storedLists map[string][]interruptedSession

// noteLoad records an attempt to take the stored lists over.
func (l *interruptions) noteLoad(sessions []interruptedSession, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.retry = time.Now().Add(syncRetry)
		return
	}
	for _, s := range sessions {
		if _, returned := l.returned[s.Player]; !returned {
			l.addLocked(s)
		}
	}
	l.loaded, l.stored, l.returned = true, len(sessions) > 0, nil
}

// noteSave records an attempt to replace the gate's stored list by n sessions.
func (l *interruptions) noteSave(n int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.retry = time.Now().Add(syncRetry)
		return
	}
	l.stored = n > 0
}

// toSave returns the sessions, and whether the database has a list of this gate.
func (l *interruptions) toSave() (sessions []interruptedSession, stored bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sessionsLocked(), l.stored
}

// loadInterrupted takes over the stored lists that no running gate owns.
func (g *Gate) loadInterrupted(c *Cluster) {
	ctx, cancel := context.WithTimeout(g.ctx, identity.RequestTimeout)
	defer cancel()
	var taken []interruptedSession
	err := updateLists(ctx, c, func(lists storedLists) {
		taken = nil
		for owner, sessions := range lists {
			if owner == g.cfg.Name || !c.member(owner) {
				taken = append(taken, sessions...)
				delete(lists, owner)
			}
		}
		lists[g.cfg.Name] = taken
	})
	if err != nil {
		g.log.Debug("gate: failed to load the interrupted sessions", "error", err)
	}
	g.interrupted.noteLoad(taken, err)
}

// saveInterrupted updates the stored list of this gate, if there is one.
func (g *Gate) saveInterrupted(c *Cluster) {
	sessions, stored := g.interrupted.toSave()
	if !stored {
		return
	}
	ctx, cancel := context.WithTimeout(g.ctx, identity.RequestTimeout)
	defer cancel()
	sessions = sessions[:min(len(sessions), maxStoredSessions)]
	err := updateLists(ctx, c, func(lists storedLists) { lists[g.cfg.Name] = sessions })
	if err != nil {
		g.log.Debug("gate: failed to update the stored interrupted sessions", "error", err)
	}
	g.interrupted.noteSave(len(sessions), err)
}

// storeAtStop deletes the list of this gate, and adds sessions to the list without an owner.
func (g *Gate) storeAtStop(ctx context.Context, c *Cluster, sessions []interruptedSession) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	omitted := 0
	err := updateLists(ctx, c, func(lists storedLists) {
		delete(lists, g.cfg.Name)
		all := slices.Concat(sessions, lists[""])
		omitted = max(0, len(all)-maxStoredSessions)
		lists[""] = all[:len(all)-omitted]
	})
	if err == nil && omitted > 0 {
		g.warnUnstored(omitted, fmt.Errorf("the limit is %d sessions; stop the gateways one after the other", maxStoredSessions))
	}
	return err
}

// storeLate repeats a failed storeAtStop until ctx ends. Part calls it after the node has stopped: the node
// has waited for the database to save its actors, so an outage may be over.
func (g *Gate) storeLate(ctx context.Context) {
	sessions := g.interrupted.swapUnstored(nil)
	for len(sessions) > 0 {
		err := g.storeAtStop(ctx, g.cluster(), sessions)
		if err == nil {
			return
		}
		if ctx.Err() != nil || errors.Is(err, orm.ErrRefused) || errors.Is(err, orm.ErrClosed) {
			g.warnUnstored(len(sessions), err)
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(storePause):
		}
	}
}

func (l *interruptions) swapUnstored(next []interruptedSession) (previous []interruptedSession) {
	l.mu.Lock()
	defer l.mu.Unlock()
	previous, l.unstored = l.unstored, next
	return previous
}

func (g *Gate) warnUnstored(sessions int, err error) {
	g.log.Warn("gate: failed to store the interrupted sessions; players who do not return get no Closed event", "sessions", sessions, "error", err)
}

// updateLists applies change to the row, and repeats that if another gate interferes. Without a database, it does
// nothing. A damaged row counts as empty.
func updateLists(ctx context.Context, c *Cluster, change func(storedLists)) error {
	db, hasDB := troupe.Service[*orm.DB](c.node)
	if !hasDB {
		return nil
	}
	table := &orm.Table{Name: identity.Table, Extract: func(int, []byte) ([]any, error) { return nil, nil }}
	var expected []byte // the row is usually empty
	for ctx.Err() == nil {
		next, err := changeLists(expected, change)
		if err != nil {
			return err
		}
		needless := false
		saved, err := private.Of(db).SwapRow(ctx, table, private.UnownedRow{Key: interruptedKey, Data: next, MayReplace: func(stored []byte) (bool, error) {
			isExpected := slices.Equal(stored, expected)
			expected, needless = stored, isExpected && slices.Equal(stored, next)
			return isExpected && !needless, nil
		}})
		if saved || needless || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// changeLists returns the row after change, or nil if it has no session.
func changeLists(data []byte, change func(storedLists)) ([]byte, error) {
	var lists storedLists
	if json.Unmarshal(data, &lists) != nil || lists == nil {
		lists = make(storedLists)
	}
	change(lists)
	maps.DeleteFunc(lists, func(_ string, sessions []interruptedSession) bool { return len(sessions) == 0 })
	if len(lists) == 0 {
		return nil, nil
	}
	return json.Marshal(lists)
}

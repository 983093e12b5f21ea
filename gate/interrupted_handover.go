// SPDX-License-Identifier: MIT

// The list of interrupted sessions outlives its gate. A stopping gate passes it to another gate. The last
// gate, such as that of a standalone server, stores it in the database for the next gate that starts.

package gate

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

const (
	// interruptedKey is the row of the stored list. It follows identity.Key, which must be the table's first key.
	interruptedKey = "troupe:sessions"
	// storeTimeout bounds the write of the row, which delays the stop.
	storeTimeout = 2 * time.Second
	// handOverSessions bounds the sessions of one message.
	handOverSessions = 2048
	// maxStoredSessions keeps the row below 16 MB, the limit of MongoDB and MariaDB.
	maxStoredSessions = 80_000
	// loadRetry is the pause after the stored list could not be loaded.
	loadRetry = 30 * time.Second
)

// interruptedList is a message to another gate, and the content of the row.
type interruptedList struct {
	Sessions []interruptedSession `troupe:"1" json:"sessions"`
}

// GateCall implements troupe.GateCall.
func (interruptedList) GateCall() {}

var interruptedMethod = &troupe.Method[interruptedList, struct{}]{
	MethodInfo: troupe.MethodInfo{Name: "Interrupted", Number: 6},
	Invoke: func(_ context.Context, self any, list *interruptedList, _ *struct{}) error {
		c, ok := troupe.Service[*Cluster](self.(*receiverActor))
		if !ok {
			return errNotJoined
		}
		g := c.local()
		if g == nil || !g.interrupted.add(list.Sessions...) {
			return ErrStopped
		}
		return nil
	},
}

// close returns the sessions, and makes add fail.
func (l *interruptions) close() (sessions []interruptedSession) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range l.players {
		sessions = append(sessions, a.interruptedSession)
	}
	l.players, l.closed = nil, true
	return sessions
}

// noteLoad records an attempt to load the stored list, and the sessions that it has taken from the database.
func (l *interruptions) noteLoad(succeeded bool, stored []interruptedSession) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range stored {
		if _, returned := l.returned[s.Player]; !returned {
			l.addLocked(s)
		}
	}
	l.loaded, l.retry = succeeded, time.Now().Add(loadRetry)
	if succeeded {
		l.returned = nil
	}
}

// handOverInterrupted passes the list of a stopped gate on. Without another gate and without a database, only
// the actors that survive the stop get Closed, from their own checks.
func (g *Gate) handOverInterrupted(ctx context.Context) {
	c, sessions := g.cluster(), g.interrupted.close()
	if len(sessions) == 0 || c.node.Health().State != "running" {
		return
	}
	sessions = g.sendInterrupted(ctx, c, sessions)
	db, hasDB := troupe.Service[*orm.DB](c.node)
	if len(sessions) == 0 || !hasDB {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if err := storeInterrupted(ctx, db, sessions); err != nil {
		g.log.Warn("gate: failed to store the interrupted sessions; players who do not return get no Closed event",
			"sessions", len(sessions), "error", err)
	}
}

// sendInterrupted passes sessions to another gate, and returns those that no gate has taken.
func (g *Gate) sendInterrupted(ctx context.Context, c *Cluster, sessions []interruptedSession) []interruptedSession {
	other, ok := g.cfg.Peers.Elsewhere()
	if !ok || g.leaseLow() { // the node needs the rest of its lease to save its actors
		return sessions
	}
	for part := range slices.Chunk(sessions, handOverSessions) {
		request, cancel := context.WithTimeout(ctx, answerTimeout)
		_, err := troupe.Invoke(request, c.receiverOf(other.Name), interruptedMethod, interruptedList{part})
		cancel()
		if err != nil {
			g.log.Debug("gate: failed to pass the interrupted sessions on", "to", other.Name, "error", err)
			break
		}
		sessions = sessions[len(part):]
	}
	return sessions
}

// loadInterrupted takes the stored list over, and deletes it.
func (g *Gate) loadInterrupted(c *Cluster) {
	db, hasDB := troupe.Service[*orm.DB](c.node)
	if !hasDB {
		g.interrupted.noteLoad(true, nil)
		return
	}
	ctx, cancel := context.WithTimeout(g.ctx, identity.RequestTimeout)
	defer cancel()
	var stored []byte
	deleted, err := swapInterrupted(ctx, db, nil, func(data []byte) bool {
		stored = data
		return data != nil
	})
	if err != nil && g.ctx.Err() == nil {
		g.log.Debug("gate: failed to load the interrupted sessions", "error", err)
	}
	succeeded := err == nil && (deleted || stored == nil)
	if !deleted && err == nil { // another gate has interfered. After an error, the row may have been deleted
		stored = nil
	}
	g.interrupted.noteLoad(succeeded, decodeInterrupted(stored))
}

// storeInterrupted adds sessions to the stored list.
func storeInterrupted(ctx context.Context, db *orm.DB, sessions []interruptedSession) error {
	var expected []byte // the row is empty, unless another gate has stopped before
	for ctx.Err() == nil {
		list := interruptedList{slices.Concat(sessions, decodeInterrupted(expected))}
		omitted := max(0, len(list.Sessions)-maxStoredSessions)
		list.Sessions = list.Sessions[:len(list.Sessions)-omitted]
		data, err := json.Marshal(list)
		if err != nil {
			return err
		}
		saved, err := swapInterrupted(ctx, db, data, func(stored []byte) bool {
			unchanged := slices.Equal(stored, expected)
			expected = stored
			return unchanged
		})
		switch {
		case saved && omitted > 0:
			return fmt.Errorf("%d sessions exceed the limit of %d", omitted, maxStoredSessions)
		case saved:
			return nil
		case err != nil:
			return err
		}
	}
	return ctx.Err()
}

// swapInterrupted writes the row if mayReplace accepts its content and no other gate interferes.
func swapInterrupted(ctx context.Context, db *orm.DB, data []byte, mayReplace func(stored []byte) bool) (saved bool, err error) {
	table := &orm.Table{Name: identity.Table, Extract: func(int, []byte) ([]any, error) { return nil, nil }}
	return private.Of(db).SwapRow(ctx, table, private.UnownedRow{
		Key: interruptedKey, Data: data,
		MayReplace: func(stored []byte) (bool, error) { return mayReplace(stored), nil },
	})
}

// decodeInterrupted returns no sessions for a row that is empty or damaged, so that such a row is replaced.
func decodeInterrupted(data []byte) []interruptedSession {
	var list interruptedList
	if json.Unmarshal(data, &list) != nil {
		return nil
	}
	return list.Sessions
}

// SPDX-License-Identifier: MIT

package room

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

func TestKeptEventsLoseTheOldestFirst(t *testing.T) {
	const each = maxKeptEventBytes / 4
	q := eventQueue{record: new(record), returnBy: time.Now().Add(time.Hour)}
	for event := range int32(6) {
		q.kept = append(q.kept, emittedEvent{event: event, push: make([]byte, each-keptEventOverhead), at: q.returnBy})
		q.keptBytes += each
	}
	var missed []int32
	for _, e := range q.missedBy(troupe.ID("player", 1)) {
		missed = append(missed, e.event)
	}
	require.Equal(t, []int32{2, 3, 4, 5}, missed)
}

func TestUndeliveredResultsCloseARoom(t *testing.T) {
	var r roomCore
	d, ann := &r.record.Data, troupe.ID("player", 1)
	for range maxOwedToOne {
		require.False(t, d.owesTooMuch(ann))
		d.Owed = append(d.Owed, member{Player: ann})
	}
	require.True(t, d.owesTooMuch(ann))
	require.False(t, d.owesTooMuch(troupe.ID("player", 2)))
	r.rules.MaxPlayers = 4
	require.Equal(t, 4, r.freeSeats())
	d.Owed = make([]member, maxOwed)
	require.Zero(t, r.freeSeats())
}

func TestSeatKeepsItsLastSessions(t *testing.T) {
	var r record
	for session := range uint64(maxSessions + 1) {
		r.noteSession(0, session+1)
	}
	require.Len(t, r.Sessions[0], maxSessions)
	require.True(t, r.isReplaced(0, 2))
	require.False(t, r.isReplaced(0, maxSessions+1))
}

func TestFurtherModesShareAnAccount(t *testing.T) {
	var list accounts
	for mode := range maxAccounts + 10 {
		list.add(account{Kind: "table", Mode: fmt.Sprint(mode)})
	}
	require.Len(t, list, maxAccounts+1)
	require.Equal(t, otherModes, list[maxAccounts].Mode)
}

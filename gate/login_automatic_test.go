// SPDX-License-Identifier: MIT

package gate

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

func TestAutomaticLoginYields(t *testing.T) {
	const then, now = 1_000_000, 2_000_000
	for name, row := range map[string]struct {
		contact int64
		other   Identity
		want    bool
	}{
		"a login by the player":            {0, Identity{Device: "phone", Opened: now}, false},
		"its own session":                  {then, Identity{Device: "laptop", Opened: then}, false},
		"its own session, before any pong": {frame.ContactUnknown, Identity{Device: "laptop", Opened: then}, false},
		"its own session at an older gate": {then, Identity{Device: "laptop"}, false},
		"its own earlier attempt":          {then, Identity{Device: "laptop", Opened: now - 1, LastContact: then}, false},
		"an older session":                 {then, Identity{Device: "phone", Opened: then - 1}, false},
		"a newer session":                  {then, Identity{Device: "phone", Opened: then}, true},
		"a newer one of the same device":   {then, Identity{Device: "laptop", Opened: then + 1}, true},
		"another device, before any pong":  {frame.ContactUnknown, Identity{Device: "phone", Opened: then}, true},
		"another device at an older gate":  {then, Identity{Device: "phone"}, true},
		"a device that was in use later":   {now - 9, Identity{Device: "phone", Opened: now - 1, LastContact: now - 5}, true},
		"a device that has just woken up":  {now - 9, Identity{Device: "phone", Opened: now - 1, LastContact: then}, false},
		"both have slept":                  {then, Identity{Device: "phone", Opened: now - 1, LastContact: then - 1}, true},
	} {
		who := Identity{Device: "laptop", Opened: now, LastContact: row.contact}
		require.Equal(t, row.want, who.yieldsTo(&row.other), name)
	}
	for seq, want := range map[uint64]int64{0: 0, 1: 1, 77: 1, 1 << 40: 1 << 40, math.MaxUint64: math.MaxInt64} {
		require.Equal(t, want, lastContact(frame.Hello{LastSeq: seq}))
	}
}

// TestPresenceAndAutomaticLogins: the laptop's token is the newer one, and its gate has not found the phone.
func TestPresenceAndAutomaticLogins(t *testing.T) {
	node, g, addr := startNode(t, "n1", nil)
	dialClient(t, addr, player7, nil)
	phone := SessionEvent{Session: g.List()[0].Session, Identity: Identity{Device: "phone", Issued: 10, Opened: 100}}
	laptop := SessionEvent{Session: SessionRef{Gate: "n1", ID: 1}, Identity: Identity{Device: "laptop", Issued: 20, Opened: 200, LastContact: 50}}
	skewed := laptop
	skewed.Identity.LastContact = 150
	undated, older := phone, SessionEvent{Session: laptop.Session, Identity: Identity{Device: "laptop", Opened: 50}}
	undated.Identity.Issued = 0
	for name, row := range map[string]struct {
		first, second SessionEvent
		change        Change
		want          error
	}{
		"the phone logs in first":      {phone, laptop, Opened, errReplaced},
		"the laptop's gate is ahead":   {phone, skewed, Opened, errReplaced},
		"the laptop logs in first":     {laptop, phone, Opened, nil},
		"the phone is heard of later":  {laptop, phone, Alive, nil},
		"the same with undated tokens": {older, undated, Alive, nil},
	} {
		var p Presence
		row.first.Change, row.second.Change = Opened, row.change
		require.NoError(t, p.Handle(node, row.first), name)
		require.Equal(t, row.want, p.Handle(node, row.second), name)
		require.Equal(t, phone.Session, p.Session(), name)
	}
}

// TestRestoredSessionYieldsToConfirmedOne: an actor takes a session from its document, and then a gate
// confirms another session. The document may have the older or the newer of the two.
func TestRestoredSessionYieldsToConfirmedOne(t *testing.T) {
	node, g, addr := startNode(t, "n1", nil)
	dialClient(t, addr, player7, nil)
	restored := SessionEvent{Change: Alive, Session: SessionRef{Gate: "n1", ID: 1}}
	confirmed := SessionEvent{Change: Alive, Session: g.List()[0].Session, Identity: Identity{Issued: 20, Opened: 200}}
	var p Presence
	require.NoError(t, p.Handle(node, restored))
	require.NoError(t, p.Handle(node, confirmed))
	require.Equal(t, confirmed.Session, p.Session())

	restored.Identity = Identity{Issued: 30, Opened: 300} // its gate confirms it too, as the newer login
	require.NoError(t, p.Handle(node, restored))
	require.Equal(t, restored.Session, p.Session())
}

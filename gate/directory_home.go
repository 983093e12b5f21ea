// SPDX-License-Identifier: MIT

// A node's part of the session directory; see directory.go.

package gate

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
)

var errOtherHome = errors.New("gate: the request is for another lease of this node")

// homeArgs changes and reads a homeTable. Nodes are named by their Member.Session.
type homeArgs struct {
	Home   uint64         `troupe:"1"`
	Gate   uint64         `troupe:"2"` // of Add and Remove
	Add    []listedPlayer `troupe:"3"`
	Remove []listedPlayer `troupe:"4"`
	Query  troupe.Ref     `troupe:"5"`
}

// GateCall implements troupe.GateCall.
func (homeArgs) GateCall() {}

type listedPlayer struct {
	Player troupe.Ref `troupe:"1"`
	// Serial orders the listings of one gate, so that a delayed removal leaves a newer listing in place.
	Serial uint64 `troupe:"2"`
}

type homeReply struct {
	Gates []uint64 `troupe:"1"` // that have listed homeArgs.Query
}

var homeMethod = &troupe.Method[homeArgs, homeReply]{
	Name: "Directory", Number: 11,
	Invoke: func(_ context.Context, self any, args *homeArgs, reply *homeReply) (err error) {
		*reply, err = self.(*receiverActor).cluster.home.apply(args)
		if len(args.Remove) > 0 {
			return nil // a one-way message, and the table of another lease is already gone
		}
		return err
	},
}

// A homeTable has the gates of the players whose home this node is. The zero value refuses all requests.
type homeTable struct {
	mu      sync.Mutex
	lease   uint64
	players map[troupe.Ref][]homeEntry
}

type homeEntry struct{ gate, serial uint64 }

// setLease empties the table if the node has a new lease, or none.
func (t *homeTable) setLease(lease uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lease != lease {
		t.lease, t.players = lease, make(map[troupe.Ref][]homeEntry)
	}
}

func (t *homeTable) apply(args *homeArgs) (reply homeReply, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lease == 0 || args.Home != t.lease {
		return reply, errOtherHome
	}
	for _, p := range args.Remove {
		t.deleteLocked(p.Player, func(e homeEntry) bool { return e.gate == args.Gate && e.serial <= p.Serial })
	}
	for _, p := range args.Add {
		entries := t.players[p.Player]
		if i := slices.IndexFunc(entries, func(e homeEntry) bool { return e.gate == args.Gate }); i >= 0 {
			entries[i].serial = max(entries[i].serial, p.Serial)
		} else {
			t.players[p.Player] = append(entries, homeEntry{args.Gate, p.Serial})
		}
	}
	for _, e := range t.players[args.Query] {
		reply.Gates = append(reply.Gates, e.gate)
	}
	return reply, nil
}

func (t *homeTable) deleteLocked(player troupe.Ref, match func(homeEntry) bool) {
	if rest := slices.DeleteFunc(t.players[player], match); len(rest) > 0 {
		t.players[player] = rest
	} else {
		delete(t.players, player)
	}
}

// dropDeparted removes the entries of the gates that have left, after the given lease has ended. A lease above
// all known leases belongs to a member that this node has not seen yet.
func (t *homeTable) dropDeparted(ended uint64, members map[uint64]string) {
	newest := ended
	for lease := range members {
		newest = max(newest, lease)
	}
	departed := func(e homeEntry) bool { return e.gate <= newest && members[e.gate] == "" }
	t.mu.Lock()
	defer t.mu.Unlock()
	for player, entries := range t.players {
		if slices.ContainsFunc(entries, departed) {
			t.deleteLocked(player, departed)
		}
	}
}

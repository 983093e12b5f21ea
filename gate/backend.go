// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"math/rand/v2"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Identity is who a session belongs to. It comes from the auth hook or a
// resume token, never from a later frame.
type Identity struct {
	// Player is the actor that requests without a route go to.
	Player troupe.Ref
	// Device is what the client's hello said, at most 64 bytes. Resume tokens are bound to it,
	// and a login is never refused as a duplicate of a session of the same device.
	Device string
	// Level is the caller's rank, for methods marked //troupe:level and Config.Authorize.
	Level int32
	// Issued is the login token's Claims.Issued. A login that was held up on its way does not
	// end the session of one that was begun after it and opened less than 2 s ago. 0: the
	// login that arrives last wins.
	Issued int64
	// ListEdits is true for a client of protocol version 2, which applies removals from
	// synchronized lists and insertions into them. The gate sets it from the hello.
	ListEdits bool
}

// version returns the protocol version of the session.
func (i *Identity) version() uint64 {
	if i.ListEdits {
		return frame.VersionListEdits
	}
	return frame.Version
}

// SessionRef names a session in the cluster. It is a plain value that can be
// stored and sent in messages; push through it from any node.
type SessionRef struct {
	// Gate is the name of the gate that has the session.
	Gate string `troupe:"1"`
	// ID is the session's number: random, unique in the cluster, the same
	// after the session moves to another gate.
	ID uint64 `troupe:"2"`
}

// IsZero reports whether s names no session.
func (s SessionRef) IsZero() bool { return s == SessionRef{} }

// Change says what happened to a session.
type Change int32

// The changes, in order of life. Online and Offline may repeat.
const (
	// Opened: a player logged in. The only change that a Backend may refuse.
	Opened Change = 1
	// Moved: the session is now at another gate, with the same number.
	Moved Change = 2
	// Online: the client is connected again.
	Online Change = 3
	// Offline: the connection was lost; the session waits for a resume.
	Offline Change = 4
	// Alive repeats the session's place every Config.AnnounceEvery, for
	// players' actors that were activated again elsewhere.
	Alive Change = 5
	// Closed: the session is gone. Also after an Opened that failed, except with
	// ErrDuplicate: the actor may have taken note of the session all the same.
	Closed Change = 6
	// Settled: what the player's actor pushed by way of the session's former
	// gate has arrived at the present one; see Presence.
	Settled Change = 7
	// Missed: the client has lost pushes, because it read too slowly, and reads again. It
	// was told so; see Presence.Missed.
	Missed Change = 8
	// Skipped: the client needs synchronized state again. It read too slowly and lost volatile
	// pushes, or a room or zone that it may have been watching has moved, restarted or crashed.
	Skipped Change = 9
)

// SessionEvent tells the cluster about a session.
type SessionEvent struct {
	Change   Change
	Session  SessionRef
	Identity Identity
	// Reason is set for Offline and Closed, for logs.
	Reason string
}

// GateCall implements troupe.GateCall: nodes that are only gates may send it.
func (SessionEvent) GateCall() {}

// Backend is what the gate needs of the cluster. NewNodeBackend makes one from
// a *troupe.Node; tests make their own.
//
// All methods may be called from many goroutines at once. A panic in one costs
// the request that caused it.
type Backend interface {
	// Describe returns what is known of a method, or false. The gate refuses
	// methods that are not AccessClient before Call sees them.
	Describe(kind string, method int32) (troupe.MethodInfo, bool)
	// Call runs the method for a client and returns the encoded reply. The
	// error may be a *StatusError. args belongs to the callee.
	Call(ctx context.Context, target troupe.Ref, method int32, args []byte) ([]byte, error)
	// Send is Call without a reply. It does not block.
	Send(target troupe.Ref, method int32, args []byte) error
	// SessionChanged tells the player's actor. For Opened an error refuses the
	// login (ErrDuplicate and *StatusError reach the client). For every other
	// change it must not block and the error is only logged.
	SessionChanged(ctx context.Context, e SessionEvent) error
}

// Peers reaches the other gates of the cluster. A nil Peers is a cluster of
// one gate.
type Peers interface {
	// Release asks the gate that holds a session to give it up; see
	// Gate.Release. ErrReload when that gate is gone or has no such session.
	Release(ctx context.Context, gate string, r ReleaseRequest) (SessionState, error)
	// Forward passes pushes on to the gate that the sessions moved to. It does
	// not block.
	Forward(gate string, ids []uint64, p Push) error
	// Elsewhere returns another gate with room, or false when there is none.
	Elsewhere() (Info, bool)
}

// Info describes a gate to those who hand out addresses.
type Info struct {
	Name string `troupe:"1" json:"name"`
	// TCP ("host:port") and WebSocket ("wss://host/path") are the addresses for
	// clients; empty when the gate does not listen there.
	TCP       string `troupe:"2" json:"tcp,omitempty"`
	WebSocket string `troupe:"3" json:"ws,omitempty"`
	// Sessions is the load.
	Sessions int32 `troupe:"4" json:"-"`
	// Draining gates get no new clients.
	Draining bool `troupe:"5" json:"-"`
	// Clock is the gate's time, in milliseconds since 1970: login tokens are good by it,
	// whatever the clock of the login server says. 0: not known.
	Clock int64 `troupe:"6" json:"-"`
}

// LeastLoaded returns the gate with the fewest sessions that is not draining
// and not named not. Ties go to the smaller name.
func LeastLoaded(gates []Info, not string) (best Info, ok bool) {
	for _, g := range gates {
		if g.Draining || g.Name == not {
			continue
		}
		fewer := g.Sessions < best.Sessions || g.Sessions == best.Sessions && g.Name < best.Name
		if !ok || fewer {
			best, ok = g, true
		}
	}
	return best, ok
}

// spread is LeastLoaded for many who ask before the gates can say how many have come, as after
// one has died: they are spread over the gates, most to those with the fewest sessions.
func spread(gates []Info, not string) (chosen Info, ok bool) {
	var open []Info
	sum := 0
	for _, g := range gates {
		if !g.Draining && g.Name != not {
			open = append(open, g)
			sum += int(g.Sessions)
		}
	}
	if len(open) == 0 {
		return chosen, false
	}
	full := sum/len(open)*11/10 + 10
	total := 0
	for _, g := range open {
		total += max(0, full-int(g.Sessions))
	}
	at := rand.N(total) // somebody is at or below the average
	for _, g := range open {
		if at -= max(0, full-int(g.Sessions)); at < 0 {
			return g, true
		}
	}
	return chosen, false
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

// Identity identifies the owner of a session. It comes from Config.Authenticate or from a
// resume token, never from a later frame.
type Identity struct {
	// Player is the actor that receives requests without a route.
	Player troupe.Ref
	// Device is the device name from the client's hello, at most 64 bytes. Resume tokens
	// are bound to it. A login is never refused as a duplicate of a session on the same
	// device.
	Device string
	// Level is the caller's rank, for methods marked //troupe:level and Config.Authorize.
	Level int32
	// Issued is Claims.Issued of the login token. A delayed login does not replace a
	// session that has a newer token and was opened less than 2 s ago. If Issued is 0, the
	// login that arrives last wins.
	Issued int64
	// ListEdits is true for a client of protocol version 2, 4 or 5, which applies removals from
	// synchronized lists and insertions into them. The gate sets it from the hello.
	ListEdits bool
	// Opened is the gate's time of the login, in Unix milliseconds. The gate sets it.
	Opened int64
	// LastContact is 0 unless the client has logged in again by itself, after it lost a session. It is
	// then the gate's time that the client received last, or 1 if it received none. Such a login does not
	// replace a session that the player has opened since. The gate sets it from the hello.
	LastContact int64
	// Grant names the credential of the login, so that Config.Verify can find out whether it was
	// revoked. It has at most 64 bytes, and the client can read it.
	// It is not serialized, so an actor on another node does not see it.
	Grant string `troupe:"-"`
}

// version returns the protocol version of one of the session's connections.
func (i *Identity) version(newest uint64) uint64 {
	switch mobile := newest >= frame.VersionMobile; {
	case i.ListEdits && mobile:
		return max(newest, frame.VersionBoth)
	case mobile:
		return frame.VersionMobile
	case i.ListEdits:
		return frame.VersionListEdits
	}
	return frame.Version
}

// SessionRef identifies a session in the cluster. It is a plain value that can be stored
// and sent in messages. Any node can push through it.
type SessionRef struct {
	// Gate is the name of the gate that has the session.
	Gate string `troupe:"1"`
	// ID is the session's number. It is random and unique in the cluster, and does not
	// change when the session moves to another gate.
	ID uint64 `troupe:"2"`
}

// IsZero reports whether s names no session.
func (s SessionRef) IsZero() bool { return s == SessionRef{} }

// Change is the type of a session event.
type Change int32

// The session changes. Online and Offline may repeat.
const (
	// Opened means that a player logged in. It is the only change that a Backend may
	// refuse.
	Opened Change = 1
	// Moved means that the session is now at another gate, with the same ID.
	Moved Change = 2
	// Online means that the client has reconnected.
	Online Change = 3
	// Offline means that the connection was lost. The session waits for a resume, unless it
	// was interrupted; see SessionEvent.Interrupted. The event has no Session if package matchmaking has
	// found no connection of the player at any gate.
	Offline Change = 4
	// Alive repeats the session's location every Timeouts.Announce, for player actors that
	// were activated again on another node.
	Alive Change = 5
	// Closed means that the event's session has ended. The player may have a newer one; see
	// Presence.Ended. Closed also follows an Opened that the game has refused, other than for
	// another session, because the actor may have recorded the session.
	Closed Change = 6
	// Settled means that the pushes that the player's actor sent through the session's
	// previous gate have arrived at the current gate; see Presence.
	Settled Change = 7
	// Missed means that the client may have lost pushes, and is reading. The client has
	// been notified; see Presence.Missed.
	Missed Change = 8
	// Skipped means that the client needs a new snapshot of synchronized state. Either the
	// client was slow and lost volatile pushes, or an actor whose state it may have been
	// watching has moved, restarted or crashed. The session continues, even if the Presence
	// of a newly activated actor does not know it yet.
	Skipped Change = 9
)

// SessionEvent notifies a player's actor of a change to its session.
type SessionEvent struct {
	Change   Change
	Session  SessionRef
	Identity Identity
	// Reason is set for Offline and Closed, for logs. In a cluster, Opened also has one, for Presence.
	Reason string
}

// Interrupted reports whether the server has ended the session, although the player has not left:
// the gate stops, as in a deploy, or a login or a move has failed because the server was unavailable.
// The client logs in again by itself.
//
// The Change of such an event is Offline. Closed follows only if the player has not logged in again
// after a minute in which the server could take logins.
func (e SessionEvent) Interrupted() bool {
	if e.Change == Closed {
		// A gate from New sends this event at its shutdown.
		return e.Reason == frame.ReasonShutdown.String()
	}
	return e.Change == Offline && strings.HasPrefix(e.Reason, interruptedPrefix)
}

// GateCall implements troupe.GateCall, so that nodes with only the gate role may send the
// event.
func (SessionEvent) GateCall() {}

// Backend is the gate's interface to actors. NewNodeBackend creates one from a
// *troupe.Node; tests may implement their own.
//
// All methods may be called concurrently. A panic fails only the request that caused it.
type Backend interface {
	// Describe returns the description of a method, or false if the method is unknown. The
	// gate refuses methods that are not AccessClient before it uses Call.
	Describe(kind string, method int32) (troupe.MethodInfo, bool)
	// Call runs the method for a client and returns the encoded reply. The
	// error may be a *StatusError. args belongs to the callee.
	Call(ctx context.Context, target troupe.Ref, method int32, args []byte) ([]byte, error)
	// Send is Call without a reply. It does not block.
	Send(target troupe.Ref, method int32, args []byte) error
	// SessionChanged notifies the player's actor. For Opened, an error refuses the login;
	// ErrDuplicate and *StatusError reach the client. For every other change it must not
	// block, and an error is only logged.
	SessionChanged(ctx context.Context, e SessionEvent) error
}

// Peers reaches the other gates of the cluster. A nil Peers is a cluster of
// one gate.
type Peers interface {
	// Release asks the gate that holds a session to hand it over; see Gate.Release. It
	// returns ErrReload if that gate is gone or has no such session.
	Release(ctx context.Context, gate string, r ReleaseRequest) (SessionState, error)
	// Forward passes pushes on to the gate that the sessions moved to. It does
	// not block.
	Forward(gate string, ids []uint64, p Push) error
	// Elsewhere returns another gate with free capacity, or false if there is none.
	Elsewhere() (Info, bool)
}

// Info describes a gate to login endpoints and to other gates.
type Info struct {
	Name string `troupe:"1" json:"name"`
	// TCP ("host:port") and WebSocket ("wss://host/path") are the addresses for
	// clients; empty when the gate does not listen there.
	TCP       string `troupe:"2" json:"tcp,omitempty"`
	WebSocket string `troupe:"3" json:"ws,omitempty"`
	// Sessions is the number of sessions, which measures the gate's load.
	Sessions int32 `troupe:"4" json:"-"`
	// Draining gates get no new clients.
	Draining bool `troupe:"5" json:"-"`
	// Clock is the gate's time in Unix milliseconds, or 0 if unknown. LoginHandler dates
	// tokens by this clock, not by the clock of the login server.
	Clock int64 `troupe:"6" json:"-"`
	// Unable reports that the gate's node is unable to serve; see troupe.Health.Unable.
	Unable bool `troupe:"7" json:"-"`
}

// LeastLoaded returns the gate with the fewest sessions. It skips draining gates and the
// gate whose name equals the argument not. Ties go to the smaller name.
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

// spread chooses a gate at random, and prefers gates with fewer sessions. It replaces LeastLoaded where many
// clients arrive before the session counts are updated, as after a gate's crash: they would all get one gate.
func spread(gates []Info, not string) (chosen Info, ok bool) {
	var open []Info
	sum := 0
	hasAddress := func(g Info) bool { return g.TCP != "" || g.WebSocket != "" }
	needsAddress := slices.ContainsFunc(gates, hasAddress) // a gate without one serves only Attach
	for _, g := range gates {
		isReachable := hasAddress(g) || !needsAddress
		if isReachable && !g.Draining && g.Name != not {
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
	at := rand.N(total) // total is positive, because some gate is at or below the average
	for _, g := range open {
		if at -= max(0, full-int(g.Sessions)); at < 0 {
			return g, true
		}
	}
	return chosen, false
}

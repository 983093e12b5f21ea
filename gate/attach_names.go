// SPDX-License-Identifier: MIT

// The names of the requests of attached clients, for metrics, traces and taps.
//
// Only the player's handler Frame knows its Router. At its first request, the Router therefore registers its types with
// the node, and sends their names to the session's gate. A route from a client is never a name, because a client could
// then create any number of time series.

package gate

import (
	"cmp"
	"context"
	"hash/crc64"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/show"
)

// A messageType describes the requests of one route.
type messageType struct {
	ID    uint32 `troupe:"1"`
	Route string `troupe:"2"`
	Name  string `troupe:"3"`
}

// messageTypes are those of one Router.
type messageTypes struct {
	list     []messageType
	decoders []func(body []byte) any // in the same order
	checksum uint64                  // of list
}

func (t *messageTypes) add(key routeKey, route *routeInfo, codec Codec) {
	name := route.name(key)
	t.list = append(t.list, messageType{key.id, key.route, name})
	t.checksum = crc64.Update(t.checksum, crc64.MakeTable(crc64.ISO), []byte(key.String()+name))
	t.decoders = append(t.decoders, func(body []byte) any {
		request, _ := route.decode(codec, body) // nil for a malformed body
		return request
	})
}

// A typeTable has the types that a node knows. Any goroutine may use it.
type typeTable struct {
	known atomic.Pointer[map[typeKey]knownType] // copied on write, under mu

	mu sync.Mutex
	// announced has the Member.Session of each gate that has received the types of a router.
	announced map[announcedTypes]uint64
}

var _ show.Frames = (*typeTable)(nil)

type typeKey struct {
	kind string
	routeKey
}

type knownType struct {
	name   string
	decode func(body []byte) any // nil if the router has run only on other nodes
}

type announcedTypes struct {
	gate, kind string
	checksum   uint64
}

// add records types. decoders may be nil.
func (t *typeTable) add(kind string, types []messageType, decoders []func([]byte) any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	next := make(map[typeKey]knownType)
	if known := t.known.Load(); known != nil {
		maps.Copy(next, *known)
	}
	for i, m := range types {
		key := typeKey{kind, routeKey{m.ID, m.Route}}
		if decoders != nil {
			next[key] = knownType{m.Name, decoders[i]}
		} else if next[key].decode == nil {
			next[key] = knownType{name: m.Name}
		}
	}
	t.known.Store(&next)
}

func (t *typeTable) find(kind string, f *Frame) knownType {
	known := t.known.Load()
	if known == nil {
		return knownType{}
	}
	return (*known)[typeKey{kind, f.key()}]
}

// Name implements show.Frames.
func (t *typeTable) Name(kind string, frame any) string {
	f, ok := frame.(Frame)
	if !ok {
		return ""
	}
	return t.find(kind, &f).name
}

// Message implements show.Frames.
func (t *typeTable) Message(kind string, frame any) any {
	f, _ := frame.(Frame)
	if decode := t.find(kind, &f).decode; decode != nil {
		return decode(f.Body)
	}
	return nil
}

// begin reports whether the types still have to be announced to a gate, and records that they have been.
func (t *typeTable) begin(to announcedTypes, memberSession uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.announced == nil {
		t.announced = make(map[announcedTypes]uint64)
	}
	last, isKnown := t.announced[to]
	t.announced[to] = memberSession
	return !isKnown || last != memberSession
}

func (t *typeTable) forget(to announcedTypes) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.announced, to)
}

// announceTypes makes the types of a player's router known to its node and to a gate. Once for each gate of another node,
// it waits up to answerTimeout.
func announceTypes(player troupe.Caller, gate string, types *messageTypes) {
	c, joined := troupe.Service[*Cluster](player)
	actor := private.ActorOf(player)
	if !joined || actor == nil {
		return
	}
	to := announcedTypes{gate, actor.Ref().Kind, types.checksum}
	memberSession, _ := c.memberSession(gate)
	if !c.types.begin(to, memberSession) {
		return
	}
	c.types.add(to.kind, types.list, types.decoders)
	if gate == c.node.Name() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	_, err := troupe.Invoke(ctx, c.receiverOf(gate), typesMethod, typesArgs{to.kind, types.list})
	if err != nil && !hasNotJoined(err) {
		c.types.forget(to) // the next session tries again
	}
}

type typesArgs struct {
	Kind  string        `troupe:"1"`
	Types []messageType `troupe:"2"`
}

var typesMethod = &troupe.Method[typesArgs, struct{}]{
	Name: "Types", Number: 14,
	Invoke: func(_ context.Context, self any, args *typesArgs, _ *struct{}) error {
		if c, ok := troupe.Service[*Cluster](self.(troupe.Caller)); ok {
			c.types.add(args.Kind, args.Types, nil)
		}
		return nil
	},
}

// nameOf returns the name of a request of an attached session, or that of the handler Frame if it is unknown.
func (s *session) nameOf(f *Frame) string {
	target := s.attached.target
	types, isJoined := target.names.(*typeTable)
	if !isJoined {
		return target.info.Name
	}
	return cmp.Or(types.find(s.who.Player.Kind, f).name, target.info.Name)
}

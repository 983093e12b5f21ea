// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/wire"
	"google.golang.org/protobuf/proto"
)

// A Router passes the frames of attached clients to typed handlers of the player P and its modules; see Gate.Attach.
// It is immutable, and serves all players:
//
//	var router = gate.NewRouter(ids,
//		gate.Handle((*Player).walk),
//		gate.HandleModule(func(p *Player) *bag.Bag { return &p.bag }, gate.HandleAtomic((*bag.Bag).Buy)),
//	)
//
//	func (p *Player) Frame(ctx context.Context, f gate.Frame) error {
//		return router.Dispatch(ctx, p, &p.client, f)
//	}
//
// The player's handler must be named Frame, and must not be marked //troupe:client or //troupe:atomic. The player
// also needs the handler Session; see SessionMethod.
type Router[P troupe.Caller] struct {
	ids    MessageIDs
	routes map[uint32]messageRoute[P]
}

// A Handler handles one or more types of message with a player or a module of type M.
type Handler[M any] struct{ routes []messageRoute[M] }

type messageRoute[M any] struct {
	newRequest func() proto.Message
	handle     func(ctx context.Context, owner M, request proto.Message) (reply proto.Message, err error)
	atomic     bool
}

// Handle returns the Handler for requests of type Q. handler is usually a method expression, such as (*Player).walk.
// It runs on the player's turn. Its reply follows the messages that it has pushed, and a nil reply sends nothing.
// R may be proto.Message. An error reaches the client instead of the reply; see Framing.Failed.
func Handle[M, T any, Q interface {
	*T
	proto.Message
}, R proto.Message](handler func(M, context.Context, Q) (R, error)) Handler[M] {
	return Handler[M]{[]messageRoute[M]{{
		newRequest: func() proto.Message { return Q(new(T)) },
		handle: func(ctx context.Context, owner M, request proto.Message) (proto.Message, error) {
			return handler(owner, ctx, request.(Q))
		},
	}}}
}

// HandleAtomic is Handle for an all-or-nothing handler: all of its changes to the player's documents are saved, or
// none; see troupe.RunAtomic. Its reply and the messages of MessageIDs.Push leave only after the commit.
func HandleAtomic[M, T any, Q interface {
	*T
	proto.Message
}, R proto.Message](handler func(M, context.Context, Q) (R, error)) Handler[M] {
	h := Handle(handler)
	h.routes[0].atomic = true
	return h
}

// HandleModule returns the handlers of a module M as a Handler of its owner P. module returns the owner's module,
// usually the address of a field.
func HandleModule[P, M any](module func(P) M, handlers ...Handler[M]) Handler[P] {
	var all Handler[P]
	for _, h := range handlers {
		for _, inner := range h.routes {
			handle := func(ctx context.Context, owner P, request proto.Message) (proto.Message, error) {
				return inner.handle(ctx, module(owner), request)
			}
			all.routes = append(all.routes, messageRoute[P]{inner.newRequest, handle, inner.atomic})
		}
	}
	return all
}

// NewRouter returns a Router, usually for a package variable. It panics if the request of a handler has no ID, or
// if two handlers have the same ID.
func NewRouter[P troupe.Caller](ids MessageIDs, handlers ...Handler[P]) *Router[P] {
	r := &Router[P]{ids: ids, routes: make(map[uint32]messageRoute[P])}
	for _, h := range handlers {
		for _, route := range h.routes {
			request := route.newRequest()
			id, ok := ids(request)
			if !ok {
				panic(fmt.Sprintf("gate: NewRouter: message %T has no ID", request))
			}
			if other, taken := r.routes[id]; taken {
				panic(fmt.Sprintf("gate: NewRouter: ID %d has two handlers, for %T and %T", id, other.newRequest(), request))
			}
			r.routes[id] = route
		}
	}
	return r
}

// maxRequestDepth is the deepest request that a handler can store, or pass on as an argument of a message.
const maxRequestDepth = wire.MaxDepth - 1

var errOtherSession = &troupe.UserError{Code: otherSessionCode, Text: "gate: the frame is not from the session of the Presence; the handler Session must call Presence.Handle"}

// Dispatch runs the handler of a frame and pushes its reply. client is the player's Presence. Return the error
// unchanged from the handler Frame, because the gate acts on it. A frame of a replaced session reaches no handler.
// An unknown ID, a malformed body or one with more than 63 levels of messages ends the connection.
func (r *Router[P]) Dispatch(ctx context.Context, player P, client *Presence, f Frame) error {
	isCurrent := client.hasSession() && client.session.ID == f.Session && client.certainty != verifying
	if !isCurrent {
		return errOtherSession
	}
	route, known := r.routes[f.ID]
	if !known {
		return &troupe.UserError{Code: badMessageCode, Text: fmt.Sprintf("unknown message ID %d", f.ID)}
	}
	request := route.newRequest()
	if err := (proto.UnmarshalOptions{RecursionLimit: maxRequestDepth}).Unmarshal(f.Body, request); err != nil {
		return &troupe.UserError{Code: badMessageCode, Text: fmt.Sprintf("malformed body of message %d (%s): %v", f.ID, proto.MessageName(request), err)}
	}
	var response envelope
	run := func(ctx context.Context) error {
		reply, err := route.handle(ctx, player, request)
		hasReply := err == nil && reply != nil && reply.ProtoReflect().IsValid()
		if !hasReply {
			return err
		}
		encoded, err := r.ids.Encode(reply)
		if err != nil && route.atomic { // the error rolls the handler back
			return fmt.Errorf("%w: %w", troupe.ErrNotCommitted, err)
		}
		response = encoded.Data
		return err
	}
	var err error
	if route.atomic {
		err = runHolding(ctx, player, run)
	} else {
		err = run(ctx)
	}
	if err == nil && response != nil {
		err = sendReply(player, client, f, response)
	}
	if err == nil {
		return nil
	}
	return reportFailure(player, client, f, route.atomic, err)
}

func sendReply(player troupe.Caller, client *Presence, f Frame, reply envelope) error {
	if client.session.ID != f.Session { // a reentrant player can have a new session
		return nil
	}
	reply.setRequest(f.Number)
	return sendEnvelope(player, client, reply)
}

// reportFailure pushes the failure of a handler, so that it follows the handler's messages. It returns the error for the gate.
func reportFailure(player troupe.Caller, client *Presence, f Frame, isAtomic bool, err error) error {
	status := handlerStatus(err)
	if c, joined := troupe.Service[*Cluster](player); joined && status == errInDoubt {
		c.failures.Log(c.node.Logger(), slog.LevelWarn, fmt.Sprint(f.ID), "gate: request failed",
			"player", private.ActorOf(player).Ref(), "message", f.ID, "error", quote(err.Error()))
	}
	if status == errInDoubt && isAtomic && errors.Is(err, troupe.ErrNotCommitted) {
		status = errNotDone
	}
	if client.session.ID != f.Session || sendEnvelope(player, client, failureEnvelope(f, status)) != nil {
		return err
	}
	return &troupe.UserError{Code: reportedCode, Text: status.Text}
}

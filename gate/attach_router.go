// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe"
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
	ids    MessageIDs // nil: a reply has the route of its request
	codec  Codec
	routes map[routeKey]messageRoute[P]
	types  *messageTypes
}

// A Handler handles one or more types of message with a player or a module of type M.
type Handler[M any] struct{ routes []messageRoute[M] }

type messageRoute[M any] struct {
	routeInfo
	handle func(ctx context.Context, owner M, request any) (reply any, err error)
}

type routeInfo struct {
	route      any // of HandleRoute
	byType     bool
	newRequest func() any
	replyType  reflect.Type
	atomic     bool
	// hasAnyDepth reports whether the requests must be measured. It is a function because it reads the
	// descriptors of protobuf messages, which may not exist yet when a package variable is initialized.
	hasAnyDepth func() bool
	checkFloats floatCheck // set by newRouter
}

func newHandler[M, T, R any](info routeInfo, handler func(M, context.Context, *T) (R, error)) Handler[M] {
	info.newRequest, info.replyType = func() any { return new(T) }, reflect.TypeFor[R]()
	info.hasAnyDepth = lazyHasAnyDepth(reflect.TypeFor[T]())
	handle := func(ctx context.Context, owner M, request any) (any, error) { return handler(owner, ctx, request.(*T)) }
	return Handler[M]{[]messageRoute[M]{{info, handle}}}
}

// Handle returns the Handler for requests of type Q. handler is usually a method expression, such as (*Player).walk.
// It runs on the player's turn. Its reply follows the messages that it has pushed, and a nil reply sends nothing.
// R may be proto.Message. An error reaches the client instead of the reply; see Framing.Failed.
func Handle[M, T any, Q interface {
	*T
	proto.Message
}, R proto.Message](handler func(M, context.Context, Q) (R, error)) Handler[M] {
	return newHandler(routeInfo{byType: true}, func(owner M, ctx context.Context, request *T) (R, error) { return handler(owner, ctx, request) })
}

// HandleAtomic is Handle for an all-or-nothing handler: all of its changes to the player's documents are saved, or
// none; see troupe.RunAtomic. Its reply and the messages of MessageIDs.Push leave only after the commit.
// A player cannot take a seat in a room in such a handler. Join with Handle, and charge the stake in room.Options.Enter.
func HandleAtomic[M, T any, Q interface {
	*T
	proto.Message
}, R proto.Message](handler func(M, context.Context, Q) (R, error)) Handler[M] {
	h := Handle(handler)
	h.routes[0].atomic = true
	return h
}

// HandleRoute is Handle for the requests of a route, which is a string or an integer; see Codec. Several routes
// can share a type. A reply is nil if it is a nil pointer or interface.
func HandleRoute[M, Q, R any](route any, handler func(M, context.Context, *Q) (R, error)) Handler[M] {
	return newHandler(routeInfo{route: route}, handler)
}

// HandleRouteAtomic is HandleRoute for an all-or-nothing handler; see HandleAtomic.
func HandleRouteAtomic[M, Q, R any](route any, handler func(M, context.Context, *Q) (R, error)) Handler[M] {
	return newHandler(routeInfo{route: route, atomic: true}, handler)
}

// HandleModule returns the handlers of a module M as a Handler of its owner P. module returns the owner's module,
// usually the address of a field.
func HandleModule[P, M any](module func(P) M, handlers ...Handler[M]) Handler[P] {
	var all Handler[P]
	for _, h := range handlers {
		for _, inner := range h.routes {
			handle := func(ctx context.Context, owner P, request any) (any, error) {
				return inner.handle(ctx, module(owner), request)
			}
			all.routes = append(all.routes, messageRoute[P]{inner.routeInfo, handle})
		}
	}
	return all
}

// NewRouter returns a Router for protobuf messages whose types determine their IDs, usually for a package variable.
// It panics if two handlers have the same ID, or if the type of a request or a reply has no ID. A handler that never
// replies can return proto.Message or *emptypb.Empty.
func NewRouter[P troupe.Caller](ids MessageIDs, handlers ...Handler[P]) *Router[P] {
	return newRouter(ids, Protobuf, handlers)
}

// NewCodecRouter returns a Router for the handlers of HandleRoute, usually for a package variable. A reply has the
// route of its request. NewCodecRouter panics if a route is invalid or has two handlers.
func NewCodecRouter[P troupe.Caller](codec Codec, handlers ...Handler[P]) *Router[P] {
	if codec.Marshal == nil || codec.Unmarshal == nil {
		panic("gate: NewCodecRouter: the Codec needs Marshal and Unmarshal")
	}
	return newRouter(nil, codec, handlers)
}

func newRouter[P troupe.Caller](ids MessageIDs, codec Codec, handlers []Handler[P]) *Router[P] {
	r := &Router[P]{ids: ids, codec: codec, routes: make(map[routeKey]messageRoute[P]), types: new(messageTypes)}
	for _, h := range handlers {
		for _, route := range h.routes {
			key, err := route.check(ids, codec)
			if other, taken := r.routes[key]; taken && err == nil {
				err = fmt.Errorf("route %v already has a handler, for %T", key, other.newRequest())
			}
			if err != nil {
				panic(fmt.Sprintf("gate: router: the handler for %T: %v", route.newRequest(), err))
			}
			route.checkFloats = floatCheckOf(reflect.TypeOf(route.newRequest()).Elem(), codec)
			r.routes[key] = route
			r.types.add(key, &route.routeInfo, codec)
		}
	}
	return r
}

// check returns the route's key, or the reason why it does not suit a router.
func (r *routeInfo) check(ids MessageIDs, codec Codec) (routeKey, error) {
	request, isProtobuf := r.newRequest().(proto.Message)
	reply, repliesProtobuf := reflect.Zero(r.replyType).Interface().(proto.Message)
	mayReplyProtobuf := repliesProtobuf || r.replyType.Kind() == reflect.Interface
	switch {
	case codec.needsProtobuf && (!isProtobuf || !mayReplyProtobuf):
		return routeKey{}, errors.New("its request and its reply must be protobuf messages")
	case ids != nil && repliesProtobuf && lacksID(ids, reply):
		return routeKey{}, fmt.Errorf("its reply %T has no ID", reply)
	case !r.byType:
		return keyOfRoute(r.route)
	case ids == nil:
		return routeKey{}, errors.New("it has no route; use HandleRoute, or NewRouter with MessageIDs")
	}
	id, ok := ids(request)
	if !ok {
		return routeKey{}, errors.New("the message has no ID")
	}
	return routeKey{id: id}, nil
}

// lacksID reports whether no reply of the type of m can be sent. The ID of a message with a oneof may depend on its content.
func lacksID(ids MessageIDs, m proto.Message) bool {
	empty := m.ProtoReflect().New()
	hasOneof := false
	for i, oneofs := 0, empty.Descriptor().Oneofs(); i < oneofs.Len(); i++ {
		hasOneof = hasOneof || !oneofs.Get(i).IsSynthetic()
	}
	if hasOneof || empty.Descriptor().FullName() == "google.protobuf.Empty" {
		return false
	}
	_, hasID := ids(empty.Interface())
	return !hasID
}

// name returns the name of the route's requests in metrics, traces and taps.
func (r *routeInfo) name(key routeKey) string {
	request := r.newRequest()
	switch {
	case r.byType:
		return string(proto.MessageName(request.(proto.Message)))
	case key.route != "":
		return key.route
	}
	return fmt.Sprintf("%s/%v", reflect.TypeOf(request).Elem().Name(), r.route)
}

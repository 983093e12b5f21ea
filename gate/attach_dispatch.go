// SPDX-License-Identifier: MIT

// How a Router runs a request on the player's turn.

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"google.golang.org/protobuf/proto"
)

var (
	errOtherSession = &troupe.UserError{Code: otherSessionCode, Text: "gate: the frame is not from the session of the Presence; the handler Session must call Presence.Handle"}
	errMayBeLate    = &troupe.UserError{Code: lateCode, Text: "gate: the request may have missed Framing.RequestTimeout; the gate repeats it if it has not"}
)

// unknownMessageText begins the error for a request without a handler. Routers of all releases use it.
const unknownMessageText = "unknown message ID "

// requestState is what a Presence keeps about the requests of an attached session.
type requestState struct {
	session uint64
	types   *messageTypes // that the session's gate knows
	clock   gateClock
	// deadline ends the wait of the running request for a room. It is zero without such a request or a Framing.RequestTimeout.
	deadline time.Time
	// isKicked is set by the player's own kick, which the result of a request can overtake on the way to the gate.
	isKicked bool
	kickText string
}

// Dispatch runs the handler of a frame and pushes its reply. client is the player's Presence. Pass f unchanged, because
// Dispatch checks its deadline. Return the error unchanged from the handler Frame, because the gate acts on it, and may send
// the frame again. A frame of a replaced session reaches no handler, and neither does one with an unknown route or a
// malformed body, which includes NaN and infinite floats; see Framing.Failed.
func (r *Router[P]) Dispatch(ctx context.Context, player P, client *Presence, f Frame) error {
	if err := client.admitFrame(player, &f, r.types); err != nil {
		return err
	}
	route, known := r.routes[f.key()]
	if !known {
		return &troupe.UserError{Code: badMessageCode, Text: unknownMessageText + f.key().String()}
	}
	request, err := route.decode(r.codec, f.Body)
	if err == nil {
		err = route.checkFloats(request, f.Body)
	}
	if err != nil {
		return &troupe.UserError{Code: badMessageCode, Text: fmt.Sprintf("malformed body of message %v (%s): %v", f.key(), route.name(f.key()), err)}
	}
	if requests := client.requests; f.Deadline != 0 {
		requests.deadline = time.Now().Add(time.Duration(f.Deadline-f.Sent) * time.Millisecond)
		defer func() { requests.deadline = time.Time{} }()
	}
	var response envelope
	handlerFailed := false
	run := func(ctx context.Context) error {
		reply, err := route.handle(ctx, player, request)
		if err == nil && !f.OneWay && !isNil(reply) {
			response, err = encodeReply(r.ids, r.codec, f.address(), reply)
		}
		handlerFailed = err != nil
		return err
	}
	if route.atomic {
		err = runHolding(ctx, player, run)
	} else {
		err = run(ctx)
	}
	isRolledBack := route.atomic && hadNoEffect(handlerFailed, err)
	if err == nil && response != nil {
		err = sendReply(player, client, f, response)
	}
	if err == nil {
		return nil
	}
	return reportFailure(player, client, f, isRolledBack, err)
}

// admitFrame returns an error if a frame must not run now.
func (p *Presence) admitFrame(player troupe.Caller, f *Frame, types *messageTypes) error {
	isCurrent := p.hasSession() && p.session.ID == f.Session && p.certainty != verifying
	if !isCurrent {
		return errOtherSession
	}
	if p.requests == nil || p.requests.session != f.Session {
		p.requests = &requestState{session: f.Session, clock: gateClock{previous: p.login.handled}}
		p.attach(player) // so that a kick finds p
	}
	if p.requests.isKicked {
		_ = p.session.Kick(player, p.requests.kickText) // in case the first is lost; the gate repeats the frame until it has one
		return errOtherSession
	}
	if p.requests.types != types {
		p.requests.types = types
		announceTypes(player, p.session.Gate, types)
	}
	if f.Deadline != 0 && !p.requests.clock.admit(f, time.Now()) {
		return errMayBeLate
	}
	return nil
}

func isNil(reply any) bool {
	v := reflect.ValueOf(reply)
	return !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil()
}

// encodeReply gives a reply the address of its request, except for the ID of a router with MessageIDs.
func encodeReply(ids MessageIDs, codec Codec, request address, reply any) (envelope, error) {
	m, isProtobuf := reply.(proto.Message)
	switch {
	case ids == nil || !isProtobuf:
		return codec.envelopeOf(request, reply)
	case !m.ProtoReflect().IsValid():
		return nil, nil
	}
	return ids.envelopeOf(request, m)
}

// hadNoEffect reports whether an atomic route has certainly changed nothing. err is the result of its transaction.
func hadNoEffect(handlerFailed bool, err error) bool {
	if errors.Is(err, troupe.ErrNotCommitted) {
		return true
	}
	return handlerFailed && !hasUnknownEffect(err)
}

// hasUnknownEffect reports whether a handler has failed because of a call that may have changed another actor.
// A rollback does not undo that change.
func hasUnknownEffect(err error) bool {
	call, isCall := errors.AsType[*troupe.CallError](err)
	mayHaveRun := isCall && !call.SafeToRetry()
	return mayHaveRun || errors.Is(err, troupe.ErrTimeout) || errors.Is(err, context.DeadlineExceeded)
}

func sendReply(player troupe.Caller, client *Presence, f Frame, reply envelope) error {
	if client.session.ID != f.Session { // a reentrant player can have a new session
		return nil
	}
	reply.setRequest(f.Number)
	return sendEnvelope(player, client, reply)
}

// reportFailure pushes the failure of a handler, so that it follows the handler's messages. It returns the error for the gate.
func reportFailure(player troupe.Caller, client *Presence, f Frame, isRolledBack bool, err error) error {
	status := handlerStatus(err)
	if c, joined := troupe.Service[*Cluster](player); joined && status.Is(errInDoubt) {
		c.failures.Log(c.node.Logger(), slog.LevelWarn, f.key().String(), "gate: request failed",
			"player", private.ActorOf(player).Ref(), "message", f.key(), "error", quote(err.Error()))
	}
	if status.Is(errInDoubt) && isRolledBack {
		status = errNotDone.because(err)
	}
	if client.session.ID != f.Session {
		return err
	}
	if !f.OneWay && sendEnvelope(player, client, failureEnvelope(f, status)) != nil {
		return err
	}
	return &troupe.UserError{Code: reportedCode, Text: status.Text}
}

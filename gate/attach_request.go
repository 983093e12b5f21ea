// SPDX-License-Identifier: MIT

// The requests of an attached session. Each is a call of the player's handler Frame, whose reply is a push.

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime/debug"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/wire"
	"google.golang.org/protobuf/encoding/protowire"
)

// A Frame is a request of an attached client, or a message to it; see Framing and Router.
type Frame struct {
	// Session is SessionRef.ID of the client's session. The gate sets it.
	Session uint64 `troupe:"1"`
	// ID is the type of the message in a protocol that numbers its routes. It is ignored if Route is set.
	ID uint32 `troupe:"2"`
	// Body is the encoded message.
	Body []byte `troupe:"3"`
	// Number counts the requests of the session, from 1 on. It is 0 in a push. The gate sets it.
	Number uint64 `troupe:"4"`
	// Route is the type of the message in a protocol that names its routes. It has up to 255 bytes of UTF-8.
	Route string `troupe:"5"`
	// Tag is the client's own number of a request. The reply or the failure gets the same Tag.
	Tag uint64 `troupe:"6"`
	// OneWay marks a notification, to which the client expects neither a reply nor a failure.
	OneWay bool `troupe:"7"`
	// Heartbeat marks a frame that only shows that the client is there. It does not reach the player; see Framing.Pong.
	Heartbeat bool `troupe:"-"`
	// With Framing.RequestTimeout, Sent is when the gate has sent the request to the player, and Deadline is
	// when it must have begun. The gate sets both by its own clock, in Unix milliseconds.
	Sent     int64 `troupe:"8"`
	Deadline int64 `troupe:"9"`
}

func (f *Frame) address() address { return address{routeKey{f.ID, f.Route}, f.Tag} }

// GateCall implements troupe.GateCall, so that nodes with only the gate role may send frames.
func (Frame) GateCall() {}

// The user error numbers by which Router.Dispatch informs the gate.
const (
	otherSessionCode = 1_700_101 // the handler has not run, because the Presence is not sure of the session
	badMessageCode   = 1_700_102 // the client has broken the protocol
	reportedCode     = 1_700_103 // the handler has failed, and the failure has been pushed
	lateCode         = 1_700_104 // the handler has not run, because Frame.Deadline may have passed
)

// A frameTarget is the handler Frame of a kind.
type frameTarget struct {
	node      *troupe.Node
	names     show.Frames // nil if the node has not called Join
	info      troupe.MethodInfo
	parameter protowire.Number // of the Frame in the encoded arguments
}

func (g *Gate) frameTargetOf(kind string) (*frameTarget, error) {
	backend, ok := g.cfg.Backend.(*nodeBackend)
	if !ok {
		return nil, fmt.Errorf("%w: Attach needs a gate of Part or Cluster.NewGate", ErrConfig)
	}
	if known, ok := backend.frameTargets.Load(kind); ok {
		return known.(*frameTarget), nil
	}
	method := frameMethodOf(backend.node, kind)
	switch {
	case method == nil || !backend.hasSession(kind):
		return nil, fmt.Errorf("%w: kind %q needs the handlers Session and Frame(context.Context, gate.Frame) error; add them, and run \"troupe gen\" if the game uses it", ErrConfig, kind)
	case method.Info().Access != troupe.AccessServer:
		return nil, fmt.Errorf("%w: the handler Frame of kind %q must not be marked //troupe:%v", ErrConfig, kind, method.Info().Access)
	}
	codec, err := new(wire.Cache).For(method.ArgsType())
	if err != nil {
		return nil, fmt.Errorf("%w: the handler Frame of kind %q: %w", ErrConfig, kind, err)
	}
	sample := reflect.New(method.ArgsType()).Elem()
	sample.Field(0).Set(reflect.ValueOf(Frame{ID: 1}))
	target := &frameTarget{node: backend.node, info: *method.Info()}
	target.parameter, _, _ = protowire.ConsumeTag(codec.Append(nil, sample))
	target.names, _ = troupe.Service[show.Frames](backend.node)
	backend.frameTargets.Store(kind, target)
	return target, nil
}

// frameMethodOf returns the handler Frame of a kind, or nil.
func frameMethodOf(node *troupe.Node, kind string) troupe.AnyMethod {
	for _, k := range node.Kinds() {
		for _, m := range k.Methods {
			args := m.ArgsType()
			takesFrame := args.Kind() == reflect.Struct && args.NumField() == 1 && args.Field(0).Type == reflect.TypeFor[Frame]()
			if k.Name == kind && m.Info().Name == "Frame" && takesFrame {
				return m
			}
		}
	}
	return nil
}

// encode returns the handler's arguments, without reflection.
func (t *frameTarget) encode(f *Frame) []byte {
	var scratch [80]byte
	head := scratch[:0]
	numbers := [...]uint64{1: f.Session, 2: uint64(f.ID), 4: f.Number, 6: f.Tag, 7: protowire.EncodeBool(f.OneWay), 8: uint64(f.Sent), 9: uint64(f.Deadline)}
	for field, value := range numbers {
		if value != 0 {
			head = protowire.AppendVarint(protowire.AppendTag(head, protowire.Number(field), protowire.VarintType), value)
		}
	}
	if f.Route != "" {
		head = protowire.AppendString(protowire.AppendTag(head, 5, protowire.BytesType), f.Route)
	}
	const prefixBytes = 10
	head = protowire.AppendVarint(protowire.AppendTag(head, 3, protowire.BytesType), uint64(len(f.Body)))
	size := len(head) + len(f.Body)
	b := protowire.AppendTag(make([]byte, 0, prefixBytes+size), t.parameter, protowire.BytesType)
	return append(append(protowire.AppendVarint(b, uint64(size)), head...), f.Body...)
}

// executeFrame is execute for an attached session.
func (s *session) executeFrame(f Frame, here *inlineCall) {
	g, c, player := s.g, s.attached, s.who.Player
	if c.kicked.Load() {
		return
	}
	c.executed++
	f.Number = c.executed
	if c.requestIDs != nil {
		c.requestIDs.add(&f)
	}
	start := time.Since(g.begun)
	status := s.performFrame(&f, here != nil)
	took := time.Since(g.begun) - start
	c.lastEnded.Store(int64(start + took))
	if here != nil {
		here.begun, here.took = start, took
	}
	if status.User == badMessageCode && c.framing.Failed != nil {
		status = statusOfBadMessage(status)
	}
	g.metrics.Request(player.Kind, s.nameOf(&f), status.Code, took, len(f.Body), 0)
	s.count(status, player)
	if status != errNone && status.User != reportedCode {
		s.awaitReceivedPushes()
	}
	switch {
	case status == errNone:
	case status.Is(errBusy) && c.kicked.Load(): // it has not run, like the requests behind it
	case status.User == badMessageCode:
		s.end(frame.Goodbye{Reason: frame.ReasonProtocol, Text: cut(status.Text, frame.MaxTextBytes)})
	case c.framing.Failed == nil:
		s.end(frame.Goodbye{Reason: frame.ReasonReload, Text: cut(fmt.Sprintf("message %v failed: %s", f.key(), status.Text), frame.MaxTextBytes)})
	case status.User != reportedCode && !f.OneWay:
		p := Push{Event: envelopeEvent, Data: failureEnvelope(f, status)}
		_ = s.push(p, encodePush(p)) // an error ends the session
	}
}

// statusOfBadMessage returns the failure of a request that the Router has refused with badMessageCode.
func statusOfBadMessage(refusal *StatusError) *StatusError {
	if strings.HasPrefix(refusal.Text, unknownMessageText) {
		return errNoRoute
	}
	return &StatusError{Code: CodeBadBody, Text: refusal.Text}
}

// awaitReceivedPushes waits for the pushes that have arrived from other nodes. The result of a call does not pass
// the node's receiver, so the gate's own response could otherwise overtake the reply to the previous request.
func (s *session) awaitReceivedPushes() {
	if c, joined := troupe.Service[*Cluster](s.attached.target.node); joined {
		s.g.readers.Cover()
		_, _ = troupe.Invoke(s.g.ctx, c.receiverOf(c.node.Name()), wakeMethod, wakeArgs{}) // responseFilter.isOvertaken covers a failure
	}
}

// performFrame is perform for an attached session. inline is true on the session's reader.
func (s *session) performFrame(f *Frame, inline bool) (status *StatusError) {
	g, target, ctx := s.g, s.attached.target, s.g.ctx
	defer func() {
		if p := recover(); p != nil {
			g.log.Error("gate: panic in request", "player", s.who.Player, "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			status = errInDoubt
		}
	}()
	defer g.inflight.Add(-1)
	if !g.beginRequest(f.OneWay) {
		return errInFlight
	}
	left := s.timeLeft(f)
	if left <= 0 {
		return errNotDone
	}
	beginBy := time.Now().Add(left)
	if limit := g.cfg.Timeouts.Call; limit > 0 { // the last attempt still has that time, so that a long wait does not end with an unknown outcome
		timed := &lazyDeadline{Context: ctx, at: beginBy.Add(limit), readers: &g.readers}
		defer timed.end()
		ctx = timed
	}
	if g.cfg.Authorize != nil {
		if err := g.cfg.Authorize(ctx, s.who, s.who.Player, target.info); err != nil {
			return g.statusOf(denied(err))
		}
	}
	ctx, endSpan := troupe.StartSpan(ctx, target.node, troupe.SpanInfo{
		Kind: troupe.SpanRequest, From: s.who.Player, To: s.who.Player, Method: s.nameOf(f),
	})
	status, err := s.callFrame(ctx, f, beginBy, inline)
	endSpan(err)
	if err != nil && status.User == 0 && g.find(s.id) != nil {
		g.failures.Log(g.log, slog.LevelWarn, s.who.Player.Kind, "gate: request failed", "player", s.who.Player, "message", f.key(), "error", quote(err.Error()))
	}
	return status
}

// callFrame repeats the call while it has certainly not run, and until beginBy or the end of the session. It returns the
// outcome with its cause.
func (s *session) callFrame(ctx context.Context, f *Frame, beginBy time.Time, inline bool) (*StatusError, error) {
	g, target := s.g, s.attached.target
	call := target.node.CallEncoded
	if inline {
		call = target.node.CallEncodedHere
	}
	pauses := backoff.Backoff{Min: 2 * time.Millisecond, Max: 500 * time.Millisecond}
	tooLate, isLimited := errBusy, g.cfg.Timeouts.Call > 0
	if f.Deadline != 0 {
		tooLate, isLimited = errNotDone, true
	}
	for {
		if f.Deadline != 0 {
			f.Sent = g.clock().UnixMilli()
		}
		_, err := call(ctx, s.who.Player, target.info.Number, target.encode(f), troupe.AccessServer)
		if err == nil {
			return errNone, nil
		}
		pause := backoff.Jitter(pauses.Next())
		failed, isCall := errors.AsType[*troupe.CallError](err)
		notSent := isCall && failed.SafeToRetry()
		switch status := handlerStatus(err); {
		case notSent && isPermanent(err):
			return errDenied, err
		case notSent:
			pause = max(pause, failed.After)
		case status.User == lateCode:
		case status.User != otherSessionCode:
			return status, err
		case g.find(s.id) != nil:
			g.tell(s, s.presence(), "") // the Presence adopts the session, or ends it as replaced
		}
		if isLimited && time.Until(beginBy) < pause {
			return tooLate.because(err), err
		}
		if g.pause(pause) != nil || g.find(s.id) == nil || s.attached.kicked.Load() {
			return errBusy, err
		}
	}
}

// isPermanent reports whether a call that has not run would fail in the same way again.
func isPermanent(err error) bool {
	return errors.Is(err, troupe.ErrAccess) || errors.Is(err, troupe.ErrTooLarge) || errors.Is(err, troupe.ErrBadArguments) || errors.Is(err, troupe.ErrNoActor)
}

// handlerStatus returns what the client is told about the error of a handler that may have run.
func handlerStatus(err error) *StatusError {
	status, ok := errors.AsType[*StatusError](clientError(err))
	if ok && status.Code == uint32(troupe.CodeUser) {
		return status
	}
	return errInDoubt.because(err)
}

// giveUpAfter returns how long a reader may execute a request of the session, or a negative time for no limit.
func (s *session) giveUpAfter() time.Duration {
	limit := s.g.cfg.Timeouts.Call
	if s.attached != nil && limit > 0 {
		return 2*limit + s.attached.longestWait() // callFrame ends earlier, unless the handler ignores its context
	}
	return limit
}

// abandonFrame ends an attached session whose inline handler does not return.
func (s *session) abandonFrame(turn uint64) {
	s.mu.Lock()
	unfinished := s.inline.is(turn)
	s.mu.Unlock()
	if unfinished {
		s.end(frame.Goodbye{Reason: frame.ReasonReload, Text: errInDoubt.Text})
	}
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/tokenbucket"
)

// handle acts on one frame. An error ends the connection.
func (l *link) handle(payload []byte) error {
	kind, body, err := frame.Split(payload)
	if err != nil {
		return err
	}
	if kind == frame.KindAck {
		return l.handleAck(body)
	}
	if err := l.throttle(); err != nil {
		return err
	}
	switch kind {
	case frame.KindRequest:
		r, err := frame.ParseRequest(body)
		if err != nil {
			return err
		}
		return l.request(r)
	case frame.KindWantLane:
		if l.mobile && len(body) == 0 {
			return l.offerLane()
		}
	case frame.KindGoodbye:
		if _, err := frame.ParseGoodbye(body); err != nil {
			return err
		}
		if err := l.ack(0); err != nil {
			return err
		}
		l.s.finish(l)
		return errDetached
	}
	return frame.ErrMalformed
}

// handleAck does not count the answer to a probe of the lag against the client's rate.
func (l *link) handleAck(body []byte) error {
	a, err := frame.ParseAck(body)
	if err != nil {
		return err
	}
	l.s.mu.Lock()
	l.noteAckFrameLocked()
	isAnswer := l.lag.awaits(a.Seq)
	err = l.heardLocked(a.Seq)
	l.s.mu.Unlock()
	if err != nil || isAnswer {
		return err
	}
	return l.throttle()
}

func (l *link) ack(seq uint64) error {
	l.s.mu.Lock()
	defer l.s.mu.Unlock()
	return l.heardLocked(seq)
}

// heardLocked is called for every frame. A frame proves that the client has
// this connection's resume token, so older tokens become invalid. seq is the
// client's acknowledgment, or 0 if the frame has none. heardLocked returns
// errDetached if l is no longer the session's connection.
func (l *link) heardLocked(seq uint64) error {
	s := l.s
	if s.link != l {
		return errDetached
	}
	s.serial, s.pulse.silent = s.issued, 0
	if seq == 0 {
		return nil
	}
	isValid := s.ackLocked(seq)
	if !isValid {
		return errAckedTooMuch
	}
	if l.lag.awaits(seq) {
		l.lag.confirm(seq, time.Since(l.g.begun))
	}
	return nil
}

// ackLocked forgets the frames up to seq. It reports false for a number that was never sent.
func (s *session) ackLocked(seq uint64) bool {
	ok := s.out.ack(seq)
	s.measureLocked()
	s.reportLostLocked()
	s.wakeLocked()
	return ok
}

var errAckedTooMuch = protocolError("acknowledged a number that was never sent")

// pause waits, unless the gate stops first.
func (g *Gate) pause(d time.Duration) error {
	g.readers.Cover()
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-g.ctx.Done():
		return errDetached
	}
}

// request accepts r: from here on it is executed exactly once, whatever
// happens to the connection, unless the session ends first.
func (l *link) request(r frame.Request) error {
	s := l.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := l.heardLocked(r.Ack); err != nil {
		return err
	}
	if r.Seq <= s.lastRequest {
		return nil // sent again after a resume: its reply is in the window or coming
	}
	if r.Seq != s.lastRequest+1 {
		return protocolError("request numbers must be consecutive")
	}
	for s.link == l && s.inboxIsFullLocked(&r) {
		s.g.readers.Cover()
		l.pauseLocked()
		s.changed.Wait()
		l.paused = false
	}
	if s.link != l || s.state != sessionOpen {
		return errDetached
	}
	s.lastRequest, r.Ack = r.Seq, s.receivedLocked(&r)
	r.Args = append([]byte(nil), r.Args...)
	if !s.running {
		return l.executeHereLocked(r)
	}
	s.inbox = append(s.inbox, r)
	s.inboxBytes += len(r.Args)
	s.workLocked()
	return nil
}

func over(n, limit int) bool { return limit >= 0 && n > limit }

// workLocked starts a worker if there is work and none runs.
func (s *session) workLocked() {
	if !s.running && len(s.inbox) > 0 && s.state == sessionOpen {
		s.running = true
		s.g.wg.Go(s.runRequests)
	}
}

// runRequests executes requests until none is left.
func (s *session) runRequests() {
	for {
		s.mu.Lock()
		if len(s.inbox) == 0 || s.state != sessionOpen {
			s.running = false
			s.changed.Broadcast()
			s.mu.Unlock()
			return
		}
		r := s.inbox[0]
		s.inbox[0] = frame.Request{}
		if s.inbox = s.inbox[1:]; len(s.inbox) == 0 {
			s.inbox = nil
		}
		s.inboxBytes -= len(r.Args)
		s.changed.Broadcast()
		s.mu.Unlock()
		if body := s.execute(r, nil); body != nil {
			s.reply(body)
		}
	}
}

// execute runs one request and returns the body of its reply, nil if it wants none. here is
// nil unless this goroutine is the session's reader.
func (s *session) execute(r frame.Request, here *inlineCall) []byte {
	if s.attached != nil {
		s.executeFrame(s.frameOf(&r), here)
		return nil
	}
	start, bytesIn := time.Since(s.g.begun), len(r.Args)
	target, info, data, err := s.perform(r, here)
	if len(data) > MaxPushBytes { // the client would reject it after every resume
		s.g.log.Warn("gate: reply too large for clients", "target", target, "method", info.Name, "bytes", len(data), "most", MaxPushBytes)
		data, err = nil, errLargeReply
	}
	status := s.g.statusOf(err)
	if err != nil && status.User == 0 {
		s.logFailure(target, r.Method, status, err)
	}
	took := time.Since(s.g.begun) - start
	if here != nil {
		here.begun, here.took = start, took
	}
	s.g.metrics.Request(target.Kind, info.Name, status.Code, took, bytesIn, len(data))
	s.count(status, target)
	if r.Flags&frame.FlagOneWay != 0 {
		return nil
	}
	reply := frame.Reply{Request: r.Seq, Code: status.Code, User: status.User, Text: cut(status.Text, frame.MaxTextBytes), Data: data}
	return reply.AppendBody(make([]byte, 0, len(data)+len(reply.Text)+24))
}

// reply queues the body of a reply.
func (s *session) reply(body []byte) {
	s.mu.Lock()
	ok := s.replyLocked(body)
	s.wakeLocked()
	s.mu.Unlock()
	if !ok {
		s.g.tooSlow(s)
	}
}

// replyLocked reports whether there was room. The caller wakes a writer, or writes itself.
func (s *session) replyLocked(body []byte) bool {
	if s.fullLocked() {
		return false
	}
	if s.state != sessionClosed {
		s.out.add(frame.KindReply, body, s.link != nil)
		s.measureLocked()
	}
	return true
}

// count updates the session's statistics. After an error that suggests that the
// player's actor was lost, it makes the next Alive event due, so that the new
// activation learns of the session.
func (s *session) count(status *StatusError, target troupe.Ref) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats.requests++
	if status.Code == CodeOK {
		return
	}
	s.stats.failed++
	trouble := status.Code > uint32(troupe.CodeUser) && status.Code < 1000 || status.Code == CodeUnknown
	if trouble && target == s.who.Player {
		s.earlyAlive.set(s.g, 0)
	}
}

// perform authorizes and executes a request. A panic in a hook or the backend
// fails only this request.
func (s *session) perform(r frame.Request, here *inlineCall) (target troupe.Ref, info troupe.MethodInfo, data []byte, err error) {
	g := s.g
	ctx := g.ctx
	node, _ := g.cfg.Backend.(*nodeBackend)
	direct := node != nil && here != nil && r.Flags == 0 && g.cfg.Authorize == nil
	if !direct && (r.Flags != frame.FlagOneWay || g.cfg.Authorize != nil) { // a hook or the call may block, and needs a timeout
		var cancel context.CancelFunc
		ctx, cancel = within(ctx, g.cfg.Timeouts.Call)
		defer cancel()
	}
	defer func() {
		if p := recover(); p != nil {
			g.log.Error("gate: panic in request", "player", s.who.Player, "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			data, err = nil, errInDoubt
		}
	}()
	oneWay, traced := r.Flags&frame.FlagOneWay != 0, false
	defer g.inflight.Add(-1)
	if !g.beginRequest(oneWay) {
		return target, info, nil, errInFlight
	}
	if target, err = s.resolve(ctx, r); err != nil {
		return target, info, nil, err
	}
	info, ok := g.cfg.Backend.Describe(target.Kind, int32(r.Method))
	if !ok || info.Access != troupe.AccessClient {
		return target, troupe.MethodInfo{}, nil, errDenied // the same error for both, to hide which methods exist
	}
	if info.Level > 0 && s.who.Level < info.Level {
		return target, info, nil, errDenied
	}
	if info.MaxBytes > 0 && len(r.Args) > info.MaxBytes {
		return target, info, nil, &StatusError{Code: CodeDenied, Text: "arguments too large"}
	}
	if g.cfg.Authorize != nil {
		if err := g.cfg.Authorize(ctx, s.who, target, info); err != nil {
			return target, info, nil, denied(err)
		}
	}
	to, method, args, access := target, info.Number, r.Args, troupe.AccessClient
	if node != nil && target == s.who.Player {
		route, buf := s.routeOf(node.node, &r, info.Name)
		if buf != nil {
			defer g.buffers.Put(buf) // the node copies the arguments
			args = *buf
		}
		if !route.Room.IsZero() {
			to, method, access = route.Room, route.Method, troupe.AccessServer
		}
	}
	if err := s.beginSend(r.Seq, to, here); err != nil {
		return target, info, nil, err
	}
	if node != nil {
		spanned, end := troupe.StartSpan(ctx, node.node, troupe.SpanInfo{
			Kind: troupe.SpanRequest, From: s.who.Player, To: target, Method: info.Name, OneWay: oneWay,
		})
		if ctx, traced = spanned, spanned != ctx; traced {
			defer func() { end(spanError(err)) }()
		}
	}
	switch {
	case node == nil && oneWay:
		err = g.cfg.Backend.Send(to, method, args)
	case node == nil:
		data, err = g.cfg.Backend.Call(ctx, to, method, args)
	case oneWay && traced:
		err = node.node.SendEncodedWith(ctx, to, method, args, access)
	case oneWay && here != nil && here.spare:
		here.turn, err = node.node.SendEncodedHere(to, method, args, access)
	case oneWay:
		err = node.node.SendEncoded(to, method, args, access)
	case direct:
		data, err = node.callHere(ctx, g, to, method, args, access)
	default:
		data, err = node.node.CallEncoded(ctx, to, method, args, access)
	}
	mayResend := node != nil && oneWay
	if mayResend && (err != nil || s.resendFailed.Load()) {
		err = s.resend(err, func() error {
			if err := s.beginSend(r.Seq, to, here); err != nil {
				return err
			}
			return node.node.SendEncodedWith(ctx, to, method, args, access)
		})
	}
	if node != nil {
		err = clientError(err)
	}
	if !oneWay && err == nil {
		s.confirm(r.Seq, to)
	}
	return target, info, data, err
}

// resolve returns the target of a request: the player's own actor, or the actor
// of a route that authorizes the client.
func (s *session) resolve(ctx context.Context, r frame.Request) (troupe.Ref, error) {
	if r.Flags&frame.FlagRouted == 0 {
		return s.who.Player, nil
	}
	route, ok := s.g.cfg.Routes[r.Route]
	if !ok {
		return troupe.Ref{}, errNoRoute
	}
	lim := &s.g.cfg.Limits
	s.mu.Lock()
	allowed := s.routed.Allow(tokenbucket.Now(), 1, lim.RoutedPerSecond, lim.RoutedBurst)
	s.mu.Unlock()
	if !allowed {
		s.g.metrics.Refused("routed")
		s.g.warnLimit(routedLimit, "player", s.who.Player)
		return troupe.Ref{Kind: route.Kind}, errRoutedRate
	}
	target := troupe.Ref{Kind: route.Kind, ID: r.ID, Name: r.Name}
	if err := route.Authorize(ctx, s.who, target); err != nil {
		return troupe.Ref{Kind: route.Kind}, denied(err)
	}
	return target, nil
}

// denied keeps a hook's *StatusError and hides any other text. A hook that has failed under load has not denied the request.
func denied(err error) error {
	if status, ok := errors.AsType[*StatusError](err); ok {
		return status
	}
	if busy := errBusy.because(err); busy != errBusy {
		return &loadError{busy, err}
	}
	return errDenied
}

var errNone = &StatusError{}

// statusOf returns what the client is told about err.
func (g *Gate) statusOf(err error) *StatusError {
	if err == nil {
		return errNone
	}
	var status *StatusError
	switch {
	case errors.As(err, &status):
		return status
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return errInDoubt
	}
	return errInternal
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/txn"
)

// SessionMethod is the name of the handler in which a player's actor receives session
// events. With a Presence field named client:
//
//	func (p *Player) Session(ctx context.Context, e gate.SessionEvent) error {
//		return p.client.Handle(p, e)
//	}
//
// The handler must not be marked //troupe:client. Types without it receive no events,
// and the node logs an error if such a type has a Presence.
const SessionMethod = "Session"

// NewNodeBackend returns a Backend that calls actors through node. Cluster.NewGate uses
// it.
//
// A handler's error reaches the client with its text if it is a troupe.Coder with a
// nonzero code. The error of a transaction that was rolled back for another reason becomes
// CodeNotDone. After an overload, the client gets the cause and whether the request may have run.
// The gate logs any other error, and the client sees only an internal error.
func NewNodeBackend(node *troupe.Node) Backend { return &nodeBackend{node: node} }

type nodeBackend struct {
	node  *troupe.Node
	hears sync.Map // kind -> bool: has a SessionMethod

	frameTargets sync.Map // kind -> *frameTarget
}

// Describe implements Backend.
func (b *nodeBackend) Describe(kind string, method int32) (troupe.MethodInfo, bool) {
	m, ok := b.node.MethodByNumber(kind, method)
	if !ok {
		return troupe.MethodInfo{}, false
	}
	return *m.Info(), true
}

// Call implements Backend.
func (b *nodeBackend) Call(ctx context.Context, target troupe.Ref, method int32, args []byte) ([]byte, error) {
	reply, err := b.node.CallEncoded(ctx, target, method, args, troupe.AccessClient)
	return reply, clientError(err)
}

// Send implements Backend.
func (b *nodeBackend) Send(target troupe.Ref, method int32, args []byte) error {
	return clientError(b.node.SendEncoded(target, method, args, troupe.AccessClient))
}

// SessionChanged implements Backend.
func (b *nodeBackend) SessionChanged(ctx context.Context, e SessionEvent) error {
	player := e.Identity.Player
	if !b.hasSession(player.Kind) {
		return nil
	}
	if e.Change != Opened && e.Change.Renews() {
		if c, joined := troupe.Service[*Cluster](b.node); joined {
			return c.sendRenewal(e)
		}
	}
	if e.Change != Opened {
		return b.node.Send(player, SessionMethod, e)
	}
	err := b.node.Call(ctx, player, SessionMethod, nil, e)
	if err == nil {
		checkHandled(b.node, player.Kind)
		return nil
	}
	switch cause, inner := outcome(err); {
	case inner: // perhaps of a call about another player
	case errors.Is(cause, ErrDuplicate):
		return ErrDuplicate
	case errors.Is(cause, errReplaced):
		return errReplaced
	case errors.Is(cause, errSilent):
		return errBusy
	}
	return clientError(err)
}

func (b *nodeBackend) hasSession(kind string) bool {
	if known, ok := b.hears.Load(kind); ok {
		return known.(bool)
	}
	checkSessionHandlers(b.node)
	has := false
	for _, k := range b.node.Kinds() {
		if k.Name == kind {
			has = slices.ContainsFunc(k.Methods, isSessionMethod)
		}
	}
	b.hears.Store(kind, has)
	return has
}

// spanError returns the error of package troupe that a *StatusError stands for, for the Tracer.
func spanError(err error) error {
	var status *StatusError
	if errors.As(err, &status) && status.Code < 1000 {
		return troupe.DecodeError(troupe.Code(status.Code), status.User, status.Text)
	}
	return err
}

// innerCall matches the prefix that a troupe.CallError adds to its cause. It
// also finds it in an error text from another node.
var innerCall = regexp.MustCompile(`call [^\s/]+/.+?\.\w+: `)

// outcome returns the cause of a failed call. inner is true if the cause is the
// error of a nested call. The handler has then run, so the error does not
// describe the outer call.
func outcome(err error) (cause error, inner bool) {
	var call *troupe.CallError
	if cause = err; errors.As(err, &call) {
		cause = call.Err
	}
	return cause, errors.As(cause, &call) || innerCall.MatchString(cause.Error())
}

// gameError converts a login hook's error with a user code, such as "wrong
// password" from an account actor, to a *StatusError for the client. It returns
// other errors unchanged.
func gameError(err error) error {
	var status *StatusError
	if err == nil || errors.As(err, &status) || errors.Is(err, ErrDuplicate) {
		return err
	}
	if told := clientError(err); errors.As(told, &status) && status.Code == uint32(troupe.CodeUser) {
		return status
	}
	return err
}

// clientError converts an error of the node to what a client may see. It keeps
// the game's own code and text, from whichever actor, and removes the names of
// actors and methods.
func clientError(err error) error {
	if err == nil {
		return nil
	}
	cause, inner := outcome(err)
	text := cause.Error()
	for call := (*troupe.CallError)(nil); errors.As(cause, &call); {
		cause = call.Err
	}
	code, user, _ := troupe.EncodeError(cause)
	if refusal := troupe.Coder(nil); errors.Is(cause, troupe.ErrNotCommitted) && errors.As(cause, &refusal) { // the error of a step
		code, user = troupe.CodeUser, refusal.ErrorCode()
	}
	switch {
	case code == troupe.CodeUser && user != 0:
		text = strings.ReplaceAll(innerCall.ReplaceAllString(text, ""), troupe.ErrNotCommitted.Error()+": ", "")
		return &StatusError{Code: uint32(code), User: user, Text: text}
	case txn.RolledBack(err) && errors.Is(err, troupe.ErrTooLarge): // a repetition would fail again
		return clientError(troupe.ErrTooLarge)
	case txn.RolledBack(err):
		return fmt.Errorf("%w: %w", errNotDone.because(err), err)
	case hasNotRun(err) && errors.Is(cause, troupe.ErrBusy):
		return errBusy
	case inner:
		code = troupe.CodeUser
	}
	underLoad := newLoadError(err, code)
	switch {
	case underLoad != nil && !errors.Is(cause, troupe.ErrPanic):
		return underLoad
	case inner:
		return errors.New(err.Error()) // drop the chain, so that the inner error cannot set the status
	case code == troupe.CodeUser:
		return err
	}
	// The sentinel's own text: the error's may name hosts and ids.
	if base := errors.Unwrap(troupe.DecodeError(code, 0, "")); base != nil {
		text = base.Error()
	}
	return &StatusError{Code: uint32(code), Text: text}
}

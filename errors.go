// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/transport"
)

// refusal marks an error of a message that was not handled, so that its caller
// can tell it from the same error returned by a handler.
type refusal struct{ err error }

func (r *refusal) Error() string { return r.err.Error() }

func (r *refusal) Unwrap() error { return r.err }

// panicError is a recovered panic on its way to the supervisor.
type panicError struct {
	text string
	// recovered is false when the handler ended its goroutine instead.
	recovered bool
}

func (p *panicError) Error() string { return p.text }

func (p *panicError) Unwrap() error { return ErrPanic }

// newPanicError logs a recovered panic with its stack, once, and returns it.
func newPanicError(c *cell, where string, value any) *panicError {
	recovered := value != nil
	if !recovered {
		value = "the handler ended its goroutine (runtime.Goexit)"
	}
	c.kind.count(CountPanics, 1)
	c.kind.node.log.Error("troupe: panic in handler", "actor", c.ref(), "method", where,
		"panic", fmt.Sprint(value), "stack", stack())
	return &panicError{text: fmt.Sprintf("%v: %s: %v", ErrPanic, where, value), recovered: recovered}
}

// Code identifies an error between nodes. Codes are part of the wire protocol: new ones are
// appended, and none is reordered or reused.
type Code int32

// CodeUser marks an error that came out of a handler and is not one of
// troupe's own; see UserError.
const CodeUser Code = 1

// sentinel is an error that keeps its identity on the wire.
type sentinel struct {
	code  Code
	text  string
	cause error // a well-known error that errors.Is should match too, or nil
}

func (s *sentinel) Error() string { return s.text }

// Unwrap lets callers test for the standard library's error, for example
// context.DeadlineExceeded behind ErrTimeout.
func (s *sentinel) Unwrap() error { return s.cause }

// Sentinel errors, for errors.Is. Each keeps its identity across nodes. Its comment states what
// the caller may conclude.
var (
	// ErrUnknownKind: no such kind is registered on this node.
	ErrUnknownKind error = &sentinel{code: 2, text: "troupe: unknown kind"}
	// ErrUnknownMethod: the kind has no handler of that name or number.
	ErrUnknownMethod error = &sentinel{code: 3, text: "troupe: unknown method"}
	// ErrBadArguments: wrong number or type of arguments or results, or bytes
	// that do not decode. The handler did not run.
	ErrBadArguments error = &sentinel{code: 4, text: "troupe: bad arguments"}
	// ErrNoActor: the Ref is zero, or the actor does not exist or no longer exists.
	ErrNoActor error = &sentinel{code: 5, text: "troupe: no such actor"}
	// ErrStopped: the node is stopped, stopping, or was never started.
	ErrStopped error = &sentinel{code: 6, text: "troupe: node is not running"}
	// ErrActorStopped: the actor stopped before it handled the message. The handler did not
	// run.
	ErrActorStopped error = &sentinel{code: 7, text: "troupe: actor stopped"}
	// ErrMailboxFull: the mailbox has reached its limit. The handler did not run.
	ErrMailboxFull error = &sentinel{code: 8, text: "troupe: mailbox full"}
	// ErrPanic: the handler panicked. The stack is in the node's log.
	ErrPanic error = &sentinel{code: 9, text: "troupe: handler panicked"}
	// ErrActivation: OnActivate failed. The handler did not run.
	ErrActivation error = &sentinel{code: 10, text: "troupe: activation failed"}
	// ErrCallCycle: the call would wait for itself; see CycleError.
	ErrCallCycle error = &sentinel{code: 11, text: "troupe: call cycle"}
	// ErrTimeout: the deadline passed before the reply. The handler may have
	// run. errors.Is(err, context.DeadlineExceeded) holds too.
	ErrTimeout error = &sentinel{code: 12, text: "troupe: call timed out", cause: context.DeadlineExceeded}
	// ErrCanceled: the caller's context ended. The handler may have run.
	// errors.Is(err, context.Canceled) holds too.
	ErrCanceled error = &sentinel{code: 13, text: "troupe: call canceled", cause: context.Canceled}
	// ErrPoison: the message panicked more often than its kind allows and was
	// dead-lettered.
	ErrPoison error = &sentinel{code: 14, text: "troupe: poison message"}
	// ErrNotOwner: the receiving node does not own the actor, or no longer does. The handler
	// did not run. The library retries automatically.
	ErrNotOwner error = &sentinel{code: 15, text: "troupe: not the owner"}
	// ErrNoQuorum: a majority of the voters cannot be reached. Either nothing was changed, or
	// the outcome is unknown and the operation is idempotent.
	ErrNoQuorum error = &sentinel{code: 16, text: "troupe: no quorum"}
	// ErrFenced: a newer activation of the actor exists, so this one must end.
	ErrFenced error = &sentinel{code: 17, text: "troupe: fenced by a newer activation"}
	// ErrUnreachable: the connection to the target's node broke during the call, or the actor
	// is bound to a node that cannot be reached; see CallError.Sent. Calls to actors that can
	// move wait for the next owner instead.
	ErrUnreachable error = &sentinel{code: 18, text: "troupe: node unreachable"}
	// ErrTooLarge: a message, document or frame is over its size cap.
	ErrTooLarge error = &sentinel{code: 19, text: "troupe: too large"}
	// ErrNoHost: no live node has a role that hosts the kind.
	ErrNoHost error = &sentinel{code: 20, text: "troupe: no node hosts this kind"}
	// ErrAccess: the caller's access class or roles do not allow this method.
	ErrAccess error = &sentinel{code: 21, text: "troupe: access denied"}
	// ErrBackpressure: too much waits to be sent between two nodes. The handler did not run.
	ErrBackpressure error = &sentinel{code: 22, text: "troupe: send queue full"}
	// ErrDuplicateKind: Register was called twice with one name.
	ErrDuplicateKind error = &sentinel{code: 23, text: "troupe: duplicate kind"}
	// ErrStarted: Register or Start after Start.
	ErrStarted error = &sentinel{code: 24, text: "troupe: node already started"}
	// ErrBadConfig: a Config or option value is invalid; the text names it.
	ErrBadConfig error = &sentinel{code: 25, text: "troupe: bad configuration"}
	// ErrBadHandler: an exported method of a registered type cannot be a
	// handler, or a handler has changed a document that is not loaded; the text says which and why.
	ErrBadHandler error = &sentinel{code: 26, text: "troupe: bad handler"}
	// ErrEncoding: an argument or result cannot cross nodes, or a result does not fit the caller's
	// variable. In the case of a result, the handler has run.
	ErrEncoding error = &sentinel{code: 27, text: "troupe: type cannot be encoded"}
	// ErrLeaseLost: a lease is no longer held.
	ErrLeaseLost error = &sentinel{code: 28, text: "troupe: lease lost"}
	// ErrLeaseHeld: the lease already has a holder.
	ErrLeaseHeld error = &sentinel{code: 29, text: "troupe: lease held by another"}
	// ErrVersion: this node and the cluster have no protocol version in common, or the node
	// found a log or snapshot in a format that it cannot read. The text names the versions.
	ErrVersion error = &sentinel{code: 30, text: "troupe: no common protocol version"}
)

// ErrBusy: this node or the target's node is overloaded, and an external call (one that does
// not come from an actor) waited in the admission queue until its deadline. The handler did not
// run. CallError.After is the suggested delay before a retry. errors.Is(err, ErrTimeout) holds
// too.
var ErrBusy error = &sentinel{code: 33, text: "troupe: busy, try again later", cause: ErrTimeout}

// codeOf returns the code of one of the errors above, 0 for any other.
func codeOf(err error) Code {
	if s, ok := errors.AsType[*sentinel](err); ok {
		return s.code
	}
	return 0
}

// sentinels maps wire codes back to the errors above. It is read-only.
var sentinels = func() map[Code]error {
	m := make(map[Code]error)
	for _, err := range []error{
		ErrUnknownKind, ErrUnknownMethod, ErrBadArguments, ErrNoActor, ErrStopped,
		ErrActorStopped, ErrMailboxFull, ErrPanic, ErrActivation, ErrCallCycle,
		ErrTimeout, ErrCanceled, ErrPoison, ErrNotOwner, ErrNoQuorum, ErrFenced,
		ErrUnreachable, ErrTooLarge, ErrNoHost, ErrAccess, ErrBackpressure,
		ErrDuplicateKind, ErrStarted, ErrBadConfig, ErrBadHandler, ErrEncoding,
		ErrLeaseLost, ErrLeaseHeld, ErrVersion, ErrNoOutbox, ErrOutboxFull, ErrBusy,
		ErrConflict, ErrInStep, ErrNotCommitted,
	} {
		m[codeOf(err)] = err
	}
	return m
}()

// UserError is a handler's own error as seen by a caller on another node: the
// text, and the code if the handler's error had one (see Coder). On the same
// node the caller receives the handler's error value itself.
type UserError struct {
	Code int32
	Text string
}

// Error returns the text.
func (e *UserError) Error() string { return e.Text }

// ErrorCode implements Coder.
func (e *UserError) ErrorCode() int32 { return e.Code }

// Is reports whether target carries the same non-zero code, so that a game can
// declare var ErrPoor = &troupe.UserError{Code: 7, Text: "not enough gold"}
// and test for it with errors.Is on any node.
func (e *UserError) Is(target error) bool {
	t, ok := target.(*UserError)
	return ok && e.Code != 0 && t.Code == e.Code
}

// Coder is implemented by application errors that keep a numeric code across nodes.
type Coder interface {
	error
	ErrorCode() int32
}

// CallError is the error of every failed Call and Send. It wraps the cause.
type CallError struct {
	To     Ref
	Method string
	// Sent reports whether any byte of the request may have reached To.
	Sent bool
	// After is the suggested delay before a retry. It is set with ErrBusy.
	After time.Duration
	Err   error
}

// Error returns "call kind/key.Method: cause".
func (e *CallError) Error() string {
	return fmt.Sprintf("call %v.%s: %v", e.To, e.Method, withoutCalls(e.Err))
}

// Unwrap returns the cause. If the handler ran and returned the error of a call that it made
// itself, errors.Is does not match the inner call's "not executed" errors, such as
// ErrMailboxFull. They would wrongly suggest that this call is safe to retry.
func (e *CallError) Unwrap() error {
	if !e.Sent {
		return e.Err
	}
	return ofHandler(e.Err)
}

// notDone lists the errors that mean that a handler did not run (docs/reference/call-errors.md). It omits
// ErrCallCycle, which is a fault of every call in the cycle, and which no retry fixes.
var notDone = []error{
	ErrMailboxFull, ErrStopped, ErrActorStopped, ErrActivation, ErrBadArguments, ErrUnknownKind, ErrUnknownMethod,
	ErrNoActor, ErrAccess, ErrNotOwner, ErrNoHost, ErrBackpressure, ErrBusy, ErrNotCommitted,
}

// handlerError wraps a handler's error that contains errors of the handler's own calls. errors.Is
// and errors.As see through it, except for notDone errors of those inner calls.
type handlerError struct{ err error }

// ofHandler returns err, or a handlerError if there is a CallError in it.
func ofHandler(err error) error {
	if _, ok := errors.AsType[*CallError](err); !ok {
		return err
	}
	return &handlerError{err}
}

func (h *handlerError) Error() string { return h.err.Error() }

// RolledBack is for txn.RolledBack.
func (h *handlerError) RolledBack() bool { return txn.RolledBack(h.err) }

func (h *handlerError) Is(target error) bool {
	if slices.Contains(notDone, target) {
		return isBeforeCalls(h.err, target)
	}
	return errors.Is(h.err, target)
}

func (h *handlerError) As(target any) bool {
	s, ok := target.(**sentinel)
	if !ok {
		return errors.As(h.err, target)
	}
	var found *sentinel
	if !errors.As(h.err, &found) || !h.Is(found) {
		return false
	}
	*s = found
	return true
}

// isBeforeCalls is errors.Is, except that it does not look inside a CallError.
func isBeforeCalls(err, target error) bool {
	if err == target { //nolint:errorlint // this is errors.Is
		return true
	}
	switch x := err.(type) { //nolint:errorlint // the same
	case *CallError:
		return false
	case interface{ Unwrap() error }:
		return isBeforeCalls(x.Unwrap(), target)
	case interface{ Unwrap() []error }:
		return slices.ContainsFunc(x.Unwrap(), func(err error) bool { return isBeforeCalls(err, target) })
	}
	return false
}

// SafeToRetry reports whether the request certainly had no effect. If it returns false, the
// handler ran or may have run: retry only idempotent messages.
func (e *CallError) SafeToRetry() bool { return !e.Sent }

// CycleError is the error of a call that would wait for its own caller. It
// matches ErrCallCycle.
type CycleError struct {
	// Chain lists the actors from the first caller to the repeated target.
	Chain []Ref
}

// Error prints the chain.
func (e *CycleError) Error() string {
	text := ErrCallCycle.Error() + ": "
	for i, ref := range e.Chain {
		if i > 0 {
			text += " -> "
		}
		text += ref.String()
	}
	return text
}

// Unwrap returns ErrCallCycle. Other nodes receive only that error, without the Chain field.
func (e *CycleError) Unwrap() error { return ErrCallCycle }

// errorCode returns the code and text under which err crosses nodes.
func errorCode(err error) (code Code, user int32, text string) {
	if s, ok := errors.AsType[*sentinel](err); ok {
		return s.code, 0, err.Error()
	}
	if c, ok := errors.AsType[Coder](err); ok {
		return CodeUser, c.ErrorCode(), err.Error()
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return codeOf(ErrTimeout), 0, err.Error()
	case errors.Is(err, context.Canceled):
		return codeOf(ErrCanceled), 0, err.Error()
	}
	return CodeUser, 0, err.Error()
}

// soundError returns err, or a substitute if the methods of err panic. That is typical of a nil
// pointer returned as an error, and would otherwise first happen when the error is encoded for
// another node.
func soundError(err error) (sound error) {
	if err == nil {
		return nil
	}
	defer func() {
		if v := recover(); v != nil {
			sound = fmt.Errorf("cannot format an error of type %T, its methods panic: %v", err, v)
		}
	}()
	errorCode(err)
	return err
}

// remoteError is a sentinel that arrived from another node with its text.
type remoteError struct {
	text string
	is   error
}

func (e *remoteError) Error() string { return e.text }

func (e *remoteError) Unwrap() error { return e.is }

// errorFromCode is the inverse of errorCode. An unknown code of a newer
// version becomes a UserError: its text is kept, its identity is not guessed.
func errorFromCode(code Code, user int32, text string) error {
	if base, ok := sentinels[code]; ok {
		if text == base.Error() {
			return base
		}
		return &remoteError{text: text, is: base}
	}
	return &UserError{Code: user, Text: text}
}

// These values mark an encoded error for which txn.RolledBack holds.
const (
	codeRolledBack Code  = 37 // replaces CodeUser if there is no user code
	userRolledBack int32 = 1  // the user code beside the code of a sentinel
)

// remoteRollbackError is such an error from another node.
type remoteRollbackError struct{ error }

func (e remoteRollbackError) Unwrap() error { return e.error }

// RolledBack is for txn.RolledBack.
func (remoteRollbackError) RolledBack() bool { return true }

// appendError and parseError encode an error at the end of a frame.
func appendError(b []byte, err error) []byte {
	code, user, text := errorCode(err)
	if user == 0 && txn.RolledBack(err) {
		if code == CodeUser {
			code = codeRolledBack
		} else {
			user = userRolledBack
		}
	}
	b = binary.AppendVarint(b, int64(code))
	b = binary.AppendVarint(b, int64(user))
	return append(b, text...)
}

func parseError(b []byte) error {
	r := fields.Reader{Rest: b}
	code, user := Code(r.Varint()), int32(r.Varint())
	if r.Bad {
		return frame.ErrMalformed
	}
	err := errorFromCode(code, user, string(r.Rest))
	if code == codeRolledBack || user == userRolledBack && sentinels[code] != nil {
		return remoteRollbackError{err}
	}
	return err
}

// These errors usually indicate a programming mistake, so their texts include the remedy. Clients
// and other nodes do not get them, because such details could reveal names.
var (
	errNotStarted  = fmt.Errorf("%w: call Start first", ErrStopped)
	errNoSender    = fmt.Errorf("%w: the sender is nil, or an actor that no node has activated yet", ErrNoActor)
	errHiddenCycle = fmt.Errorf("%w: possible call cycle: the calling handler passed neither its context nor its actor", ErrTimeout)
	errNotSpawned  = fmt.Errorf("%w: local actors are created by Spawn, and no longer exist once they stop", ErrNoActor)
)

// explainTimeout replaces ErrTimeout with errHiddenCycle if a handler made the call without its
// context or its actor, which hides a call cycle (U3).
func (h *sending) explainTimeout(ctx context.Context, err error) error {
	if err != ErrTimeout || h.from != nil || h.node.inherit(ctx).cell != nil || !insideTurn() { //nolint:errorlint // the sweeper's own
		return err
	}
	return errHiddenCycle
}

// unknownKind is the error for the name of a kind that is not registered.
func (n *Node) unknownKind(name string) error {
	var names []string
	for _, k := range n.sortedKinds() {
		names = append(names, k.name)
	}
	return fmt.Errorf("%w: %q is not registered on this node%s", ErrUnknownKind, name, among(name, names))
}

// unknownMethod is the error for the name of a method that is no handler.
func (k *kind) unknownMethod(name string) error {
	if m, ok := k.typ.MethodByName(name); ok && hooks[name] == nil && !fromActor(m) {
		return fmt.Errorf("%w: %s has no handler %q, though %v has the method: run \"troupe gen\" again, if it is not marked //troupe:ignore",
			ErrUnknownMethod, k.name, name, k.typ)
	}
	if len(k.methods) == 0 {
		return fmt.Errorf("%w: %s has no handler %q: handlers are exported methods, and %v has none", ErrUnknownMethod, k.name, name, k.typ)
	}
	names := make([]string, len(k.methods))
	for i, m := range k.methods {
		names[i] = m.Info().Name
	}
	return fmt.Errorf("%w: %s has no handler %q%s", ErrUnknownMethod, k.name, name, among(name, names))
}

// among returns the end of the error text for a name that is not in names. It suggests the valid
// names.
func among(name string, names []string) string {
	const most = 12
	for _, other := range names {
		if strings.EqualFold(other, name) {
			return fmt.Sprintf(", but %q", other)
		}
	}
	switch {
	case len(names) == 0:
		return ""
	case len(names) > most:
		return fmt.Sprintf(", only %s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return ", only " + strings.Join(names, ", ")
}

// cannotSpawn returns the error of Spawn for a kind that is not Local.
func (k *kind) cannotSpawn() error {
	return fmt.Errorf("%w: %q is a %s kind, whose actors need no Spawn: send to them; Spawn is for kinds declared with Local",
		ErrBadConfig, k.name, classNames[k.class])
}

// misplaced returns a clearer error for a call by name that omits the result parameter, so that its
// first argument is in that position.
func misplaced(method string, result any, err error) error {
	if _, ok := result.(resultList); ok || result == nil || !errors.Is(err, ErrBadArguments) ||
		reflect.TypeOf(result).Kind() == reflect.Pointer {
		return err
	}
	return fmt.Errorf("%w: %s: before the arguments comes a pointer for the result, or nil; got %T", ErrBadArguments, method, result)
}

// plural returns "1 argument", "2 arguments".
func plural(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprint(n, " ", what)
}

// metaError maps an error of the metadata store to a sentinel error of this package.
func metaError(err error) error {
	for _, m := range []struct{ from, to error }{
		{core.ErrFormat, ErrVersion},
		{transport.ErrVersion, ErrVersion},
		{metastore.ErrNoQuorum, ErrNoQuorum},
		{metastore.ErrInDoubt, ErrNoQuorum},
		{metastore.ErrOverloaded, ErrBackpressure},
		{metastore.ErrClosed, ErrStopped},
		{metastore.ErrSessionLost, ErrLeaseLost},
		{metastore.ErrOwned, ErrLeaseHeld},
		{metastore.ErrStale, ErrLeaseLost},
		{metastore.ErrDraining, ErrStopped},
	} {
		if errors.Is(err, m.from) {
			return fmt.Errorf("%w: %w", m.to, err)
		}
	}
	return err
}

// memberError is metaError for changes of the voters, which are tried until ctx
// ends.
func memberError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", ErrNoQuorum, err)
	}
	return metaError(err)
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// The texts of loadCauses begin with these.
const (
	overloadedText  = "server overloaded: "
	unavailableText = "server unavailable: "
)

// loadCauses lists the errors that load can cause, with their texts for clients. The first match counts,
// so an error precedes those that it wraps.
var loadCauses = [...]struct {
	err  error
	text string
}{
	{troupe.ErrMailboxFull, overloadedText + "mailbox full"},
	{troupe.ErrBackpressure, overloadedText + "send queue full"},
	{troupe.ErrBusy, overloadedText + "admission queue full"},
	{troupe.ErrOutboxFull, overloadedText + "outbox full"},
	{troupe.ErrSequenceExhausted, overloadedText + "too many new IDs"},
	{ErrSlow, overloadedText + "push buffer full"},
	{orm.ErrBacklog, overloadedText + "database too slow"},
	{orm.ErrUnsaved, overloadedText + "database too slow"},
	{orm.ErrLocked, overloadedText + "document locked"},
	{troupe.ErrTimeout, overloadedText + "timed out"},
	{context.DeadlineExceeded, overloadedText + "timed out"},
	// A node that is too slow also loses connections and leases.
	{troupe.ErrUnreachable, unavailableText + "node unreachable"},
	{troupe.ErrNoQuorum, unavailableText + "no quorum"},
	{troupe.ErrNoHost, unavailableText + "no node for this request"},
	{troupe.ErrFenced, unavailableText + "actor moved"},
	{troupe.ErrLeaseLost, unavailableText + "lease lost"},
	{troupe.ErrWorkerLeaseExpired, unavailableText + "lease lost"},
	{troupe.ErrActorStopped, unavailableText + "actor stopped"},
	{troupe.ErrStopped, unavailableText + "node stopped"},
}

// loadCause returns the text of the overload that has caused err, or "". It also compares texts, because the
// errors of nested calls and those of package orm on another node have no other identity. An error can quote
// a client's input, so the result must never decide whether a request may have run.
func loadCause(err error) string {
	text := err.Error()
	for _, c := range loadCauses {
		if errors.Is(err, c.err) || strings.Contains(text, c.err.Error()) {
			return c.text
		}
	}
	return ""
}

// because returns s with the overload that has caused err before its text. Without one, it returns s itself.
func (s *StatusError) because(err error) *StatusError {
	cause := loadCause(err)
	if cause == "" {
		return s
	}
	return &StatusError{Code: s.Code, Text: cause + "; " + s.Text}
}

// A loadError is the failure of a request under load. It hides the chain of its cause, which is only for the log.
type loadError struct {
	status *StatusError
	cause  error
}

func (e *loadError) Error() string { return e.cause.Error() }

func (e *loadError) Unwrap() error { return e.status }

// newLoadError returns nil unless load has caused err. code is that of the request's own error, or troupe.CodeUser
// if the error is of a nested call or has no code.
func newLoadError(err error, code troupe.Code) *loadError {
	status := &StatusError{Code: uint32(code), Text: errInDoubt.Text}
	switch {
	case hasNotRun(err) && code == troupe.CodeUser:
		status = errBusy
	case hasNotRun(err):
		status.Text = errNotDone.Text
	case code == troupe.CodeUser, meansNotRun(code):
		status = errInDoubt
	}
	if named := status.because(err); named != status {
		return &loadError{named, err}
	}
	return nil
}

// hasNotRun reports whether err is of a request that has certainly had no effect.
func hasNotRun(err error) bool {
	call, isCall := errors.AsType[*troupe.CallError](err)
	return isCall && call.SafeToRetry()
}

// meansNotRun reports whether a client may conclude from a code that its request has had no effect.
// A handler that has run can return such an error too, as that of troupe.Publish.
func meansNotRun(code troupe.Code) bool {
	err := troupe.DecodeError(code, 0, "")
	return errors.Is(err, troupe.ErrMailboxFull) || errors.Is(err, troupe.ErrBackpressure) || errors.Is(err, troupe.ErrBusy)
}

// logFailure logs a request that has failed under load, or whose client does not get the cause.
func (s *session) logFailure(target troupe.Ref, method uint32, status *StatusError, err error) {
	_, isLoad := errors.AsType[*loadError](err)
	isRollback := status.Is(errNotDone) && !errors.Is(err, troupe.ErrConflict) // conflicts are routine
	key, message := fmt.Sprint(target.Kind, method), "gate: request failed"
	switch {
	case isLoad && strings.HasPrefix(status.Text, overloadedText):
		key, message = status.Text, "gate: request failed under load; relieve the actor, node or database that the error names"
	case isLoad && status.Code >= CodeInternal, isRollback, status == errInternal:
	default:
		return
	}
	s.g.failures.Log(s.g.log, slog.LevelWarn, key, message, "player", s.who.Player, "target", target, "method", method, "error", quote(err.Error()))
}

// SPDX-License-Identifier: MIT

package gate

import (
	"errors"
	"fmt"

	"github.com/troupe-go/troupe"
)

// StatusError is the outcome of a request as the client sees it. A Backend returns
// it (wrapped or not) to choose code and text; any other error reaches the
// client as CodeInternal without its text, which may name hosts or ids.
type StatusError struct {
	// Code is a troupe.Code (below 1000) or one of the gate's codes.
	Code uint32
	// User is the handler's own error number, for troupe.CodeUser.
	User int32
	// Text is shown to the client. It is cut at 1 KiB.
	Text string
}

// Error returns the text with the codes.
func (s *StatusError) Error() string {
	return fmt.Sprintf("gate: status %d/%d: %s", s.Code, s.User, s.Text)
}

// Is matches a StatusError with the same code and, if set, the same user code.
func (s *StatusError) Is(target error) bool {
	t, ok := target.(*StatusError)
	return ok && t.Code == s.Code && (t.User == 0 || t.User == s.User)
}

// The gate's own status codes. They start above troupe.Code's range; they are
// appended, never reused.
const (
	CodeOK       uint32 = 0
	CodeInternal uint32 = 1000 // the text is in the gate's log
	CodeBusy     uint32 = 1001 // a limit was reached; the request had no effect
	CodeDenied   uint32 = 1002 // not callable by this client; no effect
	CodeNoRoute  uint32 = 1003 // no such route; no effect
	CodeUnknown  uint32 = 1004 // in doubt: the request may have had its effect
	CodeNotDone  uint32 = 1005 // the handler's transaction was rolled back; try again
	CodeBadBody  uint32 = 1006 // an attached client's request cannot be decoded; no effect
)

var (
	errBusy     = &StatusError{Code: CodeBusy, Text: "busy, try again"}
	errDenied   = &StatusError{Code: CodeDenied, Text: "not allowed"}
	errNoRoute  = &StatusError{Code: CodeNoRoute, Text: "no such route"}
	errInternal = &StatusError{Code: CodeInternal, Text: "internal error"}
	errInDoubt  = &StatusError{Code: CodeUnknown, Text: "outcome unknown"}
	errNotDone  = &StatusError{Code: CodeNotDone, Text: "not done, try again"}
	// errInFlight and errRoutedRate refuse a request at Limits.InFlight and Limits.RoutedPerSecond.
	errInFlight   = &StatusError{Code: CodeBusy, Text: overloadedText + "too many requests; " + errBusy.Text}
	errRoutedRate = &StatusError{Code: CodeBusy, Text: "too many requests on routes; " + errBusy.Text}
	// errLargeReply: the request has had its effect.
	errLargeReply = &StatusError{Code: CodeUnknown, Text: "the reply is too large"}
)

// The user error numbers by which ErrDuplicate, errSilent and errReplaced cross nodes.
const (
	duplicateCode = 1_700_001
	silentCode    = 1_700_002
	replacedCode  = 1_700_003
)

// Errors of the gate's Go API.
var (
	// ErrNoSession means that this gate has no session with that ID.
	ErrNoSession = errors.New("gate: no such session")
	// ErrStale means that the push came from an activation that a newer one has replaced.
	ErrStale = errors.New("gate: push from an older activation")
	// ErrSlow means that the session's send queue is full. Depending on Config.OnSlow, the
	// push was dropped or the session was closed.
	ErrSlow = errors.New("gate: client too slow")
	// ErrStopped means that the gate is stopped or stopping.
	ErrStopped = errors.New("gate: stopped")
	// ErrToken means that a token is malformed, forged, expired, or issued for another
	// purpose.
	ErrToken = errors.New("gate: invalid token")
	// ErrReload means that the session cannot be resumed. The client must log in again.
	ErrReload = errors.New("gate: session cannot be resumed")
	// ErrDuplicate means that the player has a session and the policy refuses another.
	// Backend.SessionChanged returns it to refuse a login. errors.Is matches it across
	// nodes.
	ErrDuplicate error = &troupe.UserError{Code: duplicateCode, Text: "gate: player is already connected"}
	// errSilent refuses a login while the gate with the player's other session
	// does not respond. That gate's lease decides whether it is alive, so the
	// client is told to retry.
	errSilent error = &troupe.UserError{Code: silentCode, Text: "gate: the gate of the player's session does not answer"}
	// errReplaced refuses an automatic login.
	errReplaced  error = &troupe.UserError{Code: replacedCode, Text: "gate: the player has logged in elsewhere"}
	errNotJoined       = errors.New("gate: gate.Join was not called on this node")
	// ErrConfig means that a Config value is invalid. The error text names the field.
	ErrConfig = errors.New("gate: bad configuration")
)

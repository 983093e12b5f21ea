// SPDX-License-Identifier: MIT

package cause

import "encoding/hex"

// An action is an operator's request or a job. Its ID travels as a trace context that is not sampled, so
// it follows calls, transactions and durable messages.
// Package audit stores the operator, the reason and the job under that ID.

// Trace is troupe.TraceContext.
type Trace = struct {
	TraceID [16]byte
	SpanID  [8]byte
	Flags   byte
}

const (
	// actionSpan is the span ID that marks an action. A trace that is not sampled keeps its span ID.
	actionSpan = "troupeop"
	// actionFlags is traceLinked of package troupe, which keeps timers from continuing the trace.
	actionFlags = 0x80
)

// TraceOfAction returns the trace context that carries an action.
func TraceOfAction(id [16]byte) Trace {
	return Trace{TraceID: id, SpanID: [8]byte([]byte(actionSpan)), Flags: actionFlags}
}

// IsAction reports whether a trace context carries an action.
func IsAction(t Trace) bool { return string(t.SpanID[:]) == actionSpan }

// ActionOf returns the hexadecimal ID of the action that a trace context carries, or "".
func ActionOf(t Trace) string {
	if !IsAction(t) {
		return ""
	}
	return hex.EncodeToString(t.TraceID[:])
}

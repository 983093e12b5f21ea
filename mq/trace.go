// SPDX-License-Identifier: MIT

// The W3C trace context in the headers of a message.

package mq

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/troupe-go/troupe"
)

const (
	headerTraceparent = "traceparent"
	// headerTraceFlags has TraceContext.Flags if troupe has set bits of its own. OpenTelemetry's
	// propagators refuse a traceparent with unknown flags.
	headerTraceFlags = "Troupe-Trace-Flags"
	// standardFlags are "sampled" and "random trace ID".
	standardFlags = 0x03
)

// setTrace writes the headers for troupe.Letter.Trace, which may be empty.
func setTrace(header nats.Header, traceparent string) {
	tc, ok := troupe.ParseTraceparent(traceparent)
	if !ok {
		return
	}
	if tc.Flags&^standardFlags != 0 {
		header.Set(headerTraceFlags, fmt.Sprint(tc.Flags))
	}
	tc.Flags &= standardFlags
	header.Set(headerTraceparent, tc.Traceparent())
}

// traceOf returns the zero TraceContext if the header is missing or malformed. External programs
// may spell its name in any letter case.
func traceOf(header nats.Header) (tc troupe.TraceContext) {
	for key, values := range header {
		if !strings.EqualFold(key, headerTraceparent) || len(values) == 0 {
			continue
		}
		tc, ok := troupe.ParseTraceparent(strings.TrimSpace(values[0]))
		tc.Flags &= standardFlags
		if flags, err := strconv.ParseUint(header.Get(headerTraceFlags), 10, 8); ok && err == nil {
			tc.Flags = byte(flags)
		}
		return tc
	}
	return tc
}

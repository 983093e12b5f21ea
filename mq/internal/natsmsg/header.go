// SPDX-License-Identifier: MIT

package natsmsg

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
)

// The names of headers.
const (
	// Number and At have those fields of troupe.Letter, if an actor is the sender.
	Number = "Troupe-Number"
	At     = "Troupe-At"

	contentType = "Content-Type"
	traceparent = "traceparent"
	// traceFlags has TraceContext.Flags if troupe has set bits of its own. OpenTelemetry's
	// propagators refuse a traceparent with unknown flags.
	traceFlags = "Troupe-Trace-Flags"
)

const (
	typeJSON = "application/json"
	// standardFlags are "sampled" and "random trace ID".
	standardFlags = 0x03
)

// Header converts to and from nats.Header.
type Header map[string][]string

// Get returns the first value of a header, or "". Programs may spell the name in any letter case.
func (h Header) Get(name string) string {
	for key, values := range h {
		if len(values) > 0 && strings.EqualFold(key, name) {
			return strings.TrimSpace(values[0])
		}
	}
	return ""
}

// Int returns 0 if the header is missing or no integer.
func (h Header) Int(name string) int64 {
	n, err := strconv.ParseInt(h.Get(name), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// IsJSON reports whether the body is JSON.
func (h Header) IsJSON() bool {
	media, _, _ := strings.Cut(h.Get(contentType), ";")
	return strings.EqualFold(strings.TrimSpace(media), typeJSON)
}

// SetJSON marks the body as JSON.
func (h Header) SetJSON() { h[contentType] = []string{typeJSON} }

// Trace returns the value of troupe.Letter.Trace. It is empty if the header is missing or malformed.
func (h Header) Trace() string {
	tc, ok := troupe.ParseTraceparent(h.Get(traceparent))
	if !ok {
		return ""
	}
	tc.Flags &= standardFlags
	if flags, err := strconv.ParseUint(h.Get(traceFlags), 10, 8); err == nil {
		tc.Flags = byte(flags)
	}
	return tc.Traceparent()
}

// SetTrace is the reverse of Trace.
func (h Header) SetTrace(trace string) {
	tc, ok := troupe.ParseTraceparent(trace)
	if !ok {
		return
	}
	if tc.Flags&^standardFlags != 0 {
		h[traceFlags] = []string{fmt.Sprint(tc.Flags)}
	}
	tc.Flags &= standardFlags
	h[traceparent] = []string{tc.Traceparent()}
}

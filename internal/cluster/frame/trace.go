// SPDX-License-Identifier: MIT

package frame

// Trace is a W3C trace context.
type Trace struct {
	TraceID [16]byte
	SpanID  [8]byte
	Flags   byte
}

const traceBytes = 25

func (t *Trace) append(b []byte) []byte {
	return append(append(append(b, t.TraceID[:]...), t.SpanID[:]...), t.Flags)
}

// parseTrace takes at least traceBytes.
func parseTrace(b []byte) *Trace {
	return &Trace{TraceID: [16]byte(b[:16]), SpanID: [8]byte(b[16:24]), Flags: b[24]}
}

// topicTraceHead is the tag and length of the first field of a traced topic message. The field has
// the highest protobuf field number, so decoders skip it.
const topicTraceHead = "\xfa\xff\xff\xff\x0f\x19"

// AppendTopicTrace starts the message of a TypePublish frame with t, unless t is nil.
func AppendTopicTrace(b []byte, t *Trace) []byte {
	if t == nil {
		return b
	}
	return t.append(append(b, topicTraceHead...))
}

// TopicTrace returns the trace context of the message of a TypePublish frame, or nil.
func TopicTrace(message []byte) *Trace {
	const head = len(topicTraceHead)
	if len(message) < head+traceBytes || string(message[:head]) != topicTraceHead {
		return nil
	}
	return parseTrace(message[head:])
}

// SPDX-License-Identifier: MIT

// Names, kinds and attributes of spans, after OpenTelemetry's semantic conventions.

package otel

import (
	"errors"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/troupe-go/troupe"
)

// target returns "kind/Method", or the name of an event.
func target(s *troupe.SpanInfo) string {
	if s.To.IsZero() {
		return s.Method
	}
	return s.To.Kind + "/" + s.Method
}

// nameOf returns a name without actor keys, so that backends can group spans by it.
func nameOf(s *troupe.SpanInfo) (string, trace.SpanKind) {
	switch s.Kind {
	case troupe.SpanRequest:
		return target(s), trace.SpanKindServer
	case troupe.SpanCall:
		return target(s), trace.SpanKindClient
	case troupe.SpanActivate:
		return "activate " + s.To.Kind, trace.SpanKindInternal
	case troupe.SpanTimer:
		return "timer " + s.To.Kind, trace.SpanKindInternal
	case troupe.SpanPublish:
		return "publish", trace.SpanKindProducer
	case troupe.SpanStore:
		return s.Method + " " + s.Collection, trace.SpanKindClient
	case troupe.SpanSend:
		return "send " + target(s), trace.SpanKindProducer
	case troupe.SpanProcess:
		return "process " + target(s), trace.SpanKindConsumer
	case troupe.SpanTransaction:
		return "transaction", trace.SpanKindInternal
	case troupe.SpanTurn, troupe.SpanSubscriber:
	}
	switch {
	case s.OneWay:
		return target(s), trace.SpanKindConsumer
	case s.Remote:
		return target(s), trace.SpanKindServer
	}
	return target(s), trace.SpanKindInternal
}

func attributesOf(s *troupe.SpanInfo, hideIDs bool) []attribute.KeyValue {
	list := append(make([]attribute.KeyValue, 0, 8), attribute.String("troupe.node", s.Node))
	add := func(key, value string) { list = append(list, attribute.String(key, value)) }
	if !hideIDs && !s.To.IsZero() {
		add("troupe.actor.id", validText(s.To.String()))
	}
	if !hideIDs && !s.From.IsZero() {
		add("troupe.sender.id", validText(s.From.String()))
	}
	switch s.Kind {
	case troupe.SpanRequest, troupe.SpanCall, troupe.SpanTurn:
		add("rpc.system.name", "troupe")
		add("rpc.method", target(s))
	case troupe.SpanStore:
		add("db.operation.name", s.Method)
		add("db.collection.name", s.Collection)
	case troupe.SpanPublish, troupe.SpanSend, troupe.SpanProcess:
		add("messaging.system", "troupe")
		if s.Kind == troupe.SpanProcess {
			add("messaging.operation.type", "process")
		} else {
			add("messaging.operation.type", "send")
		}
		if !hideIDs || s.Kind != troupe.SpanPublish {
			add("messaging.destination.name", validText(target(s)))
		}
	case troupe.SpanActivate, troupe.SpanTimer, troupe.SpanSubscriber, troupe.SpanTransaction:
	}
	if s.Kind == troupe.SpanTurn {
		list = append(list, attribute.Float64("troupe.mailbox.wait", s.Wait.Seconds()))
	}
	return list
}

// validText replaces invalid UTF-8, for which an OTLP exporter would drop the whole batch.
func validText(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }

// recordOutcome never records the text of a handler's error, which may quote arguments.
func recordOutcome(span trace.Span, kind troupe.SpanKind, err error) {
	outcome := attribute.Key("troupe.outcome")
	if err == nil {
		span.SetAttributes(outcome.String("done"))
		return
	}
	if refusal := troupe.Coder(nil); errors.As(err, &refusal) && refusal.ErrorCode() != 0 { // the game's own error is no fault
		result := "done"
		if kind == troupe.SpanTransaction {
			result = "not done"
		}
		span.SetAttributes(outcome.String(result), attribute.String("rpc.response.status_code", strconv.Itoa(int(refusal.ErrorCode()))))
		return
	}
	code, _, _ := troupe.EncodeError(err)
	cause := "_OTHER"
	if sentinel := errors.Unwrap(troupe.DecodeError(code, 0, "")); sentinel != nil {
		cause = strings.TrimPrefix(sentinel.Error(), "troupe: ")
	}
	span.SetAttributes(outcome.String(outcomeOf(kind, err)), attribute.String("error.type", cause))
	span.SetStatus(codes.Error, cause)
}

// outcomeOf tells what a span that waits for other work knows after an error.
func outcomeOf(kind troupe.SpanKind, err error) string {
	var call *troupe.CallError
	waits := kind == troupe.SpanRequest || kind == troupe.SpanCall || kind == troupe.SpanStore
	switch {
	case kind == troupe.SpanTransaction && !errors.Is(err, troupe.ErrNotCommitted):
		return "unknown"
	case kind == troupe.SpanTransaction, kind == troupe.SpanCall && errors.As(err, &call) && call.SafeToRetry():
		return "not done"
	case waits && (errors.Is(err, troupe.ErrTimeout) || errors.Is(err, troupe.ErrCanceled) || errors.Is(err, troupe.ErrUnreachable)):
		return "unknown"
	}
	return "failed"
}

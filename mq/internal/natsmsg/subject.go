// SPDX-License-Identifier: MIT

// Package natsmsg has the subjects and headers of durable messages and events in NATS. It does not import NATS.
//
// The subject of a message is NAME.kind.key.to.kind.key.Handler, and that of an event is NAME.kind.key.event.name.
// The sender comes first. A string key is written @name. A byte that a token cannot contain is written =XX in
// hexadecimal, and an empty token is written =.
package natsmsg

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
)

const (
	// DefaultName is the default of NAME, which is also the name of the stream of messages.
	DefaultName = "game"
	// EventsSuffix completes the name of the stream of events.
	EventsSuffix = "_events"
	// BridgeGroup is the consumer group whose events the bridge publishes.
	BridgeGroup = "troupe-nats"
)

// Escape returns text as one token of a subject.
func Escape(text string) string {
	if text == "" {
		return "="
	}
	var b strings.Builder
	for _, c := range []byte(text) {
		if c <= ' ' || strings.IndexByte("\x7f.*>=", c) >= 0 {
			fmt.Fprintf(&b, "=%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// Unescape is the reverse of Escape.
func Unescape(token string) (string, error) {
	if token == "=" {
		return "", nil
	}
	var b strings.Builder
	for {
		plain, rest, hasCode := strings.Cut(token, "=")
		b.WriteString(plain)
		if !hasCode {
			return b.String(), nil
		}
		code, err := strconv.ParseUint(rest[:min(len(rest), 2)], 16, 8)
		if err != nil || len(rest) < 2 {
			return "", fmt.Errorf("%.200q has no hexadecimal byte after =", token)
		}
		b.WriteByte(byte(code))
		token = rest[2:]
	}
}

// Address returns the two tokens that name an actor. The first token of a local actor is kind==node.
func Address(actor troupe.Ref) string {
	kind := Escape(actor.Kind)
	if actor.Node != "" {
		kind += "==" + Escape(actor.Node)
	}
	if actor.Name != "" {
		return kind + ".@" + Escape(actor.Name)
	}
	return kind + "." + strconv.FormatInt(actor.ID, 10)
}

// ParseAddress is the reverse of Address.
func ParseAddress(kind, key string) (actor troupe.Ref, err error) {
	kind, node, _ := strings.Cut(kind, "==")
	actor.Kind, err = Unescape(kind)
	if err != nil {
		return actor, err
	}
	actor.Node, err = Unescape(node)
	if err != nil {
		return actor, err
	}
	name, isName := strings.CutPrefix(key, "@")
	if isName {
		actor.Name, err = Unescape(name)
	} else {
		actor.ID, err = strconv.ParseInt(key, 10, 64)
	}
	if err != nil || isName && actor.Name == "" {
		return troupe.Ref{}, fmt.Errorf("%.200q is no key: want a number, or @name", key)
	}
	return actor, nil
}

// MessageFilter matches the subjects of all messages.
func MessageFilter(name string) string { return name + ".*.*.to.>" }

// EventSubject returns the subject of an event. sender has two tokens.
func EventSubject(name, sender, event string) string { return name + "." + sender + ".event." + event }

// EventFilter matches the subjects of an event, or of all events if that is "*".
func EventFilter(name, event string) string { return EventSubject(name, "*.*", event) }

// EventOf returns the name of the event in a subject or a filter, or "".
func EventOf(subject string) string {
	if tokens := strings.Split(subject, "."); len(tokens) == 5 && tokens[3] == "event" {
		return tokens[4]
	}
	return ""
}

// SenderOf returns the two tokens of the sender in a subject, or empty ones.
func SenderOf(subject string) (kind, key string) {
	if tokens := strings.SplitN(subject, ".", 4); len(tokens) == 4 {
		return tokens[1], tokens[2]
	}
	return "", ""
}

// ParseMessage returns the receiver and the handler in the subject of a message.
func ParseMessage(subject string) (to troupe.Ref, method string, err error) {
	tokens := strings.Split(subject, ".")
	if len(tokens) != 7 || tokens[3] != "to" {
		return to, "", fmt.Errorf("%.200q is no message's subject: want NAME.program.instance.to.kind.key.Handler", subject)
	}
	if to, err = ParseAddress(tokens[4], tokens[5]); err == nil {
		method, err = Unescape(tokens[6])
	}
	return to, method, err
}

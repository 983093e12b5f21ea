// SPDX-License-Identifier: MIT

package mq

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
)

// The subject of a message to an actor is NAME.kind.key.to.kind.key.Handler,
// with the sender first. A string key is written @name. A byte that a subject
// token cannot contain is written =XX in hexadecimal, and an empty token is
// written =.

// part escapes text as one token of a subject.
func part(text string) string {
	if text == "" {
		return "="
	}
	if strings.IndexFunc(text, func(r rune) bool { return !plain(byte(min(r, 0x80))) }) < 0 {
		return text
	}
	var b strings.Builder
	for i := range len(text) {
		if c := text[i]; plain(c) {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "=%02X", c)
		}
	}
	return b.String()
}

func plain(c byte) bool {
	return c > ' ' && c != 0x7f && c != '.' && c != '*' && c != '>' && c != '='
}

// unpart is the reverse of part.
func unpart(text string) (string, error) {
	if text == "=" {
		return "", nil
	}
	if !strings.Contains(text, "=") {
		return text, nil
	}
	var b strings.Builder
	for rest := text; rest != ""; {
		c := rest[0]
		if c != '=' {
			b.WriteByte(c)
			rest = rest[1:]
			continue
		}
		if len(rest) < 3 {
			return "", fmt.Errorf("%q ends within =XX", text)
		}
		n, err := strconv.ParseUint(rest[1:3], 16, 8)
		if err != nil {
			return "", fmt.Errorf("%q has no hexadecimal byte behind =", text)
		}
		b.WriteByte(byte(n))
		rest = rest[3:]
	}
	return b.String(), nil
}

// address returns the two parts that name an actor.
func address(ref troupe.Ref) string {
	if ref.Name != "" {
		return part(ref.Kind) + ".@" + part(ref.Name)
	}
	return part(ref.Kind) + "." + strconv.FormatInt(ref.ID, 10)
}

// senderAddress is address for a sender. For a local actor, the kind token also
// has the node name, after "==".
func senderAddress(ref troupe.Ref) string {
	if ref.Node != "" {
		return part(ref.Kind) + "==" + address(troupe.Ref{Kind: ref.Node, ID: ref.ID, Name: ref.Name})
	}
	return address(ref)
}

// maxLabel bounds the text that label keeps, in bytes.
const maxLabel = 200

// label is part for text of any length and any bytes, such as the id of Queue.As. Text that is too
// long or not UTF-8 is replaced by its beginning and a hash, after "==", which part never writes.
func label(text string) string {
	if len(text) <= maxLabel && utf8.ValidString(text) {
		return part(text)
	}
	return part(strings.ToValidUTF8(text[:min(len(text), 32)], "")) + "==" + digest(text)
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:16])
}

// class says what a message of the main stream is.
type class int

const (
	classMessage  class = iota // a message to an actor, or an invalid one
	classEvent                 // NAME.kind.key.event.name
	classInternal              // see restored.go
)

func classOf(subject string) class {
	switch strings.Count(subject, ".") {
	case 3:
		if _, rest, _ := strings.Cut(subject, "."); "."+rest == witnessSubject || "."+rest == barrierSubject || strings.HasSuffix(rest, sentSuffix) {
			return classInternal
		}
	case 4:
		if strings.Split(subject, ".")[3] == "event" {
			return classEvent
		}
	}
	return classMessage
}

// isToSender reports whether a valid subject of a message to an actor has the same sender and receiver.
func isToSender(subject string) bool {
	parts := strings.Split(subject, ".")
	return parts[1] == parts[4] && parts[2] == parts[5]
}

// parseAddress is the reverse of address.
func parseAddress(kind, key string) (troupe.Ref, error) {
	kind, err := unpart(kind)
	if err != nil {
		return troupe.Ref{}, err
	}
	if name, ok := strings.CutPrefix(key, "@"); ok {
		if name, err = unpart(name); err == nil && name == "" {
			err = fmt.Errorf("%q is no key", key)
		}
		return troupe.Name(kind, name), err
	}
	id, err := strconv.ParseInt(key, 10, 64)
	if err != nil {
		return troupe.Ref{}, fmt.Errorf("%q is no key: want a number, or @name", key)
	}
	return troupe.ID(kind, id), nil
}

// messageSubject returns the subject of a message to an actor. sender is an
// address of two tokens.
func messageSubject(name, sender string, to troupe.Ref, method string) string {
	return name + "." + sender + ".to." + address(to) + "." + part(method)
}

// eventSubject returns the subject of an event. sender is an address of two
// tokens.
func eventSubject(name, sender, event string) string {
	return name + "." + sender + ".event." + part(event)
}

// parseDead returns the receiver and handler in a dead letter's subject,
// NAME_dead.kind.key.Handler.
func parseDead(subject string) (to troupe.Ref, method string, err error) {
	parts := strings.Split(subject, ".")
	if len(parts) != 4 {
		return to, "", fmt.Errorf("%q is no dead letter's subject", subject)
	}
	if to, err = parseAddress(parts[1], parts[2]); err == nil {
		method, err = unpart(parts[3])
	}
	return to, method, err
}

// senderOf returns the sending actor in a subject.
func senderOf(subject string) (troupe.Ref, error) {
	parts := strings.SplitN(subject, ".", 4)
	if len(parts) < 4 {
		return troupe.Ref{}, fmt.Errorf("%q has no sender", subject)
	}
	kind, node, local := strings.Cut(parts[1], "==")
	ref, err := parseAddress(kind, parts[2])
	if local && err == nil {
		ref.Node, err = unpart(node)
	}
	return ref, err
}

// parseMessageSubject returns the sender, receiver and handler in the subject of a
// message to an actor.
func parseMessageSubject(subject string) (from string, to troupe.Ref, method string, err error) {
	parts := strings.Split(subject, ".") // game.player.1.to.mailbox.7.Deliver
	if len(parts) != 7 || parts[3] != "to" {
		return subject, to, "", fmt.Errorf("%.200q is no message's subject: want NAME.kind.key.to.kind.key.Handler or NAME.kind.key.event.name", subject)
	}
	from = parts[1] + "/" + parts[2]
	if to, err = parseAddress(parts[4], parts[5]); err == nil {
		method, err = unpart(parts[6])
	}
	return from, to, method, err
}

// SPDX-License-Identifier: MIT

// One-way messages that fail or are dropped. No caller gets their error, so the node logs it, at a limited
// rate for each handler. The library's own messages have the level Debug, because their senders repeat them.

package troupe

import (
	"log/slog"
	"reflect"
	"strings"
	"unicode"

	"github.com/troupe-go/troupe/internal/wakeup"
)

// logOneWayFailure reports the error of the handler of e. m was the meta of e, and may be nil.
func logOneWayFailure(c *cell, e *envelope, m *meta, err error) {
	k, handler := c.kind, e.m.Info()
	if isUndeliverable(err) {
		letter := DeadLetter{To: c.ref(), Method: handler.Name, Reason: err}
		if m != nil {
			letter.From = m.from
		}
		k.count(CountDropUnreachable, 1)
		k.dropOneWay(handler.Number, letter)
		return
	}
	const text = "troupe: one-way message failed"
	if k.isLibraryHandler(handler.Number, handler.Name) {
		k.node.log.Debug(text, "to", c.ref(), "method", handler.Name, "err", err)
		return
	}
	k.oneWayLog.Log(k.node.log, slog.LevelWarn, handler.Name, text, "to", c.ref(), "method", handler.Name, "err", err)
}

// dropOneWay is Node.deadLetter for a message whose sender gets no error. number is that of its handler.
func (k *kind) dropOneWay(number int32, letter DeadLetter) {
	k.node.deadLetter(letter)
	name := letter.Method
	if handler, known := k.method(number); known {
		name = handler.Info().Name
	}
	if k.isLibraryHandler(number, name) || name == wakeup.SessionHandler {
		return
	}
	k.oneWayLog.Log(k.node.log, slog.LevelWarn, "dropped "+name, "troupe: one-way message dropped",
		"to", letter.To, "method", name, "from", letter.From, "err", letter.Reason)
}

// isLibraryHandler reports whether the library has both a handler and its senders.
func (k *kind) isLibraryHandler(number int32, name string) bool {
	isBuiltIn := number < 0 && number != topicMessageNumber
	return k.isLibrary || isBuiltIn || name == wakeup.RoomHandler || name == wakeup.MatchmakingHandler
}

// isLibraryActor reports whether a package of troupe has declared an actor type for itself. Examples export theirs.
func isLibraryActor(t reflect.Type) bool {
	isInPackage := strings.HasPrefix(t.PkgPath(), reflect.TypeFor[Actor]().PkgPath()+"/") && !strings.HasSuffix(t.PkgPath(), "_test")
	return isInPackage && strings.IndexFunc(t.Name(), unicode.IsLower) == 0
}

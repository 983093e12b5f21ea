// SPDX-License-Identifier: MIT

// The messages of attached clients in taps and traces. All of them arrive through one handler.

package troupe

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe/internal/show"
)

// A clientFrame is the argument of a show.FrameHandler. The zero value stands for any other message.
type clientFrame struct {
	frames show.Frames
	kind   string
	value  any
}

// frameIn copies the frame from e, whose method is m. Call it before the handler.
func (c *cell) frameIn(m erased, e *envelope) clientFrame {
	if m.Info().Name != show.FrameHandler {
		return clientFrame{}
	}
	if t, isTapped := m.(*tapped); isTapped {
		m = t.erased
	}
	frames, hasGates := Service[show.Frames](c.kind.node)
	holder, hasArgs := m.(interface {
		argsIn(e *envelope) reflect.Value
	})
	if !hasGates || !hasArgs {
		return clientFrame{}
	}
	args := holder.argsIn(e)
	if args.NumField() != 1 {
		return clientFrame{}
	}
	return clientFrame{frames, c.kind.name, show.Open(args.Field(0)).Interface()}
}

// spanMethod returns SpanInfo.Method for a message to c.
func (c *cell) spanMethod(e *envelope) string {
	handler := e.m.Info().Name
	if handler != show.FrameHandler {
		return handler
	}
	copied := *e // so that the envelopes of all callers can stay on their stacks
	return cmp.Or(c.frameIn(e.m, &copied).name(), handler)
}

// name returns the name of the frame's message, or "".
func (f clientFrame) name() string {
	if f.frames == nil {
		return ""
	}
	return f.frames.Name(f.kind, f.value)
}

// describe puts the frame's message into the note of a tap. Call it after the handler, which tells package gate its router.
func (f clientFrame) describe(note *Message, handler *MethodInfo) {
	name := f.name()
	if name == "" {
		return
	}
	note.Method, note.Via = name, "client"
	if slices.Contains(handler.Secret, note.Args[0].Name) {
		return
	}
	if message := f.frames.Message(f.kind, f.value); message != nil {
		note.Args[0] = Argument{Name: "request", Value: show.JSON(message, argumentRoom)}
	}
}

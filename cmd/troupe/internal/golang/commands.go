// SPDX-License-Identifier: MIT

// Room commands: their dispatcher on the server, and their wrapping in the Go client.

package golang

import (
	"go/types"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// RoomPackage imports package room, and returns its name in the file.
func (k *kindView) RoomPackage() string { return k.emitter.im.use(model.RoomPath, "room") }

// Import imports a top-level package of the standard library, and returns its name in the file.
func (k *kindView) Import(path string) string { return k.emitter.im.use(path, path) }

// carrier prints the functions with which a Go client wraps commands. ctx and client are package names.
func (e *emitter) carrier(ctx, client string) {
	field := func(num int32, name string, kind model.ValueKind, t types.Type) *model.Field {
		return &model.Field{Name: name, Num: num, Type: t, Elem: model.Value{Kind: kind, Type: t}}
	}
	bytes := types.NewSlice(types.Universe.Lookup("byte").Type())
	method := field(2, "Method", model.Int, types.Typ[types.Int32])
	method.Elem.Bits = 32
	args := &model.Message{Name: "troupeCommandArgs", Fields: []*model.Field{
		field(1, "Kind", model.String, types.Typ[types.String]), method, field(3, "Args", model.Bytes, bytes),
	}}
	reply := &model.Message{Name: "troupeCommandReply", Fields: []*model.Field{field(1, "Reply", model.Bytes, bytes)}}

	e.p(`// troupeCallCommand calls a command through the player's own actor.
func troupeCallCommand[R any](ctx %s.Context, session *%s.Client, kind string, method int32, args []byte, parseReply func([]byte, *R) error) (reply R, err error) {
	wrapped, err := %[2]s.Invoke(ctx, session, %[2]s.Route{}, %[3]d, troupeCommandAppendArgs, troupeCommandParseReply, troupeCommandArgs{kind, method, args})
	if err == nil {
		err = parseReply(wrapped.Reply, &reply)
	}
	return reply, err
}

// troupeSendCommand sends a one-way command through the player's own actor.
func troupeSendCommand(session *%[2]s.Client, kind string, method int32, args []byte) error {
	return session.SendRoute(%[2]s.Route{}, %[4]d, troupeCommandAppendArgs(nil, &troupeCommandArgs{kind, method, args}))
}
`, ctx, client, model.RoomCallNumber, model.RoomSendNumber)
	for _, m := range []*model.Message{args, reply} {
		e.p("type %s struct {\n%s}\n", m.Name, e.structBody(m))
	}
	e.topAppend(args, "troupeCommand", "Args")
	e.topParse(reply, "troupeCommand", "Reply")
}

// SPDX-License-Identifier: MIT

// Rooms and their players: commands, and the methods that carry them.

package load

import (
	"go/types"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// embedsFromRoom reports whether t embeds the named type of package room, directly or through other structs.
func embedsFromRoom(t types.Type, name string) bool {
	st, ok := t.Underlying().(*types.Struct)
	if !ok {
		return false
	}
	for f := range st.Fields() {
		if f.Embedded() && (isNamed(pointee(f.Type()), model.RoomPath, name) || embedsFromRoom(f.Type(), name)) {
			return true
		}
	}
	return false
}

// carrierNumber returns the fixed method number of a carrier, and 0 for any other method.
func carrierNumber(fn *types.Func) int32 {
	if !isNamed(pointee(fn.Signature().Recv().Type()), model.RoomPath, "Player") {
		return 0
	}
	switch fn.Name() {
	case "RoomCall":
		return model.RoomCallNumber
	case "RoomSend":
		return model.RoomSendNumber
	}
	return 0
}

// makeCommand turns a client method of a room into a command. A command has server access, because a
// client that could call it by a route would choose its own seat.
func (s *scanner) makeCommand(k *model.Kind, m *model.Method, sig *types.Signature) {
	if params := sig.Params(); params.Len() < 2 || !isNamed(params.At(1).Type(), model.RoomPath, "Seat") {
		s.errs.add(m.Pos, "%s.%s: a client method of a room is a command, which receives the caller's seat; add the parameter \"seat room.Seat\" after the context",
			k.Type, m.Name)
	}
	if m.Level > 0 {
		s.errs.add(m.Pos, "%s.%s: //troupe:level does not apply to a command, because the room does not know the caller's level; remove it, and check the seat in the method",
			k.Type, m.Name)
	}
	m.Command, m.Access = true, model.Server
}

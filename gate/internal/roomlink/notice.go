// SPDX-License-Identifier: MIT

package roomlink

import "encoding/binary"

// A Stay identifies the time for which a player holds one seat. 0 means that it is unknown.
type Stay uint32

// A gate marks a command with one of these values if its client has not sent it for a stay that the gate knows.
const (
	// NoStay precedes the first notice of the session.
	NoStay Stay = 1
	// NextStay follows a request that the client has sent while it knew that it had no seat.
	NextStay Stay = 5
)

// StayOf returns the stay of a pass.
func StayOf(pass int64) Stay { return Stay(pass) | 3 }

// Before returns the value that stands for any stay before s. It is neither 0 nor a result of StayOf.
func (s Stay) Before() Stay { return s &^ 1 }

// A Notice tells a gate about the seat of a session's player. It is a push, so it keeps its place among the
// player's other pushes, and moves with the session. Clients ignore it.
type Notice struct {
	// Stay is the player's current stay, or its last one if Seated is false.
	Stay   Stay
	Seated bool
	// Replaces reports that the client may still show an earlier stay, even if its gate knows none.
	Replaces bool
	// Requested reports that the player has taken the seat in the handler of a client's request.
	Requested bool
	// MayBeKnown reports that the room can show the seat to the client before the notice.
	MayBeKnown bool
}

// NoticeEvent is live.Event. A notice has the form of an empty snapshot of view 0, which no game has.
const NoticeEvent = 127

const (
	noticeHead     = 1
	flagSeated     = 1
	flagReplaces   = 2
	flagRequested  = 4
	flagMayBeKnown = 8
)

// Encode returns the data of the push.
func (n Notice) Encode() []byte {
	var flags byte
	if n.Seated {
		flags |= flagSeated
	}
	if n.Replaces {
		flags |= flagReplaces
	}
	if n.Requested {
		flags |= flagRequested
	}
	if n.MayBeKnown {
		flags |= flagMayBeKnown
	}
	return append(binary.AppendUvarint([]byte{noticeHead}, uint64(n.Stay)), flags, 0, 0, 0)
}

// ParseNotice reads the body of a push frame, which begins with its event number.
func ParseNotice(body []byte) (n Notice, ok bool) {
	if len(body) < 2 || body[0] != NoticeEvent || body[1] != noticeHead {
		return n, false
	}
	stay, size := binary.Uvarint(body[2:])
	if size <= 0 || len(body) != 2+size+4 {
		return n, false
	}
	flags := body[2+size]
	return Notice{
		Stay: Stay(stay), Seated: flags&flagSeated != 0, Replaces: flags&flagReplaces != 0,
		Requested: flags&flagRequested != 0, MayBeKnown: flags&flagMayBeKnown != 0,
	}, true
}

// stayTag begins a fixed32 field with the number 19001. In a command for the player, it precedes the field of sessionTag.
const stayTag = "\xcd\xa3\x09"

// StayBytes is the size of the field that AppendStay appends.
const StayBytes = len(stayTag) + 4

// AppendStay appends a stay, unless it is 0.
func AppendStay(b []byte, stay Stay) []byte {
	if stay == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint32(append(b, stayTag...), uint32(stay))
}

// CutStay removes the stay from the start of a command's arguments. It returns 0 if they have none.
func CutStay(args []byte) (stay Stay, rest []byte) {
	if len(args) < StayBytes || string(args[:len(stayTag)]) != stayTag {
		return 0, args
	}
	return Stay(binary.LittleEndian.Uint32(args[len(stayTag):])), args[StayBytes:]
}

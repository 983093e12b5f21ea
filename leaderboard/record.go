// SPDX-License-Identifier: MIT

package leaderboard

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// playerKey is a compact troupe.Ref: the kind, and then idMark and the decimal ID, or nameMark and the name.
type playerKey string

// The marks are bytes that UTF-8 does not use.
const idMark, nameMark = "\xfe", "\xff"

func keyOf(player troupe.Ref) playerKey {
	if player.Name != "" {
		return playerKey(player.Kind + nameMark + player.Name)
	}
	return playerKey(player.Kind + idMark + strconv.FormatInt(player.ID, 10))
}

// currentKey is keyOf after orm.Config.FormerKinds.
func currentKey(db *orm.DB, player troupe.Ref) playerKey {
	player.Kind, _ = db.KindNames(player.Kind)
	return keyOf(player)
}

func (k playerKey) kind() string {
	end := 0
	for end < len(k) && k[end] < idMark[0] {
		end++
	}
	return string(k[:end])
}

func (k playerKey) ref() troupe.Ref {
	if kind, name, ok := strings.Cut(string(k), nameMark); ok {
		return troupe.Name(kind, name)
	}
	kind, digits, _ := strings.Cut(string(k), idMark)
	id, _ := strconv.ParseInt(digits, 10, 64) // keyOf has written the digits
	return troupe.ID(kind, id)
}

// row is an entry in memory.
type row struct {
	player playerKey
	label  string
	score  int64
	// order is head.Sequence at the last change of the score. It breaks ties, and is unique.
	order uint64
}

func (r *row) isFree() bool { return r.player == "" }

// A stored record has the slot (4 bytes), the score (8), the order (8), the lengths of the player (2) and of
// the label (1), and then these two texts. Numbers are big-endian. A record without a player is a tombstone.
const recordHeaderBytes = 23

// maxSlots keeps a damaged record from allocating without a bound.
const maxSlots = 1 << 27

var errRecord = fmt.Errorf("%w: a record is damaged", orm.ErrData)

func appendRecord(b []byte, slot uint32, r *row) []byte {
	b = binary.BigEndian.AppendUint32(b, slot)
	b = binary.BigEndian.AppendUint64(b, uint64(r.score))
	b = binary.BigEndian.AppendUint64(b, r.order)
	b = binary.BigEndian.AppendUint16(b, uint16(len(r.player)))
	b = append(b, byte(len(r.label)))
	return append(append(b, r.player...), r.label...)
}

// cutRecord decodes the first record of b.
func cutRecord(b []byte) (slot uint32, r row, rest []byte, err error) {
	if len(b) < recordHeaderBytes {
		return 0, r, nil, errRecord
	}
	slot = binary.BigEndian.Uint32(b)
	r.score, r.order = int64(binary.BigEndian.Uint64(b[4:])), binary.BigEndian.Uint64(b[12:])
	playerBytes, labelBytes := int(binary.BigEndian.Uint16(b[20:])), int(b[22])
	b = b[recordHeaderBytes:]
	if slot >= maxSlots || len(b) < playerBytes+labelBytes {
		return 0, r, nil, errRecord
	}
	texts := string(b[:playerBytes+labelBytes]) // one allocation for both
	r.player, r.label = playerKey(texts[:playerBytes]), texts[playerBytes:]
	return slot, r, b[len(texts):], nil
}

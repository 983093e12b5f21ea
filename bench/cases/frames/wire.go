// SPDX-License-Identifier: MIT

package frames

import "encoding/binary"

// A frame, all numbers big endian:
//
//	tick u32 | centre u8 | sections
//	section: cell u8 | length u16 | records
//	full:  1 | handle u16 | id u64 | kind u8 | look u8 | level u8 | x u16 | y u16
//	         | seq u8 | hp u16 | max u16 | name length u8 | name
//	move:  2 | handle u16 | x u16 | y u16 | seq u8
//	leave: 3 | handle u16          (it left this cell; it may be in another)
//	hp:    4 | handle u16 | hp u16
//	key:   6                       (what follows is the whole cell)
const (
	opFull  = 1
	opMove  = 2
	opLeave = 3
	opHP    = 4
	opKey   = 6
)

func appendHeader(b []byte, tick uint32, centre int) []byte {
	return append(binary.BigEndian.AppendUint32(b, tick), byte(centre))
}

func appendSection(b []byte, cell int, records []byte) []byte {
	b = append(b, byte(cell))
	b = binary.BigEndian.AppendUint16(b, uint16(len(records)))
	return append(b, records...)
}

func appendFull(b []byte, e *Entity) []byte {
	b = append(b, opFull)
	b = binary.BigEndian.AppendUint16(b, e.handle)
	b = binary.BigEndian.AppendUint64(b, uint64(e.ID))
	b = append(b, byte(e.Kind), e.Look, e.Level)
	b = binary.BigEndian.AppendUint16(b, Quantize(e.x))
	b = binary.BigEndian.AppendUint16(b, Quantize(e.y))
	b = append(b, e.seq)
	b = binary.BigEndian.AppendUint16(b, e.hp)
	b = binary.BigEndian.AppendUint16(b, e.MaxHP)
	name := e.Name[:min(len(e.Name), 255)]
	return append(append(b, byte(len(name))), name...)
}

func appendMove(b []byte, e *Entity) []byte {
	b = append(b, opMove)
	b = binary.BigEndian.AppendUint16(b, e.handle)
	b = binary.BigEndian.AppendUint16(b, Quantize(e.x))
	b = binary.BigEndian.AppendUint16(b, Quantize(e.y))
	return append(b, e.seq)
}

func appendHandle(b []byte, op byte, handle uint16) []byte {
	return binary.BigEndian.AppendUint16(append(b, op), handle)
}

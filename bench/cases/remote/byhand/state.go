// SPDX-License-Identifier: MIT

package byhand

import (
	"encoding/binary"
	"math"

	"github.com/troupe-go/troupe/bench/cases/remote"
)

func appendText(b []byte, s string) []byte {
	return append(binary.AppendVarint(b, int64(len(s))), s...)
}

// appendState omits Value, which is in the frame's head.
func appendState(b []byte, s *remote.State) []byte {
	b = appendText(appendText(binary.AppendVarint(b, s.ID), s.Name), s.Guild)
	b = binary.AppendVarint(binary.AppendVarint(b, int64(s.Level)), s.Gold)
	for _, f := range [...]float32{s.X, s.Y, s.Z} {
		b = binary.LittleEndian.AppendUint32(b, math.Float32bits(f))
	}
	online := byte(0)
	if s.Online {
		online = 1
	}
	b = binary.AppendVarint(append(b, online), int64(len(s.Items)))
	for _, item := range s.Items {
		b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(b, item.ID), int64(item.Kind)), int64(item.Count))
		b = appendText(b, item.Name)
	}
	b = binary.AppendVarint(b, int64(len(s.Cooldowns)))
	for _, v := range s.Cooldowns {
		b = binary.AppendVarint(b, v)
	}
	return b
}

func parseState(p parser, value int64) remote.State {
	s := remote.State{
		Value: value, ID: p.number(), Name: p.text(), Guild: p.text(), Level: int32(p.number()), Gold: p.number(),
		X: p.float(), Y: p.float(), Z: p.float(), Online: p.take(1)[0] == 1,
	}
	s.Items = make([]remote.Item, p.number())
	for i := range s.Items {
		s.Items[i] = remote.Item{ID: p.number(), Kind: int32(p.number()), Count: int32(p.number()), Name: p.text()}
	}
	s.Cooldowns = make([]int64, p.number())
	for i := range s.Cooldowns {
		s.Cooldowns[i] = p.number()
	}
	return s
}

// parser has the unread bytes of a body.
type parser []byte

func (p *parser) take(n int) []byte {
	b := (*p)[:n]
	*p = (*p)[n:]
	return b
}

func (p *parser) number() int64 {
	v, n := binary.Varint(*p)
	p.take(n)
	return v
}

func (p *parser) text() string   { return string(p.take(int(p.number()))) }
func (p *parser) float() float32 { return math.Float32frombits(binary.LittleEndian.Uint32(p.take(4))) }

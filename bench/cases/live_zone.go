// SPDX-License-Identifier: MIT

package cases

import (
	"encoding/binary"
	"fmt"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/shadow/space"
)

// zoneCases are a zone with players in nine of its cells. Who is in the middle sees all of them.
func zoneCases(node compare.Contender) []compare.Case {
	zone := func(name, about string, moving int, others ...compare.Contender) compare.Case {
		return compare.Case{Name: name, About: about, N: 2_000, Contenders: append([]compare.Contender{
			{Name: compare.Ours, New: func(b *compare.B) func(n int) { return spaceTicks(b, moving) }},
		}, others...)}
	}
	node.Scale = 20
	return []compare.Case{
		zone("live/zone/walk", "one tick of a zone: 200 players walk inside of nine cells, and each gets a copy of what is near; "+
			"colyseus has a StateView for each player", zonePlayers, node),
		zone("live/zone/stand", "the same, when all stand", 0),
		{Name: "live/client", About: "a client on Node.js takes a tick of 200 steps, with a callback for each", N: 5_000, Contenders: []compare.Contender{
			{Name: compare.Ours, Program: colyseusProgram}, {Name: "colyseus", Program: colyseusProgram, Scale: 10},
		}},
	}
}

const (
	zonePlayers = 200
	zoneSize    = 1280
	zoneCell    = 160
)

// walker is a player in a zone.
type walker struct {
	Pos   [2]float32 `live:"all,step=1/32,pack=16"`
	HP    uint16     `live:"all"`
	MaxHP uint16     `live:"all"`
	Level uint8      `live:"all"`
	Look  uint8      `live:"all"`
	Kind  uint8      `live:"all"`
	Name  string     `live:"all"`
}

// spotOf spreads players over three by three cells.
func spotOf(i int) (x, y float32) {
	cx, cy := 2+i*7919%3, 2+i*104729/7%3
	return float32(cx*zoneCell + 40 + i*31%80), float32(cy*zoneCell + 40 + i*17%80)
}

// middle is the first player in the cell in the middle.
var middle = func() int {
	for i := 0; ; i++ {
		if x, y := spotOf(i); int(x)/zoneCell == 3 && int(y)/zoneCell == 3 {
			return i
		}
	}
}()

// stride is a step to and fro, which leaves no cell.
func stride(n, i int) float32 { return float32((n/4+i)%2)*10 - 5 }

// fan is what a gate does: a copy of each frame for each of its receivers.
type fan struct {
	buffers [zonePlayers][]byte
	bytes   int
}

func (f *fan) send(i int, frame []byte) {
	b := append(f.buffers[i][:0], 0, 0, 0, 0, 18, 0)
	b = append(b, frame...)
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	f.buffers[i] = b
	f.bytes += len(b)
}

func (f *fan) report(b *compare.B, n int) {
	b.Report("client_bytes", float64(f.bytes)/float64(n)/zonePlayers)
	f.bytes = 0
}

// audience takes the frames of an Area and hands each to those who see it.
type audience struct {
	fan
	groups [][]int
	took   func(everything bool, frame []byte) // by the first player in the middle; may be nil
}

// Group implements space.Out. Players stay where they are.
func (a *audience) Group(who, _, to int) {
	for len(a.groups) <= to {
		a.groups = append(a.groups, nil)
	}
	a.groups[to] = append(a.groups[to], who)
}

// Everything implements space.Out.
func (a *audience) Everything(who int, frame []byte) {
	a.send(who, frame)
	if a.took != nil && who == middle {
		a.took(true, frame)
	}
}

// Changes implements space.Out.
func (a *audience) Changes(who int, frame []byte) { a.send(who, frame) }

// Shared implements space.Out.
func (a *audience) Shared(group int, frame []byte) {
	for _, who := range a.groups[group] {
		a.send(who, frame)
		if a.took != nil && who == middle {
			a.took(false, frame)
		}
	}
}

// zoneHead is the front of a frame of changes: view, source and seq, as live.Space has it.
func zoneHead(seq int) []byte {
	b := binary.AppendUvarint([]byte{1 << 2}, 1<<20)
	return binary.AppendUvarint(b, uint64(seq))
}

func newZone(out *audience) (*space.Area[walker, int], []*walker) {
	area, err := space.New[walker, int](sightOf[walker](), zoneSize, zoneCell, 1, func(w *walker) (x, y float32) { return w.Pos[0], w.Pos[1] }, nil)
	compare.Must(err)
	var all []*walker
	for i := range zonePlayers {
		x, y := spotOf(i)
		w := &walker{Pos: [2]float32{x, y}, HP: 100, MaxHP: 100, Level: 7, Kind: 1, Name: fmt.Sprint("player ", i)}
		all = append(all, w)
		area.Watch(area.Add(w), i)
	}
	area.Tick(zoneHead(1), out)
	out.bytes = 0
	return area, all
}

func spaceTicks(b *compare.B, moving int) func(n int) {
	out := new(audience)
	area, all := newZone(out)
	ticks := 0
	return func(n int) {
		for range n {
			ticks++
			for i, w := range all[:moving] {
				w.Pos[0] += stride(ticks, i)
				w.Pos[1] -= stride(ticks, i)
			}
			area.Tick(zoneHead(ticks), out)
		}
		out.report(b, n)
	}
}

// ZoneFrames returns the pushes that a player gets of a zone in which all walk: everything,
// and then one for each tick.
func ZoneFrames(ticks int) [][]byte {
	var pushes [][]byte
	out := &audience{took: func(everything bool, frame []byte) {
		if everything { // as of generation 1, epoch 0, viewer 1
			head := zoneHead(1)
			head[0] |= 1
			frame = append(append(head, 1, 0, 1), frame...)
		}
		pushes = append(pushes, append([]byte(nil), frame...))
	}}
	area, all := newZone(out)
	pushes = pushes[:1] // not what all have got at the begin
	for t := range ticks {
		for i, w := range all {
			w.Pos[0] += stride(t, i)
			w.Pos[1] -= stride(t, i)
		}
		area.Tick(zoneHead(t+2), out)
	}
	return pushes
}

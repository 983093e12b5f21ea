// SPDX-License-Identifier: MIT

package live

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
)

// recordedSpace are pushes of a space with what is seen after them, which the tests of
// clients in other languages read.
const recordedSpace = "../../clients/ts/test/spaces.json"

type spaceStep struct {
	Push   string           `json:"push"`
	Seen   map[int32]*beast `json:"seen"`
	Events []string         `json:"events,omitempty"`
}

// TestRecordedSpace plays some ticks and compares pushes and mirror with the file.
func TestRecordedSpace(t *testing.T) {
	w := newWild(t)
	var m SpaceMirror[beast]
	var steps []spaceStep
	var events []string
	m.OnEvent = func(_ *Seen[beast], _ int32, data []byte) { events = append(events, string(data)) }
	w.head.source = 70000
	take := func(everything bool, frame []byte) {
		if h := w.head; everything {
			h.what, h.fence, h.number = sayEverything, gate.Fence{Generation: 1, Epoch: 1 << 60}, h.seq
			frame = h.with(frame)
		}
		events = nil
		_, err := m.Take(Event, frame)
		require.NoError(t, err)
		s := spaceStep{Push: hex.EncodeToString(frame), Seen: map[int32]*beast{}, Events: events}
		for e := range m.All() {
			copied := e.State
			s.Seen[e.Handle] = &copied
		}
		steps = append(steps, s)
	}
	ann := &beast{Pos: [2]float32{35, 35}, HP: 10, Name: "ann", Herd: 1, Aim: 5}
	bob := &beast{Pos: [2]float32{45, 35}, HP: 10, Name: "bob", Herd: 1, Aim: 6}
	cid := &beast{Pos: [2]float32{25, 25}, HP: 10, Name: "cid", Herd: 2, Aim: 7, Marks: []int16{1, -2}}
	me := w.area.Add(ann)
	other, third := w.area.Add(bob), w.area.Add(cid)
	w.area.Watch(me, 1)
	for _, edit := range []func(){
		func() {},
		func() { ann.Pos[0], bob.HP = 36.03, 7 },
		func() { bob.Aim, cid.Aim = 9, 9 },
		func() { bob.Pos[0]--; w.area.Emit(other, 300, []byte("ouch")) },
		func() { ann.Pos[0], cid.Marks = 41, append(cid.Marks, 3) }, // cid is out of sight
		func() { ann.Pos[0], bob.Pos[1] = 39, 200 },                 // back, and bob goes
		func() { w.area.Only(third) },
		func() { w.area.Everybody(third); cid.Herd = 1 },
		func() { ann.Herd = 0 }, // sees nobody's aim
		func() { w.area.Emit(third, 1, []byte("dies")); w.area.Remove(third) },
		func() { w.area.Watch(me, 1) },
	} {
		edit()
		w.head.seq++
		w.area.Tick(w.head.append(nil), &solo{take})
	}
	require.Len(t, steps, 15, "who crosses or begins gets two pushes in a tick")
	got, err := json.MarshalIndent(steps, "", " ")
	require.NoError(t, err)
	if *update {
		require.NoError(t, os.WriteFile(recordedSpace, append(got, '\n'), 0o644))
	}
	want, err := os.ReadFile(recordedSpace)
	require.NoError(t, err)
	require.Equal(t, string(bytes.TrimSpace(want)), string(got), "run with -update and look at the difference: released clients read the old form")
}

// solo is an Out for one watcher.
type solo struct {
	take func(everything bool, frame []byte)
}

func (*solo) Group(int, int, int)          {}
func (s *solo) Everything(_ int, b []byte) { s.take(true, b) }
func (s *solo) Changes(_ int, b []byte)    { s.take(false, b) }
func (s *solo) Shared(_ int, b []byte)     { s.take(false, b) }

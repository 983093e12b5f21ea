// SPDX-License-Identifier: MIT

package live

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/shadow"
)

var update = flag.Bool("update", false, "write the recorded pushes anew")

// recorded are pushes with the states after them, which the tests of clients in other
// languages read.
const recorded = "../../clients/ts/test/views.json"

type part struct {
	Name  string
	Power float32
	Marks []uint16
}

// sample has a field of every sort.
type sample struct {
	Flag  bool                 `live:"all"`
	U8    uint8                `live:"all"`
	I32   int32                `live:"all"`
	U64   uint64               `live:"all"`
	I64   int64                `live:"all"`
	F32   float32              `live:"all"`
	F64   float64              `live:"all"`
	Turn  float64              `live:"all,step=1/4"`
	Text  string               `live:"all"`
	Raw   []byte               `live:"all"`
	When  time.Time            `live:"all"`
	Wait  time.Duration        `live:"all"`
	Place struct{ X, Y int16 } `live:"all"`
	Bag   map[int32]int64      `live:"all"`
	Parts map[string]part      `live:"all,whole"`
	List  []part               `live:"all,whole" troupe:"40"`
	Grid  [2]int8              `live:"all"`
	Best  *part                `live:"all,whole"`
	Maybe *int32               `live:"all"`
}

func (sample) LiveView() int32 { return 3 }

type step struct {
	Push  string          `json:"push"`
	State json.RawMessage `json:"state"`
}

// TestRecordedPushes plays the edits and compares pushes and mirrors with the file.
func TestRecordedPushes(t *testing.T) {
	var live, seen sample
	var m Mirror[sample]
	typ, err := typeOf(reflect.TypeFor[sample]())
	require.NoError(t, err)
	h := head{view: typ.number, what: sayEverything, source: 70000, fence: gate.Fence{Generation: 1, Epoch: 1 << 60}, number: 5}
	three, sight := int32(-3), typ.sight
	var steps []step
	for _, edit := range []func(){
		func() { live.Text, live.I64 = "hé\U0001F409", -1<<62 },
		func() { live.Flag, live.U8, live.I32, live.U64 = true, 255, -1<<31, 1<<64-1 },
		func() { live.F32, live.F64, live.Turn = 1.5, -0.1, 2.3 },
		func() {
			live.Raw, live.When, live.Wait = []byte{0, 255}, time.UnixMilli(-5).UTC(), 1500*time.Millisecond
		},
		func() { live.Place.Y = -7 },
		func() { live.Bag = map[int32]int64{-4: 1 << 40} },
		func() { live.Parts = map[string]part{"a": {Name: "axe", Marks: []uint16{1, 2, 3}}} },
		func() { live.Parts["a"] = part{Name: "axe", Power: 2, Marks: []uint16{1, 9}} },
		func() { live.List = []part{{}, {Name: "b"}, {Power: 1}} },
		func() { live.List = append(live.List[:1], part{Name: "c"}) },
		func() { live.Grid[1], live.Best, live.Maybe = 5, &part{}, &three },
		func() { live.Best, live.Maybe, live.Bag, live.When = nil, nil, nil, time.Time{} },
		func() { delete(live.Parts, "a") },
		func() {
			live.List = []part{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}, {Name: "e"}, {Name: "f"}}
		},
		func() { sight, live.List = sight.WithListEdits(), append(live.List[2:], part{Name: "g"}) },
		func() { live.List = append([]part{{}, {Power: 3}}, live.List[:4]...) },
	} {
		edit()
		var l shadow.Look
		l.Begin(shadow.All, "")
		sight.Diff(&l, unsafe.Pointer(&live), unsafe.Pointer(&seen))
		push := h.with(l.For(shadow.All))
		h.what, h.seq = sayChanges, h.seq+1
		changed, err := m.Take(Event, push)
		require.NoError(t, err)
		require.True(t, changed)
		data, err := json.Marshal(m.State)
		require.NoError(t, err)
		steps = append(steps, step{hex.EncodeToString(push), data})
	}
	got, err := json.MarshalIndent(steps, "", " ")
	require.NoError(t, err)
	if *update {
		require.NoError(t, os.WriteFile(recorded, append(got, '\n'), 0o644))
	}
	want, err := os.ReadFile(recorded)
	require.NoError(t, err)
	require.Equal(t, string(bytes.TrimSpace(want)), string(got), "run with -update and look at the difference: released clients read the old form")
}

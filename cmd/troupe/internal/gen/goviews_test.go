// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestGoViews applies the server's recorded pushes to the generated types, and compares with the recorded states.
func TestGoViews(t *testing.T) {
	long(t)
	t.Parallel()
	between := func(file, from, to string) string {
		source, err := os.ReadFile("../../../../gate/live/" + file)
		check(t, err)
		_, text, _ := strings.Cut(string(source), from)
		text, _, _ = strings.Cut(text, to)
		return from + text
	}
	recorded, err := filepath.Abs("../../../../clients/ts/test")
	check(t, err)
	w := newWorkspace(t, nil)
	w.write("game/game.go", "package game\n\nimport \"time\"\n\n"+
		strings.Replace(between("recorded_test.go", "type part struct", "func (sample)"), "type sample", "//troupe:live 3\ntype sample", 1)+
		"//troupe:live 4 space\n"+between("spacemodel_test.go", "type beast struct", "func (*beast)"))
	w.mustGen("-go", "bots/game.go", "./game")
	if strings.Contains(w.read("bots/game.go"), "Herd") {
		t.Error("the client has a field that is not synchronized")
	}
	w.write("bots/game_test.go", `package bots

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/live"
)

type step struct {
	Push  string
	State SampleState
	Seen  map[int32]BeastState
}

func play(t *testing.T, file string, take func(int32, []byte) (bool, error), compare func(step)) {
	data, err := os.ReadFile(`+"`"+recorded+"`"+` + file)
	require.NoError(t, err)
	var steps []step
	require.NoError(t, json.Unmarshal(data, &steps))
	require.NotEmpty(t, steps)
	for _, s := range steps {
		push, err := hex.DecodeString(s.Push)
		require.NoError(t, err)
		_, err = take(live.Event, push)
		require.NoError(t, err)
		compare(s)
	}
}

func same(t *testing.T, want, got any) {
	a, _ := json.Marshal(want)
	b, err := json.Marshal(got)
	require.NoError(t, err)
	require.Equal(t, string(a), string(b))
}

func TestMirrors(t *testing.T) {
	var view live.Mirror[SampleState]
	play(t, "/views.json", view.Take, func(s step) { same(t, s.State, view.State) })
	var space live.SpaceMirror[BeastState]
	play(t, "/spaces.json", space.Take, func(s step) {
		seen := map[int32]BeastState{}
		for e := range space.All() {
			seen[e.Handle] = e.State
		}
		same(t, s.Seen, seen)
	})
}
`)
	w.goTest("./bots")
}

// SPDX-License-Identifier: MIT

package gen_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
)

const boardSource = `package board

import ("context"; "github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/orm")

type Table struct { troupe.Actor; doc orm.Doc[State] }

//troupe:live 1
type State struct {
	Round int32 'live:"all"'
	Word string
	Phase Phase 'live:"all"'
	Tool Tool 'live:"all"'
	Line []Point 'live:"all,whole"'
	Chat []Remark 'live:"all,whole"'
	Pen *Point 'live:"all,whole"'
}
type Point struct { X, Y float32 }
type Remark struct { From, Text string }
type Phase int32
const ( Waiting Phase = iota; Drawing )
type Tool int32
const ( Pencil Tool = iota; Brush )
type Mood int32
const ( Calm Mood = iota; Glad; Angry; Bored )

func (*Table) Draw(_ context.Context, at Point, width int32, mood Mood) error { return nil }
`

func TestOneMistakeGivesOneRefusal(t *testing.T) {
	long(t)
	t.Parallel()
	cases := []struct{ from, to, want string }{
		{"\tWord", "\tHint string\n\tWord", "because Hint was inserted: old clients would read the wrong value; move Hint behind"},
		{"\tLine", "\tInk int32 'live:\"all\"'\n\tLine", "because Ink was inserted"},
		{"Word string", `_ struct{} 'orm:"removed=Word"'`, "keep Word, or keep the numbers with tags: Phase `troupe:\"3\"`, Tool"},
		{`Line []Point 'live:"all,whole"'`, `_ struct{} 'orm:"removed=Line"'`, "because Line was removed"},
		{"X, Y", "Z, X, Y", "move Z behind the last field; also in view State, field Line; also in view State, field Pen"},
		{"at Point, width int32, mood Mood", "mood Mood, at Point, width int32", "Mood moved from number 3 to 1"},
		{"at Point, width int32, ", "at Point, ", "because Width was removed"},
		{"Glad;", "Sad; Glad;", "1 would mean Sad. Angry, Bored changed too."},
	}
	w := newWorkspace(t, nil)
	w.write("board/board.go", strings.ReplaceAll(boardSource, "'", "`"))
	w.mustGen("./board")
	for i, c := range cases {
		w.write(fmt.Sprint("edit", i, "/board.go"), strings.ReplaceAll(strings.Replace(boardSource, c.from, c.to, 1), "'", "`"))
		w.write(fmt.Sprint("edit", i, "/troupe.lock.json"), w.read("board/troupe.lock.json"))
	}
	packages, err := load.Packages(t.Context(), t.Output(), w.dir, "./edit...")
	require.NoError(t, err)
	for i, c := range cases {
		problems, _, _ := strings.Cut(fmt.Sprint(gen.RunPackage(packages[i], true)), "\n\nOnly if")
		if strings.Count(problems, "\n") != 1 || !strings.Contains(problems, c.want) {
			t.Errorf("%q: want one problem with %q, got %s", c.to, c.want, problems)
		}
	}
}

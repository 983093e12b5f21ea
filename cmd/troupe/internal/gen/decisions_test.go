// SPDX-License-Identifier: MIT

package gen_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const quizSource = `package game

//troupe:live 1
type Quiz struct {
	Open map[int32]*Question 'live:"all"'
}

type Question struct {
	Text   string
	Answer string
	Place
}

type Place struct{ Across, Down float32 }
`

// releasedQuizLock is from a generator that sent all fields of elements.
const releasedQuizLock = `{"version": 1, "kinds": {}, "views": {"Quiz": {"number": 1, "fields": {
	"1": {"name": "Open", "type": "map[int]*struct"},
	"1.1": {"name": "Text", "type": "string"},
	"1.2": {"name": "Answer", "type": "string"},
	"1.3": {"name": "Place", "type": "struct"},
	"1.3.1": {"name": "Across", "type": "float"},
	"1.3.2": {"name": "Down", "type": "float"}
}}}}`

func (w workspace) writeQuiz(edits ...string) {
	w.Helper()
	w.write("game.go", strings.ReplaceAll(strings.NewReplacer(edits...).Replace(quizSource), "'", "`"))
}

func TestNewFieldOfAnElementNeedsATag(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, nil)
	w.writeQuiz()
	requireTexts(t, w.refused(`live:"inherit"`, "-accept").Error(), "Quiz.Open[][].Text: a field", "Open[][].Answer", "Open[][].Place.Down")

	tags := []string{"Answer string", `Answer string 'live:"-"'`, "\tPlace\n", "\tPlace 'live:\"inherit\"'\n"}
	w.writeQuiz(append(tags, "Text   string", `Text string 'live:"inherit"'`)...)
	w.mustGen("-ts", "game.ts", "-cs", "Game.cs", "-go", "bots/game.go", "-proto", "game.proto")
	for _, client := range []string{"game.ts", "Game.cs", "bots/game.go", "game.proto"} {
		require.Regexp(t, "(?i)across", w.read(client))
		require.NotRegexp(t, "(?i)answer", w.read(client))
	}

	w.writeQuiz(tags...)
	require.NotContains(t, w.refused("Open[][].Text").Error(), "Across", "a field that has lost its tag")
}

func TestReleasedFieldsOfElementsStayVisible(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, nil)
	w.write("troupe.lock.json", releasedQuizLock)
	w.writeQuiz("Answer string", `Answer string 'troupe:",secret"'`)
	w.mustGen()
	require.Contains(t, w.read("game_troupe.go"), `{"Open[][].Text", "Open[][].Place.Across", "Open[][].Place.Down"}`)
	require.NotContains(t, w.read("troupe.lock.json"), "Answer")

	w.writeQuiz("Answer string", `Answer string 'troupe:",secret"'`, "Down float32", "Down, Depth float32", "Open map", "Asked map")
	require.NotContains(t, w.refused("Quiz.Asked[][].Place.Depth").Error(), "Across")

	w.writeQuiz("Answer string", `Answer string 'live:"inherit" troupe:",secret"'`)
	w.refused("Answer: a secret field is not synchronized")
}

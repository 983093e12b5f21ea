// SPDX-License-Identifier: MIT

package flow

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

// insert puts a new box somewhere into a chart.
func insert(s *Source, random *rand.Rand, id string) {
	var lists []*Box
	var find func(b *Box)
	find = func(b *Box) {
		if b.Repeat == nil && b.children() != nil {
			lists = append(lists, b)
		}
		for _, child := range b.children() {
			find(child)
		}
	}
	find(s.Root)
	b := lists[random.IntN(len(lists))]
	kids := b.children()
	at := random.IntN(len(kids) + 1)
	b.setChildren(slices.Insert(slices.Clone(kids), at, &Box{ID: id, Do: "bite"}))
}

const village = `{"chart": "test", "self": "beast", "root": {"id": "r", "first": [
	{"id": "a1", "while": [{"ask": "seesPrey"}], "steps": [{"id": "a2", "do": "chase"}, {"id": "a3", "do": "bite"}, {"id": "a4", "wait": "1s"}]},
	{"id": "b1", "steps": [{"id": "b2", "do": "wander"}, {"id": "b3", "repeat": {"id": "b4", "steps": [{"id": "b5", "wait": "3s"}, {"id": "b6", "do": "bite"}]}}]},
	{"id": "c1", "do": "goHome"}]}}`

// TestMergeOfTwoNewBoxes: whatever two people add is there afterwards, in one tree.
func TestMergeOfTwoNewBoxes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		base, ours, theirs := mustParse(t, village), mustParse(t, village), mustParse(t, village)
		insert(ours, random, "new1")
		insert(theirs, random, "new2")
		merged, twice := Merge(base, ours, theirs)
		require.Empty(t, twice)
		tree := flatten(merged)
		require.Len(t, tree, base.Root.count()+2)
		require.Equal(t, flatten(ours)["new1"].parent, tree["new1"].parent)
		require.Equal(t, flatten(theirs)["new2"].parent, tree["new2"].parent)
		again, _ := Merge(base, merged, theirs)
		require.Equal(t, string(Format(merged)), string(Format(again)), "merged again, nothing changes")
	}
}

// TestMerge: what one side changes, moves and removes, and what needs a person.
func TestMerge(t *testing.T) {
	for name, x := range map[string]struct {
		ours, theirs func(s *Source)
		want         string // a line of the result
		twice        []string
	}{
		"different boxes": {
			func(s *Source) { s.Root.First[2].Do = "bite" }, func(s *Source) { s.Root.First[0].Steps[2].Wait = "2s" }, `"a4", "wait": "2s"`, nil,
		},
		"the same change": {
			func(s *Source) { s.Root.First[2].Do = "bite" }, func(s *Source) { s.Root.First[2].Do = "bite" }, `"c1", "do": "bite"`, nil,
		},
		"one box twice": {
			func(s *Source) { s.Root.First[2].Do = "bite" }, func(s *Source) { s.Root.First[2].Do = "wander" }, `"c1", "do": "bite"`, []string{"c1"},
		},
		"moved and changed": {
			func(s *Source) { slices.Reverse(s.Root.First) }, func(s *Source) { s.Root.First[2].Note = "far away" }, `"c1", "note": "far away"`, nil,
		},
		"removed, and something put into it": {
			func(s *Source) { s.Root.First = s.Root.First[1:] },
			func(s *Source) { s.Root.First[0].Steps = append(s.Root.First[0].Steps, &Box{ID: "n", Do: "bite"}) },
			`"id": "n", "do": "bite"`,
			[]string{"a1"},
		},
		"two roots": {
			func(s *Source) { s.Root = &Box{ID: "n1", Steps: []*Box{s.Root}} },
			func(s *Source) { s.Root = &Box{ID: "n2", Race: []*Box{s.Root}} }, `"n1", "steps"`,
			[]string{"n1", "n2", "r"},
		},
		"one variable twice": {
			func(s *Source) { s.Vars = []Named{{"x", Arg{Text: "1", Number: true}}} },
			func(s *Source) { s.Vars = []Named{{"x", Arg{Text: "2", Number: true}}} }, `"vars": {"x": 1}`,
			[]string{"r"},
		},
		"two notes": {func(s *Source) { s.Note = "ours" }, func(s *Source) { s.Note = "theirs" }, `"ours"`, []string{"r"}},
		"two orders": {
			func(s *Source) { slices.Reverse(s.Root.First[:2]) }, func(s *Source) { slices.Reverse(s.Root.First[1:]) }, `"c1"`, []string{"r"},
		},
		"removed and moved": {
			func(s *Source) { s.Root.First = s.Root.First[:2] },
			func(s *Source) {
				s.Root.First[0].Steps, s.Root.First = append(s.Root.First[0].Steps, s.Root.First[2]), s.Root.First[:2]
			},
			`"c1"`,
			[]string{"c1"},
		},
		"notes and variables": {
			func(s *Source) { s.Note = "ours"; s.Vars = []Named{{"x", Arg{Text: "1", Number: true}}} },
			func(s *Source) { s.Vars = []Named{{"y", Arg{Text: "2", Number: true}}} }, `"vars": {"x": 1, "y": 2}`, nil,
		},
	} {
		base, ours, theirs := mustParse(t, village), mustParse(t, village), mustParse(t, village)
		x.ours(ours)
		x.theirs(theirs)
		merged, twice := Merge(base, ours, theirs)
		require.Equal(t, x.twice, twice, name)
		require.Contains(t, string(Format(merged)), x.want, name)
	}
}

// TestGitMerges: what git makes of two branches that both added a box is right, or refused. With
// "merge=union" in .gitattributes most of it is right, even if both added it at the same place.
func TestGitMerges(t *testing.T) {
	git, err := exec.LookPath("git")
	if err != nil {
		t.Skip("git is not installed")
	}
	random := rand.New(rand.NewPCG(3, 4))
	dir, right := t.TempDir(), 0
	const tries = 60
	for i := range tries {
		want := mustParse(t, village).Root.count() + 2
		for _, side := range []string{"ours", "base", "theirs"} {
			s := mustParse(t, village)
			if side != "base" {
				insert(s, random, side)
			}
			require.NoError(t, os.WriteFile(filepath.Join(dir, side), Format(s), 0o600))
		}
		cmd := exec.CommandContext(t.Context(), git, "merge-file", "-p", "--union", "ours", "base", "theirs")
		cmd.Dir = dir
		text, err := cmd.Output()
		require.NoError(t, err)
		c, err := open("test", string(text))
		if err != nil {
			require.ErrorIs(t, err, ErrCharts, i)
			continue
		}
		merged, err := Parse(c.Texts()["test"])
		require.NoError(t, err)
		require.Equal(t, want, merged.Root.count(), "%s", text)
		right++
	}
	require.GreaterOrEqual(t, right, tries*9/10)
}

// TestCommas: those between boxes may be missing or too many, and nothing else.
func TestCommas(t *testing.T) {
	want := string(Format(mustParse(t, `{"self": "s", "root": {"id": "r", "steps": [{"id": "a", "note": "}\n{ ,,]"}, {"id": "b"}]}}`)))
	for _, list := range []string{"{A}\n{B}", ",{A},{B}", "{A},,{B},", "{A}{B}", "\n {A}\n,{B}\n,\n"} {
		text := `{"self": "s", "root": {"id": "r", "steps": [` + list + `]}}`
		for from, to := range map[string]string{"{A}": `{"id": "a", "note": "}\n{ ,,]"}`, "{B}": `{"id": "b"}`} {
			text = strings.Replace(text, from, to, 1)
		}
		require.Equal(t, want, string(Format(mustParse(t, text))), list)
	}
	for _, text := range []string{`{"self": "s",, "root": {"id": "r"}}`, `{"self": "s", "root": {"id": "r"},}`, `{"root": {"id": "r"}}{}`, `{"root": {"id": "r", "steps": [{"id": "a"} x {"id": "b"}]}}`} {
		_, err := Parse([]byte(text))
		require.Error(t, err, text)
	}
}

// TestSave: the file is canonical, runs at once, and keeps what others have saved meanwhile.
func TestSave(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "charts")
	c, err := Open(Config{Palettes: []Palette{palette()}, Files: fstest.MapFS{"wolf/test.json": {Data: []byte(strings.Replace(village, "test", "wolf/test", 1))}}, Dir: dir})
	require.NoError(t, err)
	base := c.Texts()["wolf/test"]
	edit := func(from, to string) []byte { return []byte(strings.Replace(string(base), from, to, 1)) }
	version := c.Version("wolf/test")

	saved, err := c.Save("wolf/test", edit(`"1s"`, `"2s"`), base)
	require.NoError(t, err)
	file, err := os.ReadFile(filepath.Join(dir, "wolf", "test.json"))
	require.NoError(t, err)
	require.Equal(t, string(saved.Text), string(file))
	require.NotEqual(t, version, c.Version("wolf/test"), "it runs")

	saved, err = c.Save("wolf/test", edit(`"3s"`, `"4s"`), base)
	require.NoError(t, err)
	require.Contains(t, string(saved.Text), `"2s"`)
	require.Contains(t, string(saved.Text), `"4s"`)

	saved, err = c.Save("wolf/test", edit(`"1s"`, `"9s"`), base)
	require.NoError(t, err)
	require.Equal(t, []string{"a4"}, saved.Twice)
	require.Contains(t, string(saved.Text), `"9s"`)
	file, err = os.ReadFile(filepath.Join(dir, "wolf", "test.json"))
	require.NoError(t, err)
	require.NotContains(t, string(file), `"9s"`, "nothing was written")
	_, err = c.Save("wolf/test", saved.Text, saved.Base)
	require.NoError(t, err, "somebody has looked at it")

	_, err = c.Save("wolf/test", edit(`"chase"`, `"chasse"`), base)
	require.ErrorContains(t, err, `box a2 "chasse": no function`)
	for _, name := range []string{"../x", "a//b", "", "/x", "a b", "x.try", "Wolf/test", "wolf/" + string(make([]byte, 200))} {
		_, err = c.Save(name, edit("x", "x"), nil)
		require.Error(t, err, "%q", name)
	}
	entries, err := os.ReadDir(filepath.Join(dir, "wolf"))
	require.NoError(t, err)
	require.Len(t, entries, 1, "no drafts are left")
	without, err := open("test", village)
	require.NoError(t, err)
	_, err = without.Save("test", []byte(village), nil)
	require.ErrorIs(t, err, ErrNoDir)

	other := filepath.Join(dir, "other.json")
	require.NoError(t, os.WriteFile(other, []byte(`{"self": "beast", "root": {"id": "r", "do": "sing"}}`), 0o600))
	now := c.Texts()["wolf/test"]
	saved, err = c.Save("wolf/test", []byte(strings.Replace(string(now), `"4s"`, `"5s"`, 1)), now)
	require.ErrorContains(t, err, `other, box r "sing"`)
	require.Contains(t, string(saved.Text), `"5s"`, "it is written all the same")
	require.NoError(t, os.WriteFile(other, []byte("<<<<<<< unfinished"), 0o600))
	saved, err = c.Save("other", biter.Data, nil)
	require.NoError(t, err)
	require.NotEmpty(t, saved.Twice, "a file that cannot be read is not overwritten unseen")
	saved, err = c.Save("other", saved.Text, saved.Base)
	require.NoError(t, err)
	require.Empty(t, saved.Twice)
	require.NoError(t, os.Remove(other))
	require.NoError(t, c.Reload())

	name, err := c.SaveTry("hunt", []byte(fmt.Sprintf(`{"course":[{"wait":"1s","runs":[%q]}],"chart":"wolf/test"}`, "b5")))
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	require.Equal(t, "{\n  \"chart\": \"wolf/test\",\n  \"course\": [\n    {\"wait\": \"1s\", \"runs\": [\"b5\"]}\n  ]\n}\n", string(text))
	_, err = c.SaveTry("", []byte(`{"chart": "wolf/test", "course": [{"did": ["bite"]}]}`))
	require.ErrorIs(t, err, ErrTry)
}

// SPDX-License-Identifier: MIT

package gen_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

func referencesWorkspace(t *testing.T) workspace {
	t.Helper()
	t.Parallel()
	return newWorkspace(t, parseArchive(t, "references.txtar").Files)
}

func TestReferencesFromTheFirstRun(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	w := referencesWorkspace(t)
	w.mustGen("./...")
	require.Contains(t, w.read("player/playerref/actor-refs_troupe.go"), "func PlayerOf(")
	require.NotContains(t, w.read("player/player_troupe.go"), "PlayerOf")
	w.goTest(".")
	for _, pattern := range []string{"./...", "./player", "./guild/guildref"} {
		w.mustGen("-check", pattern)
	}
}

func TestReferencesOnePackageAtATime(t *testing.T) {
	long(t)
	w := referencesWorkspace(t)
	w.refused("actor-refs_troupe.go is not up to date", "-check", "./player")
	require.NoDirExists(t, filepath.Join(w.dir, "player/playerref"))
	for _, pattern := range []string{"./guild", "./guild/guildref", "./player", "./plain"} {
		w.mustGen(pattern)
	}
	w.mustGen("-check", "./...")
}

func TestReferencesKeepTheLock(t *testing.T) {
	long(t)
	w := referencesWorkspace(t)
	w.mustGen("./plain")
	firstLock := w.read("plain/troupe.lock.json")
	w.replace("plain/plain.go", "func (b", "func (b *Bank) Open(context.Context) error { return nil }\n\nfunc (b")
	w.mustGen("./plain")
	w.replace("plain/plain.go", "func (b", "func (b *Bank) Audit(context.Context) error { return nil }\n\nfunc (b")
	w.mustGen("./plain")
	source, code, lock := w.read("plain/plain.go"), w.read("plain/plain_troupe.go"), w.read("plain/troupe.lock.json")

	for _, directive := range []string{"//troupe:references one\n", "//troupe:references two\n", ""} {
		w.write("plain/plain.go", directive+source)
		w.write("plain/troupe.lock.json", firstLock) // as after a merge: only the generated code has the later numbers
		w.mustGen("./plain/...")
		require.Equal(t, lock, w.read("plain/troupe.lock.json"))
	}
	require.Equal(t, code, w.read("plain/plain_troupe.go"))
	require.NoDirExists(t, filepath.Join(w.dir, "plain/one"))
	require.NoDirExists(t, filepath.Join(w.dir, "plain/two"))
}

func TestReferencesRefuseCycles(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	w := referencesWorkspace(t)
	w.write("player/playerref/card.go", "package playerref\n\ntype Card struct{ Level int32 }\n")
	w.replace("guild/guild.go", "Leader(ctx context.Context", "Leader(ctx context.Context, c playerref.Card")
	w.replace("player/player.go", "Gold(ctx context.Context", "Gold(ctx context.Context, n []Notice, s bag.Slot, m guildref.Member")
	err := w.refused("Move each of these types into package example.com/game/player/playerref", "./...")
	for typ, through := range map[string]string{"[]player.Notice": "player", "bag.Slot": "bag", "guildref.Member": "guild/guildref"} {
		require.ErrorContains(t, err, "Player.Gold: type "+typ+" would cause an import cycle: "+
			"example.com/game/player/playerref -> example.com/game/"+through+" -> example.com/game/player/playerref")
	}
	require.NoFileExists(t, filepath.Join(w.dir, "player/troupe.lock.json"))
}

// TestReferencesAfterALateCycle follows the remedy while the outdated generated file is a part of the cycle.
func TestReferencesAfterALateCycle(t *testing.T) {
	long(t)
	w := referencesWorkspace(t)
	w.mustGen("./...")
	const header = "package item\n\nimport \"example.com/game/player/playerref\"\n\nvar _ = playerref.PlayerOf\n\n"
	w.write("item/item.go", header+"type Item struct{ Sort int32 }\n")
	w.refused("type item.Item would cause an import cycle", "./...")
	w.write("item/item.go", header+"type Item = playerref.Item\n")
	w.write("player/playerref/item.go", "package playerref\n\ntype Item struct{ Sort int32 }\n")
	w.mustGen("./...")
	w.goTest(".")
}

func TestReferencesMistakes(t *testing.T) {
	long(t)
	w := referencesWorkspace(t)
	source := w.read("plain/plain.go")
	w.write("plain/other/a.go", "package another\n")
	w.write("plain/taken/a.go", "package taken\n\nfunc BankOf() {}\n")
	for _, c := range []struct{ before, after, want string }{
		{"//troupe:references\n", "", "such as plainref"},
		{"//troupe:references ../refs\n", "", "needs the name of a subfolder"},
		{"//troupe:references internal\n", "", "that other packages can import"},
		{"//troupe:references a\n//troupe:references b\n", "", "delete one of them"},
		{"//troupe:references a\n\n", "", "directly above the package clause"},
		{"// troupe:references a\n", "", "write //troupe:references a"},
		{"//troupe:references other\n", "", "has package another"},
		{"//troupe:references taken\n", "", "duplicate name taken.BankOf"},
		{"//troupe:references a\n", "type vault struct{ troupe.Actor }\n", "export the type"},
	} {
		w.write("plain/plain.go", c.before+source+c.after)
		w.refused(c.want, "./plain")
	}
}

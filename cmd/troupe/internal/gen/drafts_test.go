// SPDX-License-Identifier: MIT

package gen_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/cmd/troupe/internal/gen"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lockhistory"
)

// save edits the inn, and generates as a session of "troupe dev" does.
func (w workspace) save(session string, edits ...string) (string, error) {
	w.Helper()
	w.Cleanup(func() { check(w, lockhistory.EndDrafts(filepath.Join(w.dir, "inn"))) })
	w.edit(innFile, edits...)
	var out strings.Builder
	err := gen.Run(w.Context(), gen.Options{Dir: w.dir, Patterns: []string{"./inn"}, DevSession: session}, &out, &out)
	return out.String(), err
}

func TestDraftsLeaveNoTrace(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	_, err := w.save("a", "Gold int64", "Gold int64; Lvel int32", "Coins int32", "Coins int32; Lvel int32", "; Meal;", "; Meal; Lvel;",
		"` }", "`; Lvel int32 `live:\"all\"` }", "Giver int", "Giver int; Lvel int32", "// more", clientMethod("LvelUp"))
	require.NoError(t, err)
	out, err := w.save("a", "Lvel int32", "Level string", "Lvel", "Level")
	require.NoError(t, err)
	require.Contains(t, out, "field Account.Lvel")
	require.NotRegexp(t, "Lvel|retired", w.read(innLock))
	w.wantNumber("inn", "LevelUp", 5)

	_, err = w.save("a", "Gold", "Money")
	require.ErrorContains(t, err, "was=Gold")
	w.edit(innFile, "Money", "Gold")
	w.mustGen("-check", "./inn")
}

func TestRegistrationReplacesNoDraft(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	_, err := w.save("a", "// more", "type Till struct { Cash, Tips int64 }\nvar _ orm.Doc[Till]\n// more")
	require.NoError(t, err)
	out, err := w.save("a", "var _ orm.Doc[Till]", `var _ = orm.Document[Till]("till")`)
	require.NoError(t, err)
	require.NotContains(t, out, "drafts")

	out, err = w.save("a", `("till")`, `("safe")`)
	require.NoError(t, err)
	require.Contains(t, out, "document till: version 1, field Till.Cash", "the stored documents have the former name")
}

func TestEndOfDrafts(t *testing.T) {
	long(t)
	t.Parallel()
	base := newInn(t)
	for name, release := range map[string]func(w workspace){
		"a commit":        workspace.commit,
		"go generate":     func(w workspace) { w.mustGen("./inn") },
		"another session": func(w workspace) { w.save("b") },
		"an edited lock":  func(w workspace) { w.write(innLock, w.read(innLock)+"\n") },
		"a pause of hours": func(w workspace) {
			os.Chtimes(filepath.Join(w.dir, innLock), time.Time{}, time.Now().Add(-2*time.Hour))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorkspace(t, nil)
			w.write(innFile, base.read(innFile))
			w.write(innLock, base.read(innLock))
			_, err := w.save("a", "Gold int64", "Gold int64; Lvel int32")
			require.NoError(t, err)
			release(w)
			_, err = w.save("a", "Lvel", "Level")
			require.ErrorContains(t, err, "was=Lvel")
			require.NotContains(t, err.Error(), "git restore")
		})
	}
}

func TestCheckOfATestKeepsDrafts(t *testing.T) {
	long(t)
	w := newInn(t)
	_, err := w.save("a", "Gold int64", "Gold int64; Lvel int32")
	require.NoError(t, err)
	t.Setenv("TROUPE_GEN_CHECK", "1")
	w.mustGen("./inn")
	_, err = w.save("a", "Lvel", "Level")
	require.NoError(t, err)
}

func TestUncommittedFieldNeedsNoTag(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.commit()
	w.edit(innFile, "Gold int64", "Gold int64; Lvel int32")
	w.mustGen("./inn")
	w.edit(innFile, "Lvel", "Level", "Gold", "Money")
	require.NotContains(t, w.refused("was=Gold", "./inn").Error(), "git restore")
	w.edit(innFile, "Money", "Gold")
	_, command, _ := strings.Cut(w.refused("never committed", "./inn").Error(), "\tgit ")
	w.git(shellWords(command)...)
	w.mustGen("./inn")
}

// SPDX-License-Identifier: MIT

package shadow_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// turnEndWithViews replaces the first line of unit.TurnEnd. Like a view, it registers a watcher,
// and copies each change to the shadow.
const turnEndWithViews = `type fakeView struct{}

func (fakeView) Look() {}
func (fakeView) Gone() {}

func (u *unit) TurnEnd() {
	for _, b := range u.docs {
		if !b.typ.plan.Equal(b.live, b.shadow) {
			if b.watcher == nil {
				b.watcher = fakeView{}
			}
			b.typ.plan.Copy(b.shadow, b.live)
			b.stale = true
		}
	}
`

// TestDocumentsWithLooks runs the tests of package orm with a diff at the end of every turn, as if each
// document had a view. A diff updates the shadow, which orm also uses to find unsaved changes.
func TestDocumentsWithLooks(t *testing.T) {
	testlevel.Long(t, "takes as long as all tests of orm")
	dir := t.TempDir()
	replaced := map[string]string{}
	for _, edit := range []struct{ file, from, to string }{
		{"unit.go", "func (u *unit) TurnEnd() {\n", turnEndWithViews},
		// A test's own watcher replaces the fake.
		{"document.go", "case d.doc.watcher != nil:", "case d.doc.watcher != nil && d.doc.watcher != fakeView{}:"},
	} {
		original, err := filepath.Abs(filepath.Join("../../orm", edit.file))
		require.NoError(t, err)
		code, err := os.ReadFile(original)
		require.NoError(t, err)
		before, after, found := strings.Cut(string(code), edit.from)
		require.True(t, found, "%s no longer contains %q", edit.file, edit.from)
		replaced[original] = filepath.Join(dir, edit.file)
		require.NoError(t, os.WriteFile(replaced[original], []byte(before+edit.to+after), 0o600))
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": replaced})
	require.NoError(t, err)
	list := filepath.Join(dir, "overlay.json")
	require.NoError(t, os.WriteFile(list, overlay, 0o600))

	cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-overlay", list, "./orm", "./orm/bolt", "./orm/ormtest")
	cmd.Dir = "../.."
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

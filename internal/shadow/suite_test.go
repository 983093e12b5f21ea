// SPDX-License-Identifier: MIT

package shadow_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestDocumentsWithLooks runs the tests of package orm with a look at the end of every turn,
// as if each document were shown to somebody: looks take the shadow along, which the orm
// saves by.
func TestDocumentsWithLooks(t *testing.T) {
	if testing.Short() {
		t.Skip("takes as long as all tests of orm")
	}
	const source, turnEnd = "../../orm/unit.go", "func (u *unit) TurnEnd() {\n"
	const look = `	for _, b := range u.docs {
		if !b.typ.compare.Equal(b.live, b.shadow) {
			b.typ.compare.Copy(b.shadow, b.live)
			b.stale = true
		}
	}
`
	code, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	before, after, ok := strings.Cut(string(code), turnEnd)
	if !ok {
		t.Fatalf("%s has no %q any more", source, turnEnd)
	}
	dir := t.TempDir()
	changed, list := filepath.Join(dir, "unit.go"), filepath.Join(dir, "overlay.json")
	original, err := filepath.Abs(source)
	if err != nil {
		t.Fatal(err)
	}
	replace, err := json.Marshal(map[string]map[string]string{"Replace": {original: changed}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{changed: before + turnEnd + look + after, list: string(replace)} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "go", "test", "-overlay", list, "./orm", "./orm/bolt", "./orm/ormtest")
	cmd.Dir = "../.."
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

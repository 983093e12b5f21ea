// SPDX-License-Identifier: MIT

package lock

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadAsEditorsSaveIt(t *testing.T) {
	const text = `{"version":1,"kinds":{"player":{"methods":{}}}}`
	dir := t.TempDir()
	for saved, readable := range map[string]bool{"\ufeff" + text + "\r\n": true, text + text: false} {
		if err := os.WriteFile(filepath.Join(dir, FileName), []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if f, err := Read(dir); (err == nil) != readable || readable && f.Kinds["player"] == nil {
			t.Errorf("%q: %v, %v", saved, f, err)
		}
	}
}

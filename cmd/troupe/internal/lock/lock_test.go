// SPDX-License-Identifier: MIT

package lock

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadAsEditorsSaveIt(t *testing.T) {
	const text = `{"version":1,"kinds":{"player":{"methods":{}}}}`
	dir := t.TempDir()
	for saved, cause := range map[string]string{
		"\ufeff" + text + "\r\n": "", text + text: "after the closing brace", "\n": "is empty", "{\n\n// note\n}": FileName + ":3:",
		strings.Replace(text, "{}", `{"Grant":{"number":null}}`, 1): "player.Grant has no number",
	} {
		if err := os.WriteFile(filepath.Join(dir, FileName), []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := Read(dir)
		if cause == "" && (err != nil || f.Kinds["player"] == nil) || cause != "" && (err == nil || !strings.Contains(err.Error(), cause)) {
			t.Errorf("%q: got %v, want %q", saved, err, cause)
		}
	}
}

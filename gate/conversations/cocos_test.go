// SPDX-License-Identifier: MIT

package conversations

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe/internal/testlevel"
)

var cocosBuilt build

// cocos returns the address of a folder with clients/ts after the compiler of Cocos Creator, or "".
// Only the long tests use it, because web/test/engines.mjs runs the client's own tests on that output.
func cocos(t *testing.T) string {
	t.Helper()
	if !testlevel.IsLong() || typescript(t) == "" || !has(t, "node", "../../web/node_modules/@cocos", "run .ci/setup") {
		return ""
	}
	dir := cocosBuilt.make(t, func(dir string) error {
		out, err := exec.Command("node", "../../web/test/cocos.mjs", dir, "../../clients/ts/dist/index.js").CombinedOutput()
		if err != nil {
			return fmt.Errorf("cocos.mjs: %w\n%s", err, out)
		}
		return os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`), 0o600)
	})
	return "file://" + filepath.ToSlash(dir) + "/"
}

// SPDX-License-Identifier: MIT

// Package overlay builds test servers from edited copies of source files. Each such server has the
// variable time.Shift, which makes the wall clock of its process wrong.
package overlay

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/proctest"
)

// Tag is the build tag that Build sets.
const Tag = "troupe_chaos"

// Edit replaces the only occurrence of Old in a file. The compiler gets the changed copy.
type Edit struct{ Package, File, Old, New string }

var clock = []Edit{
	{"time", "time.go", "import (", "import (\n\t\"sync/atomic\""},
	{"time", "time.go", "func Now() Time {\n\tsec, nsec, mono := runtimeNow()", "// Shift is added to the wall clock, in seconds.\nvar Shift atomic.Int64\n\nfunc Now() Time {\n\tsec, nsec, mono := runtimeNow()\n\tsec += Shift.Load()"},
}

// Build compiles pkg to bin, with the build tag troupe_chaos. It writes temporary files to dir.
func Build(ctx context.Context, dir, bin, pkg string, edits []Edit) error {
	replace, err := Write(ctx, dir, edits)
	if err != nil {
		return err
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(path, list, 0o600); err != nil {
		return err
	}
	return proctest.Build(ctx, bin, pkg, "-tags", Tag, "-overlay", path)
}

// Write writes the edited files, including the clock, to dir and returns which files they replace.
func Write(ctx context.Context, dir string, edits []Edit) (map[string]string, error) {
	replace := make(map[string]string)
	for i, e := range slices.Concat(clock, edits) {
		folder, err := exec.CommandContext(ctx, "go", "list", "-f", "{{.Dir}}", e.Package).Output()
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", e.Package, err)
		}
		path := filepath.Join(strings.TrimSpace(string(folder)), e.File)
		from := path
		if replace[path] != "" {
			from = replace[path]
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return nil, err
		}
		if strings.Count(string(text), e.Old) != 1 {
			return nil, fmt.Errorf("%s has not exactly one %q: the edit is out of date", path, e.Old)
		}
		to := filepath.Join(dir, fmt.Sprintf("edited%d.go", i))
		if err := os.WriteFile(to, []byte(strings.Replace(string(text), e.Old, e.New, 1)), 0o600); err != nil {
			return nil, err
		}
		replace[path] = to
	}
	return replace, nil
}

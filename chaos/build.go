// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// edit is a change of a source file for the test server alone. The compiler is
// given the changed copy; the tree is not touched.
type edit struct{ pkg, file, old, new string }

// edits are what no option of the library can do: a wall clock that jumps for
// one process (F9), snapshots so often that voters that come back are sent
// one under load (F12), and ways that open with the first message (D5).
var edits = []edit{
	{"time", "time.go", "import (", "import (\n\t\"sync/atomic\""},
	{"time", "time.go", "func Now() Time {\n\tsec, nsec, mono := runtimeNow()", "// Shift is added to the wall clock, in seconds.\nvar Shift atomic.Int64\n\nfunc Now() Time {\n\tsec, nsec, mono := runtimeNow()\n\tsec += Shift.Load()"},
	{"github.com/troupe-go/troupe/internal/tuning", "ways.go", "const OpenAfter = 16", "const OpenAfter = 0"},
	{"github.com/troupe-go/troupe/internal/metastore", "config.go", "c.SnapshotEvery = 8192", "c.SnapshotEvery = 256"},
	{"github.com/troupe-go/troupe/internal/metastore", "config.go", "c.TrailingLogs = 10240", "c.TrailingLogs = 64"},
	{"github.com/troupe-go/troupe/internal/metastore", "node.go", "c.SnapshotThreshold = n.cfg.SnapshotEvery", "c.SnapshotThreshold = n.cfg.SnapshotEvery\n\tc.SnapshotInterval = 5 * time.Second"},
}

// broken are rules of the library left out, to see that a run notices: with
// -break, it has to end with violations.
var broken = map[string][]edit{
	// Documents of one actor are saved one by one: shelves.
	"groups": {{"github.com/troupe-go/troupe/orm", "unit.go", "\tproofs := u.unproven(dirty)", "\tdirty = dirty[:1]\n\tproofs := u.unproven(dirty)"}},
	// Shards stay where they are when a node comes: desks.
	"shards": {{"github.com/troupe-go/troupe", "placement.go", "if p.load[most]-p.load[least] < 2 {", "if p.load[most]-p.load[least] < 20 {"}},
	// A gate does not know which requests of a session it has: guests.
	"requests": {
		{"github.com/troupe-go/troupe/gate", "session.go", "LastRequest:     s.lastRequest,", "LastRequest:     0,"},
		{"github.com/troupe-go/troupe/gate", "request.go", "if r.Seq <= s.lastRequest {", "if r.Seq == 0 {"},
		{"github.com/troupe-go/troupe/gate", "request.go", "if r.Seq != s.lastRequest+1 {", "if r.Seq > s.lastRequest+1 {"},
	},
	// A participant takes a timeout for a rollback, and its view looks before the commit: the bank.
	"transactions": {
		{"github.com/troupe-go/troupe", "transaction_participant.go", "result.Committed, p.unresolved = p.resolve()", "result.Committed = false"},
		{"github.com/troupe-go/troupe/orm", "transaction.go", "u.checkSize(b, len(w.Data))", "if b.watcher != nil {\n\t\t\tb.watcher.Look()\n\t\t}"},
	},
	// The voters that a recovery gave up know the recovered one: lose-quorum.
	"recovery": {{"github.com/troupe-go/troupe/internal/metastore/core", "apply_worker.go", "s.cluster = s.cluster.Successor()", "s.cluster = ClusterID(s.cluster[:])"}},
}

// build compiles the test server to bin, with the edits, and those that break it.
func build(ctx context.Context, dir, bin, breaks string) error {
	replace, err := overlay(ctx, dir, append(slices.Clone(edits), broken[breaks]...))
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
	cmd := exec.CommandContext(ctx, "go", "build", "-tags", "troupe_chaos", "-overlay", path, "-o", bin, "github.com/troupe-go/troupe/chaos/server")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build the test server: %w\n%s", err, out)
	}
	return nil
}

// overlay writes the edited files to dir and returns which files they replace.
func overlay(ctx context.Context, dir string, edits []edit) (map[string]string, error) {
	replace := make(map[string]string)
	for i, e := range edits {
		folder, err := exec.CommandContext(ctx, "go", "list", "-f", "{{.Dir}}", e.pkg).Output()
		if err != nil {
			return nil, fmt.Errorf("find %s: %w", e.pkg, err)
		}
		path := filepath.Join(strings.TrimSpace(string(folder)), e.file)
		from := path
		if replace[path] != "" {
			from = replace[path]
		}
		text, err := os.ReadFile(from)
		if err != nil {
			return nil, err
		}
		if strings.Count(string(text), e.old) != 1 {
			return nil, fmt.Errorf("%s has not exactly one %q: the edit is out of date", path, e.old)
		}
		to := filepath.Join(dir, fmt.Sprintf("edited%d.go", i))
		if err := os.WriteFile(to, []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o600); err != nil {
			return nil, err
		}
		replace[path] = to
	}
	return replace, nil
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"os"
	"os/exec"
	"slices"

	"github.com/troupe-go/troupe/chaos/internal/overlay"
)

const serverPackage = "github.com/troupe-go/troupe/chaos/server"

// edits are what no option of the library can do: snapshots so often that voters that come back are sent
// one under load (F12), and ways that open with the first message (D5). Package overlay adds the clock (F9).
var edits = []overlay.Edit{
	{Package: "github.com/troupe-go/troupe/internal/tuning", File: "ways.go", Old: "const OpenAfter = 16", New: "const OpenAfter = 0"},
	{Package: "github.com/troupe-go/troupe/internal/cluster/metastore", File: "config.go", Old: "c.SnapshotEvery = 8192", New: "c.SnapshotEvery = 256"},
	{Package: "github.com/troupe-go/troupe/internal/cluster/metastore", File: "config.go", Old: "c.TrailingLogs = 10240", New: "c.TrailingLogs = 64"},
	{Package: "github.com/troupe-go/troupe/internal/cluster/metastore", File: "node.go", Old: "c.SnapshotThreshold = n.cfg.SnapshotEvery", New: "c.SnapshotThreshold = n.cfg.SnapshotEvery\n\tc.SnapshotInterval = 5 * time.Second"},
}

// broken are rules of the library left out, to see that a run notices: with
// -break, it has to end with violations.
var broken = map[string][]overlay.Edit{
	// Documents of one actor are saved one by one: shelves.
	"groups": {{Package: "github.com/troupe-go/troupe/orm", File: "unit.go", Old: "\tj := &job{unit: u, docs: dirty,", New: "\tdirty = dirty[:1]\n\tj := &job{unit: u, docs: dirty,"}},
	// Shards stay where they are when a node comes: desks.
	"shards": {{Package: "github.com/troupe-go/troupe", File: "cluster_placement.go", Old: "if p.load[most]-p.load[least] < 2 {", New: "if p.load[most]-p.load[least] < 20 {"}},
	// A gate does not know which requests of a session it has: guests.
	"requests": {
		{Package: "github.com/troupe-go/troupe/gate", File: "session.go", Old: "LastRequest:     s.lastRequest,", New: "LastRequest:     0,"},
		{Package: "github.com/troupe-go/troupe/gate", File: "request.go", Old: "if r.Seq <= s.lastRequest {", New: "if r.Seq == 0 {"},
		{Package: "github.com/troupe-go/troupe/gate", File: "request.go", Old: "if r.Seq != s.lastRequest+1 {", New: "if r.Seq > s.lastRequest+1 {"},
	},
	// A participant takes a timeout for a rollback, and its view looks before the commit: the bank.
	"transactions": {
		{Package: "github.com/troupe-go/troupe", File: "transaction_participant.go", Old: "result.Committed, p.unresolved = p.resolve()", New: "result.Committed = false"},
		{Package: "github.com/troupe-go/troupe/orm", File: "transaction.go", Old: "u.checkSize(b, len(w.Data))", New: "if b.watcher != nil {\n\t\t\tb.watcher.Look()\n\t\t}"},
	},
	// The voters that a recovery gave up know the recovered one: lose-quorum.
	"recovery": {{Package: "github.com/troupe-go/troupe/internal/cluster/metastore/core", File: "apply_worker.go", Old: "s.cluster = s.cluster.Successor()", New: "s.cluster = ClusterID(s.cluster[:])"}},
}

// downloadModules adds the test server's dependencies to the module cache. Call it before
// testbed.Enter, because build cannot reach a module proxy from the run's network namespace.
func downloadModules() error {
	cmd := exec.Command("go", "list", "-deps", "-tags", overlay.Tag, serverPackage)
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

// build compiles the test server to bin, with the edits, and those that break it.
func build(ctx context.Context, dir, bin, breaks string) error {
	return overlay.Build(ctx, dir, bin, serverPackage, slices.Concat(edits, broken[breaks]))
}

// SPDX-License-Identifier: MIT

package compat

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	game "github.com/troupe-go/troupe/chaos/compat/977a3622"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/server"
)

// clusterIDFile, in the node's directory, holds the cluster's ID as that commit has read it from the database.
const clusterIDFile = "cluster-id"

// storedReference is the reference time in the clock's row. A node that ignores the row has its own time instead.
var storedReference = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// TestStored977a3622 opens the clusters' worlds of package 977a3622 twice, and continues them. Each world is
// a town, and also has a cluster ID and the reference time storedReference.
func TestStored977a3622(t *testing.T) {
	var all sync.WaitGroup // the subtests mostly wait for timers
	for _, dir := range storedVersions(t, "977a3622/testdata/v*") {
		for _, d := range databases {
			all.Go(func() {
				t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
					s := site{database: d, dir: t.TempDir()}
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					s.address, s.tables = d.restore(t, dir)
					if d.variable != "" { // a standalone node does not check the owner of a file
						s.expectStandaloneRefusal(t)
					}
					s.importQueue(t, s.dir)
					resumeClusterTown(t, s)
					reopenClusterTown(t, s)
				})
			})
		}
	}
	all.Wait()
}

func resumeClusterTown(t *testing.T, s site) {
	w := newTown(t, s.voter)
	defer w.close()
	w.resume()
	w.equal("the cluster's ID", w.clusterID(), s.storedClusterID(w.harness))
	w.expectReference(storedReference)
	w.request("_commands/run", map[string]any{"command": "clock confirm", "why": "upgrade"}, new(any))
}

func reopenClusterTown(t *testing.T, s site) {
	w := newTown(t, s.voter)
	defer w.close()
	w.reopen()
	w.equal("the cluster's ID", w.clusterID(), s.storedClusterID(w.harness))
	w.expectReference(time.Now())
}

// voter is the townNode of a cluster.
func (s site) voter(h *harness) server.Config {
	store, err := s.open(h.ctx, s.address, s.tables)
	h.check(err)
	return game.Voter(h.logger(), s.dir, store)
}

func (w town) expectReference(want time.Time) {
	w.t.Helper()
	if got := clustertime.Of(w.Node()).Confirmed(); !clustertime.Agree(got, want) {
		w.t.Fatalf("the confirmed time is %v, want about %v", got, want)
	}
}

func (w town) clusterID() string {
	w.t.Helper()
	record, err := identity.Read(w.ctx, identity.Of(w.DB()))
	w.check(err)
	return record.ID
}

func (s site) storedClusterID(h *harness) string {
	h.t.Helper()
	id, err := os.ReadFile(filepath.Join(s.dir, clusterIDFile))
	h.check(err)
	return string(id)
}

// expectStandaloneRefusal checks that the database names its owner without the Raft log.
func (s site) expectStandaloneRefusal(t *testing.T) {
	h := newHarness(t)
	defer h.finish(nil)
	store, err := s.open(h.ctx, s.address, s.tables)
	h.check(err)
	cfg := game.Standalone(h.logger())
	cfg.HTTP, cfg.DataDir, cfg.Store = "127.0.0.1:0", t.TempDir(), store
	node, err := server.New(h.ctx, cfg)
	if err == nil {
		h.check(node.Stop(h.ctx))
	}
	if id := s.storedClusterID(h); err == nil || !strings.Contains(err.Error(), id) {
		t.Fatalf("a standalone node on the cluster's database: got %v, want a refusal with the ID %s", err, id)
	}
}

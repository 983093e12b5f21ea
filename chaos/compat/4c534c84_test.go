// SPDX-License-Identifier: MIT

package compat

import (
	"errors"
	"path/filepath"
	"sync"
	"testing"

	"github.com/troupe-go/troupe"
	harbor "github.com/troupe-go/troupe/chaos/compat/4c534c84"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// A harborWorld is one of the stored worlds of package 4c534c84. All have the same content; see harborRun.
type harborWorld struct {
	database
	voters int // 0 for a standalone server
}

// harborWorlds has one cluster of three voters, because only that has a replicated queue. Each voter has a subfolder.
var harborWorlds = []harborWorld{
	{databases[0], 0},
	{databases[1], 0},
	{databases[2], 0},
	{databases[0], 1},
	{databases[1], 3},
	{databases[2], 1},
}

// folder is relative to the folder testdata.
func (world harborWorld) folder() string {
	if world.voters == 0 {
		return "standalone/v10"
	}
	return "v10"
}

func (world harborWorld) String() string { return world.folder() + "/" + world.name }

// TestStored4c534c84 opens each world twice, and continues it. A standalone server's database has a copy of the
// queue, so those worlds need no import, and are also opened without their files.
func TestStored4c534c84(t *testing.T) {
	t.Parallel()
	var all sync.WaitGroup // the subtests mostly wait for timers
	for _, world := range harborWorlds {
		dir := filepath.Join("4c534c84/testdata", world.folder())
		test := func(name string, hasFiles bool) {
			t.Run(name, func(t *testing.T) {
				s := site{database: world.database, dir: t.TempDir()}
				s.address, s.tables = s.restore(t, dir)
				if hasFiles {
					unpack(t, filepath.Join(dir, s.name+".node.tar.gz"), s.dir)
				}
				build := harborBuild{voters: world.voters, groups: newConsumers()}
				if world.voters > 0 {
					s.importQueue(t, s.voterDirs(world.voters)...)
				}
				s.runHarbor(t, build, harborRun.resume)
				s.runHarbor(t, build, harborRun.reopen)
				s.expectRetiredQueue(t)
			})
		}
		all.Go(func() { test(world.String(), true) })
		if world.voters == 0 {
			all.Go(func() { test(world.String()+"/empty disk", false) })
		}
	}
	all.Wait()
}

// harborBuild has the settings of one run.
type harborBuild struct {
	voters int
	groups *consumers
	queue  mq.Config
	parts  []server.Part
	// prepare, if set, is called for each server before its start.
	prepare func(running)
}

// runHarbor calls visit while all servers of a world run.
func (s site) runHarbor(t *testing.T, build harborBuild, visit func(harborRun)) {
	t.Helper()
	h := newHarness(t)
	w := harborRun{groups: build.groups}
	defer func() { h.finish(w.onAllServers(running.stop)) }()
	for _, cfg := range s.harborConfigs(h, build) {
		node, err := server.New(h.ctx, cfg)
		h.check(err)
		w.servers = append(w.servers, running{node, h})
		if build.prepare != nil {
			build.prepare(running{node, h})
		}
	}
	w.running = w.servers[0]
	w.check(w.onAllServers(func(node running) error { return node.Start(h.ctx) }))
	visit(w)
}

func (s site) harborConfigs(h *harness, build harborBuild) (configs []server.Config) {
	voters, network := harbor.Voters(build.voters), memory.New(1)
	for i := range max(len(voters), 1) {
		cfg, err := harbor.Assembly(build.queue)
		h.check(err)
		cfg.Store, err = s.open(h.ctx, s.address, s.tables)
		h.check(err)
		cfg.DataDir, cfg.Node.Logger, cfg.Admin.Dev = s.dir, h.logger(), true
		cfg.Parts = append(cfg.Parts, build.parts...)
		cfg.Node.Late = -1 // on a busy machine, logins would get "the server is full"
		if len(voters) > 0 {
			harbor.MakeVoter(&cfg, voters[i], voters, network)
		}
		configs = append(configs, cfg)
	}
	return configs
}

// onAllServers makes its calls at once, because a voter needs the others to start and to stop.
func (w harborRun) onAllServers(do func(running) error) error {
	errs := make([]error, len(w.servers))
	var all sync.WaitGroup
	for i, node := range w.servers {
		all.Go(func() { errs[i] = do(node) })
	}
	all.Wait()
	return errors.Join(errs...)
}

func (w harborRun) queue() *mq.Queue { return shared[*mq.Queue](w.running) }

func (w harborRun) player(id int64) harbor.PlayerRef { return harbor.PlayerOf(w.Node(), id) }

// document activates no actor.
func (w harborRun) document(id int64) harbor.PlayerData {
	return readStored[harbor.PlayerData](w.running, troupe.ID("player", id))
}

// SPDX-License-Identifier: MIT

// Jobs on PostgreSQL, during the operations drill and with processes that are killed.

package postgres

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	assembly "github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

var players = flag.Int64("players", 4000, "stored players in the tests of jobs")

// traders is the number of online players.
const traders = 200

// storePlayers returns a store with players, and a DB for audits.
func storePlayers(t *testing.T) (*Store, *orm.DB) {
	testlevel.Long(t, "runs a job in real time")
	store := open(t, dsn(t))
	require.NoError(t, jobtest.Populate(t.Context(), store, int(*players), 1900))
	reader, err := Open(t.Context(), dsn(t), store.opts)
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), reader, orm.Config{Types: jobtest.Documents()})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, db.Close(context.Background())) })
	return store, db
}

// jobGame returns a game whose job takes 20 s or more.
func jobGame(players int64) assembly.Config {
	return assembly.Config{
		Name: "game", Kinds: jobtest.Kinds(), Documents: jobtest.Documents(),
		Parts: []assembly.Part{jobs.Part(jobs.Config{Rate: int(players/20) + 1})},
	}
}

// trade trades until ctx ends, and returns the number of commits. A failed trade changes nothing or everything.
func trade(ctx context.Context, node func() *troupe.Node) (committed int) {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		if n := node(); n != nil && jobtest.Trade(ctx, n, traders) == nil {
			committed++
		}
	}
	return committed
}

// lossyStore loses the reply to every 20th write.
type lossyStore struct {
	*Store
	lost atomic.Int64
}

func (s *lossyStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	outcomes, err := s.Store.Save(ctx, groups)
	if err == nil && rand.IntN(20) == 0 {
		s.lost.Add(1)
		return nil, errors.New("connection lost")
	}
	return outcomes, err
}

func TestJobDuringDrill(t *testing.T) {
	store, db := storePlayers(t)
	lossy := &lossyStore{Store: store}
	c := troupetest.Start(t, troupetest.Config{Disk: true, Store: lossy, Server: func(int) assembly.Config { return jobGame(*players) }})
	require.NoError(t, jobs.Start(t.Context(), c.Node(0), "pay", jobtest.PlayerOf(c.Node(0), 0).StepCompensate(500), jobs.All()))
	var s jobs.Status
	var trades atomic.Int64
	seed := uint64(0)
	for s.State != jobs.Done {
		seed++
		size := c.Size()
		troupetest.Drill{
			Seed: seed, Within: time.Minute,
			Workload: func(ctx context.Context) error {
				var all sync.WaitGroup
				for range 4 {
					all.Go(func() { trades.Add(int64(trade(ctx, func() *troupe.Node { return c.Node(rand.IntN(size)) }))) })
				}
				all.Wait()
				return nil
			},
			Actors: func() []troupe.Ref { return []troupe.Ref{troupe.ID("player", 1), troupe.ID("player", 2)} },
			Operations: []troupetest.Operation{{Name: "crash", Do: func(_ context.Context, node int) error {
				c.Crash(node)
				c.Restart(node)
				return nil
			}}},
			// The job advances by a twentieth between two operations.
			Check: func(ctx context.Context) error {
				now, err := jobs.Get(ctx, c.Node(0), "pay")
				if err == nil && now.State != jobs.Done && now.Done < s.Done+min(*players/20, 2000) {
					err = fmt.Errorf("the job does not advance: %+v", now)
				}
				if err == nil {
					s = now
				}
				return err
			},
		}.Run(t, c)
	}
	require.Equal(t, []int64{*players, *players, 0}, []int64{s.Total, s.Done, s.Failed})
	for i := range c.Size() { // ends the trades whose callers have left
		c.Crash(i)
	}
	require.NoError(t, jobtest.Audit(t.Context(), db, *players, 500))
	require.Positive(t, trades.Load())
	t.Logf("%d drills, %d trades, %d lost replies, %v", seed, trades.Load(), lossy.lost.Load(), s.Ended.Sub(s.Started))
}

// TestJobNode is a node of TestJobWithKilledProcesses. Its arguments are the prefix of the tables and the server's flags.
func TestJobNode(t *testing.T) {
	if flag.NArg() == 0 {
		t.Skip("runs as a child process")
	}
	cfg := jobGame(*players)
	cfg.Parts = append(cfg.Parts, Part(Options{Prefix: flag.Arg(0)}), assembly.Part{Name: "traders", Start: func(_ context.Context, s *assembly.Server) error {
		s.Go(func(ctx context.Context) error { trade(ctx, s.Node); return nil })
		return nil
	}})
	flags := flag.NewFlagSet("node", flag.ContinueOnError)
	cfg.RegisterFlags(flags)
	require.NoError(t, flags.Parse(flag.Args()[1:]))
	require.NoError(t, assembly.Run(t.Context(), cfg))
}

// processes is a cluster of three child processes.
type processes struct {
	*proctest.Group
	t            *testing.T
	prefix       string
	names, peers []string
}

func startProcesses(t *testing.T, prefix string) *processes {
	p := &processes{Group: proctest.ForTest(t), t: t, prefix: prefix}
	free, err := jobtest.Peers(3)
	require.NoError(t, err)
	for _, peer := range free {
		p.names = append(p.names, peer.Name)
		p.peers = append(p.peers, peer.Name+"="+peer.Addr)
	}
	p.launch(p.names...)
	return p
}

func (p *processes) launch(names ...string) {
	for _, name := range names {
		data := filepath.Join(p.Dir, name)
		cmd := exec.Command(os.Args[0], "-test.run=^TestJobNode$", "-test.timeout=1h", fmt.Sprint("-players=", *players), p.prefix,
			"-name", name, "-peers", strings.Join(p.peers, ","), "-data", data, "-db", dsn(p.t), "-http", "off", "-admin", "off", "-admin-socket", data+".sock")
		_, err := p.Start(cmd, name)
		require.NoError(p.t, err)
	}
}

// await repeats a request to a node until its response satisfies a condition.
func (p *processes) await(name, path string, body any, holds func(s jobs.Status) bool) (s jobs.Status) {
	client, err := adminclient.Dial(filepath.Join(p.Dir, name+".sock"), "")
	require.NoError(p.t, err)
	require.NoError(p.t, p.Await(p.t.Context(), name, 3*time.Minute, func() error {
		err := client.Ask(p.t.Context(), path, body, &s)
		if err == nil && !holds(s) {
			return fmt.Errorf("%s: %+v", path, s)
		}
		return err
	}))
	return s
}

func TestJobWithKilledProcesses(t *testing.T) {
	store, db := storePlayers(t)
	p := startProcesses(t, store.opts.Prefix)
	form := map[string]any{"name": "pay", "kind": "player", "step": "Compensate", "args": []string{"500"}, "all": true, "why": "test"}
	var s jobs.Status
	kills := 0
	for ; s.State != jobs.Done; kills++ {
		name := p.names[kills%3]
		// Starting again is the operator's double click.
		s = p.await(name, "/jobs/start", form, func(now jobs.Status) bool { return now.State == jobs.Done || now.Done > s.Done+*players/10 })
		time.Sleep(rand.N(time.Second))
		killed := []string{name}
		if kills == 3 {
			killed = p.names
		}
		require.NoError(t, p.Stop(os.Kill, killed...))
		p.launch(killed...)
	}
	p.Close()
	require.Equal(t, []int64{*players, *players, 0}, []int64{s.Total, s.Done, s.Failed})
	require.NoError(t, jobtest.Audit(t.Context(), db, *players, 500))
	t.Logf("%d rounds of kills, %v", kills, s.Ended.Sub(s.Started))
}

// SPDX-License-Identifier: MIT

package identitytest

import (
	"context"
	"math/rand/v2"
	"os"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// container is a standalone node whose start may wait.
type container struct {
	*site
	db      *database // its own connection
	process *identity.Process
	ids     *troupe.IDSource
	started chan error
}

func launch(t *testing.T, d *database, configure ...func(*identity.Process)) *container {
	c := &container{site: &site{t: t}, db: d.connect(), started: make(chan error, 1)}
	c.create(c.db)
	c.process, _ = troupe.Service[*identity.Process](c.node)
	for _, f := range configure {
		f(c.process)
	}
	var err error
	c.ids, err = c.node.NewIDSource(t.Context(), "items", troupe.SnowflakeConfig{})
	require.NoError(t, err)
	go func() { c.started <- c.node.Start(t.Context()) }()
	synctest.Wait()
	return c
}

// awaitStart returns how long the start has taken from now on.
func (c *container) awaitStart() time.Duration {
	c.t.Helper()
	began := time.Now()
	select {
	case err := <-c.started:
		require.NoError(c.t, err)
	case <-time.After(time.Hour):
		c.t.Fatal("the node does not start")
	}
	return time.Since(began)
}

func (c *container) requireWaiting() {
	c.t.Helper()
	_, err := c.earn(7)
	require.ErrorIs(c.t, err, troupe.ErrStopped)
	_, err = c.ids.Next()
	require.ErrorIs(c.t, err, troupe.ErrWorkerLeaseExpired)
	require.Contains(c.t, c.node.Health().Waiting, "one replica or a cluster")
}

// crash ends the node without a release.
func (c *container) crash() {
	c.db.Down.Store(true)
	c.node.Abort()
}

func withHolder(t *testing.T, f func(t *testing.T, holder *container, live *database), configure ...func(*identity.Process)) {
	synctest.Test(t, func(t *testing.T) {
		live := newDatabase()
		holder := launch(t, live, configure...)
		require.Zero(t, holder.awaitStart(), "an empty database has no holder")
		holder.requireServing(true)
		f(t, holder, live)
	})
}

func readLease(t *testing.T, d *database) identity.Lease {
	r, err := identity.Of(d.open(t)).Read(t.Context())
	require.NoError(t, err)
	return *r.Lease
}

func TestSuccessorWaitsForTheStop(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		next := launch(t, live)
		time.Sleep(10 * time.Minute)
		next.requireWaiting()
		holder.requireServing(true)
		last, err := holder.ids.Next()
		require.NoError(t, err)
		holder.stop()
		require.Less(t, next.awaitStart(), 200*time.Millisecond)
		_, err = holder.ids.Next()
		require.ErrorIs(t, err, troupe.ErrWorkerLeaseExpired)
		first, err := next.ids.Next()
		require.NoError(t, err)
		require.Greater(t, first, last)
		next.requireServing(true)
	})
}

func TestRegisterDoesNotWaitForStart(t *testing.T) {
	withHolder(t, func(t *testing.T, _ *container, live *database) {
		next := launch(t, live)
		registered := make(chan error, 1)
		go func() { registered <- next.node.Register() }()
		time.Sleep(time.Minute)
		next.requireWaiting()
		require.Len(t, registered, 1, "Register waits for Start")
		require.ErrorIs(t, <-registered, troupe.ErrStarted)
	})
}

func TestFailedDeployLeavesNoTrace(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		before := readLease(t, live)
		failed := launch(t, live)
		time.Sleep(time.Minute)
		failed.stop()
		require.ErrorIs(t, <-failed.started, identity.ErrWaiting)
		after := readLease(t, live)
		after.Version, after.Beat, after.Until = before.Version, before.Beat, before.Until
		require.Equal(t, before, after)
		holder.requireServing(true)
	})
}

func TestFailoverAfterACrash(t *testing.T) {
	for offset := time.Duration(0); offset < time.Second; offset += 130 * time.Millisecond {
		withHolder(t, func(t *testing.T, holder *container, live *database) {
			next := launch(t, live)
			time.Sleep(5*time.Second + offset)
			holder.crash()
			require.NoError(t, next.process.Ask("game.example"), "a request for a handover must not delay the failover")
			require.LessOrEqual(t, next.awaitStart(), 3300*time.Millisecond)
			next.requireServing(true)
		})
	}
}

func TestAbortReleasesTheDatabase(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		holder.process.OutlastsNode = true
		holder.node.Abort()
		require.Zero(t, launch(t, live).awaitStart())
	})
}

func TestRestartOnTheSameDisk(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the directory is locked only on Unix")
	}
	dir, copied := t.TempDir(), t.TempDir()
	in := func(dir string) func(*identity.Process) { return func(p *identity.Process) { p.Dir = dir } }
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		require.NoError(t, os.CopyFS(copied, os.DirFS(dir)))
		for _, other := range []string{dir, copied} {
			beside := launch(t, live, in(other))
			time.Sleep(time.Minute)
			beside.requireWaiting()
			beside.stop()
		}
		for range 3 {
			holder.crash()
			holder = launch(t, live, in(dir))
			require.Zero(t, holder.awaitStart())
			require.True(t, holder.process.Predecessor().SameDisk)
		}
	}, in(dir))
}

func TestOutageIsNoCrash(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		next := launch(t, live)
		for i := range 20 {
			faults := [2][2]interface{ Store(bool) }{{&holder.db.Down, &next.db.Down}, {&holder.db.ReadOnly, &next.db.ReadOnly}}[i%2]
			faults[0].Store(true)
			faults[1].Store(true)
			time.Sleep(time.Minute + time.Duration(i)*70*time.Millisecond)
			_, err := holder.ids.Next()
			require.NoError(t, err, "the holder issues IDs during an outage")
			faults[0].Store(false)
			faults[1].Store(false)
			holder.requireServing(true)
			next.requireWaiting()
		}
	})
}

// The holder is cut off, and issues IDs until it can read the lease again.
func TestReplacedHolderRepeatsNoID(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		next := launch(t, live)
		holder.db.Down.Store(true)
		next.awaitStart()
		seen := make(map[int64]bool)
		for range 1000 {
			for _, c := range []*container{holder, next} {
				id, err := c.ids.Next()
				require.NoError(t, err)
				require.False(t, seen[id], "ID %d was issued twice", id)
				seen[id] = true
			}
			time.Sleep(10 * time.Millisecond)
		}
		holder.db.Down.Store(false)
		holder.requireServing(false)
		require.Contains(t, holder.node.Health().Superseded, "another standalone node")
		next.requireServing(true)
	})
}

func TestPredecessorsClockWasAhead(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		holder.stop()
		db, ahead := identity.Of(live.open(t)), time.Now().Add(20*time.Second)
		was, err := db.Read(t.Context())
		require.NoError(t, err)
		lease := *was.Lease
		lease.Until = ahead.UnixMilli()
		_, err = db.Swap(t.Context(), was, identity.Record{Lease: &lease})
		require.NoError(t, err)

		next := launch(t, live)
		require.Zero(t, next.awaitStart())
		var epoch int64
		require.NoError(t, next.node.Call(t.Context(), troupe.ID("player", 7), "Epoch", &epoch))
		require.Greater(t, epoch, ahead.UnixMicro())
		id, err := next.ids.Next()
		require.NoError(t, err)
		parts, _ := next.ids.Decompose(id)
		require.False(t, parts.Time.Before(ahead))
	})
}

func TestRestoredLeaseDoesNotReplaceTheHolder(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		old := readLease(t, live)
		holder.stop()
		next := launch(t, live)
		next.awaitStart()
		db := identity.Of(live.open(t))
		was, err := db.Read(t.Context())
		require.NoError(t, err)
		swapped, err := db.Swap(t.Context(), was, identity.Record{Lease: &old})
		require.NoError(t, err)
		require.True(t, swapped)
		next.requireServing(true)
		require.Equal(t, was.Lease.Holder, readLease(t, live).Holder)
	})
}

func TestWhoMaySucceed(t *testing.T) {
	type program = identity.Program
	const always, afterStop, never = "always", "after the stop", "never"
	production := program{Game: "farm", Host: "farm.example"}
	for _, c := range []struct {
		holder, next program
		former, want string
	}{
		{production, production, "", always},
		{production, program{Game: "farm", Host: "staging.example"}, "", never},
		{production, program{Game: "farm"}, "", never},
		{production, program{Game: "farm", Dev: true}, "", never},
		{production, program{Game: "farm", Host: "new.example"}, "farm.example", always},
		{production, program{}, "", afterStop},
		{program{Game: "farm"}, production, "", always},
		{program{Game: "farm"}, program{Game: "farm", Dev: true}, "", afterStop},
		{program{Game: "farm"}, program{Game: "chess"}, "", afterStop},
		{program{Game: "farm", Dev: true}, production, "", always},
		{program{}, production, "", always},
	} {
		withHolder(t, func(t *testing.T, holder *container, live *database) {
			try := func() bool {
				next := launch(t, live, func(p *identity.Process) { p.Program, p.FormerHost = c.next, c.former })
				time.Sleep(time.Minute)
				next.stop()
				err := <-next.started
				if identity.IsRefusal(err) {
					require.ErrorContains(t, err, "correct -db")
				}
				return !identity.IsRefusal(err)
			}
			require.Equal(t, c.want == always, try(), "%+v", c)
			holder.requireServing(true)
			holder.stop()
			require.Equal(t, c.want != never, try(), "%+v", c)
			require.NoError(t, identity.Disown(t.Context(), identity.Of(live.open(t))))
			require.True(t, try(), "after dev-copy: %+v", c)
		}, func(p *identity.Process) { p.Program = c.holder })
	}
}

func TestChangeOfAddressCanBeRolledBack(t *testing.T) {
	at := func(host, former string) func(*identity.Process) {
		return func(p *identity.Process) {
			p.Program, p.FormerHost = identity.Program{Game: "farm", Host: host}, former
		}
	}
	for _, oldHost := range []string{"old.example", ""} {
		withHolder(t, func(t *testing.T, holder *container, live *database) {
			for _, configure := range []func(*identity.Process){at("new.example", oldHost), at(oldHost, ""), at("new.example", oldHost), at("new.example", "")} {
				holder.stop()
				holder = launch(t, live, configure)
				holder.awaitStart()
			}
			holder.stop()
			require.True(t, identity.IsRefusal(<-launch(t, live, at("staging.example", "")).started))
			time.Sleep(2 * time.Hour)
			require.True(t, identity.IsRefusal(<-launch(t, live, at(oldHost, "")).started))
		}, at(oldHost, ""))
	}
}

// Players have reached the holder's predecessor after the handover. A successor with the same build is then a
// restarted replica if players still reach the holder, and otherwise a deploy.
func TestReplicaOrDeploy(t *testing.T) {
	withHolder(t, func(t *testing.T, holder *container, live *database) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err := identity.NewProcess().AwaitVacancy(ctx, identity.Of(live.open(t)), func() bool { return true })
		require.ErrorIs(t, err, context.DeadlineExceeded)

		next := launch(t, live)
		for _, pause := range []time.Duration{0, 300 * time.Millisecond, time.Second, time.Minute} {
			for range 10 {
				require.ErrorIs(t, next.process.Ask("farm.example"), identity.ErrReplica)
				time.Sleep(time.Second)
				holder.process.NotePlayer("farm.example") // the client's retry
				time.Sleep(pause)
			}
		}
		moved := time.Now()
		for next.process.Ask("farm.example") != nil {
			require.Less(t, time.Since(moved), 3*time.Second)
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(time.Second)
		require.NotEmpty(t, readLease(t, live).Successor)
	})
}

// Random deploys, crashes and cuts never leave two nodes with a valid lease, and never none for long.
func TestOneHolderAtATime(t *testing.T) {
	for seed := range uint64(10) {
		synctest.Test(t, func(t *testing.T) {
			random, live := rand.New(rand.NewPCG(seed, 0)), newDatabase()
			nodes := []*container{launch(t, live), launch(t, live), launch(t, live)}
			seen := make(map[int64]bool)
			observe := func() (holders int) {
				for _, c := range nodes {
					if !c.node.Health().Ready {
						continue
					}
					if c.process.Holds() {
						holders++
					}
					if id, err := c.ids.Next(); err == nil {
						require.False(t, seen[id], "seed %d: ID %d was issued twice", seed, id)
						seen[id] = true
					}
				}
				require.LessOrEqual(t, holders, 1, "seed %d", seed)
				return holders
			}
			for range 100 {
				i := random.IntN(len(nodes))
				switch c := nodes[i]; random.IntN(4) {
				case 0:
					c.stop()
					nodes[i] = launch(t, live)
				case 1:
					c.crash()
					nodes[i] = launch(t, live)
				default:
					c.db.Down.Store(!c.db.Down.Load())
				}
				for range random.IntN(100) {
					observe()
					time.Sleep(50 * time.Millisecond)
				}
			}
			for _, c := range nodes {
				c.db.Down.Store(false)
			}
			nodes = append(nodes, launch(t, live))
			time.Sleep(5 * time.Second)
			require.Equal(t, 1, observe(), "seed %d", seed)
		})
	}
}

// ticker is a singleton that works without being called.
type ticker struct {
	troupe.Actor
	doc orm.Doc[wallet]
}

func (k *ticker) OnActivate(ctx context.Context) error {
	if err := k.doc.Load(ctx, k); err != nil {
		return err
	}
	_, err := k.Every(time.Second, func(context.Context) { k.doc.Data.Gold++ })
	return err
}

func TestFencedSingletonStartsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, live := &site{t: t}, newDatabase()
		s.create(live)
		require.NoError(t, s.node.Register(troupe.Singleton[ticker]("ticker")))
		require.NoError(t, s.node.Start(t.Context()))
		_, err := live.LoadFence(t.Context(), &orm.Table{Name: "wallet"}, "ticker/0", orm.Token{})
		require.NoError(t, err)
		require.Eventually(t, func() bool { return s.node.Active("ticker") == 0 }, time.Minute, 10*time.Millisecond)
		live.Down.Store(true) // the first attempts fail
		time.Sleep(time.Minute)
		live.Down.Store(false)
		before := live.Documents("wallet")["ticker/0"]
		time.Sleep(20 * time.Second)
		require.NotEqual(t, before, live.Documents("wallet")["ticker/0"])
	})
}

func TestLateWriteOfThePredecessorDoesNotFailTheStart(t *testing.T) {
	for fencedLoads, starts := range map[int64]bool{2: true, 1000: false} {
		synctest.Test(t, func(t *testing.T) {
			s, live := &site{t: t}, newDatabase()
			var loads atomic.Int64
			live.OnLoad = func(_ context.Context, key string) error {
				if key == "ticker/0" && loads.Add(1) <= fencedLoads {
					return orm.ErrFenced
				}
				return nil
			}
			s.create(live)
			require.NoError(t, s.node.Register(troupe.Singleton[ticker]("ticker")))
			err := s.node.Start(t.Context())
			if !starts {
				require.ErrorIs(t, err, troupe.ErrFenced)
				return
			}
			require.NoError(t, err)
			require.Equal(t, 1, s.node.Active("ticker"))
		})
	}
}

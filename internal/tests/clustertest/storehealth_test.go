// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/troupetest"
)

// nilError is what a handler returns that declares var err *nilError.
type nilError struct{ text string }

func (e *nilError) Error() string { return e.text }

func (e *nilError) Unwrap() error { return errors.New(e.text) }

type returnsNil struct{ troupe.Actor }

func (r *returnsNil) Where(context.Context) (string, error) { return r.Node().Name(), nil }

func (r *returnsNil) Nil(context.Context) error {
	var err *nilError
	return err
}

// brittleSaver panics whatever it is asked.
type brittleSaver struct{}

func (brittleSaver) CannotSaveSince() time.Time { panic("CannotSaveSince") }

func (brittleSaver) CheckSave(context.Context) error { panic("CheckSave") }

// TestClusterGivenFunctionsPanic: those that watch members, discover nodes or save
// actors do not end the process, nor do errors whose methods panic.
func TestClusterGivenFunctionsPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var watched atomic.Int64
		stopped := make(chan error, 1)
		c := troupetest.Start(t, troupetest.Config{
			Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[returnsNil]("nil")} },
			Node: func(_ int, cfg *troupe.Config) {
				cfg.Cluster.Discover = func(context.Context) ([]string, error) { panic("Discover") }
			},
			Setup: func(i int, n *troupe.Node) {
				troupe.Provide(n, brittleSaver{})
				n.WatchMembers(func(e troupe.MemberEvent) {
					watched.Add(1)
					if i == 0 && e.Left {
						stopped <- n.Stop(context.Background())
					}
					panic("WatchMembers")
				})
			},
		})
		for id := range int64(10) {
			ref := troupe.ID("nil", id)
			require.NoError(t, c.Node(0).Call(context.Background(), ref, "Where", nil))
			require.ErrorContains(t, c.Node(0).Call(context.Background(), ref, "Nil", nil), "")
		}
		time.Sleep(2 * time.Second)
		require.Greater(t, watched.Load(), int64(3))
		require.Greater(t, c.Node(0).Count("", troupe.CountPanics), int64(3))
		c.Stop(2)
		require.ErrorIs(t, <-stopped, troupe.ErrCallCycle)
	})
}

func hosts(n *troupe.Node, of string) bool {
	for _, m := range n.Members() {
		if m.Name == of {
			return slices.Contains(m.Kinds, "saved")
		}
	}
	return false
}

// TestClusterCutFromDatabase cuts one node off from the database, and from nothing
// else: it acknowledges nothing any more, and after a while its actors answer on
// other nodes, as they were saved last, while its session goes on.
func TestClusterCutFromDatabase(t *testing.T) {
	SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref) {
		session := c.Node(3).Members()[3].Session
		dbs[3].Cut()
		time.Sleep(time.Second)
		for _, ref := range refs {
			require.False(t, Answers(c.Node(0), ref), "acknowledged what may be lost")
		}
		waiting := make(chan int64, 1)
		time.Sleep(UnsavedLimit - 8*time.Second)
		require.True(t, hosts(c.Node(0), c.Name(3)))
		go func() {
			var count int64
			_ = c.Node(1).Call(bg, refs[0], "Add", &count)
			waiting <- count
		}()
		require.EqualValues(t, 2, <-waiting, "it waited, and went with the actor to where 1 was saved")
		for _, ref := range refs[1:] {
			// The calls that timed out above expired with it.
			require.EqualValues(t, 2, add(t, c.Node(0), ref))
			var at string
			require.NoError(t, c.Node(0).Call(bg, ref, "Save", &at))
			require.NotEqual(t, c.Name(3), at)
		}
		require.Equal(t, session, c.Node(3).Members()[3].Session, "the session stays")
		require.False(t, hosts(c.Node(0), c.Name(3)), "it takes no new ones")

		dbs[3].Heal()
		time.Sleep(time.Minute)
		require.True(t, hosts(c.Node(0), c.Name(3)))
		for _, ref := range refs { // active, so that they move
			add(t, c.Node(0), ref)
		}
		time.Sleep(10 * time.Second)
		for _, ref := range refs {
			var at string
			require.NoError(t, c.Node(0).Call(bg, ref, "Save", &at))
			require.Equal(t, c.Name(3), at, "back where the hash wants them")
		}
	})
}

// TestClusterTimersWait: timers that are due while their actor is held fire when that is
// over, and go on.
func TestClusterTimersWait(t *testing.T) {
	SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref) {
		require.NoError(t, c.Node(0).Call(bg, refs[0], "Wait", nil))
		fired := func() (once, cron int64) {
			require.NoError(t, c.Node(0).Call(bg, refs[0], "Fired", troupe.Results(&once, &cron)))
			return once, cron
		}
		time.Sleep(1500 * time.Millisecond)
		_, cron := fired()
		require.Positive(t, cron)
		dbs[3].Cut()
		time.Sleep(5 * time.Second)
		dbs[3].Heal()
		time.Sleep(time.Second)
		once, again := fired()
		require.EqualValues(t, 1, once)
		time.Sleep(3 * time.Second)
		once, later := fired()
		require.EqualValues(t, 1, once)
		require.EqualValues(t, 3, later-again, "every second again")
	})
}

// TestClusterPanicWhileHeld: what waited for a held actor goes on behind a function that
// panics.
func TestClusterPanicWhileHeld(t *testing.T) {
	SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref) {
		require.NoError(t, c.Node(0).Call(bg, refs[0], "Panic", nil, int64(2000)))
		dbs[3].Cut()
		time.Sleep(1500 * time.Millisecond)
		answered := make(chan bool)
		go func() {
			var count int64
			answered <- c.Node(0).Call(bg, refs[0], "Add", &count) == nil
		}()
		time.Sleep(1500 * time.Millisecond)
		dbs[3].Heal()
		require.True(t, <-answered)
	})
}

// TestClusterDatabaseDown: while nobody reaches the database, everybody keeps what
// is in memory, however long that takes.
func TestClusterDatabaseDown(t *testing.T) {
	SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref) {
		for _, db := range dbs {
			db.Cut()
		}
		time.Sleep(5 * UnsavedLimit)
		require.False(t, Answers(c.Node(0), refs[0]))
		for _, db := range dbs {
			db.Heal()
		}
		time.Sleep(2 * time.Second)
		for _, ref := range refs[1:] {
			require.EqualValues(t, 3, add(t, c.Node(0), ref))
			var at string
			require.NoError(t, c.Node(0).Call(bg, ref, "Save", &at))
			require.Equal(t, c.Name(3), at)
		}
	})
}

// TestClusterShortCutFromDatabase: a cut that is shorter than the limit costs time
// and nothing else; so does one in which the node stops afterwards.
func TestClusterShortCutFromDatabase(t *testing.T) {
	SavedCluster(t, func(t *testing.T, c *troupetest.Cluster, dbs []*Database, refs []troupe.Ref) {
		dbs[3].Cut()
		time.Sleep(UnsavedLimit / 2)
		dbs[3].Heal()
		time.Sleep(time.Second)
		require.EqualValues(t, 3, add(t, c.Node(0), refs[0]))
		dbs[3].Cut()
		time.Sleep(UnsavedLimit / 2)
		stopped := make(chan struct{})
		go func() {
			defer close(stopped)
			c.Stop(3)
		}()
		time.Sleep(time.Second)
		dbs[3].Heal()
		<-stopped
		require.EqualValues(t, 4, add(t, c.Node(0), refs[0]), "saved and handed over")
	})
}

// TestClusterHeldTooLate: an actor that was busy for as long as its node could not save
// is not held afterwards, when nobody would let it go.
func TestClusterHeldTooLate(t *testing.T) {
	db := new(Database)
	InCluster(t, troupetest.Config{
		Nodes: 2, Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[saved]("saved", OnNode("n0"))} },
		Setup: func(_ int, n *troupe.Node) {
			db.World, _ = troupe.Service[*World](n)
			troupe.Provide(n, db)
		},
	}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		ref := troupe.ID("saved", 1)
		add(t, c.Node(0), ref)
		require.NoError(t, c.Node(0).Send(ref, "Linger", int64(3000)))
		db.Cut()
		time.Sleep(time.Second)
		db.Heal()
		require.EqualValues(t, 2, add(t, c.Node(0), ref))
	})
}

// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/expiry"
	"github.com/troupe-go/troupe/internal/memlimit"
)

// document is an attachment like that of package orm.
type document struct{ unsaved bool }

func (d *document) BindTurns(expiry.Turns) expiry.Flusher { return d }
func (d *document) Unsaved() bool                         { return d.unsaved }
func (*document) FlushNow()                               {}
func (*document) TurnEnd()                                {}
func (*document) Deactivate(context.Context) error        { return nil }

type onlinePlayer Ref

func (p onlinePlayer) HasSession(player Ref) bool { return player == Ref(p) }

// unloadAfter is the second of two attempts, between which the actors are idle. The first only resets
// the flags of their last runs.
func unloadAfter(n *Node, idle time.Duration, share float64) int {
	unloader, _ := Service[memlimit.Unloader](n)
	synctest.Wait()
	unloader.Unload(bg, 0)
	time.Sleep(idle)
	defer synctest.Wait()
	return unloader.Unload(bg, share)
}

func TestUnloadSparesActorsThatWouldLoseSomething(t *testing.T) {
	nothing := func(context.Context) {}
	saved := func(then func(p *probe) error) func(p *probe) error {
		return func(p *probe) error {
			p.Attach(new(document))
			return then(p)
		}
	}
	every := func(period time.Duration, stop bool) func(p *probe) error {
		return saved(func(p *probe) error {
			timer, err := p.Every(period, nothing)
			if stop {
				timer.Stop()
			}
			return err
		})
	}
	cron := func(spec string) func(p *probe) error {
		return saved(func(p *probe) error { _, err := p.Cron(spec, nil, nothing); return err })
	}
	plain := saved(func(*probe) error { return nil })
	for name, test := range map[string]struct {
		kind   string
		setUp  func(p *probe) error
		leaves bool
	}{
		"saved":         {"player", plain, true},
		"hourly timer":  {"player", every(time.Hour, false), true},
		"stopped timer": {"player", every(time.Second, true), true},
		"daily cron":    {"player", cron("@daily"), true},
		"no document":   {"player", func(*probe) error { return nil }, false},
		"unsaved":       {"player", saved(func(p *probe) error { p.Attach(&document{unsaved: true}); return nil }), false},
		"After":         {"player", saved(func(p *probe) error { p.After(time.Hour, nothing); return nil }), false},
		"Every":         {"player", every(time.Minute, false), false},
		"Cron":          {"player", cron("*/5 * * * *"), false},
		"Cron interval": {"player", cron("@every 1m"), false},
		"child":         {"player", saved(func(p *probe) error { _, err := Spawn[probe](p, "child", nil); return err }), false},
		"background work": {"player", saved(func(p *probe) error {
			return Go(p, func(context.Context) (int, error) { time.Sleep(6 * time.Second); return 0, nil }, func(int, error) {})
		}), false},
		"online": {"online", plain, false},
		"pinned": {"pinned", plain, false},
		"shard":  {"shard", plain, false},
	} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, cfg Config) {
				n := startNode(t, cfg, Virtual[probe]("player"), Virtual[probe]("online"),
					Virtual[probe]("pinned", IdleAfter(-1), MaxActive(10)), Singleton[probe]("shard"), Local[probe]("child"))
				Provide[memlimit.Sessions[Ref]](n, onlinePlayer(ID("online", 0)))
				require.NoError(t, do(t, n, ID(test.kind, 0), func(_ context.Context, p *probe) error { return test.setUp(p) }))
				require.Equal(t, test.leaves, unloadAfter(n, 5*time.Second, 1) == 1)
				require.Equal(t, test.leaves, n.Count(test.kind, CountDeactivations) == 1)
			})
		})
	}
}

func TestUnloadBeginsWithTheOldest(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		var left []Ref
		n := startWith(t, cfg, &probeHooks{
			activate:   func(_ context.Context, p *probe) error { p.Attach(&document{unsaved: p.ID() == 0}); return nil },
			deactivate: func(_ context.Context, p *probe) error { left = append(left, p.Ref()); return nil },
		}, Virtual[probe]("a"), Virtual[probe]("b"))
		refs := []Ref{ID("a", 0), ID("b", 1), ID("a", 2), ID("b", 3)}
		for _, ref := range refs {
			require.NoError(t, n.Call(bg, ref, "Log", nil))
			unloadAfter(n, time.Second, 0)
		}
		for range 2 {
			require.Equal(t, 1, unloadAfter(n, 0, 0.25))
		}
		require.NoError(t, n.Call(bg, refs[3], "Log", nil))
		require.Zero(t, unloadAfter(n, minIdle/2, 1))
		require.Equal(t, refs[1:3], left)
		require.NoError(t, do(t, n, refs[3], func(_ context.Context, p *probe) error { p.Stop(); return nil }))
		synctest.Wait() // so that only one OnDeactivate runs at a time
	})
}

func TestUnloadDoesNotPostponeIdleAfter(t *testing.T) {
	inBothModes(t, func(t *testing.T, cfg Config) {
		n := startNode(t, cfg, Virtual[probe]("probe", IdleAfter(time.Minute)))
		require.NoError(t, n.Call(bg, ID("probe", 1), "Log", nil))
		const pause = 2*time.Second + time.Microsecond // a sweep at the same instant would find the actor busy
		for range 40 {
			require.Zero(t, unloadAfter(n, pause, 1))
		}
		require.Zero(t, n.Active("probe"))
	})
}

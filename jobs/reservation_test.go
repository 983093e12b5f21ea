// SPDX-License-Identifier: MIT

// A round claims its offline actors together, and visits them on the job's node.

package jobs_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

// claims returns the owner of each of the first players that has one.
func (w *world) claims(players int64) map[int64]string {
	owners := make(map[int64]string)
	for id := int64(1); id <= players; id++ {
		if node, ok := w.node().Inspect().Where(troupe.ID("player", id)); ok {
			owners[id] = node
		}
	}
	return owners
}

// steps records where a job's steps have run, and under which claims.
type steps struct {
	mu     sync.Mutex
	byNode map[string]int
	epochs []uint64
}

// payAll runs a job to its end. Each step ends with also, which may be nil.
func (w *world) payAll(also func(p *jobtest.Player) error) *steps {
	s := &steps{byNode: make(map[string]int)}
	w.onStep(func(_ context.Context, p *jobtest.Player) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.byNode[p.Node().Name()]++
		s.epochs = append(s.epochs, p.Fence().Epoch)
		if also != nil {
			return also(p)
		}
		return nil
	})
	require.NoError(w.t, w.pay("pay", 5, jobs.All()))
	w.await("pay", jobs.Done)
	time.Sleep(100 * time.Millisecond)
	return s
}

// logEntries returns the number of Raft entries between the first claim and the last. An epoch is a log index.
func (s *steps) logEntries() int { return int(slices.Max(s.epochs) - slices.Min(s.epochs)) }

func withPlayers(options ...troupe.Option) func(int, *server.Config) {
	return func(_ int, cfg *server.Config) { cfg.Kinds = jobtest.Kinds(options...) }
}

func TestOfflineVisitsShareEntriesAndCommits(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for name, placement := range map[string][]troupe.Option{"default": nil, "local": {troupe.PlaceBy(troupe.PlaceLocal)}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, options{players: 1001, server: withPlayers(placement...)}, func(t *testing.T, w *world) {
				var commits atomic.Int64
				w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
					commits.Add(1)
					time.Sleep(time.Millisecond)
					return w.store.Memory.Save(ctx, groups)
				})
				s := w.payAll(nil)
				require.Equal(t, map[string]int{w.Name(w.host()): 1001}, s.byNode)
				require.LessOrEqual(t, s.logEntries(), 2*20)
				require.Less(t, commits.Load(), int64(250))
				require.Empty(t, w.claims(1001))
				status := w.await("pay", jobs.Done)
				require.InDelta(t, 2, status.Ended.Sub(status.Started).Seconds(), 0.1, "the rate")
			})
		})
	}
}

func TestOfflineVisitsDoNotDelayTrades(t *testing.T) {
	oneWriter := func(_ int, cfg *server.Config) {
		cfg.Kinds, cfg.DB.Writers = jobtest.Kinds(troupe.PlaceBy(troupe.PlaceLocal)), 1
	}
	simulate(t, options{players: 3, server: oneWriter}, func(t *testing.T, w *world) {
		committing := make(chan struct{})
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			if groups[0][0].Key == "player/3" {
				close(committing)
				time.Sleep(time.Second)
			}
			return w.store.Memory.Save(ctx, groups)
		})
		require.NoError(t, w.pay("pay", 5, only(3)))
		<-committing
		began := time.Now()
		require.NoError(t, jobtest.Trade(t.Context(), w.Node(w.host()), 2))
		require.Less(t, time.Since(began), 100*time.Millisecond)
		w.await("pay", jobs.Done)
	})
}

func TestSlowOfflineVisitsDoNotRefuseTrades(t *testing.T) {
	simulate(t, options{players: 4, server: withPlayers(troupe.PlaceBy(troupe.PlaceLocal))}, func(t *testing.T, w *world) {
		w.store.onSave(func(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
			if key := groups[0][0].Key; key == "player/3" || key == "player/4" {
				time.Sleep(time.Second)
			}
			return w.store.Memory.Save(ctx, groups)
		})
		require.NoError(t, w.pay("pay", 5, only(3, 4)))
		w.await("pay", jobs.Done)
		ctx, cancel := context.WithTimeout(t.Context(), 250*time.Millisecond)
		defer cancel()
		require.NoError(t, jobtest.Trade(ctx, w.Node(w.host()), 2))
	})
}

func TestStoppedRoundLeavesNoClaims(t *testing.T) {
	stops := map[string]func(w *world) error{
		"pause":  func(w *world) error { return jobs.Pause(w.t.Context(), w.node(), "pay") },
		"cancel": func(w *world) error { return jobs.Cancel(w.t.Context(), w.node(), "pay") },
		"errors": func(w *world) error {
			w.onStep(func(context.Context, *jobtest.Player) error { return errStep })
			return nil
		},
	}
	for name, stop := range stops {
		for _, after := range []time.Duration{0, 300 * time.Millisecond} { // during the claim, and during the visits
			t.Run(fmt.Sprint(name, "/", after), func(t *testing.T) {
				simulate(t, options{players: 100, jobs: jobs.Config{Rate: 100}}, func(t *testing.T, w *world) {
					w.Network().SetAll(memory.Faults{Delay: 5 * time.Millisecond})
					require.NoError(t, w.pay("pay", 5, jobs.All()))
					if after > 0 {
						time.Sleep(after)
						require.Len(t, w.claims(100), 100)
					}
					require.NoError(t, stop(w))
					time.Sleep(500 * time.Millisecond)
					require.Empty(t, w.claims(100))
					require.Greater(t, w.paid()[0], 50)
				})
			})
		}
	}
}

func TestLoginOfAReservedPlayer(t *testing.T) { // J6
	simulate(t, options{players: 30, jobs: jobs.Config{Rate: 30}}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("pay", 5, jobs.All()))
		time.Sleep(500 * time.Millisecond) // half of the players are visited
		require.Len(t, w.claims(30), 30)
		began := time.Now()
		for id := int64(2); id <= 30; id += 2 {
			_, err := jobtest.PlayerOf(w.Node(int(id%3)), id).Play(t.Context())
			require.NoError(t, err)
		}
		require.Less(t, time.Since(began), 100*time.Millisecond, "no login waits for the round")
		w.await("pay", jobs.Done)
		time.Sleep(3 * time.Second)
		require.Equal(t, map[int64]int{5: 30}, w.paid())
		owners := w.claims(30)
		require.Len(t, owners, 15)
		require.Len(t, slices.Compact(slices.Sorted(maps.Values(owners))), 3, "rebalancing has moved the players")
	})
}

// TestFaultsOfTheJobsNode: players log in and trade while claims, visits and releases are in progress.
func TestFaultsOfTheJobsNode(t *testing.T) { // J1, J2, J6
	testlevel.Landing(t, "a model")
	const players, traders = 150, 100
	faults := map[string]func(w *world, node int){
		"none":  func(*world, int) {},
		"crash": (*world).Crash,
		"drain": (*world).Stop,
		"partition": func(w *world, node int) {
			w.Isolate(node)
			time.Sleep(6 * time.Second)
			w.Heal()
		},
	}
	for name, fault := range faults {
		for seed := uint64(1); seed <= *seeds; seed++ {
			t.Run(fmt.Sprint(name, "/seed=", seed), func(t *testing.T) {
				simulate(t, options{players: players, jobs: jobs.Config{Rate: 75}, lateFences: seed%2 == 0}, func(t *testing.T, w *world) {
					random := rand.New(rand.NewPCG(seed, 0))
					nearRoundEnd := func() time.Duration {
						return time.Duration(max(0, 1000*random.IntN(2)+random.IntN(100)-40)) * time.Millisecond
					}
					w.Network().SetAll(memory.Faults{Delay: 5 * time.Millisecond})
					require.NoError(t, w.pay("pay", 5, jobs.All()))
					host := w.host()
					var trades sync.WaitGroup
					for i := range 30 {
						node, delay := w.Node(i%3), nearRoundEnd()
						trades.Go(func() {
							time.Sleep(delay)
							err := jobtest.Trade(t.Context(), node, traders)
							if name == "none" || name == "drain" && i%3 != host {
								assert.NoError(t, err)
							}
						})
					}
					time.Sleep(nearRoundEnd() + time.Duration(random.IntN(2))*400*time.Millisecond)
					fault(w, host)
					trades.Wait()
					require.Equal(t, [4]int64{players, players, 0, 0}, counts(w.await("pay", jobs.Done)))
					if name != "none" {
						time.Sleep(time.Minute) // a claim in doubt or in a hand-off waits for two sweeps
					}
					time.Sleep(time.Second)
					require.NoError(t, jobtest.Audit(t.Context(), server.Of(w.node()).DB(), players, 5))
					for id := range w.claims(players) {
						require.LessOrEqual(t, id, int64(traders), "an offline player has an owner")
					}
				})
			})
		}
	}
}

func TestVisitsFollowPlaceBy(t *testing.T) {
	byID := troupe.PlaceBy(func(ref troupe.Ref, hosts []troupe.Host, _ int) int { return int(ref.ID) % len(hosts) })
	simulate(t, options{players: 30, server: withPlayers(byID)}, func(t *testing.T, w *world) {
		w.payAll(func(p *jobtest.Player) error {
			assert.Equal(t, w.Name(int(p.ID()%3)), p.Node().Name())
			return nil
		})
		require.Empty(t, w.claims(30))
	})
}

func TestVisitsFollowRoles(t *testing.T) {
	for host := range 3 { // two of them are not the job's node
		roles := func(node int) []string {
			if node == host {
				return []string{"game"}
			}
			return []string{"other"}
		}
		simulate(t, options{players: 30, roles: roles, server: withPlayers(troupe.Role("game"))}, func(t *testing.T, w *world) {
			require.Equal(t, map[string]int{w.Name(host): 30}, w.payAll(nil).byNode)
			require.Empty(t, w.claims(30))
		})
	}
}

func TestVisitDoesNotUpgradeTheDocumentsOfOlderNodes(t *testing.T) {
	for upgraded := range 3 { // one of them is the job's node
		version := func(node int, cfg *server.Config) {
			if node == upgraded {
				keep := orm.UpgradeFrom(1, func(d jobtest.Data) (jobtest.Data, error) { return d, nil })
				cfg.Documents = []*orm.Type{orm.Document[jobtest.Data]("player", orm.Version(2), keep)}
			}
		}
		simulate(t, options{players: 30, server: version}, func(t *testing.T, w *world) {
			w.payAll(nil)
			for id := range int64(30) {
				paid, err := w.player(id + 1).Play(t.Context())
				require.NoError(t, err)
				require.EqualValues(t, 5, paid)
			}
		})
	}
}

func TestActorsThatStayActiveDoNotFillTheJobsNode(t *testing.T) {
	simulate(t, options{players: 1000}, func(t *testing.T, w *world) {
		s := w.payAll(func(p *jobtest.Player) error { return p.Node().Send(p.Ref(), "Play") })
		require.Len(t, w.claims(1000), 1000)
		require.Less(t, s.byNode[w.Name(w.host())], 750)
	})
}

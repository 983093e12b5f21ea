// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		childMain()
		return
	}
	goleak.VerifyTestMain(m)
}

type CounterData struct{ N int64 }

type Counter struct {
	troupe.Actor
	doc orm.Doc[CounterData]
}

func (c *Counter) OnActivate(ctx context.Context) error { return c.doc.Load(ctx, c) }

func (c *Counter) Add(_ context.Context, n int64) (int64, error) {
	c.doc.Data.N += n
	return c.doc.Data.N, nil
}

func (c *Counter) AddSaved(ctx context.Context, n int64) (int64, error) {
	c.doc.Data.N += n
	return c.doc.Data.N, c.doc.Save(ctx)
}

func add(t *testing.T, node *troupe.Node, n int64) (total int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	require.NoError(t, node.Call(ctx, troupe.ID("counter", 1), "Add", &total, n))
	return total
}

func game(dir string, parts ...server.Part) server.Config {
	return server.Config{
		Kinds:     []troupe.Kind{troupe.Virtual[Counter]("counter")},
		Documents: []*orm.Type{orm.Document[CounterData]("counter")},
		Parts:     parts, HTTP: "127.0.0.1:0", DataDir: dir, Output: io.Discard,
		Node: troupe.Config{Logger: slog.New(slog.DiscardHandler)},
	}
}

func start(t *testing.T, cfg server.Config) *server.Server {
	t.Helper()
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() { _ = s.Stop(context.Background()) }) // tests that care call Stop themselves
	return s
}

func get(t *testing.T, url string) (status int, body string) {
	t.Helper()
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := c.Get(url)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}

var errPart = errors.New("the part has failed")

// recorder returns a part that logs its phases and cleanups, and fails in the phase failIn.
func recorder(log *[]string, p server.Part, failIn string) server.Part {
	phase := func(name string) func(context.Context, *server.Server) error {
		return func(_ context.Context, s *server.Server) error {
			if name == failIn {
				return errPart
			}
			*log = append(*log, p.Name+" "+name)
			s.OnStop(func(context.Context) error {
				*log = append(*log, p.Name+" "+name)
				return nil
			})
			return nil
		}
	}
	p.Configure, p.Setup, p.Start = phase("configure"), phase("setup"), phase("start")
	return p
}

func TestOrderDoesNotDependOnTheList(t *testing.T) {
	for seed := range uint64(10) {
		var log []string
		parts := []server.Part{
			recorder(&log, server.Part{Name: "a", Needs: []string{"c"}}, ""),
			recorder(&log, server.Part{Name: "b", After: []string{"a", "absent"}}, ""),
			recorder(&log, server.Part{Name: "c"}, ""),
			recorder(&log, server.Part{Name: "d", Before: []string{"c"}}, ""),
			recorder(&log, server.Part{Name: "e"}, ""),
		}
		rand.New(rand.NewPCG(seed, 0)).Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
		require.NoError(t, start(t, server.Config{Parts: parts, Offline: true}).Stop(t.Context()))

		var want []string
		for _, phase := range []string{"configure", "setup", "start"} {
			for _, name := range strings.Fields("d c a b e") {
				want = append(want, name+" "+phase)
			}
		}
		require.Equal(t, want, log[:len(want)])
		slices.Reverse(want)
		require.Equal(t, want, log[len(want):])
	}
}

func TestCleanupsSurroundNodeAndDatabase(t *testing.T) {
	var seen []string
	observe := func(_ context.Context, s *server.Server) error {
		s.OnStop(func(ctx context.Context) error {
			state := "node " + s.Node().Health().State + ", database open"
			if _, err := orm.Find[CounterData](ctx, s.DB()); errors.Is(err, orm.ErrClosed) {
				state = "database closed"
			}
			seen = append(seen, state)
			return errPart
		})
		return nil
	}
	s := start(t, game(t.TempDir(), server.Part{Name: "p", Configure: observe, Setup: observe, Start: observe}))
	require.ErrorContains(t, s.Stop(t.Context()), `shutdown of part "p"`)
	require.Equal(t, []string{"node running, database open", "node stopped, database open", "database closed"}, seen)
}

func TestFailedPartStopsTheOthers(t *testing.T) {
	cfg := game(t.TempDir())
	for _, phase := range []string{"configure", "setup", "start"} {
		var log []string
		cfg := game(cfg.DataDir, recorder(&log, server.Part{Name: "a"}, ""), recorder(&log, server.Part{Name: "b"}, phase))
		err := server.Run(t.Context(), cfg)
		require.ErrorIs(t, err, errPart)
		require.ErrorContains(t, err, `part "b"`)
		undone := slices.Clone(log[len(log)/2:])
		slices.Reverse(undone)
		require.Equal(t, log[:len(log)/2], undone)
		require.Equal(t, "a "+phase, undone[len(undone)-1])
	}
	start(t, cfg) // the database file was released
}

func TestBadParts(t *testing.T) {
	type OtherData struct{ X int }
	for want, parts := range map[string][]server.Part{
		`part "editor" needs part "charts"`: {{Name: "editor", Needs: []string{"charts"}}},
		`two parts are named "a"`:           {{Name: "a"}, {Name: "a"}},
		"a part has no Name":                {{}},
		"cycle among the parts a, b":        {{Name: "a", After: []string{"b"}, Before: []string{"b"}}, {Name: "b"}, {Name: "c"}},
		`two document types are named`:      {{Name: "a", Documents: []*orm.Type{orm.Document[OtherData]("counter")}}},
		`part "a": troupe`:                  {{Name: "a", Kinds: []troupe.Kind{troupe.Virtual[Counter]("counter")}}},
	} {
		require.ErrorContains(t, server.Run(t.Context(), game(t.TempDir(), parts...)), want)
	}
	start(t, game(t.TempDir(), server.Part{Name: "same", Documents: []*orm.Type{orm.Document[CounterData]("counter")}}))
}

func TestStopSavesAndAbortDoesNot(t *testing.T) {
	dir := t.TempDir()
	cfg := func() server.Config {
		cfg := game(dir)
		cfg.DB.FlushEvery = time.Hour
		return cfg
	}
	s := start(t, cfg())
	add(t, s.Node(), 3)
	require.NoError(t, s.Stop(t.Context()))
	s = start(t, cfg())
	require.EqualValues(t, 7, add(t, s.Node(), 4))
	s.Abort()
	require.EqualValues(t, 3, add(t, start(t, cfg()).Node(), 0))
}

func TestReadiness(t *testing.T) {
	check := func(s *server.Server, ready int) {
		status, _ := get(t, s.AdminURL()+"/ready")
		require.Equal(t, ready, status)
		status, _ = get(t, s.AdminURL()+"/health")
		require.Equal(t, http.StatusOK, status)
	}
	s := start(t, game(t.TempDir(),
		server.Route("GET /", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, server.FromContext(r.Context()).Node().Name())
		})),
		server.Part{Name: "probe", Start: func(_ context.Context, s *server.Server) error {
			check(s, http.StatusServiceUnavailable)
			s.OnStop(func(context.Context) error {
				check(s, http.StatusServiceUnavailable)
				_, body := get(t, s.URL()) // players are served during the drain
				require.Equal(t, "node", body)
				return nil
			})
			return nil
		}}))
	check(s, http.StatusOK)
	_, body := get(t, s.URL()+"/admin/desk.json")
	require.Equal(t, "node", body, "the admin server is not on the players' port")
	require.NoError(t, s.Stop(t.Context()))
	_, err := net.Dial("tcp", strings.TrimPrefix(s.URL(), "http://"))
	require.Error(t, err)
}

func TestBackgroundFailureEndsRun(t *testing.T) {
	canceled := false
	err := server.Run(t.Context(), game(t.TempDir(), server.Part{Name: "worker", Start: func(_ context.Context, s *server.Server) error {
		s.Go(func(ctx context.Context) error {
			<-ctx.Done()
			canceled = true
			return ctx.Err()
		})
		s.Go(func(context.Context) error { return errPart })
		return nil
	}}))
	require.EqualError(t, err, `part "worker": `+errPart.Error())
	require.True(t, canceled)
}

// TestSlowDrainLeavesTimeToSave: a cleanup that uses all its time does not cost the actors' state.
func TestSlowDrainLeavesTimeToSave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error {
			time.Sleep(5 * time.Second)
			return nil
		}
		cfg := game("", server.Part{Name: "slow", Start: func(_ context.Context, s *server.Server) error {
			s.OnStop(func(ctx context.Context) error {
				<-ctx.Done()
				add(t, s.Node(), 5)
				return nil
			})
			s.Quit(nil)
			return nil
		}})
		cfg.Offline, cfg.Store = true, store
		require.NoError(t, server.Run(t.Context(), cfg))
		require.JSONEq(t, `{"N":5}`, store.Documents("counter")["counter/1"])
	})
}

func TestInTroupetest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		running := make(chan int, 100)
		c := troupetest.Start(t, troupetest.Config{Disk: true, Server: func(node int) server.Config {
			return game("", server.Part{Name: "p", Start: func(_ context.Context, s *server.Server) error {
				running <- node
				s.OnStop(func(context.Context) error { <-running; return nil })
				return nil
			}})
		}})
		require.Len(t, running, 3)
		add(t, c.Server(0).Node(), 1)
		c.RestartAll()
		add(t, c.Node(c.Add()), 1)
		c.Stop(0)
		require.Nil(t, c.Server(0))
		c.Restart(0)
		time.Sleep(2 * time.Second) // virtual: longer than FlushEvery
		c.Crash(1)
		require.Len(t, running, 3)
		time.Sleep(10 * time.Second)
		require.EqualValues(t, 2, add(t, c.Node(0), 0))
	})
}

// TestDatabaseDownAtShutdown: Run reports the loss, within its timeouts.
func TestDatabaseDownAtShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := game("", server.Part{Name: "play", Start: func(_ context.Context, s *server.Server) error {
			add(t, s.Node(), 1)
			s.Quit(nil)
			return nil
		}})
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error { return io.ErrUnexpectedEOF }
		cfg.Offline, cfg.Store = true, store
		begun := time.Now()
		require.ErrorContains(t, server.Run(t.Context(), cfg), "1 actor")
		require.Less(t, time.Since(begun), server.DefaultStopTimeout+6*time.Second)
	})
}

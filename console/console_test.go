// SPDX-License-Identifier: MIT

package console_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var bg = context.Background()

const markup = `<script>alert(1)</script>`

type player struct {
	troupe.Actor
	doc struct {
		Data struct {
			Name  string
			Gold  int64
			Token string `troupe:",secret"`
		}
	}
}

func (p *player) OnActivate(context.Context) error {
	p.doc.Data.Name, p.doc.Data.Gold, p.doc.Data.Token = markup, 5, "marked text"
	return nil
}

func (p *player) Grant(_ context.Context, gold int64) (int64, error) {
	if gold < 0 {
		return 0, errors.New("not enough gold, " + markup)
	}
	p.doc.Data.Gold += gold
	return p.doc.Data.Gold, nil
}

func (p *player) Tip(_ context.Context, guest int64) error {
	return troupe.SendFrom(p, troupe.ID("guest", guest), "Grant", 1)
}

func (p *player) Hang(_ context.Context, d time.Duration) error { time.Sleep(d); return nil }
func (p *player) Fail(context.Context) error                    { panic("index out of range") }

// allow lets a header say who may do what.
func allow(r *http.Request, act admin.Act) (string, error) {
	var most admin.Right
	if most.UnmarshalText([]byte(r.Header.Get("May"))) != nil || act.Right > most {
		return "", admin.ErrDenied
	}
	return "ada", nil
}

// inCluster runs a test with three nodes that have a console.
func inCluster(t *testing.T, test func(t *testing.T, c *troupetest.Cluster, ask asker)) {
	inClusterOn(t, false, test)
}

// inClusterOn is inCluster with troupetest.Config.Disk.
func inClusterOn(t *testing.T, disk bool, test func(t *testing.T, c *troupetest.Cluster, ask asker)) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{
			Disk: disk,
			Kinds: func(int) []troupe.Kind {
				return []troupe.Kind{troupe.Virtual[player]("player"), troupe.Virtual[player]("guest", troupe.PlaceBy(troupe.PlaceLocal))}
			},
			Setup: func(i int, n *troupe.Node) {
				desk, err := admin.Join(n, admin.Config{Allow: allow})
				require.NoError(t, err)
				desk.Mount("", console.Handler(desk, console.Config{Name: "test", Players: func() int { return 10 * i }, Drain: func() error { return errors.New("drained " + n.Name()) }}))
			},
		})
		test(t, c, asker{t, admin.Of(c.Node(0))})
	})
}

type asker struct {
	t    *testing.T
	desk *admin.Desk
}

// send returns the status, and reads the answer into v.
func (a asker) send(may, method, path, body string, v any) int {
	a.t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("May", may)
	w := httptest.NewRecorder()
	a.desk.ServeHTTP(w, r)
	require.NotContains(a.t, w.Body.String(), "<script>", "JSON that a browser takes for a page does nothing either")
	require.NotContains(a.t, w.Body.String(), "marked text")
	if v != nil {
		require.NoError(a.t, json.Unmarshal(w.Body.Bytes(), v), "%s", w.Body)
	}
	return w.Code
}

func (a asker) get(path string, v any) {
	a.t.Helper()
	require.Equal(a.t, http.StatusOK, a.send("operate", "GET", path, "", v), path)
}

func (a asker) cluster() (c console.Cluster) {
	a.t.Helper()
	a.get("/api/cluster", &c)
	return c
}

func headlines(c console.Cluster) (all []string) {
	for _, f := range c.Findings {
		all = append(all, f.Rule)
	}
	return all
}

func TestCluster(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		for id := range int64(30) {
			require.NoError(t, c.Node(0).Call(bg, troupe.ID("player", id), "Grant", nil, 1))
		}
		time.Sleep(time.Minute)
		got := ask.cluster()
		require.Len(t, got.Nodes, 3)
		require.Empty(t, got.Silent)
		require.Empty(t, got.Findings, "a healthy cluster")
		active := 0
		for i, n := range got.Nodes {
			require.Equal(t, c.Name(i), n.Name)
			require.Equal(t, 10*i, n.Players)
			require.True(t, n.Voter)
			require.NotEmpty(t, n.History, "nodes remember, though nobody has looked")
			for _, k := range n.Kinds {
				if k.Name == "player" {
					active += k.Active
				}
			}
		}
		require.Equal(t, 30, active)

		// Each fault is the headline within 10 s.
		c.Isolate(2)
		time.Sleep(time.Second)
		got = ask.cluster()
		require.Len(t, got.Nodes, 2, "the others are shown")
		require.Equal(t, "silent", headlines(got)[0])
		require.Equal(t, "n2", got.Silent[0].Node)
		time.Sleep(10 * time.Second)
		got = ask.cluster()
		require.Empty(t, got.Silent, "it is no member any more")
		require.Equal(t, "gone", headlines(got)[0])
		require.Contains(t, got.Findings[0].What.En, "Voter n2 has been down")
		c.Heal()
		time.Sleep(20 * time.Second)
		require.Empty(t, headlines(ask.cluster()))

		require.Error(t, c.Node(0).Call(bg, troupe.ID("player", 1), "Fail", nil))
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"panics"}, headlines(ask.cluster()))
	})
}

func TestStuckActor(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		ref := troupe.ID("player", 7)
		require.NoError(t, c.Node(0).Send(ref, "Hang", time.Minute))
		ask.cluster() // somebody looks
		time.Sleep(8 * time.Second)
		got := ask.cluster()
		require.Equal(t, []string{"stuck"}, headlines(got))
		require.Equal(t, "player/7", got.Findings[0].Ref)

		var a console.Actor
		ask.get("/api/actor/player/7", &a)
		require.True(t, a.Active)
		require.Equal(t, "busy", a.State)
		var stack struct{ Stack string }
		ask.get("/api/stack/player/7", &stack)
		require.Contains(t, stack.Stack, "(*player).Hang")
		require.Equal(t, http.StatusForbidden, ask.send("change", "GET", "/api/stack/player/7", "", nil))
		time.Sleep(time.Minute)
	})
}

// TestBusiestActor: many actors that wait in their handlers neither hide nor outrank the actor with the most messages.
func TestBusiestActor(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		ctx, cancel := context.WithCancel(bg)
		var callers sync.WaitGroup
		defer callers.Wait()
		defer cancel()
		repeat := func(id int64, turn, pause time.Duration) {
			callers.Go(func() {
				for ctx.Err() == nil && c.Node(0).Call(ctx, troupe.ID("guest", id), "Hang", nil, turn) == nil {
					time.Sleep(pause)
				}
			})
		}
		for id := range int64(120) {
			repeat(id, 200*time.Millisecond, 800*time.Millisecond)
		}
		time.Sleep(time.Second)
		repeat(1000, time.Microsecond, 5*time.Millisecond) // too short for a scan to find it running
		for range 4 {
			ask.cluster()
			time.Sleep(time.Second)
		}
		first := slices.MaxFunc(ask.cluster().Nodes[0].Busy, func(a, b console.Busy) int { return cmp.Compare(a.Load, b.Load) })
		require.Equal(t, "guest/1000", first.Actor)
		require.InDelta(t, 200, first.Rate, 20)
	})
}

func TestActor(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		var a console.Actor
		ask.get("/api/actor/player/42", &a)
		require.False(t, a.Active, "to look activates nobody")
		require.Equal(t, "player/42", a.Actor)

		var result struct{ Result int64 }
		call := `{"ref":"player/42","method":"Grant","args":["100"],"why":"ticket 5512"}`
		require.Equal(t, http.StatusForbidden, ask.send("read", "POST", "/api/call", call, nil))
		require.Equal(t, http.StatusOK, ask.send("change", "POST", "/api/call", call, &result))
		require.EqualValues(t, 105, result.Result)

		time.Sleep(time.Second) // until this node has heard where it is
		a = console.Actor{}
		ask.get("/api/actor/player/42", &a)
		require.Equal(t, "active", a.State)
		require.Len(t, a.Documents, 1)
		require.Contains(t, string(a.Documents[0].Data), `"Gold":105`)
		require.Equal(t, http.StatusOK, ask.send("look", "GET", "/api/actor/player/42", "", &a))
		require.Empty(t, a.Documents, "personal")
		require.True(t, a.Personal)

		// Whoever types something else than what the handler takes is told what.
		var refused admin.Refusal
		for body, want := range map[string]string{
			`{"ref":"player/42","method":"Grant","args":["a lot"],"why":"x"}`:       `argument 1: want int64, got "a lot"`,
			`{"ref":"player/42","method":"Grant","args":[],"why":"x"}`:              "takes 1 argument, got 0",
			`{"ref":"player/42","method":"Grand","args":[],"why":"x"}`:              "Grand",
			`{"ref":"players/42","method":"Grant","args":["1"],"why":"x"}`:          "unknown kind",
			`{"ref":"player","method":"Grant","args":["1"],"why":"x"}`:              "kind/key",
			`{"ref":"player/42","method":"Grant","args":["-1"],"why":"x"}`:          "not enough gold",
			`{"ref":"player/42","method":"Grant","args":["1"]}`:                     "add -why",
			`{"ref":"player/42","method":"Grant","arguments":["1"],"why":"ticket"}`: "unknown member",
		} {
			require.GreaterOrEqual(t, ask.send("change", "POST", "/api/call", body, &refused), 400, body)
			require.Contains(t, refused.Error, want)
		}

		require.Equal(t, http.StatusOK, ask.send("change", "POST", "/api/edit", `{"ref":"player/42","field":"Gold","old":105,"new":"7","why":"x"}`, nil))
		time.Sleep(time.Second)
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("player", 42), "Grant", nil, 0))
		time.Sleep(time.Second)
		require.GreaterOrEqual(t, ask.send("change", "POST", "/api/edit", `{"ref":"player/42","field":"Gold","old":105,"new":"9","why":"x"}`, &refused), 400)
		require.Contains(t, refused.Error, "another value by now")
		require.GreaterOrEqual(t, ask.send("change", "POST", "/api/edit", `{"ref":"player/42","field":"Token","old":"","new":"9","why":"x"}`, &refused), 400)

		require.Equal(t, http.StatusOK, ask.send("operate", "POST", "/api/act", `{"do":"restart","ref":"player/42","why":"x"}`, nil))
		time.Sleep(time.Second)
		ask.get("/api/actor/player/42", &a)
		require.False(t, a.Active)
		ask.send("operate", "POST", "/api/act", `{"do":"drain","node":"n2","why":"x"}`, &refused)
		require.Contains(t, refused.Error, "drained n2")
	})
}

// TestListen: what an actor handles is shown to those who may read it, on whichever node it is.
func TestListen(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		var heard []troupe.Message
		require.Equal(t, http.StatusNotFound, ask.send("read", "GET", "/api/messages/guest/1", "", nil), "it is not active")
		require.NoError(t, c.Node(1).Call(bg, troupe.ID("guest", 1), "Grant", nil, 1))
		time.Sleep(time.Second)
		require.Equal(t, http.StatusForbidden, ask.send("look", "GET", "/api/messages/guest/1", "", nil))
		require.Equal(t, http.StatusBadRequest, ask.send("read", "GET", "/api/messages/guest/1?after=then", "", nil))
		ask.get("/api/messages/guest/1", &heard)
		require.Empty(t, heard)
		require.Error(t, c.Node(2).Call(bg, troupe.ID("guest", 1), "Grant", nil, -1))
		ask.get("/api/messages/guest/1", &heard)
		require.Len(t, heard, 1)
		require.Contains(t, heard[0].Error, "not enough gold, <script>")

		// It moves to where somebody wants it, and is heard there as well.
		var refused admin.Refusal
		require.Equal(t, http.StatusOK, ask.send("operate", "POST", "/api/act", `{"do":"move","ref":"guest/1","node":"n2","why":"x"}`, &refused), refused.Error)
		time.Sleep(time.Second)
		node, _ := c.Node(0).Inspect().Where(troupe.ID("guest", 1))
		require.Equal(t, "n2", node)
		last := heard[0].Number
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("guest", 1), "Grant", nil, 1))
		ask.get(fmt.Sprint("/api/messages/guest/1?after=", last), &heard)
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("guest", 1), "Grant", nil, 1))
		ask.get(fmt.Sprint("/api/messages/guest/1?after=", last), &heard)
		require.Len(t, heard, 1)
		require.Equal(t, "1", string(heard[0].Args[0].Value))

		require.NoError(t, c.Node(0).Call(bg, troupe.Name("player", "@ann"), "Tip", nil, 1))
		time.Sleep(time.Second)
		ask.get(fmt.Sprint("/api/messages/guest/1?after=", heard[0].Number), &heard)
		require.Equal(t, `player/"@ann"`, heard[0].From)

		require.NoError(t, c.Node(0).Call(bg, troupe.ID("player", 1), "Grant", nil, 1))
		time.Sleep(time.Second)
		for body, want := range map[string]string{
			`{"do":"move","ref":"guest/1","node":"n7","why":"x"}`: `"n7" does not host guest`,
			`{"do":"block","ref":"player/1","why":"x"}`:           "set console.Config.Block",
			`{"do":"fly","ref":"player/1","why":"x"}`:             "want restart, move, block or drain",
		} {
			require.GreaterOrEqual(t, ask.send("operate", "POST", "/api/act", body, &refused), 400, body)
			require.Contains(t, refused.Error, want)
		}
	})
}

// TestCalls: messages that nobody took are found by their reason, from all nodes.
func TestCalls(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		hung := troupe.ID("player", 7)
		require.NoError(t, c.Node(0).Send(hung, "Hang", 20*time.Second))
		time.Sleep(time.Second)
		for range 3 {
			ctx, cancel := context.WithTimeout(bg, time.Second)
			require.Error(t, c.Node(1).Call(ctx, hung, "Grant", nil, 1))
			cancel()
		}
		time.Sleep(20 * time.Second)
		var got console.Calls
		ask.get("/api/calls", &got)
		require.Len(t, got.Failed, 1)
		require.Equal(t, 3, got.Failed[0].Calls, "where they were made")
		require.Equal(t, 3, got.Failed[0].Letters, "where they were to be handled")
		require.Equal(t, "player/7", got.Failed[0].Ref)
		require.Equal(t, "Grant", got.Failed[0].Method)
		require.Contains(t, got.Failed[0].Reason, "timed out")
	})
}

func TestFaults(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		for id := range int64(9) {
			for range 3 {
				require.Error(t, c.Node(0).Call(bg, troupe.ID("player", id), "Fail", nil))
				time.Sleep(time.Second)
			}
		}
		var got struct{ Faults []console.Fault }
		ask.get("/api/faults", &got)
		nodes, panics := map[string]bool{}, 0
		for _, f := range got.Faults {
			if nodes[f.Node] = true; strings.Contains(f.Text, "panic") {
				panics++
				require.Equal(t, 3, f.Times)
				require.Contains(t, f.About["stack"], "(*player).Fail")
			}
		}
		require.Equal(t, 9, panics)
		require.Len(t, nodes, 3)
	})
}

// TestFaultsStayWhole: the page is sent the beginning of a long text, and may be opened by
// several people at once. What the node keeps stays as it is.
func TestFaultsStayWhole(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		long := strings.Repeat("x", 5<<10)
		c.Node(0).Logger().With("about", long).Error("a long one")
		var looks sync.WaitGroup
		for range 8 {
			looks.Go(func() {
				var got struct{ Faults []console.Fault }
				ask.get("/api/faults", &got)
			})
		}
		looks.Wait()
		require.True(t, slices.ContainsFunc(c.Node(0).Inspect().Faults(), func(f troupe.Fault) bool { return f.About["about"] == long }))
	})
}

// TestRoutes: without a right every route is refused.
func TestRoutes(t *testing.T) {
	inCluster(t, func(t *testing.T, _ *troupetest.Cluster, ask asker) {
		for _, route := range []string{
			"GET /", "GET /page.js", "GET /desk.json", "GET /api/cluster", "GET /api/actor/player/42", "GET /api/stack/player/42", "GET /api/methods/player",
			"GET /api/constants/player", "GET /api/messages/player/42", "GET /api/calls", "GET /api/documents", "GET /api/faults", "GET /api/find", "GET /api/profile/n1", "POST /api/call", "POST /api/act", "POST /api/edit",
		} {
			method, path, _ := strings.Cut(route, " ")
			require.Equal(t, http.StatusForbidden, ask.send("", method, path, `{}`, nil), route)
		}
		var found []struct{ Ref string }
		ask.get("/api/find?q=Player/42", &found)
		require.Equal(t, "player/42", found[0].Ref)
		ask.get("/api/find?q=Player+ID:+7375", &found)
		require.Equal(t, "player/7375", found[0].Ref)
		var methods []console.Method
		ask.get("/api/methods/player", &methods)
		require.Equal(t, "Fail", methods[0].Name)
		require.Equal(t, "int64", methods[1].Args[0].Type)
		require.Equal(t, http.StatusNotFound, ask.send("look", "GET", "/api/methods/other", "", nil))
		require.Equal(t, http.StatusNotFound, ask.send("look", "GET", "/api/actor/other/1", "", nil))
	})
}

func TestProfile(t *testing.T) {
	inCluster(t, func(t *testing.T, _ *troupetest.Cluster, ask asker) {
		get := func(path string) *httptest.ResponseRecorder {
			r := httptest.NewRequest("GET", path, nil)
			r.Header.Set("May", "operate")
			w := httptest.NewRecorder()
			ask.desk.ServeHTTP(w, r)
			return w
		}
		for _, path := range []string{"/api/profile/n2?type=goroutine", "/api/profile/n1?type=heap"} {
			w := get(path)
			require.Equal(t, http.StatusOK, w.Code, w.Body)
			require.Equal(t, []byte{0x1f, 0x8b}, w.Body.Bytes()[:2], "compressed, as go tool pprof wants it")
		}
		require.Contains(t, get("/api/profile/n2?type=gold").Body.String(), "unknown profile")
		require.Equal(t, http.StatusBadRequest, get("/api/profile/n2?seconds=1000").Code)
		require.GreaterOrEqual(t, get("/api/profile/n9?type=heap").Code, 400)
	})
}

// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type farmData struct {
	Store  struct{ Coins int64 } `orm:"history"`
	Outbox orm.Outbox
	Level  int `orm:"-"`
	Plots  []struct {
		Seed int
		Ripe int `orm:"-"`
	}
}

type farmer struct {
	troupe.Actor
	doc orm.Doc[farmData]
}

func (f *farmer) OnActivate(ctx context.Context) error { return f.doc.Load(ctx, f) }
func (*farmer) TroupeMethods() []troupe.AnyMethod      { return farmMethods }

type coins struct{ Coins int64 }

// farmMethod returns a handler that adds coins, and then calls then.
func farmMethod(info troupe.MethodInfo, then func(context.Context, *farmer) error) *troupe.Method[coins, struct{}] {
	return &troupe.Method[coins, struct{}]{MethodInfo: info, Invoke: func(ctx context.Context, self any, args *coins, _ *struct{}) error {
		f := self.(*farmer)
		f.doc.Data.Store.Coins += args.Coins
		return then(ctx, f)
	}}
}

func barn(id int64) troupe.Ref { return troupe.ID("barn", id) }

var addCoins = farmMethod(troupe.MethodInfo{Name: "Add", Number: 1, Step: true, Durable: true}, func(context.Context, *farmer) error { return nil })

var farmMethods = []troupe.AnyMethod{
	addCoins,
	farmMethod(troupe.MethodInfo{Name: "Grant", Number: 2, Support: true}, func(ctx context.Context, f *farmer) error {
		f.After(time.Minute, func(context.Context) { f.doc.Data.Store.Coins++ })
		return errors.Join(
			troupe.CallFrom(ctx, f, barn(1), "Add", nil, 1),
			troupe.SendFrom(f, barn(2), "Add", 1),
			troupe.PostDurable(troupe.HandleOf(f, barn(3)), addCoins, time.Time{}, coins{1}),
			troupe.Atomically(ctx, f, troupe.StepOf(troupe.HandleOf(f, barn(4)), addCoins, coins{1}), troupe.StepOf(troupe.HandleOf(f, barn(5)), addCoins, coins{1})),
		)
	}),
	farmMethod(troupe.MethodInfo{Name: "Compensate", Number: 3, Step: true, Job: true}, func(_ context.Context, f *farmer) error {
		return troupe.PostDurable(troupe.HandleOf(f, barn(9)), addCoins, time.Time{}, coins{1})
	}),
}

// auditOutage is a store whose audit table can fail.
type auditOutage struct {
	*ormtest.Memory
	down atomic.Bool
}

func (s *auditOutage) LoadFence(ctx context.Context, table *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if table.Name == "troupe_audit" && s.down.Load() {
		return orm.Row{}, errors.New("connection refused")
	}
	return s.Memory.LoadFence(ctx, table, key, first)
}

// farm is a game of three nodes with the users "viewer", "agent" (support) and "admin".
type farm struct {
	*troupetest.Cluster
	t     *testing.T
	store *auditOutage
}

const tokenPrefix = "token-of-the-user-"

func onFarm(t *testing.T, test func(t *testing.T, f farm)) {
	synctest.Test(t, func(t *testing.T) {
		cfg := console.Config{
			Block: func(context.Context, troupe.Ref, string) error { return nil },
			Names: func(context.Context, []troupe.Ref) (map[troupe.Ref]string, error) {
				return map[troupe.Ref]string{troupe.ID("player", 1): "Turnip"}, nil
			},
			Workers: func(_ context.Context, actor troupe.Ref) (workers []troupe.Ref, _ error) {
				for id := int64(0); actor == barn(100) && id < 9; id++ {
					workers = append(workers, barn(id))
				}
				return workers, nil
			},
		}
		store := &auditOutage{Memory: ormtest.NewMemory()}
		queue := troupetest.NewQueue(t)
		c := troupetest.Start(t, troupetest.Config{Store: store, Setup: func(_ int, n *troupe.Node) { queue.Join(n) }, Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[farmer]("player"), troupe.Virtual[farmer]("barn")},
				Documents: []*orm.Type{orm.Document[farmData]("farm")},
				Parts:     []server.Part{console.Part(cfg), jobs.Part(jobs.Config{})},
				Admin: admin.Config{Allow: admin.Token(
					admin.Holder{User: "viewer", Token: tokenPrefix + "viewer", Most: admin.Look},
					admin.Holder{User: "agent", Token: tokenPrefix + "agent", Most: admin.SupportRole},
					admin.Holder{User: "admin", Token: tokenPrefix + "admin", Most: admin.Operate},
				)},
			}
		}})
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("player", 1), "Add", nil, 1))
		time.Sleep(5 * time.Second)
		test(t, farm{c, t, store})
	})
}

// request makes a POST, or a GET if body is empty, and waits until its effects are saved.
func (f farm) request(node int, user, path, body string, status int) string {
	f.t.Helper()
	r, w := httptest.NewRequest(http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
	if body == "" {
		r.Method = http.MethodGet
	}
	r.Header.Set("Authorization", "Bearer "+tokenPrefix+user)
	r.Header.Set("Content-Type", "application/json")
	f.Server(node).Admin().ServeHTTP(w, r)
	require.Equal(f.t, status, w.Code, w.Body.String())
	if body != "" && status == http.StatusOK {
		time.Sleep(5 * time.Second)
	}
	return w.Body.String()
}

// lastCause describes the newest history entry of an actor.
func (f farm) lastCause(ref troupe.Ref) string {
	f.t.Helper()
	page, err := history.Read(bg, f.Server(1).DB(), ref, history.Query{})
	require.NoError(f.t, err)
	require.NotEmpty(f.t, page.Entries, ref)
	e := page.Entries[0]
	return strings.TrimSpace(fmt.Sprintln(e.Cause, e.Operator, e.Why, e.Job))
}

type auditPage struct {
	Entries []audit.Entry
	Next    string
}

// reasons returns the reasons of the audit entries that a node finds.
func (f farm) reasons(node int, query string) (reasons []string) {
	var page auditPage
	require.NoError(f.t, json.Unmarshal([]byte(f.request(node, "agent", "/api/audit?"+query, "", 200)), &page))
	for _, e := range page.Entries {
		require.True(f.t, e.Done)
		reasons = append(reasons, e.Why)
	}
	return reasons
}

const grant = `{"ref":"player/1","method":"Grant","args":["987654"],"why":"T1"}`

func TestHistoryNamesOperator(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		player := troupe.ID("player", 1)
		f.request(0, "agent", "/api/call", grant, 200)
		require.Equal(t, "handler agent T1", f.lastCause(player))
		for i, cause := range []string{"handler", "handler", "durable", "step", "step"} {
			require.Equal(t, cause+" agent T1", f.lastCause(barn(int64(i+1))))
		}
		time.Sleep(time.Minute)
		require.Equal(t, "timer", f.lastCause(player))

		for node := range 3 { // each edit passivates the actor
			f.request(node, "admin", "/api/edit", fmt.Sprintf(`{"ref":"barn/1","field":"Store.Coins","old":%d,"new":"%d","why":"T%[2]d"}`, node+1, node+2), 200)
			require.Equal(t, fmt.Sprint("edit admin T", node+2), f.lastCause(barn(1)))
		}
		f.request(0, "admin", "/api/edit", `{"ref":"barn/77","field":"Store.Coins","old":0,"new":"1","why":"typo"}`, 404)
		require.NoError(t, f.Node(0).Call(bg, barn(1), "Add", nil, 1))
		time.Sleep(5 * time.Second)
		require.Equal(t, "handler", f.lastCause(barn(1)))
	})
}

func TestJobOfOperator(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		f.request(0, "admin", "/api/call", `{"ref":"player/Zo\u00eb","method":"Add","args":["1"],"why":"T0"}`, 200)
		steps := f.request(0, "admin", "/jobs/steps", "", 200)
		require.Contains(t, steps, "Compensate")
		require.NotContains(t, steps, "Add")
		list, _ := json.Marshal([]byte("Zoe\u0308\n"))
		const job = `{"name":"outage","kind":"player","step":%q,"args":["5"],"list":%s,"why":"T1"}`
		require.Contains(t, f.request(0, "admin", "/jobs/start", fmt.Sprintf(job, "Add", list), 400), "player.Compensate")
		f.request(0, "agent", "/jobs/start", fmt.Sprintf(job, "Compensate", list), 403)
		f.request(0, "admin", "/jobs/start", fmt.Sprintf(job, "Compensate", list), 200)
		require.Equal(t, "job admin T1 outage", f.lastCause(troupe.Name("player", "Zo\u00eb")))
		require.Equal(t, "durable admin T1 outage", f.lastCause(barn(9)))
		require.Equal(t, []string{"T1", "T0"}, f.reasons(1, ""))
	})
}

func TestSupportRole(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		f.request(0, "viewer", "/api/call", grant, 403)
		f.request(0, "agent", "/api/call", strings.Replace(grant, "Grant", "Add", 1), 403)
		f.request(0, "agent", "/api/edit", `{"ref":"player/1","field":"Store.Coins","old":0,"new":"1","why":"T"}`, 403)
		f.request(0, "agent", "/api/act", `{"do":"drain","node":"n1","why":"T"}`, 403)
		f.request(0, "agent", "/api/act", `{"do":"block","ref":"barn/1","why":"T"}`, 403)
		f.request(0, "agent", "/api/act", `{"do":"block","ref":"player/1","why":"T"}`, 200)
		require.Contains(t, f.request(0, "agent", "/api/actor/player/1", "", 200), `"player":true,"block":true`)
		require.NotContains(t, f.request(0, "agent", "/api/actor/barn/1", "", 200), `"player"`)
		require.JSONEq(t, `[{"ref":"player/12"}]`, f.request(0, "agent", "/api/find", `{"text":" １２"}`, 200))

		const refs = `{"refs":["player/1","player/2","shop"]}`
		require.JSONEq(t, `{"player/1":"Turnip"}`, f.request(0, "agent", "/api/names", refs, 200))
		require.JSONEq(t, `{}`, f.request(0, "viewer", "/api/names", refs, 200))
		f.request(0, "viewer", "/api/audit", "", 403)
	})
}

func TestAuditIgnoresNodeOfVirtualActor(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		f.request(0, "agent", "/api/call", strings.Replace(grant, "player/", "player@"+f.Node(0).Name()+"/", 1), 200)
		require.Equal(t, []string{"T1"}, f.reasons(1, "actor=player/1"))
	})
}

func TestAuditIsTheSameOnEveryNode(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		require.Empty(t, f.reasons(0, ""))
		f.request(0, "agent", "/api/call", grant, 200)
		between := time.Now().UTC().Format(time.RFC3339)
		f.store.down.Store(true)
		f.request(2, "admin", "/api/act", `{"do":"block","ref":"player/2","why":"T2"}`, 200)
		check := func(node int) {
			for query, want := range map[string][]string{
				"": {"T2", "T1"}, "user=Agent": {"T1"}, "actor=player/2": {"T2"}, "actor=player/2&user=agent": nil,
				"since=" + between: {"T2"}, "until=" + between: {"T1"},
			} {
				require.Equal(t, want, f.reasons(node, query), query)
			}
		}
		check(0)
		f.store.down.Store(false)
		time.Sleep(10 * time.Second)
		f.Isolate(2)
		check(1)

		require.Contains(t, f.request(0, "agent", "/api/audit", "", 200), `"987654"`)
		_, err := history.Erase(bg, f.Server(1).DB(), troupe.ID("player", 1))
		require.NoError(t, err)
		require.NotContains(t, f.request(0, "agent", "/api/audit", "", 200), `"987654"`)
		check(0)
		f.Heal()
	})
}

func TestAuditPagesWithoutDatabase(t *testing.T) {
	inCluster(t, func(t *testing.T, c *troupetest.Cluster, ask asker) {
		const actions = 120
		for i := range actions { // the long reasons exceed the size of a node's response
			body := fmt.Sprintf(`{"ref":"player/1","method":"Grant","args":["%d"],"why":"T%s"}`, i, strings.Repeat("<", i/80*1000))
			require.Equal(t, 200, asker{t, admin.Of(c.Node(i % 2))}.send("change", "POST", "/api/call", body, nil))
			time.Sleep(time.Millisecond)
		}
		left := actions
		for before := "g"; before != ""; {
			var page auditPage
			ask.get("/api/audit?before="+before, &page)
			for _, e := range page.Entries {
				left--
				require.Equal(t, fmt.Sprint(left), e.Detail)
			}
			before = page.Next
		}
		require.Zero(t, left)
	})
}

func TestEditsWithoutEffect(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		edit := func(field, old, next string, status int) string {
			return f.request(0, "admin", "/api/edit", fmt.Sprintf(`{"ref":"player/1","field":%q,"old":%s,"new":%q,"why":"T"}`, field, old, next), status)
		}
		require.Contains(t, edit("Store.Coins", "1", " 1", 200), "unchanged")
		require.NotContains(t, edit("Store.Coins", "1", "2", 200), "unchanged")
		for _, field := range []string{"Level", "doc.Level", "Plots[0].Ripe"} {
			require.Contains(t, edit(field, "0", "9", 400), "is not stored")
		}
	})
}

func TestMoveOfActorWithWorkers(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		move := func(status int) string {
			return f.request(0, "admin", "/api/act", `{"do":"move","ref":"barn/100","node":"n2","why":"T"}`, status)
		}
		require.Contains(t, move(404), "not active")
		for id := range int64(8) {
			require.NoError(t, f.Node(0).Call(bg, barn(id), "Add", nil, 0))
		}
		time.Sleep(5 * time.Second)
		require.Contains(t, move(200), `"moved"`)
		var actor console.Actor
		require.NoError(t, json.Unmarshal([]byte(f.request(1, "admin", "/api/actor/barn/100", "", 200)), &actor))
		require.Len(t, actor.Workers, 9)
		for _, worker := range actor.Workers[:8] {
			require.Equal(t, "n2", worker.Node, worker.Actor)
		}
		require.Empty(t, actor.Workers[8].Node, "a move activates no actor")
		require.Contains(t, move(200), `"unchanged"`)
		require.NotContains(t, f.request(1, "viewer", "/api/actor/barn/100", "", 200), "workers")
	})
}

func TestSupportCallCreatesNoActor(t *testing.T) {
	onFarm(t, func(t *testing.T, f farm) {
		typo := strings.Replace(grant, "player/1", "player/77", 1)
		for node := range 3 {
			require.Contains(t, f.request(node, "agent", "/api/call", typo, 403), "check the ID")
		}
		require.Contains(t, f.request(0, "agent", "/api/actor/player/77", "", 200), `"stored":"missing"`)
		f.request(0, "admin", "/api/call", typo, 200)
		f.request(0, "admin", "/api/act", `{"do":"restart","ref":"player/77","why":"T"}`, 200)
		f.request(1, "agent", "/api/call", typo, 200)

		require.NoError(t, f.Node(0).Call(bg, troupe.ID("player", 8), "Add", nil, 0)) // active, with nothing to save
		time.Sleep(5 * time.Second)                                                   // other nodes learn of an activation with a delay
		f.request(0, "agent", "/api/call", strings.Replace(grant, "player/1", "player/8", 1), 200)
	})
}

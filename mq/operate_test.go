// SPDX-License-Identifier: MIT

package mq_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/internal/undelivered"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

func overviewOf(t *testing.T, s *server.Server) (o mq.Overview) {
	t.Helper()
	status, body := request(s, "GET queue/overview", "")
	require.Equal(t, http.StatusOK, status, body)
	require.NoError(t, json.Unmarshal([]byte(body), &o))
	if len(o.Troubles) == 0 {
		o.Troubles = nil
	}
	return o
}

// wantResponse checks the status of a request to the admin server, and a part of its response.
func (w *world) wantResponse(line, body string, status int, part string) {
	w.t.Helper()
	gotStatus, response := request(w.server(), line, body)
	require.Equal(w.t, status, gotStatus, response)
	require.Contains(w.t, response, part)
}

func TestPage(t *testing.T) {
	inWorld(t, mq.Config{Tries: 1}, func(t *testing.T, w *world) {
		w.start().makeDead("b", "c")
		for _, file := range []string{"", "page.js", "screen.js", "screen.json", "page.css"} {
			w.wantResponse("GET queue/"+file, "", http.StatusOK, "")
		}
		require.Equal(t, mq.Overview{Status: mq.Status{Reader: w.server().Node().Name()}, Ready: true, Dead: 2, Partitions: 1}, overviewOf(t, w.server()))
		w.wantResponse("GET queue/dead", "", http.StatusOK, errBug.Error())
		w.wantResponse("GET queue/dead?from=x", "", http.StatusBadRequest, "want a number")
		w.wantResponse("POST queue/again", `{"number":`, http.StatusBadRequest, "")
		w.wantResponse("POST queue/again", "{}", http.StatusBadRequest, "number of a dead letter")

		dead := w.dead()
		retried, discarded := fmt.Sprintf(`{"number": %d, "why": "fixed"}`, dead[0].Number), fmt.Sprintf(`{"number": %d}`, dead[1].Number)
		w.wantResponse("POST queue/again", retried, http.StatusOK, "{}")
		w.wantResponse("POST queue/again", retried, http.StatusOK, `"unchanged":true`)
		w.wantResponse("POST queue/away", discarded, http.StatusOK, "{}")
		w.wantResponse("GET queue/dead", "", http.StatusOK, "[]")
		w.wantAfter(moment, dead[0].To.Name, "dead")
		w.wantAfter(0, dead[1].To.Name)
	})
}

func TestPageWithoutAnAdminServer(t *testing.T) {
	node, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	q, err := mq.Join(node, mq.Config{})
	require.NoError(t, err)
	defer func() { require.NoError(t, q.Stop(t.Context())) }()
	for line, want := range map[string]string{"GET /overview": `"trouble"`, "GET /dead": "admin.Join", "POST /again": "admin.Join"} {
		method, target, _ := strings.Cut(line, " ")
		response := httptest.NewRecorder()
		mq.Handler(q).ServeHTTP(response, httptest.NewRequest(method, target, nil))
		require.Contains(t, response.Body.String(), want, line)
	}
}

func TestOverviewAddsUpTheNodes(t *testing.T) {
	testlevel.Landing(t, "a cluster")
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		c := w.startCluster(3)
		w.raise(4)
		w.faults.Store("text 1", failing)
		w.broadcast(numbered("r", 120), "1")
		time.Sleep(2 * time.Second)
		for node := range 3 {
			o := overviewOf(t, c.Server(node))
			require.Equal(t, "n0, n1, n2", o.Reader)
			require.Equal(t, []int{120, 120, 120, 100}, []int{o.Waiting, o.Parked, o.InTrouble, len(o.Troubles)})
		}
		c.Crash(2)
		o := overviewOf(t, w.server())
		require.False(t, o.Ready)
		require.Contains(t, o.Trouble, "does not respond")
	})
}

func TestCommands(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		var c calls
		c.work(w.start().server(), "mailer", "purchase", nil)
		time.Sleep(moment)
		run := func(command, args string, status int, part string) {
			t.Helper()
			w.wantResponse("POST _commands/run", fmt.Sprintf(`{"command": "queue %s", "args": [%s], "why": "test"}`, command, args), status, part)
		}
		run("partitions", `"many"`, http.StatusBadRequest, "want 2, 4, 8, 16 or 32")
		run("partitions", `"3"`, http.StatusBadRequest, "want 2, 4, 8, 16 or 32")
		run("partitions", `"2"`, http.StatusOK, "Partitions: 2.")
		run("partitions", `"2"`, http.StatusOK, "Nothing was changed")
		run("partitions", `"1"`, http.StatusBadRequest, "cannot be lowered")
		_, response := request(w.server(), "POST _commands/run", `{"command": "queue remove-group", "args": ["purchase", "mailer"]}`)
		require.Contains(t, response, `"error":"nothing was removed`)
		run("remove-group", `"mailer", "purchase"`, http.StatusOK, "Removed")
	})
}

type measurements struct {
	Sent, Taken, GivenUp, Waiting, Troubles int
	Oldest                                  time.Duration
	Dead                                    uint64
}

type metrics struct {
	mu sync.Mutex
	m  measurements
}

func (m *metrics) update(change func(*measurements)) measurements {
	m.mu.Lock()
	defer m.mu.Unlock()
	change(&m.m)
	return m.m
}

func (m *metrics) get() measurements { return m.update(func(*measurements) {}) }

func (m *metrics) Sent(n int, _ time.Duration)  { m.update(func(m *measurements) { m.Sent += n }) }
func (m *metrics) Taken(n int, _ time.Duration) { m.update(func(m *measurements) { m.Taken += n }) }
func (m *metrics) GivenUp()                     { m.update(func(m *measurements) { m.GivenUp++ }) }

func (m *metrics) State(waiting int, oldest time.Duration, troubles int, dead uint64) {
	m.update(func(m *measurements) {
		m.Waiting, m.Oldest, m.Troubles, m.Dead = waiting, oldest.Round(time.Minute), troubles, dead
	})
}

func TestMetrics(t *testing.T) {
	var m metrics
	inWorld(t, mq.Config{Tries: 1, Metrics: &m}, func(t *testing.T, w *world) {
		w.start().raise(2)
		w.makeDead("b")
		w.faults.Store("activate c", failing)
		w.send("a", "b", "1", "2", "3")
		w.send("a", "c", "1", "2")
		time.Sleep(time.Minute)
		require.Equal(t, measurements{Sent: 6, Taken: 3, GivenUp: 1, Waiting: 2, Troubles: 1, Oldest: time.Minute, Dead: 1}, m.get())
		w.stop()
		require.Equal(t, measurements{Sent: 6, Taken: 3, GivenUp: 1}, m.get())
	})
}

// The command check-documents gets its Reader from the part.
func TestCheckCountsPendingMessages(t *testing.T) {
	inWorld(t, mq.Config{}, func(t *testing.T, w *world) {
		w.start().raise(4)
		w.send("a", "b", "processed")
		w.faults.Store("text parked", failing)
		w.faults.Store("text recent", taking(3*time.Second))
		w.broadcast(numbered("p", 5), "parked")
		time.Sleep(2 * time.Second)
		w.broadcast(numbered("r", 3), "recent")
		time.Sleep(moment)

		read, _ := server.Shared[queue.Reader](w.server())
		tally := undelivered.NewTally(w.server().Node().Kinds(), nil)
		require.NoError(t, read(t.Context(), ormtest.NewMemory(), tally.AddQueued), "a database without a queue")
		require.NoError(t, read(t.Context(), w.store, tally.AddQueued))
		require.Equal(t, []*undelivered.Handler{{Name: "ledger.Record", Queued: 8}}, tally.Finish())
	})
}

func TestInvalidConfigIsRefused(t *testing.T) {
	for _, cfg := range []mq.Config{{Keep: time.Second}, {KeepDead: -time.Hour}, {KeepEvents: time.Second}, {Tries: -1}, {GiveUp: -1}} {
		node, err := troupe.New(troupe.Config{})
		require.NoError(t, err)
		_, err = mq.Join(node, cfg)
		require.ErrorIs(t, err, mq.ErrConfig, "%+v", cfg)
	}
}

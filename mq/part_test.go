// SPDX-License-Identifier: MIT

package mq_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestPart(t *testing.T) {
	dir := t.TempDir()
	s, err := server.New(t.Context(), server.Config{Dev: true, Offline: true, DataDir: dir, Parts: []server.Part{mq.Part(mq.Config{MaxBytes: 16 << 20})}})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	defer func() { require.NoError(t, s.Stop(t.Context())) }()
	queue, _ := server.Shared[*mq.Queue](s)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	require.NoError(t, queue.Wait(ctx))
	require.DirExists(t, filepath.Join(dir, "queue"))

	ask := func(method, path, body string) (int, string) {
		r, w := httptest.NewRequestWithContext(ctx, method, "http://localhost/admin/"+path, strings.NewReader(body)), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Content-Type", "application/json")
		s.AdminHandler().ServeHTTP(w, r)
		return w.Code, w.Body.String()
	}
	_, overview := ask(http.MethodGet, "queue/overview", "")
	require.Contains(t, overview, `"ready":true`)

	for _, c := range []struct {
		count  string
		status int
		want   string
	}{
		{"many", http.StatusBadRequest, "want 2, 4, 8, 16 or 32"},
		{"3", http.StatusBadRequest, "want 2, 4, 8, 16 or 32"},
		{"2", http.StatusOK, "Partitions: 2. All streams together can take up to 128 MiB"},
		{"2", http.StatusOK, "Nothing was changed"},
		{"1", http.StatusBadRequest, "cannot be lowered"},
	} {
		status, body := ask(http.MethodPost, "_commands/run", `{"command": "queue partitions", "args": ["`+c.count+`"], "why": "test"}`)
		require.Equal(t, c.status, status, body)
		require.Contains(t, body, c.want)
	}
	require.Eventually(t, func() bool {
		_, overview := ask(http.MethodGet, "queue/overview", "")
		return strings.Contains(overview, `"partitions":2`) && !strings.Contains(overview, `"trouble"`)
	}, time.Minute, 10*time.Millisecond)
	require.Eventually(t, func() bool {
		_, check := ask(http.MethodGet, "_commands/check-restart", "")
		return strings.Contains(check, "The queue delivers")
	}, time.Minute, 10*time.Millisecond)

	mq.Work(queue, "mailer", "purchase", func(context.Context, struct{ Item string }) error { return nil })
	remove := func(group string) string {
		_, body := ask(http.MethodPost, "_commands/run", `{"command": "queue remove-group", "args": ["`+group+`", "purchase"]}`)
		return body
	}
	require.Contains(t, remove("mailr"), `"error":"nothing was removed`)
	require.Eventually(t, func() bool { return strings.Contains(remove("mailer"), "Removed") }, time.Minute, 10*time.Millisecond)
}

// TestPartInTroupetest: only a server that names the part has a queue, as in production.
func TestPartInTroupetest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 2, Server: func(node int) (cfg server.Config) {
			if node == 0 {
				cfg.Parts = []server.Part{mq.Part(mq.Config{})}
			}
			return cfg
		}})
		carrier, _ := troupe.Service[troupe.Carrier](c.Node(0))
		require.Same(t, c.Queue(), carrier)
		_, ok := troupe.Service[troupe.Carrier](c.Node(1))
		require.False(t, ok)
	})
}

func TestPartRefusesTakenPorts(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	at := func(offset int) string { return fmt.Sprint("127.0.0.1:", taken.Addr().(*net.TCPAddr).Port+offset) }
	for want, peers := range map[string][]troupe.Server{
		"listen tcp " + at(0):               {{Name: "n1", Addr: at(-100)}},
		"node n2 has the address " + at(-1): {{Name: "n1", Addr: at(-101)}, {Name: "n2", Addr: at(-1)}},
	} {
		_, err := server.New(t.Context(), server.Config{
			HTTP: server.Off, AdminHTTP: server.Off, DataDir: t.TempDir(), Store: ormtest.NewMemory(),
			Node: troupe.Config{Name: "n1"}, Peers: peers,
			Kinds: []troupe.Kind{troupe.Virtual[unreachable]("player")}, Parts: []server.Part{mq.Part(mq.Config{})},
		})
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "the queue needs the node's port plus 100 and plus 200")
	}
}

// unreachable cannot be activated, so its messages stay pending.
type unreachable struct {
	troupe.Actor
	Doc orm.Doc[struct{ Outbox orm.Outbox }]
}

func (*unreachable) OnActivate(context.Context) error { return errors.New("the document is damaged") }

func (*unreachable) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{grant} }

var grant = &troupe.Method[struct{}, struct{}]{
	Name: "Grant", Number: 1, Durable: true,
	Invoke: func(context.Context, any, *struct{}, *struct{}) error { return nil },
}

func TestEmptyDatabaseIsRefusedBesidePendingMessages(t *testing.T) {
	testlevel.Landing(t, "six starts")
	dir := t.TempDir()
	// run starts a server on a database, and stops it after use.
	run := func(database string, startEmpty bool, use func(*server.Server, *mq.Queue)) error {
		s, err := server.New(t.Context(), server.Config{
			Offline: true, DataDir: dir, Database: filepath.Join(dir, database), StartEmpty: startEmpty,
			Kinds: []troupe.Kind{troupe.Virtual[unreachable]("player")}, Parts: []server.Part{mq.Part(mq.Config{})},
		})
		if err != nil {
			return err
		}
		require.NoError(t, s.Start(t.Context()))
		queue, _ := server.Shared[*mq.Queue](s)
		require.NoError(t, queue.Wait(t.Context()))
		use(s, queue)
		return s.Stop(t.Context())
	}
	pending := func(want int) func(*server.Server, *mq.Queue) {
		return func(_ *server.Server, queue *mq.Queue) {
			require.Eventually(t, func() bool { return queue.Status(t.Context()).InTrouble == want }, time.Minute, 10*time.Millisecond)
		}
	}
	require.NoError(t, run("idle", false, pending(0)))
	require.NoError(t, run("game", false, func(s *server.Server, queue *mq.Queue) {
		player := troupe.HandleOf(s.Node(), troupe.ID("player", 1)).With(queue.As(t.Context(), "shop", "1"))
		require.NoError(t, troupe.PostDurable(player, grant, time.Time{}, struct{}{}))
	}), "an idle queue allows an empty database")
	for range 2 {
		require.ErrorContains(t, run("empty", false, pending(0)), "add -start-empty")
	}
	require.NoError(t, run("empty", true, pending(0)))
	require.NoError(t, run("game", false, pending(1)))
}

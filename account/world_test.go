// SPDX-License-Identifier: MIT

package account_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const password = "correct horse"

type fields = map[string]any

// world is a cluster in virtual time, behind a proxy that reports the addresses of clients.
type world struct {
	*gatetest.Cluster
	t      *testing.T
	store  *store
	faults testgame.Faults

	mu  sync.Mutex
	log strings.Builder
}

// store fails its queries while it is down.
type store struct {
	*ormtest.Memory
	down atomic.Bool
	// indexDown fails only the queries of the search index.
	indexDown atomic.Bool
	// accountsFound counts the records that queries have returned.
	accountsFound atomic.Int64
}

func (s *store) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if s.down.Load() || s.indexDown.Load() && t.Name == searchTable.Name {
		return nil, errors.New("the database is down")
	}
	rows, err := s.Memory.Find(ctx, t, q)
	if t.Name == "troupe_account" {
		s.accountsFound.Add(int64(len(rows)))
	}
	return rows, err
}

// platform accepts the tickets "user:NAME".
func platform(_ context.Context, ticket string) (string, error) {
	if user, ok := strings.CutPrefix(ticket, "user:"); ok {
		return user, nil
	}
	return "", account.ErrTicket
}

// run starts a cluster whose fourth node, if it has one, is a gateway-only node.
func run(t *testing.T, nodes int, cfg account.Config, test func(t *testing.T, w *world)) {
	t.Helper()
	runGame(t, nodes, cfg, func(*server.Config) {}, test)
}

// runGame is run with changes to the game.
func runGame(t *testing.T, nodes int, cfg account.Config, change func(*server.Config), test func(t *testing.T, w *world)) {
	t.Helper()
	runCluster(t, troupetest.Config{Nodes: nodes}, cfg, change, test)
}

// runCluster is runGame with the Nodes and the Disk of a cluster.
func runCluster(t *testing.T, cluster troupetest.Config, cfg account.Config, change func(*server.Config), test func(t *testing.T, w *world)) {
	t.Helper()
	if cfg.Tickets == nil {
		cfg.Tickets = map[string]account.TicketFunc{"steam": platform}
	}
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, store: &store{Memory: ormtest.NewMemory()}}
		w.Cluster = gatetest.Start(t, troupetest.Config{
			Nodes: cluster.Nodes, Disk: cluster.Disk, Store: w.store, Logger: slog.New(slog.NewTextHandler(w, nil)),
			Roles: func(node int) []string { return map[int][]string{3: {"gate"}}[node] },
			Setup: func(_ int, n *troupe.Node) { troupe.Provide(n, &w.faults) },
			Server: func(int) server.Config {
				s := testgame.Server(cfg)
				change(&s)
				s.Proxies, s.Admin.Dev = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, true
				s.Parts = append(s.Parts, server.Part{Name: "queue", Setup: func(_ context.Context, s *server.Server) error {
					queue, _ := server.Shared[*troupetest.Queue](s)
					queue.Join(s.Node())
					return nil
				}})
				return s
			},
		})
		test(t, w)
	})
}

func (w *world) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(b)
}

func (w *world) logged() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.String()
}

func (w *world) accounts() *account.Accounts {
	for i := range w.Size() {
		if s := w.Server(i); s != nil && w.Gate(i) != nil {
			a, _ := server.Shared[*account.Accounts](s)
			return a
		}
	}
	return nil
}

type reply struct {
	Status             int
	Body               string
	Token, Code, Error string
	Account            account.Account
}

func send(h http.Handler, method, path, from string, body any) reply {
	data, ok := body.([]byte)
	if !ok {
		data, _ = json.Marshal(body)
	}
	r, w := httptest.NewRequest(method, "http://localhost"+path, bytes.NewReader(data)), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	if from != "" {
		r.Header.Set("X-Forwarded-For", from)
	}
	h.ServeHTTP(w, r)
	out := reply{Status: w.Code, Body: w.Body.String()}
	_ = json.Unmarshal(w.Body.Bytes(), &out) // /login refuses in plain text
	return out
}

func address(n int) string { return fmt.Sprintf("127.1.%d.%d", n/256, n%256) }

// from sends an action from the nth address.
func (w *world) from(n int, action string, body any) reply {
	return send(w.Server(n%w.Size()).Handler(), "POST", "/account/"+action, address(n), body)
}

func (w *world) do(action string, body any) reply { return w.from(0, action, body) }

func (w *world) must(action string, body any) reply {
	w.t.Helper()
	r := w.do(action, body)
	require.Equal(w.t, 200, r.Status, r.Body)
	return r
}

func (w *world) register(name string) reply {
	w.t.Helper()
	return w.must("register", fields{"name": name, "email": name + "@mail.test", "password": password})
}

func (w *world) login(body fields) reply {
	return send(w.Server(0).Handler(), "POST", "/login", address(0), body)
}

func (w *world) admin(method, path string, body any) reply {
	return send(w.Server(0).Admin(), method, "/accounts/"+path, "", body)
}

func (w *world) device(token string) *client.Account {
	return &client.Account{URL: "http://127.0.0.1", Token: token, HTTP: w.HTTPClient()}
}

func (w *world) play(device *client.Account) *client.Client {
	w.t.Helper()
	return w.Dial(troupe.Ref{}, client.Config{Login: device.Login})
}

func (w *world) earn(session *client.Client) int {
	w.t.Helper()
	gold, err := testgame.Earn(w.t.Context(), session)
	require.NoError(w.t, err)
	return gold
}

// ends expects the end of a session within a time.
func (w *world) ends(session *client.Client, within time.Duration, why string) {
	w.t.Helper()
	select {
	case <-session.Done():
		require.ErrorContains(w.t, session.Err(), why)
	case <-time.After(within):
		w.t.Fatalf("the session continues, want %q", why)
	}
}

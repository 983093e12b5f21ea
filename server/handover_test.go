// SPDX-License-Identifier: MIT

package server_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/storetest"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// hosted is a standalone server on a platform. Its counter is saved only at a graceful stop.
type hosted struct {
	*server.Server
	t       *testing.T
	started chan struct{}
	err     error // of Start
	cancel  context.CancelFunc
}

func hostedGame(t *testing.T, db *storetest.Shared) server.Config {
	cfg := game(t.TempDir(), server.Route("/add", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var total int64
		err := server.FromContext(r.Context()).Node().Call(r.Context(), troupe.ID("counter", 1), "Add", &total, int64(1))
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprint(w, total)
	})))
	cfg.Store, cfg.PlainText, cfg.DB.FlushEvery = db.Connect(), true, time.Hour
	return cfg
}

// deploy starts a server, and returns when it passes the health check.
func deploy(t *testing.T, cfg server.Config) *hosted {
	t.Helper()
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	h := &hosted{Server: s, t: t, started: make(chan struct{}), cancel: cancel}
	go func() {
		defer close(h.started)
		h.err = s.Start(ctx)
	}()
	t.Cleanup(func() { h.terminate() })
	h.awaitReady(http.StatusOK)
	return h
}

func (h *hosted) terminate() error {
	h.cancel()
	<-h.started
	return h.Stop(context.Background())
}

func (h *hosted) awaitReady(status int) {
	h.t.Helper()
	require.Eventually(h.t, func() bool {
		got, _ := get(h.t, h.ListenURL()+"/ready")
		return got == status
	}, time.Minute, 10*time.Millisecond)
}

// request returns the status and the body.
func (h *hosted) request(method, host, path string, headers ...string) string {
	h.t.Helper()
	r, err := http.NewRequestWithContext(h.t.Context(), method, h.ListenURL()+path, nil)
	require.NoError(h.t, err)
	r.Host, r.Close = cmp.Or(host, "game.example"), true
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	response, err := http.DefaultClient.Do(r)
	require.NoError(h.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(h.t, err)
	return fmt.Sprint(response.StatusCode, " ", strings.TrimSpace(string(body)))
}

func (h *hosted) play() string { return h.request(http.MethodPost, "", "/add") }

func (h *hosted) adminReady() string {
	status, body := get(h.t, h.AdminURL()+"/ready")
	return fmt.Sprint(status, " ", body)
}

// awaitLease waits until the database's lease contains a text.
func awaitLease(t *testing.T, db *storetest.Shared, text string) {
	t.Helper()
	require.Eventually(t, func() bool {
		return strings.Contains(db.Documents("troupe_cluster")["troupe:cluster"], text)
	}, time.Minute, 10*time.Millisecond)
}

func TestHandoverWhenPlayersArrive(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	old := deploy(t, hostedGame(t, db))
	require.Equal(t, "200 1", old.play())
	old.Node().Logger().Error("shop: payments fail")
	next := deploy(t, hostedGame(t, db))
	require.Equal(t, "200 2", old.play())
	require.Contains(t, next.adminReady(), "one replica or a cluster")

	require.Equal(t, "200 3", next.play(), "the request waits, and the old server saves")
	require.Equal(t, "503 unavailable", old.request(http.MethodGet, "", "/ready"))
	require.Equal(t, "200 ok", old.request(http.MethodGet, "", "/health"), "a restart would make it a successor")
	require.Regexp(t, "^503 .*one replica or a cluster", old.adminReady())
	require.NoError(t, old.terminate())
	require.Equal(t, "200 4", next.play())
	entries := errorlog.Of(next.Node().Logger()).Entries()
	require.Len(t, entries, 1)
	require.Equal(t, "shop: payments fail", entries[0].Message)
}

func TestSuccessorFillsANewIndex(t *testing.T) {
	t.Parallel()
	type (
		plain   struct{ Level int64 }
		indexed struct {
			Level int64 `orm:"index"`
		}
	)
	db := storetest.New()
	before, after := hostedGame(t, db), hostedGame(t, db)
	before.Documents = append(before.Documents, orm.Document[plain]("hero"))
	after.Documents = append(after.Documents, orm.Document[indexed]("hero"))
	old, next := deploy(t, before), deploy(t, after)
	require.NoError(t, private.Of(old.DB()).Insert(t.Context(), troupe.ID("hero", 1), &plain{Level: 7}))
	require.NoError(t, old.terminate())
	require.Eventually(t, func() bool {
		return strings.Contains(db.Documents("troupe_cluster")["troupe:indexes"], "hero ix_level")
	}, time.Minute, 10*time.Millisecond)
	found, err := orm.Find[indexed](t.Context(), next.DB(), orm.Where("Level", orm.Eq, 7))
	require.NoError(t, err)
	require.Len(t, found.Items, 1)
}

func TestHandoverAtTheSignal(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	old := deploy(t, hostedGame(t, db))
	for i := range 5 {
		require.Equal(t, fmt.Sprint("200 ", i+1), old.play())
		next := deploy(t, hostedGame(t, db))
		require.NoError(t, old.terminate())
		<-next.started
		require.NoError(t, next.err)
		require.Empty(t, errorlog.Of(next.Node().Logger()).Entries())
		old = next
	}
}

func TestProbesCauseNoHandover(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	old := deploy(t, hostedGame(t, db))
	require.Equal(t, "200 1", old.play())
	awaitLease(t, db, "game.example")
	failed := deploy(t, hostedGame(t, db))
	for _, path := range []string{"/", "/ready", "/health", "/api/healthz"} {
		require.Equal(t, "200 ok", failed.request(http.MethodGet, "", path))
	}
	require.Equal(t, "200 ok", failed.request(http.MethodGet, "", "/status", "User-Agent", "kube-probe/1.31"))
	require.Equal(t, "200 ok", failed.request(http.MethodGet, "10.0.0.7:8080", "/status"))
	require.Equal(t, "503 unavailable", failed.request(http.MethodPost, "staging.example", "/add"))
	require.NotContains(t, db.Documents("troupe_cluster")["troupe:cluster"], "successor")
	require.NoError(t, failed.terminate())
	require.ErrorIs(t, failed.err, context.Canceled)
	require.Equal(t, "200 2", old.play())
}

func TestStoppedSuccessorIsNoFailure(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	deploy(t, hostedGame(t, db))
	ctx, cancel := context.WithCancel(t.Context())
	cfg := hostedGame(t, db)
	cfg.Parts = append(cfg.Parts, server.Part{Name: "signal", Setup: func(_ context.Context, s *server.Server) error {
		s.Go(func(stop context.Context) error {
			for s.Node().Health().Waiting == "" && stop.Err() == nil {
				time.Sleep(time.Millisecond)
			}
			cancel()
			return nil
		})
		return nil
	}})
	require.NoError(t, server.Run(ctx, cfg))
}

func TestReplicasDoNotTakeTurns(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	first, second := deploy(t, hostedGame(t, db)), deploy(t, hostedGame(t, db))
	require.Equal(t, "200 1", first.play())
	require.Equal(t, "200 2", second.play())
	require.Eventually(t, func() bool { // the load balancer has not noticed yet
		require.Equal(t, "503 unavailable", first.play())
		return strings.Contains(db.Documents("troupe_cluster")["troupe:cluster"], "replicated")
	}, time.Minute, 50*time.Millisecond)

	require.NoError(t, first.terminate()) // the platform restarts a replica that is not ready
	restarted := deploy(t, hostedGame(t, db))
	require.Equal(t, "503 unavailable", restarted.play())
	require.Regexp(t, "^503 .*one replica or a cluster", restarted.adminReady())
	require.Equal(t, "200 3", second.play())

	require.NoError(t, second.terminate())
	restarted.awaitReady(http.StatusOK)
	require.Equal(t, "200 4", restarted.play())
}

func TestServerQuitsWhenItsSuccessorHasEnded(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	old, next := deploy(t, hostedGame(t, db)), deploy(t, hostedGame(t, db))
	require.Equal(t, "200 1", next.play())
	require.NoError(t, old.Err())
	require.NoError(t, next.terminate())
	select {
	case <-old.Done():
		require.ErrorContains(t, old.Err(), "restart")
	case <-time.After(time.Minute):
		t.Fatal("no server has the database, and the old one stays idle")
	}
}

func TestOtherServersAreRefused(t *testing.T) {
	t.Parallel()
	db := storetest.New()
	as := func(url string) server.Config {
		cfg := hostedGame(t, db)
		cfg.URL, cfg.PlainText = url, url != ""
		return cfg
	}
	production := deploy(t, as("https://game.example"))
	for url, remedy := range map[string]string{"": "development server.*correct -db", "https://staging.example": "correct -db.*-former-url"} {
		_, err := server.New(t.Context(), as(url))
		require.Regexp(t, remedy, err)
	}
	require.Equal(t, "200 1", production.play())
	moved := as("https://new.example")
	moved.FormerURL = "https://GAME.example/"
	require.Equal(t, "200 2", deploy(t, moved).request(http.MethodPost, "new.example", "/add"))
}

func TestHealthAndConsoleOnThePlayersPort(t *testing.T) {
	const token = "0123456789abcdef"
	cfg := game(t.TempDir(), server.Route("GET /", http.NotFoundHandler()),
		server.Route("GET /health", http.RedirectHandler("/own", http.StatusNotModified)),
		server.Part{Name: "debug", Setup: func(_ context.Context, s *server.Server) error {
			s.HandleAdmin("GET /admin/open", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
			return nil
		}})
	cfg.AdminPublic = true
	_, err := server.New(t.Context(), cfg)
	require.ErrorIs(t, err, server.ErrConfig)

	cfg.Admin.Allow = admin.Token(admin.Holder{User: "ann", Token: token, Most: admin.Look})
	s := deploy(t, cfg)
	require.Equal(t, "200 ok", s.request(http.MethodGet, "", "/ready"))
	require.Equal(t, "304 ", s.request(http.MethodGet, "", "/health"), "the game's own route wins")
	for _, path := range []string{"/admin/", "/admin/desk.json", "/admin/open"} {
		require.Regexp(t, "^401 ", s.request(http.MethodGet, "", path))
	}
	require.Regexp(t, "^200 .*ann", s.request(http.MethodGet, "", "/admin/desk.json", "Authorization", "Bearer "+token))
}

// SPDX-License-Identifier: MIT

package prom_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/observe/prom"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type unused struct{ troupe.Actor }

func (*unused) Ping(context.Context) error { return nil }

func TestPart(t *testing.T) {
	own := prometheus.NewCounter(prometheus.CounterOpts{Name: "game_logins_total", Help: "Logins."})
	s, err := server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Documents: []*orm.Type{orm.Document[struct{ N int }]("n")},
		Kinds: []troupe.Kind{troupe.Virtual[unused]("unused")},
		Parts: []server.Part{prom.Part(prom.Options{}, own), jobs.Part(jobs.Config{}), {Name: "gate", Setup: func(_ context.Context, s *server.Server) error {
			metrics, _ := server.Shared[interface{ Sessions(n int) }](s)
			metrics.Sessions(7)
			return nil
		}}},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	w := httptest.NewRecorder()
	s.AdminHandler().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil))
	require.NoError(t, s.Stop(t.Context()))
	for _, want := range []string{`troupe_ready{node="node"} 1`, "troupe_gate_sessions 7", "troupe_orm_oldest_unsaved_seconds", "game_logins_total", "go_goroutines"} {
		require.Contains(t, w.Body.String(), want)
	}
	require.Contains(t, w.Body.String(), `troupe_panics_total{kind="unused"} 0`)
	require.Contains(t, w.Body.String(), `troupe_jobs_open{node="node",state="paused"} 0`)
	require.NotContains(t, w.Body.String(), "troupe_queue")
}

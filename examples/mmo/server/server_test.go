// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/bots"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/examples/mmo/server"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/testlevel"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const patience = time.Minute

// After a kill the world stands still for some players until the lease of the node
// has ended, and takeoverTime longer. busyTime is for machines that do more than
// this test.
const (
	ttl          = 3 * time.Second
	takeoverTime = 3 * time.Second
	busyTime     = 4 * time.Second
)

// start runs a world in which no lease or request times out while the machine stalls.
func start(t *testing.T, nodes int) *server.Server {
	return startWith(t, server.Config{Nodes: nodes, TTL: patience, CallTimeout: patience})
}

func startWith(t *testing.T, cfg server.Config) *server.Server {
	cfg.HTTP, cfg.Page = "127.0.0.1:0", fstest.MapFS{"index.html": {Data: []byte("<title>mmo</title>")}}
	s, err := server.Start(t.Context(), cfg)
	require.NoError(t, err)
	return s
}

func fleet(s *server.Server, n int) *bots.Fleet {
	return bots.Run(bots.Config{
		Count: n, Seed: 1, Tables: s.Tables,
		Login: func(ctx context.Context, name, secret string) (client.Ticket, error) {
			gate, token, err := s.Login(ctx, name, secret)
			return client.Ticket{Addr: gate.TCP, Token: token}, err
		},
	})
}

// audit ends everything and returns the account.
func audit(t *testing.T, s *server.Server, f *bots.Fleet) bots.Report {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	f.Stop(ctx)
	require.NoError(t, s.Stop(ctx))
	r := f.Report(1, f.Totals().Joined)
	require.NoError(t, f.Audit(&r, func(each func(string, *game.PlayerData)) error { return s.Audit(ctx, each) }))
	require.NoError(t, s.Close())
	require.True(t, r.Conserved(), "%+v", r.Balance)
	require.Zero(t, r.TradesLost)
	return r
}

func TestOneNodeKeepsWhatItAcknowledges(t *testing.T) {
	s := start(t, 1)
	f := fleet(s, 10)
	require.Eventually(t, func() bool { return f.Totals().Acked >= 20 && f.Seen().Count > 50 }, patience, 20*time.Millisecond)
	r := audit(t, s, f)
	require.Zero(t, r.Lost, r.Missing)
	require.Zero(t, r.Doubled)
	require.GreaterOrEqual(t, r.Acked, int64(20))
	require.Empty(t, r.Errors)
}

func TestKilledNodeLosesNoPurchase(t *testing.T) {
	testlevel.Long(t, "takes the lease of a node")
	s := startWith(t, server.Config{Nodes: 3, TTL: ttl})
	f := fleet(s, 12)
	require.Eventually(t, func() bool { return f.Totals().Acked >= 12 }, patience, 20*time.Millisecond)
	f.NoteKill()
	require.NoError(t, s.Kill("node-2", time.Millisecond))
	require.Eventually(t, func() bool { return len(s.Takeovers()) == 1 && len(s.Instances()) == 3 }, patience, 20*time.Millisecond)
	acked := f.Totals().Acked
	require.Eventually(t, func() bool { return f.Totals().Acked >= acked+24 }, patience, 20*time.Millisecond, "trade goes on")
	r := audit(t, s, f)
	require.Zero(t, r.Lost, r.Missing)
	require.Zero(t, r.Doubled)
	require.Zero(t, r.DuplicateIDs)
	require.Less(t, r.AfterKill.Max, float64((ttl + takeoverTime + busyTime).Milliseconds()))
}

// TestRollIsNotNoticed: all nodes restart in order while bots play.
func TestRollIsNotNoticed(t *testing.T) {
	testlevel.Long(t, "restarts three nodes")
	s := start(t, 3)
	f := fleet(s, 12)
	require.Eventually(t, func() bool { return f.Totals().Acked >= 12 }, patience, 20*time.Millisecond)
	require.NoError(t, s.Roll())
	r := audit(t, s, f)
	require.Empty(t, r.Errors)
	require.Zero(t, r.Reloads)
	require.Positive(t, r.Resumed)
	require.Zero(t, r.Lost, r.Missing)
	require.Zero(t, r.Doubled)
}

// TestConsole: game masters find a player by the name and call what only they may. Whoever comes
// through a proxy is not at this machine.
func TestConsole(t *testing.T) {
	s := start(t, 1)
	defer func() {
		require.NoError(t, s.Stop(context.Background()))
		require.NoError(t, s.Close())
	}()
	_, _, err := s.Login(t.Context(), "Ann", "secret")
	require.NoError(t, err)
	ask := func(method, path, body string, v any, headers ...string) int {
		r, err := http.NewRequestWithContext(t.Context(), method, s.ConsoleURL()+path, strings.NewReader(body))
		require.NoError(t, err)
		r.Header.Set("Content-Type", "application/json")
		for _, h := range headers {
			r.Header.Set(h, "127.0.0.1")
		}
		answer, err := http.DefaultClient.Do(r)
		require.NoError(t, err)
		defer answer.Body.Close()
		require.NoError(t, json.NewDecoder(answer.Body).Decode(v))
		return answer.StatusCode
	}
	defer http.DefaultClient.CloseIdleConnections()

	var found []struct{ Ref, Name string }
	require.Equal(t, http.StatusOK, ask("GET", "api/find?q=ann", "", &found))
	require.Len(t, found, 1)
	grant := fmt.Sprintf(`{"ref":%q,"method":"Grant","args":["100","0","0"]}`, found[0].Ref)
	var reply struct {
		Result int64
		Error  string
	}
	require.Equal(t, http.StatusForbidden, ask("POST", "api/call", grant, &reply, "X-Forwarded-For"))
	require.Contains(t, reply.Error, "set admin.Config.Allow")
	require.Equal(t, http.StatusOK, ask("POST", "api/call", grant, &reply), reply.Error)
	require.EqualValues(t, 600, reply.Result)
	require.Equal(t, http.StatusBadRequest, ask("POST", "api/call", strings.Replace(grant, `"100"`, `"a lot"`, 1), &reply))
	require.Contains(t, reply.Error, "gold")

	var names struct {
		Documents []struct{ Data json.RawMessage }
	}
	shard := fmt.Sprint("names/", troupe.ShardOfName("ann", 16))
	require.Equal(t, http.StatusOK, ask("GET", "api/actor/"+shard, "", &names))
	require.Len(t, names.Documents, 1)
	require.Contains(t, string(names.Documents[0].Data), "Ann")
	require.NotContains(t, string(names.Documents[0].Data), "Secret")

	var screen struct{ En string }
	for _, page := range []string{"live", "queue", "tables", "sheets"} {
		require.Equal(t, http.StatusOK, ask("GET", page+"/screen.json", "", &screen))
		require.NotEmpty(t, screen.En, page)
	}

	answer, err := http.Post(s.URL()+"/login", "application/json", strings.NewReader(`{"name":"ann","secret":"wrong"}`))
	require.NoError(t, err)
	defer answer.Body.Close()
	require.Equal(t, http.StatusForbidden, answer.StatusCode)
	require.NotEmpty(t, answer.Header.Get("Content-Security-Policy"))
}

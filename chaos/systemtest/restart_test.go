// SPDX-License-Identifier: MIT

package systemtest

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"math"
	"net"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

// TestRestartBudget counts the round trips of a restart with the parts of the arena, up to the write of the lease. The
// later ones mix with periodic tasks. The count includes three connections that open in parallel with the other requests.
func TestRestartBudget(t *testing.T) {
	t.Run("postgres", func(t *testing.T) { testRestartBudget(t, proctest.Postgres(t, ""), 26+3*3) })
	t.Run("mysql", func(t *testing.T) { testRestartBudget(t, proctest.MySQL(t), 26+3*6) })
}

func testRestartBudget(t *testing.T, url string, budget int64) {
	addr := regexp.MustCompile(`@(?:tcp\()?([^/)]+:\d+)`).FindStringSubmatch(url)
	if addr == nil {
		t.Skip("the database's URL has no TCP address")
	}
	restart := func() int64 {
		link := newStartLink(t, addr[1])
		s, err := server.New(t.Context(), arenaConfig(t, strings.Replace(url, addr[1], link.addr, 1)))
		require.NoError(t, err)
		require.NoError(t, s.Start(t.Context()))
		require.NoError(t, s.Stop(context.Background()))
		require.True(t, link.hasLease.Load(), "the test needs a connection without TLS")
		return link.requests.Load()
	}
	restart()
	least := int64(math.MaxInt64) // a connection can expire in a pause
	for range 2 {
		least = min(least, restart())
	}
	t.Log(least, "round trips")
	require.LessOrEqual(t, least, budget)
}

type restartPlayer struct{ troupe.Actor }

func (*restartPlayer) Erase(context.Context) error { return nil }

func arenaConfig(t *testing.T, url string) server.Config {
	return server.Config{
		Name: "mygame", HTTP: server.Off, AdminHTTP: server.Off, DataDir: t.TempDir(), Database: url,
		Node:      troupe.Config{Logger: slog.New(slog.DiscardHandler)},
		Kinds:     []troupe.Kind{troupe.Virtual[restartPlayer]("player")},
		Documents: []*orm.Type{orm.Document[struct{ Gold int64 }]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}), account.Part(account.Config{}), console.Part(console.Config{}), room.Part(room.Config{}),
			leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{"best": {}}}),
			matchmaking.Part(matchmaking.Config[struct{}]{
				Rule:  matchmaking.ByRating[struct{}](nil, matchmaking.RatingRule{Size: 2}),
				Begin: func(context.Context, *troupe.Node, matchmaking.Match[struct{}]) error { return nil },
			}),
			postgres.Part(postgres.Options{}), mysql.Part(mysql.Options{}),
		},
	}
}

// startLink is a proxy that counts the requests up to the first write of a lease, except pings.
type startLink struct {
	addr     string
	requests atomic.Int64
	hasLease atomic.Bool
}

func newStartLink(t *testing.T, target string) *startLink {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	link := &startLink{addr: listener.Addr().String()}
	var all sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		all.Wait()
	})
	forward := func(to net.Conn, from io.Reader) {
		defer to.Close()
		io.Copy(to, from)
	}
	all.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			database, err := net.Dial("tcp", target)
			if err != nil {
				client.Close()
				continue
			}
			all.Go(func() { forward(database, io.TeeReader(client, link)) })
			all.Go(func() { forward(client, database) })
		}
	})
	return link
}

func (l *startLink) Write(request []byte) (int, error) {
	const mysqlPingBytes = 5
	isPing := len(request) == mysqlPingBytes || bytes.Contains(request, []byte("-- ping"))
	if !isPing && !l.hasLease.Load() {
		l.requests.Add(1)
	}
	if bytes.Contains(request, []byte(`"holder"`)) {
		l.hasLease.Store(true)
	}
	return len(request), nil
}

// SPDX-License-Identifier: MIT

package asyncguide

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/internal/asyncguide/bots"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const guildName = "diggers"

type member struct {
	bots.PlayerClient
	reports chan string
}

// inGuild runs a test with the clients of the players 1 and 2, who have 60 and 120 miners.
func inGuild(t *testing.T, nodes int, test func(t *testing.T, c *gatetest.Cluster, weak, strong member)) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: nodes, Server: func(int) server.Config {
			cfg := Config()
			cfg.Parts = []server.Part{gate.Part(gate.PartConfig{Authenticate: noLogin})}
			return cfg
		}})
		join := func(id int64) member {
			reports := make(chan string, 10)
			session := c.Dial(troupe.ID("player", id), client.Config{OnPush: func(p client.Push) {
				if p.Event == eventReport {
					reports <- string(p.Data)
				}
			}})
			m := member{bots.NewPlayerClient(session), reports}
			require.NoError(t, m.Join(t.Context(), guildName, 60*id))
			return m
		}
		test(t, c, join(1), join(2))
	})
}

func noLogin(context.Context, *http.Request) (gate.Identity, error) {
	return gate.Identity{}, errors.New("the tests issue their own tokens")
}

func TestMemberAsksForItsPromotion(t *testing.T) {
	inGuild(t, 1, func(t *testing.T, c *gatetest.Cluster, weak, strong member) {
		require.NoError(t, strong.Apply(t.Context()))
		require.NoError(t, weak.Apply(t.Context()))
		time.Sleep(time.Second)
		champion, err := GuildNamed(c.Node(0), guildName).Champion(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 2, champion)
	})
}

func TestMemberGetsTheTotalPower(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		inGuild(t, nodes, func(t *testing.T, _ *gatetest.Cluster, weak, strong member) {
			for _, m := range []member{weak, strong} {
				total, err := m.GuildPower(t.Context())
				require.NoError(t, err)
				require.EqualValues(t, 180, total)
			}
		})
	}
}

func TestReportOutlastsTheRequest(t *testing.T) {
	inGuild(t, 1, func(t *testing.T, _ *gatetest.Cluster, m, _ member) {
		require.NoError(t, m.FetchReport(t.Context()))
		require.NoError(t, m.FetchReport(t.Context()), "a double click")
		time.Sleep(29 * time.Second)
		require.Empty(t, m.reports)
		time.Sleep(2 * time.Second)
		require.Len(t, m.reports, 2)
		require.Equal(t, "all quiet", <-m.reports)
	})
}

func TestDeployEndsTheWaitWithAReport(t *testing.T) {
	inGuild(t, 3, func(t *testing.T, c *gatetest.Cluster, m, _ member) {
		require.NoError(t, m.FetchReport(t.Context()))
		for node := range 3 {
			if c.Node(node).Active("guild") > 0 {
				c.Stop(node)
				break
			}
		}
		time.Sleep(time.Minute)
		require.Len(t, m.reports, 1)
		require.Equal(t, "the scouts have not returned", <-m.reports)
	})
}

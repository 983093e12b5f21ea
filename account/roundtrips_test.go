// SPDX-License-Identifier: MIT

// The budget of round trips between servers. Time is virtual, and only the links between the nodes and to
// the database have a delay. The time of a login, divided by that delay, is its sequential round trips.

package account_test

import (
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

const (
	nodes     = 3
	roundTrip = 30 * time.Millisecond
)

// TestRoundTrips counts from the client's first request to the reply to its first call, in all placements.
// go test -v prints the counts. Lower a budget when a change saves a round trip.
func TestRoundTrips(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := startFarCluster(t)
		// Shards move while the nodes join. A node that knows a former owner flushes that route with
		// its next message, which takes further round trips once. These logins are not counted.
		for node := range nodes {
			c.login(c.newDevice(node), node)
		}
		first, active, returning := counts{}, counts{}, counts{}
		devices := make(map[placement]*client.Account)
		for httpNode := range nodes {
			for gateNode := range nodes {
				for want := len(devices) + nodes; len(devices) < want; { // the random ID of a guest decides its node
					device := c.newDevice(httpNode)
					m := c.login(device, gateNode)
					p := placement{httpNode, gateNode, m.player}
					if devices[p] == nil && !m.disturbed {
						devices[p], first[p] = device, m.roundTrips
						active[p] = c.login(device, gateNode).roundTrips // it needs no log entry
					}
				}
			}
		}
		for p, device := range devices {
			for disturbed := true; disturbed; {
				c.passivate(device)
				m := c.login(device, p.gate)
				returning[p], disturbed = m.roundTrips, m.disturbed
			}
		}
		first.check(t, "a new guest", 10)
		// Like the guest, this player is not stored, so its load creates the row and checks for an erasure.
		returning.check(t, "a player who is not in memory", 9)
		active.check(t, "an active player", 5)
	})
}

// TestBanDuringLogin starts a login at each half round trip of a ban, and a ban at each of a login. The player
// is refused, or is disconnected by a message that Ban has sent.
func TestBanDuringLogin(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := startFarCluster(t)
		accounts, _ := server.Shared[*account.Accounts](c.Server(0))
		refused, kicked := 0, 0
		for lead := -8 * roundTrip; lead <= 8*roundTrip; lead += roundTrip / 2 { // of the login over the ban
			device := c.newDevice(1)
			require.NoError(t, device.Do(t.Context(), "guest", client.AccountRequest{}, nil))
			id := c.accountOf(device)
			var banning sync.WaitGroup
			banning.Go(func() {
				time.Sleep(lead)
				assert.NoError(t, accounts.Ban(t.Context(), id, account.Ban{Reason: "spam"}))
				time.Sleep(roundTrip)
			})
			time.Sleep(-lead)
			session, err := client.Dial(t.Context(), client.Config{Login: c.ticketFor(device, 2), Dial: c.Connect})
			banning.Wait()
			if err == nil {
				kicked++
				err = session.Err()
				require.NoError(t, session.Close())
			} else {
				refused++
			}
			require.ErrorContains(t, err, "spam", "lead %v", lead)
		}
		require.NotZero(t, refused)
		require.NotZero(t, kicked)
	})
}

// placement has the nodes of a login. One node is the Raft leader, and one has the throttle of the
// client's address, so all placements also cover each position of those.
type placement struct {
	http, gate int
	player     string
}

// counts are round trips.
type counts map[placement]float64

func (c counts) check(t *testing.T, name string, budget float64) {
	t.Helper()
	sum := 0.0
	for p, count := range c {
		sum += count
		if count > budget {
			t.Errorf("%s with %+v: %.1f round trips, over the budget of %v", name, p, count, budget)
		}
	}
	all := slices.Collect(maps.Values(c))
	t.Logf("%s: %.1f to %.1f round trips, mean %.1f", name, slices.Min(all), slices.Max(all), sum/float64(len(all)))
}

// farCluster has the same round trip between all nodes, and to the database.
type farCluster struct {
	*gatetest.Cluster
	t         *testing.T
	markers   int64
	disturbed int // logins
}

// marker is activated to read the length of the Raft log.
type marker struct{ troupe.Actor }

func (m *marker) LogIndex(context.Context) (uint64, error) { return m.Fence().Epoch, nil }

func startFarCluster(t *testing.T) *farCluster {
	c := gatetest.Start(t, troupetest.Config{
		Nodes: nodes, Store: farStore{FenceLater: ormtest.NewMemory().Late()},
		TTL: time.Hour, // renewals would disturb many logins
		Server: func(int) server.Config {
			accounts := account.Config{Signups: 1000}
			s := testgame.Server(accounts)
			s.Kinds = append(s.Kinds, troupe.Virtual[marker]("marker"))
			s.Parts = []server.Part{gate.Part(gate.PartConfig{AnyGate: true}), account.Part(accounts)}
			s.Proxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
			return s
		},
	})
	c.Network().SetAll(memory.Faults{Delay: roundTrip / 2})
	time.Sleep(5 * time.Second) // the gates and shards start
	return &farCluster{Cluster: c, t: t}
}

func (c *farCluster) newDevice(httpNode int) *client.Account {
	return &client.Account{URL: "http://127.0.0.1", HTTP: &http.Client{Transport: proxy{c.Server(httpNode).Handler()}}}
}

// ticketFor returns a client.Config.Login that chooses the gate.
func (c *farCluster) ticketFor(device *client.Account, gateNode int) func(context.Context) (client.Ticket, error) {
	return func(ctx context.Context) (client.Ticket, error) {
		ticket, err := device.Login(ctx)
		ticket.Addr = c.Name(gateNode)
		return ticket, err
	}
}

// measurement describes a login and one call.
type measurement struct {
	player     string // its node
	roundTrips float64
	// disturbed is true if the log has another entry than the player's claim, such as a node's periodic report.
	// The claim may have waited for that entry, for up to one round trip.
	disturbed bool
}

func (c *farCluster) login(device *client.Account, gateNode int) measurement {
	before := c.logIndex()
	began := time.Now()
	session := c.Dial(troupe.Ref{}, client.Config{Login: c.ticketFor(device, gateNode)})
	player, err := testgame.Where(c.t.Context(), session)
	require.NoError(c.t, err)
	took := time.Since(began)
	require.NoError(c.t, session.Close())
	entries := c.logIndex() - before - 1
	m := measurement{player: player, roundTrips: float64(took) / float64(roundTrip), disturbed: entries > 1}
	if m.disturbed {
		c.disturbed++
	}
	require.Less(c.t, c.disturbed, 100, "a login needs more than one log entry")
	return m
}

// logIndex appends an entry to the log, and returns its index when all nodes have applied it.
func (c *farCluster) logIndex() (index uint64) {
	c.markers++
	require.NoError(c.t, c.Node(0).Call(c.t.Context(), troupe.ID("marker", c.markers), "LogIndex", &index))
	time.Sleep(3 * roundTrip)
	return index
}

// accountOf returns the account of a device. Its only character has the same ID.
func (c *farCluster) accountOf(device *client.Account) int64 {
	number, _, _ := strings.Cut(device.Token, ".")
	id, err := strconv.ParseInt(number, 10, 64)
	require.NoError(c.t, err)
	return id
}

// passivate returns when the player of a device has no owner.
func (c *farCluster) passivate(device *client.Account) {
	player := troupe.ID("player", c.accountOf(device))
	owner, _ := c.Node(0).Inspect().Where(player)
	for i := range nodes {
		if c.Name(i) == owner {
			require.NoError(c.t, c.Node(i).Inspect().Passivate(c.t.Context(), player))
		}
	}
	time.Sleep(10 * roundTrip)
}

// proxy passes requests to one node, and reports the client's address, as the throttle needs.
type proxy struct{ node http.Handler }

func (p proxy) RoundTrip(r *http.Request) (*http.Response, error) {
	defer r.Body.Close()
	request, w := httptest.NewRequestWithContext(r.Context(), r.Method, r.URL.RequestURI(), r.Body), httptest.NewRecorder()
	request.Header, request.RemoteAddr = r.Header.Clone(), "127.0.0.1:1"
	request.Header.Set("X-Forwarded-For", address(1))
	p.node.ServeHTTP(w, request)
	return w.Result(), nil
}

// farStore takes one round trip for each request. TestBudget in orm/postgres and orm/mysql bounds those of the real stores.
type farStore struct {
	orm.FenceLater
}

// travel waits for the way to the database, and returns the wait for the way back.
func travel() (back func()) {
	time.Sleep(roundTrip / 2)
	return func() { time.Sleep(roundTrip / 2) }
}

func (s farStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	defer travel()()
	return s.FenceLater.Save(ctx, groups)
}

func (s farStore) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	defer travel()()
	return s.FenceLater.Install(ctx, fences)
}

func (s farStore) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	defer travel()()
	return s.FenceLater.Read(ctx, t, key)
}

func (s farStore) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	defer travel()()
	return s.FenceLater.LoadFence(ctx, t, key, first)
}

func (s farStore) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	defer travel()()
	return s.FenceLater.Find(ctx, t, q)
}

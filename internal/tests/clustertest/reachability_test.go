// SPDX-License-Identifier: MIT

package clustertest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
	"github.com/troupe-go/troupe/troupetest"
)

// secured is a cluster with certificates, of three voters and the non-voter n3.
type secured struct {
	*troupetest.Cluster
	t           *testing.T
	ca          *certs.CA
	credentials []*transport.Credentials
	// blocks is a firewall that lets established connections pass.
	blocks atomic.Pointer[func(from, to string) bool]
}

type firewalled struct {
	transport.Network
	s    *secured
	host string
}

func (f firewalled) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if blocks := f.s.blocks.Load(); blocks != nil && (*blocks)(f.host, addr) {
		return nil, errors.New("blocked by the firewall")
	}
	return f.Network.Dial(ctx, addr)
}

func inSecured(t *testing.T, caValid time.Duration, test func(*testing.T, *secured)) {
	s := &secured{t: t}
	kinds := func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[Notes]("notes")} }
	InCluster(t, troupetest.Config{Nodes: 4, Kinds: kinds, Node: func(i int, cfg *troupe.Config) {
		if s.ca == nil {
			s.ca = s.newCA(caValid)
		}
		s.credentials = append(s.credentials, new(transport.Credentials))
		s.issue(s.ca, i, time.Hour)
		inMemory := cfg.Cluster.Transport
		cfg.Cluster.Dev, cfg.Cluster.Credentials = false, s.credentials[i]
		cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
			tc = inMemory(tc)
			tc.Network = firewalled{tc.Network, s, tc.Listen}
			return tc
		}
	}}, func(t *testing.T, c *troupetest.Cluster, _ *World) {
		s.Cluster, s.t = c, t
		test(t, s)
	})
}

func (s *secured) newCA(valid time.Duration) *certs.CA {
	ca, err := certs.NewCA("test", valid)
	require.NoError(s.t, err)
	return ca
}

// issue gives a node a certificate of ca, and makes it trust only ca.
func (s *secured) issue(ca *certs.CA, node int, valid time.Duration, roles ...string) {
	if node < 3 {
		roles = append(roles, "voter")
	}
	pair, err := ca.Pair(fmt.Sprint("n", node), roles, valid)
	require.NoError(s.t, err)
	require.NoError(s.t, s.credentials[node].Replace(pair, ca.Roots()))
}

func (s *secured) awaitReady() {
	s.t.Helper()
	for i := range s.Size() {
		require.Eventually(s.t, func() bool {
			n := s.Node(i)
			return n.Health().Ready && n.Quorum().Spare() == 1 && len(n.Members()) == s.Size()
		}, time.Minute, 100*time.Millisecond, "n%d", i)
	}
}

func (s *secured) sessions() (list []uint64) {
	for _, m := range s.Node(0).Members() {
		list = append(list, m.Session)
	}
	return list
}

func TestUnreachableNodeGivesUpItsActors(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	t.Parallel()
	const failover = 2 * TTL // includes an election
	faults := map[string]struct {
		within time.Duration
		begin  func(s *secured, node int)
	}{
		"expired certificate": {failover, func(s *secured, node int) {
			s.issue(s.ca, node, time.Second)
			time.Sleep(time.Second)
		}},
		"foreign CA": {8*time.Second + failover, func(s *secured, node int) { s.issue(s.newCA(time.Hour), node, time.Hour) }},
		"no new connections": {8*time.Second + failover, func(s *secured, node int) {
			s.blocks.Store(new(func(from, to string) bool { return from == s.Name(node) || to == s.Name(node) }))
		}},
	}
	for name, fault := range faults {
		for _, role := range []string{"leader", "follower", "non-voter"} {
			t.Run(name+"/"+role, func(t *testing.T) {
				if role != "leader" {
					testlevel.Long(t, "simulates a cluster for a long time")
				}
				inSecured(t, time.Hour, func(t *testing.T, s *secured) {
					first := leader(t, s.Cluster, 0)
					node := map[string]int{"leader": first, "follower": (first + 1) % 3, "non-voter": 3}[role]
					ref := OwnedBy(t, s.Cluster, (node+1)%3, s.Name(node), 1)[0]
					caller := s.Node((node + 2) % 3) // it has no message connection to the node yet
					fault.begin(s, node)
					t.Log("away for", AwayFor(t, caller, ref, fault.within))
					at, err := Where(caller, ref)
					require.NoError(t, err)
					require.NotEqual(t, s.Name(node), at)
					require.False(t, s.Node(node).Health().Ready)
					require.False(t, s.Node(node).Health().Quorum, "it still takes part in Raft")
					require.Equal(t, role == "non-voter", caller.Quorum().Spare() == 1)

					s.blocks.Store(nil)
					s.issue(s.ca, node, time.Hour)
					s.awaitReady()
					AwayFor(t, s.Node(node), ref, failover)
				})
			})
		}
	}
}

func TestNodeWithoutIncomingConnectionsDialsItsCallers(t *testing.T) {
	inSecured(t, time.Hour, func(t *testing.T, s *secured) {
		ref, before := OwnedBy(t, s.Cluster, 0, "n3", 1)[0], s.sessions()
		s.blocks.Store(new(func(_, to string) bool { return to == "n3" }))
		require.Greater(t, AwayFor(t, s.Node(1), ref, 4*time.Second), time.Second)
		require.Equal(t, before, s.sessions())
	})
}

func TestTwoNodesWithoutIncomingConnectionsAreNotReady(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inSecured(t, time.Hour, func(t *testing.T, s *secured) {
		ref := OwnedBy(t, s.Cluster, 0, "n3", 1)[0]
		s.blocks.Store(new(func(_, to string) bool { return to == "n3" || to == "n4" }))
		_, err := Where(s.Node(s.Add()), ref)
		require.Error(t, err)
		time.Sleep(20 * time.Second)
		for i, want := range []string{"", "", "", "n4", "n3"} {
			require.Equal(t, want, s.Node(i).Health().NoRouteTo)
			require.Equal(t, want == "", s.Node(i).Health().Ready)
		}
		s.blocks.Store(nil)
		s.awaitReady()
		AwayFor(t, s.Node(4), ref, TTL)
	})
}

func TestVotersStayWhenNoNodeCanConnect(t *testing.T) {
	inSecured(t, time.Hour, func(t *testing.T, s *secured) {
		time.Sleep(TTL)
		s.blocks.Store(new(func(_, _ string) bool { return true }))
		for i := range 3 {
			for _, ref := range SomeRefs(20) {
				require.NoError(t, s.Node(i).Send(ref, "Note", int64(0), int64(0)))
			}
		}
		time.Sleep(15 * time.Second)
		for i := range 3 {
			require.True(t, s.Node(i).Health().Quorum, "n%d", i)
		}
		s.blocks.Store(nil)
	})
}

func TestExpiredCA(t *testing.T) {
	const valid = 8 * time.Second
	for _, inTime := range []bool{true, false} {
		t.Run(fmt.Sprint("replaced in time=", inTime), func(t *testing.T) {
			if !inTime {
				testlevel.Long(t, "simulates a cluster for a long time")
			}
			inSecured(t, valid, func(t *testing.T, s *secured) {
				ref, before := OwnedBy(t, s.Cluster, 0, "n3", 1)[0], s.sessions()
				if !inTime {
					time.Sleep(valid + TTL)
					for i := range s.Size() {
						require.Equal(t, "fenced", s.Node(i).Health().Lease)
					}
				}
				next := s.newCA(time.Hour)
				for i := range s.Size() {
					s.issue(next, i, time.Hour)
				}
				if inTime { // all connections are replaced in the same second
					time.Sleep(valid + 2*TTL)
					require.Equal(t, before, s.sessions())
				}
				s.awaitReady()
				AwayFor(t, s.Node(0), ref, TTL)
			})
		})
	}
}

func TestNewVoterNeedsTheRole(t *testing.T) {
	inSecured(t, time.Hour, func(t *testing.T, s *secured) {
		err := s.Node(0).ChangeVoters(bg, troupe.VoterChange{Add: "n3"})
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "lacks the role voter")
		require.Len(t, s.Node(0).Voters(), 3)
		s.issue(s.ca, 3, time.Hour, "voter")
		require.NoError(t, s.Node(0).ChangeVoters(bg, troupe.VoterChange{Add: "n3"}))
	})
}

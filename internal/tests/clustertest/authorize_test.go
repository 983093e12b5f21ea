// SPDX-License-Identifier: MIT

package clustertest

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/certs"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// openMethods are those of marked that a node which is only a gate may call.
var openMethods = map[string]bool{"Say": true, "Session": true}

// TestClusterGateMayCallWhatClientsMay: from a node whose certificate says gate,
// every exported method of every kind is refused unless it is marked, also when
// the node claims to be something else.
func TestClusterGateMayCallWhatClientsMay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, game := StartCallers(t)
		local, err := troupe.Spawn[marked](game, "local", nil)
		require.NoError(t, err)
		require.NoError(t, game.Call(bg, troupe.ID("single", 0), "Listen", nil))
		for _, gate := range []*troupe.Node{
			w.Start("g1", []string{"gate"}, []string{"gate"}),
			w.Start("g2", []string{"gate"}, nil, troupe.Role("game")),
		} {
			for _, m := range game.Members() {
				if m.Name == gate.Name() {
					require.Empty(t, m.Kinds, "it hosts only what names its role")
				}
			}
			refused, open := 0, 0
			for _, kind := range gate.Kinds() {
				ref := troupe.ID(kind.Name, 0)
				switch kind.Class {
				case "pool":
					ref.Node = "n0"
				case "local":
					ref = local
				}
				for _, m := range kind.Methods {
					info := m.Info()
					what := gate.Name() + ": " + kind.Name + "." + info.Name
					_, err := gate.CallEncoded(bg, ref, info.Number, nil, troupe.AccessSystem)
					if openMethods[info.Name] || kind.Name == "gate-calls" && info.Name != "Ban" {
						open++
						require.NoError(t, err, what)
						continue
					}
					refused++
					require.ErrorIs(t, err, troupe.ErrAccess, what)
					var call *troupe.CallError
					require.ErrorAs(t, err, &call, what)
					require.True(t, call.SafeToRetry(), what)
					code, _, _ := troupe.EncodeError(err)
					require.EqualValues(t, 21, code, what)
					require.NoError(t, gate.SendEncoded(ref, info.Number, nil, troupe.AccessSystem))
					drop := <-w.drops
					require.ErrorIs(t, drop.Reason, troupe.ErrAccess, what)
				}
			}
			require.Equal(t, 7*2+1, open)
			require.Equal(t, 6*2+2*4+1, refused)
		}
	})
}

// TestClusterGateMayNotHost: with the certificate of a gate a node hosts only
// what names its role, whatever it says about itself.
func TestClusterGateMayNotHost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, _ := StartCallers(t)
		err := w.make("g1", []string{"gate"}, nil).Start(bg)
		require.ErrorContains(t, err, `"g1" may not host "plain"`)
	})
}

// TestClusterGateMayPublishToGates: topics of the game are not for gates.
func TestClusterGateMayPublishToGates(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const timeout = 30 * time.Second
		w, game := StartCallers(t)
		require.NoError(t, game.Call(bg, troupe.ID("single", 0), "Listen", nil))
		gate := w.Start("g1", []string{"gate"}, nil, troupe.Role("game"))
		tools := w.Start("t1", []string{"tools"}, []string{"tools"})
		publish := func(n *troupe.Node, topic string) {
			t.Helper()
			require.NoError(t, troupe.Publish(n, topic, 1))
		}
		require.Eventually(t, func() bool { // its own copy of who listens may be late
			publish(gate, "world")
			publish(gate, "gate.x")
			return w.heard.count("gate.x") > 0
		}, timeout, 10*time.Millisecond)
		require.Zero(t, w.heard.count("world"))
		require.Eventually(t, func() bool {
			publish(tools, "world")
			return w.heard.count("world") > 0
		}, timeout, 10*time.Millisecond)
	})
}

// TestClusterCallers: a kind names the roles that may call it, and system
// methods are for those who run the cluster.
func TestClusterCallers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, game := StartCallers(t)
		tools := w.Start("t1", []string{"tools"}, []string{"tools"})
		gm := w.Start("m1", []string{"gm"}, []string{"gm"})
		for _, row := range []struct {
			from         *troupe.Node
			kind, method string
			ok           bool
		}{
			{tools, "game-only", "GiveGold", true},
			{tools, "game-only", "Ban", false},
			{tools, "gm-calls", "GiveGold", false},
			{tools, "gm-calls", "Say", true},
			{gm, "game-only", "Ban", true},
			{gm, "gm-calls", "GiveGold", true},
			{gm, "gm-calls", "Ban", true},
			{gm, "gate-calls", "GiveGold", false},
			{game, "gm-calls", "GiveGold", true},
			{game, "gm-calls", "Ban", true},
		} {
			err := row.from.Call(bg, troupe.ID(row.kind, 1), row.method, nil)
			if row.ok {
				require.NoError(t, err, "%s: %s.%s", row.from.Name(), row.kind, row.method)
			} else {
				require.ErrorIs(t, err, troupe.ErrAccess, "%s: %s.%s", row.from.Name(), row.kind, row.method)
			}
		}
	})
}

// What the metadata store's requests look like; see internal/cluster/metastore/rpc.go.
const (
	requestStatus  = 1
	requestPropose = 2
	requestMember  = 6
	memberAdd      = 1
	memberRemove   = 2
	forbidden      = `"g3" does not have the role voter`
)

// silent is a transport.Handler that does nothing.
type silent struct{}

func (silent) HandleFrame(transport.Link, transport.Lane, []byte) {}

func (silent) HandleBatchEnd(transport.Link, transport.Lane) {}

func (silent) HandleDrop(transport.Link, transport.Lane, []byte, error) {}

func (silent) HandlePeer(transport.PeerEvent) {}

// TestClusterGateCertificate: who has the certificate of a gate, over real TLS,
// can be a member and reach actors, and nothing else: neither reach the log, nor
// change who keeps it, nor pass for another node or role, nor host or own what is
// for others, nor write their keys.
func TestClusterGateCertificate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ca, err := certs.NewCA("secure", time.Hour)
		require.NoError(t, err)
		network, boot := memory.New(*Seed), []troupe.Server{{Name: "n0", Addr: "n0"}}
		start := func(name, certOf string, granted []string, change func(*troupe.ClusterConfig)) (*troupe.Node, error) {
			creds, err := ca.Credentials(certOf, granted, time.Hour)
			require.NoError(t, err)
			cfg := secureConfig(network, name, creds)
			cfg.Join = []string{boot[0].Addr}
			change(cfg)
			n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: cfg})
			if err != nil {
				return nil, err
			}
			require.NoError(t, n.Register(troupe.Virtual[remote]("remote", troupe.Role("game"))))
			if err := n.Start(bg); err != nil {
				return nil, err
			}
			t.Cleanup(func() {
				ctx, cancel := context.WithTimeout(bg, 2*time.Second)
				defer cancel()
				_ = n.Stop(ctx) // the last voter alone cannot hand anything over
			})
			return n, nil
		}
		game, err := start("n0", "n0", []string{"voter", "game"}, func(c *troupe.ClusterConfig) {
			c.Voter, c.Bootstrap, c.Join, c.Roles = true, boot, nil, []string{"game"}
		})
		require.NoError(t, err)
		gate, err := start("g1", "g1", []string{"gate"}, func(c *troupe.ClusterConfig) { c.Roles = []string{"gate"} })
		require.NoError(t, err)

		// What a gate needs; TestClusterGateMayCallWhatClientsMay has the rest.
		require.Eventually(t, func() bool { return len(game.Members()) == 2 }, 10*time.Second, 10*time.Millisecond)
		_, err = Where(gate, troupe.ID("remote", 1))
		require.ErrorIs(t, err, troupe.ErrAccess, "the node that has the actor answered")

		// What it does not.
		ctx, cancel := context.WithTimeout(bg, 10*time.Second)
		defer cancel()
		require.ErrorIs(t, gate.RemoveMember(ctx, "n0"), troupe.ErrBadConfig)
		for _, test := range []struct {
			name, node string
			change     func(*troupe.ClusterConfig)
			want       error
		}{
			{"as a voter", "g2", func(c *troupe.ClusterConfig) { c.Voter, c.DataDir = true, t.TempDir() }, transport.ErrRoleForbidden},
			{"with another role", "g2", func(c *troupe.ClusterConfig) { c.Roles = []string{"gate", "game"} }, transport.ErrRoleForbidden},
			{"as another node", "n7", func(*troupe.ClusterConfig) {}, transport.ErrIdentity},
		} {
			_, err := start(test.node, "g2", []string{"gate"}, test.change)
			require.ErrorIs(t, err, test.want, test.name)
		}

		// The streams of the log and of those who change it, dialled by hand.
		creds, err := ca.Credentials("g3", []string{"gate"}, time.Hour)
		require.NoError(t, err)
		ep, err := transport.New(network.Config("g3", transport.Config{
			Self:        transport.Peer{NodeID: "g3", ClusterID: "secure", Roles: []string{"gate"}, Incarnation: 1},
			Credentials: creds, Logger: slog.New(slog.DiscardHandler),
			Services: map[string][]string{"rpc": nil, "meta": nil, "raft": nil}, // its own view, which does not count
		}))
		require.NoError(t, err)
		defer ep.Close()
		_, dial, err := ep.Stream("raft")
		require.NoError(t, err)
		require.NoError(t, ep.Start(silent{}))
		_, err = dial(ctx, boot[0].Addr)
		require.ErrorIs(t, err, transport.ErrRoleForbidden)
		_, dial, err = ep.Stream("meta")
		require.NoError(t, err)
		ask := func(op byte, cluster, payload []byte) []byte {
			conn, err := dial(ctx, boot[0].Addr)
			require.NoError(t, err)
			defer conn.Close()
			request := append(append([]byte{op}, cluster...), payload...)
			_, err = conn.Write(append(binary.LittleEndian.AppendUint32(nil, uint32(len(request))), request...))
			require.NoError(t, err)
			size := make([]byte, 4)
			_, err = io.ReadFull(conn, size)
			require.NoError(t, err)
			answer := make([]byte, binary.LittleEndian.Uint32(size))
			_, err = io.ReadFull(conn, answer)
			require.NoError(t, err)
			return answer
		}
		nobody := make([]byte, 16) // the cluster of who does not know its id yet
		for _, row := range []struct {
			action byte
			node   string
		}{{memberAdd, "g3"}, {memberRemove, "n0"}} {
			request := []byte{row.action}
			for _, text := range []string{row.node, "127.0.0.1:1"} {
				request = append(append(request, byte(len(text))), text...)
			}
			require.Contains(t, string(ask(requestMember, nobody, request)), forbidden)
		}
		cluster := ask(requestStatus, nobody, nil)[1:17]
		for want, cmd := range map[string]core.Command{
			`"g3" may not host "remote"`:                    core.ClaimBatch{IDs: []core.ID{{Kind: "remote", Key: 42}}},
			`"g3" may not write "log/n0"`:                   core.KVWrite{Key: "log/n0", Value: []byte{99, 99}},
			`"g3" does not have the role voter and may not`: core.KVWrite{Key: "log/g3", Value: []byte{99, 99}},
		} {
			require.Contains(t, string(ask(requestPropose, cluster, core.AppendCommand([]byte{1}, cmd))), want)
		}
		require.Len(t, game.Members(), 2)
	})
}

// logLines is a log of which only the lines with a text are kept.
type logLines struct {
	text  string
	lines chan string
}

func (l *logLines) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte(l.text)) {
		l.lines <- string(line)
	}
	return len(line), nil
}

// TestClusterWarnsOfItsCertificate: its end would cut the node off.
func TestClusterWarnsOfItsCertificate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ca, err := certs.NewCA("secure", time.Hour)
		require.NoError(t, err)
		creds, err := ca.Credentials("n0", []string{"voter"}, time.Hour)
		require.NoError(t, err)
		log := &logLines{"certificate", make(chan string, 10)}
		cfg := secureConfig(memory.New(*Seed), "n0", creds)
		cfg.Voter, cfg.Bootstrap = true, []troupe.Server{{Name: "n0", Addr: "n0"}}
		n, err := troupe.New(troupe.Config{
			Name: "n0", Logger: slog.New(slog.NewTextHandler(log, nil)),
			Cluster: cfg,
		})
		require.NoError(t, err)
		require.NoError(t, n.Start(bg))
		defer n.Abort()
		require.Contains(t, <-log.lines, creds.NotAfter().Format("2006-01-02T15:04:05"))
		require.Equal(t, creds.NotAfter(), n.Health().CertificateEnds)
	})
}

// single returns a node that is a cluster by itself.
func single(t *testing.T, net *memory.Network, name, cluster, dir string, join ...string) *troupe.Node {
	t.Helper()
	begin := time.Now()
	n, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
		Name: cluster, Listen: name, Voter: true, DataDir: dir, Dev: true, TTL: TTL, StartTimeout: 5 * time.Second,
		Bootstrap: []troupe.Server{{Name: name, Addr: name}}, Join: join,
		Clock:     func() int64 { return int64(time.Since(begin)) },
		Transport: func(tc transport.Config) transport.Config { return net.Config(name, tc) },
	}})
	require.NoError(t, err)
	return n
}

// TestClusterForeignDataDir: a data directory of another cluster, or of another
// node, or one that is in use, is refused at the start.
func TestClusterForeignDataDir(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net, dir := memory.New(1), t.TempDir()
		n := single(t, net, "a", "one", dir)
		require.NoError(t, n.Start(bg))
		second := single(t, net, "b", "one", dir)
		err := second.Start(bg)
		require.ErrorContains(t, err, "locked")
		t.Log(err)
		require.NoError(t, n.Stop(bg))
		err = single(t, net, "a", "two", dir).Start(bg)
		require.ErrorContains(t, err, "cluster")
		t.Log(err)
		err = single(t, net, "b", "one", dir).Start(bg)
		require.Error(t, err)
		t.Log(err)
		again := single(t, net, "a", "one", dir)
		require.NoError(t, again.Start(bg))
		require.NoError(t, again.Stop(bg))
	})
}

// TestClusterSecondBootstrap: a node that is told to begin a cluster, and where one is, does
// not begin a second one.
func TestClusterSecondBootstrap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := memory.New(1)
		n := single(t, net, "a", "one", t.TempDir())
		require.NoError(t, n.Start(bg))
		err := single(t, net, "b", "one", t.TempDir(), "a").Start(bg)
		require.ErrorIs(t, err, troupe.ErrBadConfig)
		require.ErrorContains(t, err, "remove Bootstrap to join it")
		require.NoError(t, n.Stop(bg))
	})
}

// TestClusterTwins: two processes with one name. The second waits for the
// first's lease and gives up; the first goes on.
func TestClusterTwins(t *testing.T) {
	InCluster(t, troupetest.Config{Nodes: 4}, func(t *testing.T, c *troupetest.Cluster, w *World) {
		ref := OwnedBy(t, c, 0, "n3", 1)[0]
		begin := time.Now()
		twin, err := troupe.New(troupe.Config{Name: "n3", Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
			Name: "test", Listen: "n3b", Dev: true, TTL: TTL, StartTimeout: 4 * TTL, Join: []string{"n0", "n1", "n2"},
			Clock:     func() int64 { return int64(time.Since(begin)) },
			Transport: func(tc transport.Config) transport.Config { return c.Network().Config("n3b", tc) },
		}})
		require.NoError(t, err)
		ctx, cancel := context.WithTimeout(bg, 4*TTL)
		defer cancel()
		require.Error(t, twin.Start(ctx))
		at, err := Where(c.Node(0), ref)
		require.NoError(t, err)
		require.Equal(t, "n3", at)
		require.Len(t, c.Node(0).Members(), 4)
	})
}

// TestClusterTLS runs three nodes over TCP with certificates, and refuses a
// peer without one and one of another authority.
func TestClusterTLS(t *testing.T) {
	t.Parallel()
	// This test runs on the real clock. No lease or deadline may expire on a slow machine.
	const timeout = time.Minute
	ca, err := certs.NewCA("secure", time.Hour)
	require.NoError(t, err)
	var servers []troupe.Server
	for i := range 3 {
		servers = append(servers, troupe.Server{Name: fmt.Sprintf("n%d", i), Addr: proctest.Addr(proctest.ReservePorts(t, 1))})
	}
	var nodes []*troupe.Node
	errs := make(chan error, 3)
	for _, s := range servers {
		creds, err := ca.Credentials(s.Name, []string{"voter"}, time.Hour)
		require.NoError(t, err)
		n, err := troupe.New(troupe.Config{Name: s.Name, Logger: slog.New(slog.DiscardHandler), Cluster: &troupe.ClusterConfig{
			Name: "secure", Listen: s.Addr, Voter: true, Bootstrap: servers, Credentials: creds,
			TTL: timeout, StartTimeout: timeout,
		}})
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[remote]("remote", OnNode("n1"))))
		nodes = append(nodes, n)
		go func() { errs <- n.Start(bg) }()
	}
	for range nodes {
		require.NoError(t, <-errs)
	}
	defer func() {
		for _, n := range nodes {
			ctx, cancel := context.WithTimeout(bg, time.Second)
			_ = n.Stop(ctx)
			cancel()
		}
	}()
	require.Eventually(t, func() bool { return len(nodes[0].Members()) == len(nodes) }, timeout, 10*time.Millisecond)
	ctx, cancel := context.WithTimeout(bg, timeout)
	defer cancel()
	var at string
	require.NoError(t, nodes[0].Call(ctx, troupe.ID("remote", 1), "Where", &at))
	require.Equal(t, "n1", at)

	plain, err := net.Dial("tcp", servers[0].Addr)
	require.NoError(t, err)
	_, _ = plain.Write(make([]byte, 100))
	_ = plain.SetReadDeadline(time.Now().Add(timeout))
	buf := make([]byte, 1000)
	for err == nil {
		_, err = plain.Read(buf)
	}
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "plaintext was not refused")
	_ = plain.Close()

	other, err := certs.NewCA("secure", time.Hour)
	require.NoError(t, err)
	pair, err := other.Pair("n9", nil, time.Hour)
	require.NoError(t, err)
	conn, err := tls.Dial("tcp", servers[0].Addr, &tls.Config{
		Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true, MinVersion: tls.VersionTLS13,
	})
	if err == nil { // the refusal comes with the first read
		_ = conn.SetReadDeadline(time.Now().Add(timeout))
		_, err = conn.Read(buf)
		_ = conn.Close()
	}
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "a foreign certificate was not refused")
}

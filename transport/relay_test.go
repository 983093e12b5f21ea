// SPDX-License-Identifier: MIT

package transport_test

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/transport/transporttest"
)

// book is a list of members, addresses by name, as transport.Relay wants it.
type book map[string]string

func (b book) relay(self string) *transport.Relay {
	return &transport.Relay{
		Through: func(addr string) (through []string) {
			for node, at := range b {
				if node != self && at != addr {
					through = append(through, at)
				}
			}
			return through
		},
		Allow: func(from transport.Peer, addr string) (string, bool) {
			if b[from.NodeID] == "" {
				return "", false
			}
			for node, at := range b {
				if at == addr {
					return node, true
				}
			}
			return "", false
		},
	}
}

// walled is TCP without a way to one address.
type walled struct {
	transport.TCP
	off atomic.Pointer[string]
}

func (w *walled) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if off := w.off.Load(); off != nil && *off == addr {
		return nil, errors.New("no route")
	}
	return w.TCP.Dial(ctx, addr)
}

// TestRelay: over TCP and TLS, frames and streams take the way through a third node, and
// both ends still prove to each other who they are.
func TestRelay(t *testing.T) {
	ca := newCA(t, "c1")
	members := book{}
	wall := &walled{}
	rec := map[string]*transporttest.Recorder{}
	nodes := map[string]*transport.Endpoint{}
	for _, name := range []string{"a", "b", "c"} {
		cfg := tlsConfig(name, credentials(t, pair(t, ca, name, time.Hour, "voter"), ca.Roots()), "voter")
		cfg.Relay = members.relay(name)
		if name == "a" {
			cfg.Network = wall
		}
		rec[name] = &transporttest.Recorder{}
		nodes[name] = mustNew(t, cfg)
		t.Cleanup(func() { _ = nodes[name].Close() })
		members[name] = nodes[name].Self().Addr
	}
	for name, e := range nodes {
		if err := e.Start(rec[name]); err != nil {
			t.Fatal(err)
		}
	}
	off := members["b"]
	wall.off.Store(&off)

	link, err := nodes["a"].Connect(nodes["b"].Self())
	if err != nil {
		t.Fatal(err)
	}
	if err := link.Send(transport.Meta{}, []byte("hello")); err != nil {
		t.Fatal(err)
	}
	if f := rec["b"].WaitFrames(t, 1)[0]; f.Node != "a" || string(f.Data) != "hello" {
		t.Errorf("b got %q from %s", f.Data, f.Node)
	}
	if n := nodes["c"].RelayedForTest(); n != 1 {
		t.Errorf("c relays %d connections, want 1", n)
	}

	ln, _, err := nodes["b"].Stream("raft")
	if err != nil {
		t.Fatal(err)
	}
	_, dial, err := nodes["a"].Stream("raft")
	if err != nil {
		t.Fatal(err)
	}
	out, err := dial(t.Context(), members["b"])
	if err != nil {
		t.Fatal(err)
	}
	in, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = in.Close() }()
	for c, want := range map[net.Conn]string{out: "b", in: "a"} {
		if peer, _ := transport.PeerOf(c); peer.NodeID != want {
			t.Errorf("the other end is %q, want %q", peer.NodeID, want)
		}
	}
	if _, err := out.Write([]byte("last words")); err != nil {
		t.Fatal(err)
	}
	_ = out.Close()
	if got, err := io.ReadAll(in); string(got) != "last words" || err != nil {
		t.Errorf("read %q, %v", got, err)
	}
}

// trio is three nodes on a network in virtual time. change may change their configuration.
func trio(t *testing.T, test func(t *testing.T, n *memory.Network, nodes map[string]*transport.Endpoint, atB *transporttest.Recorder), change func(name string, cfg *transport.Config)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		network := memory.New(1)
		network.SetAll(memory.Faults{Delay: time.Millisecond})
		members := book{"a": "a", "b": "b", "c": "c"}
		nodes := map[string]*transport.Endpoint{}
		rec := map[string]*transporttest.Recorder{}
		for _, name := range []string{"a", "b", "c"} {
			cfg := network.Config(name, transport.Config{
				Self: transport.Peer{NodeID: name, ClusterID: "c", Incarnation: 1}, Relay: members.relay(name),
			})
			if change != nil {
				change(name, &cfg)
			}
			nodes[name], rec[name] = mustNew(t, cfg), &transporttest.Recorder{}
			if err := nodes[name].Start(rec[name]); err != nil {
				t.Fatal(err)
			}
		}
		test(t, network, nodes, rec["b"])
		for _, e := range nodes {
			_ = e.Close()
		}
	})
}

// TestRelayEnds: nothing is relayed while the direct way works, frames keep their order
// over a broken link and back, and are all there while the network loses nothing.
func TestRelayEnds(t *testing.T) {
	trio(t, func(t *testing.T, network *memory.Network, nodes map[string]*transport.Endpoint, atB *transporttest.Recorder) {
		link, err := nodes["a"].Connect(nodes["b"].Self())
		if err != nil {
			t.Fatal(err)
		}
		sent := uint32(0)
		talk := func(d time.Duration) {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
				if link.Send(transport.Meta{}, binary.BigEndian.AppendUint32(nil, sent)) == nil {
					sent++
				}
			}
		}
		last := func() int {
			next := uint32(0)
			for _, f := range atB.WaitFrames(t, 1) {
				i := binary.BigEndian.Uint32(f.Data)
				if i < next {
					t.Fatalf("frame %d came after %d", i, next-1)
				}
				next = i + 1
			}
			return int(next)
		}
		for range 2 {
			talk(10 * time.Second)
			if n := nodes["c"].RelayedForTest(); n != 0 {
				t.Errorf("c relays %d connections while the direct way works", n)
			}
			network.CutBoth("a", "b")
			talk(10 * time.Second)
			if n := nodes["c"].RelayedForTest(); n == 0 {
				t.Error("c relays nothing")
			}
			before := len(atB.WaitFrames(t, 1))
			network.HealAll()
			talk(10 * time.Second)
			time.Sleep(time.Second)
			if n := len(atB.WaitFrames(t, 1)) - before; n < 500 {
				t.Errorf("%d frames arrived of 500 since the link works again", n)
			}
			if got := last(); got != int(sent) {
				t.Errorf("the last frame is %d of %d", got, sent)
			}
		}
	}, nil)
}

// TestRelayRefuses: members only, to members only.
func TestRelayRefuses(t *testing.T) {
	trio(t, func(t *testing.T, network *memory.Network, nodes map[string]*transport.Endpoint, _ *transporttest.Recorder) {
		stranger := mustNew(t, network.Config("x", transport.Config{
			Self: transport.Peer{NodeID: "x", ClusterID: "c", Incarnation: 1}, Relay: book{}.relay("x"),
		}))
		defer func() { _ = stranger.Close() }()
		foreign, err := network.Host("elsewhere").Listen(t.Context(), "elsewhere")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = foreign.Close() }()
		for _, test := range []struct {
			from *transport.Endpoint
			to   string
			want error
		}{
			{nodes["a"], "b", nil},
			{nodes["a"], "elsewhere", transport.ErrRoleForbidden},
			{nodes["a"], "x", transport.ErrRoleForbidden},
			{nodes["a"], "c", transport.ErrRoleForbidden}, // the one in between
			{stranger, "b", transport.ErrRoleForbidden},
		} {
			conn, err := test.from.DialRelayForTest(t.Context(), "c", test.to)
			if !errors.Is(err, test.want) || (err == nil) != (test.want == nil) {
				t.Errorf("%s to %s: %v, want %v", test.from.Self().NodeID, test.to, err, test.want)
			}
			if conn != nil {
				_ = conn.Close()
			}
		}
		time.Sleep(time.Second)
		var open []net.Conn
		for {
			conn, err := nodes["a"].DialRelayForTest(t.Context(), "c", "b")
			if err != nil {
				if !errors.Is(err, transport.ErrBusy) {
					t.Error(err)
				}
				break
			}
			open = append(open, conn)
		}
		if len(open) != transport.RelayMax/2 {
			t.Errorf("c relays %d connections for one node, want %d", len(open), transport.RelayMax/2)
		}
		for _, conn := range open {
			_ = conn.Close()
		}
		time.Sleep(time.Second)
		if n := nodes["c"].RelayedForTest(); n != 0 {
			t.Errorf("c still relays %d connections", n)
		}
	}, func(_ string, cfg *transport.Config) { cfg.MaxHandshakes = 4 * transport.RelayMax })
}

// refusals counts who was refused.
type refusals struct {
	transport.Metrics
	n atomic.Int64
}

func (r *refusals) Refused(error) { r.n.Add(1) }

// TestRelayUnknown: a node of a build that knows no relays is asked once in a while.
func TestRelayUnknown(t *testing.T) {
	refused := &refusals{}
	trio(t, func(t *testing.T, network *memory.Network, nodes map[string]*transport.Endpoint, _ *transporttest.Recorder) {
		network.CutBoth("a", "b")
		link, err := nodes["a"].Connect(nodes["b"].Self())
		if err != nil {
			t.Fatal(err)
		}
		for range 60 {
			_ = link.Send(transport.Meta{}, []byte("hello"))
			time.Sleep(time.Second)
		}
		if err := link.Send(transport.Meta{}, nil); !errors.Is(err, transport.ErrPeerUnreachable) {
			t.Errorf("Send: %v", err)
		}
		if n := refused.n.Load(); n != 1 {
			t.Errorf("c has refused %d times, want 1", n)
		}
	}, func(name string, cfg *transport.Config) {
		if name == "c" {
			cfg.Relay, cfg.Metrics = nil, refused
		}
	})
}

// refusingOnce is TCP that refuses its first dial, like a node that is about to listen.
type refusingOnce struct {
	transport.TCP
	done atomic.Bool
}

func (r *refusingOnce) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if !r.done.Swap(true) {
		return nil, errors.New("connection refused")
	}
	return r.TCP.Dial(ctx, addr)
}

// A connection to a node that has just started must not depend on a third node.
func TestNoRelayToANodeThatHasJustStarted(t *testing.T) {
	ca, members := newCA(t, "c1"), book{}
	nodes, rec := map[string]*transport.Endpoint{}, &transporttest.Recorder{}
	for _, name := range []string{"a", "b", "c"} {
		cfg := tlsConfig(name, credentials(t, pair(t, ca, name, time.Hour, "voter"), ca.Roots()), "voter")
		cfg.Relay, cfg.Network = members.relay(name), &refusingOnce{}
		cfg.Network.(*refusingOnce).done.Store(name != "a")
		nodes[name] = mustNew(t, cfg)
		t.Cleanup(func() { _ = nodes[name].Close() })
		members[name] = nodes[name].Self().Addr
	}
	for _, e := range nodes {
		if err := e.Start(rec); err != nil {
			t.Fatal(err)
		}
	}
	_, dial, err := nodes["a"].Stream("raft")
	if err != nil {
		t.Fatal(err)
	}
	ln, _, err := nodes["b"].Stream("raft")
	if err != nil {
		t.Fatal(err)
	}
	out, err := dial(t.Context(), members["b"])
	if err != nil {
		t.Fatal(err)
	}
	in, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = in.Close() }()
	_ = nodes["c"].Close()
	if _, err := out.Write([]byte("hello")); err != nil {
		t.Fatal(err)
	}
	_ = out.Close()
	if got, err := io.ReadAll(in); string(got) != "hello" {
		t.Errorf("read %q, %v", got, err)
	}
}

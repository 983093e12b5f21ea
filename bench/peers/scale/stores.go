// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
)

// byteTime is the time of a byte on a link of 1 Gbit/s.
const byteTime = 8 * time.Nanosecond

// stores is a cluster of metadata stores in virtual time.
type stores struct {
	*meter
	t        *testing.T
	charged  costs
	begun    time.Time
	network  *memory.Network // between the voters
	nodes    []*metastore.Node
	sessions []*metastore.Session

	byName   sync.Map     // name -> *metastore.Node
	lost     atomic.Value // name of the voter that is cut off
	written  sync.Map     // name of a voter -> time.Time at which its snapshot is written
	stripped sync.Map     // index -> string, the entry for light nodes
}

func newStores(t *testing.T, size int, charged costs) *stores {
	c := &stores{meter: newMeter(), t: t, charged: charged, begun: time.Now(), network: memory.New(1)}
	setDelays(c.network)
	for i := range size {
		c.open(i, i > voters)
	}
	for i := range size {
		c.openSession(i)
	}
	return c
}

func (c *stores) open(i int, light bool) *metastore.Node {
	name := nodeName(i)
	cfg := metastore.Config{
		ID: name, Addr: name, Voter: i < voters, Peers: peers{c, name, light},
		Clock: func() int64 { return int64(time.Since(c.begun)) + 1 },
	}
	bootstrap := &metastore.Bootstrap{Cluster: core.ClusterID{1}}
	for v := range voters {
		cfg.Seeds = append(cfg.Seeds, nodeName(v))
		bootstrap.Servers = append(bootstrap.Servers, metastore.Server{ID: nodeName(v), Addr: nodeName(v)})
	}
	if cfg.Voter {
		host := c.network.Host(name)
		listener, err := host.Listen(c.t.Context(), name)
		compare.Must(err)
		cfg.Bootstrap, cfg.Stream = bootstrap, stream{listener, host}
	}
	n, err := metastore.Open(cfg)
	compare.Must(err)
	c.t.Cleanup(func() { _ = n.Close() })
	c.nodes = append(c.nodes, n)
	c.byName.Store(name, n)
	return n
}

func (c *stores) openSession(i int) {
	ctx, cancel := context.WithTimeout(c.t.Context(), 30*time.Second) // ClusterConfig.StartTimeout
	defer cancel()
	compare.Must(c.nodes[i].WaitReady(ctx))
	s, err := c.nodes[i].OpenSession(ctx, core.Info{})
	compare.Must(err)
	c.sessions = append(c.sessions, s)
}

func (c *stores) leader() int {
	return slices.IndexFunc(c.nodes, func(n *metastore.Node) bool { return n.Status().Leading })
}

func (c *stores) cutOff(voter int) {
	c.lost.Store(nodeName(voter))
	for v := range voters {
		c.network.CutBoth(nodeName(voter), nodeName(v))
	}
}

func (c *stores) heal() {
	c.lost.Store("")
	c.network.HealAll()
}

// strip removes claims, releases and the checks of the state's hash from an answer of the feed.
// A light node runs the same code and sends the same requests as any other, but its copy has
// only the members.
func (c *stores) strip(answer []byte) []byte {
	out := binary.AppendUvarint([]byte{statusOK}, (&fields.Reader{Rest: answer[1:]}).Uvarint())
	eachEntry(answer, func(index, term uint64, data []byte) {
		entry, ok := c.stripped.Load(index)
		if !ok {
			cmds, err := core.DecodeEntry(data)
			compare.Must(err)
			cmds = slices.DeleteFunc(cmds, func(cmd core.Command) bool {
				return cmd.Op() == core.OpClaimBatch || cmd.Op() == core.OpReleaseBatch || cmd.Op() == core.OpNoop
			})
			entry, _ = c.stripped.LoadOrStore(index, string(core.EncodeEntry(append(cmds, core.Noop{})...)))
		}
		out = fields.AppendText(binary.AppendUvarint(binary.AppendUvarint(out, index), term), entry.(string))
	})
	return out
}

// stream implements metastore.Stream.
type stream struct {
	net.Listener
	host transport.Network
}

// Dial implements metastore.Stream.
func (s stream) Dial(ctx context.Context, _, addr string) (net.Conn, error) {
	return s.host.Dial(ctx, addr)
}

// peers carries the requests of one node.
type peers struct {
	*stores
	self  string
	light bool
}

// Call implements metastore.Peers.
func (p peers) Call(ctx context.Context, addr string, req []byte) ([]byte, error) {
	silent := func() bool { return p.lost.Load() == addr || p.lost.Load() == p.self }
	n, ok := p.byName.Load(addr)
	if !ok {
		return nil, net.ErrClosed
	}
	if time.Sleep(roundTrip / 2); silent() {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	compare.Check("a light node downloads the directory", p.light && req[0] == opSnapshot, false)
	answer := n.(*metastore.Node).Handle(ctx, metastore.Peer{Node: p.self}, req)
	delay := roundTrip/2 + time.Duration(len(answer))*byteTime
	if startsDownload(req) {
		at, _ := p.written.LoadOrStore(addr, time.Now().Add(p.charged.write))
		delay += max(time.Until(at.(time.Time)), 0)
	}
	if silent() {
		delay = time.Hour
	}
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	p.exchange(p.self, addr, req, answer)
	if p.light && req[0] == opFeed && answer[0] == statusOK {
		answer = p.strip(answer)
	}
	return answer, nil
}

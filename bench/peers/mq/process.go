// SPDX-License-Identifier: MIT

// The processes of the cases mq/spread: a node or a NATS server each. This code also builds in commits
// without partitions.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/rpc"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// role is the first line of a process's input.
type role struct {
	Server         bool // else a node
	Index          int
	Nodes, Servers []int // ports; without Servers, the three voters have one each
	Dir, Shared    string
}

// order is each further line. The process responds with a usage when it is done.
type order struct {
	Wait       bool // for all nodes and the queue
	Partitions int
	Send       int // messages, at spreadRate
}

// usage counts from the start of a process.
type usage struct {
	CPU time.Duration
	// Messages are those that a node has stored or that its readers have delivered. For a server, they are
	// all that it has received and sent, also for replication.
	Messages int64
	// Taken counts the messages that a node's actors have processed.
	Taken int64
}

const (
	spreadRate   = 2000 // messages per second in the cluster
	spreadActors = 1800 // senders, and as many receivers
)

// runProcess follows its input until that ends.
func runProcess() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var r role
	compare.Must(in.Decode(&r))
	start := startNode
	if r.Server {
		start = startServer
	}
	obey := start(&r)
	for o := (order{}); in.Decode(&o) == nil; o = (order{}) {
		u := obey(o)
		u.CPU = processorTime()
		compare.Must(out.Encode(u))
	}
}

func startServer(r *role) func(order) usage {
	name := fmt.Sprint("s", r.Index)
	o := &server.Options{
		ServerName: name, Host: "127.0.0.1", Port: r.Servers[r.Index], NoSigs: true, NoLog: true,
		JetStream: true, SyncAlways: true, StoreDir: filepath.Join(r.Dir, name),
		Cluster: server.ClusterOpts{Name: "bench", Host: "127.0.0.1", Port: r.Servers[r.Index] + 100},
	}
	for _, port := range r.Servers {
		o.Routes = append(o.Routes, &url.URL{Scheme: "nats", Host: fmt.Sprint("127.0.0.1:", port+100)})
	}
	s, err := server.NewServer(o)
	compare.Must(err)
	s.Start()
	return func(order) usage {
		v, err := s.Varz(nil)
		compare.Must(err)
		return usage{Messages: v.InMsgs + v.OutMsgs}
	}
}

// handled is a tally that also counts what the node's readers have delivered.
type handled struct {
	*tally
	delivered atomic.Int64
}

// Taken implements mq.Metrics.
func (h *handled) Taken(n int, _ time.Duration) { h.delivered.Add(int64(n)) }

func startNode(r *role) func(order) usage {
	ctx, log := context.Background(), slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	var list []troupe.Server
	for i, port := range r.Nodes {
		list = append(list, troupe.Server{Name: fmt.Sprint("n", i+1), Addr: fmt.Sprint("127.0.0.1:", port)})
	}
	self := list[r.Index]
	cluster := &troupe.ClusterConfig{Name: "bench", Listen: self.Addr, Dev: true, TTL: 10 * time.Second, LowDisk: -1, Ballast: -1}
	if r.Index < 3 {
		cluster.Voter, cluster.Bootstrap, cluster.DataDir = true, list[:3], filepath.Join(r.Dir, self.Name)
	} else {
		cluster.Join = []string{list[0].Addr, list[1].Addr, list[2].Addr}
	}
	node, err := troupe.New(troupe.Config{Name: self.Name, Logger: log, Cluster: cluster, Late: -1})
	compare.Must(err)
	shared, err := rpc.Dial("tcp", r.Shared)
	compare.Must(err)
	db, err := orm.Open(ctx, splitStore{ormtest.NewMemory(), shared}, orm.Config{Logger: log, Types: documents()})
	compare.Must(err)
	counts := &handled{tally: &tally{}}
	troupe.Provide(node, db)
	troupe.Provide(node, counts.tally)
	cfg := mq.Config{DataDir: filepath.Join(r.Dir, "queue", self.Name), MaxBytes: 64 << 20, Metrics: counts}
	if len(r.Servers) > 0 {
		cfg.Servers, cfg.ServersSync = []string{fmt.Sprint("nats://127.0.0.1:", r.Servers[r.Index])}, true
	}
	queue, err := mq.Join(node, cfg)
	compare.Must(err)
	compare.Must(node.Register(troupe.Virtual[sender]("sender", troupe.PlaceBy(troupe.PlaceLocal)), troupe.Virtual[receiver]("receiver")))
	compare.Must(node.Start(ctx))
	sent := 0
	return func(o order) usage {
		for o.Wait && (len(node.Members()) < len(list) || queue.Wait(ctx) != nil) {
			time.Sleep(50 * time.Millisecond)
		}
		if o.Partitions > 1 {
			compare.Must(any(queue).(interface {
				RaisePartitions(ctx context.Context, count int) error
			}).RaisePartitions(ctx, o.Partitions))
		}
		for i, begin := 0, time.Now(); i < o.Send; i, sent = i+1, sent+1 {
			time.Sleep(time.Until(begin.Add(time.Duration(i*len(list)+r.Index) * time.Second / spreadRate)))
			n := sent*len(list) + r.Index
			compare.Must(senderOf(node, int64(n%spreadActors)).SendSend(watched+1+troupe.ShardOf(int64(n), spreadActors), 1))
		}
		return usage{Messages: counts.stored.Load() + counts.delivered.Load(), Taken: counts.taken.Load()}
	}
}

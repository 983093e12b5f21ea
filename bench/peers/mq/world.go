// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// world is nodes in this process, each with a server of the queue. Their database is in memory,
// so that only the queue's disk is measured.
type world struct {
	nodes  []*troupe.Node
	tally  *tally
	client string // address of one of the servers
}

// start starts a cluster of three nodes.
func start(b *compare.B) *world {
	w := &world{tally: &tally{}}
	dir, err := os.MkdirTemp("", "mqbench")
	compare.Must(err)
	b.Cleanup(func() { _ = os.RemoveAll(dir) })
	store := ormtest.NewMemory()
	ports := freePorts(3)
	w.client = fmt.Sprint("nats://127.0.0.1:", ports[0]+200)
	var list []troupe.Server
	for i, port := range ports {
		list = append(list, troupe.Server{Name: fmt.Sprint("n", i+1), Addr: fmt.Sprint("127.0.0.1:", port)})
	}
	w.nodes = make([]*troupe.Node, len(list))
	queues := make([]*mq.Queue, len(list))
	var starting sync.WaitGroup
	for i, s := range list {
		cluster := &troupe.ClusterConfig{
			Name: "bench", Listen: s.Addr, Dev: true, Voter: true, Bootstrap: list, DataDir: filepath.Join(dir, s.Name), TTL: 10 * time.Second, LowDisk: -1, Ballast: -1,
		}
		log := slog.New(slog.DiscardHandler)
		node, err := troupe.New(troupe.Config{Name: s.Name, Logger: log, Cluster: cluster, Late: -1})
		compare.Must(err)
		db, err := orm.Open(b.Context, store, orm.Config{Logger: log, Types: documents()})
		compare.Must(err)
		troupe.Provide(node, db)
		troupe.Provide(node, w.tally)
		queues[i], err = mq.Join(node, mq.Config{DataDir: filepath.Join(dir, "queue", s.Name), Metrics: w.tally})
		compare.Must(err)
		compare.Must(node.Register(troupe.Virtual[sender]("sender"), troupe.Virtual[receiver]("receiver")))
		w.nodes[i] = node
		b.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			defer cancel()
			_ = errors.Join(node.Stop(ctx), queues[i].Stop(ctx), db.Close(ctx)) // the others may have gone before
		})
		starting.Go(func() { compare.Must(node.Start(b.Context)) })
	}
	starting.Wait()
	for _, q := range queues {
		compare.Must(q.Wait(b.Context))
	}
	return w
}

func documents() []*orm.Type {
	return append(mq.Documents(), orm.Document[senderData]("sender"), orm.Document[receiverData]("receiver"))
}

// freePorts returns ports that are free along with those 100 and 200 above.
func freePorts(count int) (ports []int) {
search:
	for len(ports) < count {
		port := 20_000 + rand.IntN(9000)
		for _, other := range ports {
			if (port-other)%100 == 0 {
				continue search
			}
		}
		for _, p := range []int{port, port + 100, port + 200} {
			l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", p))
			if err != nil {
				continue search
			}
			_ = l.Close()
		}
		ports = append(ports, port)
	}
	return ports
}

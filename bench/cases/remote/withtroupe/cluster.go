// SPDX-License-Identifier: MIT

// Package withtroupe has the workloads as a game would run them: three voters with their logs on disk, mutual TLS,
// default settings, generated references and virtual actors. Only the placement is chosen, so that messages cross
// the network. The shape Virtual has the default placement.
package withtroupe

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/compare"
)

//go:generate go tool troupe gen

// Start is a remote.Contender.
func Start(b *compare.B, n *remote.Node) remote.Run {
	node := startNode(b, n)
	n.Await("all members", func() bool { return len(node.Members()) == remote.Nodes })
	n.Meet("members")
	if n.Self != 0 {
		return nil
	}
	ctx := b.Context
	switch n.Shape {
	case remote.Stream:
		eachReceiver(n, func(id int64) error { return SinkOf(node, id).Open(ctx) })
	case remote.Publish:
		eachReceiver(n, func(id int64) error { return SubscriberOf(node, id).Join(ctx) })
		if n.Global {
			time.Sleep(300 * time.Millisecond) // other nodes learn of a node's first subscriber after a moment
		}
	case remote.PingPong:
		return n.StartSenders(func(id, rounds int64) { compare.Must(PingerOf(node, id).SendStart(rounds)) })
	case remote.Call:
		return n.StartSenders(func(id, rounds int64) { compare.Must(PingerOf(node, id).SendCall(rounds)) })
	case remote.Virtual:
		return n.VisitAll(func(_, id, earlier int64) int64 {
			got, err := PlayerOf(node, id).Visit(ctx, earlier)
			compare.Must(err)
			return got
		})
	}
	return n.StartSenders(func(id, rounds int64) { compare.Must(SenderOf(node, id).SendStart(rounds)) })
}

func startNode(b *compare.B, n *remote.Node) *troupe.Node {
	name := remote.Name(n.Self)
	credentials, err := n.CA().Credentials(name, []string{"voter"}, remote.Validity)
	compare.Must(err)
	cluster := &troupe.ClusterConfig{
		Name: remote.ClusterName, Listen: n.Addr(n.Self), Voter: true, DataDir: filepath.Join(n.Dir, name), Credentials: credentials,
	}
	for i := range remote.Nodes {
		cluster.Bootstrap = append(cluster.Bootstrap, troupe.Server{Name: remote.Name(i), Addr: n.Addr(i)})
	}
	logger := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	node, err := troupe.New(troupe.Config{Name: name, Cluster: cluster, Logger: logger})
	compare.Must(err)
	troupe.Provide(node, n)
	asSender, asReceiver := placeOn(func(int64) int { return 0 }), placeOn(n.NodeOf)
	compare.Must(node.Register(
		troupe.Virtual[Sender]("sender", asSender), troupe.Virtual[Pinger]("pinger", asSender),
		troupe.Virtual[Sink]("sink", asReceiver), troupe.Virtual[Subscriber]("subscriber", asReceiver),
		troupe.Virtual[Ponger]("ponger", asReceiver), troupe.Virtual[Player]("player"),
	))
	compare.Must(node.Start(b.Context))
	b.Cleanup(func() {
		ctx, cancel := context.WithTimeout(b.Context, 100*time.Millisecond)
		defer cancel()
		_ = node.Stop(ctx) // the cluster ends too, so an unfinished handoff does not matter
	})
	return node
}

func placeOn(nodeOf func(id int64) int) troupe.Option {
	return troupe.PlaceBy(func(ref troupe.Ref, hosts []troupe.Host, _ int) int {
		compare.Check("hosts", len(hosts), remote.Nodes)
		name := remote.Name(nodeOf(ref.ID))
		return slices.IndexFunc(hosts, func(h troupe.Host) bool { return h.Node == name })
	})
}

// eachReceiver activates the receivers before the measurement, 250 at a time.
func eachReceiver(n *remote.Node, activate func(id int64) error) {
	const callers = 250
	var wg sync.WaitGroup
	for first := range int64(callers) {
		wg.Go(func() {
			for id := first; id < n.Senders*n.Targets; id += callers {
				compare.Must(activate(id))
			}
		})
	}
	wg.Wait()
}

// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/far"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/proctest"
)

// farKinds are the kinds of the cases cluster/*. Their actors live
// on nodes with the role "far".
func farKinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Virtual[far.Counter]("counter", troupe.Role("far")),
		troupe.Virtual[far.Counter]("here", troupe.PlaceBy(troupe.PlaceLocal)),
	}
}

// startClusterNode starts a node of the benchmarks' cluster. It is a voter if
// there is a list of them.
func startClusterNode(name, addr string, cfg troupe.ClusterConfig) (*troupe.Node, error) {
	cfg.Name, cfg.Listen, cfg.Dev = "bench", addr, true
	cfg.Voter = len(cfg.Bootstrap) > 0
	node, err := troupe.New(troupe.Config{Name: name, Logger: slog.New(slog.DiscardHandler), Cluster: &cfg})
	if err != nil {
		return nil, err
	}
	if err := node.Register(farKinds()...); err != nil {
		return nil, err
	}
	if err := node.Start(context.Background()); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	return node, nil
}

// freeAddresses returns addresses on loopback that stay free until a node listens on them.
func freeAddresses(count int) []string {
	first, err := proctest.FreePorts(count)
	compare.Must(err)
	addresses := make([]string, count)
	for i := range addresses {
		addresses[i] = proctest.Addr(first + i)
	}
	return addresses
}

// stopNode stops a node whose cluster may be gone.
func stopNode(node *troupe.Node, within time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_ = node.Stop(ctx)
}

// servers parses the voters of a cluster: "name=addr,name=addr".
func servers(text string) (out []troupe.Server) {
	for _, one := range strings.Split(text, ",") {
		name, addr, _ := strings.Cut(one, "=")
		out = append(out, troupe.Server{Name: name, Addr: addr})
	}
	return out
}

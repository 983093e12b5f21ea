// SPDX-License-Identifier: MIT

package prom

import (
	"context"
	"errors"
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/troupe-go/troupe/server"
)

var errMetricsSet = errors.New("Config.Node.Metrics or Config.DB.Metrics is already set; remove it, or this part")

// Part returns the server part "metrics", which serves /metrics on the admin address. It exports
// the node, the database, the parts "gate", "queue", "jobs", "leaderboard", "matchmaking" and "room",
// the Go runtime, the process, and the game's own collectors. The part shares its *prometheus.Registry; see server.Shared.
func Part(o Options, own ...prometheus.Collector) server.Part {
	registry, node := prometheus.NewRegistry(), New(o)
	register := func(all ...prometheus.Collector) (err error) {
		for _, c := range all {
			err = errors.Join(err, registry.Register(c))
		}
		return err
	}
	return server.Part{
		Name: "metrics",
		Configure: func(_ context.Context, s *server.Server) error {
			cfg := s.Config()
			if cfg.Node.Metrics != nil || cfg.DB.Metrics != nil {
				return errMetricsSet
			}
			documents := NewDocuments(o)
			cfg.Node.Metrics, cfg.DB.Metrics = node, documents
			all := []prometheus.Collector{
				node, documents, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
			}
			for name, metrics := range map[string]prometheus.Collector{"gate": NewGate(o), "queue": NewQueue(o)} {
				if slices.ContainsFunc(cfg.Parts, func(p server.Part) bool { return p.Name == name }) {
					s.Share(metrics)
					all = append(all, metrics)
				}
			}
			s.Share(registry)
			return register(append(all, own...)...)
		},
		Setup: func(_ context.Context, s *server.Server) error {
			s.HandleAdmin("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
			if s.AdminURL() != "" {
				s.Announce("Metrics", s.AdminURL()+"/metrics")
			}
			// A counter must be 0 before its first event, or increase() misses that event.
			for _, kind := range s.Node().Kinds() {
				node.of(kind.Name)
			}
			all := []prometheus.Collector{Active(s.Node()), Health(s.Node()), Transactions(s.Node())}
			if cfg := s.TLS(); cfg != nil {
				all = append(all, clientCertificate(s.Node(), cfg))
			}
			if s.DB() != nil {
				all = append(all, Unsaved(s.DB(), o))
			}
			if source, ok := server.Shared[boardSource](s); ok {
				all = append(all, newBoards(s.Node(), source))
			}
			if source, ok := server.Shared[matchSource](s); ok {
				all = append(all, newMatches(s.Node(), source))
			}
			if source, ok := server.Shared[roomSource](s); ok {
				all = append(all, newRooms(s.Node(), source))
			}
			if source, ok := server.Shared[JobSource](s); ok {
				all = append(all, Jobs(s.Node(), source))
			}
			return register(all...)
		},
	}
}

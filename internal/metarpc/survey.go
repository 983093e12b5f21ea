// SPDX-License-Identifier: MIT

package metarpc

import (
	"context"
	"log/slog"

	"github.com/troupe-go/troupe/internal/metastore"
	"github.com/troupe-go/troupe/transport"
)

// Survey is metastore.Survey for a process that runs no node. It only dials, as cfg.Self.
func Survey(ctx context.Context, cfg transport.Config, addrs []string) (reports []metastore.Report, err error) {
	cfg.Listen, cfg.Self.Incarnation, cfg.Services = "", 1, map[string][]string{"meta": nil}
	ep, err := transport.New(cfg)
	if err != nil {
		return nil, err
	}
	defer ep.Close() // it has only streams, which the RPC closes
	ln, dial, err := ep.Stream("meta")
	if err != nil {
		return nil, err
	}
	rpc := New(ln, dial, slog.New(slog.DiscardHandler))
	defer rpc.Close()
	return metastore.Survey(ctx, rpc, cfg.Self.NodeID, addrs), nil
}

// SPDX-License-Identifier: MIT

package metarpc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/troupe-go/troupe/internal/cluster/metastore"
	"github.com/troupe-go/troupe/transport"
)

// Survey is metastore.Survey for a process that runs no node. It only dials, as cfg.Self.
//
// unknown has an error for each address that gave no report although a node may run there: the
// connection was accepted, or cfg does not allow dialing the address.
func Survey(ctx context.Context, cfg transport.Config, addrs []string) (reports []metastore.Report, unknown []error, err error) {
	cfg.Listen, cfg.Self.Incarnation, cfg.Services = "", 1, map[string][]string{"meta": nil}
	ep, err := transport.New(cfg)
	if err != nil {
		return nil, nil, err
	}
	defer ep.Close() // it has only streams, which the RPC closes
	ln, dial, err := ep.Stream("meta")
	if err != nil {
		return nil, nil, err
	}
	rpc := New(ln, dial, slog.New(slog.DiscardHandler))
	defer rpc.Close()
	reports, failed := metastore.Survey(ctx, rpc, cfg.Self.NodeID, addrs)
	for _, addr := range slices.Sorted(maps.Keys(failed)) {
		err := failed[addr]
		if conn, ok := errors.AsType[*transport.ConnError](err); ok {
			err = conn.Err
		}
		if !errors.Is(err, transport.ErrPeerUnreachable) {
			unknown = append(unknown, fmt.Errorf("%s: %w", addr, err))
		}
	}
	return reports, unknown, nil
}

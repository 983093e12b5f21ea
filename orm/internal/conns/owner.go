// SPDX-License-Identifier: MIT

// Package conns keeps a store within the connection limit of its database server, and keeps a connection
// free for the heartbeats of a node.
//
// An orm.DB and its store communicate through the contexts of requests, which also pass a wrapper of the store.
package conns

import (
	"context"
	"log/slog"
	"sync"
)

// Owner is the orm.DB that uses a store. Any goroutine may call its methods.
type Owner struct {
	Log *slog.Logger
	// Stalled is called when the store has given up connections whose requests got no response. It must not block.
	Stalled func()

	mu     sync.Mutex
	limits []*Limit
}

type (
	ownerKey    struct{}
	reservedKey struct{}
	probeKey    struct{}
)

// Introduce returns a context that makes the Owner known to the store that receives it.
func (o *Owner) Introduce(ctx context.Context) context.Context {
	return context.WithValue(ctx, ownerKey{}, o)
}

// Log returns the logger of the Owner that ctx introduces, or the default logger.
func Log(ctx context.Context) *slog.Logger {
	if owner, ok := ctx.Value(ownerKey{}).(*Owner); ok {
		return owner.Log
	}
	return slog.Default()
}

// Reserve is Introduce for a request that must not wait for loads and saves. Only a node's heartbeats, probes and
// reference time may use it.
func (o *Owner) Reserve(ctx context.Context) context.Context {
	return context.WithValue(o.Introduce(ctx), reservedKey{}, true)
}

// IsReserved reports whether a request has a context of Owner.Reserve.
func IsReserved(ctx context.Context) bool { return ctx.Value(reservedKey{}) != nil }

// AsProbe marks a reserved Save whose groups each have one update of a row that does not exist. The store must run
// its statements, but need not find out that they are fenced.
func AsProbe(ctx context.Context) context.Context { return context.WithValue(ctx, probeKey{}, true) }

// IsProbe reports whether a request has a context of AsProbe.
func IsProbe(ctx context.Context) bool { return ctx.Value(probeKey{}) != nil }

// CloseIdle closes the store's unused connections, except the reserved one. A later request opens a new connection.
func (o *Owner) CloseIdle() {
	for _, l := range o.allLimits() {
		l.closeIdle()
	}
}

// Preconnect makes the store open the first connections for loads, fences and saves in the background. It does nothing
// unless the server is known to have the whole headroom, because a predecessor must still be able to save.
func (o *Owner) Preconnect() {
	for _, l := range o.allLimits() {
		select {
		case l.wantsConns <- struct{}{}:
		default:
		}
	}
}

func (o *Owner) allLimits() []*Limit {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.limits
}

func (o *Owner) add(l *Limit) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.limits = append(o.limits, l)
}

// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/modelservers"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

// A world is the servers of a game with their ledger.
type world struct {
	modelservers.Servers
	t      *testing.T
	store  keptStore
	ledger *ledger
	// background has the goroutines that end by themselves.
	background sync.WaitGroup
}

// startWorld starts a standalone server, or a cluster of more than one node.
func startWorld(t *testing.T, nodes int, seed uint64) *world {
	return startGame(t, nodes, seed, assembly)
}

// startGame is startWorld with another assembly.
func startGame(t *testing.T, nodes int, seed uint64, assemble func(*ledger) server.Config) *world {
	w := &world{t: t, ledger: newLedger(), store: keptStore{Memory: ormtest.NewMemory(), down: new(atomic.Bool)}}
	w.Servers = modelservers.Start(t, modelservers.Config{
		Nodes: nodes, Seed: seed, Store: w.store, Server: func() server.Config { return assemble(w.ledger) },
	})
	t.Cleanup(w.background.Wait)
	return w
}

// call calls a method through the first running node from via on.
func (w *world) call(via int, to troupe.Ref, method string, reply any, args ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for i := range w.Size() {
		if n := w.Node((via + i) % w.Size()); n != nil {
			return n.Call(ctx, to, method, reply, args...)
		}
	}
	return errors.New("no node is running")
}

// move hands an actor over to a node.
func (w *world) move(actor troupe.Ref, to int) error {
	var from string
	if err := w.call(to, actor, "Where", &from); err != nil {
		return err
	}
	w.ledger.record(actor, fmt.Sprintf("move from %s to %s", from, nameOf(to)), nil)
	for i := range w.Size() {
		if n := w.Node(i); n != nil && n.Name() == from && i != to {
			return n.Inspect().Move(context.Background(), actor, nameOf(to))
		}
	}
	return nil
}

// deploy restarts a node gracefully.
func (w *world) deploy(node int, downtime time.Duration) {
	w.ledger.record(troupe.Ref{}, fmt.Sprint("stop of ", nameOf(node)), nil)
	w.Stop(node)
	w.restartAfter(node, downtime)
}

func (w *world) crash(node int, downtime time.Duration) {
	w.ledger.noteCrash(node)
	w.Crash(node)
	w.restartAfter(node, downtime)
}

func (w *world) restartAfter(node int, downtime time.Duration) {
	time.Sleep(downtime)
	w.Restart(node)
	w.ledger.record(troupe.Ref{}, nameOf(node)+" is running", nil)
}

// settle waits until the clients have reconnected and the losses are reported, and checks the guarantees.
func (w *world) settle() {
	w.t.Helper()
	w.background.Wait()
	time.Sleep(20 * time.Second)
	require.NoError(w.t, w.ledger.check())
}

func nameOf(node int) string { return modelservers.Name(node) }

// keptStore outlives the servers that close it.
type keptStore struct {
	*ormtest.Memory
	down *atomic.Bool // saves fail
}

func (keptStore) Close() error { return nil }

func (s keptStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	if s.down.Load() {
		return nil, errors.New("connection refused")
	}
	return s.Memory.Save(ctx, groups)
}

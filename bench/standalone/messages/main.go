// SPDX-License-Identifier: MIT

// Messages sends durable messages on a standalone server or a cluster with PostgreSQL, and prints their cost as a line
// of JSON. It is the program of the benchmark cases standalone/message/*. The cases also build it with
// the library of a baseline commit.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/standalone"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

var (
	nodes    = flag.Int("nodes", 1, "servers in this process; more than one form a cluster")
	senders  = flag.Int("senders", 256, "actors that send at the same time, each to a receiver of its own")
	messages = flag.Int("messages", 20_000, "messages of all senders; rounded up to a multiple of -senders")
	pause    = flag.Duration("pause", 0, "time between two saves of a sender")
	batch    = flag.Int("batch", 1, "messages that a sender saves together")
	backlog  = flag.Int("backlog", 0, "messages that wait for failing receivers during the measurement")
	stuck    = flag.Int("stuck", 1000, "receivers of the backlog")
)

const waitLimit = 20 * time.Minute

// result describes the measured messages. A latency ends when the receiver's handler runs, one commit before it is saved. Elapsed
// ends when the database has the effects of all messages.
type result struct {
	Messages             int
	Elapsed, Median, P99 time.Duration
	// HeapBytes is the live heap before these messages.
	HeapBytes uint64
}

func main() {
	flag.Parse()
	ctx := context.Background()
	err := standalone.WithPostgres(ctx, func(database string) error { return run(ctx, database) })
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, database string) (err error) {
	if min(*nodes, *senders, *messages, *batch, *stuck) < 1 {
		return errors.New("-nodes, -senders, -messages, -batch and -stuck must be positive")
	}
	dir, err := os.MkdirTemp("", "messages")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	l := new(load)
	defer func() { err = errors.Join(err, l.eachServer(func(s *server.Server) error { return s.Stop(ctx) })) }()
	peers := clusterPeers()
	for i := range *nodes {
		s, err := server.New(ctx, config(filepath.Join(dir, strconv.Itoa(i)), database, peers, i))
		if err != nil {
			return err
		}
		troupe.Provide(s.Node(), l)
		l.servers = append(l.servers, s)
	}
	err = l.eachServer(func(s *server.Server) error { return s.Start(ctx) })
	if err != nil {
		return err
	}

	_, err = l.round(ctx, 1) // activates the actors and starts the queue
	if err != nil {
		return err
	}
	err = l.sendBacklog(ctx)
	if err != nil {
		return err
	}
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	r, err := l.round(ctx, (*messages+*senders-1) / *senders)
	if err != nil {
		return err
	}
	r.HeapBytes = memory.HeapAlloc
	return json.NewEncoder(os.Stdout).Encode(r)
}

// clusterPeers returns nil for a standalone server. Each node has its own loopback address, so that the ports are free.
func clusterPeers() (peers []troupe.Server) {
	for i := 0; i < *nodes && *nodes > 1; i++ {
		peers = append(peers, troupe.Server{Name: fmt.Sprint("node-", i), Addr: fmt.Sprintf("127.0.77.%d:21000", i+1)})
	}
	return peers
}

func config(dir, database string, peers []troupe.Server, node int) server.Config {
	cfg := server.Config{
		HTTP: server.Off, AdminHTTP: server.Off, PlainText: true, DataDir: dir, Database: database, Peers: peers,
		Kinds:     []troupe.Kind{troupe.Virtual[mailbox](kind), troupe.Virtual[mailbox](stuckKind)},
		Documents: []*orm.Type{orm.Document[mailboxData](kind)},
		Parts:     []server.Part{postgres.Part(postgres.Options{}), mq.Part(mq.Config{})},
		// The senders saturate the node, which must not shed their calls.
		Node: troupe.Config{Late: -1, Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))},
	}
	if peers != nil {
		cfg.Node.Name = peers[node].Name
	}
	return cfg
}

type load struct {
	servers []*server.Server
	sent    int64 // in all rounds

	mu        sync.Mutex
	latencies []time.Duration // of this round
}

// eachServer calls f for all servers at the same time.
func (l *load) eachServer(f func(*server.Server) error) error {
	errs := make([]error, len(l.servers))
	var all sync.WaitGroup
	for i, s := range l.servers {
		all.Go(func() { errs[i] = f(s) })
	}
	all.Wait()
	return errors.Join(errs...)
}

func (l *load) record(latency time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.latencies = append(l.latencies, latency)
}

func (l *load) handled() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.latencies)
}

// round lets each sender send a number of messages, and waits until their effects are stored.
func (l *load) round(ctx context.Context, each int) (r result, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	r.Messages = each * *senders
	l.sent += int64(r.Messages)
	began := time.Now()
	err = eachSender(func(sender int) error {
		time.Sleep(*pause * time.Duration(sender) / time.Duration(*senders)) // spreads the senders over the pause
		return l.send(ctx, sender, each, *batch, *pause, func(int) troupe.Ref { return troupe.ID(kind, int64(1+*senders+sender)) })
	})
	if err != nil {
		return r, err
	}
	err = l.awaitStored(ctx, r.Messages)
	if err != nil {
		return r, err
	}
	r.Elapsed = time.Since(began)

	l.mu.Lock()
	defer l.mu.Unlock()
	slices.Sort(l.latencies)
	r.Median, r.P99 = l.latencies[len(l.latencies)/2], l.latencies[len(l.latencies)*99/100]
	l.latencies = nil
	return r, nil
}

func eachSender(f func(sender int) error) error {
	errs := make([]error, *senders)
	var all sync.WaitGroup
	for i := range *senders {
		all.Go(func() { errs[i] = f(i) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// sendBacklog sends the messages that stay in the queue, and lets the queue park them.
func (l *load) sendBacklog(ctx context.Context) error {
	if *backlog == 0 {
		return nil
	}
	defer time.Sleep(10 * time.Second)
	each := *backlog / *senders
	return eachSender(func(sender int) error {
		return l.send(ctx, sender, each, orm.MaxLetters/4, 0, func(i int) troupe.Ref {
			return troupe.ID(stuckKind, int64((sender*each+i)%*stuck))
		})
	})
}

// send lets one sender send count messages. receiver gets the number of a message.
func (l *load) send(ctx context.Context, sender, count, perSave int, pause time.Duration, receiver func(int) troupe.Ref) error {
	from := troupe.HandleOf(l.servers[sender%len(l.servers)].Node(), troupe.ID(kind, int64(1+sender)))
	for done := 0; done < count; {
		var args sendArgs
		for i := range min(perSave, count-done) {
			args.To = append(args.To, receiver(done+i))
		}
		sent, err := troupe.Invoke(ctx, from, send, args)
		if err != nil {
			return err
		}
		if done += sent; sent < len(args.To) {
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(pause)
	}
	return nil
}

func (l *load) awaitStored(ctx context.Context, count int) error {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		if l.handled() < count {
			continue
		}
		page, err := orm.Find[mailboxData](ctx, l.servers[0].DB(), orm.Limit(2**senders))
		if err != nil {
			return err
		}
		var received int64
		for _, found := range page.Items {
			received += found.Data.Received
		}
		if received > l.sent {
			return fmt.Errorf("%d messages have taken effect, but only %d were sent", received, l.sent)
		}
		if received == l.sent {
			return nil
		}
	}
	return fmt.Errorf("%d of %d messages were handled: %w", l.handled(), count, ctx.Err())
}

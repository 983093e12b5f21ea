// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/transport"
	"github.com/troupe-go/troupe/transport/memory"
	"github.com/troupe-go/troupe/troupetest"
)

// loadRun is one run of the load model.
type loadRun struct {
	*cluster
	*Load
	ledger    *ledger
	queue     *troupetest.Queue
	listeners []troupe.Ref // one on each of the first nodes that is not drained

	isPeak atomic.Bool
	isBusy atomic.Bool // the sources of work and the ticks run
}

func newLoadRun(t testing.TB, c *cluster, load *Load) *loadRun {
	c.load = &loadRun{cluster: c, Load: load, ledger: newLedger(c.hist, load), queue: troupetest.NewQueue(t)}
	c.typ = orm.Document[account]("account")
	c.db.onWrite, c.db.tables = c.load.ledger.saved, ormtest.NewMemory()
	return c.load
}

// configure gives a node the limits of the seed, and lets the ledger see what the node reports and receives.
func (l *loadRun) configure(cfg *troupe.Config) {
	name, onNetwork := cfg.Name, cfg.Cluster.Transport
	cfg.MaxMessageBytes = l.MaxMessageBytes
	cfg.Logger = slog.New(warningHandler{cfg.Logger.Handler(), l.ledger, name})
	cfg.DeadLetter = func(letter troupe.DeadLetter) { l.ledger.deadLetter(name, letter) }
	cfg.Cluster.MaxHeldBytes = l.MaxHeldBytes
	cfg.Cluster.Transport = func(tc transport.Config) transport.Config {
		tc = onNetwork(tc)
		tc.QueueBytes, tc.QueueFrames, tc.Intercept = l.QueueBytes, l.QueueFrames, l.ledger
		if l.Batches {
			tc.Intercept = nil
		}
		return tc
	}
}

func (l *loadRun) register(n *troupe.Node) error {
	troupe.Provide(n, l)
	l.queue.Join(n)
	count, bytes := troupe.MailboxLimit(l.MailboxLimit), troupe.MailboxBytes(l.MailboxBytes)
	return n.Register(
		troupe.Virtual[sender]("sender"),
		troupe.Virtual[receiver]("player", count, bytes),
		troupe.Virtual[receiver]("stream", count, bytes, troupe.OnFull(troupe.Wait)),
		troupe.Stub[receiver]("zone", count, bytes, troupe.Shards(receiversEach)),
		troupe.Local[listener]("listener"))
}

func receivers() (refs []troupe.Ref) {
	for _, kind := range receiverKinds {
		for id := range int64(receiversEach) {
			refs = append(refs, troupe.ID(kind, id))
		}
	}
	return refs
}

// run runs and checks a plan.
func (l *loadRun) run(ctx context.Context, p Plan) error {
	l.hist.note("load %+v", *l.Load)
	if err := l.start(ctx, nodes-1); err != nil {
		return err
	}
	if err := l.populate(ctx, p); err != nil {
		return err
	}
	for from := range nodes {
		for to := range nodes {
			l.net.Set(nodeName(from), nodeName(to), memory.Faults{Delay: time.Millisecond, Jitter: time.Millisecond, Bandwidth: l.Bandwidth[from][to]})
		}
	}
	l.play(ctx, p)
	l.settle(ctx)
	if l.stopErr != nil {
		l.hist.violated("I22: a graceful stop failed: %v", l.stopErr)
	}
	l.ledger.check()
	return nil
}

// populate activates all actors, and waits for their subscriptions.
func (l *loadRun) populate(ctx context.Context, p Plan) error {
	for i := range nodes - 1 {
		if slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == "stop" && f.Node == i }) {
			continue
		}
		ref, err := troupe.Spawn(l.node(i), "listener", func(*listener) {})
		if err != nil {
			return err
		}
		l.listeners = append(l.listeners, ref)
	}
	for _, ref := range receivers() {
		if _, err := receiverAt(l.node(0), ref).Applied(ctx); err != nil {
			return err
		}
	}
	sleep.For(ctx, time.Second)
	for id := range int64(senders) {
		count, err := senderAt(l.node(0), troupe.ID("sender", id)).Audience(ctx)
		if err != nil {
			return err
		}
		if want := len(l.subscribers(id)); int(count) != want {
			return fmt.Errorf("sender/%d has %d subscribers, want %d", id, count, want)
		}
	}
	return nil
}

// play runs the work and the faults.
func (l *loadRun) play(ctx context.Context, p Plan) {
	work, stop := context.WithCancel(ctx)
	var sources, faults sync.WaitGroup
	l.isPeak.Store(true)
	l.isBusy.Store(true)
	for id := range senders {
		sources.Go(func() { l.drive(work, id, func(seed uint64) int64 { return l.callSender(int64(id), seed) }) })
	}
	for i := range nodes {
		sources.Go(func() {
			l.drive(work, senders+i, func(seed uint64) int64 {
				if n := l.node(i); n != nil {
					return l.clientBurst(n, seed, &sources)
				}
				return 0
			})
		})
	}
	for _, f := range p.Faults {
		faults.Go(func() {
			sleep.For(ctx, f.At)
			if f.Kind == "crash" {
				faults.Go(func() { l.watchClaims(ctx, f.Node) })
			}
			l.inject(ctx, f)
		})
	}
	sleep.For(ctx, peakTime)
	l.isPeak.Store(false)
	faults.Wait()
	sleep.For(ctx, time.Second)
	l.isBusy.Store(false)
	stop()
	sources.Wait()
	l.hist.note("the work has ended")
}

// watchClaims tells the ledger of the actors that move to a crashed node before its lease has expired.
func (l *loadRun) watchClaims(ctx context.Context, crashed int) {
	for end := time.Now().Add(failoverTime); time.Now().Before(end) && sleep.For(ctx, tickPeriod/5) && l.node(crashed) == nil; {
		for i := range voters {
			if n := l.node(i); n != nil {
				l.ledger.noteOwned(n)
			}
		}
	}
}

// settle waits until the ledger can account for all work, or until no call can be waiting any more.
func (l *loadRun) settle(ctx context.Context) {
	for limit := time.Now().Add(l.patience() + liveBound); time.Now().Before(limit); {
		sleep.For(ctx, 2*flushEvery)
		if l.ledger.isSettled() && l.readApplied(ctx, limit) {
			return
		}
	}
	l.readApplied(ctx, time.Now().Add(liveBound))
}

// readApplied gives the ledger the transactions and durable messages that have taken effect. It reports
// whether no durable message is missing.
func (l *loadRun) readApplied(ctx context.Context, limit time.Time) bool {
	applied := make(map[troupe.Ref][]int64)
	for _, ref := range receivers() {
		var numbers []int64
		l.cluster.ask(ctx, limit.Add(liveBound), ref, "Applied", &numbers)
		applied[ref] = numbers
	}
	return l.ledger.setApplied(applied)
}

// warningHandler copies the warnings of a node into the ledger.
type warningHandler struct {
	slog.Handler
	ledger *ledger
	node   string
}

func (h warningHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn || h.Handler.Enabled(ctx, level)
}

func (h warningHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.Handler = h.Handler.WithAttrs(attrs)
	return h
}

func (h warningHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		h.ledger.warned(h.node, r)
	}
	return h.Handler.Handle(ctx, r)
}

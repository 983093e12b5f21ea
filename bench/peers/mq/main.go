// SPDX-License-Identifier: MIT

// Mq measures durable messages for the comparison. It is a program of its own because of the
// NATS server.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe/bench/compare"
)

func main() {
	child := flag.String("child", "", "CASE,CONTENDER")
	n := flag.Int("n", 0, "operations per run")
	runs := flag.Int("runs", 0, "runs; 0: as many as fit")
	profile := flag.String("profile", "", "write a profile of the processor to this file")
	process := flag.Bool("process", false, "run a node or a server of the cases mq/spread")
	flag.Parse()
	if *process {
		runProcess()
		return
	}
	if *profile != "" {
		f, err := os.Create(*profile)
		compare.Must(err)
		compare.Must(pprof.StartCPUProfile(f))
		defer pprof.StopCPUProfile()
	}
	name, who, _ := strings.Cut(*child, ",")
	if err := compare.RunChild(os.Stdout, all(), name, who, *n, *runs); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// all lists the cases of bench/cases/mq.go with their work.
func all() []compare.Case {
	return []compare.Case{
		{Name: "mq/send", Contenders: []compare.Contender{{Name: compare.Ours, New: durable(true)}, {Name: "event", New: durable(false)}, {Name: "publish", New: publish}}},
		{Name: "mq/others", Contenders: []compare.Contender{
			{Name: compare.Ours, New: beside("")},
			{Name: "failing", New: beside("failing")},
			{Name: "dead", New: beside("dead")},
			{Name: "hub", New: beside("hub")},
			{Name: "spread", New: beside("spread")},
		}},
		{Name: "mq/idle", Contenders: []compare.Contender{{Name: compare.Ours, New: idle(true)}, {Name: "without", New: idle(false)}}},
		spreadCase("mq/spread/separate", true),
		spreadCase("mq/spread/embedded", false),
	}
}

// senders is how many send at the same time, each a letter after the other.
const senders = 256

// tally is what the queue has stored, which it hears as an mq.Metrics, and what receivers have
// taken in.
type tally struct {
	stored, taken atomic.Int64
	mu            sync.Mutex
	took          []time.Duration // of the receivers up to watched
}

// watched are the receivers whose delays are noted; hub is another one.
const (
	watched = 16
	hub     = 1000
)

func (t *tally) add(id int64, took time.Duration) {
	if id <= watched {
		t.mu.Lock()
		t.took = append(t.took, took)
		t.mu.Unlock()
	}
	t.taken.Add(1)
}

// Sent implements mq.Metrics.
func (t *tally) Sent(n int, _ time.Duration) { t.stored.Add(int64(n)) }

// Taken implements mq.Metrics.
func (t *tally) Taken(int, time.Duration) {}

// GivenUp implements mq.Metrics.
func (t *tally) GivenUp() {}

// State implements mq.Metrics.
func (t *tally) State(int, time.Duration, int, uint64) {}

// await waits until there are so many letters.
func await(have *atomic.Int64, want int64) {
	for begin := time.Now(); have.Load() < want; time.Sleep(100 * time.Microsecond) {
		if time.Since(begin) > 30*time.Second {
			panic(fmt.Sprintf("letters: got %d, want %d", have.Load(), want))
		}
	}
}

// durable sends letters to other actors, until the servers have them, as publish does. Meanwhile
// they are taken in; all_us is the time for each until all are. Without taken, they are events, and
// nobody has work with them.
func durable(taken bool) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		w := start(b, 3)
		sent := int64(0)
		return func(n int) {
			begin := time.Now()
			var wg sync.WaitGroup
			for s := range int64(senders) {
				to := s + 1
				if !taken {
					to = 0
				}
				wg.Go(func() { w.send(b.Context, s+1, to, share(n, int(s))) })
			}
			wg.Wait()
			sent += int64(n)
			await(&w.tally.stored, sent)
			b.Elapsed(time.Since(begin))
			if taken {
				await(&w.tally.taken, sent)
				b.Report("all_us", 1e6*time.Since(begin).Seconds()/float64(n))
			}
		}
	}
}

// share is how many of n operations a sender has.
func share(n, sender int) int { return (n + senders - 1 - sender) / senders }

// send sends letters as fast as there is room in the sender's outbox.
func (w *world) send(ctx context.Context, from, to int64, letters int) {
	for letters > 0 {
		sent, err := senderOf(w.nodes[int(from)%len(w.nodes)], from).Send(ctx, to, letters)
		compare.Must(err)
		if letters -= sent; letters > 0 {
			time.Sleep(time.Millisecond)
		}
	}
}

// publish publishes as much to the same servers and waits for each answer, without actors.
func publish(b *compare.B) func(n int) {
	w := start(b, 3)
	nc, err := nats.Connect(w.client)
	compare.Must(err)
	b.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	compare.Must(err)
	return func(n int) {
		var wg sync.WaitGroup
		for s := range senders {
			wg.Go(func() {
				for range share(n, s) {
					// What a letter of durable has, as an event that nobody takes in.
					_, err := js.PublishMsg(b.Context, &nats.Msg{Subject: fmt.Sprintf("game.plain.%d.x", s), Data: make([]byte, 10)})
					compare.Must(err)
				}
			})
		}
		wg.Wait()
	}
}

// beside measures the median time from sending to taking in of letters that have nothing to
// do with the trouble.
func beside(trouble string) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		w := start(b, 3)
		ctx, cancel := context.WithCancel(b.Context)
		var others sync.WaitGroup
		b.Cleanup(func() {
			cancel()
			others.Wait()
		})
		switch trouble {
		case "failing", "dead":
			for s := range int64(10) {
				compare.Must(senderOf(w.nodes[0], 2000+s).SendTo(ctx, trouble))
			}
		case "hub", "spread":
			const many = 10_000
			others.Go(func() {
				for i := int64(0); ctx.Err() == nil; i = (i + 1) % many {
					to := int64(hub)
					if trouble == "spread" {
						to += i
					}
					_, _ = senderOf(w.nodes[0], 10_000+i).Send(ctx, to, 1) // it may end in the middle
					time.Sleep(2 * time.Millisecond)
				}
			})
		}
		return func(n int) {
			w.tally.mu.Lock()
			w.tally.took = nil
			w.tally.mu.Unlock()
			var wg sync.WaitGroup
			for s := range int64(watched) {
				wg.Go(func() {
					for i := int(s); i < n; i += watched {
						w.send(b.Context, s+1, s+1, 1)
						time.Sleep(100 * time.Millisecond)
					}
				})
			}
			wg.Wait()
			var took []time.Duration
			for len(took) < n {
				time.Sleep(time.Millisecond)
				w.tally.mu.Lock()
				took = slices.Clone(w.tally.took)
				w.tally.mu.Unlock()
			}
			slices.Sort(took)
			b.Report("p99_us", 1e6*compare.Quantile(took, 0.99))
			b.Elapsed(took[len(took)/2] * time.Duration(n))
		}
	}
}

// idle measures a node that does nothing, with a queue and without.
func idle(queue bool) func(b *compare.B) func(n int) {
	return func(b *compare.B) func(n int) {
		nodes := 1
		if !queue {
			nodes = 0
		}
		start(b, nodes)
		return func(int) {
			const time0 = 5 * time.Second
			before := processorTime()
			time.Sleep(time0)
			b.Report("core_percent", 100*(processorTime()-before).Seconds()/time0.Seconds())
			runtime.GC()
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			b.Report("heap_mb", float64(m.HeapAlloc)/(1<<20))
			b.Report("system_mb", float64(m.Sys-m.HeapReleased)/(1<<20))
		}
	}
}

func processorTime() time.Duration {
	var u syscall.Rusage
	compare.Must(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// SPDX-License-Identifier: MIT

// Mq measures durable messages for the comparison. It is a program of its own because of the
// NATS server.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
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
	flag.Parse()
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
		{Name: "mq/send", Contenders: []compare.Contender{{Name: compare.Ours, New: durable}, {Name: "publish", New: publish}}},
	}
}

// senders is how many send at the same time, each a letter after the other.
const senders = 256

// tally is what the queue has stored, which it hears as an mq.Metrics, and what receivers have
// taken in.
type tally struct{ stored, taken atomic.Int64 }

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

// durable sends messages to other actors until the servers have them, as publish does. The receivers
// process them meanwhile; all_us is the time per message until all are processed.
func durable(b *compare.B) func(n int) {
	w := start(b)
	sent := int64(0)
	return func(n int) {
		begin := time.Now()
		var wg sync.WaitGroup
		for s := range int64(senders) {
			wg.Go(func() { w.send(b.Context, s+1, s+1, share(n, int(s))) })
		}
		wg.Wait()
		sent += int64(n)
		await(&w.tally.stored, sent)
		b.Elapsed(time.Since(begin))
		await(&w.tally.taken, sent)
		b.Report("all_us", 1e6*time.Since(begin).Seconds()/float64(n))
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
	w := start(b)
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

// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// settleFor is how long after the last fault everything must answer;
// verifyFor bounds the reading of all entities that there ever were.
const (
	settleFor = 20 * time.Second
	verifyFor = 3 * time.Minute
)

// placed is a server's answer.
type placed struct {
	Position   int     `json:"position"`
	Generation uint64  `json:"generation"`
	Epoch      uint64  `json:"epoch"`
	Node       string  `json:"node"`
	Ops        []int64 `json:"ops"`
}

// operation is an append or a read, with all its tries. End is 0 while its
// outcome is unknown.
type operation struct {
	Entity     int64
	Client     int
	Read       bool
	ID         int64
	Start, End time.Duration
	Failed     int // tries without an answer
	placed
}

// workload is the clients, and what they saw.
type workload struct {
	c     *cluster
	o     options
	seed  uint64
	begin int64 // uptime

	next     atomic.Int64 // entities that were made up
	answered atomic.Int64 // operations of all kinds
	failed   atomic.Int64 // tries without an answer
	unknown  atomic.Int64 // operations that were never answered
	tally    tally
	avoid    [nodes]atomic.Int64
	leaving  [nodes]atomic.Bool // told to stop, and not ready again; see pick

	slots   [slots]slotLog
	claims  claimLog
	checks  chan *history
	bank    bankLog
	letters letterLog
	ids     idLog
	shelf   shelfLog
	desk    deskLog
	guest   guestLog
	held    []Held
	rested  time.Duration // until all held no more than at the start
	quorum  quorumLog

	mu        sync.Mutex
	faults    []fault
	stops     []stopped
	exits     int // nodes that ended by themselves after the last fault
	found     []violation
	leaders   int            // changes of the leader
	violated  map[string]int // by invariant
	running   []string       // classes of faults at this moment
	headlines []headline     // of the console
	kept      []kept
	checked   Checked
	db        dbStats
}

func newWorkload(c *cluster, o options) *workload {
	w := &workload{c: c, o: o, seed: o.seed, begin: uptime(), checks: make(chan *history, 64)}
	c.crashed = w.violate
	return w
}

// uptime is the time since the machine started, in nanoseconds: the clock of
// all records, which nothing sets.
func uptime() int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &t)
	return t.Nano()
}

func (w *workload) now() time.Duration { return time.Duration(uptime() - w.begin) }

// run torments the cluster under load, heals it, and reads every entity.
func (w *workload) run(ctx context.Context, o options) {
	w.atRest(ctx)
	work, stop := context.WithCancel(ctx)
	last, finish := context.WithCancel(ctx)
	defer finish()
	var users, checkers, watchers sync.WaitGroup
	for i := range slots {
		users.Go(func() { w.runSlot(work, last, i) })
	}
	users.Go(func() { w.runBank(work, last) })
	if o.letters {
		users.Go(func() { w.runClerks(work, last) })
	}
	if o.db == "postgres" {
		users.Go(func() { w.watchTotal(work) })
	}
	for i := range shelves {
		users.Go(func() { w.runShelf(work, last, i) })
	}
	for i := range desks {
		users.Go(func() { w.runDesk(work, i) })
	}
	for i := range int64(guests) {
		users.Go(func() { w.runGuest(work, last, i+1) })
	}
	for i := range minters {
		users.Go(func() { w.minter(work, i) })
	}
	checkers.Go(func() { w.checkHistories() })
	watch, unwatch := context.WithCancel(ctx)
	watchers.Go(func() { w.watchLeader(watch) })
	watchers.Go(func() { w.progress(watch) })
	watchers.Go(func() { w.readConsole(watch) })
	trouble, end := context.WithTimeout(ctx, o.duration)
	w.torment(trouble, o)
	end()
	w.moveDesks(ctx)
	alive, dead := context.WithCancel(ctx)
	watchers.Go(func() { w.keep(alive) })
	testbed.Pause(ctx, 2*w.o.ttl)
	stop()
	timer := time.AfterFunc(settleFor, finish)
	users.Wait()
	timer.Stop()
	close(w.checks)
	checkers.Wait()
	w.verify(ctx)
	w.verifyShelves(ctx)
	w.verifyBank(ctx)
	if o.letters {
		w.verifyLetters(ctx)
	}
	w.atEnd(ctx)
	unwatch()
	dead()
	watchers.Wait()
}

// do repeats op under its own number until it is answered or ctx ends.
func (w *workload) do(ctx context.Context, rng *rand.Rand, op *operation) bool {
	op.Start = w.now()
	class, method := "append", "Append"
	if op.Read {
		class, method = "read", "Read"
	}
	path := fmt.Sprintf("/call/%s/%d/%d", method, op.Entity, op.ID)
	failed, ok := w.repeat(ctx, rng, class, path, func(ctx context.Context, node int) error {
		op.placed = placed{}
		return w.post(ctx, node, path, nil, &op.placed)
	})
	op.Failed = failed
	if ok {
		op.End = max(w.now(), 1)
	}
	return ok
}

// repeat tries something at one node after the other until it is answered or ctx
// ends.
func (w *workload) repeat(ctx context.Context, rng *rand.Rand, class, what string, try func(context.Context, int) error) (failed int, ok bool) {
	begin, node := w.now(), -1
	for ctx.Err() == nil {
		node = w.pick(rng, node)
		limit := laterTry
		if failed == 0 {
			limit = firstTry
		}
		limited, cancel := context.WithTimeout(ctx, limit)
		err := try(limited, node)
		cancel()
		if err == nil {
			w.answered.Add(1)
			w.tally.add(class, Outcome{OK: 1, Failed: int64(failed)})
			return failed, true
		}
		failed++
		if w.o.explain && failed <= 3 {
			fmt.Fprintf(os.Stderr, "%v %s, try %d, at %s, since %v: %v\n", w.now().Round(time.Millisecond), what, failed, name(node), (w.now() - begin).Round(time.Millisecond), err)
		}
		w.failed.Add(1)
		testbed.Pause(ctx, time.Duration(10+rng.IntN(40))*time.Millisecond)
	}
	w.unknown.Add(1)
	w.tally.add(class, Outcome{Failed: int64(failed), Unknown: 1})
	return failed, false
}

// pick chooses a node other than the last one, one that lately answered if it
// can. A node that stops in good order is out of the balancer before, and gets
// nothing until it is ready again.
func (w *workload) pick(rng *rand.Rand, last int) int {
	node := last
	for range 4 {
		if node = rng.IntN(nodes); node != last && !w.leaving[node].Load() && (w.avoid[node].Load() < uptime() || rng.IntN(20) == 0) {
			return node
		}
	}
	for range nodes {
		if node = (node + 1) % nodes; node != last && !w.leaving[node].Load() {
			break
		}
	}
	return node
}

// avoidFor is for how long clients leave out a node that did not answer.
// firstTry and laterTry are how long they wait: a node that died with its
// address answers nothing at all, and who is new to that should learn it soon.
const (
	avoidFor = time.Second
	firstTry = 500 * time.Millisecond
	laterTry = 1200 * time.Millisecond
)

// post is one try: a request to a node, and its answer.
func (w *workload) post(ctx context.Context, node int, path string, body io.Reader, answer any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+w.c.http(node)+path, body)
	if err != nil {
		return err
	}
	resp, err := w.c.client.Do(req)
	if err != nil {
		w.avoid[node].Store(uptime() + int64(avoidFor))
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(resp.Body, 200))
		return fmt.Errorf("status %d: %s", resp.StatusCode, bytes.TrimSpace(text))
	}
	return json.NewDecoder(resp.Body).Decode(answer)
}

// keep starts nodes again that end by themselves after the last fault, as a
// supervisor would.
func (w *workload) keep(ctx context.Context) {
	for ctx.Err() == nil {
		for i := range nodes {
			if w.c.revive(ctx, i) {
				w.mu.Lock()
				w.exits++
				w.mu.Unlock()
			}
		}
		testbed.Pause(ctx, 200*time.Millisecond)
	}
}

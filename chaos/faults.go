// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// inject does one fault to the node i, or to the one that the class demands, and
// undoes it, also when the run ends meanwhile.
func (w *workload) inject(f *fault, i int, rng *rand.Rand) {
	switch f.Class {
	case "kill-leader", "stop-leader", "isolate-leader":
		i = w.leader(i)
	case "fsync-slow", "fsync-hang", "fsync-error", "disk-full":
		i = rng.IntN(voters)
		if rng.IntN(2) == 0 {
			i = w.leader(i)
		}
	case "truncate-log", "flip-log", "replace-voter":
		i = rng.IntN(voters)
	case "wipe-worker":
		i = voters + rng.IntN(nodes-voters)
	}
	f.Nodes = []int{i}
	switch {
	case f.Class == "login-storm":
		f.Nodes = nil
		w.storm()
	case f.Class == "stop-db" || f.Class == "kill-db":
		f.Nodes = nil
		w.tormentDB(f.Class, rng)
	case slices.Contains(diskFaults, f.Class):
		w.disk(i, f.Class)
	case f.Class == "lose-quorum":
		f.Nodes = nil
		w.violate(w.loseQuorum(context.Background(), rng))
	case f.Class == "power-cut":
		w.violate(w.c.powerCut(context.Background(), f.Nodes))
	case f.Class == "power-cut-all":
		f.Nodes = []int{0, 1, 2, 3, 4}
		w.violate(w.powerCutAll(context.Background(), f.Nodes))
	case slices.Contains(processFaults, f.Class):
		w.process(i, f, rng)
	default:
		w.network(i, f)
	}
}

// process is the faults of processes.
func (w *workload) process(i int, f *fault, rng *rand.Rand) {
	c, ctx := w.c, context.Background()
	switch f.Class {
	case "kill", "kill-leader":
		<-c.signal(i, syscall.SIGKILL).Done()
		testbed.Pause(ctx, w.o.ttl+time.Duration(rng.Int64N(int64(w.o.ttl))))
	case "restart-fast":
		<-c.signal(i, syscall.SIGKILL).Done()
	case "kill-all-but-one", "kill-all":
		f.Nodes = nil
		for j := range nodes {
			if j != i || f.Class == "kill-all" {
				f.Nodes = append(f.Nodes, j)
				<-c.signal(j, syscall.SIGKILL).Done()
			}
		}
	case "stop-half-ttl":
		w.freeze(i, w.o.ttl/2)
	case "stop-just-over":
		w.freeze(i, w.o.ttl*11/10)
	case "stop-three-ttl", "stop-leader":
		w.freeze(i, 3*w.o.ttl)
	case "starve": // one twentieth of the time
		for begin := w.now(); w.now()-begin < 2*w.o.ttl; testbed.Pause(ctx, 20*time.Millisecond) {
			w.freeze(i, 380*time.Millisecond)
		}
	case "clock-forward":
		w.jump(i, time.Hour)
	case "clock-back":
		w.jump(i, -time.Hour)
	case "drain":
		w.drain(i)
	case "roll":
		f.Nodes = nil
		for j := range nodes {
			w.drain(j)
			c.revive(ctx, j)
			w.violate(c.ready(ctx, j)) // as whoever rolls a version out waits
			w.leaving[j].Store(false)
		}
	case "same-id":
		w.violate(c.secondProcess(i))
	case "truncate-log", "flip-log":
		w.violate(c.refusesBadLog(ctx, i, f.Class == "flip-log", rng))
	}
}

// tormentDB is F13.
func (w *workload) tormentDB(class string, rng *rand.Rand) {
	ctx := context.Background()
	if class == "stop-db" {
		w.c.signalDB(syscall.SIGSTOP)
		testbed.Pause(ctx, w.o.ttl)
		w.c.signalDB(syscall.SIGCONT)
		return
	}
	w.collect() // the embedded store's process forgets its figures
	w.violate(w.c.restartDB(ctx, time.Duration(rng.Int64N(int64(w.o.ttl)))))
}

// collect adds what the database has seen since it started: I2 and I3.
func (w *workload) collect() {
	d, err := w.c.stats()
	w.violate(err)
	w.mu.Lock()
	w.db.Loads += d.Loads
	w.db.Writes += d.Writes
	w.db.Refused += d.Refused
	w.mu.Unlock()
	for _, v := range d.Violations {
		w.violate(errorf("%s", v))
	}
}

// drain stops a node in good order. Clients leave it out until recover, or who
// rolls, has found it ready again.
func (w *workload) drain(i int) {
	w.leaving[i].Store(true)
	if w.c.signal(i, syscall.SIGTERM).Wait(20*time.Second) != nil {
		w.violate(errorf("I13: %s does not stop in good order within 20s", name(i)))
	}
}

func (w *workload) freeze(i int, d time.Duration) {
	w.c.signal(i, syscall.SIGSTOP)
	begin := w.now()
	testbed.Pause(context.Background(), d)
	w.c.signal(i, syscall.SIGCONT)
	w.mu.Lock()
	w.stops = append(w.stops, stopped{i, begin, w.now()})
	w.mu.Unlock()
}

// jump moves the wall clock of a node and puts it right again (F9, I16).
func (w *workload) jump(i int, by time.Duration) {
	if err := w.c.post(i, "/clock/"+by.String()); err != nil {
		return // the node is down: there is no clock to move
	}
	testbed.Pause(context.Background(), 2*w.o.ttl)
	_ = w.c.post(i, "/clock/0s") // a process that died meanwhile has the right time
}

// leader returns the raft leader, or fallback.
func (w *workload) leader(fallback int) int {
	for i := range nodes {
		if leader, _ := w.c.health(i); leader != "" {
			for j := range nodes {
				if leader == w.c.nameOf(j) || leader == w.c.peer(j) {
					return j
				}
			}
		}
	}
	return fallback
}

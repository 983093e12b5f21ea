// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// The classes of faults, by the numbers that the simulations use as well. Those of the
// network need namespaces, those of the disk strace too, those of the power ext4
// on loop devices.
var (
	processFaults = []string{
		"kill", "kill-leader", "kill-all-but-one", "kill-all", // F1
		"stop-half-ttl", "stop-just-over", "stop-three-ttl", "stop-leader", // F2
		"starve",                      // F3
		"clock-forward", "clock-back", // F9
		"restart-fast", "same-id", // F10
		"drain", "roll", // F11
		"stop-db", "kill-db", // F13
		"lose-quorum",              // F14
		"login-storm",              // F15
		"truncate-log", "flip-log", // F16
	}
	networkFaults = []string{
		"isolate", "isolate-leader", "isolate-short", "one-way-out", "one-way-in", "bridge", "no-db", // F4
		"narrow", "flap", "delay", "loss", "loss-heavy", "resets", // F5
		"disk-full",                    // F8
		"wipe-worker", "replace-voter", // F10, F12
	}
	diskFaults  = []string{"fsync-slow", "fsync-hang", "fsync-error"} // F6
	powerFaults = []string{"power-cut", "power-cut-all"}              // F7
	// letterFaults are the classes of a run with -letters. None of them may lose a durable message.
	letterFaults = []string{
		"kill", "kill-leader", "kill-all", "stop-three-ttl", "isolate", "one-way-out", "one-way-in",
		"drain", "replace-voter", "stop-db", "kill-db", "no-db", "power-cut", "power-cut-all",
	}
	// pairable are classes of which two may be injected at the same time,
	// whatever nodes they hit.
	pairable = []string{
		"kill", "kill-leader", "restart-fast", "stop-half-ttl", "stop-just-over", "stop-leader", "starve", "stop-db", "kill-db",
		"login-storm", "isolate-short", "isolate", "no-db", "delay", "loss", "narrow", "clock-forward", "clock-back",
	}
)

// fault is one that was injected, in time since the begin of the run. Settled
// is when every node was ready again, or as long as that was waited for.
type fault struct {
	Class               string
	Nodes               []int
	Leader              int
	Start, End, Settled time.Duration
	Pair                bool // another one at the same time
}

func (f fault) String() string {
	var where []string
	for _, i := range f.Nodes {
		where = append(where, name(i))
	}
	return strings.TrimSpace(f.Class + " " + strings.Join(where, " "))
}

// unknownFault finds a class that does not exist.
func (o options) unknownFault() (class string, unknown bool) {
	if o.faults[0] == "all" {
		return "", false
	}
	all := o.allFaults()
	for _, class := range o.faults {
		if !slices.Contains(all, class) {
			return class, true
		}
	}
	return "", false
}

// possible is what can be injected here.
func (o options) possible() []string {
	list := slices.Clone(processFaults)
	if !o.namespaces {
		return list
	}
	list = append(list, networkFaults...)
	if _, err := exec.LookPath("strace"); err == nil {
		list = append(list, diskFaults...)
	}
	if testbed.CanCutPower() {
		list = append(list, powerFaults...)
	}
	return list
}

// allFaults are the classes that -faults may name.
func (o options) allFaults() []string {
	if o.letters {
		return letterFaults
	}
	return slices.Concat(processFaults, networkFaults, diskFaults, powerFaults)
}

// asked are the classes that the run should have.
func (o options) asked() []string {
	if o.faults[0] == "all" {
		return o.allFaults()
	}
	return o.faults
}

// impossible are those that it cannot have.
func (o options) impossible() []string {
	possible := o.possible()
	return slices.DeleteFunc(slices.Clone(o.asked()), func(class string) bool { return slices.Contains(possible, class) })
}

// classes are those that it has.
func (o options) classes() []string {
	possible := o.possible()
	return slices.DeleteFunc(slices.Clone(o.asked()), func(class string) bool { return !slices.Contains(possible, class) })
}

// torment injects faults one after the other until ctx ends. Every class comes
// once before any comes again; with options.pairs, every few faults another one
// comes at the same time.
func (w *workload) torment(ctx context.Context, o options) {
	rng := rand.New(rand.NewPCG(o.seed, 0xfa17))
	classes := o.classes()
	var order []int
	for n := 1; ctx.Err() == nil; n++ {
		testbed.Pause(ctx, o.every/2+time.Duration(rng.Int64N(int64(o.every)+1)))
		if ctx.Err() != nil {
			return
		}
		if len(order) == 0 {
			order = rng.Perm(len(classes))
		}
		list := []*fault{{Class: classes[order[0]]}}
		order = order[1:]
		if o.pairs > 0 && n%o.pairs == 0 && slices.Contains(pairable, list[0].Class) {
			list = append(list, &fault{Class: companion(list[0].Class, rng)})
		}
		w.injectAll(ctx, list, rng)
	}
}

// companion picks the other class of a pair. There is only one database.
func companion(class string, rng *rand.Rand) string {
	for {
		other := pairable[rng.IntN(len(pairable))]
		if other != class && !(strings.HasSuffix(other, "-db") && strings.HasSuffix(class, "-db")) {
			return other
		}
	}
}

// injectAll injects faults at the same time and waits until all nodes are well.
func (w *workload) injectAll(ctx context.Context, list []*fault, rng *rand.Rand) {
	leader := w.leader(-1)
	what := ""
	var hands sync.WaitGroup
	first := rng.IntN(nodes)
	for n, f := range list {
		f.Leader, f.Pair, f.Start = leader, len(list) > 1, w.now()
		// Pairs hit different nodes, unless both want the leader.
		node, mine := (first+n)%nodes, rand.New(rand.NewPCG(rng.Uint64(), 1))
		w.doing(f.Class, true)
		hands.Go(func() {
			w.inject(f, node, mine)
			f.End = w.now()
			w.doing(f.Class, false)
		})
	}
	hands.Wait()
	for _, f := range list {
		what += fmt.Sprintf("%v at %v ", f, f.Start.Round(time.Millisecond))
	}
	for j := range nodes { // what ended by itself, too
		w.c.revive(ctx, j)
	}
	w.recover(context.WithoutCancel(ctx), what)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, f := range list {
		f.Settled = w.now()
		w.faults = append(w.faults, *f)
	}
}

func (w *workload) doing(class string, now bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if now {
		w.running = append(w.running, class)
	} else if i := slices.Index(w.running, class); i >= 0 {
		w.running = slices.Delete(w.running, i, i+1)
	}
}

// recover waits until every node is ready and every slot has had an answer, and
// starts nodes again that end by themselves. What takes longer than settleFor is
// a violation of I13.
func (w *workload) recover(ctx context.Context, after string) {
	healed := w.now()
	ready := time.Duration(0) // since when all nodes were
	for ctx.Err() == nil {
		missing := ""
		for j := range nodes {
			w.c.revive(ctx, j)
			if _, ready := w.c.health(j); ready {
				w.leaving[j].Store(false)
			} else {
				missing = name(j) + " is not ready"
			}
		}
		switch {
		case missing != "":
			ready = 0
		case ready == 0:
			ready = w.now()
		}
		if missing == "" {
			missing = w.served(ready)
		}
		for i := range w.slots {
			if last := w.slots[i].last(); last.at < healed {
				missing = fmt.Sprintf("entity %d of slot %d has no answer", last.entity, i)
			}
		}
		if missing == "" {
			w.desk.mu.Lock()
			w.desk.took = append(w.desk.took, w.desk.seen.Seconds())
			w.desk.mu.Unlock()
			return
		}
		if w.now()-healed > settleFor {
			w.violate(errorf("I13: %s %v after %s", missing, settleFor, after))
			return
		}
		testbed.Pause(ctx, 100*time.Millisecond)
	}
}

// watchLeader counts how often the leader changes.
func (w *workload) watchLeader(ctx context.Context) {
	last := w.leader(-1)
	for ; ctx.Err() == nil; testbed.Pause(ctx, 250*time.Millisecond) {
		if now := w.leader(-1); now >= 0 && now != last {
			last = now
			w.mu.Lock()
			w.leaders++
			w.mu.Unlock()
		}
	}
}

// progress prints a line now and then.
func (w *workload) progress(ctx context.Context) {
	const every = 10 * time.Second
	before := int64(0)
	for n := 1; ; n++ {
		testbed.Pause(ctx, every)
		if ctx.Err() != nil {
			return
		}
		ops := w.answered.Load()
		w.mu.Lock()
		fmt.Fprintf(os.Stderr, "%5v %9d operations (%5d/s), %6d failed tries, %6d entities checked, %4d faults, %d violations %s\n",
			w.now().Round(time.Second), ops, (ops-before)/int64(every/time.Second), w.failed.Load(), w.checked.Entities, len(w.faults), len(w.found), strings.Join(w.running, " + "))
		w.mu.Unlock()
		before = ops
	}
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// network is the faults between the namespaces: links, routes, queues and
// relays; and those of the nodes' own file systems.
func (w *workload) network(i int, f *fault) {
	ctx := context.Background()
	d := 2 * w.o.ttl
	switch f.Class {
	case "isolate", "isolate-leader":
		w.link(i, "down")
		testbed.Pause(ctx, d)
		w.link(i, "up")
	case "isolate-short":
		w.link(i, "down")
		testbed.Pause(ctx, w.o.ttl/3)
		w.link(i, "up")
	case "flap": // a quarter of the time nothing passes
		for begin := w.now(); w.now()-begin < d; testbed.Pause(ctx, 150*time.Millisecond) {
			w.link(i, "down")
			testbed.Pause(ctx, 50*time.Millisecond)
			w.link(i, "up")
		}
	case "one-way-out":
		w.routes(d, func(from, to int) bool { return from == i })
	case "one-way-in":
		w.routes(d, func(from, to int) bool { return to == i })
	case "bridge": // two halves that both see the node i
		f.Nodes = nil
		w.routes(d, func(from, to int) bool { return from != i && to != i && (from+i)%2 != (to+i)%2 })
	case "no-db":
		w.hole(i, testbed.DatabaseIP(), "add")
		testbed.Pause(ctx, d)
		w.hole(i, testbed.DatabaseIP(), "del")
	case "narrow": // 256 kbit/s towards the node
		_ = testbed.Run(ctx, "tc qdisc add dev v%d root tbf rate 256kbit burst 8kb latency 400ms", i)
		testbed.Pause(ctx, d)
		_ = testbed.Run(ctx, "tc qdisc del dev v%d root", i)
	case "delay":
		w.through(ctx, i, testbed.Trouble{Delay: 40 * time.Millisecond, Jitter: 20 * time.Millisecond})
	case "loss":
		w.through(ctx, i, testbed.Trouble{Lose: 0.05})
	case "loss-heavy":
		w.through(ctx, i, testbed.Trouble{Lose: 0.3})
	case "resets":
		w.through(ctx, i, testbed.Trouble{Reset: 0.005})
	case "disk-full":
		w.fillDisk(i)
	case "wipe-worker":
		w.c.wipeWorker(i)
	case "replace-voter":
		w.violate(w.replaceVoter(ctx, i))
	}
}

func (w *workload) link(i int, state string) {
	_ = testbed.Run(context.Background(), "ip link set v%d %s", i, state)
}

// routes cuts the directions that cut names, for a while.
func (w *workload) routes(d time.Duration, cut func(from, to int) bool) {
	each := func(verb string) {
		for from := range nodes {
			for to := range nodes {
				if from != to && cut(from, to) {
					w.hole(from, w.c.ip(to), verb)
				}
			}
		}
	}
	each("add")
	testbed.Pause(context.Background(), d)
	each("del")
}

// hole makes a node drop, or no longer drop, what it sends to an address.
func (w *workload) hole(from int, to, verb string) {
	w.c.mu.Lock()
	pid := w.c.procs[from].PID()
	w.c.mu.Unlock()
	_ = testbed.Run(context.Background(), "nsenter -t %d -n ip route %s blackhole %s/32", pid, verb, to)
}

// through sends all packets of a node through a relay for a while (F5).
func (w *workload) through(ctx context.Context, i int, t testbed.Trouble) {
	for _, line := range []string{
		fmt.Sprintf("ip link add r%d type veth peer name q%d", i, i),
		fmt.Sprintf("ip link set r%d up", i),
		fmt.Sprintf("ip link set q%d master br0 up", i),
		fmt.Sprintf("ip link set v%d nomaster", i),
	} {
		if err := testbed.Run(ctx, "%s", line); err != nil {
			w.violate(err)
		}
	}
	r, err := testbed.OpenRelay(fmt.Sprintf("v%d", i), fmt.Sprintf("r%d", i), t)
	if err != nil {
		w.violate(err)
	} else {
		testbed.Pause(ctx, 2*w.o.ttl)
		r.Close()
	}
	_ = testbed.Run(ctx, "ip link set v%d master br0", i) // a node that died meanwhile has none
	_ = testbed.Run(ctx, "ip link del r%d", i)
}

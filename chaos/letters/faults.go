// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// allFaults are what happens to nodes:
//
//	kill      SIGKILL, and back after a moment
//	kill-all  all at once
//	power     all at once, and their disks lose what was not synced
//	stop      SIGSTOP for longer than the lease: others take over, then it wakes up
//	isolate   its network is gone for longer than the lease
//	restart   in order, as for a new version
//	disk      SIGKILL, and the files of its server are gone
//	replace   it is gone for good, and another one takes its place
var allFaults = []string{"kill", "kill-all", "power", "stop", "isolate", "restart", "disk", "replace"}

// growAfter is how long the cluster has one node only.
const growAfter = 3 * time.Second

// grow makes three nodes of one, while letters are on their way.
func (c *cluster) grow(ctx context.Context) error {
	testbed.Pause(ctx, growAfter)
	for i := 1; i < size; i++ {
		if err := c.launch(ctx, i, place{}); err != nil {
			return err
		}
	}
	if err := c.healthy(ctx); err != nil {
		return fmt.Errorf("one server does not become three: %w", err)
	}
	return nil
}

// torment injects one fault after the other until the time is over. Before the next one, all
// servers have all letters again: two lost disks at a time are too many.
func (c *cluster) torment(ctx context.Context, o options) error {
	rng := rand.New(rand.NewPCG(o.seed, 0xfa17))
	var order []string
	for begin := time.Now(); time.Since(begin) < o.duration && ctx.Err() == nil; {
		if len(order) == 0 {
			order = slices.Clone(o.faults)
			rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		}
		what, victim := order[0], rng.IntN(size)
		order = order[1:]
		at := time.Now()
		if err := c.inject(ctx, what, victim, rng); err != nil {
			return fmt.Errorf("%s of %s: %w", what, c.nodes[victim].Name, err)
		}
		c.injected[what]++
		hurt := time.Since(at)
		if err := c.healthy(ctx); err != nil && ctx.Err() == nil {
			return fmt.Errorf("%s of %s: %w", what, c.nodes[victim].Name, err)
		}
		fmt.Fprintf(os.Stderr, "%6.0f s  %-8s %s  %4.1f s, well after %4.1f s\n", time.Since(begin).Seconds(), what, c.nodes[victim].Name, hurt.Seconds(), (time.Since(at) - hurt).Seconds())
		testbed.Pause(ctx, time.Duration(rng.IntN(2000))*time.Millisecond)
	}
	return nil
}

// inject does one fault and undoes it.
func (c *cluster) inject(ctx context.Context, what string, victim int, rng *rand.Rand) error {
	n := c.nodes[victim]
	away := time.Duration(rng.IntN(4000)) * time.Millisecond
	switch what {
	case "kill":
		n.Kill()
		testbed.Pause(ctx, away)
		return c.launch(ctx, victim, n.place)
	case "kill-all":
		for _, n := range c.nodes {
			n.Kill()
		}
		testbed.Pause(ctx, away)
		for i, n := range c.nodes {
			if err := c.launch(ctx, i, n.place); err != nil {
				return err
			}
		}
		return nil
	case "power":
		return c.cutPower(ctx, away)
	case "stop":
		n.Signal(syscall.SIGSTOP)
		testbed.Pause(ctx, c.o.ttl+away)
		n.Signal(syscall.SIGCONT)
		return nil
	case "isolate":
		if err := n.setLink(ctx, "down"); err != nil {
			return err
		}
		testbed.Pause(ctx, c.o.ttl+away)
		return n.setLink(ctx, "up")
	case "restart":
		_ = n.in.Close()
		if err := n.Wait(30 * time.Second); err != nil {
			return err
		}
		return c.launch(ctx, victim, n.place)
	case "disk":
		n.Kill()
		if err := os.RemoveAll(n.path(c.o.dir, "queue")); err != nil {
			return err
		}
		return c.launch(ctx, victim, n.place)
	case "replace":
		return c.replace(ctx, victim)
	}
	return fmt.Errorf("no fault %q", what)
}

// replace is what an operator does after the loss of a machine.
func (c *cluster) replace(ctx context.Context, victim int) error {
	old := c.nodes[victim]
	old.Kill()
	testbed.Pause(ctx, 2*c.o.ttl)
	var err error
	for range 10 {
		var answer string
		if err = c.nodes[(victim+1)%size].ask("remove "+old.Name, &answer); err == nil && answer == "removed" {
			if err := old.disk(c.o.dir).Remove(context.WithoutCancel(ctx)); err != nil {
				return err
			}
			return c.launch(ctx, victim, place{})
		}
		err = fmt.Errorf("%w: %s", err, answer)
		testbed.Pause(ctx, time.Second)
	}
	return err
}

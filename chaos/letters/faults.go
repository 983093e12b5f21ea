// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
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
	pause(ctx, growAfter)
	for i := 1; i < size; i++ {
		if err := c.launch(i, place{}); err != nil {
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
		pause(ctx, time.Duration(rng.IntN(2000))*time.Millisecond)
	}
	return nil
}

// inject does one fault and undoes it.
func (c *cluster) inject(ctx context.Context, what string, victim int, rng *rand.Rand) error {
	n := c.nodes[victim]
	away := time.Duration(rng.IntN(4000)) * time.Millisecond
	switch what {
	case "kill":
		n.kill()
		pause(ctx, away)
		return c.launch(victim, n.place)
	case "kill-all":
		for _, n := range c.nodes {
			n.kill()
		}
		pause(ctx, away)
		for i, n := range c.nodes {
			if err := c.launch(i, n.place); err != nil {
				return err
			}
		}
		return nil
	case "power":
		return c.cutPower(ctx, away)
	case "stop":
		_ = n.cmd.Process.Signal(syscall.SIGSTOP)
		pause(ctx, c.o.ttl+away)
		return n.cmd.Process.Signal(syscall.SIGCONT)
	case "isolate":
		if err := ip("link set " + n.link() + " down"); err != nil {
			return err
		}
		pause(ctx, c.o.ttl+away)
		return ip("link set " + n.link() + " up")
	case "restart":
		_ = n.in.Close()
		select {
		case <-n.ended:
		case <-time.After(30 * time.Second):
			return fmt.Errorf("%s does not stop in order", n.Name)
		}
		return c.launch(victim, n.place)
	case "disk":
		n.kill()
		if err := os.RemoveAll(filepath.Join(n.folder(c.o.dir), "queue")); err != nil {
			return err
		}
		return c.launch(victim, n.place)
	case "replace":
		return c.replace(ctx, victim)
	}
	return fmt.Errorf("no fault %q", what)
}

// replace is what an operator does after the loss of a machine.
func (c *cluster) replace(ctx context.Context, victim int) error {
	old := c.nodes[victim]
	old.kill()
	pause(ctx, 2*c.o.ttl)
	var err error
	for range 10 {
		var answer string
		if err = c.nodes[(victim+1)%size].ask("remove "+old.Name, &answer); err == nil && answer == "removed" {
			old.throwAway(c.o.dir)
			return c.launch(victim, place{})
		}
		err = fmt.Errorf("%w: %s", err, answer)
		pause(ctx, time.Second)
	}
	return err
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// operations counts the nodes that each operation has affected.
type operations struct{ scaled, restarted, killed, failedStarts int }

func (o operations) String() string {
	return fmt.Sprintf("%d nodes scaled in and out, %d restarted, %d killed; %d failed starts", o.scaled, o.restarted, o.killed, o.failedStarts)
}

// calmFor is the pause between two operations.
const calmFor = 2 * time.Second

// permanent returns the nodes that live through the whole run: a voter and 1/5 of the other nodes.
func (c *cluster) permanent() []*node {
	return append([]*node{c.nodes[0]}, c.nodes[voters:c.firstReplaceable()]...)
}

func (c *cluster) firstReplaceable() int { return voters + max(1, (len(c.nodes)-voters)/5) }

// pick returns n random non-voters that are not permanent.
func (c *cluster) pick(n int) []*node {
	list := slices.Clone(c.nodes[c.firstReplaceable():])
	c.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list[:n]
}

// operate runs the operations of one round.
func (c *cluster) operate(ctx context.Context) error {
	for _, operation := range []func(context.Context) error{c.scale, c.roll, c.kill} {
		testbed.Pause(ctx, calmFor)
		if err := operation(ctx); err != nil {
			return err
		}
	}
	return nil
}

// scale stops 1/4 of the nodes at once, and later adds as many new nodes.
func (c *cluster) scale(ctx context.Context) error {
	leaving := c.pick(len(c.nodes) / 4)
	c.shutDown(leaving...)
	testbed.Pause(ctx, calmFor)
	for _, n := range leaving {
		n.number += maxNodes
	}
	c.count.scaled += len(leaving)
	return c.up(ctx, leaving...)
}

// roll restarts all nodes that are not permanent, one at a time.
func (c *cluster) roll(ctx context.Context) error {
	for _, n := range slices.Concat(c.nodes[1:voters], c.nodes[c.firstReplaceable():]) {
		c.shutDown(n)
		if err := c.up(ctx, n); err != nil {
			return err
		}
		c.count.restarted++
	}
	return nil
}

// kill kills a voter and a non-voter at once. The voter restarts, and a new node replaces the other.
func (c *cluster) kill(ctx context.Context) error {
	voter, other := c.nodes[1+c.rng.IntN(voters-1)], c.pick(1)[0]
	c.crash(voter, other)
	testbed.Pause(ctx, calmFor)
	other.number += maxNodes
	c.count.killed += 2
	return c.up(ctx, voter, other)
}

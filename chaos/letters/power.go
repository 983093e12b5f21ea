// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// diskBytes is the size of a node's own file system, most of it a hole.
const diskBytes = 2 << 30

// withoutPower leaves out the fault that is not possible here.
func withoutPower(faults []string) []string {
	if testbed.CanCutPower() || !slices.Contains(faults, "power") {
		return faults
	}
	fmt.Fprintln(os.Stderr, "no power cuts: they need root, mkfs.ext4 and loop devices")
	return slices.DeleteFunc(slices.Clone(faults), func(what string) bool { return what == "power" })
}

// cutPower ends all nodes at once. Their disks have what was synced, and nothing else.
func (c *cluster) cutPower(ctx context.Context, away time.Duration) error {
	for _, n := range c.nodes {
		if err := n.disk(c.o.dir).CutPower(); err != nil {
			return err
		}
	}
	for _, n := range c.nodes {
		n.Kill()
	}
	testbed.Pause(ctx, away)
	for i, n := range c.nodes {
		if err := n.disk(c.o.dir).RestorePower(context.WithoutCancel(ctx)); err != nil {
			return err
		}
		if err := c.launch(ctx, i, n.place); err != nil {
			return err
		}
	}
	return nil
}

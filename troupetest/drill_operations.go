// SPDX-License-Identifier: MIT

// The operations of a Drill.

package troupetest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"

	"github.com/troupe-go/troupe/internal/sleep"
)

// maxRestartPause bounds the pause between two nodes of a rolling restart.
const maxRestartPause = time.Second

// running returns the nodes that are up, in a random order.
func running(c Target, r *rand.Rand) []int {
	return slices.DeleteFunc(r.Perm(c.Size()), func(i int) bool { return c.Node(i) == nil })
}

func rollingRestart(ctx context.Context, c Target, r *rand.Rand) (string, error) {
	var names []string
	for _, i := range running(c, r) {
		if len(names) > 0 {
			if !sleep.For(ctx, time.Duration(r.Int64N(int64(maxRestartPause)))) {
				return strings.Join(names, ", "), ctx.Err()
			}
		}
		names = append(names, c.Name(i))
		c.Stop(i)
		c.Restart(i)
	}
	return strings.Join(names, ", "), nil
}

func fullRestart(_ context.Context, c Target, _ *rand.Rand) (string, error) {
	c.RestartAll()
	return "", nil
}

func join(_ context.Context, c Target, _ *rand.Rand) (string, error) { return c.Name(c.Add()), nil }

// onNode turns a function of the game into an action.
func onNode(do func(ctx context.Context, node int) error) action {
	return func(ctx context.Context, c Target, r *rand.Rand) (string, error) {
		nodes := running(c, r)
		if len(nodes) == 0 {
			return "", errors.New("no node is running")
		}
		return "on " + c.Name(nodes[0]), do(ctx, nodes[0])
	}
}

// actorAction operates on an actor of the node home. others are the remaining nodes, in a random
// order. ErrNoActor and ErrBadArguments mean that the actor is no candidate.
type actorAction func(ctx context.Context, c Target, ref troupe.Ref, home int, others []int) (detail string, err error)

// onActor performs do on one active actor. Right after a restart there may be none, so it waits
// for a candidate. A drill that never finds one fails, instead of passing without the operation.
func (d Drill) onActor(do actorAction) action {
	return func(ctx context.Context, c Target, r *rand.Rand) (string, error) {
		for {
			nodes, refs := running(c, r), d.Actors()
			for _, i := range r.Perm(len(refs)) {
				at := slices.IndexFunc(nodes, func(node int) bool {
					info, err := c.Node(node).Inspect().Status(ctx, refs[i])
					return err == nil && info.State == "active"
				})
				if at < 0 {
					continue
				}
				detail, err := do(ctx, c, refs[i], nodes[at], slices.Concat(nodes[:at], nodes[at+1:]))
				if !errors.Is(err, troupe.ErrNoActor) && !errors.Is(err, troupe.ErrBadArguments) {
					return fmt.Sprintf("%v on %s%s", refs[i], c.Name(nodes[at]), detail), err
				}
			}
			if !sleep.For(ctx, checkEvery) {
				return "", fmt.Errorf("Drill.Actors returns no active actor that supports this operation: %v: %w", refs, ctx.Err())
			}
		}
	}
}

// move sends an actor to another node. An actor that Inspector.Move refuses, such as a singleton,
// moves as it does in production: its node restarts.
func move(ctx context.Context, c Target, ref troupe.Ref, home int, others []int) (string, error) {
	for _, to := range others {
		err := c.Node(home).Inspect().Move(ctx, ref, c.Name(to))
		if !errors.Is(err, troupe.ErrBadArguments) && !errors.Is(err, troupe.ErrNoHost) {
			return " to " + c.Name(to), err
		}
	}
	c.Stop(home)
	c.Restart(home)
	return " by a restart of its node", nil
}

func injectPanic(ctx context.Context, c Target, ref troupe.Ref, home int, _ []int) (string, error) {
	return "", c.Node(home).Inspect().Panic(ctx, ref)
}

func passivate(ctx context.Context, c Target, ref troupe.Ref, home int, _ []int) (string, error) {
	return "", c.Node(home).Inspect().Passivate(ctx, ref)
}

// SPDX-License-Identifier: MIT

// The actors of Config.Workers, and the move of an actor together with them.

package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

// Worker is an actor of Config.Workers. Node is empty if the actor is not in memory.
type Worker struct {
	Actor string `json:"ref"`
	Node  string `json:"node,omitempty"`
}

func (c *console) workersOf(ctx context.Context, ref troupe.Ref) ([]troupe.Ref, error) {
	if c.cfg.Workers == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	return c.cfg.Workers(ctx, ref)
}

// addWorkers omits the workers that the user may not read.
func (c *console) addWorkers(r *http.Request, a *Actor, ref troupe.Ref) {
	workers, err := c.workersOf(r.Context(), ref)
	if err != nil {
		a.WorkersError = clip(err.Error())
		return
	}
	for _, worker := range workers {
		if _, denied := c.desk.Check(r, admin.Act{Right: admin.Read, Ref: worker}); denied == nil {
			node, _ := c.node.Inspect().Where(worker)
			a.Workers = append(a.Workers, Worker{admin.FormatRef(worker), node})
		}
	}
}

// move moves the actor of act and its workers to a node. It skips those that are not in memory, unless none is.
func (c *console) move(ctx context.Context, r *http.Request, act admin.Act, node string) (result actionResult, err error) {
	workers, err := c.workersOf(ctx, act.Ref)
	if err != nil {
		return result, err
	}
	for _, worker := range workers {
		onWorker := act
		onWorker.Ref = worker
		if _, err := c.desk.Check(r, onWorker); err != nil {
			return result, err
		}
	}
	isActive := false
	for _, ref := range append([]troupe.Ref{act.Ref}, workers...) {
		before, _ := c.node.Inspect().Where(ref)
		err := c.desk.Ask(ctx, ref, askMove, node, new(any))
		isInactive := errors.Is(err, admin.ErrNowhere) || errors.Is(err, troupe.ErrNoActor)
		switch {
		case isInactive && len(workers) > 0:
			continue
		case err != nil && len(result.Moved) > 0:
			return result, fmt.Errorf("%w; moved so far: %s", err, strings.Join(result.Moved, ", "))
		case err != nil:
			return result, err
		case before != node:
			result.Moved = append(result.Moved, admin.FormatRef(ref))
		}
		isActive = true
	}
	if !isActive {
		return result, fmt.Errorf("%w: %v", admin.ErrNowhere, act.Ref)
	}
	if len(result.Moved) == 0 {
		result.Unchanged = "the actor is already on " + node
	}
	return result, nil
}

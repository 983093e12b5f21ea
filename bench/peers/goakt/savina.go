// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"strconv"
	"sync/atomic"

	goakt "github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

func prepareSavina(b *compare.B, workload string) savina.Run {
	return withpeers.Prepare(&savinaRoot{system: start(b), results: savina.NewResults()}, workload)
}

// wrapped makes any value a protobuf message. GoAkt does not encode local messages.
type wrapped struct {
	*emptypb.Empty
	message any
}

// savinaRoot spawns all actors without a parent.
type savinaRoot struct {
	system  *system
	results savina.Results
	lastID  atomic.Int64
}

func (r *savinaRoot) Spawn(b withpeers.Behavior) withpeers.PID {
	pid, err := r.system.Spawn(r.system.ctx, "a"+strconv.FormatInt(r.lastID.Add(1), 36), &savinaActor{savinaRoot: r, behavior: b})
	compare.Must(err)
	return pid
}

func (r *savinaRoot) Send(to withpeers.PID, message any) {
	compare.Must(goakt.Tell(r.system.ctx, to.(*goakt.PID), &wrapped{message: message}))
}

func (*savinaRoot) Self() withpeers.PID       { return nil }
func (*savinaRoot) Stop()                     {}
func (r *savinaRoot) Results() savina.Results { return r.results }

type savinaActor struct {
	*savinaRoot
	behavior withpeers.Behavior
	self     *goakt.PID
	stopped  bool
}

func (a *savinaActor) Receive(c *goakt.ReceiveContext) {
	m, ok := c.Message().(*wrapped)
	if !ok {
		return
	}
	a.self = c.Self()
	a.behavior.Receive(a, m.message)
	if a.stopped {
		c.Shutdown()
	}
}

func (*savinaActor) PreStart(context.Context) error { return nil }
func (*savinaActor) PostStop(context.Context) error { return nil }
func (a *savinaActor) Self() withpeers.PID          { return a.self }
func (a *savinaActor) Stop()                        { a.stopped = true }

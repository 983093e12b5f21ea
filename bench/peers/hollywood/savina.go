// SPDX-License-Identifier: MIT

package main

import (
	"strconv"
	"sync/atomic"

	"github.com/anthdm/hollywood/actor"

	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

// prepareSavina uses the settings that suit Hollywood best. The default inbox takes 24 KB per actor, so inboxes
// start small where actors come and go. Actors have no parents, which is cheaper.
func prepareSavina(_ *compare.B, workload string) savina.Run {
	root := &savinaRoot{engine: engine(), inbox: 1024, results: savina.NewResults()}
	switch workload {
	case "fjcreate", "fib", "barber", "skynet":
		root.inbox = 4
	}
	return withpeers.Prepare(root, workload)
}

type savinaRoot struct {
	engine  *actor.Engine
	inbox   int
	results savina.Results
	lastID  atomic.Int64
}

func (r *savinaRoot) Spawn(b withpeers.Behavior) withpeers.PID {
	return r.engine.Spawn(func() actor.Receiver { return &savinaActor{savinaRoot: r, behavior: b} }, "a",
		actor.WithInboxSize(r.inbox), actor.WithID(strconv.FormatInt(r.lastID.Add(1), 36)))
}

func (r *savinaRoot) Send(to withpeers.PID, message any) { r.engine.Send(to.(*actor.PID), message) }
func (*savinaRoot) Self() withpeers.PID                  { return nil }
func (*savinaRoot) Stop()                                {}
func (r *savinaRoot) Results() savina.Results            { return r.results }

type savinaActor struct {
	*savinaRoot
	behavior withpeers.Behavior
	c        *actor.Context
}

func (a *savinaActor) Receive(c *actor.Context) {
	a.c = c
	a.behavior.Receive(a, c.Message())
}

func (a *savinaActor) Send(to withpeers.PID, message any) { a.c.Send(to.(*actor.PID), message) }
func (a *savinaActor) Self() withpeers.PID                { return a.c.PID() }
func (a *savinaActor) Stop()                              { a.engine.Stop(a.c.PID()) }

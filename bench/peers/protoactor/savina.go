// SPDX-License-Identifier: MIT

package main

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

func prepareSavina(b *compare.B, workload string) savina.Run {
	return withpeers.Prepare(&savinaActor{root: proto{}.system(b).Root, results: savina.NewResults()}, workload)
}

// savinaActor is an actor with the default mailbox, or the main function.
type savinaActor struct {
	root     *actor.RootContext
	c        actor.Context // nil for the main function
	behavior withpeers.Behavior
	results  savina.Results
}

func (a *savinaActor) Receive(c actor.Context) {
	a.c = c
	a.behavior.Receive(a, c.Message())
}

func (a *savinaActor) Spawn(b withpeers.Behavior) withpeers.PID {
	results := a.results
	props := actor.PropsFromProducer(func() actor.Actor { return &savinaActor{behavior: b, results: results} })
	if a.c == nil {
		return a.root.Spawn(props)
	}
	return a.c.Spawn(props)
}

func (a *savinaActor) Send(to withpeers.PID, message any) {
	if a.c == nil {
		a.root.Send(to.(*actor.PID), message)
		return
	}
	a.c.Send(to.(*actor.PID), message)
}

func (a *savinaActor) Self() withpeers.PID     { return a.c.Self() }
func (a *savinaActor) Stop()                   { a.c.Stop(a.c.Self()) }
func (a *savinaActor) Results() savina.Results { return a.results }

// SPDX-License-Identifier: MIT

package main

import (
	"ergo.services/ergo/act"
	"ergo.services/ergo/gen"

	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/cases/savina/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

func prepareSavina(b *compare.B, workload string) savina.Run {
	return withpeers.Prepare(&savinaScope{sender: start(b), results: savina.NewResults()}, workload)
}

// savinaScope is that of a process, or of the main function.
type savinaScope struct {
	sender interface {
		Send(to, message any) error
		Spawn(gen.ProcessFactory, gen.ProcessOptions, ...any) (gen.PID, error)
	}
	self    withpeers.PID // converted once, because that allocates
	stopped bool
	results savina.Results
}

func (s *savinaScope) Spawn(b withpeers.Behavior) withpeers.PID {
	child := &savinaActor{behavior: b, scope: savinaScope{results: s.results}}
	pid, err := s.sender.Spawn(func() gen.ProcessBehavior { return child }, gen.ProcessOptions{})
	compare.Must(err)
	return pid
}

func (s *savinaScope) Send(to withpeers.PID, message any) { compare.Must(s.sender.Send(to, message)) }
func (s *savinaScope) Self() withpeers.PID                { return s.self }
func (s *savinaScope) Stop()                              { s.stopped = true }
func (s *savinaScope) Results() savina.Results            { return s.results }

type savinaActor struct {
	act.Actor
	behavior withpeers.Behavior
	scope    savinaScope
}

// HandleMessage implements act.ActorBehavior.
func (a *savinaActor) HandleMessage(_ gen.PID, message any) error {
	if a.scope.self == nil {
		a.scope.sender, a.scope.self = a.Process, a.PID()
	}
	a.behavior.Receive(&a.scope, message)
	if a.scope.stopped {
		return gen.TerminateReasonNormal
	}
	return nil
}

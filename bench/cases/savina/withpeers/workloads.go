// SPDX-License-Identifier: MIT

// Package withpeers has the workloads for other frameworks. They all have a receive function with a type
// switch, so the actors are written once. A framework's adapter costs two indirect calls per message, and one
// allocation per actor.
package withpeers

import "github.com/troupe-go/troupe/bench/cases/savina"

// PID is the framework's address of an actor. It must be comparable.
type PID any

// Scope is the framework as an actor or the main function sees it. The main function calls neither Self nor Stop.
type Scope interface {
	Send(to PID, message any)
	Spawn(b Behavior) PID
	Self() PID
	Stop()
	Results() savina.Results
}

// Behavior is an actor. It ignores the framework's own messages.
type Behavior interface{ Receive(s Scope, message any) }

// Prepare returns a workload that runs in root.
func Prepare(root Scope, workload string) savina.Run {
	run := workloads()[workload]
	return func(n int64) int64 { return run(root, n) }
}

func workloads() map[string]func(s Scope, n int64) int64 {
	return map[string]func(s Scope, n int64) int64{
		"pingpong": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&pinger{other: s.Spawn(ponger{})}), &start{n})
			return <-s.Results()
		},
		"ring": func(s Scope, n int64) int64 {
			links := make([]PID, savina.RingActors)
			for i := range links {
				links[i] = s.Spawn(&link{links, (i + 1) % len(links)})
			}
			s.Send(links[0], &token{0, n})
			return <-s.Results()
		},
		"counting": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&sender{s.Spawn(&counter{})}), &start{n})
			return <-s.Results()
		},
		"fjthroughput": func(s Scope, n int64) int64 {
			workers := make([]PID, savina.Workers)
			for i := range workers {
				workers[i] = s.Spawn(&worker{of: n})
			}
			for i := range n {
				m := &add{i}
				for _, w := range workers {
					s.Send(w, m)
				}
			}
			return s.Results().Sum(savina.Workers)
		},
		"fjcreate": func(s Scope, n int64) int64 {
			result := make(chan int64)
			go func() { result <- s.Results().Sum(n) }()
			for i := range n {
				s.Send(s.Spawn(task{}), &add{i})
			}
			return <-result
		},
		"fib": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&tree{width: 2}), &start{n})
			return <-s.Results()
		},
		"chameneos": func(s Scope, n int64) int64 {
			m := s.Spawn(&mall{left: n})
			for i := range int64(savina.Chameneoses) {
				s.Send(s.Spawn(&chameneos{mall: m}), &start{i % 3})
			}
			return s.Results().Sum(savina.Chameneoses)
		},
		"big": func(s Scope, n int64) int64 {
			all := make([]PID, savina.BigActors)
			for i := range all {
				all[i] = s.Spawn(&big{all: all, random: savina.Random(i)})
			}
			for _, b := range all {
				s.Send(b, &start{n})
			}
			return s.Results().Sum(savina.BigActors)
		},
		"buffer": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&buffer{}), &start{n})
			return <-s.Results()
		},
		"philosophers": func(s Scope, n int64) int64 {
			w := s.Spawn(&waiter{})
			for i := range int64(savina.Philosophers) {
				s.Send(s.Spawn(&philosopher{waiter: w, hungry: hungry{who: i}, finished: finished{i}}), &start{n})
			}
			return s.Results().Sum(savina.Philosophers)
		},
		"bank": func(s Scope, n int64) int64 {
			accounts := make([]PID, savina.Accounts)
			for i := range accounts {
				accounts[i] = s.Spawn(&account{number: int64(i)})
			}
			s.Send(s.Spawn(&teller{accounts: accounts}), &start{n})
			<-s.Results()
			for _, a := range accounts {
				s.Send(a, audit{})
			}
			return s.Results().Sum(savina.Accounts)
		},
		"barber": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&street{lounge: s.Spawn(&lounge{})}), &start{n})
			return <-s.Results()
		},
		"skynet": func(s Scope, n int64) int64 {
			s.Send(s.Spawn(&tree{width: 10}), &split{0, n})
			return <-s.Results()
		},
		"dictionary": dictionary, "logmap": logmap, "filterbank": filterbank, "sieve": sieve, "nqueens": nqueens, "apsp": apsp,
	}
}

// SPDX-License-Identifier: MIT

// Package withtroupe has the workloads as the manual teaches them: default settings, generated references,
// virtual actors for a fixed population, and Spawn for actors that come and go.
package withtroupe

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/compare"
)

//go:generate go tool troupe gen

// Keys has the keys of the actors of a population, by their number. They are sorted.
type Keys []troupe.Ref

// Numbers returns the keys 0, 1, 2 and so on.
func Numbers() Keys { return keysOf(func(i int64) troupe.Ref { return troupe.Ref{ID: i} }) }

// Snowflakes returns IDs of one node, each from another millisecond.
func Snowflakes() Keys {
	return keysOf(func(i int64) troupe.Ref { return troupe.Ref{ID: (1e11+i)<<22 | 1<<12} })
}

// Strings returns names of 16 bytes.
func Strings() Keys {
	return keysOf(func(i int64) troupe.Ref { return troupe.Ref{Name: fmt.Sprintf("player-%09d", i)} })
}

func keysOf(key func(int64) troupe.Ref) (keys Keys) {
	for i := range int64(savina.Accounts) {
		keys = append(keys, key(i))
	}
	return keys
}

func (k Keys) ref(kind string, number int64) troupe.Ref {
	return troupe.Ref{Kind: kind, ID: k[number].ID, Name: k[number].Name}
}

// member is embedded by the actors that belong to a population, or send to one.
//
//troupe:ignore
type member struct {
	troupe.Actor
	keys   Keys
	number int64
}

func (m *member) OnActivate(context.Context) error {
	m.keys, _ = troupe.Service[Keys](m)
	number, _ := slices.BinarySearchFunc(m.keys, m.Ref(), func(a, b troupe.Ref) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Name, b.Name))
	})
	m.number = int64(number)
	return nil
}

func report(a troupe.Caller, v int64) error {
	out, _ := troupe.Service[savina.Results](a)
	out <- v
	return nil
}

// Prepare starts a node, which ends with the sample, and returns a workload.
func Prepare(b *compare.B, workload string, config troupe.Config, keys Keys) savina.Run {
	ctx, out, size := b.Context, savina.NewResults(), new(size)
	node, err := troupe.New(config)
	compare.Must(err)
	troupe.Provide(node, out)
	troupe.Provide(node, keys)
	troupe.Provide(node, size)
	compare.Must(node.Register(
		troupe.Virtual[Pinger]("pinger"), troupe.Virtual[Ponger]("ponger"),
		troupe.Virtual[Link]("link"),
		troupe.Virtual[Sender]("sender"), troupe.Virtual[Counter]("counter"),
		troupe.Virtual[Worker]("worker"),
		troupe.Local[Task]("task"),
		troupe.Local[Fib]("fib"),
		troupe.Virtual[Mall]("mall"), troupe.Virtual[Chameneos]("chameneos"),
		troupe.Virtual[Big]("big"),
		troupe.Virtual[Buffer]("buffer"), troupe.Virtual[Producer]("producer"),
		troupe.Virtual[Consumer]("consumer"),
		troupe.Virtual[Waiter]("waiter"), troupe.Virtual[Philosopher]("philosopher"),
		troupe.Virtual[Teller]("teller"), troupe.Virtual[Account]("account"),
		troupe.Virtual[Street]("street"), troupe.Virtual[Lounge]("lounge"),
		troupe.Virtual[Barber]("barber"), troupe.Local[Customer]("customer"),
		troupe.Local[Sky]("sky"),
		troupe.Virtual[Keeper]("keeper"), troupe.Virtual[Client]("client"),
		troupe.Virtual[Feeder]("feeder"), troupe.Virtual[Series]("series"), troupe.Virtual[Computer]("computer"),
		troupe.Virtual[Pacer]("pacer"), troupe.Virtual[Source]("source"), troupe.Virtual[Fork]("fork"),
		troupe.Virtual[Filter]("filter"), troupe.Virtual[Tagger]("tagger"), troupe.Virtual[Integrator]("integrator"),
		troupe.Virtual[Combiner]("combiner"), troupe.Virtual[Sink]("sink"),
		troupe.Local[Sieve]("sieve"),
		troupe.Virtual[Master]("master"), troupe.Pool[Solver]("solver", troupe.Size(savina.QueenWorkers)),
		troupe.Virtual[Block]("block"),
	))
	compare.Must(node.Start(ctx))
	b.Cleanup(func() { compare.Must(node.Stop(ctx)) })
	run := workloads(ctx, node, keys, out)[workload]
	return func(n int64) int64 {
		size.n = n
		return run(n)
	}
}

func workloads(ctx context.Context, node *troupe.Node, keys Keys, out savina.Results) map[string]savina.Run {
	return map[string]savina.Run{
		"pingpong": func(n int64) int64 {
			compare.Must(PingerOf(node, 0).SendStart(n))
			return <-out
		},
		"ring": func(n int64) int64 {
			compare.Must(LinkAt(node, keys.ref("link", 0)).SendPass(0, n))
			return <-out
		},
		"counting": func(n int64) int64 {
			compare.Must(SenderOf(node, 0).SendStart(n))
			return <-out
		},
		"fjthroughput": func(n int64) int64 {
			workers := make([]WorkerRef, savina.Workers)
			for i := range workers {
				workers[i] = WorkerAt(node, keys.ref("worker", int64(i)))
			}
			for i := range n {
				for _, w := range workers {
					compare.Must(w.SendWork(i, n))
				}
			}
			return out.Sum(savina.Workers)
		},
		"fjcreate": func(n int64) int64 {
			total := make(chan int64)
			go func() { total <- out.Sum(n) }()
			for i := range n {
				ref, err := troupe.Spawn[Task](node, "task", nil)
				compare.Must(err)
				compare.Must(TaskAt(node, ref).SendRun(i))
			}
			return <-total
		},
		"fib": func(n int64) int64 {
			ref, err := troupe.Spawn[Fib](node, "fib", nil)
			compare.Must(err)
			compare.Must(FibAt(node, ref).SendCompute(n))
			return <-out
		},
		"chameneos": func(n int64) int64 {
			compare.Must(MallOf(node, 0).SendOpen(n))
			return out.Sum(savina.Chameneoses)
		},
		"big": func(n int64) int64 {
			for i := range int64(savina.BigActors) {
				compare.Must(BigAt(node, keys.ref("big", i)).SendStart(n))
			}
			return out.Sum(savina.BigActors)
		},
		"buffer": func(n int64) int64 {
			compare.Must(BufferOf(node, 0).SendOpen(n))
			return <-out
		},
		"philosophers": func(n int64) int64 {
			for i := range int64(savina.Philosophers) {
				compare.Must(PhilosopherAt(node, keys.ref("philosopher", i)).SendStart(n))
			}
			return out.Sum(savina.Philosophers)
		},
		"bank": func(n int64) (total int64) {
			compare.Must(TellerOf(node, 0).SendStart(n))
			<-out
			for i := range int64(savina.Accounts) {
				balance, err := AccountAt(node, keys.ref("account", i)).Balance(ctx)
				compare.Must(err)
				total += i * balance
			}
			return total
		},
		"barber": func(n int64) int64 {
			compare.Must(StreetOf(node, 0).SendStart(n))
			return <-out
		},
		"skynet": func(n int64) int64 {
			ref, err := troupe.Spawn[Sky](node, "sky", nil)
			compare.Must(err)
			compare.Must(SkyAt(node, ref).SendSplit(0, n))
			return <-out
		},
		"dictionary": func(int64) int64 {
			for i := range int64(savina.Clients) {
				compare.Must(ClientOf(node, i).SendRun())
			}
			return out.Sum(savina.Clients)
		},
		"logmap": func(int64) int64 {
			compare.Must(FeederOf(node, 0).SendTerms())
			return out.Sum(savina.Series)
		},
		"filterbank": func(int64) int64 {
			compare.Must(PacerOf(node, 0).SendNext())
			return <-out
		},
		"sieve": func(int64) int64 {
			compare.Must(FeederOf(node, 0).SendOddNumbers())
			return <-out
		},
		"nqueens": func(int64) int64 {
			compare.Must(MasterOf(node, 0).SendAdd(nil))
			return <-out
		},
		"apsp": func(side int64) int64 {
			for i := range side * side {
				compare.Must(BlockOf(node, i).SendStart())
			}
			return out.Sum(side * side)
		},
	}
}

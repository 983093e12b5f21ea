// SPDX-License-Identifier: MIT

package main

import (
	"strconv"
	"time"

	"github.com/anthdm/hollywood/actor"
	hollywoodremote "github.com/anthdm/hollywood/remote"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/remotepb"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

// startRemote gives actors small inboxes, because the default takes 24 KB for each. The receive buffer is raised,
// because a batch of large messages exceeds it.
func startRemote(_ *compare.B, n *remote.Node) remote.Run {
	listen := hollywoodremote.New(n.Addr(n.Self), hollywoodremote.NewConfig().WithBufferSize(64<<20))
	e, err := actor.NewEngine(actor.NewEngineConfig().WithRemote(listen))
	compare.Must(err)
	encoder, local := remotepb.NewEncoder(n.Payload), map[int64]*actor.PID{}
	withpeers.SpawnAll(n, func(id int64, behavior withpeers.Actor, targets []int64) {
		a := &remoteActor{encoder: encoder, behavior: behavior}
		for _, target := range targets {
			a.targets = append(a.targets, actor.NewPID(n.Addr(n.NodeOf(target)), "a/"+strconv.FormatInt(target, 10)))
		}
		local[id] = e.Spawn(func() actor.Receiver { return a }, "a", actor.WithID(strconv.FormatInt(id, 10)), actor.WithInboxSize(16))
	})
	return n.StartSenders(func(id, rounds int64) { e.Send(local[id], withpeers.Message{Type: withpeers.Start, Value: rounds}) })
}

// remoteActor is a withpeers.Context.
type remoteActor struct {
	encoder  *remotepb.Encoder
	behavior withpeers.Actor
	targets  []*actor.PID
	c        *actor.Context
}

func (a *remoteActor) Receive(c *actor.Context) {
	a.c = c
	a.behavior.Receive(a, remotepb.Decode(c.Message()))
}

func (a *remoteActor) Send(target int64, m withpeers.Message) {
	a.c.Engine().Send(a.targets[target], a.encoder.Encode(m))
}

func (a *remoteActor) Request(target int64, m withpeers.Message) {
	a.c.Send(a.targets[target], a.encoder.Encode(m))
}

func (a *remoteActor) Respond(m withpeers.Message) { a.c.Respond(a.encoder.Encode(m)) }

func (a *remoteActor) Call(target int64, m withpeers.Message) withpeers.Message {
	reply, err := a.c.Request(a.targets[target], a.encoder.Encode(m), 30*time.Second).Result()
	compare.Must(err)
	return remotepb.Decode(reply)
}

func (a *remoteActor) Publish(m withpeers.Message) {
	event := a.encoder.Encode(m)
	for _, pid := range a.targets {
		a.c.Send(pid, event)
	}
}

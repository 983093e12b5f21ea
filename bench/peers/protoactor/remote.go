// SPDX-License-Identifier: MIT

package main

import (
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	protoremote "github.com/asynkron/protoactor-go/remote"
	"google.golang.org/grpc"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/remotepb"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

// startRemote uses grains only for the shape Virtual, because named actors are faster. The limit of gRPC's
// messages is raised, because a batch of large messages exceeds it.
func startRemote(b *compare.B, n *remote.Node) remote.Run {
	system := proto{}.system(b)
	listen := protoremote.Configure("127.0.0.1", n.Port(n.Self), protoremote.WithServerOptions(grpc.MaxRecvMsgSize(64<<20)))
	if n.Shape == remote.Virtual {
		return startGrains(system, listen, n)
	}
	protoremote.NewRemote(system, listen).Start()
	encoder, local := remotepb.NewEncoder(n.Payload), map[int64]*actor.PID{}
	withpeers.SpawnAll(n, func(id int64, behavior withpeers.Actor, targets []int64) {
		a := &remoteActor{encoder: encoder, behavior: behavior}
		for _, target := range targets {
			a.targets = append(a.targets, actor.NewPID(n.Addr(n.NodeOf(target)), actorName(target)))
		}
		pid, err := system.Root.SpawnNamed(actor.PropsFromProducer(func() actor.Actor { return a }), actorName(id))
		compare.Must(err)
		local[id] = pid
	})
	return n.StartSenders(func(id, rounds int64) {
		system.Root.Send(local[id], withpeers.Message{Type: withpeers.Start, Value: rounds})
	})
}

func actorName(id int64) string { return "a" + strconv.FormatInt(id, 10) }

// remoteActor is a withpeers.Context.
type remoteActor struct {
	encoder  *remotepb.Encoder
	behavior withpeers.Actor
	targets  []*actor.PID
	c        actor.Context
}

func (a *remoteActor) Receive(c actor.Context) {
	a.c = c
	a.behavior.Receive(a, remotepb.Decode(c.Message()))
}

func (a *remoteActor) Send(target int64, m withpeers.Message) {
	a.c.Send(a.targets[target], a.encoder.Encode(m))
}

func (a *remoteActor) Request(target int64, m withpeers.Message) {
	a.c.Request(a.targets[target], a.encoder.Encode(m))
}

func (a *remoteActor) Respond(m withpeers.Message) { a.c.Respond(a.encoder.Encode(m)) }

func (a *remoteActor) Call(target int64, m withpeers.Message) withpeers.Message {
	reply, err := a.c.RequestFuture(a.targets[target], a.encoder.Encode(m), 30*time.Second).Result()
	compare.Must(err)
	return remotepb.Decode(reply)
}

func (a *remoteActor) Publish(m withpeers.Message) {
	event := a.encoder.Encode(m)
	for _, pid := range a.targets[:m.Asked] {
		a.c.Send(pid, event)
	}
	for _, pid := range a.targets[m.Asked:] {
		a.c.Request(pid, event)
	}
}

func startGrains(system *actor.ActorSystem, listen *protoremote.Config, n *remote.Node) remote.Run {
	system.ID = remote.Name(n.Self)
	players := cluster.NewKind("player", actor.PropsFromProducer(func() actor.Actor { return new(player) }))
	grains := cluster.New(system, cluster.Configure(remote.ClusterName, fixedMembers{n}, disthash.New(), listen, cluster.WithKinds(players)))
	grains.StartMember()
	return n.VisitAll(func(_, id, earlier int64) int64 {
		reply, err := grains.Request(strconv.FormatInt(id, 10), "player", &remotepb.Ping{Value: earlier})
		compare.Must(err)
		return reply.(*remotepb.Pong).Value
	})
}

// fixedMembers is a cluster provider without discovery. It announces the members once all of them listen.
type fixedMembers struct{ n *remote.Node }

func (f fixedMembers) StartMember(c *cluster.Cluster) error {
	f.n.Meet("listens")
	var members cluster.Members
	for i := range remote.Nodes {
		members = append(members, &cluster.Member{Id: remote.Name(i), Host: "127.0.0.1", Port: int32(f.n.Port(i)), Kinds: c.GetClusterKinds()})
	}
	c.MemberList.UpdateClusterTopology(members)
	return nil
}

func (fixedMembers) StartClient(*cluster.Cluster) error { return nil }
func (fixedMembers) Shutdown(bool) error                { return nil }

type player struct {
	id     int64
	visits remote.Visits
}

func (p *player) Receive(c actor.Context) {
	switch m := c.Message().(type) {
	case *cluster.ClusterInit:
		id, err := strconv.ParseInt(m.Identity.Identity, 10, 64)
		compare.Must(err)
		p.id = id
	case *remotepb.Ping:
		c.Respond(&remotepb.Pong{Value: p.visits.Visit(p.id, m.Value)})
	}
}

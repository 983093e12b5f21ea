// SPDX-License-Identifier: MIT

package main

import (
	"strconv"
	"time"

	"ergo.services/ergo/act"
	"ergo.services/ergo/gen"
	"ergo.services/ergo/net/edf"
	"ergo.services/ergo/net/handshake"
	"ergo.services/ergo/net/proto"
	ergonode "ergo.services/ergo/node"

	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/cases/remote/withpeers"
	"github.com/troupe-go/troupe/bench/compare"
)

// startRemote starts a node without Ergo's system application, which would send usage metrics to its makers.
// So it must not use ergo.StartNode.
func startRemote(_ *compare.B, n *remote.Node) remote.Run {
	for _, m := range []any{remote.Item{}, remote.State{}, remote.Event{}, Sync{}, Synced{}, Ping{}, Pong{}, Join{}} {
		compare.Must(edf.RegisterTypeOf(m))
	}
	var options gen.NodeOptions
	options.Log.Level = gen.LogLevelError
	port := uint16(n.Port(n.Self))
	options.Network = gen.NetworkOptions{
		Cookie: remote.ClusterName, Registrar: fixedRoutes{n: n},
		Acceptors: []gen.AcceptorOptions{{Host: "127.0.0.1", Port: port, PortRange: port}},
	}
	node, err := ergonode.Start(nodeName(n.Self), options, gen.Version{Name: "ergo"})
	compare.Must(err)
	n.Meet("listens")
	for other := n.Self + 1; other < remote.Nodes; other++ { // one direction only
		_, err := node.Network().GetNode(nodeName(other))
		compare.Must(err)
	}
	time.Sleep(200 * time.Millisecond) // the pools of connections fill in the background
	spawnAll(node, n)
	return n.StartSenders(func(id, rounds int64) {
		compare.Must(node.Send(processName(id), withpeers.Message{Type: withpeers.Start, Value: rounds}))
	})
}

func spawnAll(node gen.Node, n *remote.Node) {
	var last gen.PID
	var err error
	state := remote.NewState()
	withpeers.SpawnAll(n, func(id int64, behavior withpeers.Actor, targets []int64) {
		// This version reorders the messages of a process whose ID is a multiple of 255, so an idle process takes that ID.
		for last.ID == 0 || (last.ID+1)%255 == 0 {
			last, err = node.Spawn(func() gen.ProcessBehavior { return &struct{ act.Actor }{} }, gen.ProcessOptions{})
			compare.Must(err)
		}
		a := &remoteActor{n: n, behavior: behavior, state: &state}
		for _, target := range targets {
			a.names = append(a.names, gen.ProcessID{Name: processName(target), Node: nodeName(n.NodeOf(target))})
		}
		last, err = node.SpawnRegister(processName(id), func() gen.ProcessBehavior { return a }, gen.ProcessOptions{})
		compare.Must(err)
	})
}

func nodeName(node int) gen.Atom    { return gen.Atom(remote.Name(node) + "@127.0.0.1") }
func processName(id int64) gen.Atom { return gen.Atom("a" + strconv.FormatInt(id, 10)) }

// fixedRoutes has the methods of a registrar that a node needs. The default registrar would listen on a further port.
type fixedRoutes struct {
	gen.Registrar
	n *remote.Node
}

func (f fixedRoutes) Register(gen.NodeRegistrar, gen.RegisterRoutes) (gen.StaticRoutes, error) {
	routes := map[string]gen.NetworkRoute{}
	for i := range remote.Nodes {
		routes[string(nodeName(i))] = gen.NetworkRoute{Route: gen.Route{
			Host: "127.0.0.1", Port: uint16(f.n.Port(i)),
			HandshakeVersion: handshake.Create(handshake.Options{}).Version(), ProtoVersion: proto.Create().Version(),
		}}
	}
	return gen.StaticRoutes{Routes: routes}, nil
}

func (fixedRoutes) Info() gen.RegistrarInfo { return gen.RegistrarInfo{} }
func (fixedRoutes) Version() gen.Version    { return gen.Version{Name: "fixed"} }
func (fixedRoutes) Terminate()              {}

// SPDX-License-Identifier: MIT

package cases

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/lane"
)

const (
	mobilePlayers = 10
	mobileTick    = time.Second / 30
	mobileFrame   = 229 // bytes: a live.Space with 50 creatures
	mobileWarmUp  = 10 * time.Second
	// stallAge is the age at which a client that draws 100 ms behind has run out of states.
	stallAge = 140 * time.Millisecond
	ageEvery = 4 * time.Millisecond
)

// mobileCases need Linux, root and the program ip. N is the seconds of play.
func mobileCases() (all []compare.Case) {
	for _, c := range []struct {
		name, about string
		link        badLink
	}{
		{"clean", "10 players get 30 states and send 15 inputs a second, between two network namespaces with a round trip of 80 ms: p99 age of the newest state. troupe has a lane", badLink{}},
		{"loss", "clean, with 5 % loss each way", badLink{loss: 0.05}},
		{"bursts", "clean, with outages of 60 ms on average for 5 % of the time", badLink{bursts: true}},
		{"narrow", "clean, with 2 % loss and 128 kbit/s for each player", badLink{loss: 0.02, bytesPerSecond: 16_000}},
		{"cut", "clean, and after 2 s the open connections go silent: see age_max_ms", badLink{cut: true}},
	} {
		all = append(all, compare.Case{
			Name: "mobile/" + c.name, About: c.about, N: 60, Runs: 1, Long: true, MaxRounds: 3, Timeout: 3 * time.Minute,
			Contenders: []compare.Contender{{Name: compare.Ours, New: mobilePlay(c.link, true)}, {Name: "tcp", New: mobilePlay(c.link, false)}},
		})
	}
	return all
}

// inputSink is a gate.Backend that discards inputs.
type inputSink struct{}

func (inputSink) Describe(_ string, method int32) (troupe.MethodInfo, bool) {
	return troupe.MethodInfo{Number: method, Access: troupe.AccessClient}, true
}

func (inputSink) Call(context.Context, troupe.Ref, int32, []byte) ([]byte, error) { return nil, nil }
func (inputSink) Send(troupe.Ref, int32, []byte) error                            { return nil }
func (inputSink) SessionChanged(context.Context, gate.SessionEvent) error         { return nil }

// An arrival is a state that has reached a player.
type arrival struct{ made, arrived time.Duration }

func mobilePlay(link badLink, withLane bool) func(*compare.B) func(int) {
	return func(b *compare.B) func(int) {
		network, begun := newBadNetwork(b, link), time.Now()
		g := mobileGate(b, network, withLane)
		var mu sync.Mutex
		arrivals, players := make([][]arrival, mobilePlayers), make([]*client.Client, mobilePlayers)
		for i := range players {
			cfg := client.Config{
				Dial: network.dialer("tcp", i),
				Login: func(context.Context) (client.Ticket, error) {
					return client.Ticket{Addr: serverAddr, Token: strconv.Itoa(i + 1)}, nil
				},
				OnPush: func(p client.Push) {
					mu.Lock()
					defer mu.Unlock()
					arrivals[i] = append(arrivals[i], arrival{time.Duration(binary.BigEndian.Uint64(p.Data)), time.Since(begun)})
				},
			}
			if withLane {
				cfg.Lane = network.dialer("udp", i)
			}
			var err error
			players[i], err = client.Dial(b.Context, cfg)
			compare.Must(err)
			b.Cleanup(func() { _ = players[i].Close() })
		}
		mobileTicks(g, players, begun, mobileWarmUp)
		return func(seconds int) {
			from, length := time.Since(begun), time.Duration(seconds)*time.Second
			network.measure()
			mobileTicks(g, players, begun, length)
			network.report(b, length)
			mu.Lock()
			defer mu.Unlock()
			reportAges(b, arrivals, from, length)
		}
	}
}

func mobileGate(b *compare.B, network *badNetwork, withLane bool) *gate.Gate {
	cfg := gate.Config{
		Name: "gate", Backend: inputSink{}, PlainText: true, Logger: slog.New(slog.DiscardHandler),
		Authenticate: func(_ context.Context, r gate.AuthRequest) (gate.Identity, error) {
			return gate.Identity{Player: troupe.Name("player", r.Token)}, nil
		},
	}
	var tcp net.Listener
	compare.Must(network.server.do(func() (err error) {
		if tcp, err = new(net.ListenConfig).Listen(b.Context, "tcp", serverAddr); err == nil && withLane {
			cfg.Lane, err = lane.Listen(serverAddr, lane.Config{Addr: serverAddr})
		}
		return err
	}))
	g, err := gate.New(cfg)
	compare.Must(err)
	served := make(chan error, 1)
	go func() { served <- g.ServeTCP(tcp) }()
	b.Cleanup(func() {
		compare.Must(g.Stop(b.Context))
		compare.Must(<-served)
	})
	return g
}

// mobileTicks pushes a state with its time at each tick, and sends inputs at every second one.
func mobileTicks(g *gate.Gate, players []*client.Client, begun time.Time, length time.Duration) {
	var sessions []uint64
	for _, s := range g.List() {
		sessions = append(sessions, s.Session.ID)
	}
	compare.Check("sessions", len(sessions), len(players))
	ticker := time.NewTicker(mobileTick)
	defer ticker.Stop()
	for tick, end := 0, time.Now().Add(length); (<-ticker.C).Before(end); tick++ {
		state := make([]byte, mobileFrame)
		rand.Read(state) // the gate would omit bytes that equal those of the previous state
		binary.BigEndian.PutUint64(state, uint64(time.Since(begun)))
		_, err := g.Deliver(gate.Push{Event: 1, Data: state, Volatile: true}, sessions...)
		compare.Must(err)
		for i := tick % 2; i < len(players); i += 2 {
			compare.Must(players[i].Send(1, state[:12]))
		}
	}
}

// reportAges samples the age of each player's newest state.
func reportAges(b *compare.B, players [][]arrival, from, length time.Duration) {
	var ages []time.Duration
	stalls := 0
	for i, arrivals := range players {
		compare.Check(fmt.Sprint("player ", i, " has states"), len(arrivals) > 0, true)
		for at, stalled := from, false; at < from+length; at += ageEvery {
			for len(arrivals) > 1 && arrivals[1].arrived <= at {
				arrivals = arrivals[1:]
			}
			age := at - arrivals[0].made
			if age > stallAge && !stalled {
				stalls++
			}
			ages, stalled = append(ages, age), age > stallAge
		}
	}
	slices.Sort(ages)
	b.Report("age_p50_ms", 1000*compare.Quantile(ages, 0.5))
	b.Report("age_max_ms", 1000*compare.Quantile(ages, 1))
	b.Report("stalls_per_minute", float64(stalls)/length.Minutes()/mobilePlayers)
	b.Elapsed(time.Duration(compare.Quantile(ages, 0.99) * float64(length)))
}

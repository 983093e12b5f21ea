// SPDX-License-Identifier: MIT

//go:build unix

package arena

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// BenchmarkSixNodes runs 60 rooms on six nodes in one process, with the network and the database in memory.
// Each player sends 20 commands a second. An operation takes a second. The clients allocate nothing.
func BenchmarkSixNodes(b *testing.B) {
	const rooms, seats = 60, 4
	c := gatetest.Start(b, troupetest.Config{Nodes: 6, TTL: troupe.DefaultTTL, Store: ormtest.NewMemory(), Server: func(int) server.Config {
		noLogin := func(context.Context, *http.Request) (gate.Identity, error) {
			return gate.Identity{}, errors.ErrUnsupported
		}
		return server.Config{Kinds: Kinds(), Documents: Documents(), Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: noLogin}), room.Part(room.Config{})}}
	}})
	time.Sleep(2 * time.Second) // the gates announce themselves
	var clients []*rawClient
	for i := range rooms {
		var players []troupe.Ref
		for range seats {
			player := troupe.ID("player", int64(len(clients)+1))
			players, clients = append(players, player), append(clients, dial(b, c, player))
		}
		must(b, room.Open(b.Context(), c.Node(0), troupe.Name("arena", fmt.Sprint(i)), "", players...))
	}
	ticks := time.NewTicker(time.Second / ticksPerSecond)
	defer ticks.Stop()
	play := func() {
		for range ticksPerSecond {
			<-ticks.C
			for _, client := range clients {
				must(b, client.steer())
			}
		}
	}
	for range 3 {
		play()
	}
	cpu, allocations := usage(b)
	for b.Loop() {
		play()
	}
	cpuAfter, allocationsAfter := usage(b)
	roomSeconds := rooms * b.Elapsed().Seconds()
	b.ReportMetric(float64((cpuAfter-cpu).Microseconds())/roomSeconds, "cpu-us/room-s")
	b.ReportMetric(float64(allocationsAfter-allocations)/roomSeconds, "allocs/room-s")
	for _, client := range clients {
		if client.reads.Load() < int64(client.requests)/2 {
			b.Fatalf("a client has %d updates after %d commands", client.reads.Load(), client.requests)
		}
	}
}

func must(b *testing.B, err error) {
	if err != nil {
		b.Fatal(err)
	}
}

func usage(b *testing.B) (cpu time.Duration, allocations uint64) {
	var used syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return time.Duration(used.Utime.Nano() + used.Stime.Nano()), memory.Mallocs
}

// A rawClient writes the frames of gate/PROTOCOL.md, and discards those that it receives.
type rawClient struct {
	conn     net.Conn
	buf      [512]byte
	requests uint64
	reads    atomic.Int64
}

func dial(b *testing.B, c *gatetest.Cluster, player troupe.Ref) *rawClient {
	ticket, err := c.Login(gate.Claims{Player: player})(b.Context())
	must(b, err)
	conn, err := c.Connect(b.Context(), ticket.Addr)
	must(b, err)
	b.Cleanup(func() { _ = conn.Close() })
	client, received := &rawClient{conn: conn}, make([]byte, 4096)
	hello := binary.AppendUvarint(append(client.buf[:4], 1, 1, 5, 0), uint64(len(ticket.Token)))
	must(b, client.write(append(append(hello, ticket.Token...), 0, 0, 0)))
	_, err = conn.Read(received)
	must(b, err)
	go func() {
		for err == nil {
			_, err = conn.Read(received)
			client.reads.Add(1)
		}
	}()
	return client
}

// steer makes the runner move in a circle.
func (c *rawClient) steer() error {
	c.requests++
	x, y := math.Sincos(float64(c.requests) / 20)
	b := binary.AppendUvarint(append(c.buf[:4], 2), c.requests)
	b = append(b, "\x00\x01\xff\x7f\x0a\x05arena\x10"...) // RoomSend, one-way
	b = append(b, byte(arenaSteer.Number), 0x1a, 10)
	b = binary.LittleEndian.AppendUint32(append(b, 0x15), math.Float32bits(float32(x)))
	return c.write(binary.LittleEndian.AppendUint32(append(b, 0x1d), math.Float32bits(float32(y))))
}

func (c *rawClient) write(frame []byte) error {
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	_, err := c.conn.Write(frame)
	return err
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/examples/studio/bag"
	"github.com/troupe-go/troupe/examples/studio/bots"
	"github.com/troupe-go/troupe/examples/studio/dice"
	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
	"github.com/troupe-go/troupe/gate/room"
)

func TestBotsPlayThroughACrashAndARestart(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		audit := startBots(t, 5, func(context.Context) (net.Conn, error) { return w.dial(gateNode), nil })
		for _, stop := range []func(int){w.Crash, w.Stop} {
			time.Sleep(5 * time.Second)
			stop(homeNode)
			time.Sleep(10 * time.Second)
			w.Restart(homeNode)
		}
		audit()
	})
}

// startBots returns a function that stops the bots, and checks their audit.
func startBots(t *testing.T, count int, dial func(context.Context) (net.Conn, error)) (audit func()) {
	var report bots.Report
	var err error
	end, done := make(chan time.Time), make(chan struct{})
	go func() {
		defer close(done)
		report, err = bots.Run(t.Context(), bots.Config{Dial: dial, Key: testKey, Count: count}, end)
	}()
	t.Cleanup(func() { <-done })
	return func() {
		close(end)
		<-done
		require.NoError(t, err)
		require.Greater(t, report.Purchases, count)
		t.Log(report)
	}
}

func TestClientsFollowTheirTable(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		ann, bob := w.login(gateNode, 1), w.login(gateNode, 2)
		for _, c := range []*bots.Client{ann, bob} {
			_, err := bots.Ask[*pb.Sat](c, new(pb.Sit))
			require.NoError(t, err)
		}
		for range 5 { // an odd number, so that one player has won
			_, err := bots.Ask[*pb.Rolled](ann, &pb.Roll{Opponent: 1})
			require.NoError(t, err)
		}
		for _, opponent := range []int32{0, 2, int32(room.Pot), int32(room.House)} {
			_, err := bots.Ask[*pb.Rolled](ann, &pb.Roll{Opponent: opponent})
			require.ErrorIs(t, err, bots.ErrRefused)
		}
		time.Sleep(time.Second)
		require.NoError(t, errors.Join(ann.Look(), bob.Look()))
		chips := ann.Table.Chips
		require.Equal(t, chips, bob.Table.Chips)
		require.NotEqual(t, chips[0], chips[1])

		bob = w.login(gateNode, 2)
		time.Sleep(time.Second)
		require.NoError(t, bob.Look())
		require.Equal(t, chips, bob.Table.Chips)
		_, err := bots.Ask[*pb.Stood](bob, new(pb.Stand))
		require.NoError(t, errors.Join(err, bob.Look()))
		require.Equal(t, bag.StartGold-dice.BuyIn+chips[1], bob.Bag.Gold)
	})
}

func TestBadLogins(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		expired := testKey.Ticket(1)
		_, err := protocol.Read(w.dial(gateNode), protocol.MaxBytes)
		require.Error(t, err, "a silent client is disconnected")
		time.Sleep(time.Minute)
		changed := testKey.Ticket(1)
		changed.Player++
		for _, first := range []proto.Message{expired, changed, protocol.Key("another").Ticket(1), new(pb.Buy)} {
			_, err := bots.Ask[*pb.Bag](&bots.Client{Conn: w.dial(gateNode)}, first)
			require.ErrorContains(t, err, "not a valid login ticket")
		}
	})
}

func TestBadFramesAffectOnlyTheirClient(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		c, other := w.login(gateNode, 1), w.login(gateNode, 2)
		buy, _ := protocol.ID(new(pb.Buy))
		for _, bad := range []struct {
			frame []byte
			want  error
			cause string
		}{
			{protocol.Append(nil, 99, nil), bots.ErrRefused, "no such route"},
			{protocol.Append(nil, buy, []byte{0xff}), bots.ErrRefused, "malformed body"},
			{protocol.Append(nil, buy, make([]byte, 100_000))[:16], bots.ErrClosed, "100008"},
		} {
			_, err := c.Write(bad.frame)
			require.NoError(t, err)
			_, err = c.Receive()
			require.ErrorIs(t, err, bad.want)
			require.ErrorContains(t, err, bad.cause)
			require.NoError(t, other.Look())
		}
	})
}

func TestConsoleCountsAttachedClients(t *testing.T) {
	inWorld(t, func(t *testing.T, w world) {
		players := func() (sum int) {
			time.Sleep(5 * time.Second)
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/admin/api/cluster", nil)
			request.RemoteAddr = "127.0.0.1:1"
			response := httptest.NewRecorder()
			w.Server(voterNode).AdminHandler().ServeHTTP(response, request)
			require.Equal(t, http.StatusOK, response.Code, response.Body)
			var cluster struct{ Nodes []struct{ Players int } }
			require.NoError(t, json.Unmarshal(response.Body.Bytes(), &cluster))
			for _, node := range cluster.Nodes {
				sum += node.Players
			}
			return sum
		}
		first := w.login(gateNode, 1)
		record(first)
		record(w.login(homeNode, 2))
		require.Equal(t, 2, players())
		require.NoError(t, first.Close())
		require.Equal(t, 1, players())
	})
}

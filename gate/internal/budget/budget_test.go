// SPDX-License-Identifier: MIT

package budget

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/jobs"
)

// The budgets of one operation. A count that is not listed has the budget 0. go test -v prints the
// present counts. Lower a budget when a change saves work.
var (
	send            = cost{}
	call            = cost{}
	remoteCall      = cost{allocations: 9, frames: 2}
	save            = cost{allocations: 25, requests: 1}
	saveWithHistory = cost{allocations: 45, requests: 1}
	transfer        = cost{allocations: 77, requests: 1}
	remoteTransfer  = cost{allocations: 110, requests: 1, frames: 4}
	// These take virtual time, so periodic work makes their allocations vary by a few percent.
	// A durable message is three commits: those of its sender, of the queue and of its receiver.
	durableMessage = cost{allocations: 190, requests: 3.2, frames: 2}
	visit          = cost{allocations: 480, requests: 3.1, raftEntries: 1.2, frames: 1.4}
	// A login asks the two other nodes for an older session. It needs 45 fewer allocations if the player's node is the Raft leader.
	login = cost{allocations: 790, requests: 2, raftEntries: 1, frames: 7}
	move  = cost{allocations: 33, frames: 2.1}
)

func TestSend(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		player := PlayerOf(w.Node(0), 0)
		_, err := player.Ping(t.Context())
		require.NoError(t, err)
		w.checkEach(send, func() { w.must(player.SendPing()) })
		pings, err := player.Ping(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 2*repetitions+2, pings)
	})
}

func TestCall(t *testing.T)       { testCall(t, 0, call) }
func TestRemoteCall(t *testing.T) { testCall(t, 1, remoteCall) }

func testCall(t *testing.T, id int64, budget cost) {
	ctx := context.Background() // calls have a fast path for this context
	simulate(t, func(_ *testing.T, w *world) {
		player := PlayerOf(w.Node(0), id)
		w.checkEach(budget, func() {
			_, err := player.Ping(ctx)
			w.must(err)
		})
	})
}

func TestSave(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		w.checkEach(save, func() { w.must(PlayerOf(w.Node(0), 0).Earn(t.Context())) })
	})
}

func TestSaveWithHistory(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		w.checkEach(saveWithHistory, func() { w.must(BankOf(w.Node(0), 0).Earn(t.Context())) })
	})
}

// The transfers run one at a time, so each pays for a whole commit.
func TestTransfer(t *testing.T)       { testTransfer(t, 3, transfer) }
func TestRemoteTransfer(t *testing.T) { testTransfer(t, 1, remoteTransfer) }

func testTransfer(t *testing.T, payee int64, budget cost) {
	simulate(t, func(t *testing.T, w *world) {
		n := w.Node(0)
		w.checkEach(budget, func() {
			w.must(troupe.Atomically(t.Context(), n, PlayerOf(n, 0).StepAdd(-1), PlayerOf(n, payee).StepAdd(1)))
		})
	})
}

// TestDurableMessage covers the outbox, the queue and the receiver.
func TestDurableMessage(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		sender, receiver := BankOf(w.Node(0), 0), BankOf(w.Node(1), 1)
		var sent int64
		w.checkEach(durableMessage, func() {
			w.must(sender.Notify(t.Context(), 1))
			sent++
			time.Sleep(20 * time.Millisecond)
		})
		received, err := receiver.Received(t.Context())
		require.NoError(t, err)
		require.Equal(t, sent, received)
	})
}

// TestJobVisit visits offline players at the default pace. PlaceBy puts 2/3 of them on other nodes than the job,
// where scheduling decides how many claims share an entry. Package jobs bounds the visits on its own node.
func TestJobVisit(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		n, runs := w.Node(0), 0
		w.check(visit, storedPlayers, func() {
			runs++
			name := fmt.Sprint("gift-", runs)
			w.must(jobs.Start(t.Context(), n, name, PlayerOf(n, 0).StepAdd(1), jobs.All()))
			time.Sleep(4 * time.Second)
			status, err := jobs.Get(t.Context(), n, name)
			require.NoError(t, err)
			require.EqualValues(t, storedPlayers, status.Done)
		})
	})
}

// TestLogin reaches from a signed token to the first reply of a stored player on another node than its gate.
func TestLogin(t *testing.T) {
	simulate(t, func(t *testing.T, w *world) {
		id := int64(1)
		w.checkEach(login, func() {
			_, err := w.login(id, client.Config{}).Call(t.Context(), playerPing.Number, nil)
			w.must(err)
			id += 3
			time.Sleep(20 * time.Millisecond) // for the fence
		})
	})
}

// TestMove has ten players who see each other, and move once per tick. Their gate, their actors and their
// zone are on three nodes.
func TestMove(t *testing.T) {
	const players, ticks, zone = 10, 40, 2
	simulate(t, func(t *testing.T, w *world) {
		var clients []*client.Client
		var pushes atomic.Int64
		for i := range int64(players) {
			id := 3*i + 1
			clients = append(clients, w.login(id, client.Config{OnPush: func(client.Push) { pushes.Add(1) }}))
			time.Sleep(100 * time.Millisecond)
			w.must(PlayerOf(w.Node(1), id).Enter(t.Context(), zone))
		}
		w.check(move, players*ticks, func() {
			for range ticks {
				for _, c := range clients {
					w.must(c.Send(playerMove.Number, nil))
					synctest.Wait()
				}
				w.must(ZoneOf(w.Node(2), zone).Tick(t.Context()))
				time.Sleep(100 * time.Millisecond)
			}
		})
		require.GreaterOrEqual(t, pushes.Load(), int64(2*players*ticks))
	})
}

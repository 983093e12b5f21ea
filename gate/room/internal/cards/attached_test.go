// SPDX-License-Identifier: MIT

package cards_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/transport/memory"
)

const heartbeatInterval = 2 * time.Second

// In this protocol, a frame is a line with a route and a body. An empty line is a heartbeat. Clients receive only pushes and failures.
var lines = gate.Framing{
	Size: func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
	Decode: func(line []byte) (gate.Frame, error) {
		route, body, hasBody := bytes.Cut(line, []byte(" "))
		return gate.Frame{Route: string(route), Body: body, Heartbeat: !hasBody}, nil
	},
	Encode: func(b []byte, m gate.Frame) []byte {
		if m.Number != 0 {
			return b
		}
		return fmt.Appendf(b, "%s %s\n", m.Route, m.Body)
	},
	Failed:            func(b []byte, _ gate.Frame, status *gate.StatusError) []byte { return fmt.Appendln(b, status.Text) },
	HeartbeatInterval: heartbeatInterval,
	RequestTimeout:    4 * time.Second,
}

type attachedBot struct {
	net.Conn
	ref   troupe.Ref
	beats *time.Ticker

	mu       sync.Mutex
	received []string
}

// attach connects a client to the last node.
func (w *world) attach(id int64) *attachedBot {
	near, far := memory.Pipe()
	w.t.Cleanup(func() { near.Close() })
	b := &attachedBot{Conn: near, ref: troupe.ID("player", id), beats: time.NewTicker(heartbeatInterval)}
	require.NoError(w.t, w.Gate(w.Size()-1).Attach(w.t.Context(), far, gate.Identity{Player: b.ref}, lines))
	go func() {
		for scanner := bufio.NewScanner(near); scanner.Scan(); {
			b.mu.Lock()
			b.received = append(b.received, scanner.Text())
			b.mu.Unlock()
		}
	}()
	go func() {
		for {
			select {
			case <-b.beats.C:
				fmt.Fprintln(near)
			case <-w.t.Context().Done():
				return
			}
		}
	}()
	return b
}

// take returns what the client has received since the last call.
func (b *attachedBot) take() (received []string) {
	wait(time.Second)
	b.mu.Lock()
	defer b.mu.Unlock()
	received, b.received = b.received, nil
	return received
}

func (w *world) seat(players ...troupe.Ref) {
	require.NoError(w.t, room.Open(w.t.Context(), w.Node(0), troupe.Name("ring", "first"), "", players...))
	wait(200 * time.Millisecond)
}

func (w *world) spectate(id int64) {
	require.NoError(w.t, cards.PlayerOf(w.Node(0), id).Look(w.t.Context(), "ring", "first"))
}

// showingCount are rules whose snapshot has the client's seat and RingData.Count.
func showingCount(r *cards.Ring) rules {
	return rules{Show: func(seat room.Seat, client room.Audience) {
		gate.JSON.Push(r, client, "state", []int32{int32(seat), r.Doc.Data.Count})
	}}
}

// moveAndPush is move with a message for attached clients.
func moveAndPush(ctx context.Context, r *cards.Ring, then int32) error {
	gate.JSON.Push(r, r, "hit", r.Doc.Data.Count+1)
	return move(ctx, r, then)
}

func TestOneRoomSeatsBothKindsOfClient(t *testing.T) {
	inWorld(t, 3, cards.Script{Rules: showingCount, Command: moveAndPush}, func(t *testing.T, w *world) {
		ann, bob := w.connect(1), w.attach(2)
		w.seat(ann.ref, bob.ref)
		require.NoError(t, ann.Punch(t.Context(), succeed))
		require.Error(t, ann.Punch(t.Context(), explode))
		require.Error(t, ann.Throw(t.Context(), fail))
		require.Equal(t, []string{"state [1,0]", "hit 1"}, bob.take())

		fmt.Fprintln(bob, "throw", fail)
		require.Equal(t, []string{"refused"}, bob.take())
		fmt.Fprintln(bob, "throw", succeed)
		fmt.Fprintln(bob, "punch", finish)
		require.Equal(t, []string{"hit 2", "hit 3"}, bob.take())
		require.Equal(t, []int32{1, 2, 3}, ann.received())
		fmt.Fprintln(bob, "punch", succeed)
		require.Equal(t, []string{room.ErrNoSeat.Text}, bob.take())
	})
}

func TestAudiencesOfARoom(t *testing.T) {
	script := cards.Script{
		Rules: func(r *cards.Ring) rules {
			all := showingCount(r)
			all.Open = func(context.Context, room.Opening[cards.Ticket]) error { return gate.JSON.Push(r, r, "opened", 0) }
			return all
		},
		Command: func(_ context.Context, r *cards.Ring, seat int32) error {
			require.ErrorIs(t, gate.JSON.Push(r, r, "large", strings.Repeat("x", 128<<10)), troupe.ErrTooLarge)
			require.NoError(t, gate.JSON.Push(r, r.To(room.Seat(seat)), "to", seat))
			return gate.JSON.Push(r, r, "all", seat)
		},
	}
	inWorld(t, 3, script, func(t *testing.T, w *world) {
		ann, bob, eve := w.attach(1), w.attach(2), w.attach(3)
		w.seat(ann.ref, bob.ref)
		w.spectate(3)
		fmt.Fprint(ann, "punch 1\npunch -1\npunch 7\n")
		require.Equal(t, []string{"opened 0", "state [0,0]", "all 1", "all -1", "all 7"}, ann.take())
		require.Equal(t, []string{"opened 0", "state [1,0]", "to 1", "all 1", "all -1", "all 7"}, bob.take())
		require.Equal(t, []string{"state [-1,0]", "all 1", "to -1", "all -1", "all 7"}, eve.take())
	})
}

func TestShowFollowsLoginsAndNewInstances(t *testing.T) {
	inWorld(t, 3, cards.Script{Rules: showingCount, Command: moveAndPush}, func(t *testing.T, w *world) {
		ann, eve := w.attach(1), w.attach(3)
		w.seat(ann.ref)
		w.spectate(3)
		fmt.Fprintln(ann, "throw", succeed)
		wait(time.Minute)
		require.Equal(t, []string{"state [0,0]", "hit 1"}, ann.take())
		require.Equal(t, []string{"state [-1,0]", "hit 1"}, eve.take())

		ann = w.attach(1)
		require.Equal(t, []string{"state [0,1]"}, ann.take())
		require.Empty(t, eve.take())

		for node := range 2 {
			w.Crash(node)
			wait(10 * time.Second)
			w.Restart(node)
		}
		ring := troupe.Name("ring", "first")
		wait(time.Minute)
		ann.take()
		eve.take()
		for node := range 3 {
			if host, _ := w.Node(node).Inspect().Where(ring); host == w.Name(node) {
				require.NoError(t, w.Node(node).Inspect().Panic(t.Context(), ring))
				break
			}
		}
		wait(5 * time.Second)
		require.Equal(t, []string{"state [0,1]"}, slices.Compact(ann.take()))
		require.Equal(t, []string{"state [-1,1]"}, slices.Compact(eve.take()))
	})
}

func TestAPanicOfShowAffectsOnlyItsClient(t *testing.T) {
	script := cards.Script{Command: moveAndPush, Rules: func(*cards.Ring) rules {
		return rules{Show: func(room.Seat, room.Audience) { panic("a seat is used as an index") }}
	}}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann := w.attach(1)
		w.seat(ann.ref)
		fmt.Fprintln(ann, "punch", succeed)
		w.attach(3)
		w.spectate(3)
		fmt.Fprintln(ann, "punch", succeed)
		require.Equal(t, []string{"hit 1", "hit 2"}, ann.take())
		require.Equal(t, 1, w.timesLogged("room: event not sent"))
	})
}

func TestATrackerCanPushToItsRoom(t *testing.T) {
	var tracker live.Tracker
	script := cards.Script{Command: func(ctx context.Context, r *cards.Ring, then int32) error {
		require.NoError(t, tracker.Track(r, &r.Doc.Data, func(updates []live.Update) { gate.JSON.Push(r, r, "count", updates[0].Value) }))
		return move(ctx, r, then)
	}}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		ann := w.attach(1)
		w.seat(ann.ref)
		fmt.Fprintln(ann, "punch", succeed)
		wait(60 * time.Millisecond)
		ann.mu.Lock()
		defer ann.mu.Unlock()
		require.Equal(t, []string{"count 1"}, ann.received)
	})
}

func TestTheLastChangesPrecedeTheResult(t *testing.T) {
	var tracker live.Tracker
	script := cards.Script{
		Rules: func(r *cards.Ring) rules {
			require.NoError(t, tracker.Track(r, &r.Doc.Data, func(updates []live.Update) { gate.JSON.Push(r, r, "count", updates[0].Value) }))
			return rules{Every: 500 * time.Millisecond, Finish: func(bool) { gate.JSON.Push(r, r, "over", 0) }}
		},
		Command: move,
	}
	inWorld(t, 1, script, func(t *testing.T, w *world) {
		troupe.Provide(w.Node(0), &cards.Build{Options: func(p *cards.Player, opts *room.Options[cards.Ticket, cards.Prize]) {
			opts.Result = func(context.Context, room.Result[cards.Prize]) error {
				return gate.JSON.Push(p, &p.Client, "result", 0)
			}
		}})
		ann := w.attach(1)
		w.seat(ann.ref)
		fmt.Fprintln(ann, "punch", succeed)
		wait(time.Millisecond) // the next update is not due yet
		fmt.Fprintln(ann, "punch", finish)
		require.Equal(t, []string{"count 1", "count 2", "over 0", "result 0"}, ann.take())
	})
}

func TestASilentAttachedClientIsAbsent(t *testing.T) {
	script := cards.Script{Rules: func(r *cards.Ring) rules {
		all := showingCount(r)
		all.Status = func(seat room.Seat, status room.Status) { gate.JSON.Push(r, r.To(0), fmt.Sprint("seat", seat), status) }
		return all
	}}
	inWorld(t, 3, script, func(t *testing.T, w *world) {
		ann, bob := w.attach(1), w.attach(2)
		w.seat(ann.ref, bob.ref)
		wait(time.Minute)
		require.ElementsMatch(t, []string{"state [0,0]", "seat0 1", "seat1 1"}, ann.take())
		bob.take()

		bob.beats.Stop()
		wait(2*heartbeatInterval + 2*time.Second)
		require.Equal(t, []string{"seat1 0"}, ann.take())
		fmt.Fprintln(bob)
		require.Equal(t, []string{"seat1 1"}, ann.take())
		require.Equal(t, []string{"state [1,0]"}, bob.take())
	})
}

func TestASilentAttachedClientGetsNoMatch(t *testing.T) {
	inWorld(t, 3, cards.Script{Rules: showingCount}, func(t *testing.T, w *world) {
		silent, bob, eve := w.attach(1), w.attach(2), w.attach(3)
		fmt.Fprintln(silent, "search 0")
		silent.beats.Stop()
		wait(10 * time.Second)
		fmt.Fprintln(bob, "search 0")
		wait(10 * time.Second)
		require.Empty(t, bob.take())
		fmt.Fprintln(eve, "search 0")
		wait(5 * time.Second)
		require.ElementsMatch(t, []string{"state [0,0]", "state [1,0]"}, append(bob.take(), eve.take()...))
		require.Empty(t, silent.take())
	})
}

func TestABusyRoomDiscardsACommandAfterItsTimeout(t *testing.T) {
	const block = -1
	script := cards.Script{Command: func(ctx context.Context, r *cards.Ring, then int32) error {
		if then == block {
			time.Sleep(9 * time.Second)
			return nil
		}
		return moveAndPush(ctx, r, then)
	}}
	inWorld(t, 3, script, func(t *testing.T, w *world) {
		ann, bob := w.connect(1), w.attach(2)
		w.seat(ann.ref, bob.ref)
		require.NoError(t, ann.SendPunch(block))
		wait(100 * time.Millisecond)
		fmt.Fprintln(bob, "throw", succeed)
		wait(15 * time.Second)
		fmt.Fprintln(bob, "throw", succeed)
		require.Equal(t, []string{"server overloaded: timed out; outcome unknown", "hit 1"}, bob.take())

		require.NoError(t, ann.SendPunch(block))
		wait(100 * time.Millisecond)
		fmt.Fprintln(bob, "sendPunch", succeed)
		wait(15 * time.Second)
		require.Equal(t, []string{"hit 2"}, bob.take(), "a one-way command is the effect of a request that has succeeded")
	})
}

func TestTakingASeatInAnAtomicHandlerIsNotDone(t *testing.T) {
	inWorld(t, 1, cards.Script{Rules: showingCount}, func(t *testing.T, w *world) {
		ann := w.attach(1)
		fmt.Fprintln(ann, "atomicPlay 0")
		require.Equal(t, []string{"not done, try again"}, ann.take())
	})
}

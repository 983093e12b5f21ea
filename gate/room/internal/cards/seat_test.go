// SPDX-License-Identifier: MIT

package cards_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
)

func TestCommandDoesNotReachTheNextRoom(t *testing.T) {
	for name, delay := range map[string]func(w *world, link *gatetest.Link, gate int){
		"resume": func(_ *world, link *gatetest.Link, _ int) { link.Cut() },
		"resume at another gate": func(w *world, link *gatetest.Link, gate int) {
			link.Cut()
			time.AfterFunc(time.Second, func() { w.Gate(gate).Drain(w.t.Context()) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, cards.Script{Command: move}, func(t *testing.T, w *world) {
				link := w.Link(gatetest.LinkConfig{RoundTrip: 50 * time.Millisecond})
				ann, bob := w.connectBy(link.Dial, 1, client.Config{Login: w.firstAt(1, 2)}), w.connect(2)
				w.open("first", ann, bob)
				require.NoError(t, ann.Punch(t.Context(), succeed))
				delay(w, link, 2)
				require.NoError(t, ann.SendPunch(succeed))
				w.rematch(ann, bob)
				requireNoSeat(t, ann.Punch(t.Context(), succeed))
				require.NoError(t, ann.Punch(t.Context(), succeed))
				require.Equal(t, 1, w.savedCount("second"))
				require.Zero(t, ann.session.Stats().Reloads)
			})
		})
	}
}

func TestCommandDoesNotReachASeatThatTheServerHasRequested(t *testing.T) {
	inWorld(t, 1, cards.Script{Command: move}, func(t *testing.T, w *world) {
		link, player := w.Link(gatetest.LinkConfig{}), troupe.ID("player", 1)
		ann := w.connectBy(link.Dial, 1, client.Config{})
		w.open("first", ann)
		require.NoError(t, ann.LeaveParty(t.Context()))
		wait(time.Second)
		link.Cut()
		require.NoError(t, w.Node(0).Call(t.Context(), player, "Leave", nil))
		require.NoError(t, w.Node(0).Call(t.Context(), player, "Private", nil, "ring", ""))
		requireNoSeat(t, ann.Punch(t.Context(), succeed))
		require.NoError(t, ann.Punch(t.Context(), succeed))
	})
}

// The client sends a command every 30 ms until it sees the next room, whatever else it sends.
func TestCommandsInTransitMissTheNextRoom(t *testing.T) {
	leave := func(w *world, ann *bot) { require.NoError(w.t, w.Node(0).Call(w.t.Context(), ann.ref, "Leave", nil)) }
	for name, change := range map[string]func(w *world, ann *bot){
		"by the server, after a request": func(w *world, ann *bot) {
			require.NoError(w.t, ann.SendLeaveParty())
			wait(200 * time.Millisecond)
			leave(w, ann)
			require.NoError(w.t, w.Node(0).Call(w.t.Context(), ann.ref, "Private", nil, "ring", ""))
		},
		"by a timer of the player, after a request without a seat": func(w *world, ann *bot) {
			leave(w, ann)
			wait(time.Second)
			require.NoError(w.t, ann.LeaveParty(w.t.Context()))
			player, _ := w.players.Load(ann.ref)
			p := player.(*cards.Player)
			require.NoError(w.t, p.Do(func(context.Context) {
				p.After(0, func(ctx context.Context) { assert.NoError(w.t, p.PlayPrivately(ctx, "ring", "")) })
			}))
		},
		"by the client": func(w *world, ann *bot) {
			require.NoError(w.t, ann.SendLeave())
			require.NoError(w.t, ann.SendPrivate("ring", ""))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, cards.Script{Command: move}, func(t *testing.T, w *world) {
				for node := range 3 {
					link := w.Link(gatetest.LinkConfig{RoundTrip: 300 * time.Millisecond})
					id, first := int64(node+1), fmt.Sprint("first", node)
					ann := w.connectBy(link.Dial, id, client.Config{Login: w.firstAt(id, node)})
					w.open(first, ann)
					wait(time.Second)
					var sender sync.WaitGroup
					sender.Go(func() {
						for try := 0; try < 100 && ann.roomKey() == first; try++ {
							assert.NoError(t, ann.SendPunch(succeed))
							time.Sleep(30 * time.Millisecond)
						}
					})
					change(w, ann)
					sender.Wait()
					require.NotEqual(t, first, ann.roomKey())
					require.NoError(t, ann.Punch(t.Context(), succeed))
					require.Equal(t, 1, w.savedCount(ann.roomKey()), "gate %d", node)
				}
			})
		})
	}
}

func TestProbeDoesNotShortenASession(t *testing.T) {
	inWorld(t, 1, cards.Script{Command: move}, func(t *testing.T, w *world) {
		link := w.Link(gatetest.LinkConfig{})
		var pause sync.Once
		onState := func(e client.Event) {
			if e.State == client.Disconnected {
				pause.Do(func() { time.Sleep(60 * time.Second) })
			}
		}
		ann := w.connectBy(link.Dial, 1, client.Config{OnState: onState})
		w.open("first", ann)
		link.Cut()
		wait(2 * time.Minute)
		require.NoError(t, ann.LeaveParty(t.Context()))
		require.Zero(t, ann.session.Stats().Reloads)
	})
}

func TestCommandBetweenSessions(t *testing.T) {
	for name, hasRematch := range map[string]bool{"same room": false, "next room": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, cards.Script{Command: move}, func(t *testing.T, w *world) {
				login, logins := w.firstAt(1, 0), 0
				slowLogin := func(ctx context.Context) (client.Ticket, error) {
					time.Sleep(time.Duration(logins) * 4 * time.Second)
					logins = 1
					return login(ctx)
				}
				reloaded := make(chan struct{})
				onState := func(e client.Event) {
					if e.State == client.Reload {
						close(reloaded)
					}
				}
				ann, bob := w.connectBy(w.Dial, 1, client.Config{Login: slowLogin, OnState: onState}), w.connect(2)
				w.open("earlier", ann, bob)
				require.NoError(t, bob.Punch(t.Context(), finish))
				wait(time.Second)
				w.open("first", ann, bob)
				w.RestartAll()
				<-reloaded
				if !hasRematch {
					require.NoError(t, ann.Punch(t.Context(), succeed))
					return
				}
				w.rematch(ann, w.connect(2))
				requireNoSeat(t, ann.Punch(t.Context(), succeed))
				require.NoError(t, ann.Punch(t.Context(), succeed))
			})
		})
	}
}

func TestCommandRightAfterTheReplyWithTheSeat(t *testing.T) {
	inWorld(t, 3, cards.Script{Command: move}, func(t *testing.T, w *world) {
		for node := range 3 {
			ann := w.connectBy(w.Dial, 1, client.Config{Login: w.firstAt(1, node)})
			for range 5 {
				require.NoError(t, ann.Private(t.Context(), "ring", ""))
				require.NoError(t, ann.Punch(t.Context(), succeed))
				require.NoError(t, ann.Leave(t.Context()))
			}
			wait(time.Second)
		}
	})
}

func TestSilentPlayerIsAbsent(t *testing.T) {
	for name, bytesPerTick := range map[string]int{"still": 0, "busy": 600} {
		t.Run(name, func(t *testing.T) {
			var absent sync.Map
			script := cards.Script{Rules: func(r *cards.Ring) rules {
				tick := func() {
					r.Doc.Data.Chat = []string{strings.Repeat(time.Now().Format("05.000"), bytesPerTick/6)}
				}
				status := func(seat room.Seat, status room.Status) {
					if status == room.Absent {
						absent.Store(seat, true)
					}
				}
				return rules{Tick: tick, Status: status}
			}}
			inWorld(t, 3, script, func(t *testing.T, w *world) {
				link := w.Link(gatetest.LinkConfig{})
				slow := w.Link(gatetest.LinkConfig{RoundTrip: 1500 * time.Millisecond})
				ann, bob := w.connectBy(link.Dial, 1, client.Config{SilenceTimeout: -1}), w.connectBy(slow.Dial, 2, client.Config{})
				w.open("first", ann, bob)
				wait(12 * time.Second)
				require.NoError(t, ann.LeaveParty(t.Context()))
				link.Cut()
				wait(10 * time.Second)
				_, isAbsent := absent.Load(room.Seat(0))
				require.True(t, isAbsent)
				_, isAbsent = absent.Load(room.Seat(1))
				require.False(t, isAbsent, "a slow client that sends nothing")
			})
		})
	}
}

// firstAt logs in at the gate of a node, and later at any gate.
func (w *world) firstAt(id int64, node int) func(context.Context) (client.Ticket, error) {
	claims := gate.Claims{Player: troupe.ID("player", id), Gate: w.Name(node)}
	return func(ctx context.Context) (client.Ticket, error) {
		login := w.Login(claims)
		claims.Gate = ""
		return login(ctx)
	}
}

// rematch lets bob end the room, and opens the room "second".
func (w *world) rematch(ann, bob *bot) {
	require.NoError(w.t, bob.Punch(w.t.Context(), finish))
	wait(100 * time.Millisecond)
	w.open("second", ann, bob)
}

func requireNoSeat(t *testing.T, err error) {
	t.Helper()
	var status *client.StatusError
	require.ErrorAs(t, err, &status)
	require.Equal(t, room.ErrNoSeat.Code, status.User)
}

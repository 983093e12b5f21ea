// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"database/sql"
	"encoding/binary"
	"math"
	"math/rand/v2"

	"github.com/heroiclabs/nakama-common/runtime"
)

// The rules of the arena, as in ../game/arena.
const (
	arenaSeats = 4
	arenaCoins = 8
	arenaSize  = 480
	matchTicks = 180 * ticksPerSecond
	speed      = 8 // per tick
	reach      = 18
	// stepsPerUnit is the precision of a position in a frame.
	stepsPerUnit = 32
)

type runner struct {
	pos, dir [2]float32
	coins    uint16
}

type coin struct{ x, y uint16 }

func newCoin() coin {
	return coin{uint16(20 + rand.IntN(arenaSize-40)), uint16(20 + rand.IntN(arenaSize-40))}
}

// arena is an authoritative match that begins with its fourth player. An input is a direction as two float32.
type arena struct {
	seatOf  map[string]int // by session
	runners []runner
	coins   [arenaCoins]coin
	ticks   int // left
}

func newArena(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule) (runtime.Match, error) {
	a := &arena{seatOf: map[string]int{}, ticks: matchTicks}
	for i := range a.coins {
		a.coins[i] = newCoin()
	}
	return a, nil
}

func (a *arena) MatchInit(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, map[string]any) (any, int, string) {
	return a, ticksPerSecond, ""
}

func (a *arena) MatchJoinAttempt(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, _ runtime.MatchDispatcher, _ int64, _ any, who runtime.Presence, _ map[string]string) (any, bool, string) {
	seat := len(a.runners)
	if seat == arenaSeats {
		return a, false, "the arena is full"
	}
	a.seatOf[who.GetSessionId()] = seat
	a.runners = append(a.runners, runner{pos: [2]float32{float32(40 + seat%2*400), float32(40 + seat/2*400)}})
	return a, true, ""
}

func (a *arena) MatchJoin(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, []runtime.Presence) any {
	return a
}

func (a *arena) MatchLeave(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, _ runtime.MatchDispatcher, _ int64, _ any, gone []runtime.Presence) any {
	for _, who := range gone {
		a.runners[a.seatOf[who.GetSessionId()]].dir = [2]float32{}
		delete(a.seatOf, who.GetSessionId())
	}
	if len(a.seatOf) == 0 {
		return nil // ends the match
	}
	return a
}

func (a *arena) MatchLoop(_ context.Context, logger runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, to runtime.MatchDispatcher, _ int64, _ any, inputs []runtime.MatchData) any {
	if len(a.runners) < arenaSeats {
		return a
	}
	for _, input := range inputs {
		seat, seated := a.seatOf[input.GetSessionId()]
		if data := input.GetData(); seated && len(data) == positionSize {
			a.steer(seat, float32At(data), float32At(data[4:]))
		}
	}
	collected := a.step()
	err := to.BroadcastMessage(opState, a.frame(collected || a.ticks%ticksPerSecond == 0), nil, nil, true)
	if err != nil {
		logger.Error("arena: broadcast failed: %v", err)
	}
	if a.ticks == 0 {
		return nil
	}
	return a
}

func float32At(data []byte) float32 { return math.Float32frombits(binary.LittleEndian.Uint32(data)) }

func (a *arena) steer(seat int, x, y float32) {
	length := float32(max(math.Hypot(float64(x), float64(y)), 1))
	if length < math.MaxFloat32 { // also false for NaN
		a.runners[seat].dir = [2]float32{x / length, y / length}
	}
}

// step reports whether a runner has collected a coin.
func (a *arena) step() (collected bool) {
	for i := range a.runners {
		r := &a.runners[i]
		for axis := range r.pos {
			r.pos[axis] = min(max(r.pos[axis]+speed*r.dir[axis], 0), arenaSize)
		}
		for c, coin := range a.coins {
			dx, dy := r.pos[0]-float32(coin.x), r.pos[1]-float32(coin.y)
			if dx*dx+dy*dy < reach*reach {
				r.coins++
				a.coins[c] = newCoin()
				collected = true
			}
		}
	}
	a.ticks--
	return collected
}

// frame is a list of uint16: the runners' positions, and if full, the seconds left, the scores and the coins' positions.
func (a *arena) frame(full bool) []byte {
	frame := make([]byte, 0, 64)
	add := func(v uint16) { frame = binary.LittleEndian.AppendUint16(frame, v) }
	for _, r := range a.runners {
		add(uint16(r.pos[0] * stepsPerUnit))
		add(uint16(r.pos[1] * stepsPerUnit))
	}
	if !full {
		return frame
	}
	add(uint16((a.ticks + ticksPerSecond - 1) / ticksPerSecond))
	for _, r := range a.runners {
		add(r.coins)
	}
	for _, c := range a.coins {
		add(c.x)
		add(c.y)
	}
	return frame
}

func (a *arena) MatchTerminate(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, int) any {
	return a
}

func (a *arena) MatchSignal(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, string) (any, string) {
	return a, ""
}

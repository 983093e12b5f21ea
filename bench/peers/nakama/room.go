// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"database/sql"
	"encoding/binary"
	"strconv"
	"sync"

	"github.com/heroiclabs/nakama-common/runtime"
)

const (
	seats          = 10
	ticksPerSecond = 20
	positionSize   = 8 // x and y as two float32
	opState        = 2
)

// rooms has the ID of each room's match.
type rooms struct {
	handler string // the name in RegisterMatch
	mu      sync.Mutex
	matches map[int]string
}

// find returns the match of a room, which the first call creates.
func (r *rooms) find(ctx context.Context, nk runtime.NakamaModule, number int) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if match, ok := r.matches[number]; ok {
		return match, nil
	}
	match, err := nk.MatchCreate(ctx, r.handler, nil)
	if err != nil {
		return "", err
	}
	if r.matches == nil {
		r.matches = map[int]string{}
	}
	r.matches[number] = match
	return match, nil
}

// room is an authoritative match. A move is one position. Each tick broadcasts its number and
// the positions of all seats.
type room struct {
	seatOf    map[string]int // by session
	positions [seats * positionSize]byte
	used      bool
}

func newRoom(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule) (runtime.Match, error) {
	return &room{seatOf: map[string]int{}}, nil
}

func (r *room) MatchInit(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, map[string]any) (any, int, string) {
	return r, ticksPerSecond, ""
}

func (r *room) MatchJoinAttempt(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, _ runtime.MatchDispatcher, _ int64, _ any, who runtime.Presence, metadata map[string]string) (any, bool, string) {
	seat, err := strconv.Atoi(metadata["seat"])
	if err != nil || seat < 0 || seat >= seats {
		return r, false, "no such seat"
	}
	r.seatOf[who.GetSessionId()] = seat
	r.used = true
	return r, true, ""
}

func (r *room) MatchJoin(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, []runtime.Presence) any {
	return r
}

func (r *room) MatchLeave(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, _ runtime.MatchDispatcher, _ int64, _ any, gone []runtime.Presence) any {
	for _, who := range gone {
		delete(r.seatOf, who.GetSessionId())
	}
	return r
}

func (r *room) MatchLoop(_ context.Context, logger runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, to runtime.MatchDispatcher, tick int64, _ any, moves []runtime.MatchData) any {
	if r.used && len(r.seatOf) == 0 {
		return nil // ends the match
	}
	for _, move := range moves {
		seat, seated := r.seatOf[move.GetSessionId()]
		if seated && len(move.GetData()) == positionSize {
			copy(r.positions[seat*positionSize:], move.GetData())
		}
	}
	frame := binary.LittleEndian.AppendUint32(make([]byte, 0, 4+len(r.positions)), uint32(tick))
	frame = append(frame, r.positions[:]...)
	err := to.BroadcastMessage(opState, frame, nil, nil, true)
	if err != nil {
		logger.Error("room: broadcast failed: %v", err)
	}
	return r
}

func (r *room) MatchTerminate(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, int) any {
	return r
}

func (r *room) MatchSignal(context.Context, runtime.Logger, *sql.DB, runtime.NakamaModule, runtime.MatchDispatcher, int64, any, string) (any, string) {
	return r, ""
}

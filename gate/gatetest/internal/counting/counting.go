// SPDX-License-Identifier: MIT

// Package counting is the game that the tests of package gatetest play.
package counting

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -go ../bots/bots.go

// EventSum is a push with a Sum.
const EventSum int32 = 1

// Sum is pushed after each Add.
//
//troupe:message client
type Sum struct {
	Total int64
	Node  string
}

// Player adds up what its client tells it.
type Player struct {
	troupe.Actor
	client gate.Presence
	total  int64
}

// Session hears of the client.
func (p *Player) Session(_ context.Context, e gate.SessionEvent) error { return p.client.Handle(p, e) }

// Add adds n and returns the total, and pushes it.
//
//troupe:client
func (p *Player) Add(_ context.Context, n int64) (total int64, err error) {
	p.total += n
	sum := Sum{Total: p.total, Node: p.Node().Name()}
	return p.total, p.client.Push(p, EventSum, sum.AppendWire(nil))
}

// Echo returns data after a pause.
//
//troupe:client
func (p *Player) Echo(_ context.Context, data []byte, pause time.Duration) ([]byte, error) {
	time.Sleep(pause)
	return data, nil
}

// Forget makes the total zero. It is for game masters.
//
//troupe:client
//troupe:level 3
func (p *Player) Forget(context.Context) error {
	p.total = 0
	return nil
}

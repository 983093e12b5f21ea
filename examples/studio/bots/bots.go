// SPDX-License-Identifier: MIT

// Package bots plays with the studio's protocol, and then audits all gold and items.
package bots

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"time"

	"github.com/troupe-go/troupe/examples/studio/pb"
	"github.com/troupe-go/troupe/examples/studio/protocol"
)

const (
	pause           = 200 * time.Millisecond // between two requests of a bot
	recoveryTimeout = 2 * time.Minute
)

// Config describes a run. Each run has new players, who share a new guild.
type Config struct {
	Dial  func(context.Context) (net.Conn, error)
	Key   protocol.Key
	Count int
}

// TCP returns a Dial that chooses a random gateway.
func TCP(gateways ...string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", gateways[rand.N(len(gateways))])
	}
}

// Run plays until end delivers a value. It returns an error if the audit fails, or if ctx ends.
func Run(ctx context.Context, cfg Config, end <-chan time.Time) (Report, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	playing, stop := context.WithCancel(ctx)
	first := 1 + rand.Int64N(1<<60)
	var all []*bot
	var running sync.WaitGroup
	for i := range int64(cfg.Count) {
		b := &bot{Config: cfg, id: first + i, first: first}
		defer b.disconnect()
		all = append(all, b)
		running.Go(func() {
			if err := b.play(ctx, playing); err != nil {
				fail(fmt.Errorf("player %d: %w", b.id, err))
			}
		})
	}
	select {
	case <-end:
	case <-ctx.Done():
	}
	stop()
	running.Wait()
	if ctx.Err() != nil {
		return Report{}, context.Cause(ctx)
	}
	return audit(ctx, all)
}

type bot struct {
	Config
	id, first int64 // first is the ID of the run's first player, and of its guild
	client    *Client
	unwatch   func() bool // keeps the context from closing client
	bought    []string    // the names of the items whose purchase was confirmed
	requests  int
	logins    int
}

func (b *bot) play(ctx, playing context.Context) (err error) {
	for err == nil && playing.Err() == nil {
		err = b.try(ctx, b.step)
		time.Sleep(pause)
	}
	return err
}

// try repeats action, with new logins if necessary, until it succeeds or the server has made a mistake.
func (b *bot) try(ctx context.Context, action func() error) error {
	for deadline := time.Now().Add(recoveryTimeout); ; time.Sleep(pause) {
		err := b.connect(ctx)
		if err == nil {
			err = action()
		}
		isMistake := errors.Is(err, ErrWrong) || errors.Is(err, protocol.ErrFrame) || errors.Is(err, os.ErrDeadlineExceeded)
		if err == nil || isMistake || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
		if !errors.Is(err, ErrRefused) {
			b.disconnect()
		}
	}
}

func (b *bot) connect(ctx context.Context) error {
	if b.client != nil {
		return nil
	}
	conn, err := b.Dial(ctx)
	if err != nil {
		return err
	}
	b.client = &Client{Conn: conn}
	b.unwatch = context.AfterFunc(ctx, func() { conn.Close() })
	_, err = Ask[*pb.Bag](b.client, b.Key.Ticket(b.id))
	if err == nil {
		b.logins++
	}
	return err
}

func (b *bot) disconnect() {
	if b.client != nil {
		b.unwatch()
		b.client.Close()
		b.client = nil
	}
}

// step sends a random request.
func (b *bot) step() (err error) {
	b.requests++
	switch n := rand.N(12); {
	case n < 2:
		err = b.buy()
	case n < 4:
		_, err = Ask[*pb.Given](b.client, &pb.Give{To: b.first + int64(rand.N(b.Count)), Item: b.anyItem()})
	case n < 5:
		_, err = Ask[*pb.Joined](b.client, &pb.Join{Guild: b.first})
	case n < 6:
		_, err = Ask[*pb.Donated](b.client, &pb.Donate{Gold: 1 + rand.Int64N(30)})
	case n < 9:
		err = b.gamble()
	default:
		err = b.client.Look()
	}
	return err
}

// buy gives each item a unique name, so that the audit finds a request that ran twice.
func (b *bot) buy() error {
	name := fmt.Sprintf("sword %d.%d", b.id-b.first, b.requests)
	_, err := Ask[*pb.Bought](b.client, &pb.Buy{Name: name})
	if err == nil {
		b.bought = append(b.bought, name)
	}
	return err
}

// gamble takes a seat, rolls, or sometimes leaves.
func (b *bot) gamble() (err error) {
	switch n := rand.N(10); {
	case n < 3:
		_, err = Ask[*pb.Sat](b.client, new(pb.Sit))
	case n < 4:
		_, err = Ask[*pb.Stood](b.client, new(pb.Stand))
	default:
		_, err = Ask[*pb.Rolled](b.client, &pb.Roll{Opponent: rand.Int32N(4)})
	}
	return err
}

func (b *bot) anyItem() int64 {
	for id := range b.client.Bag.GetItems() {
		return id
	}
	return 0
}

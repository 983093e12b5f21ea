// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/bench/soak/bots"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

const (
	returnEvery    = 20 // one in so many new players is followed by the return of an earlier player
	webSocketEvery = 4  // one in so many players uses WebSocket; the others use TCP, which costs less CPU
	vanishEvery    = 10 // one in so many sessions ends without a logout
)

// rampStep is the time between the starts of two clients.
const rampStep = 20 * time.Millisecond

// players are the clients of a run.
type players struct {
	o       options
	cluster *cluster
	web     *http.Client
	ledger  ledger

	started, fresh, returned, retries atomic.Int64
}

func newPlayers(o options, c *cluster) *players {
	return &players{o: o, cluster: c, web: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: o.clients}}}
}

// joined returns the number of new players with an acknowledged purchase.
func (p *players) joined() int { return int(p.fresh.Load()) }

func (p *players) String() string {
	return fmt.Sprintf("%d new, %d returning, %d visits repeated after an error", p.joined(), p.returned.Load(), p.retries.Load())
}

// playDuring logs players in until operate has returned, and then until the run has had total new
// players or the round's share of -duration is over.
func (p *players) playDuring(ctx context.Context, total int, operate func(context.Context) error) error {
	defer p.web.CloseIdleConnections()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var operated atomic.Bool
	end := time.Now().Add(p.o.duration / time.Duration(p.o.rounds))
	more := func() bool { return !operated.Load() || p.joined() < total && time.Now().Before(end) }
	interval := time.Duration(p.o.clients) * time.Second / time.Duration(p.o.rate)
	var clients sync.WaitGroup
	for i := range p.o.clients {
		rng := rand.New(rand.NewPCG(p.o.seed, uint64(total+i)))
		clients.Go(func() {
			testbed.Pause(ctx, time.Duration(i)*rampStep)
			for ctx.Err() == nil && more() {
				next := time.Now().Add(interval)
				if err := p.playNext(ctx, rng); err != nil {
					fail(err)
				}
				testbed.Pause(ctx, time.Until(next))
			}
		})
	}
	if err := operate(ctx); err != nil {
		fail(err)
	}
	operated.Store(true)
	clients.Wait()
	return context.Cause(ctx)
}

// playNext plays a new player, and sometimes an earlier one.
func (p *players) playNext(ctx context.Context, rng *rand.Rand) error {
	player := p.started.Add(1)
	if err := p.play(ctx, player, rng); err != nil {
		return err
	}
	p.fresh.Add(1)
	if player%returnEvery != 0 {
		return nil
	}
	if err := p.play(ctx, 1+rng.Int64N(player), rng); err != nil {
		return err
	}
	p.returned.Add(1)
	return nil
}

// play repeats a player's visit until it succeeds.
func (p *players) play(ctx context.Context, player int64, rng *rand.Rand) error {
	limited, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	for {
		err := p.visit(limited, player, rng.IntN(vanishEvery) == 0)
		if err == nil {
			return nil
		}
		if testbed.Pause(limited, 200*time.Millisecond); limited.Err() != nil {
			return fmt.Errorf("player %d could not buy within %v: %w", player, waitLimit, err)
		}
		p.retries.Add(1)
	}
}

// visit logs in, buys once and leaves. With vanish, the gateway sees only a closed connection.
func (p *players) visit(ctx context.Context, player int64, vanish bool) error {
	var last atomic.Pointer[net.Conn]
	var gone atomic.Bool
	session, err := client.Dial(ctx, client.Config{
		Login: func(ctx context.Context) (client.Ticket, error) { return p.login(ctx, player) },
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			if gone.Load() {
				return nil, net.ErrClosed
			}
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
			if err == nil {
				last.Store(&conn)
			}
			return conn, err
		},
	})
	if err != nil {
		return err
	}
	defer session.Close()
	receipt := p.ledger.issue()
	if err := bots.NewPlayerClient(session).Buy(ctx, receipt); err != nil {
		return err
	}
	p.ledger.acknowledge(receipt)
	if gone.Store(vanish); vanish {
		_ = (*last.Load()).Close() // the client may have closed it already
	}
	return nil
}

func (p *players) login(ctx context.Context, player int64) (client.Ticket, error) {
	secret := strings.NewReader(fmt.Sprint(player))
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+p.cluster.loginAddr()+"/login", secret)
	if err != nil {
		return client.Ticket{}, err
	}
	resp, err := p.web.Do(req)
	if err != nil {
		return client.Ticket{}, err
	}
	defer resp.Body.Close()
	var reply gate.LoginReply
	if err = client.CheckLogin(resp); err == nil {
		err = json.NewDecoder(resp.Body).Decode(&reply)
	}
	if player%webSocketEvery == 0 {
		return client.Ticket{Addr: reply.Gate.WebSocket, Token: reply.Token}, err
	}
	return client.Ticket{Addr: reply.Gate.TCP, Token: reply.Token}, err
}

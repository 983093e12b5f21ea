// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/client"
)

const (
	// Steady players stay online. The others come and go, so that logins reach a new instance, and
	// messages and reminders reach players who are offline. Any further players stay online, and order less often.
	steadyPlayers = 12
	casualPlayers = 12

	longestReminder = 6 * time.Second
	methodOrder     = 100
)

// order and receipt are those of internal/proctest/hosting/testdata/ledger.go.
type order struct {
	Number, To int64
	RemindIn   time.Duration
	Save       bool
}

type receipt struct {
	Player, ID            int64
	PID, Mails, Reminders int
}

// attempt is an order that a player has sent once. Its receipt is zero if the outcome is unknown.
type attempt struct {
	order
	receipt receipt
}

// player is a device with a guest account.
type player struct {
	id      int64
	account *client.Account
	random  *rand.Rand
	pause   time.Duration // the longest time between two orders

	mu       sync.Mutex
	attempts []attempt
	latest   receipt
	failures map[string]int // by text
}

func (p *player) dial(ctx context.Context) (*client.Client, error) {
	return client.Dial(ctx, client.Config{Login: p.account.Login})
}

// signUp creates the account, and learns its ID from a first order.
func (p *player) signUp(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, waitLimit)
	defer cancel()
	session, err := p.dial(ctx)
	if err != nil {
		return err
	}
	err = errors.Join(p.place(ctx, session, order{Save: true}), session.Close())
	if err != nil {
		return err
	}
	if len(p.failures) > 0 {
		return fmt.Errorf("the first order has failed: %v", p.failures)
	}
	p.id = p.latest.Player
	p.attempts[0].To = p.id
	return nil
}

// place sends an order, and records the outcome. It does not retry, so each order may take effect at most once.
func (p *player) place(ctx context.Context, session *client.Client, o order) error {
	o.Number = int64(len(p.attempts))
	var r receipt
	args, err := json.Marshal(o)
	if err != nil {
		return err
	}
	reply, callErr := session.Call(ctx, methodOrder, args)
	if callErr == nil {
		err = json.Unmarshal(reply, &r)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.attempts = append(p.attempts, attempt{o, r})
	if callErr != nil {
		p.failures[callErr.Error()]++
	} else {
		p.latest = r
	}
	return err
}

func (p *player) latestReceipt() receipt {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.latest
}

// play logs in and places orders until ctx ends. It fails if the server ends the client for good.
func (p *player) play(ctx context.Context, all []*player) error {
	session, err := p.dial(ctx)
	if ctx.Err() != nil && err != nil {
		return nil // the visit has ended during a deploy
	}
	if err != nil {
		return fmt.Errorf("login: %w", err)
	}
	defer session.Close()
	for sleep(ctx, p.upTo(p.pause)) {
		o := order{To: all[p.random.IntN(len(all))].id, RemindIn: p.upTo(longestReminder), Save: p.random.IntN(4) > 0}
		err = p.place(ctx, session, o)
		if err != nil {
			return err
		}
		if session.Err() != nil {
			return fmt.Errorf("the client has ended: %w", session.Err())
		}
	}
	return nil
}

// visit alternates between short sessions and pauses until ctx ends.
func (p *player) visit(ctx context.Context, all []*player) error {
	for sleep(ctx, p.upTo(4*time.Second)) {
		online, cancel := context.WithTimeout(ctx, time.Second+p.upTo(4*time.Second))
		err := p.play(online, all)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *player) upTo(limit time.Duration) time.Duration {
	return time.Duration(p.random.Int64N(int64(limit)))
}

// sleep reports whether d has passed before the end of ctx.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// startPlayers creates the accounts, and lets them play until stop is called. The steady players come first.
func startPlayers(t *testing.T, url string, seed uint64, s scenario) (all []*player, stop func()) {
	const signUpsAtOnce = 20
	for i := range s.players {
		p := &player{account: &client.Account{URL: url}, random: rand.New(rand.NewPCG(seed, uint64(i+1))), pause: s.pause, failures: map[string]int{}}
		if i >= steadyPlayers+casualPlayers {
			p.pause = s.crowdPause
		}
		all = append(all, p)
	}
	for some := range slices.Chunk(all, signUpsAtOnce) {
		errs := make([]error, len(some))
		var signingUp sync.WaitGroup
		for i, p := range some {
			signingUp.Go(func() { errs[i] = p.signUp(t.Context()) })
		}
		signingUp.Wait()
		require.NoError(t, errors.Join(errs...))
	}
	ctx, cancel := context.WithCancel(t.Context())
	var playing sync.WaitGroup
	for i, p := range all {
		run := p.play
		if i >= steadyPlayers && i < steadyPlayers+casualPlayers {
			run = p.visit
		}
		playing.Go(func() {
			err := run(ctx, all)
			if err != nil {
				t.Errorf("player %d: %v", p.id, err)
			}
		})
	}
	stop = func() {
		cancel()
		playing.Wait()
	}
	t.Cleanup(stop)
	return all, stop
}

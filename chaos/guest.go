// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/wire"
)

// Guests are clients of the gates, which every node has: their sessions move to
// another gate when theirs is gone, and what they ask is numbered. Most of it is
// one-way, so that much is under way when something fails.
const (
	guests     = 24
	guestEvery = 60 * time.Millisecond
	guestWaits = 5 // every how many requests the answer is waited for
	askNumber  = 1 // of guest.Ask, see server/troupe.lock.json
)

// guestLog is what the guests know; question tells a request among all.
type guestLog struct {
	mu       sync.Mutex
	answered []question
	unclear  map[question]bool // of which session they were
	resumed  int
	reloaded int
}

type question struct{ guest, number int64 }

// asked is a request as the guest's actor has noted it.
type asked struct {
	at int64
	question
	life              int64
	generation, epoch uint64
}

// lives is more than the sessions of one client. A client that ends is followed by
// another one.
const lives = 1_000_000

// runGuest asks at an even pace until ctx ends, and then once more, to be answered
// before last ends (I13).
func (w *workload) runGuest(ctx, last context.Context, id int64) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(0x6e57+id)))
	number := int64(0)
	for life := int64(0); last.Err() == nil; life += lives {
		c, err := client.Dial(last, client.Config{Login: w.login(rand.New(rand.NewPCG(rng.Uint64(), 1)), troupe.ID("guest", id)), BackoffMax: 500 * time.Millisecond})
		if err != nil {
			testbed.Pause(last, 100*time.Millisecond)
			continue
		}
		for ; ctx.Err() == nil && c.Err() == nil; testbed.Pause(ctx, guestEvery/2+time.Duration(rng.Int64N(int64(guestEvery)))) {
			number++
			_ = w.askGate(last, c, question{id, number}, life, number%guestWaits == 0)
		}
		done := false
		for ; ctx.Err() != nil && last.Err() == nil && c.Err() == nil && !done; testbed.Pause(last, guestEvery) {
			number++
			done = w.askGate(last, c, question{id, number}, life, true) == nil
		}
		w.guest.mu.Lock()
		w.guest.resumed += c.Stats().Resumes
		w.guest.reloaded += c.Stats().Reloads
		w.guest.mu.Unlock()
		_ = c.Close()
		if done {
			return
		}
	}
	w.violate(errorf("I13: guest %d has no answer %v after the last fault", id, settleFor))
}

// login gives a player a token for the gate of a node that seems well. The token
// outlives the jumps of wall clocks. rng is the client's goroutine's.
func (w *workload) login(rng *rand.Rand, player troupe.Ref) func(context.Context) (client.Ticket, error) {
	keys := &gate.Keys{Active: "chaos", Secrets: map[string][]byte{"chaos": bytes.Repeat([]byte("k"), 32)}}
	node := -1
	return func(context.Context) (client.Ticket, error) {
		node = w.pick(rng, node)
		token := keys.Sign(gate.Claims{Purpose: gate.PurposeLogin, Expires: time.Now().Add(24 * time.Hour), Player: player, Issued: uptime()})
		return client.Ticket{Addr: w.c.gate(node), Token: token}, nil
	}
}

// askGate sends one request, and waits for the answer if it is to.
func (w *workload) askGate(ctx context.Context, c *client.Client, a question, life int64, wait bool) (err error) {
	session := c.Stats().Reloads
	args := wire.AppendVarint([]byte{1 << 3}, uint64(life+int64(session)))
	args = wire.AppendVarint(append(args, 2<<3), uint64(a.number))
	if wait {
		limited, cancel := context.WithTimeout(ctx, laterTry*2)
		_, err = c.Call(limited, askNumber, args)
		cancel()
	} else {
		err = c.Send(askNumber, args)
	}
	o := Outcome{OK: 1}
	if err != nil {
		o = Outcome{Unknown: 1} // it is never sent again
	}
	w.tally.add("guest", o)
	w.guest.mu.Lock()
	defer w.guest.mu.Unlock()
	if c.Stats().Reloads != session {
		if w.guest.unclear == nil {
			w.guest.unclear = make(map[question]bool)
		}
		w.guest.unclear[a] = true
	}
	if wait && err == nil {
		w.answered.Add(1)
		w.guest.answered = append(w.guest.answered, a)
	}
	return err
}

// guestsAsked reads what the actors of guests have noted.
func (w *workload) guestsAsked() (list []asked) {
	for _, base := range w.c.records() {
		for line := range textLines(base+".asked", w.violate) {
			var a asked
			if _, err := fmt.Sscan(line, &a.at, &a.guest, &a.life, &a.number, &a.generation, &a.epoch); err == nil {
				list = append(list, a)
			}
		}
	}
	return list
}

// check is I10 and I11 for requests through gates: each was executed at most once,
// once if it was answered, and those of a session in order, as long as the actor
// stayed where it was.
func (l *guestLog) check(list []asked) (found []error) {
	slices.SortFunc(list, func(a, b asked) int { return cmp.Compare(a.at, b.at) })
	type stay struct {
		guest, life       int64
		generation, epoch uint64
	}
	seen, newest := make(map[question]bool), make(map[stay]int64)
	for _, a := range list {
		if seen[a.question] {
			found = append(found, errorf("I10: request %d of guest %d was executed twice", a.number, a.guest))
		}
		seen[a.question] = true
		if l.unclear[a.question] {
			continue
		}
		in := stay{a.guest, a.life, a.generation, a.epoch}
		if a.number < newest[in] {
			found = append(found, errorf("I11: request %d of guest %d was executed after request %d", a.number, a.guest, newest[in]))
		}
		newest[in] = a.number
	}
	for _, a := range l.answered {
		if !seen[a] {
			found = append(found, errorf("I6: request %d of guest %d was answered and never executed", a.number, a.guest))
		}
	}
	return found
}

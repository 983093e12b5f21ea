// SPDX-License-Identifier: MIT

package postman_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
	"github.com/troupe-go/troupe/internal/testlevel"
)

const era = 7

// fakeBroker simulates a stream, and receivers that process messages as actors with package orm do.
type fakeBroker struct {
	t      *testing.T
	stream []postman.Letter
	sent   []time.Time
	take   func(ctx context.Context, to troupe.Ref, l troupe.Arrival) error // nil: processed

	mu     sync.Mutex
	in     map[troupe.Ref]uint64
	took   map[troupe.Ref][]uint64
	delays map[troupe.Ref][]time.Duration
	turns  map[troupe.Ref]chan struct{} // actors do one thing at a time
	dead   []string
}

func newFakeBroker(t *testing.T) *fakeBroker {
	return &fakeBroker{t: t, in: make(map[troupe.Ref]uint64), took: make(map[troupe.Ref][]uint64), delays: make(map[troupe.Ref][]time.Duration), turns: make(map[troupe.Ref]chan struct{})}
}

func (b *fakeBroker) turn(of troupe.Ref) chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.turns[of] == nil {
		b.turns[of] = make(chan struct{}, 1)
	}
	return b.turns[of]
}

// write appends a message to the stream.
func (b *fakeBroker) write(to troupe.Ref) postman.Letter {
	b.mu.Lock()
	defer b.mu.Unlock()
	l := postman.Letter{To: to, Stored: time.Now(), At: troupe.Mark{Era: era, Seq: uint64(len(b.stream) + 1)}, Method: "M"}
	b.stream, b.sent = append(b.stream, l), append(b.sent, time.Now())
	return l
}

func (b *fakeBroker) handOver(ctx context.Context, to troupe.Ref, messages []troupe.Arrival) (taken troupe.Taken, err error) {
	turn := b.turn(to)
	turn <- struct{}{}
	defer func() { <-turn }()
	for _, l := range messages {
		b.mu.Lock()
		old := l.At.Seq <= b.in[to]
		b.mu.Unlock()
		if !old && !l.Skip && b.take != nil {
			if err := b.take(ctx, to, l); errors.Is(err, troupe.ErrPanic) || errors.Is(err, troupe.ErrUnreachable) || ctx.Err() != nil {
				return troupe.Taken{}, err
			} else if err != nil {
				taken.Failed = err.Error()
				return taken, nil
			}
		}
		b.mu.Lock()
		if !old {
			b.in[to] = l.At.Seq
			if !l.Skip {
				b.took[to] = append(b.took[to], l.At.Seq)
				b.delays[to] = append(b.delays[to], time.Since(b.sent[l.At.Seq-1]))
			}
		}
		b.mu.Unlock()
		taken.Done = l.At
	}
	return taken, nil
}

func (b *fakeBroker) fetch(_ context.Context, to troupe.Ref, from, _ uint64, limit int) (found []postman.Letter, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := int(from) - 1; i < len(b.stream) && len(found) < limit; i++ {
		if b.stream[i].To == to {
			found = append(found, b.stream[i])
		}
	}
	return found, nil
}

func (b *fakeBroker) addDeadLetter(_ context.Context, l postman.Letter, why string, tries int) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.dead = append(b.dead, fmt.Sprintf("%v %d: %s after %d", l.To, l.At.Seq, why, tries))
	return nil
}

func (b *fakeBroker) startWorker(floor uint64, places []postman.Place) *postman.Postman {
	return postman.New(postman.Config{
		HandOver: b.handOver, Fetch: b.fetch, Bury: b.addDeadLetter, Logger: slog.New(slog.DiscardHandler),
		Tries: 15, RetryMin: 100 * time.Millisecond, RetryMax: 5 * time.Minute, GiveUp: 24 * time.Hour,
	}, era, floor, places)
}

func add(t *testing.T, p *postman.Postman, l postman.Letter) {
	t.Helper()
	if err := p.Add(t.Context(), l); err != nil {
		t.Fatal(err)
	}
}

func actor(n int) troupe.Ref { return troupe.ID("actor", int64(n)) }

// TestOthersDoNotWait: other actors are not delayed by one that always fails, does not respond, panics, cannot be
// activated or has 10,000 messages (Q4).
func TestOthersDoNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFakeBroker(t)
		hub, failing, silent, crashing, dead := actor(-1), actor(-2), actor(-3), actor(-4), actor(-5)
		b.take = func(ctx context.Context, to troupe.Ref, _ troupe.Arrival) error {
			switch to {
			case hub:
				time.Sleep(time.Millisecond)
			case failing:
				return errors.New("never")
			case crashing:
				return troupe.ErrPanic
			case dead:
				return troupe.ErrUnreachable
			case silent:
				<-ctx.Done()
				return ctx.Err()
			}
			return nil
		}
		p := b.startWorker(0, nil)
		defer p.Close()
		const others, rounds = 100, 50
		for range rounds {
			for i := range others {
				for range 50 / (1 + i) { // half of all are for those in trouble
					for _, to := range []troupe.Ref{hub, failing, silent, crashing, dead} {
						if err := p.Add(t.Context(), b.write(to)); err != nil {
							t.Fatal(err)
						}
					}
				}
				if err := p.Add(t.Context(), b.write(actor(i))); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(10 * time.Millisecond)
		}
		synctest.Wait()
		b.mu.Lock()
		defer b.mu.Unlock()
		for i := range others {
			if got := b.delays[actor(i)]; len(got) != rounds || slices.Max(got) > 0 {
				t.Errorf("actor %d got %d of %d letters, the slowest after %v", i, len(got), rounds, slices.Max(got))
			}
		}
		if len(p.Troubles()) != 5 {
			t.Errorf("in trouble: %+v", p.Troubles())
		}
	})
}

// TestAnyNumberInTrouble: more failing receivers than State lists delay no other one, and a successor
// loses none of their messages.
func TestAnyNumberInTrouble(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		const failing = postman.MaxAside + postman.MaxOpen + 100
		b, healthy := newFakeBroker(t), actor(-1)
		b.take = func(_ context.Context, to troupe.Ref, _ troupe.Arrival) error {
			if to != healthy {
				return errors.New("no such item")
			}
			return nil
		}
		p := b.startWorker(0, nil)
		for i := range failing {
			add(t, p, b.write(actor(i)))
		}
		add(t, p, b.write(healthy))
		synctest.Wait()
		floor, places := p.State()
		p.Close()
		if got := b.delays[healthy]; len(got) != 1 || got[0] != 0 || len(places) != postman.MaxAside {
			t.Fatalf("the healthy receiver waited %v; %d places", got, len(places))
		}
		b.take = nil
		p = b.startWorker(floor, places)
		defer p.Close()
		for _, l := range b.stream[floor:] {
			add(t, p, l)
		}
		synctest.Wait()
		if len(b.took) != failing+1 || len(b.took[healthy]) != 1 {
			t.Errorf("%d receivers have their message, the healthy one %v", len(b.took), b.took[healthy])
		}
	})
}

// TestGiveUpCountsFromStoring: the messages for an unreachable receiver do not wait a day each.
func TestGiveUpCountsFromStoring(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFakeBroker(t)
		b.take = func(context.Context, troupe.Ref, troupe.Arrival) error { return troupe.ErrUnreachable }
		p := b.startWorker(0, nil)
		for range 5 {
			add(t, p, b.write(actor(1)))
		}
		time.Sleep(24*time.Hour + time.Minute)
		p.Close()
		if len(b.dead) != 5 {
			t.Errorf("dead: %q", b.dead)
		}
	})
}

// TestSweeperPassesBlockedActors: actors that never answer do not keep others from being woken.
func TestSweeperPassesBlockedActors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const blocked = 1000
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		begin := time.Now()
		s := &postman.Sweeper{Logger: slog.New(slog.DiscardHandler)}
		s.Due = func(_ context.Context, now time.Time, limit int) (due []troupe.Ref, _ error) {
			for i := range min(limit, blocked) {
				due = append(due, actor(i))
			}
			if len(due) < limit && now.Sub(begin) >= time.Minute {
				due = append(due, actor(-1))
			}
			return due, nil
		}
		s.Wake = func(ctx context.Context, ref troupe.Ref) error {
			if ref == actor(-1) {
				cancel()
			}
			<-ctx.Done()
			return ctx.Err()
		}
		s.Run(ctx)
		if late := time.Since(begin) - time.Minute; late > 2*time.Second {
			t.Errorf("woken %v late", late)
		}
	})
}

// TestGivesUp: a message is dead-lettered after 15 failures, and the next one is delivered. The receiver skips the
// dead-lettered message if it is read again.
func TestGivesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFakeBroker(t)
		b.take = func(_ context.Context, to troupe.Ref, l troupe.Arrival) error {
			switch {
			case l.At.Seq == 2 && to == actor(1):
				return errors.New("no")
			case l.At.Seq == 4:
				return troupe.ErrPanic
			case to == actor(2):
				return troupe.ErrUnreachable
			}
			return nil
		}
		p := b.startWorker(0, nil)
		for _, to := range []int{1, 1, 1, 1, 1, 2} {
			add(t, p, b.write(actor(to)))
		}
		time.Sleep(23 * time.Hour)
		synctest.Wait()
		want := []string{"actor/1 2: no after 15", "actor/1 4: troupe: handler panicked after 15"}
		if !slices.Equal(b.dead, want) || !slices.Equal(b.took[actor(1)], []uint64{1, 3, 5}) {
			t.Errorf("dead: %q, processed: %v", b.dead, b.took[actor(1)])
		}
		if floor, places := p.State(); floor != 6 || !slices.Equal(places, []postman.Place{{To: actor(2), Next: 6}}) {
			t.Errorf("floor %d, places %v", floor, places)
		}
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		if len(b.dead) != 3 {
			t.Errorf("dead: %q", b.dead)
		}
		p.Close()
		p = b.startWorker(0, nil) // without the previous worker's state
		for _, l := range b.stream[:5] {
			add(t, p, l)
		}
		time.Sleep(time.Hour)
		synctest.Wait()
		if len(b.dead) != 3 || len(b.took[actor(1)]) != 3 {
			t.Errorf("again: dead %q, processed %v", b.dead, b.took[actor(1)])
		}
		p.Close()
	})
}

// TestSuccessors: workers are replaced at random moments, and two of them overlap. All messages are processed once
// and in order, although receivers fail, panic and are unreachable for a while.
func TestSuccessors(t *testing.T) {
	for seed := range uint64(10) {
		synctest.Test(t, func(t *testing.T) {
			random, plan := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			var mu sync.Mutex
			b := newFakeBroker(t)
			trouble := true
			b.take = func(context.Context, troupe.Ref, troupe.Arrival) error {
				mu.Lock()
				n := random.IntN(40)
				mu.Unlock()
				time.Sleep(time.Duration(n) * 10 * time.Millisecond)
				if trouble && n < 4 {
					return []error{errors.New("no"), troupe.ErrPanic, troupe.ErrUnreachable, troupe.ErrTimeout}[n]
				}
				return nil
			}
			floor, places, next := uint64(0), []postman.Place(nil), 0
			want := make(map[troupe.Ref][]uint64)
			var before *postman.Postman
			for range 10 {
				p := b.startWorker(floor, places)
				for next = int(floor); next < len(b.stream); next++ {
					add(t, p, b.stream[next])
				}
				for range plan.IntN(400) {
					l := b.write(actor(plan.IntN(5)))
					want[l.To] = append(want[l.To], l.At.Seq)
					add(t, p, l)
				}
				time.Sleep(time.Duration(plan.IntN(3000)) * time.Millisecond)
				floor, places = p.State()
				if before != nil {
					before.Close()
				}
				before = p // it overlaps with its successor
			}
			before.Close()
			trouble = false
			p := b.startWorker(floor, places)
			for _, l := range b.stream[floor:] {
				add(t, p, l)
			}
			time.Sleep(time.Hour)
			synctest.Wait()
			if floor, places := p.State(); floor != uint64(len(b.stream)) || len(places) != 0 {
				t.Errorf("seed %d: floor %d of %d, places %v", seed, floor, len(b.stream), places)
			}
			p.Close()
			for to, messages := range want {
				if !slices.Equal(b.took[to], messages) {
					t.Errorf("seed %d: %v took in %v, want %v", seed, to, b.took[to], messages)
				}
			}
			if len(b.dead) != 0 {
				t.Errorf("seed %d: dead %q", seed, b.dead)
			}
		})
	}
}

// TestArrived: the messages of one sender are identified by number and time.
func TestArrived(t *testing.T) {
	letter := func(number uint64, at int64) troupe.Letter { return troupe.Letter{Number: number, At: at} }
	sent := []troupe.Letter{letter(5, 50), letter(6, 60)}
	for _, c := range []struct {
		name string
		last troupe.Letter
		want int
	}{
		{"none of them", letter(4, 40), 0},
		{"the first", letter(5, 50), 1},
		{"both", letter(6, 60), 2},
		{"both, and a successor's", letter(7, 70), 2},
		{"another one with that number, before a backup was restored", letter(5, 20), 0},
		{"more than the backup knows", letter(900, 20), 0},
		{"the first letter of all", troupe.Letter{}, 0},
	} {
		if got := postman.Arrived(sent, c.last); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}
}

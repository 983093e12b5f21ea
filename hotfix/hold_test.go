// SPDX-License-Identifier: MIT

package hotfix

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/turnstile"
)

// pit stops goroutines at a given stack depth.
type pit struct {
	reached, leave chan struct{}
	node           *troupe.Node
}

//go:noinline
func (p *pit) descend(depth int) {
	if depth > 0 {
		p.descend(depth - 1)
		return
	}
	p.reached <- struct{}{}
	<-p.leave
}

type miner struct{ troupe.Actor }

func (m *miner) Descend(_ context.Context, depth int) error {
	p, _ := troupe.Service[*pit](m)
	p.descend(depth)
	return nil
}

// Begin descends in a later turn that is no message.
func (m *miner) Begin(ctx context.Context, turn string) error {
	p, _ := troupe.Service[*pit](m)
	descend := func(context.Context) { p.descend(1) }
	switch turn {
	case "timer":
		m.After(20*time.Millisecond, descend)
	case "continuation":
		future := troupe.AskFrom[struct{}](ctx, m, m.Ref(), "Begin", "")
		future.Then(func(ctx context.Context, _ struct{}, _ error) { descend(ctx) })
	case "Do":
		return m.Do(descend)
	case "timer that calls":
		m.After(20*time.Millisecond, func(ctx context.Context) {
			p.descend(1)
			if troupe.CallFrom(ctx, m, troupe.ID("miner", 2), "Begin", nil, "") == nil {
				p.descend(1)
			}
		})
	}
	return nil
}

func startMine(t *testing.T) (*pit, func(depth int)) {
	t.Helper()
	p := &pit{reached: make(chan struct{}), leave: make(chan struct{})}
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	p.node = node
	troupe.Provide(node, p)
	if err := node.Register(troupe.Virtual[miner]("miner")); err != nil {
		t.Fatal(err)
	}
	if err := node.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		close(p.leave)
		if err := node.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return p, func(depth int) {
		if err := node.Send(troupe.ID("miner", 1), "Descend", depth); err != nil {
			t.Fatal(err)
		}
		<-p.reached
	}
}

func wantBusy(t *testing.T, want int, within time.Duration) {
	t.Helper()
	busy, open := hold(within)
	open()
	if busy != want {
		t.Errorf("%d handlers are busy, want %d", busy, want)
	}
}

func TestHoldSeesDeepHandlers(t *testing.T) {
	for _, depth := range []int{1, 40, 500} {
		t.Run(fmt.Sprint(depth), func(t *testing.T) {
			_, send := startMine(t)
			send(depth)
			wantBusy(t, 1, time.Millisecond)
		})
	}
}

func TestHoldIgnoresOtherGoroutines(t *testing.T) {
	p, _ := startMine(t)
	go p.descend(40)
	<-p.reached
	wantBusy(t, 0, time.Minute)
}

// TestHoldCountsNewTurns: a turn that begins after Count needs no profile to be seen.
func TestHoldCountsNewTurns(t *testing.T) {
	p, send := startMine(t)
	turnstile.Count()
	send(1)
	if found := findTurns(); found.all != 1 || found.uncounted != 0 || turnstile.Running() != 1 {
		t.Errorf("profile: %+v, turnstile: %d; want one counted turn", found, turnstile.Running())
	}
	wantBusy(t, 1, time.Millisecond)
	p.leave <- struct{}{}
	wantBusy(t, 0, time.Minute)
}

// begin returns once such a turn of miner.Begin is in the pit.
func (p *pit) begin(t *testing.T, turn string) {
	t.Helper()
	if err := p.node.Send(troupe.ID("miner", 1), "Begin", turn); err != nil {
		t.Fatal(err)
	}
	<-p.reached
}

func TestHoldSeesTurnsThatAreNoMessages(t *testing.T) {
	for _, turn := range []string{"timer", "continuation", "Do"} {
		t.Run(turn, func(t *testing.T) {
			p, _ := startMine(t)
			p.begin(t, turn)
			wantBusy(t, 1, time.Millisecond)
			p.leave <- struct{}{}
			wantBusy(t, 0, time.Minute)

			turnstile.Count()
			p.begin(t, turn)
			if found := findTurns(); found.all != 1 || found.uncounted != 0 || turnstile.Running() != 1 {
				t.Errorf("profile: %+v, turnstile: %d; want one counted turn", found, turnstile.Running())
			}
			wantBusy(t, 1, time.Millisecond)
		})
	}
}

func TestHoldLetsTheCallOfATimerPass(t *testing.T) {
	p, _ := startMine(t)
	p.begin(t, "timer that calls")
	defer turnstile.Close()()
	p.leave <- struct{}{}
	select {
	case <-p.reached:
	case <-time.After(10 * time.Second):
		t.Fatal("the call waits at the turnstile")
	}
}

// BenchmarkHold reports how long messages wait in a process with many connections.
func BenchmarkHold(b *testing.B) {
	var idle sync.WaitGroup
	defer idle.Wait()
	end := make(chan struct{})
	defer close(end)
	for range 20_000 {
		idle.Go(func() { <-end })
	}
	var held time.Duration
	for b.Loop() {
		_, open := hold(quiet)
		held += open()
	}
	b.ReportMetric(float64(held.Nanoseconds())/float64(b.N), "held-ns/op")
}

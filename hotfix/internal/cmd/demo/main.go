// SPDX-License-Identifier: MIT

// Demo hits players without a pause while a fix comes and goes, and counts what is lost or wrong.
// TestUnderLoad builds and runs it.
package main

import (
	"context"
	"crypto/ed25519"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/hotfix/internal/cmd/demo/world"
	"github.com/troupe-go/troupe/rollout"
)

const (
	players = 200
	callers = 8
)

func main() {
	file := flag.String("fix", "", "a signed fix")
	key := flag.String("key", "", "the public key")
	rounds := flag.Int("rounds", 1, "how often it comes and goes")
	calm := flag.Bool("calm", false, "callers pause, and nothing else makes it hard")
	flag.Parse()
	if err := run(*file, *key, *rounds, *calm); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

// What the game does at the moment: the bug, or the fix. Odd: that changes.
const (
	buggy = 0
	fixed = 2
)

// load is what goes on meanwhile.
type load struct {
	node                *troupe.Node
	calm                bool // some 10,000 calls a second
	phase               atomic.Int32
	stop                atomic.Bool
	wrong, calls, plain atomic.Int64
	sent                [players]int64 // each by one caller
	all                 sync.WaitGroup
}

// hit calls the players that are caller's.
func (l *load) hit(caller int) {
	var hp [players]int64
	for !l.stop.Load() {
		for i := caller; i < players; i += callers {
			before := l.phase.Load()
			var now int64
			if err := l.node.Call(context.Background(), troupe.ID("player", int64(i)), "Hit", &now, int64(10)); err != nil {
				l.wrong.Add(1)
				continue
			}
			l.sent[i]++
			l.calls.Add(1)
			change := now - hp[i]
			hp[i] = now
			stable := before%2 == 0 && before == l.phase.Load()
			if change != 5 && change != -5 || stable && (change < 0) != (before == fixed) {
				l.wrong.Add(1)
			}
			if l.calm {
				time.Sleep(time.Millisecond)
			}
		}
	}
}

// measure calls a function that is no actor's.
func (l *load) measure() {
	for !l.stop.Load() {
		for range 1000 {
			if d := world.Distance(3, 10); d != 7 && d != -7 {
				l.wrong.Add(1)
			}
		}
		l.plain.Add(1000)
		runtime.Gosched()
	}
}

// until changes the code and waits for it: a node that is starved of processor time does not answer
// in time, or follows some seconds later.
func until(distance int64, change func() error) error {
	const limit = 2 * time.Minute
	begun := time.Now()
	err := change()
	for world.Distance(3, 10) != distance {
		if err != nil && !errors.Is(err, troupe.ErrUnreachable) && !errors.Is(err, troupe.ErrTimeout) && !errors.Is(err, rollout.ErrNothing) || time.Since(begun) > limit {
			return fmt.Errorf("the code has not changed within %v: %w", time.Since(begun), err)
		}
		if time.Sleep(time.Millisecond); err != nil {
			err = change()
		}
	}
	return nil
}

func run(file, key string, rounds int, calm bool) error {
	if !calm {
		debug.SetGCPercent(1)
		if err := pprof.StartCPUProfile(io.Discard); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	fix, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	public, err := hotfix.ParseKey(key)
	if err != nil {
		return err
	}
	ctx := context.Background()
	l := &load{calm: calm}
	if l.node, err = troupe.New(troupe.Config{}); err != nil {
		return err
	}
	fixes, err := hotfix.Join(l.node, hotfix.Config{Keys: []ed25519.PublicKey{public}})
	if err == nil {
		err = l.node.Register(troupe.Virtual[world.Player]("player"))
	}
	if err == nil {
		err = l.node.Start(ctx)
	}
	if err != nil {
		return err
	}
	for i := range callers {
		l.all.Go(func() { l.hit(i) })
	}
	if !calm {
		l.all.Go(l.measure)
	}
	var applied time.Duration
	var waits []time.Duration
	const pause = 30 * time.Millisecond
	for range rounds {
		time.Sleep(pause)
		l.phase.Store(buggy + 1)
		begun := time.Now()
		if err := until(7, func() error { return fixes.Apply(ctx, fix, "", rollout.AtOnce()) }); err != nil {
			return err
		}
		applied = max(applied, time.Since(begun))
		l.phase.Store(fixed)
		waits = append(waits, fixes.Process().Held)
		time.Sleep(pause)
		l.phase.Store(fixed + 1)
		if err := until(-7, func() error { return fixes.Undo(ctx, "") }); err != nil {
			return err
		}
		l.phase.Store(buggy)
		waits = append(waits, fixes.Process().Held)
	}
	l.stop.Store(true)
	l.all.Wait()
	slices.Sort(waits)
	lost := int64(0)
	for i, sent := range l.sent {
		var hits int64
		if err := l.node.Call(ctx, troupe.ID("player", int64(i)), "Hits", &hits); err != nil {
			return err
		}
		lost += sent - hits
	}
	fmt.Printf("rounds=%d calls=%d lost=%d wrong=%d others=%dM applied within %v, messages waited %v, at most %v\n",
		rounds, l.calls.Load(), lost, l.wrong.Load(), l.plain.Load()/1e6, applied.Round(time.Millisecond), waits[len(waits)/2].Round(time.Microsecond), waits[len(waits)-1].Round(time.Microsecond))
	if lost != 0 || l.wrong.Load() != 0 {
		return errors.New("something was lost, or is wrong")
	}
	return l.node.Stop(ctx)
}

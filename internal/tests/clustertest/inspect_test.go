// SPDX-License-Identifier: MIT

package clustertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// watched is an actor that somebody looks at.
type watched struct {
	troupe.Actor
	doc struct {
		Data struct {
			Gold  int64
			Token string `troupe:",secret"`
		}
	}
	hidden struct{ Data string } `troupe:",secret"`
}

// Work takes its time, as code that computes or blocks does.
func (w *watched) Work(_ context.Context, d time.Duration) error {
	time.Sleep(d)
	return nil
}

func (w *watched) Earn(_ context.Context, d int64) error {
	w.doc.Data.Gold += d
	w.doc.Data.Token, w.hidden.Data = "marked text", "marked text"
	return nil
}

func (w *watched) Fail(context.Context) error { panic("out of range") }

// inBubble runs a test with a node in virtual time.
func inBubble(t *testing.T, cfg troupe.Config, test func(t *testing.T, n *troupe.Node)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		if cfg.Logger == nil {
			cfg.Logger = slog.New(slog.DiscardHandler)
		}
		n, err := troupe.New(cfg)
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[watched]("watched"), troupe.Local[watched]("local")))
		require.NoError(t, n.Start(bg))
		test(t, n)
		require.NoError(t, n.Stop(bg))
	})
}

// TestLookout: actors with random loads, in a crowd that has next to nothing to do, are found
// with the shares that they had.
func TestLookout(t *testing.T) {
	crowd, seeds := int64(20_000), uint64(1)
	if !testlevel.IsLong() {
		crowd, seeds = 1000, 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			inBubble(t, troupe.Config{}, func(t *testing.T, n *troupe.Node) {
				ctx, cancel := context.WithCancel(bg)
				var callers sync.WaitGroup
				defer callers.Wait()
				defer cancel()
				for id := range crowd {
					require.NoError(t, n.Call(bg, troupe.ID("watched", 1000+id), "Earn", nil, 1))
				}
				const window = 5 * time.Second
				begun := time.Now()
				var worked [8]time.Duration // in the window
				for id := range worked {
					turn := time.Duration(1+random.IntN(200)) * time.Millisecond
					pause := time.Duration(random.IntN(400)) * time.Millisecond
					callers.Go(func() {
						for ctx.Err() == nil {
							from := time.Since(begun)
							if n.Call(bg, troupe.ID("watched", int64(id)), "Work", nil, turn) != nil {
								return
							}
							worked[id] += max(0, min(window, time.Since(begun))-from)
							time.Sleep(pause)
						}
					})
				}
				l := n.Inspect().Lookout()
				l.Look(bg, window)
				found := make(map[int64]float64)
				for _, b := range l.Busiest(20) {
					require.Less(t, b.Ref.ID, int64(1000), "one of the crowd")
					found[b.Ref.ID] = b.Share
				}
				cancel()
				callers.Wait()
				for id := range worked {
					share := worked[id].Seconds() / window.Seconds()
					t.Logf("actor %d had %.3f, found %.3f, off by %.3f", id, share, found[int64(id)], math.Abs(share-found[int64(id)]))
					assert.InDelta(t, share, found[int64(id)], 0.05, "actor %d", id)
				}
			})
		})
	}
}

// periodicShares profiles an actor that works for turn in every period. It returns the shares that
// count profilers report, which sample for 5 s each, one after the other.
func periodicShares(t *testing.T, turn, period time.Duration, count int) []float64 {
	t.Helper()
	shares := make([]float64, count)
	inBubble(t, troupe.Config{}, func(t *testing.T, n *troupe.Node) {
		ctx, cancel := context.WithCancel(bg)
		var caller sync.WaitGroup
		defer caller.Wait()
		defer cancel()
		caller.Go(func() {
			for ctx.Err() == nil {
				if !assert.NoError(t, n.Call(bg, troupe.ID("watched", 1), "Work", nil, turn)) {
					return
				}
				time.Sleep(period - turn)
			}
		})
		for i := range shares {
			l := n.Inspect().Lookout()
			l.Look(bg, 5*time.Second)
			if busy := l.Busiest(1); len(busy) > 0 {
				shares[i] = busy[0].Share
			}
		}
	})
	return shares
}

// The other tests of the profiler's accuracy would fail at random without this property.
func TestLookoutIsDeterministicInVirtualTime(t *testing.T) {
	const turn, period = 13 * time.Millisecond, 134 * time.Millisecond
	first := periodicShares(t, turn, period, 5)
	second := periodicShares(t, turn, period, 5)
	require.Equal(t, first, second)
}

// Scans can miss turns that are shorter than their pauses, so the error depends on the scan times.
// This test checks its distribution.
func TestLookoutShortTurns(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const profilers = 200
	for name, load := range map[string]struct{ turn, period time.Duration }{
		"slow ticks":                 {13 * time.Millisecond, 134 * time.Millisecond},
		"ticks at the rate of scans": {4 * time.Millisecond, 40 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			want := load.turn.Seconds() / load.period.Seconds()
			var sum float64
			var outliers int
			for _, share := range periodicShares(t, load.turn, load.period, profilers) {
				sum += share
				if math.Abs(share-want) > 0.05 {
					outliers++
				}
			}
			assert.InDelta(t, want, sum/profilers, 0.005, "mean share")
			assert.LessOrEqual(t, outliers, profilers/100, "errors above 5 percentage points")
		})
	}
}

func TestLookoutStuck(t *testing.T) {
	inBubble(t, troupe.Config{}, func(t *testing.T, n *troupe.Node) {
		stuck := troupe.ID("watched", 4)
		require.NoError(t, n.Send(stuck, "Work", 38*time.Second))
		for range 9 {
			require.NoError(t, n.Send(stuck, "Earn", 1))
		}
		l := n.Inspect().Lookout()
		l.Look(bg, 3*time.Second)
		busy := l.Busiest(5)
		require.Len(t, busy, 1)
		require.Equal(t, stuck, busy[0].Ref)
		require.InDelta(t, 1, busy[0].Share, 0.01)
		require.Greater(t, busy[0].For, 2500*time.Millisecond)
		require.Equal(t, 9, busy[0].Queued)

		ctx, cancel := context.WithTimeout(bg, 100*time.Millisecond)
		defer cancel()
		info, err := n.Inspect().Actor(ctx, stuck)
		require.NoError(t, err)
		require.Equal(t, "busy", info.State)
		require.True(t, info.Running)
		require.Equal(t, 9, info.Queued)
		require.Contains(t, n.Inspect().Stack(stuck), "(*watched).Work")

		time.Sleep(40 * time.Second)
		l.Look(bg, time.Second)
		require.Zero(t, l.Busiest(1)[0].For, "it is free")
		require.Empty(t, n.Inspect().Stack(stuck))
	})
}

func TestInspectActor(t *testing.T) {
	inBubble(t, troupe.Config{}, func(t *testing.T, n *troupe.Node) {
		look, ref := n.Inspect(), troupe.ID("watched", 42)
		_, err := look.Actor(bg, ref)
		require.ErrorIs(t, err, troupe.ErrNoActor)
		_, err = look.Actor(bg, troupe.ID("other", 42))
		require.ErrorIs(t, err, troupe.ErrUnknownKind)
		_, ok := look.Where(ref)
		require.False(t, ok, "to look activates nobody")

		begun := time.Now()
		require.NoError(t, n.Call(bg, ref, "Earn", nil, 500))
		time.Sleep(time.Minute)
		node, ok := look.Where(ref)
		require.True(t, ok)
		require.Equal(t, "node", node)
		info, err := look.Actor(bg, ref)
		require.NoError(t, err)
		require.Equal(t, "active", info.State)
		require.NotZero(t, info.Fence)
		require.WithinDuration(t, begun, info.Since, time.Second)
		require.Len(t, info.Documents, 1)
		require.Equal(t, "doc", info.Documents[0].Field)
		require.JSONEq(t, `{"Gold":500}`, string(info.Documents[0].Data), "without what is secret")

		wait, err := look.Wait(bg, ref)
		require.NoError(t, err)
		require.Zero(t, wait)
		require.NoError(t, n.Send(ref, "Work", 300*time.Millisecond))
		wait, err = look.Wait(bg, ref)
		require.NoError(t, err)
		require.Equal(t, 300*time.Millisecond, wait)
		_, err = look.Wait(bg, troupe.ID("watched", 7))
		require.ErrorIs(t, err, troupe.ErrNoActor)
	})
}

// account is a document with rules.
type account struct {
	Gold  int64
	Name  string
	For   time.Duration
	Bag   map[int]int
	Pets  map[string][]*struct{ Age int }
	Token string `troupe:",secret"`
	Login `troupe:",secret"`
}

// Login is embedded as a secret.
type Login struct{ Password string }

func (a *account) CheckEdit(next *account) error {
	if next.Gold > 10*a.Gold+100 {
		return errors.New("that is too much")
	}
	if next.Bag[2] > a.Bag[2]+10 {
		return errors.New("too many at once")
	}
	return nil
}

// vault saves its document as orm.Doc does.
type vault struct {
	Data  account
	saved *account
	err   error
}

func (v *vault) Save(context.Context) error {
	if v.err == nil {
		*v.saved = v.Data
	}
	return v.err
}

// banker is an actor with a document that is kept between activations.
type banker struct {
	troupe.Actor
	doc vault
}

func (s *banker) OnActivate(context.Context) error {
	s.doc.saved, _ = troupe.Service[*account](s)
	s.doc.Data = *s.doc.saved
	return nil
}

func (s *banker) Break(_ context.Context, text string) error {
	s.doc.err = errors.New(text)
	return nil
}

func (s *banker) Earn(_ context.Context, d int64) (int64, error) {
	s.doc.Data.Gold += d
	return s.doc.Data.Gold, nil
}

func TestEdit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		stored := &account{Gold: 5, Name: "ann", Token: "marked text"}
		troupe.Provide(n, stored)
		require.NoError(t, n.Register(troupe.Virtual[banker]("banker")))
		require.NoError(t, n.Start(bg))
		ref, look := troupe.ID("banker", 1), n.Inspect()
		earn := func(d int64) (now int64) {
			require.NoError(t, n.Call(bg, ref, "Earn", &now, d))
			return now
		}
		edit := func(field, old, next string) error {
			defer synctest.Wait() // for the actor to leave: it is activated anew by the next message
			return look.Edit(bg, ref, field, json.RawMessage(old), troupe.Text(next))
		}
		require.ErrorIs(t, edit("Gold", "5", "6"), troupe.ErrNoActor)
		earn(0)
		require.NoError(t, edit("Gold", "5", "50"))
		require.EqualValues(t, 50, stored.Gold, "it is saved")
		_, active := look.Where(ref)
		require.False(t, active)
		require.EqualValues(t, 52, earn(2))

		// An edit that races with the owner's own change never wins by accident.
		require.ErrorIs(t, edit("Gold", "50", "500"), troupe.ErrEdited)
		require.NoError(t, edit("doc.Name", `"ann"`, "Ann the 2nd"))
		earn(0)
		require.NoError(t, edit("For", `"0s"`, "90m"))
		require.Equal(t, 90*time.Minute, stored.For)
		earn(0)
		for field, want := range map[string]string{
			"Token": "no such field", "Password": "no such field", "Bag": "write a handler", "Gould": "no such field", "Name.X": "no such field", "": "no such field",
		} {
			err := edit(field, "null", "1")
			require.ErrorIs(t, err, troupe.ErrBadArguments, field)
			require.ErrorContains(t, err, want, field)
		}
		require.ErrorContains(t, edit("Gold", "52", "a lot"), "want int64")
		require.ErrorContains(t, edit("Gold", "52", "1000000"), "too much")
		require.NoError(t, n.Call(bg, ref, "Break", nil, "the database is away"))
		require.ErrorContains(t, edit("Gold", "52", "60"), "away")
		require.EqualValues(t, 52, earn(0), "what cannot be saved is as it was")
		require.NoError(t, n.Stop(bg))
	})
}

func TestEditEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		stored := &account{Name: strings.Repeat("x", 2000), Bag: map[int]int{2: 1}, Pets: map[string][]*struct{ Age int }{"a.b": {{1}}}}
		troupe.Provide(n, stored)
		require.NoError(t, n.Register(troupe.Virtual[banker]("banker")))
		require.NoError(t, n.Start(bg))
		ref, look := troupe.ID("banker", 1), n.Inspect()
		edit := func(field, next string) error {
			defer synctest.Wait()
			require.NoError(t, n.Call(bg, ref, "Earn", nil, 0))
			old, _ := look.Field(bg, ref, field)
			return look.Edit(bg, ref, field, old, troupe.Text(next))
		}
		require.NoError(t, edit("Bag[2]", "5"))
		require.NoError(t, edit("doc.Bag.2", "9"))
		require.ErrorContains(t, edit("Bag[2]", "99"), "too many", "CheckEdit sees the old and the new map")
		require.Equal(t, map[int]int{2: 9}, stored.Bag)
		require.NoError(t, edit(`Pets["a.b"][0].Age`, "4"))
		require.Equal(t, 4, stored.Pets["a.b"][0].Age)
		for field, cause := range map[string]string{
			"Bag[3]": "no such entry", "Bag[x]": "want int", "Bag[2": "want a field", "Bag[2]x": "want a field", `Pets["a.b"][1].Age`: "no such entry",
		} {
			require.ErrorContains(t, edit(field, "1"), cause, field)
		}
		require.ErrorContains(t, edit("Name", "yxx…"), "shown truncated")
		require.NoError(t, n.Stop(bg))
	})
}

// TestWhoLooksHarmsNobody: a panic of the one who looks is his own.
func TestWhoLooksHarmsNobody(t *testing.T) {
	inBubble(t, troupe.Config{}, func(t *testing.T, n *troupe.Node) {
		ref, err := troupe.Spawn[watched](n, "local", func(w *watched) { w.Attach(quiet{}) })
		require.NoError(t, err)
		err = n.Inspect().Attachments(bg, ref, func(troupe.Attachment) { panic("looked too closely") })
		require.ErrorIs(t, err, troupe.ErrPanic)
		require.NoError(t, n.Call(bg, ref, "Earn", nil, 1))
		require.Zero(t, n.Count("local", troupe.CountRestarts))
		seen := 0
		require.NoError(t, n.Inspect().Attachments(bg, ref, func(troupe.Attachment) { seen++ }))
		require.Equal(t, 1, seen)
	})
}

type quiet struct{}

func (quiet) TurnEnd() {}

func (quiet) Deactivate(context.Context) error { return nil }

func TestFaults(t *testing.T) {
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelError}))
	inBubble(t, troupe.Config{Logger: log}, func(t *testing.T, n *troupe.Node) {
		require.Empty(t, n.Inspect().Faults())
		require.Error(t, n.Call(bg, troupe.ID("watched", 1), "Fail", nil))
		faults := n.Inspect().Faults()
		require.NotEmpty(t, faults)
		first := faults[len(faults)-1]
		require.Equal(t, "troupe: panic in handler", first.Text)
		require.Equal(t, "watched/1", first.About["actor"])
		require.Equal(t, "Fail", first.About["method"])
		require.Equal(t, "out of range", first.About["panic"])
		require.Contains(t, first.About["stack"], "(*watched).Fail")
		require.Equal(t, "node", first.About["node"])

		n.Logger().WithGroup("shop").With("item", 7).Warn("sold out", "by", strings.Repeat("x", 20_000))
		newest := n.Inspect().Faults()[0]
		require.Equal(t, "sold out", newest.Text)
		require.Equal(t, "7", newest.About["shop.item"])
		require.Len(t, newest.About["shop.by"], 8<<10)
		require.NotContains(t, out.String(), "sold out", "the program's own level holds for its log")
		for i := range 300 {
			n.Logger().Error("again", "i", i)
		}
		faults = n.Inspect().Faults()
		require.Len(t, faults, 256)
		require.Equal(t, "299", faults[0].About["i"])
		require.Equal(t, "44", faults[255].About["i"])
		require.Contains(t, out.String(), "again")
	})
}

// safe has a handler with a secret. It notes what it takes in the node's *takings.
type safe struct{ troupe.Actor }

type takings struct{ taken []int64 }

func (s *safe) Take(_ context.Context, number int64, _ string) (int64, error) {
	if number%50 == 49 {
		panic("dropped it")
	}
	if t, ok := troupe.Service[*takings](s); ok {
		t.taken = append(t.taken, number)
	}
	return number, nil
}

type takeArgs struct {
	Number int64
	Pin    string
}

type takeReply struct{ Number int64 }

var safeTake = &troupe.Method[takeArgs, takeReply]{
	Name: "Take", Number: 1, ArgNames: []string{"number", "pin"}, Secret: []string{"pin"},
	Invoke: func(ctx context.Context, self any, args *takeArgs, reply *takeReply) (err error) {
		reply.Number, err = self.(*safe).Take(ctx, args.Number, args.Pin)
		return err
	},
}

func (*safe) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{safeTake} }

func TestMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[safe]("safe"), troupe.Virtual[watched]("watched", troupe.IdleAfter(time.Minute))))
		require.NoError(t, n.Start(bg))
		look, ref := n.Inspect(), troupe.ID("safe", 42)
		_, err = look.Messages(bg, ref, 0)
		require.ErrorIs(t, err, troupe.ErrNoActor, "to look activates nobody")
		require.NoError(t, n.Call(bg, ref, "Take", nil, 1, "1234"))
		heard, err := look.Messages(bg, ref, 0)
		require.NoError(t, err)
		require.Empty(t, heard, "it listens from now on")
		for i := range 3 {
			require.NoError(t, n.Call(bg, ref, "Take", nil, i, "1234"))
		}
		require.Error(t, n.Call(bg, ref, "Take", nil, 49, "1234"))
		heard, err = look.Messages(bg, ref, 0)
		require.NoError(t, err)
		require.Len(t, heard, 4)
		require.Equal(t, "Take", heard[2].Method)
		require.Equal(t, []troupe.Argument{{Name: "number", Value: json.RawMessage("2")}, {Name: "pin", Value: json.RawMessage(`"(secret)"`)}}, heard[2].Args)
		require.Equal(t, "2", string(heard[2].Result))
		require.Equal(t, "panic", heard[3].Error)
		newer, err := look.Messages(bg, ref, heard[2].Number)
		require.NoError(t, err)
		require.Equal(t, heard[3:], newer)

		// More than 100 a second are counted.
		for range 150 {
			require.NoError(t, n.Send(ref, "Take", 1, ""))
		}
		time.Sleep(2 * time.Second)
		require.NoError(t, n.Call(bg, ref, "Take", nil, 7, ""))
		heard, err = look.Messages(bg, ref, heard[3].Number)
		require.NoError(t, err)
		require.Equal(t, "7", string(heard[len(heard)-1].Result))
		all := 0
		for _, m := range heard {
			all += 1 + m.Skipped
		}
		require.Equal(t, 151, all)

		busy := n.Inspect().Lookout()
		busy.Look(bg, time.Second)
		require.Empty(t, busy.Busiest(1), "who is listened to, and has nothing to do, is not busy")
		for id := range int64(20) {
			require.NoError(t, n.Call(bg, troupe.ID("watched", id), "Earn", nil, 1))
			_, err = look.Messages(bg, troupe.ID("watched", id), 0)
		}
		require.ErrorIs(t, err, troupe.ErrBusy)
		time.Sleep(2 * time.Minute)
		require.Zero(t, n.Active("watched"), "it ends by itself, and they may leave")
		require.NoError(t, n.Stop(bg))
	})
}

// TestMessagesDisturbNobody: whoever is listened to, on and off, handles everything that was sent
// to him, once and in order. Some messages panic.
func TestMessagesDisturbNobody(t *testing.T) {
	for name, options := range map[string][]troupe.Option{
		"plain": nil, "reentrant": {troupe.Reentrant()}, "inline": {troupe.Inline()}, "waits": {troupe.MailboxLimit(4), troupe.OnFull(troupe.Wait)},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
				require.NoError(t, err)
				options = append(options, troupe.Supervise(troupe.Supervision{Directive: troupe.Resume}))
				require.NoError(t, n.Register(troupe.Virtual[safe]("safe", options...)))
				got := new(takings)
				troupe.Provide(n, got)
				require.NoError(t, n.Start(bg))
				ref, random := troupe.ID("safe", 1), rand.New(rand.NewPCG(1, 2))
				const messages = 2000
				var want []int64
				var all sync.WaitGroup
				all.Go(func() {
					for i := range int64(messages) {
						if i%3 == 0 {
							_ = n.Call(bg, ref, "Take", nil, i, "")
						} else {
							require.NoError(t, n.Send(ref, "Take", i, ""))
						}
						if i%50 != 49 {
							want = append(want, i)
						}
						if i%7 == 0 {
							time.Sleep(5 * time.Millisecond)
						}
					}
				})
				for range 10 {
					_, err := n.Inspect().Messages(bg, ref, 0)
					if err != nil {
						require.ErrorIs(t, err, troupe.ErrNoActor)
					}
					time.Sleep(time.Duration(random.IntN(900)) * time.Millisecond)
				}
				all.Wait()
				time.Sleep(10 * time.Second)
				require.NoError(t, n.Stop(bg))
				require.Equal(t, want, got.taken)
			})
		})
	}
}

type lingerer struct{ troupe.Actor }

func (*lingerer) Work(context.Context) error {
	time.Sleep(time.Second)
	return nil
}

func (*lingerer) OnDeactivate(context.Context) error {
	time.Sleep(time.Second)
	return nil
}

// TestInspectionDoesNotDelayPassivation taps an actor during its last message, and inspects it
// during its deactivation.
func TestInspectionDoesNotDelayPassivation(t *testing.T) {
	for _, tap := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
			require.NoError(t, err)
			require.NoError(t, n.Register(troupe.Virtual[lingerer]("lingerer", troupe.IdleAfter(8*time.Second))))
			require.NoError(t, n.Start(bg))
			defer func() { require.NoError(t, n.Stop(bg)) }()
			ref := troupe.ID("lingerer", 1)
			require.NoError(t, n.Send(ref, "Work"))
			for end := time.Now().Add(14 * time.Second); err == nil && time.Now().Before(end); {
				// A turn that ends during the idle sweep counts as a use, so no inspection falls on a whole second.
				time.Sleep(310 * time.Millisecond)
				if tap {
					_, err = n.Inspect().Messages(bg, ref, 0)
				} else {
					_, err = n.Inspect().Status(bg, ref)
				}
			}
			require.ErrorIs(t, err, troupe.ErrNoActor, "tap: %t", tap)
			require.Zero(t, n.Active("lingerer"))
		})
	}
}

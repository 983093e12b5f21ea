// SPDX-License-Identifier: MIT

package orm_test

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/troupetest"
)

type gamblerData struct {
	Gold   int64 `orm:"history"`
	Items  map[string]int64
	Deck   []string
	Next   *gamblerLink
	Outbox orm.Outbox
	// Owned indexes Deck.
	Owned map[string]bool `orm:"-"`
}

type gamblerLink struct{ Next *gamblerLink }

// A gambler runs the functions of a test.
type gambler struct {
	troupe.Actor
	doc orm.Doc[gamblerData]
	// These are not loaded.
	album  orm.Doc[items]
	backup orm.Doc[gamblerData]
}

type gamble func(context.Context, *gambler) error

type gambleArgs struct{ Script string }

type gambleMethod = troupe.Method[gambleArgs, struct{}]

var (
	gambleRun  = &gambleMethod{Name: "Run", Number: 1, Durable: true, ArgNames: []string{"script"}, Invoke: runGamble}
	gambleStep = &gambleMethod{Name: "Step", Number: 2, Step: true, ArgNames: []string{"script"}, Invoke: runGamble}
)

func runGamble(ctx context.Context, self any, args *gambleArgs, _ *struct{}) error {
	g, ok := self.(*gambler)
	if !ok {
		g = &self.(*reentrantGambler).gambler
	}
	w, _ := troupe.Service[*gamblers](g)
	return w.scripts[args.Script](ctx, g)
}

func (*gambler) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{gambleRun, gambleStep} }

// A reentrantGambler cannot have a step.
type reentrantGambler struct{ gambler }

func (*reentrantGambler) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{gambleRun} }

func (g *gambler) OnActivate(ctx context.Context) error { return g.doc.Load(ctx, g) }

func (g *gambler) OnDeactivate(ctx context.Context) error {
	if w, _ := troupe.Service[*gamblers](g); w.scripts["deactivate"] != nil {
		return w.scripts["deactivate"](ctx, g)
	}
	return nil
}

// win changes a number, a map and the outbox.
func (g *gambler) win(gold int64) error {
	g.doc.Data.Gold += gold
	if g.doc.Data.Items == nil {
		g.doc.Data.Items = map[string]int64{}
	}
	g.doc.Data.Items["chips"] += gold
	return troupe.PostDurable(troupe.HandleOf(g, bookmaker), gambleRun, time.Time{}, gambleArgs{"count"})
}

var gamblerRef, bookmaker = troupe.ID("gambler", 1), troupe.ID("gambler", 2)

// gamblers is a node with gamblers. The bookmaker counts the wins.
type gamblers struct {
	t       *testing.T
	node    *troupe.Node
	db      *orm.DB
	store   *ormtest.Memory
	queue   *troupetest.Queue
	scripts map[string]gamble
}

const gamblerMaxBytes = 2000

func withGamblers(t *testing.T, name string, test func(*testing.T, *gamblers)) {
	withKindOfGamblers(t, name, troupe.Virtual[gambler]("gambler"), test)
}

func withKindOfGamblers(t *testing.T, name string, kind troupe.Kind, test func(*testing.T, *gamblers)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			w := &gamblers{t: t, store: ormtest.NewMemory(), queue: troupetest.NewQueue(t)}
			w.scripts = map[string]gamble{"count": func(_ context.Context, g *gambler) error { g.doc.Data.Gold++; return nil }}
			types := []*orm.Type{orm.Document[gamblerData]("gambler"), orm.Document[items]("items")}
			w.db = openDB(t, w.store, orm.Config{Types: types, MaxDocBytes: gamblerMaxBytes, Logger: quiet()})
			var err error
			w.node, err = troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
			require.NoError(t, err)
			t.Cleanup(w.node.Abort)
			troupe.Provide(w.node, w.db)
			troupe.Provide(w.node, w)
			w.queue.Join(w.node)
			require.NoError(t, errors.Join(w.node.Register(kind), w.node.Start(t.Context())))
			test(t, w)
		})
	})
}

func (w *gamblers) run(script gamble) error {
	synctest.Wait()
	w.scripts["call"] = script
	defer synctest.Wait()
	_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node, gamblerRef), gambleRun, gambleArgs{"call"})
	return err
}

func (w *gamblers) win(gold int64) {
	require.NoError(w.t, w.run(func(_ context.Context, g *gambler) error { return g.win(gold) }))
}

// deliver sends script to the gambler as a durable message.
func (w *gamblers) deliver(script gamble) {
	w.scripts["durable"] = script
	require.NoError(w.t, w.run(func(_ context.Context, g *gambler) error {
		return troupe.PostDurable(troupe.HandleOf(g, gamblerRef), gambleRun, time.Time{}, gambleArgs{"durable"})
	}))
}

func (w *gamblers) stored(ref troupe.Ref) (data gamblerData) {
	_, err := w.db.Read(w.t.Context(), ref, &data)
	require.NoError(w.t, err)
	return data
}

// requireWins waits for all retries, and checks that the database has exactly so many wins, of so much gold.
func (w *gamblers) requireWins(wins, gold int64) {
	w.t.Helper()
	time.Sleep(time.Hour)
	data := w.stored(gamblerRef)
	require.Equal(w.t, gold, data.Gold)
	require.Equal(w.t, gold, data.Items["chips"])
	require.Equal(w.t, wins, w.stored(bookmaker).Gold)
}

// slips are the mistakes that follow a win, with the error that each one causes.
var slips = map[string]struct {
	make func(*gambler)
	want error
}{
	"panic":     {func(*gambler) { panic("bad index") }, troupe.ErrPanic},
	"oversized": {func(g *gambler) { g.doc.Data.Deck = make([]string, gamblerMaxBytes) }, orm.ErrTooLarge},
	"long text": {func(g *gambler) { g.doc.Data.Items[strings.Repeat("\x00", gamblerMaxBytes/5)] = 0 }, orm.ErrTooLarge},
	"unloaded":  {func(g *gambler) { g.album.Data.Bag = map[int32]int64{1: 1} }, troupe.ErrBadHandler},
	"cycle": {func(g *gambler) {
		g.doc.Data.Next = new(gamblerLink)
		g.doc.Data.Next.Next = g.doc.Data.Next
	}, orm.ErrValue},
}

func TestSlipUndoesOnlyItsOwnTurn(t *testing.T) {
	// Each place runs a script. It returns the script's error, or errNoCaller.
	errNoCaller := errors.New("no caller")
	later := func(schedule func(context.Context, *gambler, func(context.Context)) error) func(*gamblers, gamble) error {
		return func(w *gamblers, script gamble) error {
			require.NoError(w.t, w.run(func(ctx context.Context, g *gambler) error {
				return schedule(ctx, g, func(ctx context.Context) { _ = script(ctx, g) })
			}))
			time.Sleep(20 * time.Millisecond)
			return errNoCaller
		}
	}
	places := map[string]func(*gamblers, gamble) error{
		"handler": (*gamblers).run,
		"atomic": func(w *gamblers, script gamble) error {
			return w.run(func(ctx context.Context, g *gambler) error {
				return troupe.RunAtomic(ctx, g, func(ctx context.Context) error { return script(ctx, g) })
			})
		},
		"step": func(w *gamblers, script gamble) error {
			w.scripts["step"] = script
			return troupe.Atomically(w.t.Context(), w.node, troupe.StepOf(troupe.HandleOf(w.node, gamblerRef), gambleStep, gambleArgs{"step"}))
		},
		"timer": later(func(_ context.Context, g *gambler, fn func(context.Context)) error {
			g.After(time.Millisecond, fn)
			return nil
		}),
		"Do": later(func(_ context.Context, g *gambler, fn func(context.Context)) error { return g.Do(fn) }),
		"Go": later(func(ctx context.Context, g *gambler, fn func(context.Context)) error {
			return troupe.Go(g, func(context.Context) (int, error) { return 0, nil }, func(int, error) { fn(ctx) })
		}),
		"future": later(func(ctx context.Context, g *gambler, fn func(context.Context)) error {
			troupe.AskFrom[int](ctx, g, troupe.ID("missing", 1), "Get").Then(func(ctx context.Context, _ int, _ error) { fn(ctx) })
			return nil
		}),
		"durable": func(w *gamblers, script gamble) error {
			w.deliver(script)
			time.Sleep(time.Hour)
			require.Len(w.t, w.queue.Dead(), 1)
			return errNoCaller
		},
	}
	for placeName, place := range places {
		for slipName, slip := range slips {
			withGamblers(t, placeName+"/"+slipName, func(t *testing.T, w *gamblers) {
				w.win(1)
				time.Sleep(time.Minute)
				w.win(10) // confirmed, and not saved yet
				err := place(w, func(_ context.Context, g *gambler) error {
					require.NoError(t, g.win(100))
					slip.make(g)
					return nil
				})
				if !errors.Is(err, errNoCaller) {
					require.ErrorIs(t, err, slip.want)
				}
				time.Sleep(time.Minute)
				w.win(1000)
				w.requireWins(3, 1011)
			})
		}
	}
}

// assignDoc is an assignment that go vet would refuse.
func assignDoc(to, from *orm.Doc[gamblerData]) {
	reflect.ValueOf(to).Elem().Set(reflect.ValueOf(from).Elem())
}

func TestOldCopyDoesNotFailLaterTurns(t *testing.T) {
	for name, gold := range map[string]int64{"changed once": 100, "never changed": 0} {
		withGamblers(t, name, func(t *testing.T, w *gamblers) {
			change := func(_ context.Context, g *gambler) error { g.backup.Data.Gold += gold; return nil }
			err := w.run(func(ctx context.Context, g *gambler) error { assignDoc(&g.backup, &g.doc); return change(ctx, g) })
			require.Equal(t, gold != 0, errors.Is(err, troupe.ErrBadHandler), err)
			w.win(1)
			require.Equal(t, gold != 0, errors.Is(w.run(change), troupe.ErrBadHandler))
			w.win(10)
			w.requireWins(2, 11)
		})
	}
	withGamblers(t, "assigned back", func(t *testing.T, w *gamblers) {
		require.NoError(t, w.run(func(_ context.Context, g *gambler) error { assignDoc(&g.backup, &g.doc); return nil }))
		require.NoError(t, w.run(func(_ context.Context, g *gambler) error { assignDoc(&g.doc, &g.backup); return g.win(1) }))
		w.win(10)
		w.requireWins(2, 11)
	})
}

// A turnCounter counts the ends of turns, each of which compares the documents.
type turnCounter struct {
	cause.NoDocuments
	turns int
}

func (c *turnCounter) KeepTurn(string)                { c.turns++ }
func (*turnCounter) UndoTurn()                        {}
func (*turnCounter) Interrupt() (resume func())       { return func() {} }
func (*turnCounter) TurnEnd()                         {}
func (*turnCounter) Deactivate(context.Context) error { return nil }

func TestOneComparisonForEachTurn(t *testing.T) {
	withGamblers(t, "timer and future", func(t *testing.T, w *gamblers) {
		counter := new(turnCounter)
		require.NoError(t, w.run(func(ctx context.Context, g *gambler) error {
			g.Attach(counter)
			g.After(time.Millisecond, func(context.Context) {})
			troupe.AskFrom[int](ctx, g, troupe.ID("missing", 1), "Get").Then(func(context.Context, int, error) {})
			return nil
		}))
		time.Sleep(20 * time.Millisecond)
		synctest.Wait()
		require.Equal(t, 3, counter.turns)
	})
}

func TestPanicIsUndoneWithEachDirective(t *testing.T) {
	for name, directive := range map[string]troupe.Directive{"Resume": troupe.Resume, "Stop": troupe.Stop} {
		kind := troupe.Virtual[gambler]("gambler", troupe.Supervise(troupe.Supervision{Directive: directive}))
		withKindOfGamblers(t, name, kind, func(t *testing.T, w *gamblers) {
			w.win(1)
			require.ErrorIs(t, w.run(func(_ context.Context, g *gambler) error { panic(g.win(100)) }), troupe.ErrPanic)
			w.requireWins(1, 1)
		})
	}
}

func TestUndoneTurnDoesNotCreateItsActor(t *testing.T) {
	withGamblers(t, "panic", func(t *testing.T, w *gamblers) {
		require.ErrorIs(t, w.run(func(_ context.Context, g *gambler) error { panic(g.win(100)) }), troupe.ErrPanic)
		time.Sleep(time.Hour)
		require.Empty(t, w.store.Documents("gambler"))
	})
}

func TestSaveEndsWhatAPanicUndoes(t *testing.T) {
	withGamblers(t, "handler", func(t *testing.T, w *gamblers) {
		require.ErrorIs(t, w.run(func(ctx context.Context, g *gambler) error {
			panic(errors.Join(g.win(1), g.doc.Save(ctx), g.win(100)))
		}), troupe.ErrPanic)
		w.requireWins(1, 1)
	})
}

func TestPanicOfOnDeactivateKeepsEarlierTurns(t *testing.T) {
	withGamblers(t, "stop", func(t *testing.T, w *gamblers) {
		w.scripts["deactivate"] = func(_ context.Context, g *gambler) error { panic(g.win(100)) }
		w.win(1)
		require.ErrorContains(t, w.node.Stop(t.Context()), "OnDeactivate")
		require.EqualValues(t, 1, w.stored(gamblerRef).Gold)
	})
}

func TestErrorOfAnOrdinaryHandlerUndoesNothing(t *testing.T) {
	withGamblers(t, "handler", func(t *testing.T, w *gamblers) {
		require.ErrorIs(t, w.run(func(_ context.Context, g *gambler) error { return errors.Join(g.win(5), errDown) }), errDown)
		w.requireWins(1, 5)
	})
}

func TestSaveRefusesHalfOfATurn(t *testing.T) {
	withGamblers(t, "unloaded", func(t *testing.T, w *gamblers) {
		require.ErrorIs(t, w.run(func(ctx context.Context, g *gambler) error {
			slips["unloaded"].make(g)
			require.ErrorIs(t, errors.Join(g.win(100), g.doc.Save(ctx)), troupe.ErrBadHandler)
			return nil
		}), troupe.ErrBadHandler)
		w.requireWins(0, 0)
	})
}

func TestFailedAttemptLeavesNoChange(t *testing.T) {
	for name, beforeFailure := range map[string]gamble{
		"plain":  func(context.Context, *gambler) error { return nil },
		"Save":   func(ctx context.Context, g *gambler) error { return g.doc.Save(ctx) },
		"Delete": func(ctx context.Context, g *gambler) error { return g.doc.Delete(ctx) },
		"Because": func(_ context.Context, g *gambler) error {
			g.doc.Because("first")
			g.doc.Because("second")
			return nil
		},
		"Release": func(ctx context.Context, g *gambler) error {
			return errors.Join(g.album.Load(ctx, g), g.album.Release(ctx))
		},
	} {
		withGamblers(t, name, func(t *testing.T, w *gamblers) {
			w.win(1)
			failures := 3
			w.deliver(func(ctx context.Context, g *gambler) error {
				require.NoError(t, g.win(100))
				if failures--; failures < 0 {
					return nil
				}
				require.NoError(t, beforeFailure(ctx, g))
				return errDown
			})
			w.requireWins(2, 101)
			require.Negative(t, failures)
			require.Len(t, w.store.Documents("gambler_history"), 4, "two wins, each with an entry of the gambler and of the bookmaker")
		})
	}
}

func TestFailedAttemptRestoresACache(t *testing.T) {
	withGamblers(t, "index", func(t *testing.T, w *gamblers) {
		require.NoError(t, w.run(func(_ context.Context, g *gambler) error { g.doc.Data.Owned = map[string]bool{}; return nil }))
		results := []error{errDown, nil}
		w.deliver(func(_ context.Context, g *gambler) (err error) {
			if d := &g.doc.Data; !d.Owned["ace"] {
				d.Owned["ace"], d.Deck = true, append(d.Deck, "ace")
			}
			err, results = results[0], results[1:]
			return err
		})
		time.Sleep(time.Hour)
		require.Equal(t, []string{"ace"}, w.stored(gamblerRef).Deck)
	})
}

func TestDeferredReplyDoesNotConfirmAnUndoneTurn(t *testing.T) {
	withGamblers(t, "timer", func(t *testing.T, w *gamblers) {
		w.win(1)
		require.ErrorIs(t, w.run(func(_ context.Context, g *gambler) error {
			reply, err := troupe.DeferReply[struct{}](g)
			g.After(time.Millisecond, func(context.Context) {
				slips["oversized"].make(g)
				require.NoError(t, errors.Join(g.win(100), reply.Send(struct{}{})))
			})
			return err
		}), orm.ErrTooLarge)
		w.requireWins(1, 1)
	})
}

func TestGoexitIsUndone(t *testing.T) {
	withGamblers(t, "Do", func(t *testing.T, w *gamblers) {
		w.win(1)
		require.NoError(t, w.run(func(_ context.Context, g *gambler) error {
			return g.Do(func(context.Context) {
				require.NoError(t, g.win(100))
				runtime.Goexit()
			})
		}))
		w.requireWins(1, 1)
	})
}

func TestSaveOfALocalCopyFailsItsTurn(t *testing.T) {
	withGamblers(t, "copy", func(t *testing.T, w *gamblers) {
		w.win(1)
		require.ErrorIs(t, w.run(func(ctx context.Context, g *gambler) error {
			require.NoError(t, g.win(100))
			local := new(orm.Doc[gamblerData])
			assignDoc(local, &g.doc)
			local.Data.Gold++
			return local.Save(ctx)
		}), orm.ErrNotLoaded)
		w.win(10)
		w.requireWins(2, 11)
	})
}

func TestAtomicHandlerCannotOverwriteUnsavedTurns(t *testing.T) {
	withGamblers(t, "never stored", func(t *testing.T, w *gamblers) {
		require.NoError(t, w.run(func(_ context.Context, g *gambler) error { g.doc.Data.Gold = 50; return nil }))
		require.ErrorIs(t, w.run(func(ctx context.Context, g *gambler) error {
			return troupe.RunAtomic(ctx, g, func(context.Context) error { g.doc = orm.Doc[gamblerData]{}; return nil })
		}), orm.ErrNotLoaded)
		time.Sleep(time.Hour)
		require.EqualValues(t, 50, w.stored(gamblerRef).Gold)
	})
}

func TestAttemptThatHasCommittedIsNotRepeated(t *testing.T) {
	withGamblers(t, "atomic", func(_ *testing.T, w *gamblers) {
		w.deliver(func(ctx context.Context, g *gambler) error {
			return errors.Join(troupe.RunAtomic(ctx, g, func(context.Context) error { return g.win(5) }), errDown)
		})
		w.requireWins(1, 5)
	})
}

func TestFullDocumentStillReceivesAndSends(t *testing.T) {
	withGamblers(t, "full", func(t *testing.T, w *gamblers) {
		w.win(1)
		for grows := true; grows; {
			grows = w.run(func(_ context.Context, g *gambler) error { g.doc.Data.Deck = append(g.doc.Data.Deck, ""); return nil }) == nil
		}
		w.deliver(func(_ context.Context, g *gambler) error { return g.win(1) })
		w.requireWins(2, 2)
		require.Greater(t, len(w.stored(gamblerRef).Deck), gamblerMaxBytes/4)
	})
}

func TestPanicAroundACallBack(t *testing.T) {
	for name, c := range map[string]struct {
		inner       gamble
		outerPanics bool
		wins, gold  int64
	}{
		"it only reads": {inner: func(context.Context, *gambler) error { return nil }, outerPanics: true},
		"it wins":       {inner: func(_ context.Context, g *gambler) error { return g.win(10) }, outerPanics: true, wins: 2, gold: 11},
		"it panics":     {inner: func(_ context.Context, g *gambler) error { panic(g.win(10)) }, wins: 2, gold: 101},
	} {
		withKindOfGamblers(t, name, troupe.Virtual[reentrantGambler]("gambler", troupe.Reentrant()), func(t *testing.T, w *gamblers) {
			w.scripts["inner"] = c.inner
			w.scripts["back"] = func(ctx context.Context, g *gambler) error {
				_, err := troupe.Invoke(ctx, troupe.HandleOf(g, gamblerRef), gambleRun, gambleArgs{"inner"})
				return err
			}
			err := w.run(func(ctx context.Context, g *gambler) error {
				require.NoError(t, g.win(1))
				_, err := troupe.Invoke(ctx, troupe.HandleOf(g, bookmaker), gambleRun, gambleArgs{"back"})
				if err = errors.Join(err, g.win(100)); c.outerPanics {
					panic(err)
				}
				return err
			})
			require.ErrorIs(t, err, troupe.ErrPanic)
			w.requireWins(c.wins, c.gold)
		})
	}
}

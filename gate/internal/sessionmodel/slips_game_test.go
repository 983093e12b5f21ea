// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"context"
	"encoding/binary"
	"errors"
	"reflect"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

const (
	stake       = 100
	maxDocBytes = 32 << 10
	flushEvery  = time.Second
)

var errRefused = errors.New("the game refuses")

type purse struct {
	Gold int64
	// Bets has the gold that each bet has added, by its number.
	Bets   map[int]int64
	Note   string
	Outbox orm.Outbox
}

// A gambler is a player with gold.
type gambler struct {
	player
	purse orm.Doc[purse]
	// spare is never loaded, and duplicate gets copies of purse.
	spare, duplicate orm.Doc[purse]
	book             *book
}

// A script is code that the model runs on a gambler's turn.
type script func(ctx context.Context, g *gambler) error

type (
	nothing    = struct{}
	scriptArgs struct{ Script int }
	statement  struct {
		Gold int64
		Bets map[int]int64
	}
)

// The handlers are listed by hand, because reflection finds no steps and no durable handlers.
var (
	runMethod = handler(troupe.MethodInfo{Name: "Run", Number: 1, Durable: true, Step: true},
		func(ctx context.Context, g *gambler, args *scriptArgs, _ *nothing) error {
			return g.book.script(args.Script)(ctx, g)
		})
	showMethod = handler(troupe.MethodInfo{Name: "Show", Number: 2, Access: troupe.AccessClient},
		func(_ context.Context, g *gambler, _ *nothing, reply *statement) error {
			*reply = g.statement()
			return nil
		})
	shredMethod = handler(troupe.MethodInfo{Name: "Shred", Number: 3},
		func(_ context.Context, _ *gambler, args *statement, _ *nothing) error {
			clear(args.Bets)
			return nil
		})
	gamblerMethods = []troupe.AnyMethod{
		runMethod, showMethod, shredMethod,
		handler(troupe.MethodInfo{Name: gate.SessionMethod, Number: 4},
			func(ctx context.Context, g *gambler, args *struct{ Event gate.SessionEvent }, _ *nothing) error {
				return g.Session(ctx, args.Event)
			}),
		handler(troupe.MethodInfo{Name: "Tell", Number: 5},
			func(ctx context.Context, g *gambler, args *struct{ Count int }, _ *nothing) error {
				return g.Tell(ctx, args.Count)
			}),
		handler(troupe.MethodInfo{Name: "Fail", Number: 6},
			func(ctx context.Context, g *gambler, _, _ *nothing) error { return g.Fail(ctx) }),
		handler(troupe.MethodInfo{Name: "TellAndFail", Number: 7},
			func(ctx context.Context, g *gambler, _, _ *nothing) error { return g.TellAndFail(ctx) }),
		handler(troupe.MethodInfo{Name: "Where", Number: 8},
			func(ctx context.Context, g *gambler, _ *nothing, reply *struct{ Node string }) (err error) {
				reply.Node, err = g.Where(ctx)
				return err
			}),
	}
)

func handler[A, R any](info troupe.MethodInfo, invoke func(context.Context, *gambler, *A, *R) error) *troupe.Method[A, R] {
	return &troupe.Method[A, R]{MethodInfo: info, Invoke: func(ctx context.Context, self any, args *A, reply *R) error {
		return invoke(ctx, self.(*gambler), args, reply)
	}}
}

func (*gambler) TroupeMethods() []troupe.AnyMethod { return gamblerMethods }

func (g *gambler) OnActivate(ctx context.Context) error {
	g.book, _ = troupe.Service[*book](g)
	if err := g.player.OnActivate(ctx); err != nil {
		return err
	}
	return g.purse.Load(ctx, g)
}

// statement returns the document's own map.
func (g *gambler) statement() statement {
	return statement{Gold: g.purse.Data.Gold, Bets: g.purse.Data.Bets}
}

func (g *gambler) add(b *bet, gold int64) {
	d := &g.purse.Data
	if d.Bets == nil {
		d.Bets = make(map[int]int64)
	}
	d.Gold += gold
	d.Bets[b.number] += gold
}

// post sends a script as a durable message.
func (g *gambler) post(to troupe.Ref, at time.Time, s script) {
	if err := troupe.PostDurable(troupe.HandleOf(g, to), runMethod, at, g.book.addScript(s)); err != nil {
		g.book.noteViolation("%v cannot send a durable message: %w", g.Ref(), err)
	}
}

// pay is the loser's turn. It has no slip.
func (b *bet) pay(_ context.Context, g *gambler) error {
	g.add(b, -stake)
	return nil
}

// win is the winner's turn. It takes the gold, has the loser pay, and then slips.
func (b *bet) win(ctx context.Context, g *gambler) error {
	runs := g.book.noteRun(b, g.Node())
	g.add(b, stake)
	if !b.place.isStep() {
		g.post(b.loser, time.Time{}, b.pay)
	}
	if b.place == inSavingDurableHandler {
		if err := g.purse.Save(ctx); err != nil {
			return err
		}
	}
	if b.place.isDurable() && b.slip.fails() && runs > b.failedAttempts {
		return nil
	}
	return g.slip(b)
}

func (g *gambler) slip(b *bet) error {
	if b.slip != pushesOffline {
		g.book.noteSlip(b)
	}
	switch b.slip {
	case noSlip:
	case returnsError:
		return errRefused
	case panics:
		panic("a bad index")
	case growsTooLarge:
		g.purse.Data.Note = strings.Repeat("x", maxDocBytes)
	case changesUnloaded:
		g.spare.Data.Gold += stake
	case changesCopy:
		reflect.ValueOf(&g.duplicate).Elem().Set(reflect.ValueOf(&g.purse).Elem()) // go vet refuses an assignment
		g.duplicate.Data.Gold += stake
	case pushesOffline:
		return g.announce(b)
	case sharesMap:
		return troupe.Post(troupe.HandleOf(g, b.loser), shredMethod, g.statement())
	}
	return nil
}

// announce pushes to the winner, and returns the error of the push.
func (g *gambler) announce(b *bet) error {
	isOffline := g.client.Session().IsZero()
	err := g.client.Push(g, fromPlayer, binary.AppendUvarint(nil, uint64(g.ledger.notePush(g.Ref(), 0))))
	if isOffline {
		g.book.noteSlip(b)
	}
	if isOffline && err != nil {
		g.book.noteViolation("SP4: %v: the push has failed: %w", b, err)
	}
	return err
}

// begin starts a bet at its place, and returns the error that its caller gets.
func (b *bet) begin(ctx context.Context, via *troupe.Node, book *book) error {
	run := func(ref troupe.Ref, s script) error {
		_, err := troupe.Invoke(ctx, troupe.HandleOf(via, ref), runMethod, book.addScript(s))
		return err
	}
	// order sends the winner's turn as a durable message.
	order := func(from troupe.Ref, at time.Time) error {
		return run(from, func(_ context.Context, g *gambler) error {
			book.noteOrder(b, g.Node())
			g.post(b.winner, at, b.win)
			return nil
		})
	}
	switch b.place {
	case inHandler:
		return run(b.winner, b.win)
	case inAtomicHandler:
		return run(b.winner, func(ctx context.Context, g *gambler) error {
			return troupe.RunAtomic(ctx, g, func(ctx context.Context) error { return b.win(ctx, g) })
		})
	case inStep:
		return b.transact(ctx, via, book)
	case inOwnStep:
		return run(b.winner, func(ctx context.Context, g *gambler) error { return b.transact(ctx, g, book) })
	case inDurableHandler, inSavingDurableHandler:
		return order(b.loser, time.Time{})
	case inReminder:
		return order(b.winner, time.Now().Add(b.delay))
	default:
		return run(b.winner, b.winLater)
	}
}

func (b *bet) transact(ctx context.Context, from troupe.Caller, book *book) error {
	return troupe.Atomically(ctx, from,
		troupe.StepOf(troupe.HandleOf(from, b.winner), runMethod, book.addScript(b.win)),
		troupe.StepOf(troupe.HandleOf(from, b.loser), runMethod, book.addScript(b.pay)))
}

// winLater schedules the winner's turn, whose error then has no receiver.
func (b *bet) winLater(ctx context.Context, g *gambler) error {
	win := func(ctx context.Context) { _ = b.win(ctx, g) }
	switch b.place {
	case inTimer:
		g.After(b.delay, win)
	case afterAsk:
		troupe.AskFrom[string](ctx, g, b.loser, "Where").Then(func(ctx context.Context, _ string, _ error) { win(ctx) })
	case afterGo:
		work := func(context.Context) (nothing, error) { return nothing{}, nil }
		return troupe.Go(g, work, func(nothing, error) { win(context.Background()) })
	}
	return nil
}

// casino returns an assembly whose players are gamblers.
func casino(book *book, queue *troupetest.Queue, afterPanic troupe.Directive) func(*ledger) server.Config {
	return func(l *ledger) server.Config {
		cfg, movable := assembly(l), troupe.PlaceBy(troupe.PlaceLocal)
		supervision := troupe.Supervision{Directive: afterPanic, MaxBackoff: 200 * time.Millisecond}
		cfg.Kinds = []troupe.Kind{
			troupe.Virtual[gambler]("player", movable, troupe.Supervise(supervision)),
			troupe.Virtual[herald]("herald", movable),
		}
		cfg.Documents = append(cfg.Documents, orm.Document[purse]("purse"))
		cfg.DB.MaxDocBytes, cfg.DB.FlushEvery = maxDocBytes, flushEvery
		cfg.Parts = append(cfg.Parts, server.Part{Name: "book", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), book)
			queue.Join(s.Node())
			return nil
		}})
		return cfg
	}
}

// SPDX-License-Identifier: MIT

// Examples of calls, messages and timers. Each example starts its own node, because the documentation
// shows only the declarations of the example's file.

package troupe_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// Counter is an actor type: a struct that embeds troupe.Actor. Its exported
// methods are its message handlers.
type Counter struct {
	troupe.Actor
	n int64
}

// Add is called on the counter's turn; it needs no lock.
func (c *Counter) Add(_ context.Context, d int64) (int64, error) {
	c.n += d
	return c.n, nil
}

// A standalone node: create it, register the kinds, start it, use it and stop it.
func Example() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{}) // one node, in memory, no port, no disk
	if err != nil {
		log.Fatal(err)
	}
	if err := node.Register(troupe.Virtual[Counter]("counter")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	for _, d := range []int{3, 4} {
		var total int64
		err := node.Call(ctx, troupe.ID("counter", 42), "Add", &total, d)
		fmt.Println(total, err)
	}
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	// Output:
	// 3 <nil>
	// 7 <nil>
}

// Door is an actor with a handler that has several results.
type Door struct {
	troupe.Actor
	open bool
}

// Turn opens or closes the door.
func (d *Door) Turn(_ context.Context, open bool) (was bool, width float64, err error) {
	was, d.open = d.open, open
	return was, 0.9, nil
}

// A console or a tool calls actors by name, without generated code. Results collects several
// results. A number is converted if its value is preserved. Every other argument must have the
// parameter's type.
func ExampleNode_Call_byName() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Door]("door")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range node.Kinds() {
		for _, m := range kind.Methods {
			fmt.Println(kind.Class, kind.Name, m.Info().Name, m.ArgsType().NumField(), m.ReplyType().NumField())
		}
	}
	var was bool
	var width float64
	door := troupe.Name("door", "cellar")
	fmt.Println(node.Call(ctx, door, "Turn", troupe.Results(&was, &width), true), was, width)
	fmt.Println(node.Call(ctx, door, "Turn", nil, "wide"))
	fmt.Println(node.Call(ctx, door, "Turn", &was, true))
	// Output:
	// virtual door Turn 1 2
	// <nil> false 0.9
	// call door/cellar.Turn: troupe: bad arguments: Turn: argument 1: want bool, got string
	// call door/cellar.Turn: troupe: bad arguments: Turn returns 2 results, got a pointer for 1: see Results
}

// Bakery has handlers that an operator may want to call.
type Bakery struct {
	troupe.Actor
	open  time.Duration
	stock map[string]int
}

// Fill adds to the stock.
func (s *Bakery) Fill(_ context.Context, item string, count int) (int, error) {
	if s.stock == nil {
		s.stock = make(map[string]int)
	}
	s.stock[item] += count
	return s.stock[item], nil
}

// Open opens the bakery for some time.
func (s *Bakery) Open(_ context.Context, d time.Duration) error { s.open = d; return nil }

// State returns everything.
func (s *Bakery) State(context.Context) (open time.Duration, stock map[string]int, err error) {
	return s.open, s.stock, nil
}

// A minimal operator console: ParseRef parses the actor's address, and Text converts typed
// input to the type of each parameter.
func ExampleParseRef_console() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Bakery]("bakery")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	run := func(line string) (result any, err error) {
		words := strings.Fields(line)
		ref, err := troupe.ParseRef(words[0])
		if err != nil {
			return nil, err
		}
		var args []any
		for _, word := range words[2:] {
			args = append(args, troupe.Text(word))
		}
		err = node.Call(ctx, ref, words[1], &result, args...)
		return result, err
	}
	for _, line := range []string{"bakery/7 Fill bread 12", "bakery/7 Open 8h", "bakery/7 State", "bakery/7 Open late", "bakery Open 1h"} {
		fmt.Println(run(line))
	}
	// Output:
	// 12 <nil>
	// <nil> <nil>
	// [8h0m0s map[bread:12]] <nil>
	// <nil> call bakery/7.Open: troupe: bad arguments: Open: argument 1: want time.Duration, got "late"; write a number with a unit, such as 500ms, 1h30m or 7d
	// <nil> troupe: bad arguments: "bakery" is not of the form kind/key or kind@node/key
}

// Purse is an actor that needs no reflection. It shows the code that "troupe gen" generates.
type Purse struct {
	troupe.Actor
	gold int64
}

// Pay is the handler.
func (p *Purse) Pay(_ context.Context, amount int64) (int64, error) {
	p.gold += amount
	return p.gold, nil
}

// The arguments and results as structs: field i is argument i.
type (
	payArgs  struct{ Amount int64 }
	payReply struct{ Gold int64 }
)

// One method variable per handler. Its number identifies it between nodes.
var pursePay = troupe.Method[payArgs, payReply]{
	MethodInfo: troupe.MethodInfo{Name: "Pay", Number: 1, Access: troupe.AccessClient},
	Invoke: func(ctx context.Context, self any, args *payArgs, reply *payReply) error {
		var err error
		reply.Gold, err = self.(*Purse).Pay(ctx, args.Amount)
		return err
	},
}

var purseMethods = []troupe.AnyMethod{&pursePay}

// TroupeMethods makes Purse a Dispatcher: these are its handlers, all of them.
func (*Purse) TroupeMethods() []troupe.AnyMethod { return purseMethods }

// Generated code is built on two functions: Invoke is a typed call, and Post is a typed one-way
// message. Post to an actor on the same node allocates nothing.
func ExampleDispatcher() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Purse]("purse")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	purse := troupe.HandleOf(node, troupe.ID("purse", 1)) // keep it: it knows where the actor is
	if err := troupe.Post(purse, &pursePay, payArgs{10}); err != nil {
		fmt.Println(err)
	}
	reply, err := troupe.Invoke(ctx, purse, &pursePay, payArgs{5})
	fmt.Println(reply.Gold, err)

	var gold int64 // by name works as well
	err = node.Call(ctx, troupe.ID("purse", 1), "Pay", &gold, 1)
	fmt.Println(gold, err)
	// Output:
	// 15 <nil>
	// 16 <nil>
}

// ErrSoldOut is an error of the game. Its code keeps its identity when the
// caller is on another node.
var ErrSoldOut = &troupe.UserError{Code: 7, Text: "sold out"}

// Shop has three of each item.
type Shop struct {
	troupe.Actor
	sold map[string]int
}

// Buy returns the remaining stock.
func (s *Shop) Buy(_ context.Context, item string) (int, error) {
	if s.sold == nil {
		s.sold = map[string]int{}
	}
	if s.sold[item] == 3 {
		return 0, fmt.Errorf("buy %s: %w", item, ErrSoldOut)
	}
	s.sold[item]++
	return 3 - s.sold[item], nil
}

// Error handling: errors.Is distinguishes a handler's own errors from troupe's.
// CallError.SafeToRetry reports whether the message was certainly not handled.
func ExampleCallError() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Shop]("shop")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	shop := troupe.ID("shop", 1)
	var left int
	for range 4 {
		err = node.Call(ctx, shop, "Buy", &left, "sword")
	}
	fmt.Println(errors.Is(err, ErrSoldOut), err)

	report := func(err error, want error) {
		var failed *troupe.CallError
		if errors.As(err, &failed) {
			fmt.Println(failed.Method, errors.Is(err, want), "safe to retry:", failed.SafeToRetry())
		}
	}
	report(node.Call(ctx, shop, "Buy", &left), troupe.ErrBadArguments)
	report(node.Call(ctx, shop, "Steal", nil), troupe.ErrUnknownMethod)
	report(node.Call(ctx, troupe.ID("shrine", 1), "Pray", nil), troupe.ErrUnknownKind)
	late, cancel := context.WithCancel(ctx)
	cancel()
	report(node.Call(late, shop, "Buy", &left, "bow"), context.Canceled)
	if err := node.Stop(ctx); err != nil {
		fmt.Println(err)
	}
	report(node.Call(ctx, shop, "Buy", &left, "bow"), troupe.ErrStopped)
	// Output:
	// true call shop/1.Buy: buy sword: sold out
	// Buy true safe to retry: true
	// Steal true safe to retry: true
	// Pray true safe to retry: true
	// Buy true safe to retry: true
	// Buy true safe to retry: true
}

// Oracle blocks until its deadline.
type Oracle struct{ troupe.Actor }

// Ask waits until its context ends. A handler inherits its caller's deadline.
func (o *Oracle) Ask(ctx context.Context, depth int) error {
	if depth > 0 {
		// The deadline travels with the call.
		return troupe.CallFrom(ctx, o, troupe.ID("oracle", o.ID()+1), "Ask", nil, depth-1)
	}
	<-ctx.Done()
	return ctx.Err()
}

// A call waits until the deadline of its context, or for Config.CallTimeout if there is none.
// The outcome of a call that timed out is unknown: the handler may have run.
func ExampleNode_Call_deadline() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Oracle]("oracle")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	ctx, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
	defer cancel()
	err = node.Call(ctx, troupe.ID("oracle", 1), "Ask", nil, 3)
	fmt.Println(errors.Is(err, troupe.ErrTimeout), errors.Is(err, context.DeadlineExceeded))
	var failed *troupe.CallError
	fmt.Println(errors.As(err, &failed) && failed.SafeToRetry())
	// Output:
	// true true
	// false
}

// Friend greets another friend, who greets back.
type Friend struct{ troupe.Actor }

// Greet calls the other friend and waits for the reply.
func (f *Friend) Greet(ctx context.Context, other troupe.Ref) error {
	return troupe.CallFrom(ctx, f, other, "GreetBack", nil, f.Ref())
}

// GreetBack calls the friend that is waiting for it.
func (f *Friend) GreetBack(ctx context.Context, other troupe.Ref) error {
	return troupe.CallFrom(ctx, f, other, "Name", nil)
}

// Name returns the name.
func (f *Friend) Name(context.Context) (string, error) { return f.Key(), nil }

// A call cycle would deadlock, so the call that closes the cycle fails immediately and reports
// the chain. A kind whose state is consistent at every outgoing call can allow cycles with
// Reentrant.
//
// Detection works within one call chain. If ann and bob greet each other at the same moment,
// there are two independent chains, and both wait until their deadlines. Use one-way messages
// where either side can start.
func ExampleReentrant() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	err = node.Register(
		troupe.Virtual[Friend]("friend"),
		troupe.Virtual[Friend]("patient", troupe.Reentrant()),
	)
	if err := errors.Join(err, node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	err = node.Call(ctx, troupe.Name("friend", "ann"), "Greet", nil, troupe.Name("friend", "bob"))
	fmt.Println(errors.Is(err, troupe.ErrCallCycle))
	var cycle *troupe.CycleError
	if errors.As(err, &cycle) {
		fmt.Println(cycle.Chain)
	}
	err = node.Call(ctx, troupe.Name("patient", "ann"), "Greet", nil, troupe.Name("friend", "bob"))
	fmt.Println(err)
	// Output:
	// true
	// [friend/ann friend/bob friend/ann]
	// <nil>
}

// Slow handles its messages slowly.
type Slow struct{ troupe.Actor }

// Block waits until goOn is closed.
func (s *Slow) Block(_ context.Context, started, goOn chan struct{}) error {
	close(started)
	<-goOn
	return nil
}

// Note takes a note.
func (s *Slow) Note(_ context.Context, n int, noted chan int) error {
	noted <- n
	return nil
}

// Backpressure: mailboxes are bounded. Depending on the kind's policy, a full mailbox refuses
// the message, drops the oldest message, or blocks the sender until its deadline.
func ExampleOnFull() {
	ctx := context.Background()
	kinds := map[string]troupe.Overflow{
		"refusing":  troupe.Refuse, // the default
		"forgetful": troupe.DropOldest,
		"waiting":   troupe.Wait,
	}
	var registered []troupe.Kind
	for name, overflow := range kinds {
		registered = append(registered, troupe.Virtual[Slow](name, troupe.MailboxLimit(2), troupe.OnFull(overflow)))
	}
	node, err := troupe.New(troupe.Config{CallTimeout: 50 * time.Millisecond})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(registered...), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	for _, kind := range []string{"refusing", "forgetful", "waiting"} {
		started, goOn, noted := make(chan struct{}), make(chan struct{}), make(chan int)
		_ = node.Send(troupe.ID(kind, 1), "Block", started, goOn)
		<-started
		for n := range 4 {
			err := node.Send(troupe.ID(kind, 1), "Note", n, noted)
			if errors.Is(err, troupe.ErrMailboxFull) {
				fmt.Println(kind, "has no room for", n)
			}
		}
		close(goOn)
		fmt.Println(kind, "noted", <-noted, <-noted)
	}
	// Output:
	// refusing has no room for 2
	// refusing has no room for 3
	// refusing noted 0 1
	// forgetful noted 2 3
	// waiting has no room for 2
	// waiting has no room for 3
	// waiting noted 0 1
}

// Match asks a slow rating service and stays responsive.
type Match struct {
	troupe.Actor
	rating int
}

// Rate starts the work and returns at once.
func (m *Match) Rate(_ context.Context, answer chan int, rated chan struct{}) error {
	return troupe.Go(m,
		func(ctx context.Context) (int, error) {
			// Not on the turn: may block, must not touch m.
			select {
			case rating := <-answer:
				return rating, nil
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		},
		func(rating int, err error) {
			// On the turn again: may change m.
			if err == nil {
				m.rating = rating
			}
			close(rated)
		})
}

// Rating returns the latest rating.
func (m *Match) Rating(context.Context) (int, error) { return m.rating, nil }

// A handler may block, but its actor handles no other message meanwhile. Go runs slow work on
// another goroutine and continues on the actor's turn, so the actor stays responsive.
func ExampleGo() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Match]("match")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	match := troupe.ID("match", 1)
	answer, rated := make(chan int), make(chan struct{})
	fmt.Println(node.Call(ctx, match, "Rate", nil, answer, rated))
	var rating int
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating) // not blocked
	answer <- 1800
	<-rated
	fmt.Println(node.Call(ctx, match, "Rating", &rating), rating)
	// Output:
	// <nil>
	// <nil> 0
	// <nil> 1800
}

// Depot buys from a slow supplier.
type Depot struct {
	troupe.Actor
	stock int
}

// Order returns at once.
func (d *Depot) Order(_ context.Context, saved chan int) error {
	return troupe.Go(d,
		func(context.Context) (int, error) { return 12, nil }, // the supplier
		func(delivered int, err error) {
			if err != nil {
				return
			}
			d.stock += delivered
			err = d.Do(func(ctx context.Context) { saved <- d.save(ctx) })
			if err != nil {
				d.Logger().Error("the delivery is not saved", "err", err)
			}
		})
}

// save stands for a write to a database, or a call to another actor.
func (d *Depot) save(context.Context) int { return d.stock }

// To save or to make a call after off-turn work, use Do. The continuation of Go has no context.
// Do provides one, on the actor's turn and before the next message.
func ExampleActor_Do() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Depot]("depot")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	saved := make(chan int, 1)
	fmt.Println(node.Call(ctx, troupe.ID("depot", 1), "Order", nil, saved))
	fmt.Println("saved", <-saved)
	// Output:
	// <nil>
	// saved 12
}

// Boss loses health until it is dead.
type Boss struct {
	troupe.Actor
	health int
	poison troupe.Timer
}

// Poison hurts the boss every period.
func (b *Boss) Poison(_ context.Context, every time.Duration) error {
	b.health = 3
	var err error
	b.poison, err = b.Every(every, func(context.Context) { b.hurt() })
	return err
}

// hurt runs on the boss's turn, like a handler.
func (b *Boss) hurt() {
	b.health--
	fmt.Println("health", b.health)
	if b.health > 0 {
		return
	}
	b.poison.Stop()
	b.After(10*time.Millisecond, func(context.Context) {
		died, _ := troupe.Service[chan string](b)
		died <- "the boss is gone"
	})
}

// An actor's timers fire on its turn and end with its instance. They need no goroutine and no
// runtime timer.
func ExampleActor_Every() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{WheelTick: time.Millisecond})
	if err != nil {
		log.Fatal(err)
	}
	died := make(chan string)
	troupe.Provide(node, died)
	if err := node.Register(troupe.Virtual[Boss]("boss")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	if err := node.Call(ctx, troupe.ID("boss", 1), "Poison", nil, 5*time.Millisecond); err != nil {
		fmt.Println(err)
	}
	fmt.Println(<-died)

	// A period of zero would be a busy loop, and is refused.
	err = node.Call(ctx, troupe.ID("boss", 2), "Poison", nil, time.Duration(0))
	fmt.Println(err)
	// Output:
	// health 2
	// health 1
	// health 0
	// the boss is gone
	// call boss/2.Poison: troupe: timer period must be positive: 0s
}

// Cron and daylight saving time: a time that is skipped fires at the end of the gap, and a time
// that occurs twice fires once. Actor.Cron runs a function on an actor's turn by such a
// schedule.
func ExampleParseCron() {
	reset, err := troupe.ParseCron("CRON_TZ=Europe/Berlin 30 2 * * *", nil)
	if err != nil {
		fmt.Println(err)
		return
	}
	at := time.Date(2026, 3, 28, 12, 0, 0, 0, time.UTC)
	for range 2 { // in the night to 29 March, clocks skip 02:30
		at, _ = reset.Next(at)
		fmt.Println(at)
	}
	_, err = troupe.ParseCron("0 25 * * *", nil)
	fmt.Println(err)
	// Output:
	// 2026-03-29 03:00:00 +0200 CEST
	// 2026-03-30 02:30:00 +0200 CEST
	// troupe: bad cron specification "0 25 * * *": column 3: hour: 25 is not in 0-23
}

// Quests are a player's tasks of the day.
type Quests struct {
	troupe.Actor
	schedule troupe.CronSchedule
	state    *QuestState
}

// QuestState is the persistent state, stored for example by package orm.
type QuestState struct {
	Done      int
	LastReset time.Time
}

// OnActivate sets the timer before it checks for a missed reset, so that no reset falls between
// the two.
func (q *Quests) OnActivate(ctx context.Context) error {
	const daily = "0 4 * * *"
	var err error
	if q.schedule, err = troupe.ParseCron(daily, time.UTC); err != nil {
		return err
	}
	q.state, _ = troupe.Service[*QuestState](q) // loaded
	if _, err = q.Cron(daily, time.UTC, q.resetIfDue); err != nil {
		return err
	}
	q.resetIfDue(ctx)
	return nil
}

func (q *Quests) resetIfDue(context.Context) {
	if due, ok := q.schedule.Next(q.state.LastReset); ok && !due.After(time.Now()) {
		q.state.Done, q.state.LastReset = 0, time.Now()
	}
}

// Done returns how many tasks are done today.
func (q *Quests) Done(context.Context) (int, error) { return q.state.Done, nil }

// A daily reset that is never missed. Cron fires only for active actors, so a player who is
// offline at 04:00 would miss it. Keep the time of the last reset in the actor's state, and
// check at each activation whether a reset is due.
func ExampleActor_Cron() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(node.Register(troupe.Virtual[Quests]("quests")), node.Start(ctx)); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)
	stored := &QuestState{Done: 3, LastReset: time.Now().Add(-48 * time.Hour)}
	troupe.Provide(node, stored)

	var done int
	err = node.Call(ctx, troupe.ID("quests", 42), "Done", &done)
	fmt.Println(done, err)
	fmt.Println("reset just now:", time.Since(stored.LastReset) < time.Hour)
	// Output:
	// 0 <nil>
	// reset just now: true
}

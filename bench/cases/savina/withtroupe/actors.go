// SPDX-License-Identifier: MIT

package withtroupe

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/savina"
	"github.com/troupe-go/troupe/bench/compare"
)

// Ping-pong.

type Pinger struct {
	troupe.Actor
	pongs, want int64
}

func (p *Pinger) Start(_ context.Context, n int64) error {
	p.want = n
	compare.Must(PongerOf(p, 0).SendPing(p.ID()))
	return nil
}

func (p *Pinger) Pong(context.Context) error {
	p.pongs++
	if p.pongs == p.want {
		return report(p, p.pongs)
	}
	compare.Must(PongerOf(p, 0).SendPing(p.ID()))
	return nil
}

type Ponger struct{ troupe.Actor }

func (p *Ponger) Ping(_ context.Context, from int64) error {
	compare.Must(PingerOf(p, from).SendPong())
	return nil
}

// Thread ring.

type Link struct{ member }

func (l *Link) Pass(_ context.Context, hops, n int64) error {
	if hops == n {
		return report(l, hops)
	}
	compare.Must(LinkAt(l, l.keys.ref("link", (l.number+1)%savina.RingActors)).SendPass(hops+1, n))
	return nil
}

// Counting.

type Sender struct{ troupe.Actor }

func (s *Sender) Start(ctx context.Context, n int64) error {
	counter := CounterOf(s, 0)
	for i := range n {
		compare.Must(counter.SendAdd(i + 1))
	}
	total, err := counter.Total(ctx)
	compare.Must(err)
	return report(s, total)
}

type Counter struct {
	troupe.Actor
	total int64
}

func (c *Counter) Add(_ context.Context, v int64) error {
	c.total += v
	return nil
}

func (c *Counter) Total(context.Context) (int64, error) { return c.total, nil }

// Fork-join, throughput and creation.

type Worker struct {
	member
	seen, total int64
}

func (w *Worker) Work(_ context.Context, v, of int64) error {
	w.total += savina.Work(v)
	w.seen++
	if w.seen == of {
		return report(w, w.total)
	}
	return nil
}

type Task struct{ troupe.Actor }

func (t *Task) Run(_ context.Context, v int64) error {
	t.Stop()
	return report(t, savina.Work(v))
}

// Fibonacci.

type Fib struct {
	troupe.Actor
	parent       troupe.Ref
	total, parts int64
}

func (f *Fib) Compute(_ context.Context, n int64) error {
	if n <= 2 {
		return f.finish(1)
	}
	for i := range int64(2) {
		ref, err := troupe.Spawn(f, "fib", func(child *Fib) { child.parent = f.Ref() })
		compare.Must(err)
		compare.Must(FibAt(f, ref).SendCompute(n - 1 - i))
	}
	return nil
}

func (f *Fib) Part(_ context.Context, v int64) error {
	f.total += v
	f.parts++
	if f.parts == 2 {
		return f.finish(f.total)
	}
	return nil
}

func (f *Fib) finish(v int64) error {
	f.Stop()
	if f.parent.IsZero() {
		return report(f, v)
	}
	compare.Must(FibAt(f, f.parent).SendPart(v))
	return nil
}

// Chameneos.

type Mall struct {
	member
	left, waiting int64
}

func (m *Mall) Open(_ context.Context, meetings int64) error {
	m.left, m.waiting = meetings, -1
	for i := range int64(savina.Chameneoses) {
		compare.Must(ChameneosAt(m, m.keys.ref("chameneos", i)).SendStart(i % 3))
	}
	return nil
}

func (m *Mall) Arrive(_ context.Context, who, color int64) error {
	switch {
	case m.left == 0:
		compare.Must(ChameneosAt(m, m.keys.ref("chameneos", who)).SendLeave())
	case m.waiting < 0:
		m.waiting = who
	default:
		compare.Must(ChameneosAt(m, m.keys.ref("chameneos", m.waiting)).SendMeet(who, color))
		m.left, m.waiting = m.left-1, -1
	}
	return nil
}

type Chameneos struct {
	member
	color, meetings int64
}

func (c *Chameneos) Start(_ context.Context, color int64) error {
	c.color = color
	compare.Must(MallOf(c, 0).SendArrive(c.number, color))
	return nil
}

func (c *Chameneos) Meet(ctx context.Context, other, color int64) error {
	color = savina.Blend(c.color, color)
	compare.Must(ChameneosAt(c, c.keys.ref("chameneos", other)).SendChange(color))
	return c.Change(ctx, color)
}

func (c *Chameneos) Change(ctx context.Context, color int64) error {
	c.meetings++
	return c.Start(ctx, color)
}

func (c *Chameneos) Leave(context.Context) error { return report(c, c.meetings) }

// Big.

type Big struct {
	member
	random             savina.Random
	asked, pongs, want int64
}

func (b *Big) Start(_ context.Context, n int64) error {
	b.random, b.want = savina.Random(b.number), n
	return b.next()
}

func (b *Big) next() error {
	b.asked = b.random.Below(savina.BigActors)
	compare.Must(BigAt(b, b.keys.ref("big", b.asked)).SendPing(b.number))
	return nil
}

func (b *Big) Ping(_ context.Context, from int64) error {
	compare.Must(BigAt(b, b.keys.ref("big", from)).SendPong(b.number))
	return nil
}

func (b *Big) Pong(_ context.Context, from int64) error {
	if from != b.asked {
		return report(b, -1)
	}
	b.pongs++
	if b.pongs == b.want {
		return report(b, b.pongs)
	}
	return b.next()
}

// Bounded buffer. A producer or consumer that must wait is kept in a list, as in the other frameworks.

type Buffer struct {
	member
	items, producers, consumers savina.Queue[int64]
	each, left, total           int64
}

func (b *Buffer) Open(_ context.Context, each int64) error {
	b.each, b.left = each, each*savina.Producers
	for i := range int64(savina.Consumers) {
		b.consumers.Push(i)
	}
	for i := range int64(savina.Producers) {
		compare.Must(ProducerAt(b, b.keys.ref("producer", i)).SendProduce(each))
	}
	return nil
}

func (b *Buffer) Put(_ context.Context, producer, item int64) error {
	if b.consumers.Len() > 0 {
		compare.Must(ConsumerAt(b, b.keys.ref("consumer", b.consumers.Pop())).SendConsume(item))
	} else {
		b.items.Push(item)
	}
	if b.items.Len() >= savina.BufferSize-savina.Producers {
		b.producers.Push(producer)
	} else {
		compare.Must(ProducerAt(b, b.keys.ref("producer", producer)).SendProduce(b.each))
	}
	return nil
}

func (b *Buffer) Consumed(_ context.Context, consumer, result int64) error {
	b.total += result
	b.left--
	if b.left == 0 {
		return report(b, b.total)
	}
	if b.items.Len() == 0 {
		b.consumers.Push(consumer)
	} else {
		compare.Must(ConsumerAt(b, b.keys.ref("consumer", consumer)).SendConsume(b.items.Pop()))
	}
	if b.producers.Len() > 0 {
		compare.Must(ProducerAt(b, b.keys.ref("producer", b.producers.Pop())).SendProduce(b.each))
	}
	return nil
}

type Producer struct {
	member
	made int64
}

func (p *Producer) Produce(_ context.Context, of int64) error {
	if p.made < of {
		compare.Must(BufferOf(p, 0).SendPut(p.number, p.made))
		p.made++
	}
	return nil
}

type Consumer struct{ member }

func (c *Consumer) Consume(_ context.Context, item int64) error {
	compare.Must(BufferOf(c, 0).SendConsumed(c.number, savina.Work(item)))
	return nil
}

// Dining philosophers.

type Waiter struct {
	member
	table savina.Table
}

func (w *Waiter) Hungry(_ context.Context, who int64) error {
	compare.Must(PhilosopherAt(w, w.keys.ref("philosopher", who)).SendAnswer(w.table.Take(who)))
	return nil
}

func (w *Waiter) Finished(_ context.Context, who int64) error {
	w.table.Return(who)
	return nil
}

type Philosopher struct {
	member
	meals int64
	want  int64
}

func (p *Philosopher) Start(_ context.Context, meals int64) error {
	p.want = meals
	compare.Must(WaiterOf(p, 0).SendHungry(p.number))
	return nil
}

func (p *Philosopher) Answer(_ context.Context, granted bool) error {
	if !granted {
		compare.Must(WaiterOf(p, 0).SendHungry(p.number))
		return nil
	}
	compare.Must(WaiterOf(p, 0).SendFinished(p.number))
	p.meals++
	if p.meals == p.want {
		return report(p, p.meals)
	}
	compare.Must(PhilosopherAt(p, p.keys.ref("philosopher", p.number)).SendStart(p.want))
	return nil
}

// Bank transactions. An account handles nothing else until the receiver has confirmed, which is what a call does.

type Teller struct {
	member
	random     savina.Random
	left, open int64
}

func (t *Teller) Start(_ context.Context, n int64) error {
	t.open = min(n, savina.BankBatch)
	t.left = n - t.open
	for range t.open {
		from, to, amount := t.random.Transfer()
		compare.Must(AccountAt(t, t.keys.ref("account", from)).SendPay(to, amount))
	}
	return nil
}

func (t *Teller) Paid(ctx context.Context) error {
	t.open--
	if t.open > 0 {
		return nil
	}
	if t.left == 0 {
		return report(t, 0)
	}
	return t.Start(ctx, t.left)
}

type Account struct {
	member
	balance int64
}

func (a *Account) Pay(ctx context.Context, to, amount int64) error {
	a.balance -= amount
	compare.Must(AccountAt(a, a.keys.ref("account", to)).Receive(ctx, amount))
	compare.Must(TellerOf(a, 0).SendPaid())
	return nil
}

func (a *Account) Receive(_ context.Context, amount int64) error {
	a.balance += amount
	return nil
}

func (a *Account) Balance(context.Context) (int64, error) { return a.balance, nil }

// Sleeping barber.

type Street struct {
	troupe.Actor
	made, served, want, total int64
	refused                   savina.Queue[troupe.Ref]
}

func (s *Street) Start(_ context.Context, n int64) error {
	s.want = n
	for range min(n-s.made, savina.BarberBatch) {
		s.made++
		number := s.made + savina.Busy(s.made)
		ref, err := troupe.Spawn(s, "customer", func(c *Customer) { c.number = number })
		compare.Must(err)
		compare.Must(LoungeOf(s, 0).SendEnter(ref))
	}
	return nil
}

func (s *Street) Returned(_ context.Context, customer troupe.Ref) error {
	s.refused.Push(customer)
	s.retry()
	return nil
}

func (s *Street) retry() {
	for s.refused.Len() > 0 && s.made-s.served-int64(s.refused.Len()) < savina.Seats {
		compare.Must(LoungeOf(s, 0).SendEnter(s.refused.Pop()))
	}
}

func (s *Street) Served(ctx context.Context, number int64) error {
	s.total += number
	s.served++
	switch s.served {
	case s.want:
		return report(s, s.total)
	case s.made:
		return s.Start(ctx, s.want)
	}
	s.retry()
	return nil
}

type Lounge struct {
	troupe.Actor
	seats savina.Queue[troupe.Ref]
	awake bool
}

func (l *Lounge) Enter(ctx context.Context, customer troupe.Ref) error {
	if l.seats.Len() == savina.Seats {
		compare.Must(CustomerAt(l, customer).SendFull())
		return nil
	}
	l.seats.Push(customer)
	if !l.awake {
		return l.Next(ctx)
	}
	compare.Must(CustomerAt(l, customer).SendWait())
	return nil
}

func (l *Lounge) Next(context.Context) error {
	l.awake = l.seats.Len() > 0
	if l.awake {
		compare.Must(BarberOf(l, 0).SendCut(l.seats.Pop()))
	}
	return nil
}

type Barber struct{ troupe.Actor }

func (b *Barber) Cut(_ context.Context, customer troupe.Ref) error {
	c := CustomerAt(b, customer)
	compare.Must(c.SendWait())
	compare.Must(c.SendDone(savina.Busy(1)))
	compare.Must(LoungeOf(b, 0).SendNext())
	return nil
}

type Customer struct {
	troupe.Actor
	number int64
}

func (c *Customer) Wait(context.Context) error { return nil }

func (c *Customer) Full(context.Context) error {
	compare.Must(StreetOf(c, 0).SendReturned(c.Ref()))
	return nil
}

func (c *Customer) Done(_ context.Context, zero int64) error {
	c.Stop()
	compare.Must(StreetOf(c, 0).SendServed(c.number + zero))
	return nil
}

// Skynet.

type Sky struct {
	troupe.Actor
	parent       troupe.Ref
	total, parts int64
}

func (s *Sky) Split(_ context.Context, first, size int64) error {
	if size == 1 {
		return s.finish(first)
	}
	for i := range int64(10) {
		ref, err := troupe.Spawn(s, "sky", func(child *Sky) { child.parent = s.Ref() })
		compare.Must(err)
		compare.Must(SkyAt(s, ref).SendSplit(first+i*size/10, size/10))
	}
	return nil
}

func (s *Sky) Part(_ context.Context, v int64) error {
	s.total += v
	s.parts++
	if s.parts == 10 {
		return s.finish(s.total)
	}
	return nil
}

func (s *Sky) finish(v int64) error {
	s.Stop()
	if s.parent.IsZero() {
		return report(s, v)
	}
	compare.Must(SkyAt(s, s.parent).SendPart(v))
	return nil
}

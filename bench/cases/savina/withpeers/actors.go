// SPDX-License-Identifier: MIT

package withpeers

import "github.com/troupe-go/troupe/bench/cases/savina"

// The messages. Those that never change are allocated once.
type (
	start    struct{ n int64 }
	ping     struct{ from PID }
	pong     struct{ from PID }
	token    struct{ hops, n int64 }
	add      struct{ v int64 }
	total    struct{ to PID }
	part     struct{ v int64 }
	change   struct{ color int64 }
	leave    struct{}
	produce  struct{}
	consume  struct{ item int64 }
	granted  struct{}
	denied   struct{}
	finished struct{ who int64 }
	paid     struct{}
	accepted struct{}
	audit    struct{}
	enter    struct{ customer PID }
	returned struct{ customer PID }
	next     struct{}
	full     struct{}
	wait     struct{}
	split    struct{ first, size int64 }
	arrive   struct {
		who   PID
		color int64
	}
	put struct {
		from PID
		item int64
	}
	consumed struct {
		from   PID
		result int64
	}
	hungry struct {
		from PID
		who  int64
	}
	pay struct {
		teller, to PID
		amount     int64
	}
	deposit struct {
		from   PID
		amount int64
	}
)

type pinger struct {
	other       PID
	ping        ping
	pongs, want int64
}

func (p *pinger) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		p.want, p.ping.from = m.n, s.Self()
		s.Send(p.other, &p.ping)
	case accepted:
		p.pongs++
		if p.pongs == p.want {
			s.Results() <- p.pongs
			return
		}
		s.Send(p.other, &p.ping)
	}
}

type ponger struct{}

func (ponger) Receive(s Scope, m any) {
	if m, ok := m.(*ping); ok {
		s.Send(m.from, accepted{})
	}
}

type link struct {
	all  []PID
	next int
}

func (l *link) Receive(s Scope, m any) {
	if m, ok := m.(*token); ok {
		if m.hops == m.n {
			s.Results() <- m.hops
			return
		}
		m.hops++
		s.Send(l.all[l.next], m)
	}
}

type sender struct{ counter PID }

func (p *sender) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		for i := range m.n {
			s.Send(p.counter, &add{i + 1})
		}
		s.Send(p.counter, &total{s.Self()})
	case *part:
		s.Results() <- m.v
	}
}

type counter struct{ total int64 }

func (c *counter) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *add:
		c.total += m.v
	case *total:
		s.Send(m.to, &part{c.total})
	}
}

type worker struct{ seen, of, total int64 }

func (w *worker) Receive(s Scope, m any) {
	if m, ok := m.(*add); ok {
		w.total += savina.Work(m.v)
		w.seen++
		if w.seen == w.of {
			s.Results() <- w.total
		}
	}
}

type task struct{}

func (task) Receive(s Scope, m any) {
	if m, ok := m.(*add); ok {
		s.Stop()
		s.Results() <- savina.Work(m.v)
	}
}

// tree is an actor of Fibonacci and of Skynet.
type tree struct {
	parent              PID
	width, parts, total int64
}

func (t *tree) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		if m.n <= 2 {
			t.finish(s, 1)
			return
		}
		for i := range t.width {
			s.Send(s.Spawn(&tree{parent: s.Self(), width: t.width}), &start{m.n - 1 - i})
		}
	case *split:
		if m.size == 1 {
			t.finish(s, m.first)
			return
		}
		for i := range t.width {
			s.Send(s.Spawn(&tree{parent: s.Self(), width: t.width}), &split{m.first + i*m.size/10, m.size / 10})
		}
	case *part:
		t.total += m.v
		t.parts++
		if t.parts == t.width {
			t.finish(s, t.total)
		}
	}
}

func (t *tree) finish(s Scope, v int64) {
	s.Stop()
	if t.parent == nil {
		s.Results() <- v
		return
	}
	s.Send(t.parent, &part{v})
}

type mall struct {
	left    int64
	waiting PID
}

func (l *mall) Receive(s Scope, m any) {
	switch m, ok := m.(*arrive); {
	case !ok:
	case l.left == 0:
		s.Send(m.who, leave{})
	case l.waiting == nil:
		l.waiting = m.who
	default:
		s.Send(l.waiting, m)
		l.left, l.waiting = l.left-1, nil
	}
}

type chameneos struct {
	mall            PID
	color, meetings int64
}

func (c *chameneos) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		c.color = m.n
	case *arrive:
		c.color, c.meetings = savina.Blend(c.color, m.color), c.meetings+1
		s.Send(m.who, change{c.color})
	case change:
		c.color, c.meetings = m.color, c.meetings+1
	case leave:
		s.Results() <- c.meetings
		return
	default:
		return
	}
	s.Send(c.mall, &arrive{s.Self(), c.color})
}

type big struct {
	all         []PID
	random      savina.Random
	asked       PID
	ping        ping
	pong        pong
	pongs, want int64
}

func (b *big) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		b.want, b.ping.from = m.n, s.Self()
	case *ping:
		if b.pong.from == nil {
			b.pong.from = s.Self()
		}
		s.Send(m.from, &b.pong)
		return
	case *pong:
		if m.from != b.asked {
			s.Results() <- -1
			return
		}
		b.pongs++
		if b.pongs == b.want {
			s.Results() <- b.pongs
			return
		}
	default:
		return
	}
	b.asked = b.all[b.random.Below(savina.BigActors)]
	s.Send(b.asked, &b.ping)
}

type buffer struct {
	items                savina.Queue[int64]
	producers, consumers savina.Queue[PID]
	left, total          int64
}

func (b *buffer) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		b.left = m.n * savina.Producers
		for range savina.Consumers {
			b.consumers.Push(s.Spawn(&consumer{s.Self()}))
		}
		for range savina.Producers {
			s.Send(s.Spawn(&producer{buffer: s.Self(), of: m.n}), produce{})
		}
	case *put:
		if b.consumers.Len() > 0 {
			s.Send(b.consumers.Pop(), &consume{m.item})
		} else {
			b.items.Push(m.item)
		}
		if b.items.Len() >= savina.BufferSize-savina.Producers {
			b.producers.Push(m.from)
		} else {
			s.Send(m.from, produce{})
		}
	case *consumed:
		b.total += m.result
		b.left--
		if b.left == 0 {
			s.Results() <- b.total
			return
		}
		if b.items.Len() == 0 {
			b.consumers.Push(m.from)
		} else {
			s.Send(m.from, &consume{b.items.Pop()})
		}
		if b.producers.Len() > 0 {
			s.Send(b.producers.Pop(), produce{})
		}
	}
}

type producer struct {
	buffer   PID
	made, of int64
}

func (p *producer) Receive(s Scope, m any) {
	if _, ok := m.(produce); ok && p.made < p.of {
		s.Send(p.buffer, &put{s.Self(), p.made})
		p.made++
	}
}

type consumer struct{ buffer PID }

func (c *consumer) Receive(s Scope, m any) {
	if m, ok := m.(*consume); ok {
		s.Send(c.buffer, &consumed{s.Self(), savina.Work(m.item)})
	}
}

type waiter struct{ table savina.Table }

func (w *waiter) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *hungry:
		if w.table.Take(m.who) {
			s.Send(m.from, granted{})
		} else {
			s.Send(m.from, denied{})
		}
	case *finished:
		w.table.Return(m.who)
	}
}

type philosopher struct {
	waiter      PID
	hungry      hungry
	finished    finished
	meals, want int64
}

func (p *philosopher) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		p.want, p.hungry.from = m.n, s.Self()
		s.Send(p.waiter, &p.hungry)
	case denied, next:
		s.Send(p.waiter, &p.hungry)
	case granted:
		s.Send(p.waiter, &p.finished)
		p.meals++
		if p.meals == p.want {
			s.Results() <- p.meals
			return
		}
		s.Send(s.Self(), next{})
	}
}

type teller struct {
	accounts   []PID
	random     savina.Random
	left, open int64
}

func (t *teller) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		t.left = m.n
	case paid:
		t.open--
		if t.open > 0 {
			return
		}
	default:
		return
	}
	if t.left == 0 {
		s.Results() <- 0
	}
	t.open = min(t.left, savina.BankBatch)
	t.left -= t.open
	for range t.open {
		from, to, amount := t.random.Transfer()
		s.Send(t.accounts[from], &pay{s.Self(), t.accounts[to], amount})
	}
}

// account sets messages aside while it waits for the receiver. In these libraries, that is faster than a blocking request.
type account struct {
	number, balance int64
	teller          PID // not nil while the account waits
	aside           savina.Queue[any]
}

func (a *account) Receive(s Scope, m any) {
	if _, ok := m.(accepted); ok {
		s.Send(a.teller, paid{})
		for a.teller = nil; a.teller == nil && a.aside.Len() > 0; {
			a.Receive(s, a.aside.Pop())
		}
		return
	}
	if a.teller != nil {
		a.aside.Push(m)
		return
	}
	switch m := m.(type) {
	case *pay:
		a.balance, a.teller = a.balance-m.amount, m.teller
		s.Send(m.to, &deposit{s.Self(), m.amount})
	case *deposit:
		a.balance += m.amount
		s.Send(m.from, accepted{})
	case audit:
		s.Results() <- a.number * a.balance
	}
}

type street struct {
	lounge                    PID
	made, served, want, total int64
	refused                   savina.Queue[PID]
}

func (t *street) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *start:
		t.want = m.n
		t.batch(s)
	case *returned:
		t.refused.Push(m.customer)
	case *part:
		t.total += m.v
		t.served++
		switch t.served {
		case t.want:
			s.Results() <- t.total
		case t.made:
			t.batch(s)
		}
	}
	for t.refused.Len() > 0 && t.made-t.served-int64(t.refused.Len()) < savina.Seats {
		s.Send(t.lounge, &enter{t.refused.Pop()})
	}
}

func (t *street) batch(s Scope) {
	for range min(t.want-t.made, savina.BarberBatch) {
		t.made++
		s.Send(t.lounge, &enter{s.Spawn(&customer{s.Self(), t.made + savina.Busy(t.made)})})
	}
}

type lounge struct {
	barber PID
	seats  savina.Queue[*enter]
	awake  bool
}

func (l *lounge) Receive(s Scope, m any) {
	switch m := m.(type) {
	case *enter:
		if l.seats.Len() == savina.Seats {
			s.Send(m.customer, full{})
			return
		}
		l.seats.Push(m)
		if l.awake {
			s.Send(m.customer, wait{})
			return
		}
	case next:
	default:
		return
	}
	if l.barber == nil {
		l.barber = s.Spawn(&barber{s.Self()})
	}
	l.awake = l.seats.Len() > 0
	if l.awake {
		s.Send(l.barber, l.seats.Pop())
	}
}

type barber struct{ lounge PID }

func (b *barber) Receive(s Scope, m any) {
	if m, ok := m.(*enter); ok {
		s.Send(m.customer, wait{})
		s.Send(m.customer, &add{savina.Busy(1)})
		s.Send(b.lounge, next{})
	}
}

type customer struct {
	street PID
	number int64
}

func (c *customer) Receive(s Scope, m any) {
	switch m := m.(type) {
	case full:
		s.Send(c.street, &returned{s.Self()})
	case *add:
		s.Stop()
		s.Send(c.street, &part{c.number + m.v})
	}
}

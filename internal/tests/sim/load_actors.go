// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// news is the actor topic of each sender.
const news troupe.ActorTopic[[]byte] = "news"

// bulletin is the global topic.
const bulletin = "bulletin"

// receiverKinds are virtual actors with OnFull(Refuse), the same with OnFull(Wait), and shards.
var receiverKinds = []string{"player", "stream", "zone"}

// traders is the number of players that take part in transactions.
const traders = 4

func isTrader(ref troupe.Ref) bool { return ref.Kind == "player" && ref.ID < traders }

// account is the document of the load model's actors.
type account struct {
	// Change is the number of the last change, from 1.
	Change int
	// Applied has the numbers of the transactions and durable messages that have taken effect.
	Applied []int64
	Outbox  orm.Outbox
}

// sender makes work of all forms.
type sender struct {
	troupe.Actor
	doc  orm.Doc[account]
	load *loadRun
}

// OnActivate loads the document.
func (s *sender) OnActivate(ctx context.Context) error {
	s.load, _ = troupe.Service[*loadRun](s)
	if err := s.doc.Load(ctx, s); err != nil {
		return err
	}
	s.load.ledger.activated(s, s.doc.Data.Change)
	return nil
}

// Work makes one burst of work, and returns its bytes.
func (s *sender) Work(ctx context.Context, seed uint64) (int64, error) {
	defer s.load.hist.handler(s, "sender")()
	return s.load.burst(ctx, s, seed), nil
}

// Audience returns the number of subscribers.
func (s *sender) Audience(context.Context) (int64, error) { return int64(news.Subscribers(s)), nil }

// receiver handles the work. Every fourth receiver also ticks, and makes a future in each tick.
//
//troupe:kind player
type receiver struct {
	troupe.Actor
	doc  orm.Doc[account]
	load *loadRun
}

// OnActivate loads the document, subscribes and starts the timers.
func (r *receiver) OnActivate(ctx context.Context) error {
	r.load, _ = troupe.Service[*loadRun](r)
	if err := r.doc.Load(ctx, r); err != nil {
		return err
	}
	r.load.ledger.activated(r, r.doc.Data.Change)
	_, err := news.Subscribe(r, troupe.ID("sender", r.ID()%senders), func(_ context.Context, data []byte) { r.handle(data) })
	switch {
	case err != nil, r.ID()%4 != 3:
	case r.load.CatchUp:
		_, err = r.Every(tickPeriod, r.tick, troupe.WithCoalesce(troupe.CoalesceCatchUp))
	default:
		_, first := r.Every(tickPeriod, r.tick)
		_, second := r.Every(tickPeriod, r.tick)
		err = errors.Join(first, second)
	}
	return err
}

// OnDeactivate takes its time.
func (r *receiver) OnDeactivate(context.Context) error {
	r.load.spend(r.load.Deactivation)
	return nil
}

func (r *receiver) tick(ctx context.Context) {
	if !r.load.isBusy.Load() {
		return
	}
	r.change()
	r.load.spend(r.load.Tick)
	if r.load.isPeak.Load() {
		to := troupe.ID("player", (r.ID()+1)%receiversEach)
		r.load.ask(ctx, r, r.load.ledger.add(r, &message{form: future, size: minSize, replySize: minSize}, to))
	}
}

func (r *receiver) change() { r.doc.Data.Change = r.load.ledger.changed(r) }

func (r *receiver) handle(data []byte) *message {
	defer r.load.hist.handler(r, "receiver")()
	r.change()
	return r.load.handle(r, data)
}

// Take handles a one-way message.
func (r *receiver) Take(_ context.Context, data []byte) error {
	r.handle(data)
	return nil
}

// Fetch handles a blocking call or a future.
//
//troupe:ask
func (r *receiver) Fetch(_ context.Context, data []byte) ([]byte, error) {
	return r.load.ledger.replied(r.handle(data), r.Node()), nil
}

// Order replies from a timer.
//
//troupe:ask
func (r *receiver) Order(_ context.Context, data []byte) ([]byte, error) {
	m := r.handle(data)
	reply, err := troupe.DeferReply[[]byte](r)
	if err != nil {
		return nil, err
	}
	r.After(time.Duration(m.number%4)*tickPeriod, func(context.Context) {
		_ = reply.Send(r.load.ledger.replied(m, r.Node())) // I19 checks that it arrives
	})
	return nil, nil
}

// Trade is a step of a transaction.
//
//troupe:step
func (r *receiver) Trade(_ context.Context, data []byte) error {
	r.apply(data)
	return nil
}

// Gift handles a durable message.
//
//troupe:durable
func (r *receiver) Gift(_ context.Context, data []byte) error {
	r.apply(data)
	return nil
}

func (r *receiver) apply(data []byte) {
	_, number, _ := findStamp(data)
	r.doc.Data.Applied = append(r.doc.Data.Applied, int64(number))
}

// Applied returns account.Applied.
func (r *receiver) Applied(context.Context) ([]int64, error) {
	return slices.Clone(r.doc.Data.Applied), nil
}

// listener is a spawned actor. It subscribes to the global topic, and to the actor topics of all senders.
type listener struct {
	troupe.Actor
}

// OnActivate subscribes.
func (l *listener) OnActivate(context.Context) error {
	load, _ := troupe.Service[*loadRun](l)
	load.ledger.activated(l, 0)
	handle := func(_ context.Context, data []byte) { load.handle(l, data) }
	_, err := troupe.Subscribe(l, bulletin, handle)
	for id := range int64(senders) {
		_, e := news.Subscribe(l, troupe.ID("sender", id), handle)
		err = errors.Join(err, e)
	}
	return err
}

// SPDX-License-Identifier: MIT

package withtroupe

import (
	"context"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/cases/remote"
	"github.com/troupe-go/troupe/bench/compare"
)

const (
	globalTopic                                 = "broadcast"
	actorTopic  troupe.ActorTopic[remote.Event] = "events"
)

func nodeOf(a troupe.Caller) *remote.Node {
	n, _ := troupe.Service[*remote.Node](a)
	return n
}

// Sender streams or publishes. It keeps the references of its sinks.
type Sender struct {
	troupe.Actor
	n      *remote.Node
	window remote.Window
	sinks  []SinkRef
	state  remote.State
	blob   []byte
}

func (s *Sender) OnActivate(context.Context) error {
	s.n, s.state = nodeOf(s), remote.NewState()
	if s.n.Payload == remote.WithBlob {
		s.blob = remote.NewBlob()
	}
	if s.n.Shape == remote.Stream {
		for i := range s.n.Targets {
			s.sinks = append(s.sinks, SinkOf(s, s.ID()*s.n.Targets+i))
		}
	}
	return nil
}

func (s *Sender) Start(_ context.Context, rounds int64) error {
	s.window = s.n.NewWindow(rounds)
	s.window.Fill(s.round)
	return nil
}

func (s *Sender) Synced(_ context.Context, sum int64) error {
	done := s.window.Ack(sum)
	if done {
		s.n.Results <- s.window.Sum
	}
	s.window.Fill(s.round)
	return nil
}

// Joined does nothing. A subscription to the sender's topic is in effect when this call of the subscriber returns.
func (*Sender) Joined(context.Context) error { return nil }

func (s *Sender) round(last bool) {
	if s.n.Shape == remote.Publish {
		s.publish(last)
		return
	}
	for i := range s.n.Batch {
		s.window.Value++
		switch sink := &s.sinks[i%s.n.Targets]; s.n.Payload {
		case remote.OnlyNumber:
			compare.Must(sink.SendAdd(s.window.Value))
		case remote.WithState:
			s.state.Value = s.window.Value
			compare.Must(sink.SendUpdate(s.state))
		case remote.WithBlob:
			compare.Must(sink.SendStore(s.window.Value, s.blob))
		}
	}
	for _, sink := range s.sinks[s.window.Asked(last):] {
		compare.Must(sink.SendSync(s.ID()))
	}
}

func (s *Sender) publish(last bool) {
	for i := range s.n.Batch {
		e := s.window.NextEvent(i, s.n.Batch, last)
		if s.n.Global {
			compare.Must(troupe.Publish(s, globalTopic, e))
		} else {
			compare.Must(actorTopic.Publish(s, e))
		}
	}
}

type Sink struct {
	troupe.Actor
	sum int64
}

func (*Sink) Open(context.Context) error { return nil }

func (s *Sink) Add(_ context.Context, value int64) error {
	s.sum += value
	return nil
}

func (s *Sink) Update(_ context.Context, state remote.State) error {
	s.sum += state.Checked()
	return nil
}

func (s *Sink) Store(_ context.Context, value int64, blob []byte) error {
	s.sum += remote.CheckedBlob(value, blob)
	return nil
}

func (s *Sink) Sync(_ context.Context, sender int64) error {
	compare.Must(SenderOf(s, sender).SendSynced(s.sum))
	s.sum = 0
	return nil
}

type Subscriber struct {
	troupe.Actor
	sender, number, sum int64
}

func (s *Subscriber) Join(ctx context.Context) error {
	n := nodeOf(s)
	s.sender, s.number = s.ID()/n.Targets, s.ID()%n.Targets
	if n.Global {
		_, err := troupe.Subscribe(s, globalTopic, s.receive)
		return err
	}
	_, err := actorTopic.Subscribe(s, troupe.ID("sender", s.sender), s.receive)
	if err != nil {
		return err
	}
	return SenderOf(s, s.sender).Joined(ctx)
}

func (s *Subscriber) receive(_ context.Context, e remote.Event) {
	s.sum += e.Checked()
	if s.number >= e.Asked {
		compare.Must(SenderOf(s, s.sender).SendSynced(s.sum))
		s.sum = 0
	}
}

type Pinger struct {
	troupe.Actor
	rounds int64
}

func (p *Pinger) Start(ctx context.Context, rounds int64) error {
	p.rounds = rounds
	return p.Pong(ctx, 0)
}

func (p *Pinger) Pong(_ context.Context, value int64) error {
	if value == p.rounds {
		nodeOf(p).Results <- value
		return nil
	}
	compare.Must(PongerOf(p, p.ID()).SendPing(value))
	return nil
}

func (p *Pinger) Call(ctx context.Context, rounds int64) (err error) {
	value := int64(0)
	for range rounds {
		value, err = PongerOf(p, p.ID()).Next(ctx, value)
		compare.Must(err)
	}
	nodeOf(p).Results <- value
	return nil
}

type Ponger struct{ troupe.Actor }

func (p *Ponger) Ping(_ context.Context, value int64) error {
	compare.Must(PingerOf(p, p.ID()).SendPong(value + 1))
	return nil
}

func (*Ponger) Next(_ context.Context, value int64) (int64, error) { return value + 1, nil }

type Player struct {
	troupe.Actor
	visits remote.Visits
}

func (p *Player) Visit(_ context.Context, earlier int64) (int64, error) {
	return p.visits.Visit(p.ID(), earlier), nil
}

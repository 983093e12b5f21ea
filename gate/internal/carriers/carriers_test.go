// SPDX-License-Identifier: MIT

package carriers

import (
	"context"
	"errors"
	"fmt"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/hardvalues"
	"github.com/troupe-go/troupe/internal/userjson"
)

type carrier struct {
	name string
	text hardvalues.Text
	// send returns the error of the sender. The receiver passes the value to Probe.arrive.
	send func(*world, value) error
	// holds selects the values that the carrier's types can express. nil selects all.
	holds func(value) bool
	// isFromClient carriers refuse NaN and the infinities.
	isFromClient bool
}

// carriers lists everything that carries a game's values; complete_test.go checks that none is missing.
// "Values without an encoding" in docs/reference/serialization.md describes them.
var carriers = append([]carrier{
	{name: "call", send: fromNear(func(ctx context.Context, w *world, h *Holder, v value) error { return w.far(h).Take(ctx, v) })},
	{name: "call by reflection", send: func(w *world, v value) error {
		return w.Node(0).Call(w.t.Context(), w.ref("reflected"), "Take", nil, v)
	}},
	{name: "async call", send: func(w *world, v value) error {
		return await(w, func(ctx context.Context, h *Holder) troupe.Future[struct{}] {
			return troupe.AskFrom[struct{}](ctx, h, w.ref("far"), "Take", v)
		}, func(struct{}) {})
	}},
	{name: "first send", send: send},
	{name: "later send", send: afterContact(send)},
	{name: "first send by name", send: sendByName},
	{name: "later send by name", send: afterContact(sendByName)},
	{name: "send by reflection", send: func(w *world, v value) error { return w.Node(0).Send(w.ref("reflected"), "Take", v) }},
	{name: "reply", send: func(w *world, _ value) error { return w.received(w.far(w.Node(0)).Give(w.t.Context())) }},
	{name: "reply by reflection", send: func(w *world, _ value) error {
		var got value
		err := w.Node(0).Call(w.t.Context(), w.ref("reflected"), "Give", &got)
		return w.received(got, err)
	}},
	{name: "deferred reply", send: func(w *world, _ value) error { return w.received(w.far(w.Node(0)).GiveLater(w.t.Context())) }},
	{name: "async reply", send: func(w *world, _ value) error {
		return await(w, func(ctx context.Context, h *Holder) troupe.Future[value] {
			return troupe.AskFrom[value](ctx, h, w.ref("far"), "Give")
		}, w.arrive)
	}},
	{name: "step", send: func(w *world, v value) error {
		near := HolderAt(w.Node(0), w.ref("near"))
		return troupe.Atomically(w.t.Context(), w.Node(0), near.StepJoin(), w.far(w.Node(0)).StepApply(v))
	}},
	{name: "document", text: hardvalues.Kept, send: store},
	{name: "durable message", send: fromNear(func(_ context.Context, w *world, h *Holder, v value) error {
		return errors.Join(w.far(h).DurableTake(v), h.doc.Save(w.t.Context()))
	})},
	{name: "reminder", send: fromNear(func(ctx context.Context, w *world, h *Holder, v value) error {
		return errors.Join(w.far(h).At(time.Now().Add(time.Second)).DurableTake(v), h.doc.Save(ctx))
	})},
	{name: "event", text: hardvalues.ReplacedInJSON, send: publishEvent},
	{name: "global topic", send: publishGlobally},
	{name: "actor topic", send: publishAsOwner},
	{name: "matchmaking ticket", text: hardvalues.ReplacedInJSON, send: func(w *world, _ value) error {
		defer time.Sleep(5 * time.Second) // a new queue waits before its first match
		return w.Node(0).Call(w.t.Context(), w.ref("seeker"), "Play", nil)
	}},
	{name: "room ticket", text: hardvalues.ReplacedInJSON, send: play(ticketMode)},
	{name: "room result", text: hardvalues.ReplacedInJSON, send: play(resultMode)},
	{name: "room settlement", text: hardvalues.ReplacedInJSON, send: play(settlementMode)},
	{name: "call of a seat", send: passToSeat(false)},
	{name: "send to a seat", send: passToSeat(true)},
	{name: "request of a Go client", send: requestOfGoClient, isFromClient: true},
	{name: "command of a Go client", send: commandOfGoClient, isFromClient: true},
	{name: "command without a session", send: commandWithoutSession, isFromClient: true},
	{name: "reply to a Go client", text: hardvalues.Replaced, send: replyToGoClient},
	{name: "view", text: hardvalues.Replaced, send: show, holds: fitsView},
	{name: "event of a room", text: hardvalues.Replaced, send: emit, holds: fitsView},
	{name: "request of an attached client", send: requestOfAttached, holds: isMessage, isFromClient: true},
	{name: "reply to an attached client", text: hardvalues.Replaced, send: askAttached(idReply), holds: isMessage},
	{name: "atomic reply to an attached client", text: hardvalues.Replaced, send: askAttached(idAtomicReply), holds: isMessage},
	{name: "push to an attached client", text: hardvalues.Replaced, send: askAttached(idPush), holds: isMessage},
	{name: "push of a room to an attached client", text: hardvalues.Replaced, send: pushOfRoom, holds: isMessage},
}, codecCarriers()...)

func TestValueArrivesOrItsSenderGetsAnError(t *testing.T) {
	cases := hardvalues.Cases()
	clusters := map[string][][]string{"one node": {{"near", "far"}}, "two nodes": {{"near"}, {"far"}}}
	for _, c := range carriers {
		for name, roles := range clusters {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := startWorld(t, roles)
					for _, hard := range cases {
						if c.holds != nil && !c.holds(hard.Value) {
							continue
						}
						outcome := w.carry(c, hard.Value)
						if err := hard.Check(c.text, outcome); err != nil {
							t.Errorf("%s: %.300v", hard.Name, err)
						}
						if c.isFromClient && !isFinite(hard.Value) && outcome.Err == nil {
							t.Errorf("%s: the value of a client has arrived", hard.Name)
						}
					}
					require.Positive(t, w.id, "the carrier holds no value")
				})
			})
		}
	}
}

func isFinite(v value) bool {
	sum := v.Float + v.Message.GetNumberValue()
	return !math.IsNaN(sum) && !math.IsInf(sum, 0)
}

func TestServersExchangeNaN(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWorld(t, [][]string{{"near"}, {"far"}})
		for _, send := range []func(*world, value) error{send, passToSeat(false), passToSeat(true)} {
			require.Len(t, w.carry(carrier{send: send}, value{Float: math.NaN()}).Arrived, 1)
		}
	})
}

func fromNear(script func(context.Context, *world, *Holder, value) error) func(*world, value) error {
	return func(w *world, v value) error {
		return w.on("near", func(ctx context.Context, h *Holder) error { return script(ctx, w, h, v) })
	}
}

var (
	send       = fromNear(func(_ context.Context, w *world, h *Holder, v value) error { return w.far(h).SendTake(v) })
	sendByName = fromNear(func(_ context.Context, w *world, h *Holder, v value) error {
		return troupe.SendFrom(h, w.ref("far"), "Take", v)
	})
)

// afterContact sends when the first node knows where the receiver is.
func afterContact(send func(*world, value) error) func(*world, value) error {
	return func(w *world, v value) error {
		require.NoError(w.t, w.on("far", func(context.Context, *Holder) error { return nil }))
		return send(w, v)
	}
}

func (w *world) received(v value, err error) error {
	if err == nil {
		w.arrive(v)
	}
	return err
}

func await[R any](w *world, ask func(context.Context, *Holder) troupe.Future[R], take func(R)) error {
	done := make(chan error, 1)
	require.NoError(w.t, w.on("near", func(ctx context.Context, h *Holder) error {
		ask(ctx, h).Then(func(_ context.Context, result R, err error) {
			if err == nil {
				take(result)
			}
			done <- err
		})
		return nil
	}))
	return <-done
}

// store uses an atomic handler, because the change of another handler has no sender that could get an error.
func store(w *world, v value) error {
	err := w.on("far", func(ctx context.Context, h *Holder) error {
		return troupe.RunAtomic(ctx, h, func(context.Context) error {
			h.doc.Data.Kept = v
			return nil
		})
	})
	if err != nil {
		require.Zero(w.t, w.stored("far"))
	}
	return w.received(w.stored("far").Kept, err)
}

// publishEvent decodes the event as mq.Work does.
func publishEvent(w *world, v value) error {
	earlier := len(w.queue.Events())
	err := w.on("far", func(ctx context.Context, h *Holder) error {
		return errors.Join(troupe.PublishDurable(h, "hard", v), h.doc.Save(ctx))
	})
	settle()
	for _, e := range w.queue.Events()[earlier:] {
		var got value
		if err := userjson.Unmarshal([]byte(e.JSON), &got); err != nil {
			w.deadLetter(err.Error())
			continue
		}
		w.arrive(got)
	}
	return err
}

func publishGlobally(w *world, v value) error {
	topic := w.ref("far").String()
	require.NoError(w.t, w.on("far", func(_ context.Context, h *Holder) error {
		_, err := troupe.Subscribe(h, topic, func(_ context.Context, got value) { w.arrive(got) })
		return err
	}))
	settle()
	return troupe.Publish(w.Node(0), topic, v)
}

func publishAsOwner(w *world, v value) error {
	const topic = troupe.ActorTopic[value]("hard")
	require.NoError(w.t, w.on("far", func(_ context.Context, h *Holder) error {
		_, err := topic.Subscribe(h, w.ref("near"), func(_ context.Context, got value) { w.arrive(got) })
		return err
	}))
	settle()
	return w.on("near", func(_ context.Context, h *Holder) error { return topic.Publish(h, v) })
}

// play takes an aborted result for the error, because Rules.Result returns to no caller.
func play(mode string) func(*world, value) error {
	return func(w *world, _ value) error {
		err := room.Open(w.t.Context(), w.Node(0), troupe.Name("booth", fmt.Sprint("t", w.id)), mode, w.ref("player"))
		settle()
		w.locked(func() { err = errors.Join(err, w.outcome.Err) })
		return err
	}
}

// openBooth returns when the player knows its seat.
func (w *world) openBooth() troupe.Ref {
	booth := troupe.Name("booth", fmt.Sprint("t", w.id))
	require.NoError(w.t, room.Open(w.t.Context(), w.Node(0), booth, commandMode, w.ref("player")))
	time.Sleep(20 * time.Millisecond)
	return booth
}

func passToSeat(oneWay bool) func(*world, value) error {
	return func(w *world, _ value) error {
		w.openBooth()
		defer settle()
		return GuestAt(w.Node(0), w.ref("player")).Pass(w.t.Context(), oneWay)
	}
}

// SPDX-License-Identifier: MIT

package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/sleep"
)

// drive makes a source of work offer its share of offeredRate until ctx ends. burst returns its bytes.
func (l *loadRun) drive(ctx context.Context, source int, burst func(seed uint64) int64) {
	const sources = senders + nodes - 1
	rng := rand.New(rand.NewPCG(l.seed, uint64(source)+0x50))
	for ctx.Err() == nil {
		began, pause := time.Now(), 4*tickPeriod
		bytes := burst(rng.Uint64())
		if l.isPeak.Load() {
			pause = min(time.Duration(bytes)*time.Second/(offeredRate/sources), peakTime) - time.Since(began)
		}
		sleep.For(ctx, max(pause, tickPeriod/5))
	}
}

// callSender makes a sender work, through some node.
func (l *loadRun) callSender(id int64, seed uint64) (bytes int64) {
	if n := l.node(int(seed % nodes)); n != nil {
		ctx, cancel := context.WithTimeout(l.ctx, l.patience())
		defer cancel()
		bytes, _ = senderAt(n, troupe.ID("sender", id)).Work(ctx, seed) // the next burst is the retry
	}
	return bytes
}

// draw returns the messages of one burst, without their form.
func (l *loadRun) draw(rng *rand.Rand) []*message {
	if !l.isPeak.Load() {
		return []*message{{size: minSize, replySize: minSize}, {size: minSize, replySize: minSize}}
	}
	var burst []*message
	for count, bytes := 1+rng.IntN(l.Burst), 0; len(burst) < count && bytes < offeredRate/8; {
		m := &message{size: l.size(rng), replySize: l.size(rng), isHasty: rng.IntN(16) == 0}
		burst = append(burst, m)
		bytes += m.size
	}
	return burst
}

// targets returns two receivers, so that the messages of a burst meet.
func targets(rng *rand.Rand) []troupe.Ref {
	refs := receivers()
	return []troupe.Ref{oneOf(rng, refs...), oneOf(rng, refs...)}
}

// clientBurst is the work of a client outside of all actors: one-way messages, or many callers at once.
func (l *loadRun) clientBurst(n *troupe.Node, seed uint64, callers *sync.WaitGroup) (bytes int64) {
	rng := rand.New(rand.NewPCG(seed, 0))
	isCalling, to := rng.IntN(2) == 0, targets(rng)
	for _, m := range l.draw(rng) {
		if isCalling {
			m.form, m.size = blockingCall, minSize
			l.ledger.add(client{n}, m, oneOf(rng, receivers()...))
			callers.Go(func() { l.call(l.ctx, n, m) })
		} else {
			l.send(n, l.ledger.add(client{n}, m, oneOf(rng, to...)))
		}
		bytes += m.bytes()
	}
	return bytes
}

// burst is the work of a sender in one turn.
func (l *loadRun) burst(ctx context.Context, s *sender, seed uint64) (bytes int64) {
	rng := rand.New(rand.NewPCG(seed, 0))
	to, hasBlocked := targets(rng), false
	for _, m := range l.draw(rng) {
		m.form = oneOf(rng, l.Forms...)
		blocks := m.form == blockingCall || m.form == transaction
		if blocks && hasBlocked {
			m.form = future // or the sender would offer little load
		}
		hasBlocked = hasBlocked || blocks
		switch m.form {
		case oneWay:
			l.send(s, l.ledger.add(s, m, oneOf(rng, to...)))
		case blockingCall:
			l.call(ctx, s, l.ledger.add(s, m, oneOf(rng, to...)))
		case future, deferredReply:
			l.ask(ctx, s, l.ledger.add(s, m, oneOf(rng, to...)))
		case actorTopic:
			l.ledger.add(s, m, l.subscribers(s.ID())...)
			l.ledger.ended(m, news.Publish(s, m.data()))
		case globalTopic:
			l.ledger.add(s, m, l.listeners...)
			l.ledger.ended(m, troupe.Publish(s, bulletin, m.data()))
		case transaction:
			m.size = max(m.size/4, minSize) // the steps and the documents share a message
			first := rng.Int64N(traders)
			second := (first + 1 + rng.Int64N(traders-1)) % traders
			l.transact(ctx, s, l.ledger.add(s, m, troupe.ID("player", first), troupe.ID("player", second)))
		case durableMessage:
			m.size = max(m.size/16, minSize) // each save of the outbox writes it
			l.ledger.add(s, m, oneOf(rng, to...))
			l.ledger.ended(m, receiverAt(s, m.target()).DurableGift(m.data()))
		case forms:
		}
		bytes += m.bytes()
	}
	return bytes
}

// subscribers returns the subscribers of a sender's actor topic.
func (l *loadRun) subscribers(sender int64) []troupe.Ref {
	refs := slices.DeleteFunc(receivers(), func(ref troupe.Ref) bool { return ref.ID%senders != sender })
	return append(refs, l.listeners...)
}

func (l *loadRun) send(from troupe.Caller, m *message) {
	if m.number%4 == 0 { // by name: another path, and the same order
		l.ledger.ended(m, troupe.SendFrom(from, m.target(), "Take", m.data()))
		return
	}
	l.ledger.ended(m, receiverAt(from, m.target()).SendTake(m.data()))
}

// hastyTimeout is that of the calls that may time out.
const hastyTimeout = 200 * time.Millisecond

func (l *loadRun) contextFor(ctx context.Context, m *message) (context.Context, context.CancelFunc) {
	timeout := l.patience()
	if m.isHasty {
		timeout = hastyTimeout
	}
	return context.WithTimeout(context.WithoutCancel(ctx), timeout)
}

func (l *loadRun) call(ctx context.Context, from troupe.Caller, m *message) {
	ctx, cancel := l.contextFor(ctx, m)
	defer cancel()
	reply, err := receiverAt(from, m.target()).Fetch(ctx, m.data())
	l.ledger.answered(m, reply, err)
}

func (l *loadRun) ask(ctx context.Context, from troupe.Caller, m *message) {
	ctx, cancel := l.contextFor(ctx, m)
	defer cancel()
	ask := receiverAt(from, m.target()).AskFetch
	if m.form == deferredReply {
		ask = receiverAt(from, m.target()).AskOrder
	}
	ask(ctx, m.data()).Then(func(_ context.Context, reply []byte, err error) {
		l.ledger.answered(m, reply, err)
		if m.number%4 == 0 {
			l.spend(l.Continuation)
		}
	})
	l.ledger.sent(m)
}

func (l *loadRun) transact(ctx context.Context, from troupe.Caller, m *message) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), troupe.DefaultCallTimeout)
	defer cancel()
	var steps []troupe.Step
	for _, d := range m.deliveries {
		steps = append(steps, receiverAt(from, d.to).StepTrade(m.data()))
	}
	l.ledger.ended(m, troupe.Atomically(ctx, from, steps...))
}

// handle is what all handlers and subscriptions do.
func (l *loadRun) handle(by acting, data []byte) *message {
	m := l.ledger.handled(by, data)
	if m.number%16 == 0 {
		l.spend(l.Handler)
	}
	return m
}

// spend takes the time of a turn.
func (l *loadRun) spend(d time.Duration) {
	if d > 0 {
		sleep.For(l.ctx, d)
	}
}

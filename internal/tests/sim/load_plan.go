// SPDX-License-Identifier: MIT

package sim

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe"
)

// The size of the load model.
const (
	senders       = 6
	receiversEach = 8 // of each of the receiverKinds

	// In the peak, the senders and the clients together offer offeredRate bytes per second. Afterwards they send
	// a few small messages, until the last fault is over.
	peakTime    = 3 * time.Second
	offeredRate = 8 << 20
	// linkRate is the share of one direction between two of the nodes that run at first.
	linkRate = offeredRate / ((nodes - 1) * (nodes - 2))

	tickPeriod = 50 * time.Millisecond
	minSize    = stampBytes
)

// form is a kind of work.
type form int

const (
	oneWay form = iota
	blockingCall
	future
	deferredReply // to a future
	actorTopic
	globalTopic
	transaction
	durableMessage
	forms
)

func (f form) String() string {
	return [forms]string{"send", "call", "future", "deferred", "actor topic", "global topic", "transaction", "durable"}[f]
}

func (f form) hasReply() bool { return f == blockingCall || f == future || f == deferredReply }

// Load is what a seed chooses for the load model.
type Load struct {
	MailboxLimit                                    int
	MailboxBytes, MaxHeldBytes                      int64
	QueueBytes, QueueFrames, MaxMessageBytes, Burst int

	// Bandwidth is that of each direction, in bytes per second. Zero means no limit.
	Bandwidth [nodes][nodes]int
	// Handler is the time of one in 16 messages.
	Handler, Tick, Continuation, Deactivation time.Duration
	// CatchUp gives a ticking actor one timer with CoalesceCatchUp, instead of two ordinary timers.
	CatchUp bool
	// Batches lets the nodes read several frames at once, as over TCP. The arrival of a frame is then
	// invisible, so I23 is not checked.
	Batches bool
	// Forms has each form as often as its weight.
	Forms []form
}

// LoadPlan returns the plan of a seed for the load model: a drain and a joining node during the peak, and in
// 1/4 of the seeds a crash.
func LoadPlan(seed uint64) Plan {
	rng := rand.New(rand.NewPCG(seed, 0x10ad))
	inPeak := func() time.Duration { return peakTime/6 + time.Duration(rng.Int64N(int64(2*peakTime/3))) }
	hasCrash, drained := seed%4 == 0, rng.IntN(nodes-1)
	if hasCrash {
		drained %= voters
	}
	p := Plan{Seed: seed, Load: newLoad(rng), Faults: []Fault{
		{At: inPeak(), For: between(rng, 0, 2), Kind: "stop", Node: drained},
		{At: inPeak(), Kind: "join", Node: nodes - 1},
	}}
	if hasCrash { // of a node without a vote: an election can outlast the short leases of all nodes
		p.Faults = append(p.Faults, Fault{At: inPeak(), For: between(rng, 1, 4), Kind: "crash", Node: voters})
	}
	return p
}

func newLoad(rng *rand.Rand) *Load {
	l := &Load{
		MailboxLimit:    oneOf(rng, 4, 64, troupe.DefaultMailboxLimit, troupe.DefaultMailboxLimit),
		MailboxBytes:    oneOf[int64](rng, 2<<20, troupe.DefaultMailboxBytes),
		MaxHeldBytes:    oneOf[int64](rng, 64<<10, 2<<20, 128<<20),
		QueueBytes:      oneOf(rng, 16<<10, 64<<10, 512<<10, 16<<20),
		QueueFrames:     oneOf(rng, 8, 128<<10, 128<<10),
		MaxMessageBytes: oneOf(rng, 64<<10, 256<<10, troupe.DefaultMaxMessageBytes),
		Burst:           oneOf(rng, 4, 16, 64),
		CatchUp:         rng.IntN(2) == 0,
		Batches:         rng.IntN(3) == 0,
	}
	for _, d := range []*time.Duration{&l.Handler, &l.Tick, &l.Continuation, &l.Deactivation} {
		*d = oneOf(rng, 0, time.Duration(rng.Int64N(int64(2*tickPeriod))), time.Duration(rng.Int64N(int64(2*tickPeriod))))
	}
	l.Deactivation *= 10
	slowest := oneOf(rng, 0, linkRate, linkRate/3, linkRate/10, linkRate/10)
	for from := range nodes {
		for to := range nodes {
			l.Bandwidth[from][to] = slowest * oneOf(rng, 0, 1, 1, 3)
		}
	}
	l.Forms = []form{oneWay}
	for f := range forms {
		for range oneOf(rng, 0, 0, 1, 1, 4) {
			l.Forms = append(l.Forms, f)
		}
	}
	return l
}

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// size draws the size of a message or a reply. Each order of magnitude is equally likely.
func (l *Load) size(rng *rand.Rand) int {
	const overhead = 64 // of the encoding
	largest := float64(l.MaxMessageBytes - overhead)
	return min(int(minSize*math.Pow(1.1*largest/minSize, rng.Float64())), int(largest))
}

// backlogTime is generous for the work of the peak: the slowest link can carry three times its share, and
// the slow handlers can finish.
func (l *Load) backlogTime() time.Duration {
	slowest := linkRate
	for _, row := range l.Bandwidth {
		for _, bandwidth := range row {
			if bandwidth > 0 {
				slowest = min(slowest, bandwidth)
			}
		}
	}
	return 15*time.Second + 3*peakTime*time.Duration(linkRate/slowest)
}

// patience is the timeout of the calls that must not time out.
func (l *Load) patience() time.Duration { return time.Minute + 2*l.backlogTime() }

// SPDX-License-Identifier: MIT

// Probes a player's client for package matchmaking, before the player gets a seat.

package gate

import (
	"context"
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/clientprobe"
)

// The prober polls the session's gate, so a session needs no memory for a probe, and frames cost nothing
// extra. The pause grows from minPollPause to maxPollPause.
const (
	minPollPause = 2 * time.Millisecond
	maxPollPause = 100 * time.Millisecond
)

const (
	// answerTime is the time that a client has to acknowledge a probe.
	answerTime = answerTicks * time.Second
	// anyFrameAfter is the age of a probe from which other frames also count as its answer, because the
	// acknowledgment may wait behind them. Earlier frames may have been sent before a cut.
	anyFrameAfter = recentTicks * time.Second
	// longDownload is the number of bytes that a link of 32 kbit/s carries in answerTime.
	longDownload = answerTicks * 4000
)

// prober implements clientprobe.Prober without adding a method to Cluster.
type prober Cluster

func (c *Cluster) provideProber() { troupe.Provide[clientprobe.Prober](c.node, (*prober)(c)) }

// Silent implements clientprobe.Prober.
func (p *prober) Silent(ctx context.Context, player troupe.Ref) bool {
	session, reply, err := p.start(ctx, player)
	if session.IsZero() {
		return !p.tellUnconnected(ctx, player)
	}
	if err != nil {
		return !hasNotJoined(err)
	}
	args := probeArgs{Session: session.ID, Seq: reply.Seq}
	begun, pause := time.Now(), minPollPause
	for reply.Client == clientProbed && args.Age < answerTime {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return true
		}
		args.Age, pause = time.Since(begun), min(pause+pause/2, maxPollPause)
		next, err := p.ask(ctx, session.Gate, args)
		if err == nil {
			reply = next
		}
	}
	return reply.Client != clientAlive
}

// tellUnconnected sends Offline to the actor of a player without a connection, and reports whether the actor
// has taken note. The actor may not know yet that the session's gate has crashed, or has sent the client away.
func (p *prober) tellUnconnected(ctx context.Context, player troupe.Ref) bool {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	e := SessionEvent{Change: Offline, Identity: Identity{Player: player}, Reason: "no gate has a connection"}
	err := p.node.Call(ctx, player, SessionMethod, nil, e)
	if err == nil || hasNoSessionHandler(err) {
		return true
	}
	code, _, _ := troupe.EncodeError(err)
	return code == troupe.CodeUser // the error of the game's handler
}

// hasNoSessionHandler reports whether a call of SessionMethod has failed because the game has no such kind or handler.
func hasNoSessionHandler(err error) bool {
	return errors.Is(err, troupe.ErrUnknownKind) || errors.Is(err, troupe.ErrUnknownMethod)
}

// start begins a probe of the player's connected session. It returns the zero SessionRef if it finds none.
func (p *prober) start(ctx context.Context, player troupe.Ref) (SessionRef, probeReply, error) {
	c, args := (*Cluster)(p), hasArgs{Player: player}
	var gates []string
	if c.has(args).Session.IsZero() {
		if gate := c.likelyGate(player); gate != "" {
			reply, err := p.ask(ctx, gate, probeArgs{Player: player})
			if err == nil && !reply.Session.IsZero() {
				return reply.Session, reply, nil
			}
		}
		gates = c.gatesOf(player)
	}
	replies, _ := c.queryEach(gates, args)
	for _, found := range replies {
		if s := found.Session; !s.IsZero() {
			reply, err := p.ask(ctx, s.Gate, probeArgs{Session: s.ID})
			return s, reply, err
		}
	}
	return SessionRef{}, probeReply{}, nil
}

func (p *prober) ask(ctx context.Context, gate string, args probeArgs) (probeReply, error) {
	c := (*Cluster)(p)
	if gate == c.node.Name() {
		return p.answer(args), nil
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	return troupe.Invoke(ctx, c.receiverOf(gate), probeMethod, args)
}

// probeArgs starts a probe if Seq is 0, and otherwise asks for its result.
type probeArgs struct {
	Session uint64 `troupe:"1"`
	// Seq is probeReply.Seq of the start.
	Seq uint64 `troupe:"2"`
	// Age is the time since the start.
	Age time.Duration `troupe:"3"`
	// Player stands for that player's connected session if Session is 0.
	Player troupe.Ref `troupe:"4"`
}

// GateCall implements troupe.GateCall.
func (probeArgs) GateCall() {}

type probeReply struct {
	Client liveness `troupe:"1"`
	// Seq is the sequence number of the probe's first frame.
	Seq uint64 `troupe:"2"`
	// Session is zero if the gate has no such session.
	Session SessionRef `troupe:"3"`
}

var probeMethod = &troupe.Method[probeArgs, probeReply]{
	Name: "Probe", Number: 9,
	Invoke: func(_ context.Context, self any, args *probeArgs, reply *probeReply) error {
		if c, ok := troupe.Service[*Cluster](self.(troupe.Caller)); ok {
			*reply = (*prober)(c).answer(*args)
		}
		return nil
	},
}

// answer handles probeArgs for the local gate. It does not block.
func (p *prober) answer(args probeArgs) probeReply {
	g := (*Cluster)(p).local()
	if g == nil {
		return probeReply{Client: clientMissing}
	}
	if args.Session == 0 {
		args.Session = g.hasPlayer(hasArgs{Player: args.Player}).Session.ID
	}
	s := g.find(args.Session)
	if s == nil {
		return probeReply{Client: clientMissing}
	}
	reply, dead := s.pollProbe(args)
	reply.Session = s.ref()
	if dead != nil {
		s.detach(dead, frame.ReasonTimeout.String())
		g.goUnlessStopped(func() { _ = dead.conn.Close() }) // over TLS, Close may wait for the client
	}
	return reply
}

// pollProbe returns the state of a probe, and the connection if it must be closed.
func (s *session) pollProbe(args probeArgs) (reply probeReply, dead *link) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.link
	switch {
	case args.Seq != 0 && s.out.acked >= args.Seq:
		return probeReply{Client: clientAlive}, nil
	case !s.isConnectedLocked() || s.state != sessionOpen:
		return probeReply{Client: clientMissing}, nil
	case args.Seq == 0:
		return probeReply{Client: clientProbed, Seq: s.sendProbeLocked()}, nil
	case args.Age >= anyFrameAfter && s.isSendingLocked():
		return probeReply{Client: clientAlive}, nil
	case args.Age < answerTime:
		return probeReply{Client: clientProbed}, nil
	case l.isBacklogged(), s.mayBeDownloadingLocked():
		return probeReply{Client: clientMissing}, nil
	}
	return probeReply{Client: clientMissing}, l
}

// isSendingLocked reports whether a frame of the client, or a part of one, has arrived since the last upkeep.
func (s *session) isSendingLocked() bool {
	return !s.link.isBacklogged() && (s.pulse.silent == 0 || s.link.delayed.Load())
}

// isBacklogged reports whether the gate has recently delayed the client, whose frames may then be from before
// a cut. The caller holds the session's lock.
func (l *link) isBacklogged() bool { return l.paused || l.hasPaused }

// mayBeDownloadingLocked reports whether a download can explain the client's silence. A resume would
// restart that download, and so would each further probe.
func (s *session) mayBeDownloadingLocked() bool {
	silence := time.Duration(s.pulse.silent) * time.Second
	if silence > s.g.cfg.Timeouts.Heartbeat+answerTime { // a download does not hold back pings
		return false
	}
	beforeAck := 0
	for _, e := range s.out.window[:min(len(s.out.window), probeFrames)] {
		beforeAck += len(e.body)
	}
	return beforeAck > longDownload
}

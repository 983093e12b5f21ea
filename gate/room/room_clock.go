// SPDX-License-Identifier: MIT

// A room's clock stands still during the outages of the server, and during the failures of the nodes
// that the room or its players use.

package room

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

func (r *roomCore) outages() outages {
	return r.service.monitor.outages().and(r.record.Data.Pauses)
}

func (r *roomCore) timeoutEnd() time.Time {
	return r.outages().end(r.record.Data.TimeoutSet, r.record.Data.Timeout, r.returned)
}

func (r *roomCore) graceEnd(m *member) time.Time {
	return r.outages().end(m.Since, r.rules.Grace, m.returned)
}

// phaseEnd returns when a running room is aborted, an ended one deleted, or a deleted one forgotten.
func (r *roomCore) phaseEnd() time.Time {
	switch d := &r.record.Data; {
	case !d.Deleted.IsZero():
		return r.outages().end(d.Deleted, rememberFor, nil)
	case d.ended():
		return r.outages().end(d.Ended, r.rules.Keep, nil)
	default:
		return r.outages().end(d.Opened, r.rules.MaxDuration, nil)
	}
}

// returned returns when the last player was back after an outage, or the present while one is missing.
func (r *roomCore) returned(o outage) (last time.Time) {
	for i := range r.record.Data.Members {
		m := &r.record.Data.Members[i]
		if v := r.viewers[m.Player]; v != nil && m.Status == Present {
			last = later(last, v.since)
		} else {
			last = later(last, m.returned(o))
		}
	}
	return last
}

func (r *roomCore) pause(o outage) {
	r.record.Data.Pauses = r.record.Data.Pauses.with(o.Start, o.End)
}

// interrupt makes a present player absent through the server's fault. The clock waits for its return.
func (r *roomCore) interrupt(seat Seat) {
	if d := &r.record.Data; d.plays(seat) && !d.isPaused() && r.StatusAt(seat) == Present {
		r.setStatus(seat, Absent)
		r.pause(outageOf(wallClock(), wallClock().Add(time.Millisecond)))
	}
}

// takeOver records this node as the room's, and pauses the clock if the previous node has failed.
func (r *roomCore) takeOver() {
	d, k, own := &r.record.Data, r.service.monitor.current.Load(), r.Node().Name()
	f, known := k.failures[d.Node]
	switch {
	case d.Node == "":
	case f.End.After(d.Due.Add(-lease)):
		r.pause(f.outage)
	case d.Node != own || !known: // or else the room has panicked
		r.pause(r.service.monitor.crash())
	}
	r.pauseIfStalled(d.Stopped)
	d.Node, d.Due, d.Stopped, r.failureSerial = own, time.Now().Add(lease), time.Time{}, k.serial
}

const (
	// returnWithin is when the watchdog activates a room that has left its node with work to do.
	returnWithin = 10 * time.Second
	// maxStall is the longest time without a turn that does not stop a room's clock. It exceeds returnWithin plus watchEvery.
	maxStall = 20 * time.Second
)

// pauseIfStalled pauses the clock if the room could not run since a time, as when its OnActivate has failed, or a handler has blocked it.
func (r *roomCore) pauseIfStalled(since time.Time) {
	if !since.IsZero() && time.Since(since) > maxStall {
		r.pause(outageOf(wallClock().Add(-time.Since(since)), wallClock()))
	}
}

// A departure records that a room leaves its node gracefully. It is attached before the documents, which then save that.
type departure struct{ room *roomCore }

func (departure) TurnEnd() {}

func (d departure) Deactivate(context.Context) error {
	r, data := d.room, &d.room.record.Data
	hasRun := data.exists() && !r.advanced.IsZero()
	if hasRun {
		r.storeFailures()
	}
	if hasRun && data.isRunning() && !r.resting {
		data.Stopped = wallClock()
		data.Due = earlier(data.Due, data.Stopped.Add(returnWithin))
	}
	data.Node = ""
	return nil
}

// noteFailures pauses the clock for the new failures of the nodes that the room depends on.
func (r *roomCore) noteFailures() {
	k, seen := r.service.monitor.current.Load(), r.failureSerial
	if k.serial == seen || !r.record.Data.exists() {
		return
	}
	r.failureSerial = k.serial
	nodes := []string{r.Node().Name()}
	for i, m := range r.record.Data.Members {
		v := r.viewers[m.Player]
		if v == nil || m.Status == Gone {
			continue
		}
		nodes = append(nodes, v.nodes()...)
		if k.failures[v.Session.Gate].left {
			r.interrupt(Seat(i))
		}
	}
	for _, node := range nodes {
		if f := k.failures[node]; f.serial > seen {
			r.pause(f.outage)
		}
	}
}

// settleTimeout stores the extension of the timeout once all players are back, so that a later absence does not add to it.
func (r *roomCore) settleTimeout() {
	d, k, now := &r.record.Data, r.service.monitor.current.Load(), time.Now()
	var resumed time.Time
	for _, o := range r.outages() {
		if !o.End.After(d.TimeoutSet) {
			continue
		}
		if now.Sub(o.End) < returnTime && !r.returned(o).Before(now) {
			return
		}
		resumed = later(resumed, o.End)
	}
	switch {
	case resumed.IsZero():
	case k.asked.Before(resumed) || k.validUntil.IsZero(): // an earlier outage may be unknown
		r.service.monitor.want()
	default:
		d.TimeoutSet, d.Timeout = resumed, max(r.timeoutEnd().Sub(resumed), time.Nanosecond)
	}
}

// catchUpTime is how long a due timeout waits for the commands that a broken link has delayed.
const catchUpTime = 500 * time.Millisecond

// reachesPlayers reports whether the nodes of the present players have responded after a deadline. The cluster
// reports a failure only seconds after it has begun. If they respond later, advance runs again.
func (r *roomCore) reachesPlayers(deadline time.Time) bool {
	var nodes []string
	for _, m := range r.record.Data.Members {
		if v := r.viewers[m.Player]; v != nil && m.Status == Present {
			nodes = append(nodes, v.nodes()...)
		}
	}
	slices.Sort(nodes)
	nodes = slices.DeleteFunc(slices.Compact(nodes), func(node string) bool { return node == r.Node().Name() })
	gates, asked := roomlink.Of(r), time.Now()
	responded := len(nodes) == 0 || gates == nil || !r.responded.Before(deadline)
	if responded || time.Since(deadline) > max(failoverTime, r.service.monitor.crashTime) {
		return true
	}
	if r.pinging || time.Since(r.reconnected) < catchUpTime {
		return false
	}
	node, players := r.Node(), r.playersByLink()
	check := func(ctx context.Context) (bool, error) {
		return gates.Respond(ctx, nodes) && reachGates(ctx, node, players), nil
	}
	err := troupe.Go(r, check, func(all bool, _ error) {
		trusted := all && !r.pingFailed // a node may have just left, which noteFailures must see first
		if all && r.pingFailed {
			r.reconnected = time.Now()
		}
		r.pinging, r.pingFailed = false, !all
		if trusted { // or else the next check asks again
			r.responded = asked
			_ = r.Do(r.advance) // or else the next instance continues
		}
	})
	r.pinging = err == nil
	return false
}

// A gateLink connects the node of a player's actor to the gate of its session.
type gateLink struct{ node, gate string }

// playersByLink returns one present player for each link between two other nodes.
func (r *roomCore) playersByLink() map[gateLink]troupe.Ref {
	players, own := map[gateLink]troupe.Ref{}, r.Node().Name()
	for _, m := range r.record.Data.Members {
		v := r.viewers[m.Player]
		if v == nil || m.Status != Present {
			continue
		}
		link := gateLink{node: v.node, gate: v.Session.Gate}
		joinsOthers := link.node != link.gate && link.node != own && link.gate != own
		if joinsOthers {
			players[link] = m.Player
		}
	}
	return players
}

// gateTimeout bounds how long a player holds its turn to check the link to its gate.
const gateTimeout = 500 * time.Millisecond

// reachGates returns false if a player reports a broken link to its gate. A busy player does not hold the timeout back.
func reachGates(ctx context.Context, node *troupe.Node, players map[gateLink]troupe.Ref) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*gateTimeout)
	defer cancel()
	var calls sync.WaitGroup
	var broken atomic.Bool
	for _, player := range players {
		calls.Go(func() {
			reply, err := call[reachReply](ctx, node, player, reachRequest{})
			if err == nil && !reply.Present {
				broken.Store(true)
			}
		})
	}
	calls.Wait()
	return !broken.Load()
}

// reachesGate returns false if the gate of the player's session does not respond.
func (p *playerCore) reachesGate(ctx context.Context) bool {
	p.view.Unchanged()
	ctx, cancel := context.WithTimeout(ctx, gateTimeout)
	defer cancel()
	gates := roomlink.Of(p)
	return gates == nil || gates.Respond(ctx, []string{p.client.Session().Gate})
}

// SPDX-License-Identifier: MIT

package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
)

// queueName identifies a mailbox, or the traffic of one form from one node to another.
type queueName struct {
	actor    troupe.Ref
	from, to string
	traffic  string
}

// stay is the time that a message has spent in a queue.
type stay struct {
	from, to time.Duration
	bytes    int
}

// checkQueues is I23. It does not trust the counters of the nodes, but adds up the messages that were accepted and
// had not yet arrived or been handled. It leaves out the queues that a message enters because its receiver moves.
func (l *ledger) checkQueues(f findings) {
	if l.load.Batches {
		return
	}
	stays := make(map[queueName][]stay)
	for _, m := range l.messages {
		l.addStays(stays, m)
	}
	for q, list := range stays {
		count, bytes := peak(list)
		if !q.actor.IsZero() {
			// One message has left the mailbox for its handler.
			if count > l.load.MailboxLimit+1 || int64(bytes) > l.load.MailboxBytes+int64(l.load.MaxMessageBytes) {
				f.add("I23: mailbox over its limit", "%v had %d messages with %d bytes", q.actor, count, bytes)
			}
		} else if limit := l.load.linkLimit(q.traffic); bytes > limit {
			f.add("I23: too many bytes of "+q.traffic, "%d waited on %s for %s, the limit is %d", bytes, q.from, q.to, limit)
		}
	}
}

func (l *ledger) addStays(stays map[queueName][]stay, m *message) {
	add := func(q queueName, s stay) {
		if s.from != 0 && s.from < s.to {
			stays[q] = append(stays[q], s)
		}
	}
	if m.replier != nil {
		add(queueName{from: m.replier.Name(), to: m.node.Name(), traffic: "replies"}, stay{m.repliedAt, m.replyArrivedAt, m.replySize})
	}
	if m.form == transaction || m.form == durableMessage {
		return // other nodes pass them on
	}
	var counted []string
	for _, d := range m.deliveries {
		node, until := l.actors[d.to].activationAt(m.begunAt)
		queuedAt := m.sentAt
		if node != m.node.Name() {
			queuedAt = m.arrivedAt[node]
		}
		if node != m.node.Name() && !slices.Contains(counted, node) {
			counted = append(counted, node)
			add(queueName{from: m.node.Name(), to: node, traffic: m.form.String()}, stay{m.sentAt, queuedAt, m.size})
		}
		// A topic's message and a repeated call can arrive more than once, and the senders to a stream wait.
		arrivesOnce := m.form == oneWay || m.form == future || m.form == deferredReply
		if arrivesOnce && d.to.Kind != "stream" && d.handledAt < until {
			add(queueName{actor: d.to}, stay{queuedAt, d.handledAt, m.size})
		}
	}
}

// linkLimit is how many bytes of some traffic docs/reference/limits.md allows between two nodes.
func (l *Load) linkLimit(traffic string) int {
	const inNetwork = 512 << 10 // the buffers of a connection and of its reader
	// The last message may exceed the limit of a class of the send queue, or of the held messages.
	queue := func(times int) int { return times*l.QueueBytes + l.MaxMessageBytes }
	held := func(eighths int) int { return int(l.MaxHeldBytes)/8*eighths + 2*l.MaxMessageBytes }
	switch traffic {
	case oneWay.String():
		return inNetwork + 2*queue(1) + held(4)
	case globalTopic.String():
		return inNetwork + queue(1)
	case actorTopic.String():
		return inNetwork + queue(4) + queue(1) + held(6)
	case "replies":
		return inNetwork + queue(16)
	}
	return inNetwork + queue(4) + held(8)
}

// peak returns the greatest number and the most bytes that were in a queue at one time.
func peak(stays []stay) (maxCount, maxBytes int) {
	type event struct {
		at           time.Duration
		count, bytes int
	}
	var events []event
	for _, s := range stays {
		events = append(events, event{s.from, 1, s.bytes}, event{s.to, -1, -s.bytes})
	}
	slices.SortFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.count, b.count)) })
	count, bytes := 0, 0
	for _, e := range events {
		count, bytes = count+e.count, bytes+e.bytes
		maxCount, maxBytes = max(maxCount, count), max(maxBytes, bytes)
	}
	return maxCount, maxBytes
}

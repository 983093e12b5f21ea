// SPDX-License-Identifier: MIT

package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
)

// findings collects violations. It keeps one example of each sort, because one fault hits many messages.
type findings map[string]*finding

type finding struct {
	example string
	count   int
}

func (f findings) add(sort, format string, args ...any) {
	if f[sort] == nil {
		f[sort] = &finding{example: fmt.Sprintf(format, args...)}
	}
	f[sort].count++
}

// check reports all violations at the end of a run.
func (l *ledger) check() {
	l.mu.Lock()
	defer l.mu.Unlock()
	f := make(findings)
	l.checkDeliveries(f)
	l.checkApplied(f)
	l.checkOrder(f)
	l.checkStop(f)
	l.checkQueues(f)
	for _, r := range l.actors {
		l.checkSavedInTime(r)
	}
	for _, sort := range slices.Sorted(maps.Keys(f)) {
		l.hist.violated("%s, %d times: %s", sort, f[sort].count, f[sort].example)
	}
	l.countOutcomes()
}

// isSettled reports whether no message is under way any more.
func (l *ledger) isSettled() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	f := make(findings)
	l.checkDeliveries(f)
	return len(f) == 0
}

// setApplied reports whether all transactions and durable messages are accounted for.
func (l *ledger) setApplied(applied map[troupe.Ref][]int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.applied = applied
	f := make(findings)
	l.checkApplied(f)
	return len(f) == 0
}

// failoverTime is how long after a crash the other nodes may still send to the crashed one.
const failoverTime = 2 * ttl

// metCrash reports whether the crash may have ended m on its way to an actor. A topic also loses what is published
// until a subscriber on the crashed node, or of an owner there, has subscribed again.
func (l *ledger) metCrash(m *message, to troupe.Ref) bool {
	c := l.crash
	switch {
	case c.node == nil:
		return false
	case m.node == c.node, m.replier == c.node:
		return true
	case m.form == actorTopic, m.form == globalTopic:
		return c.owned[m.from] || c.owned[to]
	}
	return c.owned[to] && m.begunAt < c.at+failoverTime
}

// mailing identifies the messages that dead letters cannot tell apart.
type mailing struct {
	to     troupe.Ref
	method string
}

func (m *message) mailing(to troupe.Ref) mailing {
	methods := [forms]string{oneWay: "Take", blockingCall: "Fetch", future: "Fetch", deferredReply: "Order", actorTopic: "topic message", globalTopic: bulletin}
	return mailing{to, methods[m.form]}
}

// checkDeliveries is I18 and I19 for the work that is not stored.
func (l *ledger) checkDeliveries(f findings) {
	reported := l.reportedLosses()
	for _, m := range l.messages {
		if m.form == transaction || m.form == durableMessage {
			continue
		}
		for _, d := range m.deliveries {
			hasCertainOutcome := !m.form.hasReply() || isSafeToRetry(m.err)
			isRefused := m.err != nil && m.form != globalTopic && hasCertainOutcome
			switch {
			case d.handled > 1:
				f.add("I18: handled twice", "%v by %v", m, d.to)
			case m.ends > 1:
				f.add("I19: a continuation ran twice", "%v", m)
			case isRefused && d.handled > 0:
				f.add("I18: refused but handled", "%v by %v: %v", m, d.to, m.err)
			case l.metCrash(m, d.to):
			case isRefused:
				l.checkRefusal(f, m)
			case m.form.hasReply():
				l.checkCall(f, m, reported)
			case d.handled > 0, m.err != nil: // a global topic's error is partial
			case reported[m.mailing(d.to)] > 0:
				reported[m.mailing(d.to)]--
			default:
				f.add("I18: lost "+m.form.String(), "%v to %v; dead letters: %v", m, d.to, l.reasons(d.to))
			}
		}
	}
}

func isSafeToRetry(err error) bool {
	var failed *troupe.CallError
	return errors.As(err, &failed) && failed.SafeToRetry()
}

// checkRefusal checks that a refusal names its cause: a limit, the sender's own timeout or stop, or the crash.
func (l *ledger) checkRefusal(f findings, m *message) {
	isLimit := errors.Is(m.err, troupe.ErrBackpressure) || errors.Is(m.err, troupe.ErrMailboxFull)
	isCrash := l.crash.node != nil && errors.Is(m.err, troupe.ErrUnreachable)
	if !isLimit && !isCrash && !m.senderHasLeft() {
		f.add("I18: refused "+m.form.String(), "%v to %v at %v: %v", m, m.target(), m.endedAt, m.err)
	}
}

func (m *message) isCanceled() bool {
	return errors.Is(m.err, troupe.ErrCanceled) || errors.Is(m.err, troupe.ErrStopped)
}

// senderHasLeft reports whether m has ended with its short timeout, or with its sender's node.
func (m *message) senderHasLeft() bool {
	hasTimedOut := m.isHasty && errors.Is(m.err, troupe.ErrTimeout)
	hasStopped := m.isCanceled() && m.hasEndedInStop
	return hasTimedOut || hasStopped
}

// isCanceledByMove reports whether a move of the receiver can have canceled the deferred reply to m.
func (l *ledger) isCanceledByMove(m *message) bool {
	wasDeferred := m.repliedAt == 0 && m.deliveries[0].handled > 0
	return wasDeferred && m.isCanceled() && len(l.actors[m.target()].hosts) > 1
}

// checkCall checks a call that was not refused, and that has not met the crash.
func (l *ledger) checkCall(f findings, m *message, reported map[mailing]int) {
	to := m.target()
	switch {
	case m.ends == 0:
		f.add("I19: a continuation did not run", "%v to %v", m, to)
	case m.err == nil, m.senderHasLeft():
	case l.isCanceledByMove(m):
	case m.repliedAt == 0:
		f.add("I18: failed "+m.form.String(), "%v at %v: %v", m, m.endedAt, m.err)
	case errors.Is(m.err, troupe.ErrUnreachable) && reported[m.mailing(to)] > 0:
		reported[m.mailing(to)]--
	default:
		f.add("I19: lost reply", "%v, replied on %s at %v: %v at %v", m, m.replier.Name(), m.repliedAt, m.err, m.endedAt)
	}
}

// reportedLosses counts the dead letters that may stand for accepted work.
func (l *ledger) reportedLosses() map[mailing]int {
	reported := make(map[mailing]int)
	for _, letter := range l.letters {
		if l.isStatedLimit(letter) {
			reported[mailing{letter.To, letter.Method}]++
		}
	}
	for _, m := range l.messages {
		if m.form == oneWay && errors.Is(m.err, troupe.ErrMailboxFull) { // a refusal on the sender's node is a dead letter too
			reported[m.mailing(m.target())]--
		}
	}
	return reported
}

const movedEarly = "actor moves before its messages have arrived"

// isStatedLimit reports whether docs/reference/limits.md allows a dead letter, and its node has logged the warning.
func (l *ledger) isStatedLimit(letter letterRecord) bool {
	isTopic := letter.Method == "topic message"
	isCall := letter.Method == "Fetch" || letter.Method == "Order"
	switch {
	case errors.Is(letter.Reason, troupe.ErrMailboxFull):
		canFill := l.load.MailboxLimit < troupe.DefaultMailboxLimit || l.load.MailboxBytes < troupe.DefaultMailboxBytes
		return canFill && !isCall && l.hasWarned(letter.node, "mailbox full", "")
	case errors.Is(letter.Reason, troupe.ErrFenced):
		mayBeLate := len(l.actors[letter.To].hosts) > 1 || l.hasWarned("", movedEarly, "")
		return mayBeLate && l.hasWarned(letter.node, "message overtaken after its sender has moved", "")
	case !errors.Is(letter.Reason, troupe.ErrBackpressure):
		return false
	case isCall:
		return l.hasWarned(letter.node, "send queue full, reply lost", "")
	case isTopic && letter.To.Kind == "listener":
		return l.hasWarned(letter.node, "send queue full, message refused", "")
	}
	return isTopic && l.hasWarned(letter.node, "too many messages wait for a node", "")
}

// hasWarned reports whether a node, or any node if that is empty, has logged a warning with these parts.
func (l *ledger) hasWarned(node, message, attributes string) bool {
	return slices.ContainsFunc(l.warnings, func(w warning) bool {
		isFromNode := node == "" || w.node == node
		return isFromNode && strings.Contains(w.message, message) && strings.Contains(w.attributes, attributes)
	})
}

// reasons summarizes the dead letters for an actor.
func (l *ledger) reasons(to troupe.Ref) fmt.Stringer { return letterSummary{l, to} }

type letterSummary struct {
	*ledger
	to troupe.Ref
}

func (s letterSummary) String() string {
	counts := make(map[string]int)
	for _, letter := range s.letters {
		if letter.To == s.to {
			counts[fmt.Sprintf("%s on %s: %v", letter.Method, letter.node, letter.Reason)]++
		}
	}
	return fmt.Sprint(counts)
}

// checkApplied is I18 and I20 for transactions and durable messages.
func (l *ledger) checkApplied(f findings) {
	effects := make(map[*message]int)
	for to, numbers := range l.applied {
		seen, newest := make(map[int64]bool), make(map[troupe.Ref]*message)
		for _, number := range numbers {
			m := l.messages[number]
			if seen[number] {
				f.add("I18: applied twice", "%v by %v", m, to)
			}
			seen[number] = true
			effects[m]++
			if m.form != durableMessage {
				continue
			}
			if later := newest[m.from]; later != nil && later.number > m.number {
				f.add("I20: durable messages out of order", "%v applied %v after %v", to, m, later)
			}
			newest[m.from] = m
		}
	}
	for _, m := range l.messages {
		hasFailedToSend := m.form == durableMessage && m.err != nil
		isRefused := hasFailedToSend || errors.Is(m.err, troupe.ErrNotCommitted)
		mayBeUnsaved := m.form == durableMessage && m.node == l.crash.node
		count := effects[m]
		mustBeApplied := m.err == nil && !mayBeUnsaved
		needsAllEffects := count > 0 || mustBeApplied
		switch {
		case m.form != transaction && m.form != durableMessage:
		case isRefused && count > 0:
			f.add("I18: refused but applied", "%v: %v", m, m.err)
		case count != len(m.deliveries) && needsAllEffects:
			f.add("I18: lost "+m.form.String(), "%v to %v has %d effects", m, m.target(), count)
		}
	}
}

// checkOrder is I20.
func (l *ledger) checkOrder(f findings) {
	for _, i := range l.inverted {
		receiverMovedEarly := l.hasWarned("", "previous owner did not confirm delivery", "actor="+i.to.String()+" ")
		publisherMovedEarly := i.earlier.form == globalTopic && i.earlier.node != i.later.node && l.hasWarned(i.earlier.node.Name(), movedEarly, "")
		if receiverMovedEarly || publisherMovedEarly {
			continue // both waits have a stated limit
		}
		f.add("I20: overtaken "+i.earlier.form.String(), "%v handled %v at %v, after %v", i.to, i.earlier, i.at, i.later)
	}
}

// checkSavedInTime is I21. A trader may also wait for a transaction, and in a run with a crash an actor may
// wait for its lease.
func (l *ledger) checkSavedInTime(r *actorRecord) {
	if len(r.unsaved) == 0 {
		return
	}
	const slack = 100 * time.Millisecond // for the database, and for a batch of messages
	load, oldest := l.load, r.unsaved[0]
	limit := flushEvery + 2*load.Tick + load.Handler + load.Continuation + load.Deactivation + slack
	if isTrader(oldest.of) {
		limit += troupe.DefaultCallTimeout
	}
	if l.crash.node != nil {
		limit += ttl
	}
	if age := l.now() - oldest.at; age > limit {
		l.hist.violated("I21: %v has not saved a change for %v, the limit is %v", oldest.of, age, limit)
	}
}

// checkStop is I22: a stop with enough time gives up nothing.
func (l *ledger) checkStop(f findings) {
	for _, w := range l.warnings {
		isForCrashedNode := l.crash.node != nil && strings.Contains(w.message, "messages that wait for other nodes")
		givesUp := strings.Contains(w.message, "stopping") || strings.Contains(w.message, "during shutdown")
		if givesUp && !isForCrashedNode {
			f.add("I22: "+w.message, "%s: %s", w.node, w.attributes)
		}
	}
}

// countOutcomes shows that the runs reach the limits.
func (l *ledger) countOutcomes() {
	causes := []error{
		troupe.ErrBackpressure, troupe.ErrMailboxFull, troupe.ErrTimeout, troupe.ErrCanceled, troupe.ErrStopped, troupe.ErrUnreachable,
		troupe.ErrFenced, troupe.ErrNotOwner, troupe.ErrConflict, troupe.ErrOutboxFull, troupe.ErrTooLarge,
	}
	nameOf := func(err error) string {
		for _, cause := range causes {
			if errors.Is(err, cause) {
				return strings.TrimPrefix(cause.Error(), "troupe: ")
			}
		}
		return "another error"
	}
	l.hist.mu.Lock()
	defer l.hist.mu.Unlock()
	outcomes := l.hist.stats.Outcomes
	for _, m := range l.messages {
		if m.err == nil {
			outcomes[m.form.String()]++
		} else {
			outcomes[m.form.String()+": "+nameOf(m.err)]++
		}
	}
	for _, letter := range l.letters {
		outcomes["dead letter: "+nameOf(letter.Reason)]++
	}
}

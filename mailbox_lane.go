// SPDX-License-Identifier: MIT

// The system lane, and how it shares an actor's time with the mailbox.
//
// The lane has the node's own work, which is short, and turns of the game: timers, continuations and the functions
// of Do. All entries normally run in order, ahead of the mailbox. Turns can be slow, and can create each other without
// end. Once they have used up a turnSlice, the actor is lagging: further turns wait in delayedTurns, and the actor runs
// in rounds. Each round gives time to the continuations, the messages, a stop or move, and the timers.
//
//   - SL1: The node's work never waits in delayedTurns. So a failure, a fence or a save runs before the next turn of a round.
//   - SL2: Turns other than timers run in the order of the lane.
//   - SL3: A message never overtakes a function of Do that was queued before it, or an earlier reply of its sender (P1).
//   - SL4: The messages of a round may take as long as the turns before them, so neither starves the other.

package troupe

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/core/mpsc"
	"github.com/troupe-go/troupe/internal/turnstile"
)

// sysMsg is an entry of the system lane.
type sysMsg struct {
	next *sysMsg
	run  func(c *cell)
	kind entryKind
	isDo bool // the entry is a function of Do
	// callee is the senderHash of the actor that has responded, for a callResult.
	callee uint32
}

// entryKind says which later messages may overtake an entry while its actor is lagging.
type entryKind uint8

const (
	nodeWork    entryKind = iota // none; see SL1
	orderedTurn                  // none
	callResult                   // those that are certainly not from the callee
	workResult                   // all
	timerTurn                    // all, and so may the other turns
)

// senderHash stands for an actor in SL3. A collision only makes a message wait.
func senderHash(ref Ref) uint32 { return uint32(hashKey(ref)) }

// laneClosed is the value of mailbox.sys once the cell is gone.
var laneClosed sysMsg

// pushSystem is pushEntry for the node's own work.
func (b *mailbox) pushSystem(run func(c *cell)) bool { return b.pushEntry(&sysMsg{run: run}) }

// pushSystemOwned is pushOwned for the node's own work.
func (b *mailbox) pushSystemOwned(run func(c *cell)) { b.pushOwned(&sysMsg{run: run}) }

// pushEntry appends m to the system lane, and schedules the cell if it has no consumer. It
// reports false if the cell is gone; m then does not run.
func (b *mailbox) pushEntry(m *sysMsg) bool {
	if !b.pushOwned(m) {
		return false
	}
	// The entry is stored before this check, and a consumer checks the lane again after it has gone
	// idle (see goIdle). So one of the two sees the other.
	if b.tryAcquire() || b.cell().unhold() {
		b.cell().schedule()
	}
	return true
}

// pushOwned is pushEntry for the consumer. It schedules nothing, because the consumer checks
// the lane before it gives up the cell.
func (b *mailbox) pushOwned(m *sysMsg) bool {
	for {
		m.next = b.sys.Load()
		if m.next == &laneClosed {
			return false
		}
		if b.sys.CompareAndSwap(m.next, m) {
			return true
		}
	}
}

// runSystem empties the system lane, oldest entry first. It runs each entry, or adds it to delayedTurns.
func (c *cell) runSystem() {
	var slice turnSlice
	for {
		newest := c.sys.Load()
		if newest == nil || newest == &laneClosed {
			if c.state == stateActive || !c.isLagging() {
				return
			}
			c.endDelayedTurns()
			continue
		}
		if !c.sys.CompareAndSwap(newest, nil) {
			continue
		}
		var oldest *sysMsg
		for m := newest; m != nil; {
			m, m.next, oldest = m.next, oldest, m
		}
		for m := oldest; m != nil; m = m.next {
			if m.kind != nodeWork && c.postpone(m, &slice) {
				continue
			}
			if c.turn != nil {
				c.turn.isLastEntry = m.next == nil
			}
			c.runOneSystem(m)
		}
	}
}

func (c *cell) runOneSystem(m *sysMsg) {
	defer func() {
		if v := recover(); v != nil {
			c.fail(newPanicError(c, "system", v))
		}
	}()
	if x := c.ext.Load(); x != nil {
		x.systemRuns++
	}
	defer c.endTurn(c.beginTurn())
	if m.kind == nodeWork {
		m.run(c)
	} else {
		c.runGameTurn(m.run)
	}
}

// runGameTurn runs a timer, a continuation or a function of Do. Like a message, it waits while a hot fix is
// applied. Package hotfix looks for this function's name in stacks.
func (c *cell) runGameTurn(run func(c *cell)) {
	if t := c.turn; turnstile.Shut() && t != nil && !t.counted {
		t.count(nil, func() { c.runGameTurn(run) })
		return
	}
	run(c)
}

// turnSlice measures consecutive turns of the lane.
type turnSlice struct {
	began int64 // node time
	turns int
}

// A turnSlice ends with either limit. The count is for virtual time, which stands still in a loop.
const (
	sliceTime  = 10 * time.Millisecond
	sliceTurns = 1024
)

// admit counts a turn that would begin at the node time now, and reports whether it belongs to the slice. The
// first one always does.
func (s *turnSlice) admit(now int64) bool {
	if s.turns == 0 {
		s.began = now
	}
	s.turns++
	return s.turns <= sliceTurns && now-s.began < int64(sliceTime)
}

// delayedTurns holds the turns that a lagging actor has taken out of its lane. Only the consumer accesses it, and the cell
// does not go idle while it has one. The mailbox of a lagging actor begins with mailboxExt.again.
type delayedTurns struct {
	ordered []*sysMsg // all but the timers
	timers  []*sysMsg
	// The next owed messages were queued before all of ordered, except for its first due entries.
	owed, due int
	// spent is the time of the turns since messages were last served.
	spent int64
	// endsCalls makes the next round begin with runLastTurns.
	endsCalls bool
}

// hasDelayedWork reports whether the actor is lagging, and has turns or messages that only a round can run.
func (x *cellExt) hasDelayedWork() bool {
	l := x.delayed
	return l != nil && (l.endsCalls || len(l.ordered)+len(l.timers)+len(x.again) > 0)
}

// queued is depth with the messages that were set aside.
func (c *cell) queued() int { return c.depth() + len(c.extra().again) }

func (c *cell) isLagging() bool {
	x := c.ext.Load()
	return x != nil && x.delayed != nil
}

// beginRounds makes all further turns of the lane wait for a round.
func (c *cell) beginRounds() *delayedTurns {
	x := c.extra()
	if x.delayed == nil {
		x.delayed = &delayedTurns{spent: int64(sliceTime)}
	}
	return x.delayed
}

// postpone adds a turn to delayedTurns, unless it may run now. It reports whether it did.
func (c *cell) postpone(m *sysMsg, slice *turnSlice) bool {
	if !c.isLagging() {
		now := c.kind.node.now()
		if c.state != stateActive || slice.admit(now) {
			return false
		}
		c.beginRounds().spent = now - slice.began
	}
	if l := c.extra().delayed; m.kind == timerTurn {
		l.timers = append(l.timers, m)
	} else {
		l.ordered = append(l.ordered, m)
	}
	return true
}

// endDelayedTurns runs the waiting turns of a cell that is not active. They find that their instance is gone, or wait for
// the node lease.
func (c *cell) endDelayedTurns() {
	x := c.extra()
	all := append(x.delayed.ordered, x.delayed.timers...)
	*x.delayed = delayedTurns{}
	x.delayed = nil
	for _, m := range all {
		c.runOneSystem(m)
	}
	if len(x.again) > 0 {
		c.pushSystemOwned((*cell).resumeHanded)
	}
}

// leavesRestToRounds is called by resume before each message. It reports whether rounds must handle the remaining
// messages, so that a long backlog delays no timer, save or move.
func (c *cell) leavesRestToRounds(slice *turnSlice) bool {
	if c.state == stateRemote || c.kind.stepsLast { // its batches take their transactions from resume
		return false
	}
	keepsUp := slice.admit(c.kind.node.now()) && !c.isLagging()
	if keepsUp || c.state != stateActive {
		return false
	}
	c.beginRounds()
	c.pushSystemOwned(func(*cell) {}) // so that leaveTurn passes the cell to a worker
	return true
}

// runRound runs one round of a lagging actor. It reports whether the actor has to wait for an entry of the lane,
// because it pauses for a move.
func (c *cell) runRound(t *runner) (waits bool) {
	x := c.extra()
	l := x.delayed
	c.runSystem()
	if l.endsCalls {
		l.endsCalls = false
		c.runLastTurns(lastPasses)
	}
	keepsUp := c.runSlice(l, &l.ordered)
	c.turnEnd()
	handled := c.serveRound(t, l, keepsUp)
	if handled > 0 {
		c.kind.count(CountTurns, int64(handled))
		c.turnEnd()
	}
	if x.delayed == l && c.queued() == 0 {
		c.finishRequests(handled > 0)
	}
	if c.state == stateActive {
		c.touchAfterRun(handled)
	}
	c.runSystem()
	if x.delayed == l && c.pausesForMove() {
		return len(l.ordered) == 0
	}
	c.runSlice(l, &l.timers)
	if x.delayed == l && !x.hasDelayedWork() {
		x.delayed = nil
	}
	return false
}

// runSlice runs turns from one of the lists of l for a turnSlice. It reports whether that list is then empty.
func (c *cell) runSlice(l *delayedTurns, list *[]*sysMsg) bool {
	if len(*list) == 0 {
		return true
	}
	n := c.kind.node
	var slice turnSlice
	for len(*list) > 0 && slice.admit(n.now()) {
		c.runDelayedTurn(l, list)
	}
	l.spent += n.now() - slice.began
	return len(*list) == 0
}

// runDelayedTurn runs the first turn of a list of l, and then the node's work (SL1).
func (c *cell) runDelayedTurn(l *delayedTurns, list *[]*sysMsg) {
	m := (*list)[0]
	(*list)[0] = nil
	*list = (*list)[1:]
	if m.kind != timerTurn && l.due > 0 {
		l.due--
	}
	c.turn.handOn()
	c.runOneSystem(m)
	c.runSystem()
}

// serveRound handles the messages of a round (SL4), and returns their number. keepsUp reports that only timers
// are delayed. The other turns then keep their priority.
func (c *cell) serveRound(t *runner, l *delayedTurns, keepsUp bool) (handled int) {
	n := c.kind.node
	until := n.now() + l.spent
	queued := c.queued()
	c.runSystem() // l now has every turn that precedes one of those messages
	keepsUp = keepsUp && c.runSlice(l, &l.ordered)
	for c.mayServeInRound(l) && handled < queued && c.serveInRound(t, l, queued-handled) {
		handled++
		c.runSystem()
		keepsUp = keepsUp && c.runSlice(l, &l.ordered)
		if n.now() > until {
			break
		}
	}
	l.spent = 0
	return handled
}

// mayServeInRound moves the actor if that is due, and reports whether it goes on handling messages.
func (c *cell) mayServeInRound(l *delayedTurns) bool {
	x := c.extra()
	if x.delayed == l && c.isMoveDue() {
		c.finishMove()
		c.runSystem()
	}
	return x.delayed == l && !c.pausesForMove()
}

// serveInRound handles the next message, unless it must wait for a turn in l (SL3). It reports whether it did. No turn
// outside of l precedes the next queued messages.
func (c *cell) serveInRound(t *runner, l *delayedTurns, queued int) bool {
	if l.owed == 0 || len(l.ordered) == 0 {
		l.owed, l.due = queued, len(l.ordered)
	}
	earlier := l.ordered[:l.due]
	if slices.ContainsFunc(earlier, func(m *sysMsg) bool { return m.kind == orderedTurn }) || !c.popInRound(&t.env) {
		return false
	}
	if mayFollowReply(t.env.meta, earlier) {
		x := c.extra()
		x.again, t.env = slices.Insert(x.again, 0, t.env), envelope{}
		return false
	}
	l.owed--
	c.countForMove()
	tapIfWatched(c, &t.env)
	t.handOn()
	c.handleInRound(t, l)
	return true
}

// handleInRound handles the message in t.env. As in resume, the later ones are in rest meanwhile, because prepare may
// set that message aside.
func (c *cell) handleInRound(t *runner, l *delayedTurns) {
	x := c.extra()
	x.again, x.rest = nil, x.again
	if c.prepare(t) {
		c.handle(t)
	}
	if len(x.again) > 0 {
		x.rest = append(x.again, x.rest...)
	}
	x.again, x.rest = x.rest, nil
	if x.delayed != l && len(x.again) > 0 {
		c.resumeHanded()
	}
}

// popInRound is pop for a lagging actor. It reports whether there was a message.
func (c *cell) popInRound(e *envelope) bool {
	x := c.extra()
	if len(x.again) == 0 {
		return c.pop(e) == mpsc.Popped
	}
	*e = shift(&x.again)
	if len(x.again) == 0 {
		x.again = nil
		x.gathered.Store(false)
	}
	return true
}

// mayFollowReply reports whether one of turns may be for a reply from the sender of a message. m is the
// message's meta. A one-way message does not always name its sender.
func mayFollowReply(m *meta, turns []*sysMsg) bool {
	isAnonymous := m == nil || !m.namesSender()
	if !isAnonymous && m.from.IsZero() {
		return false // the sender is no actor
	}
	var sender uint32
	if !isAnonymous {
		sender = senderHash(m.from)
	}
	return slices.ContainsFunc(turns, func(turn *sysMsg) bool {
		return turn.kind == callResult && (isAnonymous || turn.callee == sender)
	})
}

// namesSender reports whether m shows who has sent its message: an actor, a caller or a client.
func (m *meta) namesSender() bool {
	return !m.from.IsZero() || m.call != nil || m.remote != nil || m.client
}

// batchClock ends a batch of slow messages before the kind's Budget is used up, so that the actor's
// changes are saved in time (P4). Reading the clock costs as much as a short turn, so the steps between two readings grow.
type batchClock struct {
	began int64 // node time
	step  int   // messages until the next reading; 0 before the first
}

const longBatch = 50 * time.Millisecond

// most returns how many messages to handle before the next call of isOver.
func (b *batchClock) most() int { return max(b.step, 1) }

// isOver reports whether the batch must end. It then begins the next one.
func (b *batchClock) isOver(now int64) bool {
	isOver := b.step > 0 && now-b.began >= int64(longBatch)
	if b.step == 0 || isOver {
		*b = batchClock{began: now, step: 1}
	} else {
		b.step = min(4*b.step, defaultBudget)
	}
	return isOver
}

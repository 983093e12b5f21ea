// SPDX-License-Identifier: MIT

// Timers of actors: After, Every and Cron.
//
// Each node has one timing wheel (internal/core/wheel), whose driver goroutine collects the timers that
// expire in a tick into a batch. A worker runs the batch, taking the turn of each actor in sequence
// (see timerwheel_batch.go). A timer therefore needs no goroutine and no runtime timer.
//
// A timer can outlive its instance: its firings are then ignored, and sweepOrphans frees it. The
// wheel uses monotonic time, so a CronTimer rechecks the wall clock.

package troupe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/cause"
	"github.com/troupe-go/troupe/internal/core/cron"
	"github.com/troupe-go/troupe/internal/core/wheel"
	"github.com/troupe-go/troupe/internal/wallclock"
)

// Timer identifies a timer that fires on an actor's turn. It belongs to the instance that
// created it and ends with that instance, so set timers again in OnActivate after a restart or
// passivation. The zero Timer refers to no timer. A Timer may be copied, and need not be kept.
type Timer struct {
	timers *nodeTimers
	place  *wheel.Timer[timerTarget]
	gen    uint32
	owner  *Actor // the actor whose pendingTimers counts this timer, or nil
}

// timerTarget is the callback of a timer. fn runs on the turn of the instance that embeds base or,
// if base is nil, on the driver's goroutine.
type timerTarget struct {
	base *Actor
	fn   func(ctx context.Context)
}

type timerFiring = wheel.Firing[timerTarget]

// TimerOption configures Every.
type TimerOption func(*timerOptions)

type timerOptions struct {
	first  time.Duration
	policy Coalesce
}

// StartAfter sets the delay before the first firing. Defaults to the period.
func StartAfter(d time.Duration) TimerOption {
	return func(o *timerOptions) { o.first = d }
}

// WithCoalesce sets the policy for missed firings. Defaults to CoalesceSkip.
func WithCoalesce(c Coalesce) TimerOption {
	return func(o *timerOptions) { o.policy = c }
}

// After calls fn once on the actor's turn, after d. Config.WheelTick describes the resolution.
// After needs no goroutine and no runtime timer.
//
// A virtual actor stays in memory until the timer fires, regardless of IdleAfter, MaxActive and
// MaxActiveBytes. But a timer ends with its instance: when the actor moves to another node, or
// its node stops or crashes. For a timer that must survive these, use a reminder (see
// docs/guides/data/reminders.md). Alternatively, save the due time in the actor's state, set the timer again in
// OnActivate, and let a Singleton with Every send a message to the actors that are due.
func (a *Actor) After(d time.Duration, fn func(ctx context.Context)) Timer {
	if s := a.cell.turnSpan(); s != nil {
		fn = a.cell.tracedTimer(s, fn)
	}
	t := a.addTimer(fn, d, 0, CoalesceSkip)
	if t.timers != nil {
		t.owner = a
	}
	return t
}

// Housekeep is After for work that does not count as use of the actor. The timer does not keep a
// virtual actor in memory, and its turn does not restart IdleAfter. Neither do calls of Do that
// follow it before the next message or ordinary timer, such as the saving of documents. fn may
// still run if the timer expires just before Stop. Stop the timer when the instance ends. Even a short
// delay has the resolution of a slow timer.
//
// Used by packages that attach state to actors, such as flow; applications do not need it.
func Housekeep(of ActorHolder, d time.Duration, fn func(ctx context.Context)) Timer {
	a := of.actorBase()
	c := a.cell
	if c == nil {
		return Timer{}
	}
	turn := func(ctx context.Context) {
		c.extra().housekeeping = true
		fn(ctx)
	}
	t := Timer{timers: c.kind.node.timers}
	t.place, t.gen = driverOf(t.timers).Add(c.hash(), timerTarget{fn: func(context.Context) {
		_ = a.Do(turn) // fails only if the actor is gone
	}}, d, 0, wheel.Skip)
	return t
}

// Every calls fn on the actor's turn every period, without drift: firing n is due at start + n
// periods. A period of zero or less is refused with ErrBadPeriod. A period below the
// resolution is raised to it; see Config.WheelTick.
//
// The timer does not keep a virtual actor in memory. If the period is longer than IdleAfter, an
// otherwise idle actor is passivated before the next firing.
func (a *Actor) Every(period time.Duration, fn func(ctx context.Context), options ...TimerOption) (Timer, error) {
	if period <= 0 {
		return Timer{}, fmt.Errorf("%w: %v", ErrBadPeriod, period)
	}
	o := timerOptions{first: period}
	for _, option := range options {
		option(&o)
	}
	t := a.addTimer(fn, o.first, period, o.policy)
	if t.timers == nil {
		return Timer{}, errNoSender
	}
	a.cell.timers |= usesEvery
	a.cell.noteTimerGap(o.first)
	a.cell.noteTimerGap(period)
	return t, nil
}

// fastTimer is the longest period, or delay of After, that gets the fine resolution of Config.WheelTick.
// It covers game loops above 10 Hz.
const fastTimer = 100 * time.Millisecond

// needsPreciseWheel reports whether a timer gets the fine resolution. A period of whole ticks, such as 50 ms, is
// even without it. Such loops then share their wake-ups, which saves a fifth of the CPU time of a few rooms.
func needsPreciseWheel(first, period time.Duration) bool {
	if period == 0 {
		return first <= fastTimer
	}
	return period <= fastTimer && period%DefaultWheelTick != 0
}

// addTimer adds a timer to the wheel. It returns the zero Timer if the actor has no node.
func (a *Actor) addTimer(fn func(ctx context.Context), first, period time.Duration, c Coalesce) Timer {
	if a.cell == nil {
		return Timer{}
	}
	a.cell.timers |= usesTimers
	if period == 0 {
		a.pendingTimers.Add(1) // before it can fire
	}
	t := Timer{timers: a.cell.kind.node.timers}
	driver, target := driverOf(t.timers), timerTarget{base: a, fn: fn}
	if needsPreciseWheel(first, period) {
		t.place, t.gen = driver.AddPrecise(a.cell.hash(), target, first, period, wheel.Policy(c))
	} else {
		t.place, t.gen = driver.Add(a.cell.hash(), target, first, period, wheel.Policy(c))
	}
	return t
}

// Stop cancels the timer and frees its resources immediately. When it is called on the actor's
// turn, no firing starts afterwards, even if the timer has already expired. It reports whether
// there was anything to cancel. Any goroutine may call it.
func (t Timer) Stop() bool {
	if t.timers == nil || !driverOf(t.timers).CancelLife(t.place, t.gen) {
		return false
	}
	if t.owner != nil {
		t.owner.pendingTimers.Add(-1)
	}
	return true
}

// nodeTimers runs the timing wheel of a node, and passes expired timers to workers in batches.
type nodeTimers struct {
	node   *Node
	driver any // see driverOf

	filling *batch // used only by the driver's goroutine
	stopped atomic.Bool

	mu    sync.Mutex
	spare []*batch // empty batches, at most maxSpareBatches

	sweep wheel.Timer[timerTarget]
	dirty atomic.Bool // sweep is armed
}

const (
	// maxSpareBatches bounds the empty batches that are kept, 64 KiB each.
	maxSpareBatches = 4
	// sweepAfter is how long timers of ended instances may stay in the wheel.
	sweepAfter = 5 * time.Second
)

// newNodeTimers takes Config.WheelTick as the user gave it, because 0 differs from DefaultWheelTick.
func newNodeTimers(n *Node, tick time.Duration) *nodeTimers {
	nt := &nodeTimers{node: n}
	nt.filling = nt.emptyBatch()
	nt.driver = wheel.NewDriver(tick, 0, nt.deliver)
	nt.sweep.Value = timerTarget{fn: func(context.Context) { nt.sweepOrphans() }}
	return nt
}

// driverOf returns the driver. Neither a field nor a method has its type, because every package that
// uses a Node would compile the wheel again. See "Compile time" in docs/contributing/tests.md.
func driverOf(nt *nodeTimers) *wheel.Driver[timerTarget] {
	return nt.driver.(*wheel.Driver[timerTarget])
}

func (nt *nodeTimers) start() { driverOf(nt).Start() }

// stop prevents all further firings, including those of expired timers that still wait for a
// worker.
func (nt *nodeTimers) stop() {
	driverOf(nt).Stop()
	nt.stopped.Store(true)
}

// after runs fn on c's system lane, delay from now.
func (n *Node) after(delay time.Duration, c *cell, fn func(c *cell)) {
	n.afterFunc(delay, c.hash(), func() { c.pushSystem(fn) })
}

// afterFunc runs fn on the driver's goroutine; it must not block.
func (n *Node) afterFunc(delay time.Duration, key uint64, fn func()) {
	driverOf(n.timers).Add(key, timerTarget{fn: func(context.Context) { fn() }}, delay, 0, wheel.Skip)
}

// deliver collects expired timers into a batch, and runs the node's own timers directly. It runs on
// the driver's goroutine. One batch per tick wakes only one worker, usually on the driver's CPU,
// whose cache already holds the timers.
func (nt *nodeTimers) deliver(fired []timerFiring) {
	for _, f := range fired {
		if f.Value.base != nil {
			nt.filling.items = append(nt.filling.items, f)
			continue
		}
		if f.Timer.Begin(f.Gen) > 0 {
			driverOf(nt).End(f, 1)
			f.Value.fn(nil)
		}
	}
	if len(fired) == 0 || len(nt.filling.items) >= batchItems {
		nt.flush()
	}
}

// flush passes the batch that is being filled to a worker.
func (nt *nodeTimers) flush() {
	b := nt.filling
	if len(b.items) == 0 {
		return
	}
	if len(b.items) == 1 { // it can delay no other timer, so it needs no lateTimer
		queueFiring(b.items[0])
		b.reset()
		return
	}
	nt.filling = nt.emptyBatch()
	b.start()
}

func (nt *nodeTimers) emptyBatch() *batch {
	nt.mu.Lock()
	defer nt.mu.Unlock()
	if n := len(nt.spare); n > 0 {
		b := nt.spare[n-1]
		nt.spare = nt.spare[:n-1]
		return b
	}
	return &batch{timers: nt}
}

// recycle keeps an empty batch for reuse.
func (nt *nodeTimers) recycle(b *batch) {
	nt.mu.Lock()
	defer nt.mu.Unlock()
	if len(nt.spare) < maxSpareBatches {
		nt.spare = append(nt.spare, b)
	}
}

// orphans schedules sweepOrphans. It is called when an instance with timers has ended.
func (nt *nodeTimers) orphans() {
	if !nt.dirty.Load() && nt.dirty.CompareAndSwap(false, true) {
		driverOf(nt).After(0, &nt.sweep, sweepAfter)
	}
}

// sweepOrphans removes the timers of ended instances from the wheel. They would not fire, but a
// timer with a long delay would keep its instance in memory.
func (nt *nodeTimers) sweepOrphans() {
	nt.dirty.Store(false)
	driverOf(nt).Sweep(func(v timerTarget) bool { return v.base != nil && v.base.ended.Load() })
}

// queueFiring runs a firing through the system lane of its actor.
func queueFiring(f timerFiring) {
	c := f.Value.base.cell
	if !c.pushEntry(entryOf(f)) {
		driverOf(c.kind.node.timers).End(f, 1)
	}
}

func entryOf(f timerFiring) *sysMsg {
	return &sysMsg{kind: timerTurn, run: func(c *cell) { c.runTimer(f) }}
}

// runTimer runs the next firing of a timer on the actor's turn. If the node lease is in doubt,
// it defers the firing. The timer's Coalesce policy applies to firings that fall due meanwhile.
func (c *cell) runTimer(f timerFiring) {
	if c.state == stateActive && (!c.kind.clustered || c.ext.Load().session.Live()) {
		c.runDue(f)
		return
	}
	if f.Timer.Begin(f.Gen) > 0 {
		c.whenLeaseLive(func(c *cell) { c.runDue(f) })
	}
}

// runDue runs the next firing of a timer, and queues the one after it. It cancels the timer if its instance is not
// active, or the node has stopped its timers.
func (c *cell) runDue(f timerFiring) {
	pending := f.Timer.Begin(f.Gen)
	if pending == 0 {
		return
	}
	timers := c.kind.node.timers
	driver := driverOf(timers)
	if !c.isInstance(f.Value.base) || timers.stopped.Load() {
		driver.CancelLife(f.Timer, f.Gen)
		return
	}
	if pending >= wheel.MaxCatchUpFirings {
		c.warnOfDroppedFirings(f.Period)
	}
	c.kind.count(CountTimers, 1)
	c.use.Mark() // for a sweep whose request is next in the system lane
	if x := c.ext.Load(); x != nil {
		x.housekeeping = false
		observeTick(x, f.Period)
	}
	c.runTimerFunc(f.Value.fn)
	if f.Last() {
		if driver.CancelLife(f.Timer, f.Gen) { // otherwise Timer.Stop has decremented the count
			f.Value.base.pendingTimers.Add(-1)
		}
	} else if driver.End(f, 1) {
		c.pushOwned(entryOf(f))
	}
}

func (c *cell) warnOfDroppedFirings(period time.Duration) {
	n := c.kind.node
	n.repeats.Warn(n.log, "troupe: timer is too far behind, dropping firings", "actor", c.ref(), "period", period,
		"remedy", "make the actor's turns shorter than the period, or compute the elapsed time instead of using CoalesceCatchUp")
}

// runTimerFunc calls fn as one turn.
func (c *cell) runTimerFunc(fn func(ctx context.Context)) {
	t := c.turn
	t.meta, t.doing = nil, doing{kind: cause.Timer, timer: fn}
	finished := false
	defer func() {
		t.doing = doing{}
		if finished {
			t.endSpan(nil)
			return
		}
		p := newPanicError(c, "timer", recover())
		c.undoChanges()
		t.endSpan(p)
		t.exited = p
		if p.recovered {
			t.exited = nil
			c.fail(p)
		}
	}()
	ctx := context.Context((*cellContext)(c))
	if n := c.kind.node; n.cfg.Tracer != nil {
		ctx = t.enter(ctx, n.sampleSpan(&SpanInfo{Kind: SpanTimer, To: c.ref()}))
	}
	c.beginChanges()
	fn(ctx)
	_ = c.keepChanges() // it logs the error, and no caller waits
	finished = true
}

// CronTimer is a timer that follows a cron specification.
type CronTimer struct {
	timer    wheel.Timer[timerTarget] // fires on the actor's turn
	far      wheel.Timer[timerTarget] // fires on the driver's goroutine, without waking the actor
	schedule CronSchedule
	fn       func(ctx context.Context)
	stopped  atomic.Bool

	// The wheel uses monotonic time, so these fields track the wall clock. At most one of the two
	// timers is armed, and only its callback accesses them. Before that, Cron does.
	due    time.Time // the next firing; zero means never
	seen   time.Time // the wall clock at the last check
	seenAt int64     // the node time of that check
}

const (
	// cronCheck is how often a waiting CronTimer reads the wall clock, to detect an adjustment.
	cronCheck = 20 * time.Second
	// cronNear is how long before the due time a CronTimer switches from far to timer.
	cronNear = 2 * cronCheck
)

// Cron calls fn on the actor's turn at the times of a cron specification; see ParseCron. loc
// may be nil for UTC. If times are missed while the process is paused, or while the node waits
// for its lease, fn runs once afterwards. A new instance does not catch up on missed times. For
// a job that must not be missed, such as a daily reset, save the time of the last run and
// compare it with CronSchedule.Next; see the example. An idle virtual actor is passivated even
// if it has a cron timer; see Every.
//
// Cron follows the wall clock, including adjustments. No time fires twice if the clock is set
// back by up to 30 s. After a larger correction, times that fired too early fire again. A
// specification that never fires, such as June 31, is logged.
func (a *Actor) Cron(spec string, loc *time.Location, fn func(ctx context.Context)) (*CronTimer, error) {
	if loc == nil {
		loc = time.UTC
	}
	schedule, err := ParseCron(spec, loc)
	if err != nil {
		return nil, err
	}
	if a.cell == nil {
		return nil, errNoSender
	}
	a.cell.timers |= usesTimers
	t := &CronTimer{schedule: schedule, fn: fn}
	t.timer.Value = timerTarget{base: a, fn: t.fire}
	t.far.Value = timerTarget{fn: t.checkFar}
	t.arm()
	if schedule.schedule.Every() == 0 && t.due.IsZero() {
		a.Logger().Warn("troupe: cron specification never fires", "spec", spec)
	}
	return t, nil
}

func (t *CronTimer) node() *Node { return t.timer.Value.base.cell.kind.node }

// arm sets the timer for the next time of the schedule, if there is one.
func (t *CronTimer) arm() {
	c := t.timer.Value.base.cell
	if every := t.schedule.schedule.Every(); every > 0 {
		c.noteTimerGap(every)
		t.after(&t.timer, every)
		return
	}
	now := t.node().wall()
	from := now
	if t.due.After(now) && !wallclock.Wrong(t.due, now) {
		from = t.due // the clock was set back; do not fire the same time twice
	}
	t.due, _ = t.schedule.Next(from)
	c.noteTimerGap(t.due.Sub(now))
	t.wait(now)
}

// wait arms far if the due time is more than cronNear away, and otherwise timer.
func (t *CronTimer) wait(now time.Time) {
	t.seen, t.seenAt = now, t.node().now()
	switch left := t.due.Sub(now); {
	case t.due.IsZero():
	case left > cronNear:
		t.after(&t.far, min(cronCheck, left-cronNear))
	default:
		t.after(&t.timer, left)
	}
}

func (t *CronTimer) after(timer *wheel.Timer[timerTarget], d time.Duration) {
	if !t.stopped.Load() {
		driverOf(t.node().timers).After(t.timer.Value.base.cell.hash(), timer, d)
	}
}

// checkFar is the callback of far. It runs on the driver's goroutine.
func (t *CronTimer) checkFar(context.Context) {
	if t.timer.Value.base.ended.Load() {
		return
	}
	t.recheck(t.node().wall())
}

// recheck arms the next timer. If the clock was wrong at the last check, it first computes the due
// time again.
func (t *CronTimer) recheck(now time.Time) {
	if wallclock.Wrong(t.seen, now) {
		last := now.Add(-time.Duration(t.node().now() - t.seenAt)) // the last check, by the corrected clock
		t.due, _ = t.schedule.Next(last)
	}
	t.wait(now)
}

func (t *CronTimer) fire(ctx context.Context) {
	if t.stopped.Load() {
		return
	}
	if t.schedule.schedule.Every() == 0 {
		if now := t.node().wall(); now.Before(t.due) {
			t.recheck(now)
			return
		}
	}
	defer t.arm()
	attribute(t.timer.Value.base.cell, doing{kind: cause.Timer, timer: t.fn})
	t.fn(ctx)
}

// Stop ends the timer. Any goroutine may call it.
func (t *CronTimer) Stop() bool {
	t.stopped.Store(true)
	if t.timer.Value.base == nil {
		return false
	}
	driver := driverOf(t.node().timers)
	far, near := driver.Cancel(&t.far), driver.Cancel(&t.timer)
	return far || near
}

// ErrBadPeriod reports a periodic timer whose period is zero or negative. A positive period
// below the resolution of timers is raised to it instead; see Config.WheelTick.
var ErrBadPeriod = errors.New("troupe: timer period must be positive")

// Coalesce is the policy of a periodic timer for missed firings, which occur when the actor is
// still busy with the previous firing or the process was paused. The schedule never shifts:
// firing n is due at start + n*period.
type Coalesce uint8

const (
	// CoalesceSkip drops a firing that falls due while the previous one is
	// waiting in the mailbox or running. After a pause the actor sees one
	// firing. This is the default, and what time.Ticker does.
	CoalesceSkip Coalesce = iota

	// CoalesceOnce keeps one of the firings that fell due while the previous
	// one was waiting or running, and runs it right after that one.
	CoalesceOnce

	// CoalesceCatchUp runs every firing, late if necessary, so that n periods give n firings.
	// Use it for simulations with a fixed time step. At most 1,000 firings are queued; further
	// ones are dropped with a warning. The actor handles messages between late firings.
	CoalesceCatchUp
)

// This does not compile unless Coalesce and wheel.Policy have the same values.
var _ = [1]struct{}{}[CoalesceCatchUp-Coalesce(wheel.CatchUp)]

// CronSchedule is a calendar schedule, created by ParseCron. It is a comparable value that does
// not refer to the specification's text, and is safe for concurrent use. The zero value never
// fires.
//
// These rules apply to daylight saving time and other changes of a zone's offset:
//
//   - CR1: A time that does not exist, because clocks went forward, fires at the first instant
//     after the gap. Several such times fire once.
//   - CR2: A time that exists twice, because clocks went back, fires only the first time.
//   - CR3: A schedule whose hour field matches all 24 hours follows elapsed time instead. For
//     example, a schedule for every five minutes keeps firing through a repeated hour, and has no
//     extra firing after a gap.
//
// An @every schedule is a plain interval, independent of time zones.
type CronSchedule struct{ schedule cron.Schedule }

// Next returns the first time after the given one at which the schedule fires,
// in the schedule's zone. It reports false when the schedule never fires again
// (29 February exists, 30 February does not), and for times after the year
// 9999 or before -9999. Cost: under a microsecond for usual schedules, no allocation; the
// search is bounded, so that a date that never comes costs a few microseconds.
func (s CronSchedule) Next(after time.Time) (time.Time, bool) { return s.schedule.Next(after) }

// ErrBadCron is wrapped by every error of ParseCron; see CronError.
var ErrBadCron = errors.New("troupe: bad cron specification")

// CronError reports what is wrong with a cron specification, and where. It wraps ErrBadCron.
type CronError struct {
	Spec   string // as given to ParseCron, cut to 1,024 bytes
	Field  string // "minute", "time zone", ...; empty if the error is not in one field
	Column int    // byte position in Spec, starting at 1
	Reason string
}

func (e *CronError) Error() string {
	field := e.Field
	if field != "" {
		field += ": "
	}
	return fmt.Sprintf("%v %q: column %d: %s%s", ErrBadCron, e.Spec, e.Column, field, e.Reason)
}

func (e *CronError) Unwrap() error { return ErrBadCron }

// ParseCron reads a cron specification in the time zone loc; nil means UTC.
//
//	"30 4 * * MON-FRI"           minute hour day-of-month month day-of-week
//	"*/10 30 4 * * *"            the same with seconds first
//	"CRON_TZ=Asia/Tokyo 0 5 * * *", "TZ=..."   a zone that overrides loc
//	"@hourly" "@daily" "@midnight" "@weekly" "@monthly" "@yearly" "@annually" "@minutely"
//	"@every 1h30m"               an interval of at least a second
//
// A field is a list of parts separated by commas. A part is * (all), n, n-m,
// or one of these followed by /step; n/step means from n to the end. Months
// and days of the week have English names of three letters in any case; Sunday
// is 0 or 7, also at the end of a range, as in FRI-SUN; ? means * in the two day fields.
//
// If neither day field begins with * or ?, a day has to match only one of them, as in cron.
// "0 0 13 * FRI" fires on every 13th and every Friday, but "0 0 */2 * MON" only on Mondays with
// an odd date.
//
// Every error is a *CronError that wraps ErrBadCron. A zone given by name is
// looked up in the system's database, which can mean reading a file.
func ParseCron(spec string, loc *time.Location) (CronSchedule, error) {
	schedule, err := cron.Parse(spec, loc)
	if bad, ok := errors.AsType[*cron.Error](err); ok {
		return CronSchedule{}, &CronError{Spec: bad.Spec, Field: bad.Field, Column: bad.Column, Reason: bad.Reason}
	}
	return CronSchedule{schedule}, err
}

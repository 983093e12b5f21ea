// SPDX-License-Identifier: MIT

package sessionmodel

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// A place is the kind of turn in which a bet is won.
type place string

const (
	inHandler              place = "a handler"
	inAtomicHandler        place = "an atomic handler"
	inTimer                place = "a timer"
	afterAsk               place = "the continuation of a call"
	afterGo                place = "the continuation of Go"
	inStep                 place = "a step"
	inOwnStep              place = "a handler's own step"
	inDurableHandler       place = "a durable handler"
	inSavingDurableHandler place = "a durable handler with Save"
	inReminder             place = "a reminder"
)

var places = []place{
	inHandler, inAtomicHandler, inTimer, afterAsk, afterGo, inStep, inOwnStep, inDurableHandler, inSavingDurableHandler, inReminder,
}

func (p place) isStep() bool { return p == inStep || p == inOwnStep }

// commits reports whether the turn is saved before its caller gets the reply.
func (p place) commits() bool { return p == inAtomicHandler || p.isStep() }

func (p place) isDurable() bool {
	return p == inDurableHandler || p == inSavingDurableHandler || p == inReminder
}

// A slip is what a turn does after its change.
type slip string

const (
	noSlip          slip = "does not slip"
	returnsError    slip = "returns an error"
	panics          slip = "panics"
	growsTooLarge   slip = "makes its document too large"
	changesUnloaded slip = "changes an unloaded document"
	changesCopy     slip = "changes a copy of its document"
	pushesOffline   slip = "returns the result of a push"
	sharesMap       slip = "sends a map of its document"
)

var slips = []slip{noSlip, returnsError, panics, growsTooLarge, changesUnloaded, changesCopy, pushesOffline, sharesMap}

func (s slip) undoesAnyTurn() bool {
	return s == panics || s == growsTooLarge || s == changesUnloaded || s == changesCopy
}

func (s slip) fails() bool { return s == returnsError || s.undoesAnyTurn() }

// A scenario is a slip at a place.
type scenario struct {
	place place
	slip  slip
}

func (s scenario) String() string { return fmt.Sprint(s.place, " ", s.slip) }

// isUndone reports whether the bet must leave no change (SP1). A durable message succeeds in a later attempt.
func (s scenario) isUndone() bool {
	if s.place.commits() {
		return s.slip.fails()
	}
	return !s.place.isDurable() && s.slip.undoesAnyTurn()
}

// A bet moves the stake from its loser to its winner.
type bet struct {
	scenario
	number        int
	winner, loser troupe.Ref
	// delay is that of a timer or a reminder.
	delay time.Duration
	// failedAttempts is the number of attempts of a durable message that slip, if the slip fails them.
	failedAttempts int

	// The book guards the other fields.

	// decided is the turn with whose save the bet counts: the winner's turn, or the one that sends it as a durable message.
	decided    *turn
	runs       int // of the winner's turn
	hasSlipped bool
	result     error // of the caller
	// isSaved means that the deciding turn is known to have reached the database.
	isSaved bool
}

func (b *bet) String() string {
	return fmt.Sprintf("bet %d of %v against %v, in which %v", b.number, b.winner, b.loser, b.scenario)
}

type turn struct {
	node *troupe.Node // a restart makes a new one
	time time.Time
}

// A book records the bets, and knows which of them must be in the database. Any goroutine may use it.
type book struct {
	mu         sync.Mutex
	scripts    []script
	bets       []*bet
	crashes    map[*troupe.Node]time.Time
	violations []error
}

func (k *book) locked(f func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	f()
}

func (k *book) addScript(s script) (args scriptArgs) {
	k.locked(func() { args.Script, k.scripts = len(k.scripts), append(k.scripts, s) })
	return args
}

func (k *book) script(number int) (s script) {
	k.locked(func() { s = k.scripts[number] })
	return s
}

func (k *book) addBet(b *bet) {
	k.locked(func() { b.number, k.bets = len(k.bets)+1, append(k.bets, b) })
}

func (k *book) noteOrder(b *bet, node *troupe.Node) {
	k.locked(func() { b.decided = &turn{node, time.Now()} })
}

// noteRun returns how often the winner's turn has begun.
func (k *book) noteRun(b *bet, node *troupe.Node) (runs int) {
	k.locked(func() {
		b.runs++
		runs = b.runs
		if b.place.isDurable() {
			b.isSaved = true // a durable message leaves only after its save
		} else {
			b.decided = &turn{node, time.Now()}
		}
	})
	return runs
}

func (k *book) noteSlip(b *bet) { k.locked(func() { b.hasSlipped = true }) }

func (k *book) noteResult(b *bet, err error) {
	k.locked(func() { b.result, b.isSaved = err, b.isSaved || err == nil && b.place.commits() })
	if err == nil && b.isUndone() && (b.place == inHandler || b.place.commits()) {
		k.noteViolation("SP1: %v: its caller got no error", b)
	}
}

func (k *book) noteCrash(node *troupe.Node) { k.locked(func() { k.crashes[node] = time.Now() }) }

func (k *book) noteViolation(format string, args ...any) {
	k.locked(func() { k.violations = append(k.violations, fmt.Errorf(format, args...)) })
}

// allowedWins returns the amounts that the winner may have from a bet.
func (k *book) allowedWins(b *bet) []int64 {
	switch {
	case b.decided == nil, b.isUndone(), errors.Is(b.result, troupe.ErrNotCommitted):
		return []int64{0}
	case b.isSaved:
		return []int64{stake}
	case b.place.commits(), k.isExposed(b.decided):
		return []int64{0, stake}
	}
	return []int64{stake}
}

// isExposed reports whether a crash may have come before the save of a turn.
func (k *book) isExposed(t *turn) bool {
	const writeTime = 100 * time.Millisecond
	crash, hasCrashed := k.crashes[t.node]
	return hasCrashed && crash.Sub(t.time) <= flushEvery+writeTime
}

// check compares the stored purses with the bets, and returns all violations. A bet that it finds must stay.
func (k *book) check(purses map[troupe.Ref]purse) (violations []error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var total int64
	for ref, p := range purses {
		total += p.Gold
		if sum := sumOf(p.Bets); p.Gold != sum || p.Note != "" {
			violations = append(violations, fmt.Errorf("SP1, SP5: %v has %d gold, bets of %d, and a note of %d bytes", ref, p.Gold, sum, len(p.Note)))
		}
	}
	if total != 0 {
		violations = append(violations, fmt.Errorf("SP3: the gold adds up to %d instead of 0", total))
	}
	for _, b := range k.bets {
		won, paid, allowed := purses[b.winner].Bets[b.number], -purses[b.loser].Bets[b.number], k.allowedWins(b)
		if won != paid || !slices.Contains(allowed, won) {
			violations = append(violations, fmt.Errorf("SP1, SP2: %v: won %d and paid %d instead of %v (runs: %d, caller's error: %s)",
				b, won, paid, allowed, b.runs, fmt.Sprint(b.result)))
		} else if won != 0 {
			b.isSaved = true
		}
	}
	return append(violations, k.violations...)
}

// hasTested reports whether a bet has reached the slip of a scenario, and was saved unless the slip undoes it.
func (k *book) hasTested(s scenario) (found bool) {
	k.locked(func() {
		found = slices.ContainsFunc(k.bets, func(b *bet) bool { return b.scenario == s && b.hasSlipped && (b.isSaved || s.isUndone()) })
	})
	return found
}

func sumOf(bets map[int]int64) (sum int64) {
	for _, gold := range bets {
		sum += gold
	}
	return sum
}

// SPDX-License-Identifier: MIT

package hotfix

import (
	"runtime"
	"runtime/pprof"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/turnstile"
)

// impatient is how long hold polls without sleeping: a timer would come late on a busy machine.
const impatient = 2 * time.Millisecond

// hold lets no turn begin until open is called, except those that a turn waits for. It returns
// as soon as no handler runs, or after the time given, with how many still do. open returns how long
// messages had to wait.
//
// Turns are counted only around a change of code, so that they cost nothing otherwise. Those that
// began earlier are found in goroutine profiles, whose cost grows with the number of goroutines.
// They get the same time to end, before any message waits.
func hold(within time.Duration) (busy int, open func() time.Duration) {
	turnstile.Count()
	before := findTurns()
	look := func() bool {
		if before.uncounted > 0 {
			now := findTurns() // a turn that is about to be counted can only make it too high
			before.uncounted, before.took = min(before.uncounted, now.uncounted), min(before.took, now.took)
		}
		return before.uncounted == 0
	}
	poll(within, look)
	look() // on a busy machine, a single profile may have used up the time

	begun := time.Now()
	let := turnstile.Close()
	poll(within, func() bool {
		counted := turnstile.Running()
		busy = before.uncounted + counted
		if counted > 0 && before.took < within/2 && time.Since(begun) > before.took {
			busy = findTurns().all // some may be waiting for this very change
			return busy == 0
		}
		return counted == 0
	})
	return busy, func() time.Duration {
		let()
		return time.Since(begun)
	}
}

// poll calls done until it returns true or the time is over.
func poll(within time.Duration, done func() bool) {
	for begun := time.Now(); !done(); {
		switch waited := time.Since(begun); {
		case waited >= within:
			return
		case waited < impatient:
			runtime.Gosched()
		default:
			time.Sleep(min(impatient/4, within-waited))
		}
	}
}

// turns is how many goroutines run a handler, according to a profile.
type turns struct {
	all       int
	uncounted int // of these, unknown to the turnstile
	took      time.Duration
}

// findTurns reads a goroutine profile. Unlike runtime.GoroutineProfile, which ends at 32 frames,
// the text form has 128. A stack that is deeper still counts as a turn.
func findTurns() (found turns) {
	begun := time.Now()
	var text strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&text, 1) // a Builder does not fail
	for line := range strings.Lines(text.String()) {
		head, addresses, ok := strings.Cut(line, " @ ") // "3 @ 0x4a1f 0x52c0"
		goroutines, err := strconv.Atoi(head)
		if !ok || err != nil {
			continue
		}
		var stack []uintptr
		for word := range strings.FieldsSeq(addresses) {
			if pc, err := strconv.ParseUint(word, 0, 64); err == nil {
				stack = append(stack, uintptr(pc))
			}
		}
		if inTurn, counted := classify(stack); inTurn {
			found.all += goroutines
			if !counted {
				found.uncounted += goroutines
			}
		}
	}
	found.took = time.Since(begun)
	return found
}

// classify says what a stack does, by the names that package troupe has for it.
func classify(stack []uintptr) (inTurn, counted bool) {
	if len(stack) == 0 {
		return false, false
	}
	entries, counts := 0, 0
	for frames := runtime.CallersFrames(stack); ; {
		f, more := frames.Next()
		is := func(name string) bool { return strings.HasSuffix(f.Function, name) }
		switch {
		case is("/turnstile.Wait"), is("/hotfix.findTurns"), is("/hotfix.(*process).use"), is("/rollout.(*herald).Follow"):
			return false, false // it waits for this very change, perhaps on another node of the process
		case is("/troupe.(*cell).serve"), is("/troupe.(*cell).invoke"), is("/troupe.(*cell).runGameTurn"):
			entries++
		case is("/troupe.(*runner).count"):
			counts++
		}
		if more {
			continue
		}
		if !is("runtime.goexit") { // truncated
			return true, false
		}
		return entries > 0, entries <= 2*counts // a counted turn has an entry on each side of count
	}
}

// SPDX-License-Identifier: MIT

package hotfix

import (
	"runtime"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/turnstile"
)

// hold lets no message begin until open is called, except those that a turn waits for. It returns
// as soon as no handler runs, or after the time given, with how many still do. open returns how long
// messages had to wait.
func hold(within time.Duration) (busy int, open func() time.Duration) {
	l := looker{known: make(map[uintptr]whereabouts)}
	l.handling() // most of what it has to learn and to allocate, before anybody waits
	begun := time.Now()
	end := begun.Add(within)
	let := turnstile.Close()
	open = func() time.Duration {
		let()
		return time.Since(begun)
	}
	const impatient = 2 * time.Millisecond
	for {
		if busy = l.handling(); busy == 0 || !time.Now().Before(end) {
			return busy, open
		}
		if time.Until(end) > within-impatient {
			runtime.Gosched() // a timer would come late on a busy machine
		} else {
			time.Sleep(min(impatient, time.Until(end)))
		}
	}
}

// whereabouts is what an address on a stack says.
type whereabouts uint8

const (
	elsewhere whereabouts = iota
	inTurn
	waiting // at the turnstile, or for this very change, which outweighs the turn
)

// looker finds out what goroutines do.
type looker struct {
	records []runtime.StackRecord
	known   map[uintptr]whereabouts
}

// handling counts the goroutines that run a handler.
func (l *looker) handling() (count int) {
	n, ok := runtime.GoroutineProfile(l.records)
	for !ok {
		l.records = make([]runtime.StackRecord, n+n/8+64)
		n, ok = runtime.GoroutineProfile(l.records)
	}
	for i := range l.records[:n] {
		at := elsewhere
		for _, pc := range l.records[i].Stack() {
			w, seen := l.known[pc]
			if !seen {
				w = look(pc)
				l.known[pc] = w
			}
			at = max(at, w)
		}
		if at == inTurn {
			count++
		}
	}
	return count
}

// look says what an address belongs to, by the names that package troupe has for it.
func look(pc uintptr) (w whereabouts) {
	for frames := runtime.CallersFrames([]uintptr{pc}); ; {
		f, more := frames.Next()
		switch {
		case strings.HasSuffix(f.Function, "/turnstile.Wait"), strings.HasSuffix(f.Function, "/hotfix.(*process).use"),
			strings.HasSuffix(f.Function, "/rollout.(*herald).Follow"): // of another node of the process
			w = waiting
		case strings.HasSuffix(f.Function, "/troupe.(*cell).serve"), strings.HasSuffix(f.Function, "/troupe.(*cell).invoke"):
			w = max(w, inTurn)
		}
		if !more {
			return w
		}
	}
}

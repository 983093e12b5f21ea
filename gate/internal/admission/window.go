// SPDX-License-Identifier: MIT

package admission

import "time"

// A loginWindow limits the running logins, so that they build no backlog at the database or at an actor.
//
// Logins that wait for a slow service need a large window, and logins that wait for each other do not.
// The window tells them apart in rounds of one completed login per place: it doubles while the logins
// take as long as with the smallest window, and halves when they take longer.
//
// It is not safe for concurrent use.
type loginWindow struct {
	size    int
	running int
	usual   time.Duration // mean duration of a login with the smallest window; 0 before the first round

	changed  time.Time // when running last changed
	progress time.Time // when a login last ended, or the queue formed

	// Of the current round.
	spent     time.Duration // by all running logins together
	completed int
	limited   bool // a login has waited for a place
}

const (
	minWindow = 64
	// If no login has ended for stalledAfter, the window grows by windowStep with each release.
	// Logins that hang therefore do not block the others.
	stalledAfter = 250 * time.Millisecond
	windowStep   = 4
)

func (w *loginWindow) enter(now time.Time) {
	w.advance(now)
	w.running++
}

func (w *loginWindow) leave(now time.Time) {
	w.advance(now)
	w.running--
	w.completed++
	w.progress = now
	switch {
	case w.running >= w.size: // the backlog of a larger window must not count as usual
		w.beginRound()
	case w.completed >= w.size:
		w.endRound()
	}
}

func (w *loginWindow) advance(now time.Time) {
	if w.running > 0 {
		w.spent += time.Duration(w.running) * now.Sub(w.changed)
	}
	w.changed = now
}

func (w *loginWindow) endRound() {
	mean := w.spent / time.Duration(w.completed)
	if w.size == minWindow || w.usual == 0 {
		w.usual = mean
	}
	switch backlog := mean > w.usual*3/2+2*releaseEvery; {
	case backlog:
		w.size = max(w.size/2, minWindow)
	case w.limited:
		w.size *= 2
	}
	w.beginRound()
}

func (w *loginWindow) beginRound() { w.spent, w.completed, w.limited = 0, 0, false }

// beginQueue drops the places that an earlier queue has needed. It keeps enough for a steady stream of slow logins.
func (w *loginWindow) beginQueue(now time.Time) {
	w.size = max(min(w.size, 2*w.running), minWindow)
	w.progress = now
}

func (w *loginWindow) shrink() { w.size, w.limited = minWindow, false }

// free returns the number of places for waiting logins.
func (w *loginWindow) free(now time.Time) int {
	if w.running >= w.size && now.Sub(w.progress) >= stalledAfter {
		w.size = w.running + windowStep
	}
	return max(w.size-w.running, 0)
}

// noteLimit records that only the window has kept a login waiting.
func (w *loginWindow) noteLimit() { w.limited = true }

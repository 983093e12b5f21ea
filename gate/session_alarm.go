// SPDX-License-Identifier: MIT

// The scheduled work of a session, which its upkeep does.

package gate

import (
	"math/rand/v2"
	"time"
)

// An alarm is a time since the start of the gate, or 0 if it is not set. The session's lock guards it.
type alarm time.Duration

// set makes the alarm expire after d, unless it expires earlier.
func (a *alarm) set(g *Gate, d time.Duration) {
	at := alarm(max(1, time.Since(g.begun)+d))
	if *a == 0 || at < *a {
		*a = at
	}
}

// take reports whether the alarm has expired, once.
func (a *alarm) take(g *Gate, now time.Time) bool {
	if *a == 0 || now.Sub(g.begun) < time.Duration(*a) {
		return false
	}
	return a.cancel()
}

// cancel reports whether the alarm was set.
func (a *alarm) cancel() bool {
	wasSet := *a != 0
	*a = 0
	return wasSet
}

// takeAliveLocked reports whether an Alive event is due. Neither an early event nor a lost connection shifts the
// periodic events, because one fault would align those of many sessions.
func (s *session) takeAliveLocked(now time.Time) bool {
	period := s.g.cfg.Timeouts.Announce
	periodic := now.After(s.announce)
	if periodic {
		s.announce = now.Add(period)
	}
	early := s.earlyAlive.take(s.g, now)
	connected := s.state == sessionOpen && s.isConnectedLocked()
	isDue := periodic || early
	return connected && period > 0 && isDue
}

// spreadAlive gives the Alive events of a new session a random phase. It is for sessions that come together, after
// the stop or the crash of a gate.
func (s *session) spreadAlive() {
	if period := s.g.cfg.Timeouts.Announce; period > 0 {
		s.announce = time.Now().Add(rand.N(period))
	}
}

// SPDX-License-Identifier: MIT

// The party that each player must be in.

package roommodel

import (
	"fmt"
	"time"
)

const (
	noParty = ""
	// anyParty follows a call with an unknown outcome.
	anyParty = "?"
)

// noteParty records the result of a call that has begun at began, and that puts a player into a party.
func (l *ledger) noteParty(id int64, code string, err error, began time.Time) {
	l.with(func() {
		p := l.player(id)
		switch {
		case codeOf(err) != 0:
		case err != nil:
			p.party = anyParty
		default:
			p.party, p.joined = code, began
		}
	})
}

// beginRemoval records that a leader removes the member with that name. If the leader's list may be that
// of another party, the removal can hit any player.
func (l *ledger) beginRemoval(name string, listIsCurrent bool) (done func(err error)) {
	var targets []*playerHistory
	l.with(func() {
		for id, p := range l.players {
			if NameOf(id) == name || !listIsCurrent {
				targets = append(targets, p)
				p.removed = forever
			}
		}
	})
	return func(err error) {
		l.with(func() {
			for _, p := range targets {
				p.removed = time.Now()
				if err != nil && codeOf(err) == 0 {
					p.removed = p.removed.Add(callsEndWithin)
				}
			}
		})
	}
}

// partyOf returns the party that a player must be in.
func (l *ledger) partyOf(id int64) (code string) {
	l.with(func() {
		p := l.player(id)
		removed := !p.removed.Before(p.joined)
		mayHaveExpired := p.online.longestGap(p.joined) > partyGrace/2
		code = p.party
		if code != noParty && (removed || mayHaveExpired) {
			code = anyParty
		}
	})
	return code
}

// checkParty compares the screen of a connected player with its party, and with the other members.
func (m *model) checkParty(id int64, s screen) error {
	want := m.ledger.partyOf(id)
	if want != anyParty && s.party != want {
		return fmt.Errorf("RM8: player %d sees the party %q, want %q", id, s.party, want)
	}
	for _, other := range m.people {
		_, listed := s.members[NameOf(other.id)]
		belongs := other.id == id || m.ledger.partyOf(other.id) == s.party
		if s.party != noParty && belongs && !listed {
			return fmt.Errorf("RM8: player %d does not see player %d in the party %s", id, other.id, s.party)
		}
	}
	return nil
}

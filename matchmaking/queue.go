// SPDX-License-Identifier: MIT

// The State is the only durable record of a search. A queue is a virtual actor without a document:
// waiting players repeat their tickets every second, and the queue drops the tickets that are not
// repeated. A queue that has moved or crashed therefore fills again by itself.

package matchmaking

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/userjson"
)

// maxProposed bounds the players of a queue whose matches are being formed. In a rush, more offers
// would only make each other time out.
const maxProposed = 2000

// longWait is the time after which a party without a match is logged, at most once in that time for each queue.
const longWait = 10 * time.Minute

// Waiting returns the number of players who wait in a queue. It omits players who are absent, who are
// offered a match, or who pause after failed offers. For 1 s after a move of the queue, the number can be too low.
func Waiting(ctx context.Context, from troupe.Caller, queue string) (players int, err error) {
	if err := checkQueueName(queue); err != nil {
		return 0, err
	}
	err = troupe.CallFrom(ctx, from, troupe.Name(queueKind, queue), "Count", &players)
	return players, err
}

func checkQueueName(queue string) error {
	valid := queue != "" && len(queue) <= maxQueueBytes && utf8.ValidString(queue)
	if !valid {
		return fmt.Errorf("%w: the queue name %.40q must have 1 to %d bytes of UTF-8", troupe.ErrBadArguments, queue, maxQueueBytes)
	}
	return nil
}

// queue is the actor that runs the rule for one queue name. Its state is only in memory.
type queue struct {
	troupe.Actor
	service  *service
	entries  map[troupe.Ref]*entry
	warm     time.Time // no round runs before this time
	ticking  bool
	proposed int       // the entries that are proposed
	reported time.Time // when a long wait was last logged
	aborts   abortHistory
}

// entry is a ticket in a queue.
type entry struct {
	ticket
	value    any       // the decoded ticket; see gameConfig.newTicket
	partyKey string    // equal for the members of a party; empty for a single player
	seen     time.Time // the last heartbeat
	proposed time.Time // zero while the ticket is available
	complete time.Time // when the party last had all its members, or else the arrival
}

// OnActivate begins the warm-up.
func (q *queue) OnActivate(context.Context) (err error) {
	q.entries, q.warm = map[troupe.Ref]*entry{}, time.Now().Add(warmUp)
	q.service, err = serviceOf(q)
	if err != nil {
		return err
	}
	q.aborts = newAbortHistory(q.service.expiry)
	return nil
}

// Add adds or renews the ticket of a player.
func (q *queue) Add(_ context.Context, t ticket) error {
	now := time.Now()
	if e := q.entries[t.Player]; e != nil && e.ID == t.ID {
		if now.Sub(e.seen) > silenceLimit {
			e.complete = now // the node was paused, so the party's other members have had no time to return
		}
		e.seen = now
		return nil
	}
	e := &entry{ticket: t, partyKey: strings.Join(t.Party, "\x00"), seen: now, complete: now}
	e.value = decodeTicket(&q.Actor, t.Player, t.Data, q.service.game.newTicket())
	q.drop(t.Player)
	q.entries[t.Player] = e
	if !q.ticking {
		q.ticking = true
		q.After(max(roundEvery, q.warm.Sub(now)), q.round)
	}
	return nil
}

// decodeTicket returns into with the fields that fit. Others exist only if a release has changed the ticket's type.
func decodeTicket(a *troupe.Actor, player troupe.Ref, data string, into any) any {
	if err := userjson.Unmarshal([]byte(data), into); err != nil {
		a.Logger().Warn("matchmaking: ticket decoded in part", "player", player, "error", err)
	}
	return into
}

// Remove removes a ticket, unless the player already has a newer one.
func (q *queue) Remove(_ context.Context, player troupe.Ref, id string) error {
	if e := q.entries[player]; e != nil && e.ID == id {
		q.drop(player)
	}
	return nil
}

func (q *queue) isProposed(player troupe.Ref) bool {
	e := q.entries[player]
	return e != nil && !e.proposed.IsZero()
}

func (q *queue) drop(player troupe.Ref) {
	if q.isProposed(player) {
		q.proposed--
	}
	delete(q.entries, player)
}

// Count returns the number of players who wait.
func (q *queue) Count(context.Context) (int, error) { return len(q.entries) - q.proposed, nil }

// round runs the rule and proposes its groups.
func (q *queue) round(context.Context) {
	now := time.Now()
	q.dropStale(now)
	q.aborts.forgetOld(now)
	q.service.stats.setWaiting(q.Key(), len(q.entries)-q.proposed)
	q.ticking = len(q.entries) > 0
	if !q.ticking {
		return
	}
	q.After(roundEvery, q.round)

	available := q.available(now)
	chosen := q.runRule(available, nil, now)
	if len(chosen.blocked) == 0 {
		q.proposeAll(chosen, now)
	} else {
		q.regroup(chosen.blocked, available, now) // the other groups would take all substitutes
	}
	q.reportLongWait(available, now)
}

// choice is the result of one run of the rule.
type choice struct {
	groups  [][]chosenParty // without the blocked ones
	blocked []*abortedGroup
	byFirst map[troupe.Ref]party // the input of the rule, by the first player
}

// chosenParty is a party as the rule has returned it. The rule may have changed it by mistake.
type chosenParty struct {
	players []troupe.Ref
	team    int
}

// cannotSave reports whether a player could not accept an offer, and would only delay the others of its match.
func (q *queue) cannotSave(e *entry) bool { return q.service.documents.OnFailedShard(e.Player) }

// runRule runs the rule for the parties that are not proposed, do not pause, can save, and whose first player is not omitted.
func (q *queue) runRule(available []party, omitted map[troupe.Ref]bool, now time.Time) choice {
	waiting := make([]party, 0, len(available))
	c := choice{byFirst: make(map[troupe.Ref]party, len(available))}
	for _, p := range available {
		first := p[0].Player
		withheld := omitted[first] || q.aborts.pauses(first, now) || slices.ContainsFunc(p, q.cannotSave)
		if p[0].proposed.IsZero() && !withheld {
			waiting, c.byFirst[first] = append(waiting, p), p
		}
	}
	if len(waiting) == 0 || q.proposed >= maxProposed {
		return c
	}
	for _, group := range q.service.game.runRule(q.Key(), waiting, now) {
		aborted := q.blocked(group, now)
		if aborted == nil {
			c.groups = append(c.groups, group)
		} else {
			c.blocked = append(c.blocked, aborted)
		}
	}
	return c
}

func (q *queue) proposeAll(c choice, now time.Time) {
	var refused error
	for _, group := range c.groups {
		if q.proposed >= maxProposed {
			break
		}
		err := q.propose(group, c.byFirst, now)
		refused = cmp.Or(refused, err)
	}
	if refused != nil {
		q.Logger().Error("matchmaking: the rule returned an invalid group", "error", refused)
	}
}

// reportLongWait logs a party that the rule may never be able to seat.
func (q *queue) reportLongWait(available []party, now time.Time) {
	for _, p := range available {
		if p.waited(now) < longWait || now.Sub(q.reported) < longWait {
			return
		}
		if len(p) > 1 && p[0].proposed.IsZero() {
			q.reported = now
			q.Logger().Warn("matchmaking: a party finds no match", "players", len(p), "waited", p.waited(now).Round(time.Second),
				"remedy", "if the party is too large for this queue, set MaxParty in matchmaking.Config.Limits")
		}
	}
}

// dropStale removes silent tickets and proposals without a result. The next heartbeat restores
// the ticket of a player who still waits.
func (q *queue) dropStale(now time.Time) {
	for player, e := range q.entries {
		stale := now.Sub(e.proposed) > proposalLimit
		if e.proposed.IsZero() {
			stale = now.Sub(e.seen) > silenceLimit
		}
		if stale {
			q.drop(player)
		}
	}
}

// available returns the complete parties that are not proposed, longest wait first. It ends the
// searches of parties that have been incomplete for too long.
func (q *queue) available(now time.Time) []party {
	all := make([]party, 0, len(q.entries))
	parties := map[string]party{}
	for _, e := range q.entries {
		switch {
		case !e.proposed.IsZero():
		case e.partyKey == "":
			all = append(all, party{e})
		default:
			parties[e.partyKey] = append(parties[e.partyKey], e)
		}
	}
	for _, p := range parties {
		complete := len(p) == len(p[0].Party)
		for _, e := range p {
			if complete {
				e.complete = now
			} else if now.Sub(e.complete) > q.service.expiry {
				_ = troupe.SendFrom(q, e.Player, playerHandler, Event{Kind: eventPartyBroken, Ticket: e.ID}) // the next round repeats it
			}
		}
		if complete {
			slices.SortFunc(p, compareMembers)
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b party) int { return a.since().Compare(b.since()) })
	return all
}

// compareMembers orders a party by the start of the searches. Ties are common in virtual time, and must
// not depend on the order of a map.
func compareMembers(a, b *entry) int {
	if order := a.Since.Compare(b.Since); order != 0 {
		return order
	}
	return strings.Compare(a.Player.String(), b.Player.String())
}

// propose starts the actor of a match. It removes the group's parties from available.
func (q *queue) propose(group []chosenParty, available map[troupe.Ref]party, now time.Time) error {
	var entries []*entry
	var parties []proposedParty
	for _, chosen := range group {
		if len(chosen.players) == 0 {
			return errors.New("a party has no players")
		}
		first := chosen.players[0]
		p := available[first]
		if len(p) != len(chosen.players) {
			return fmt.Errorf("the party of %v was changed, is used twice, or is not waiting", first)
		}
		if chosen.team < 0 || chosen.team >= maxPlayers {
			return fmt.Errorf("a party has the team %d, want 0 to %d", chosen.team, maxPlayers-1)
		}
		delete(available, first)
		entries, parties = append(entries, p...), append(parties, p.proposal(now, chosen.team))
	}
	if len(entries) == 0 || len(entries) > maxPlayers {
		return fmt.Errorf("a group has %d players, want 1 to %d", len(entries), maxPlayers)
	}
	for _, e := range entries {
		e.proposed = now
	}
	q.proposed += len(entries)
	_, match := private.DrawAvailable(q.service.documents, drawMatch)
	_ = troupe.SendFrom(q, match, "Form", q.Key(), parties) // if it is lost, proposalLimit applies
	return nil
}

// drawMatch returns a new ID. By its form, a sharded database stores the match and its room together.
func drawMatch() (id string, match troupe.Ref) {
	id = rand.Text()
	return id, troupe.Name(matchKind, id)
}

// party has the entries of a party's members, in the order of their searches.
type party []*entry

// since returns when the last member began to search.
func (p party) since() time.Time { return p[len(p)-1].Since }

func (p party) waited(now time.Time) time.Duration { return max(0, now.Sub(p.since())) }

func (p party) proposal(now time.Time, team int) proposedParty {
	members := make([]member, len(p))
	for i, e := range p {
		members[i] = member{Player: e.Player, Ticket: e.ID, Data: e.Data}
	}
	return proposedParty{Members: members, Waited: p.waited(now), Team: int32(team)}
}

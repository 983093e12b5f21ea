// SPDX-License-Identifier: MIT

// A queue only proposes groups. One actor per match then runs a two-phase commit:
//
//  1. It offers the match to all players. A player accepts by saving the offer, and then accepts no other.
//  2. If all have accepted, it saves the match. This write is the decision.
//  3. It calls Config.Begin until that succeeds, and saves the result.
//  4. It notifies the players until all have saved the result, and deletes its document.
//
// A player that holds an offer asks for the result every second. A match without a document is
// aborted. A singleton activates the matches that a crash has interrupted after step 2.
//
// A transaction could replace these steps, but it is limited to 16 actors.

package matchmaking

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
	"github.com/troupe-go/troupe/internal/clientprobe"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/orm"
)

const (
	minRetryPause = time.Second
	// maxRetryPause is reached after four failures in a row. Further failures are logged as errors.
	maxRetryPause = 16 * time.Second
)

// matchData is the document of a match, from its decision until all players have saved the result.
type matchData struct {
	Queue   string
	Parties []proposedParty
	Decided time.Time `orm:"index"`
	// Result is 0 until Config.Begin has ended, and then eventSeated or eventAborted.
	Result int32
	// Refused has the seats whose searches an AbortError ends.
	Refused []int32 `orm:"omitzero"`
	// Regrouped reports that the queue has recorded the abort.
	Regrouped bool `orm:"omitzero"`
}

// event returns the message about a match for one seat.
func (d *matchData) event(kind int32, match string, seat int) Event {
	e := Event{Kind: kind, Match: match, Seat: int32(seat)}
	switch {
	case d.Regrouped:
		e.Seat = seatRegrouped
	case slices.Contains(d.Refused, e.Seat):
		e.Seat = seatRefused
	}
	return e
}

// match is the actor that commits or aborts one proposal. Its turns wait only for the database,
// so a player can call it while it calls the player.
type match struct {
	troupe.Actor
	service   *service
	doc       orm.Doc[matchData]
	offering  bool // the responses to the offers are outstanding
	withdrawn bool // a player has canceled during that time
	failures  int  // in a row
}

// OnActivate continues a decided match.
func (m *match) OnActivate(ctx context.Context) (err error) {
	m.service, err = serviceOf(m)
	if err != nil {
		return err
	}
	if err := m.doc.Load(ctx, m); err != nil || !m.decided() {
		return err
	}
	return m.Do(m.advance)
}

func (m *match) decided() bool { return len(m.doc.Data.Parties) > 0 }

// Form offers the match to its players. The queue sends it once, so only this activation can decide the match.
func (m *match) Form(_ context.Context, queue string, parties []proposedParty) error {
	members := membersOf(parties)
	err := offTurn(m, func(ctx context.Context) ([]error, error) {
		return m.notify(ctx, eventOffer, matchData{Parties: parties}), nil
	},
		func(ctx context.Context, responses []error, err error) {
			m.offering = false
			if err != nil || m.withdrawn || errors.Join(responses...) != nil {
				m.abort(members, responses)
				return
			}
			m.doc.Data = matchData{Queue: queue, Parties: parties, Decided: clustertime.Of(m).Due()}
			m.advance(ctx)
		})
	m.offering = err == nil
	return err
}

// abort returns the players who have accepted to the queue. A player who has failed to respond
// returns later, by Remind or after proposalLimit. The others can find a match without that player meanwhile.
func (m *match) abort(members []member, responses []error) {
	for i, err := range responses {
		if err == nil {
			_ = troupe.SendFrom(m, members[i].Player, playerHandler, Event{Kind: eventAborted, Match: m.Key()}) // or else by Remind
		} else if !errors.Is(err, errDeclined) {
			m.Logger().Warn("matchmaking: offer failed", "player", members[i].Player, "error", err)
		}
	}
	m.Passivate()
}

// advance saves a decided match and then takes its next step.
func (m *match) advance(ctx context.Context) {
	err := m.save(ctx)
	switch {
	case err != nil:
	case !m.decided():
		m.Passivate()
	case m.doc.Data.Result == 0:
		err = m.begin()
	default:
		err = m.finish()
	}
	if err != nil {
		m.retry(err)
	}
}

// save makes the result, or the lack of one, final. A match without a decision writes a deletion,
// because only a write excludes a late decision by an earlier activation.
func (m *match) save(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if !m.decided() {
		return m.doc.Delete(ctx)
	}
	return m.doc.Save(ctx)
}

func (m *match) retry(err error) {
	pause := backoff.Backoff{Min: minRetryPause, Max: maxRetryPause}.Pause(m.failures)
	m.failures++
	if pause < maxRetryPause {
		m.Logger().Warn("matchmaking: match delayed, retrying", "error", err)
	} else {
		m.Logger().Error("matchmaking: match keeps failing, retrying", "error", err)
	}
	m.After(pause, m.advance)
}

// begin calls Config.Begin, and records its result.
func (m *match) begin() error {
	var tickets []any
	for _, member := range membersOf(m.doc.Data.Parties) {
		tickets = append(tickets, decodeTicket(&m.Actor, member.Player, member.Data, m.service.game.newTicket()))
	}
	decided := m.doc.Data
	return offTurn(m, func(ctx context.Context) (matchData, error) {
		return m.callBegin(ctx, decided, tickets)
	}, func(ctx context.Context, ended matchData, err error) {
		if err != nil {
			m.retry(err)
			return
		}
		m.doc.Data = ended
		m.failures = 0
		m.service.stats.countMatch(&ended)
		m.advance(ctx)
	})
}

// callBegin returns d with the result of Config.Begin. It runs off the turn.
func (m *match) callBegin(ctx context.Context, d matchData, tickets []any) (matchData, error) {
	limited, cancel := context.WithTimeout(ctx, beginTimeout)
	defer cancel()
	err := m.service.game.begin(limited, m.Node(), m.Key(), &d, tickets)
	if !errors.Is(err, ErrAbort) {
		d.Result = eventSeated
		return d, err
	}
	m.service.log.Warn("matchmaking: Begin aborted a match", "actor", m.Ref(), "queue", d.Queue, "error", err)
	d.Result, d.Refused = eventAborted, refusedSeats(d.Parties, err)
	if len(d.Refused) == 0 {
		d.Regrouped = m.reportAbort(ctx, d.Queue, membersOf(d.Parties))
	}
	return d, nil
}

// reportAbort reports whether the queue has recorded an abort. If it has not, the players pause by themselves.
func (m *match) reportAbort(ctx context.Context, queue string, members []member) bool {
	players := make([]troupe.Ref, len(members))
	for i, member := range members {
		players[i] = member.Player
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return m.Node().Call(ctx, troupe.Name(queueKind, queue), "Aborted", nil, players) == nil
}

// finish notifies the players of the result, and deletes the match when all have saved it.
func (m *match) finish() error {
	ended := m.doc.Data
	return offTurn(m, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, errors.Join(m.notify(ctx, ended.Result, ended)...)
	}, func(ctx context.Context, _ struct{}, err error) {
		if err != nil {
			m.retry(err)
			return
		}
		m.doc.Data = matchData{}
		m.advance(ctx)
	})
}

// Withdraw aborts the match unless it is decided, and reports whether the match is aborted.
func (m *match) Withdraw(ctx context.Context) (aborted bool, err error) {
	if m.offering {
		m.withdrawn = true
		return true, nil
	}
	result, err := m.result(ctx)
	return result == eventAborted, err
}

// Remind sends the result, if there is one, to a player who holds the offer.
func (m *match) Remind(ctx context.Context, player troupe.Ref) error {
	// While a decided match is unsaved, advance retries it. Reminders would only fill the mailbox.
	if m.offering || m.doc.Dirty() {
		return nil
	}
	result, err := m.result(ctx)
	if err != nil || result == 0 {
		return err
	}
	seat := slices.IndexFunc(membersOf(m.doc.Data.Parties), func(other member) bool { return other.Player == player })
	e := m.doc.Data.event(result, m.Key(), seat)
	return troupe.SendFrom(m, player, playerHandler, e)
}

// result returns the durable value of matchData.Result. A match without a document is aborted: a
// match that has begun is deleted only when no player holds its offer.
func (m *match) result(ctx context.Context) (int32, error) {
	if err := m.save(ctx); err != nil {
		return 0, err
	}
	if !m.decided() {
		m.Passivate()
		return eventAborted, nil
	}
	return m.doc.Data.Result, nil
}

// Wake is called by the watchdog. OnActivate has done the work.
func (m *match) Wake(context.Context) error { return nil }

// notify calls all players concurrently, and returns the error of each. It runs off the turn.
func (m *match) notify(ctx context.Context, kind int32, d matchData) []error {
	members := membersOf(d.Parties)
	responses := make([]error, len(members))
	var calls sync.WaitGroup
	for i, to := range members {
		e := d.event(kind, m.Key(), i)
		e.Ticket = to.Ticket
		calls.Go(func() { responses[i] = m.call(ctx, to.Player, e) })
	}
	calls.Wait()
	return responses
}

// call delivers an event, and runs off the turn. A player whose client is silent gets no offer (MM6). The
// gateway closes that connection, so Options.Present decides whether the player gets the next offer.
func (m *match) call(ctx context.Context, player troupe.Ref, e Event) error {
	clients, hasGates := troupe.Service[clientprobe.Prober](m.Node())
	if e.Kind == eventOffer && hasGates && clients.Silent(ctx, player) {
		return errDeclined
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return m.Node().Call(ctx, player, playerHandler, nil, e)
}

// offTurn is troupe.Go with a continuation that can save.
func offTurn[R any](m *match, work func(context.Context) (R, error), done func(context.Context, R, error)) error {
	return troupe.Go(m, work, func(result R, err error) {
		_ = m.Do(func(ctx context.Context) { done(ctx, result, err) }) // if the actor has stopped, its next activation continues
	})
}

// membersOf returns the players in the order of their seats.
func membersOf(parties []proposedParty) (all []member) {
	for _, p := range parties {
		all = append(all, p.Members...)
	}
	return all
}

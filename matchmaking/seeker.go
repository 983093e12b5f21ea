// SPDX-License-Identifier: MIT

package matchmaking

import (
	"context"
	"crypto/rand"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/userjson"
)

// These errors have codes, so they match on other nodes, and a client method can return them.
var (
	// ErrSearching means that the player already waits with another queue, ticket or party.
	ErrSearching = &troupe.UserError{Code: 1_000_001, Text: "another search is running"}
	// ErrMatched means that the player has a seat, or is about to get one.
	ErrMatched = &troupe.UserError{Code: 1_000_002, Text: "a match has been found"}
)

var errNotStarted = fmt.Errorf("%w: call Seeker.Start in OnActivate", troupe.ErrBadConfig)

// Actor is the game's player: a virtual actor with a handler that returns the result of Seeker.Handle.
type Actor interface {
	troupe.Caller
	Ref() troupe.Ref
	After(d time.Duration, fn func(ctx context.Context)) troupe.Timer
	Matchmaking(ctx context.Context, e Event) error
}

// Options connects a Seeker to its player. The functions run on the player's turn.
type Options struct {
	// State is a field of the player's document. Required.
	State *State
	// Save is the method Save of that document. Required.
	Save func(ctx context.Context) error
	// Present reports whether the player can play now, as gate.Presence.Online does. An absent
	// player gets no match, but keeps its waiting time until Config.Expiry. Before an offer, the
	// gateway probes a connected client, and closes the connection if there is no answer. Required.
	Present func() bool
	// Changed is called when a search has begun or ended, and when the player has got or left a
	// seat. Its changes of the document are saved together with State. It must not call the Seeker.
	Changed func()
}

// Seeker searches for matches on behalf of one player. Keep it in the player's struct, and use it
// only on the player's turn. The player is not passivated while it waits.
//
// Search, Cancel and Leave save the player's documents. After an error of the database or the
// cluster, their outcome is unknown, and they can be repeated.
type Seeker[T any] struct{ core seekerCore }

// seekerCore has the logic of a Seeker.
type seekerCore struct {
	actor   Actor
	opts    Options
	service *service
	state   *State
	timer   troupe.Timer
	// The queue listedIn may have the ticket listedID. State can change without the Seeker, by Doc.Delete.
	listedIn, listedID string
	aborts             int       // the aborted offers since the last seat; a new search does not escape the pause
	pausedUntil        time.Time // after repeated aborts
	reportedSeat       string    // the match of the last seat that refuseSeated has logged
}

// Start continues the stored search, and ends a search or a seat that has expired. Call it in
// OnActivate, after the document is loaded. It does not block.
func (s *Seeker[T]) Start(player Actor, opts Options) error {
	return s.core.Start(player, opts, reflect.TypeFor[Config[T]]())
}

func (s *seekerCore) Start(player Actor, opts Options, config reflect.Type) error {
	complete := opts.State != nil && opts.Save != nil && opts.Present != nil
	if !complete {
		return fmt.Errorf("%w: matchmaking.Options needs State, Save and Present", troupe.ErrBadConfig)
	}
	svc, ok := troupe.Service[*service](player)
	if !ok || svc.game.configType() != config {
		return fmt.Errorf("%w: add matchmaking.Part with a %v to server.Config.Parts", troupe.ErrBadConfig, config)
	}
	s.actor, s.opts, s.service, s.state = player, opts, svc, opts.State
	if s.overdue(time.Now()) { // the player was inactive, so its presence now does not count
		s.set(State{Expired: true})
		return nil
	}
	s.expireSeat()
	s.beat()
	return nil
}

// Search enters a queue. For a party, each member calls Search with the same queue and the same
// members; the list may include the caller.
//
// A repetition of the running search returns nil and keeps its place. Another search fails with
// ErrSearching. While the player has a seat, Search fails with ErrMatched. A queue name has 1 to
// 128 bytes, and a ticket at most 1 KiB as JSON.
func (s *Seeker[T]) Search(ctx context.Context, queue string, ticket T, party ...troupe.Ref) error {
	return s.core.Search(ctx, queue, ticket, party)
}

func (s *seekerCore) Search(ctx context.Context, queue string, ticket any, party []troupe.Ref) error {
	if s.actor == nil {
		return errNotStarted
	}
	next, err := s.newSearch(queue, ticket, party)
	if err != nil {
		return err
	}
	s.expireSeat()
	if s.state.Canceled {
		if err := s.Cancel(ctx); err != nil {
			return err
		}
	}
	repeated := s.state.Queue == next.Queue && s.state.Ticket == next.Ticket && slices.Equal(s.state.Party, next.Party)
	switch {
	case s.state.Match != "":
		return s.refuseSeated()
	case !s.state.Waiting():
		s.set(next)
	case !repeated:
		return ErrSearching
	}
	return s.opts.Save(private.SaveNow(ctx))
}

func (s *seekerCore) newSearch(queue string, ticket any, party []troupe.Ref) (State, error) {
	if err := checkQueueName(queue); err != nil {
		return State{}, err
	}
	data, err := encodeTicket(ticket, s.service.game.newTicket())
	if err != nil {
		return State{}, err
	}
	members, err := s.members(party)
	if err != nil {
		return State{}, err
	}
	if limit := s.service.game.limitsOf(queue).MaxParty; len(members) > limit {
		return State{}, fmt.Errorf("%w: the party exceeds Limits.MaxParty of the queue %q, which is %d", troupe.ErrBadArguments, queue, limit)
	}
	now := time.Now()
	return State{Queue: queue, Since: now, TicketID: rand.Text(), Ticket: data, Party: members, Expires: now.Add(s.service.expiry)}, nil
}

// encodeTicket also checks that its result can be decoded into the zero ticket that trial points to.
func encodeTicket(ticket, trial any) (string, error) {
	plain, forms, err := userjson.MarshalSeparately(ticket)
	if err != nil { // only Marshal accepts NaN and the infinities
		plain, err = userjson.Marshal(ticket)
	}
	if len(plain) > maxTicketBytes {
		return "", fmt.Errorf("%w: the ticket has %d bytes as JSON, the limit is %d", troupe.ErrTooLarge, len(plain), maxTicketBytes)
	}
	data := plain
	if forms != "" {
		data, err = userjson.Marshal(ticket)
	}
	if len(data) > 8*maxTicketBytes { // the forms of protobuf messages do not count toward the limit, but are bounded
		data = plain
	}
	if err == nil {
		err = userjson.Unmarshal(data, trial)
	}
	if err != nil {
		return "", fmt.Errorf("%w: the ticket cannot be stored as JSON: %w", troupe.ErrBadArguments, err)
	}
	return string(data), nil
}

// members returns the value of State.Party.
func (s *seekerCore) members(party []troupe.Ref) ([]string, error) {
	members := []string{s.actor.Ref().String()}
	for _, ref := range party {
		if ref.IsZero() {
			return nil, fmt.Errorf("%w: the party has a zero reference", troupe.ErrBadArguments)
		}
		name := ref.String()
		if len(name) > maxMemberBytes {
			return nil, fmt.Errorf("%w: a reference of the party has %d bytes, the limit is %d", troupe.ErrTooLarge, len(name), maxMemberBytes)
		}
		if !slices.Contains(members, name) {
			members = append(members, name)
		}
		if len(members) > s.service.maxParty {
			return nil, fmt.Errorf("%w: the party exceeds matchmaking.Config.MaxParty, which is %d", troupe.ErrBadArguments, s.service.maxParty)
		}
	}
	if len(members) == 1 {
		return nil, nil
	}
	slices.Sort(members)
	return members, nil
}

// Cancel ends the search. After nil, the player has no search and gets no seat (MM2). ErrMatched
// means that the match came first: the player has its seat, or gets it when Config.Begin has
// succeeded. If Begin aborts that match, the search ends.
func (s *Seeker[T]) Cancel(ctx context.Context) error { return s.core.Cancel(ctx) }

func (s *seekerCore) Cancel(ctx context.Context) error {
	if s.actor == nil {
		return errNotStarted
	}
	s.expireSeat()
	switch {
	case s.state.Match != "":
		return s.refuseSeated()
	case s.state.Offer != "":
		return s.cancelOffer(ctx)
	case s.state.Waiting():
		s.set(State{})
	}
	return s.opts.Save(private.SaveNow(ctx))
}

// cancelOffer lets the match decide between the cancellation and its own beginning.
func (s *seekerCore) cancelOffer(ctx context.Context) error {
	s.state.Canceled = true
	var aborted bool
	if err := troupe.CallFrom(ctx, s.actor, troupe.Name(matchKind, s.state.Offer), "Withdraw", &aborted); err != nil {
		return fmt.Errorf("matchmaking: cancel: %w", err)
	}
	if aborted {
		s.set(State{})
	}
	if err := s.opts.Save(private.SaveNow(ctx)); err != nil || aborted {
		return err
	}
	return ErrMatched
}

// Leave frees the player's seat in a match, so that the player can search again. Call it when the
// game has ended or has removed the player. For any other match, Leave changes nothing.
func (s *Seeker[T]) Leave(ctx context.Context, match string) error { return s.core.Leave(ctx, match) }

func (s *seekerCore) Leave(ctx context.Context, match string) error {
	if s.actor == nil {
		return errNotStarted
	}
	// A short game can end before the player is notified of its seat.
	seated := s.state.Match == match || s.state.Offer == match
	if seated && match != "" {
		s.aborts = 0
		s.set(State{})
	}
	return s.opts.Save(private.SaveNow(ctx))
}

// Handle processes an event. The player's handler Matchmaking must return its error.
func (s *Seeker[T]) Handle(ctx context.Context, e Event) error { return s.core.Handle(ctx, e) }

func (s *seekerCore) Handle(ctx context.Context, e Event) error {
	if s.actor == nil {
		return errNotStarted
	}
	offered := s.state.Offer != "" && s.state.Offer == e.Match
	queued := s.state.Waiting() && s.state.Offer == "" && s.state.TicketID == e.Ticket
	switch e.Kind {
	case eventOffer:
		if !queued {
			return errDeclined
		}
		if !s.opts.Present() {
			s.unlist()
			return errDeclined
		}
		s.state.Offer = e.Match
	case eventSeated:
		if offered {
			s.aborts = 0
			s.set(State{Queue: s.state.Queue, Since: s.state.Since, Match: e.Match, Seat: e.Seat, Seated: time.Now()})
		}
	case eventAborted:
		if offered {
			s.requeue(e.Seat)
		}
	case eventPartyBroken:
		if queued {
			s.set(State{Expired: true})
		}
	default:
		return fmt.Errorf("%w: unknown matchmaking event %d", troupe.ErrBadArguments, e.Kind)
	}
	// A repeated event also saves, because the save of its first delivery may have failed.
	return s.opts.Save(private.SaveNow(ctx))
}

// set begins or ends a search or a seat.
func (s *seekerCore) set(next State) {
	*s.state = next
	s.beat()
	if s.opts.Changed != nil {
		s.opts.Changed()
	}
}

// beat sends the heartbeat of a waiting player, and schedules the next one.
func (s *seekerCore) beat() {
	s.timer.Stop()
	if !s.state.Waiting() {
		s.unlist()
		if troupe.InStep(s.actor) { // a rollback may restore the search
			s.scheduleBeat()
		}
		return
	}
	now, present := time.Now(), s.opts.Present()
	// A present player is overdue after a long offer, or after its node has paused for a database outage.
	if !present && s.overdue(now) {
		s.set(State{Expired: true})
		return
	}
	if s.timedOut(now) {
		s.service.stats.countTimeout(s.state.Queue)
		s.set(State{Expired: true, TimedOut: true})
		return
	}
	if present && s.state.Expires.Sub(now) < s.service.expiry {
		s.state.Expires = now.Add(s.service.expiry * 3 / 2) // the margin saves a write at each heartbeat
	}
	// The next heartbeat repeats a message that is refused or lost.
	switch {
	case s.state.Offer != "":
		_ = troupe.SendFrom(s.actor, troupe.Name(matchKind, s.state.Offer), "Remind", s.actor.Ref())
	case present && !now.Before(s.pausedUntil):
		s.list()
	default:
		s.unlist()
	}
	s.scheduleBeat()
}

func (s *seekerCore) scheduleBeat() {
	s.timer = s.actor.After(heartbeat, func(context.Context) { s.beat() })
}

// overdue reports whether a search without an offer has passed State.Expires.
func (s *seekerCore) overdue(now time.Time) bool {
	return s.state.Waiting() && s.state.Offer == "" && now.After(s.state.Expires)
}

// timedOut reports whether a search without an offer has reached Limits.MaxWait.
func (s *seekerCore) timedOut(now time.Time) bool {
	limit := s.service.game.limitsOf(s.state.Queue).MaxWait
	return limit > 0 && s.state.Offer == "" && now.Sub(s.state.Since) >= limit
}

func (s *seekerCore) list() {
	st := s.state
	s.listedIn, s.listedID = st.Queue, st.TicketID
	_ = troupe.SendFrom(s.actor, troupe.Name(queueKind, st.Queue), "Add",
		ticket{Player: s.actor.Ref(), ID: st.TicketID, Data: st.Ticket, Party: slices.Clone(st.Party), Since: st.Since})
}

// unlist removes the ticket from its queue. If the message is lost, the queue drops the ticket after silenceLimit.
func (s *seekerCore) unlist() {
	if s.listedID != "" {
		_ = troupe.SendFrom(s.actor, troupe.Name(queueKind, s.listedIn), "Remove", s.actor.Ref(), s.listedID)
		s.listedIn, s.listedID = "", ""
	}
}

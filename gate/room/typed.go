// SPDX-License-Identifier: MIT

// The adapters through which roomCore and playerCore use the game's types. Each game compiles them, so they have no logic.
//
// The compiler translates every method of a generic type again in each package that uses the type. The logic is
// therefore in two plain structs, roomCore and playerCore. The methods of Room and Player only call them. The cores
// reach the game's types through the interfaces in this file.
//
// Room and Player embed the fields of their cores, but not the methods. A promoted method would cost four wrappers
// in each game. A named field would change the names by which the console and "troupe edit" address the room's documents.

package room

import (
	"context"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

// document is an *orm.Doc of the game's type.
type document interface {
	live.Source
	Load(ctx context.Context, owner orm.Owner) error
	Save(ctx context.Context) error
	Delete(ctx context.Context) error
	Exists() bool
	Dirty() bool
	Because(reason string)
}

// An entrant is an *Entrant of the game's ticket type.
type entrant any

// gameRules calls the functions of Rules that have the game's types. A function that is nil returns zero.
type gameRules interface {
	// newEntrant returns an entrant with a zero ticket, and a pointer to that ticket.
	newEntrant(e *entry) (_ entrant, ticket any)
	open(ctx context.Context, request *openRequest, players []entrant) error
	join(seat Seat, e entrant) error
	result(seat Seat) any
}

// typedRules implements gameRules.
type typedRules[T, R any] struct {
	onOpen   func(ctx context.Context, o Opening[T]) error
	onJoin   func(seat Seat, e Entrant[T]) error
	onResult func(seat Seat) R
}

func (*typedRules[T, R]) newEntrant(e *entry) (_ entrant, ticket any) {
	typed := &Entrant[T]{Player: e.Player, Name: e.Name, Party: e.Party, Team: e.Team}
	return typed, &typed.Ticket
}

func (t *typedRules[T, R]) open(ctx context.Context, request *openRequest, players []entrant) error {
	if t.onOpen == nil {
		return nil
	}
	o := Opening[T]{Mode: request.Mode, Matched: request.Matched, Players: make([]Entrant[T], len(players)), settings: request.Settings}
	for i, player := range players {
		o.Players[i] = *player.(*Entrant[T])
	}
	return t.onOpen(ctx, o)
}

func (t *typedRules[T, R]) join(seat Seat, e entrant) error {
	if t.onJoin == nil {
		return nil
	}
	return t.onJoin(seat, *e.(*Entrant[T]))
}

func (t *typedRules[T, R]) result(seat Seat) any {
	var value R
	if t.onResult != nil {
		value = t.onResult(seat)
	}
	return value
}

// seeker has the methods of matchmaking.Seeker that take no ticket.
type seeker interface {
	Start(player matchmaking.Actor, opts matchmaking.Options) error
	Cancel(ctx context.Context) error
	Leave(ctx context.Context, match string) error
	Handle(ctx context.Context, e matchmaking.Event) error
}

// gamePlayer is the part of a player that has the game's types of tickets and results.
type gamePlayer interface {
	// ticket returns the result of Options.Ticket, or the zero ticket.
	ticket(mode string) any
	// newResult returns a *Result with a zero Value, and a pointer to that Value.
	newResult(origin resultOrigin, o *outcome) (result, value any)
	// applyResult passes a result of newResult to Options.Result, which must be set.
	applyResult(ctx context.Context, result any) error

	// hasQueues reports whether the node has a matchmaking.Part with a Config of configType.
	hasQueues() bool
	configType() reflect.Type
	// maxParty returns the size of the largest party in a queue, and in all queues. It needs hasQueues.
	maxParty(queue string) (inQueue, inAll int)
	seeker() seeker
	// search calls Seeker.Search with the player's ticket.
	search(ctx context.Context, queue string, members []troupe.Ref) error
}

// typedPlayer implements gamePlayer.
type typedPlayer[T, R any] struct {
	onTicket  func(mode string) T
	onResult  func(ctx context.Context, result Result[R]) error
	ownSeeker matchmaking.Seeker[T]
	queues    *matchmaking.Config[T] // nil without matchmaking
}

func (t *typedPlayer[T, R]) ticket(mode string) any { return t.typedTicket(mode) }

func (t *typedPlayer[T, R]) typedTicket(mode string) (ticket T) {
	if t.onTicket == nil {
		return ticket
	}
	return t.onTicket(mode)
}

func (*typedPlayer[T, R]) newResult(origin resultOrigin, o *outcome) (result, value any) {
	typed := &Result[R]{
		Room: origin.room, ID: origin.id, Late: origin.isLate,
		Mode: o.Mode, Seat: o.Seat, Gone: o.Gone, Aborted: o.Aborted, Payout: o.Payout, Paid: o.Paid, Interim: o.interim,
	}
	return typed, &typed.Value
}

func (t *typedPlayer[T, R]) applyResult(ctx context.Context, result any) error {
	return t.onResult(ctx, *result.(*Result[R]))
}

func (t *typedPlayer[T, R]) hasQueues() bool { return t.queues != nil }

func (*typedPlayer[T, R]) configType() reflect.Type { return reflect.TypeFor[matchmaking.Config[T]]() }

func (t *typedPlayer[T, R]) maxParty(queue string) (inQueue, inAll int) {
	return t.queues.LimitsOf(queue).MaxParty, t.queues.MaxParty
}

func (t *typedPlayer[T, R]) seeker() seeker { return &t.ownSeeker }

func (t *typedPlayer[T, R]) search(ctx context.Context, queue string, members []troupe.Ref) error {
	return t.ownSeeker.Search(ctx, queue, t.typedTicket(queue), members...)
}

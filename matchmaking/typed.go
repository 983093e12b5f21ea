// SPDX-License-Identifier: MIT

// The adapter through which players, queues and matches use the game's ticket type. The compiler translates generic
// code again in each game, so the adapter only converts values.

package matchmaking

import (
	"context"
	"reflect"
	"time"

	"github.com/troupe-go/troupe"
)

// gameConfig is the game's Config. Any goroutine may use it.
type gameConfig interface {
	configType() reflect.Type
	// provide makes a *Config a service of the node. Package room reads it.
	provide(node *troupe.Node)
	limitsOf(queue string) Limits
	// newTicket returns a pointer to a zero ticket.
	newTicket() any
	runRule(queue string, waiting []party, now time.Time) (groups [][]chosenParty)
	// begin calls Config.Begin. tickets has a result of newTicket for each seat.
	begin(ctx context.Context, node *troupe.Node, id string, d *matchData, tickets []any) error
}

// typedConfig implements gameConfig.
type typedConfig[T any] struct{ cfg Config[T] }

func (*typedConfig[T]) configType() reflect.Type { return reflect.TypeFor[Config[T]]() }

func (c *typedConfig[T]) provide(node *troupe.Node) { troupe.Provide(node, new(c.cfg)) }

func (c *typedConfig[T]) limitsOf(queue string) Limits { return c.cfg.LimitsOf(queue) }

func (*typedConfig[T]) newTicket() any { return new(T) }

func (c *typedConfig[T]) runRule(queue string, waiting []party, now time.Time) (groups [][]chosenParty) {
	parties := make([]Party[T], len(waiting))
	for i, p := range waiting {
		parties[i] = Party[T]{Players: make([]Player[T], len(p)), Waited: p.waited(now)}
		for j, e := range p {
			parties[i].Players[j] = Player[T]{Ref: e.Player, Ticket: *e.value.(*T)}
		}
	}
	var refs []troupe.Ref // of all groups, which saves an allocation for each party
	for _, group := range c.cfg.Rule(queue, parties) {
		chosen := make([]chosenParty, len(group))
		for i, p := range group {
			start := len(refs)
			for _, player := range p.Players {
				refs = append(refs, player.Ref)
			}
			chosen[i] = chosenParty{players: refs[start:], team: p.Team}
		}
		groups = append(groups, chosen)
	}
	return groups
}

func (c *typedConfig[T]) begin(ctx context.Context, node *troupe.Node, id string, d *matchData, tickets []any) error {
	public := Match[T]{ID: id, Queue: d.Queue, Parties: make([]Party[T], len(d.Parties))}
	seat := 0
	for i, p := range d.Parties {
		public.Parties[i] = Party[T]{Players: make([]Player[T], len(p.Members)), Waited: p.Waited, Team: int(p.Team)}
		for j, m := range p.Members {
			public.Parties[i].Players[j] = Player[T]{Ref: m.Player, Ticket: *tickets[seat].(*T)}
			seat++
		}
	}
	return c.cfg.Begin(ctx, node, public)
}

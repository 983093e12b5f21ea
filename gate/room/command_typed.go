// SPDX-License-Identifier: MIT

// The commands that server code calls: through a typed reference to the room, or to the seat of a player.

package room

import (
	"context"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
)

// RunCommand gives a command that was called with a seat the checks of Dispatch. self is the game's room.
//
// Used by generated code; applications do not need it.
func RunCommand(self any, seat Seat, method int32, run func() error) error {
	r, err := roomOf(self)
	if err != nil {
		return err
	}
	if troupe.InStep(r) { // AdmitStep has checked the seat, and the transaction has a copy
		return run()
	}
	if r.isSentByOtherPlayer(seat) {
		return ErrNoSeat
	}
	_, err = r.runCommand(seat, method, 0, func() ([]byte, error) { return nil, run() })
	return err
}

// isSentByOtherPlayer reports whether a player has sent the present message, and does not have the seat now.
func (r *roomCore) isSentByOtherPlayer(seat Seat) bool {
	instances, _ := troupe.Service[private.Instances](r)
	senders, ok := instances.(instance.Senders[troupe.Actor])
	if !ok {
		return false
	}
	sender := senders.SenderOf(r.Actor)
	return r.service.isPlayer(sender) && sender != r.PlayerAt(seat).String()
}

// isPlayer reports whether a result of Ref.String names an actor that embeds Player.
func (s *service) isPlayer(actor string) bool {
	kind, _, _ := strings.Cut(actor, "/")
	return s.players[kind] != nil
}

// CallSeat passes a command with encoded arguments from a player to its own seat in a room of a kind. from is
// the player's actor, on its turn. With oneWay, CallSeat does not wait, and the room drops the command's error.
//
// Used by generated code; applications do not need it.
func CallSeat(ctx context.Context, from troupe.Caller, kind string, method int32, args []byte, oneWay bool) (reply []byte, err error) {
	player, isPlayer := private.ActorAs[host](from)
	if !isPlayer {
		return nil, fmt.Errorf("%w: only an actor that embeds room.Player has a seat, not %T", troupe.ErrBadArguments, from)
	}
	p := player.core()
	if !p.playsIn(kind) {
		return nil, ErrNoSeat
	}
	if gates := roomlink.Of(p); gates != nil && !oneWay {
		if deadline, isLimited := gates.RequestDeadline(p.client); isLimited { // a busy room then discards the command
			var cancel context.CancelFunc
			ctx, cancel = context.WithDeadline(ctx, deadline)
			defer cancel()
		}
	}
	return p.passCommand(ctx, method, args, oneWay)
}

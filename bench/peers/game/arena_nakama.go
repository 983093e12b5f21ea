// SPDX-License-Identifier: MIT

package main

import "context"

func (s nakamaServer) openArena(ctx context.Context, at site, room int, views *[arenaSeats]view) (steerers [arenaSeats]steerer, err error) {
	for seat := range arenaSeats {
		guest, _, err := s.signIn(ctx, at, new(device))
		if err != nil {
			return steerers, err
		}
		p := guest.(*nakamaPlayer)
		var current scene
		err = p.joinMatch(ctx, "arena", room, seat, func(frame *reader) {
			current.applyNakama(frame)
			views[seat].set(current)
		})
		if err != nil {
			return steerers, err
		}
		steerers[seat] = p.move // a direction has the format of a move
	}
	return steerers, nil
}

// applyNakama decodes arena.frame of ../nakama.
func (s *scene) applyNakama(r *reader) {
	const stepsPerUnit = 32
	for i := range s.runners {
		s.runners[i] = position{float32(r.uint16()) / stepsPerUnit, float32(r.uint16()) / stepsPerUnit}
	}
	if len(r.rest) == 0 {
		return
	}
	s.seconds = r.uint16()
	for i := range s.scores {
		s.scores[i] = r.uint16()
	}
	for i := range s.coins {
		s.coins[i] = position{float32(r.uint16()), float32(r.uint16())}
	}
}

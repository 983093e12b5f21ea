// SPDX-License-Identifier: MIT

package load

import (
	"go/types"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

const matchmakingPath = model.TroupePath + "/matchmaking"

// payloads returns the tickets and room results of a package with actors.
func (s *scanner) payloads() stored.Payloads {
	if len(s.actors()) == 0 {
		return nil
	}
	payloads := make(stored.Payloads)
	add := func(name string, t types.Type) {
		if !types.IsInterface(t) { // which includes type parameters
			payloads.Add(name, s.eventShape(t, s.pkg))
		}
	}
	for _, t := range s.libraryInstances() {
		switch {
		case isNamed(t, matchmakingPath, "Seeker"):
			add(stored.Ticket, t.TypeArgs().At(0))
		case isRoomBase(t):
			add(stored.Ticket, t.TypeArgs().At(1))
			add(stored.RoomResult, t.TypeArgs().At(2))
		}
	}
	return payloads
}

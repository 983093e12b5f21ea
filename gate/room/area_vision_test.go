// SPDX-License-Identifier: MIT

package room_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/cards"
	"github.com/troupe-go/troupe/gate/room/internal/cards/bots"
)

// visionRadius returns how far a fighter sees for a player. A player has the fighters whose IDs end in its own ID.
func visionRadius(f *cards.Fighter, player int64) (radius float32, isOwned bool) {
	return float32(4 + f.ID/2), f.ID%10 == player
}

// withVision adds fog of war to the script of a zone.
func withVision(script cards.Script) cards.Script {
	plain := script.Rules
	script.Rules = func(r *cards.Ring) gameRules {
		rules := plain(r)
		r.Area.Vision = func(seat room.Seat, see func(x, y, radius float32)) {
			for _, f := range r.Doc.Data.Fighters {
				if radius, isOwned := visionRadius(f, r.PlayerAt(seat).ID); isOwned {
					see(f.Pos[0], f.Pos[1], radius)
				}
			}
		}
		return rules
	}
	return script
}

// expectedVision is the reference for what a player sees through the fog.
func expectedVision(fighters []cards.Fighter, player int64) map[int64][2]float32 {
	seen := map[int64][2]float32{}
	for _, f := range fighters {
		isCovered := slices.ContainsFunc(fighters, func(scout cards.Fighter) bool {
			radius, isOwned := visionRadius(&scout, player)
			dx, dy := f.Pos[0]-scout.Pos[0], f.Pos[1]-scout.Pos[1]
			return isOwned && dx*dx+dy*dy <= radius*radius
		})
		if f.ID == player || isCovered && (!f.Hidden || slices.Contains(f.SeenBy, playerRef(player))) {
			seen[f.ID] = f.Pos
		}
	}
	return seen
}

func TestEventsInTheFog(t *testing.T) {
	const hero, base, raider, lurker = 1, 11, 15, 16
	var z zone
	inRing(t, 1, withVision(z.script()), func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		events := ann.recordEvents()
		z.do(w, ann, func(r *cards.Ring) {
			fighter(r, 2).Pos = [2]float32{50, 50}
			addFighter(r, base, 90, 90)
			r.Area.Emit(addFighter(r, raider, 85, 90), 1, []byte("at the base"))
			r.Area.Emit(addFighter(r, lurker, 9, 9), 1, []byte("in the hero's cell, outside its circle"))
		})
		require.Equal(t, []string{"15:1:at the base"}, events())

		z.do(w, ann, func(r *cards.Ring) { fighter(r, lurker).Pos = [2]float32{6, 6} })
		require.Contains(t, ann.sees(), int64(lurker))
		z.do(w, ann, func(r *cards.Ring) {
			fighter(r, lurker).Pos = [2]float32{9, 9}
			r.Area.Emit(fighter(r, lurker), 2, []byte("dies in the fog"))
			removeFighter(r, lurker)
		})
		require.Empty(t, events())

		var left []int64
		ann.mu.Lock()
		ann.fighters.OnLeave = func(f *live.Seen[bots.FighterState]) { left = append(left, f.State.ID) }
		ann.mu.Unlock()
		dies := func(id int64) func(*cards.Ring) {
			return func(r *cards.Ring) {
				r.Area.Emit(fighter(r, id), 2, []byte("dies"))
				removeFighter(r, id)
			}
		}
		z.do(w, ann, dies(hero))
		require.Equal(t, []string{"1:2:dies"}, events())
		require.Equal(t, []int64{base, raider}, slices.Sorted(maps.Keys(ann.sees())))

		z.do(w, ann, dies(base))
		require.Equal(t, []string{"11:2:dies"}, events())
		require.Empty(t, ann.sees())
		require.Equal(t, []int64{hero, base, raider}, left, "the base has stayed when the hero died")
	})
}

func TestVisionNeedsNoCenter(t *testing.T) {
	var z zone
	script := withVision(z.script())
	withCenter := script.Rules
	script.Rules = func(r *cards.Ring) gameRules {
		rules := withCenter(r)
		r.Area.Center = nil
		return rules
	}
	inRing(t, 1, script, func(t *testing.T, w *ringWorld) {
		ann, _ := w.pair()
		z.do(w, ann, func(r *cards.Ring) { fighter(r, 2).Pos = [2]float32{9, 9} })
		require.Equal(t, map[int64][2]float32{1: {5, 5}}, ann.sees())
	})
}

func TestGonePlayerHasNoVision(t *testing.T) {
	var z zone
	inRing(t, 1, withVision(z.script()), func(t *testing.T, w *ringWorld) {
		ann, bob := w.pair()
		z.do(w, bob, func(r *cards.Ring) { addFighter(r, 11, 90, 90) })
		require.Contains(t, ann.sees(), int64(11))
		z.do(w, bob, func(r *cards.Ring) { r.RemovePlayer(0) })
		require.Empty(t, ann.sees())
	})
}

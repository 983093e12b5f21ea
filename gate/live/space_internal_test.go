// SPDX-License-Identifier: MIT

package live

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
)

func (b *beast) place() (x, y float32) { return b.Pos[0], b.Pos[1] }

// TestSessionsMove: a session that has moved to another gate is in one group, under its new
// place. The old one would be good again when it comes back.
func TestSessionsMove(t *testing.T) {
	var s Space[beast]
	require.NoError(t, s.Open(nil, Grid{Size: 80, Cell: 10}, (*beast).place))
	me := s.Add(&beast{Pos: [2]float32{35, 35}})
	members := func() (n int) {
		for i := range s.cast.groups {
			n += s.cast.groups[i].len()
		}
		return n
	}
	viewer := gate.Viewer{Player: troupe.ID("player", 1), Session: gate.SessionRef{Gate: "a", ID: 7}, Number: 5}
	for range 2 {
		s.Watch(me, viewer)
		s.area.Tick(nil, &s.cast)
		require.Equal(t, 1, members())
	}
	older := viewer
	older.Number, older.Session.Gate = 4, "c"
	s.Watch(me, older)
	viewer.Session.Gate, viewer.Number = "b", 6
	s.Watch(me, viewer)
	s.area.Tick(nil, &s.cast)
	require.Equal(t, 1, members())
	require.Equal(t, viewer, s.cast.viewers[viewer.Player])
	require.False(t, s.cast.groups[0].has(gate.Viewer{Session: gate.SessionRef{Gate: "a", ID: 7}}))
	s.cast.leave(s.area.Unwatch(viewer.Player), viewer)
	require.Zero(t, members())
}

// TestSpaceRefusals: what cannot be shown in a space says why.
func TestSpaceRefusals(t *testing.T) {
	grid := Grid{Size: 80, Cell: 10}
	var s Space[beast]
	for _, bad := range []Grid{{}, {Size: 80}, {Size: 10, Cell: 20}, {Size: 1e9, Cell: 1}, {Size: 80, Cell: 10, Sight: -1}} {
		require.ErrorIs(t, s.Open(nil, bad, (*beast).place), ErrConfig, "%v", bad)
	}
	var owned Space[sample]
	require.NoError(t, owned.Open(nil, grid, func(*sample) (x, y float32) { return 0, 0 }))
	var secret Space[purse]
	require.ErrorContains(t, secret.Open(nil, grid, func(*purse) (x, y float32) { return 0, 0 }), "Gold: its live tag has no meaning in a space")
	var teamless Space[spy]
	require.ErrorContains(t, teamless.Open(nil, grid, func(*spy) (x, y float32) { return 0, 0 }), "no LiveTeam method")
	var v View
	require.ErrorContains(t, v.Show(nil, new(Value[spy])), "Aim: its live tag has no meaning in a view")
}

type purse struct {
	Gold int `live:"owner"`
}

func (*purse) LiveView() int32 { return 5 }

type spy struct {
	Aim int `live:"team"`
}

func (*spy) LiveView() int32 { return 6 }

// SPDX-License-Identifier: MIT

package undelivered

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/wire"
)

type (
	prize      struct{ Coins int8 }
	laterPrize struct{ Coins, Gems int64 }

	awardArgs[P any] struct {
		First  P
		List   []*P
		ByName map[string]P
	}
)

func encode[T any](t *testing.T, args T) []byte {
	codec, err := new(wire.Cache).For(reflect.TypeFor[T]())
	require.NoError(t, err)
	return codec.Append(nil, reflect.ValueOf(args))
}

func newTally() *Tally {
	return NewTally([]troupe.KindInfo{{Name: "hero", Methods: []troupe.AnyMethod{
		&troupe.Method[awardArgs[prize], struct{}]{Name: "Award", Durable: true, ArgNames: []string{"first"}},
		&troupe.Method[struct{}, struct{}]{Name: "Look"},
	}}}, map[string]string{"hero": "player"})
}

func TestMessagesThatWouldFail(t *testing.T) {
	type later = awardArgs[laterPrize]
	award := func(args later) troupe.Arrival { return troupe.Arrival{Method: "Award", Args: encode(t, args)} }
	for name, c := range map[string]struct {
		kind    string
		message troupe.Arrival
		want    string
	}{
		"readable":              {"hero", award(later{First: laterPrize{Coins: 5}, ByName: map[string]laterPrize{"a": {Coins: 1}}}), ""},
		"former kind":           {"player", award(later{}), ""},
		"unknown kind":          {"guild", award(later{}), "no such kind"},
		"unknown handler":       {"hero", troupe.Arrival{Method: "Ripen"}, "no such handler"},
		"not durable":           {"hero", troupe.Arrival{Method: "Look"}, "not //troupe:durable"},
		"too large":             {"hero", award(later{First: laterPrize{Coins: 500}}), "cannot read"},
		"unknown field":         {"hero", award(later{First: laterPrize{Gems: 1}}), "no parameter or field"},
		"unknown field in list": {"hero", award(later{List: []*laterPrize{{}, {Gems: 1}}}), "no parameter or field"},
		"unknown field in map":  {"hero", award(later{ByName: map[string]laterPrize{"a": {Gems: 1}}}), "no parameter or field"},
		"JSON":                  {"hero", troupe.Arrival{Method: "Award", JSON: true, Args: []byte(`{"first":{"Coins":5}}`)}, ""},
		"unknown JSON member":   {"hero", troupe.Arrival{Method: "Award", JSON: true, Args: []byte(`{"second":1}`)}, "unknown member"},
	} {
		t.Run(name, func(t *testing.T) {
			tally := newTally()
			tally.AddQueued(troupe.ID(c.kind, 1), &c.message)
			if cause := tally.Finish()[0].Cause; c.want == "" {
				require.NoError(t, cause)
			} else {
				require.ErrorContains(t, cause, c.want)
			}
		})
	}
}

func TestCounts(t *testing.T) {
	tally, player := newTally(), troupe.ID("player", 1)
	tally.AddOutbox("player/1", []troupe.Letter{
		{To: player, Method: "Award"}, {To: player, Method: "Award"}, {To: player, Method: "Award", Number: 1}, {Method: "sale", Number: 2},
	})
	for i, method := range []string{"Processed", "Award", "Award"} {
		tally.AddQueued(player, &troupe.Arrival{Method: method, At: troupe.Mark{Seq: uint64(i)}})
	}
	tally.KeepQueued(troupe.ID("hero", 1), func(a *troupe.Arrival) bool { return a.At.Seq > 1 })
	require.Equal(t, []*Handler{{Name: "event sale", Messages: 1}, {Name: "hero.Award", Reminders: 2, Messages: 1, Queued: 1}}, tally.Finish())
}

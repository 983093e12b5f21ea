// SPDX-License-Identifier: MIT

package troupe

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDurableJSONIsExact(t *testing.T) {
	type order struct {
		ItemID int32
		Place  [2]float32
		Pin    int32 `troupe:",secret"`
	}
	type args struct{ O order }
	var got order
	m := (&Method[args, struct{}]{
		Name: "Grant", Number: 1, Durable: true, ArgNames: []string{"o"},
		Invoke: func(_ context.Context, _ any, a *args, _ *struct{}) error { got = a.O; return nil },
	}).untyped()
	require.NoError(t, m.prepare())
	k := &kind{byName: map[string]erased{"Grant": m}}
	deliver := func(text string) error {
		got = order{}
		return k.open(bg, nil, &Arrival{Method: "Grant", Args: []byte(text), JSON: true})
	}
	for _, text := range []string{`{"itemid":7}`, "\ufeff" + `{"O":{"ItemID":7,"Place":null}}`} {
		require.NoError(t, deliver(text), text)
		require.Equal(t, order{ItemID: 7}, got, text)
	}
	for text, cause := range map[string]string{
		`{"item_id":7,"Pin":4809}`:     `unknown member "item_id"`,
		`{"o":{"Itme":7}}`:             `o: unknown member "Itme"`,
		`{"o":{"Pin":4809},"count":1}`: `unknown member "count"`,
		`{"o":{},"O":{}}`:              `"o" is given twice`,
		`{"Place":[1,2,3]}`:            "Place: want 2 elements",
		`{"Pin":"4809x"}`:              "Pin: want int32",
		`{"Pin":4809`:                  "incomplete",
	} {
		err := deliver(text)
		require.True(t, Hopeless(err), text)
		require.ErrorContains(t, err, cause)
		require.NotContains(t, err.Error(), "4809")
		require.Zero(t, got)
	}
}

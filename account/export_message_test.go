// SPDX-License-Identifier: MIT

package account

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
)

func TestExportOfAMessage(t *testing.T) {
	item := opaquepb.Item_builder{Id: 7, Potion: new("red")}.Build()
	value, err := exportable(opaquepb.Bag_builder{Best: item, Odds: map[bool]float64{true: 1}}.Build())
	require.NoError(t, err)
	data, err := json.Marshal(value)
	require.NoError(t, err)
	require.Contains(t, string(data), `"Best":{"Id":7,"MaxUses":null,"Rarity":0,"Sort":{"Potion":"red"}}`)
	require.Contains(t, string(data), `"Odds":{"true":1}`)
}

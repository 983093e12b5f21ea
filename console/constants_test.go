// SPDX-License-Identifier: MIT

package console

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
)

type rarity int8

type pouch struct {
	Best    *rarity
	Counts  map[rarity]int
	Gems    []struct{ Rarity rarity }
	Inner   []pouch
	Gold    int8
	Rigged  rarity `troupe:",secret"`
	ignored rarity
}

func TestConstantsInAType(t *testing.T) {
	names := map[string]map[string]string{"console.rarity": {"-1": "Cursed"}}
	got, err := json.Marshal(constantsIn(reflect.TypeOf(pouch{ignored: 1}), names, nil))
	require.NoError(t, err)
	require.JSONEq(t, `{"fields": {
		"Best": {"values": {"-1": "Cursed"}},
		"Counts": {"keys": {"-1": "Cursed"}},
		"Gems": {"elem": {"fields": {"Rarity": {"values": {"-1": "Cursed"}}}}}
	}}`, string(got))
}

func TestConstantsInAMessage(t *testing.T) {
	names := map[string]map[string]string{"opaquepb.Rarity": {"1": "RARE"}}
	tree := constantsIn(reflect.TypeFor[*opaquepb.Bag](), names, nil)
	require.Equal(t, "RARE", tree.Fields["Worn"].Elem.Fields["Rarity"].Values["1"])
}

// SPDX-License-Identifier: MIT

package userjson

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/nextpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
)

func convey(t *testing.T, from, to any) []byte {
	t.Helper()
	data, err := Marshal(from)
	require.NoError(t, err)
	require.NoError(t, Unmarshal(data, to))
	return data
}

func requireSameMessage(t *testing.T, want, got proto.Message) {
	t.Helper()
	require.True(t, proto.Equal(want, got), "want %v, got %v", want, got)
}

func TestRandomMessages(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, m := range []proto.Message{new(openpb.Bag), new(opaquepb.Bag), new(nextpb.Item)} {
		for range 300 {
			testpb.Mutate(r, m.ProtoReflect(), "", "<李>")
			got := m.ProtoReflect().New().Interface()
			convey(t, m, got)
			requireSameMessage(t, m, got)
		}
	}
}

// Releases wrote and read messages with encoding/json.
func TestMessagesOfReleases(t *testing.T) {
	r, bag := rand.New(rand.NewPCG(1, 2)), new(openpb.Bag)
	for range 300 {
		testpb.Mutate(r, bag.ProtoReflect(), "a")
		bag.Odds = nil
		released, err := json.Marshal(bag)
		require.NoError(t, err)
		opaque, got := new(opaquepb.Bag), new(openpb.Bag)
		require.NoError(t, Unmarshal(released, opaque))
		convey(t, opaque, got)
		requireSameMessage(t, bag, got)
		data := convey(t, bag, got)
		require.JSONEq(t, string(released), string(binaryMembers.ReplaceAll(data, nil)))
		require.Equal(t, max(len(released), len(data)/8), Size(data))
	}
}

func TestOtherReadersOfAMessage(t *testing.T) {
	item := opaquepb.Item_builder{Id: 7, Attack: new(int32(3))}.Build()
	var renamed *nextpb.Item
	convey(t, item, &renamed)
	requireSameMessage(t, &nextpb.Item{Serial: new(int64(7)), Damage: new(int64(3))}, renamed)
	var summary *nextpb.Summary
	convey(t, item, &summary)
	require.Nil(t, summary.Rarity, "field 1 of another message")
	var plain struct{ ID int }
	convey(t, item, &plain)
	require.Equal(t, 7, plain.ID)
}

func TestMessagesInAStruct(t *testing.T) {
	type event struct {
		*openpb.Item
		Rarity string `json:"rarity"`
		Loot   map[int][]*openpb.Item
	}
	item := &openpb.Item{Id: 7, Rarity: 1, Sort: &openpb.Item_Potion{Potion: "a"}}
	sent := event{item, "outer", map[int][]*openpb.Item{1: {nil, item}}}
	var got, pending, empty event
	data := convey(t, sent, &got)
	requireSameMessage(t, item, got.Item)
	requireSameMessage(t, item, got.Loot[1][1])
	released, _ := json.Marshal(sent)
	require.JSONEq(t, string(released), string(binaryMembers.ReplaceAll(data, nil)))
	require.NoError(t, Unmarshal(released, &pending))
	require.Equal(t, "a outer", pending.GetPotion()+" "+pending.Rarity)
	convey(t, event{}, &empty)
	require.Zero(t, empty)
}

func TestOddMessages(t *testing.T) {
	bag, cyclic := new(openpb.Bag), new(openpb.Item)
	convey(t, &openpb.Bag{Name: "李\xe5", Worn: []*openpb.Item{nil, {Sort: &openpb.Item_Gem{}}}, Items: map[int64]*openpb.Item{1: nil}}, bag)
	require.Equal(t, "李\uFFFD", bag.Name)
	cyclic.Sort = &openpb.Item_Gem{Gem: cyclic}
	_, err := Marshal(cyclic)
	require.ErrorContains(t, err, "cycle")
	for _, data := range []string{`{"@proto":1}`, `{"@proto":";!"}`, `{"@proto":";CA=="}`, `{"Sort":1}`, `{"id":"x"}`, `[]`} {
		require.Error(t, Unmarshal([]byte(data), new(openpb.Item)), data)
	}
}

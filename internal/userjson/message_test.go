// SPDX-License-Identifier: MIT

package userjson

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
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

func separate(t *testing.T, event any) (data []byte, forms string) {
	t.Helper()
	data, forms, err := MarshalSeparately(event)
	require.NoError(t, err)
	return data, forms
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
		proto.Reset(m)
		for range 100 {
			testpb.Mutate(r, m.ProtoReflect(), "a") // encoding/json omits empty optional bytes
			got := m.ProtoReflect().New().Interface()
			data, forms := separate(t, m)
			for _, forms := range []string{forms, strings.Replace(forms, `"binary"`, `"omitted"`, 1), ""} {
				proto.Reset(got)
				require.NoError(t, UnmarshalSeparately(data, forms, got))
				requireSameMessage(t, m, got)
			}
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
		data, _ := separate(t, bag)
		require.Equal(t, released, data)
	}
}

func TestOtherReadersOfAMessage(t *testing.T) {
	item := opaquepb.Item_builder{Id: 7, Attack: new(int32(3))}.Build()
	var other *nextpb.Item
	convey(t, item, &other)
	requireSameMessage(t, new(nextpb.Item), other)
	data, err := Marshal(item)
	require.NoError(t, err)
	require.NoError(t, Unmarshal([]byte(strings.ReplaceAll(string(data), "opaquepb", "nextpb")), other))
	requireSameMessage(t, &nextpb.Item{Serial: new(int64(7)), Damage: new(int64(3))}, other)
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
	convey(t, sent, &got)
	requireSameMessage(t, item, got.Item)
	requireSameMessage(t, item, got.Loot[1][1])
	released, _ := json.Marshal(sent)
	data, _ := separate(t, sent)
	require.Equal(t, released, data)
	require.NoError(t, Unmarshal(released, &pending))
	require.Equal(t, "a outer", pending.GetPotion()+" "+pending.Rarity)
	convey(t, event{}, &empty)
	require.Zero(t, empty)
}

func TestRenamedFieldsOfAnEvent(t *testing.T) {
	for _, count := range []int{2, 3000} { // only the numbers of the larger event fit
		sent := make(map[string][]*openpb.Item)
		for i := range count {
			sent["a\n"] = append(sent["a\n"], &openpb.Item{Id: int64(i), Sort: &openpb.Item_Attack{Attack: 3}})
		}
		data, forms := separate(t, sent)
		require.Equal(t, count == 2, strings.Contains(forms, `"binary"`))
		var got map[string][]*nextpb.Item
		require.NoError(t, UnmarshalSeparately(data, strings.ReplaceAll(forms, "openpb", "nextpb"), &got))
		requireSameMessage(t, &nextpb.Item{Serial: new(int64(1)), Damage: new(int64(3))}, got["a\n"][1])
	}
}

func TestNestedMessageWithOtherNumbers(t *testing.T) {
	for _, field := range []string{`{"n":5}`, `{"n":1,"e":"sint"}`} {
		forms := `{"types":{"troupe.openpb.Bag":{"best":{"n":4,"e":"len","f":{"id":` + field + `}}}},"binary":{"troupe.openpb.Bag":{"":"IgIoBw=="}}}`
		got := new(openpb.Bag)
		require.NoError(t, Unmarshal([]byte(`{"best":{"id":7},"@proto":`+forms+`}`), got))
		requireSameMessage(t, &openpb.Bag{Best: &openpb.Item{Id: 7}}, got)
	}
}

func TestFormsNeverContradictTheEvent(t *testing.T) {
	_, forms := separate(t, &openpb.Bag{Name: "first"})
	var got *openpb.Bag
	require.NoError(t, UnmarshalSeparately([]byte(`{"name":"edited"}`), forms, &got))
	require.Equal(t, "edited", got.Name)
	data, forms := separate(t, &openpb.Bag{Worn: []*openpb.Item{nil}})
	require.NoError(t, UnmarshalSeparately(data, forms, &got))
	require.Nil(t, got.Worn[0])
}

func TestOddMessages(t *testing.T) {
	bag, cyclic := new(openpb.Bag), new(openpb.Item)
	convey(t, &openpb.Bag{Name: "李\xe5", Worn: []*openpb.Item{nil, {Sort: &openpb.Item_Gem{}}}, Items: map[int64]*openpb.Item{1: nil}}, bag)
	require.Equal(t, "李\uFFFD", bag.Name)
	cyclic.Sort = &openpb.Item_Gem{Gem: cyclic}
	_, err := Marshal(cyclic)
	require.ErrorContains(t, err, "cycle")
	for _, data := range []string{`{"@proto":1}`, `{"@proto":{"binary":{"troupe.openpb.Item":{"":"CA=="}}}}`, `{"Sort":1}`, `{"id":"x"}`, `[]`} {
		require.Error(t, Unmarshal([]byte(data), new(openpb.Item)), data)
	}
}

// SPDX-License-Identifier: MIT

package codec

import (
	"math/rand/v2"
	"reflect"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/troupe-go/troupe/internal/protomsg/testpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/nextpb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/opaquepb"
	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// A watched value has a plan and a current shadow.
type watched struct {
	*shadow.Plan
	live, shadow unsafe.Pointer
}

func watch(t testing.TB, pointer any) watched {
	v := reflect.ValueOf(pointer)
	p, err := Compile(v.Type().Elem())
	require.NoError(t, err)
	w := watched{p, v.UnsafePointer(), reflect.New(p.Type).UnsafePointer()}
	p.Copy(w.shadow, w.live)
	return w
}

func (w watched) isClean() bool { return w.Equal(w.live, w.shadow) }

func (w watched) stored(t *testing.T) []byte {
	data, bad := new(Codec).Append(nil, w.Plan, w.live)
	require.Nil(t, bad)
	return data
}

func (w watched) load(data []byte) *Error {
	_, bad := new(Codec).DecodeDocument(data, w.Plan, w.live)
	return bad
}

// requireRollback checks that a change is detected, and that an image undoes it.
func (w watched) requireRollback(t *testing.T, change func()) {
	t.Helper()
	image, before := w.Capture(w.live), w.stored(t)
	change()
	require.False(t, w.isClean())
	image.Restore()
	require.True(t, w.isClean())
	require.Equal(t, before, w.stored(t))
}

// Package proto is the model for detecting, storing and undoing random changes.
func TestRandomMessages(t *testing.T) {
	testlevel.Landing(t, "a model")
	for _, m := range []proto.Message{new(openpb.Bag), new(opaquepb.Bag), new(opaquepb.Item), new(nextpb.Item), new(structpb.Struct)} {
		r, w := rand.New(rand.NewPCG(1, 2)), watch(t, m)
		for range 1000 {
			before, image := proto.Clone(m), w.Capture(w.live)
			for range 1 + r.IntN(2) {
				testpb.Mutate(r, m.ProtoReflect(), "", "a", "李\xe5", "\uFFFD李%E5")
			}
			require.True(t, proto.Equal(before, m) || !w.isClean(), "missed: %v to %v", before, m)
			if r.IntN(3) == 0 {
				image.Restore()
				require.True(t, proto.Equal(before, m), "%v was restored as %v", before, m)
			} else {
				w.Copy(w.shadow, w.live)
			}
			loaded := reflect.New(w.Type)
			require.Nil(t, new(Codec).Decode(w.stored(t), w.Plan, loaded.UnsafePointer()))
			require.True(t, proto.Equal(m, loaded.Interface().(proto.Message)), "%v was loaded as %v", m, loaded)
			require.True(t, w.isClean())
		}
	}
}

func TestMessagesInContainers(t *testing.T) {
	type data struct {
		*openpb.Bag
		Value  openpb.Item
		List   []*openpb.Item
		Values []openpb.Item
		Map    map[string]*opaquepb.Item
	}
	attack := &openpb.Item_Attack{Attack: 1}
	d := &data{Bag: new(openpb.Bag), List: []*openpb.Item{nil, {Sort: attack}}, Values: []openpb.Item{{}, {Id: 1}}, Map: map[string]*opaquepb.Item{"a": {}}}
	w := watch(t, d)
	w.requireRollback(t, func() { attack.Attack++ })
	w.requireRollback(t, func() { d.List[1].Reset() })
	w.requireRollback(t, func() { d.Value.Sort = (*openpb.Item_Potion)(nil) })
	w.requireRollback(t, func() { d.Values[1].Id++ })
	w.requireRollback(t, func() { d.Map["a"].SetMaxUses(0) })
	w.requireRollback(t, func() { d.Best = d.List[1] })
	require.Same(t, attack, d.List[1].Sort)
	const stored = `{"Bag":"","Value":"","List":[null,"EAE="],"Values":["","CAE="],"Map":{"a":""}}`
	require.Equal(t, stored, string(w.stored(t)))
	loaded := watch(t, new(data))
	require.Nil(t, loaded.load([]byte(stored)))
	require.Equal(t, stored, string(loaded.stored(t)))
}

func TestMessageSurvivesAnOlderVersion(t *testing.T) {
	next := &nextpb.Item{Serial: new(int64(7)), Damage: new(int64(3)), Grade: nextpb.Grade_FINE.Enum(), Maker: new("ann")}
	old, again := new(openpb.Item), new(nextpb.Item)
	require.Nil(t, watch(t, old).load(watch(t, next).stored(t)))
	require.EqualValues(t, 3, old.GetAttack())
	require.Equal(t, openpb.Rarity_RARE, old.Rarity)
	old.Id, *next.Serial = 8, 8
	w := watch(t, old)
	w.requireRollback(t, func() { old.ProtoReflect().SetUnknown(nil) })
	require.Nil(t, watch(t, again).load(w.stored(t)))
	require.True(t, proto.Equal(next, again), "%v", again)
}

func TestExtensionsAndLazyFields(t *testing.T) {
	item, twin := new(nextpb.Item), new(nextpb.Item)
	watch(t, item).requireRollback(t, func() { proto.SetExtension(item, nextpb.E_Twin, twin) })
	proto.SetExtension(item, nextpb.E_Twin, twin)
	watch(t, item).requireRollback(t, func() { twin.Maker = new("ann") })

	bag := new(opaquepb.Bag)
	receive := func(id byte) { require.NoError(t, proto.Unmarshal([]byte{4<<3 | 2, 2, 1 << 3, id}, bag)) }
	receive(1)
	w := watch(t, bag)
	w.requireRollback(t, func() { receive(2) })
	w.requireRollback(t, func() { bag.GetBest().SetId(3) })
}

// Another actor may encode a shared message meanwhile. The race detector checks this test.
func TestSharedMessageIsOnlyRead(t *testing.T) {
	template, done := &openpb.Item{Id: 1}, make(chan int)
	go func() { done <- proto.Size(template) }()
	bag := &openpb.Bag{Best: template}
	watch(t, bag).requireRollback(t, func() { bag.Best = nil })
	<-done
}

func TestMessageThatWasAStruct(t *testing.T) {
	bag := new(openpb.Bag)
	require.Nil(t, watch(t, bag).load([]byte(`{"Name":"a","Worn":[{"Id":7,"XXX_NoUnkeyedLiteral":{},"XXX_unrecognized":"SAE=","XXX_sizecache":4}]}`)))
	require.EqualValues(t, 7, bag.Worn[0].Id)
	require.Len(t, bag.Worn[0].ProtoReflect().GetUnknown(), 2)
	for _, data := range []string{`{"Name":"a","Lost":1}`, `{"Best":{"Sort":1}}`, `{"Odds":{"2":1}}`, `"!"`, `"CA=="`, `7`} {
		require.NotNil(t, watch(t, new(openpb.Bag)).load([]byte(data)), data)
	}
}

func TestMessageRefusals(t *testing.T) {
	item := new(openpb.Item)
	w := watch(t, item)
	item.Sort = &openpb.Item_Gem{Gem: item}
	require.Nil(t, w.Capture(w.live))
	_, bad := new(Codec).Append(nil, w.Plan, w.live)
	require.ErrorContains(t, bad, "cycle")

	type tagged struct {
		Items []*openpb.Item `orm:"history" live:"all"`
	}
	_, err := Compile(reflect.TypeFor[tagged]())
	require.ErrorContains(t, err, "history cannot record a protobuf message")
	_, err = shadow.CompileSight(reflect.TypeFor[tagged]())
	require.ErrorContains(t, err, "live.Tracker")
	_, err = Compile(reflect.TypeFor[struct {
		Bag  *openpb.Bag
		Odds map[bool]float64
	}]())
	require.ErrorContains(t, err, "map key bool")
}

// BenchmarkBag compares an unchanged bag of 200 items with its shadow.
func BenchmarkBag(b *testing.B) {
	type item struct {
		ID                      int64
		Attack, Rarity, MaxUses int32
		Potion                  string
	}
	type bag struct {
		Map      map[int64]*item
		Pointers []*item
		Values   []item
	}
	plain, open, opaque := bag{Map: map[int64]*item{}}, openpb.Bag{Items: map[int64]*openpb.Item{}}, map[int64]*opaquepb.Item{}
	for id := range int64(200) {
		plain.Map[id] = &item{ID: id, Attack: 3}
		plain.Pointers, plain.Values = append(plain.Pointers, plain.Map[id]), append(plain.Values, *plain.Map[id])
		open.Items[id] = &openpb.Item{Id: id, Sort: &openpb.Item_Attack{Attack: 3}}
		open.Worn = append(open.Worn, open.Items[id])
		opaque[id] = opaquepb.Item_builder{Id: id, Attack: new(int32(3))}.Build()
	}
	run := func(name string, pointer any) {
		b.Run(name, func(b *testing.B) {
			w := watch(b, pointer)
			b.ReportAllocs()
			for b.Loop() {
				if !w.isClean() {
					b.Fatal("the bag differs from its shadow")
				}
			}
		})
	}
	run("map/struct", &bag{Map: plain.Map})
	run("map/message", &openpb.Bag{Items: open.Items})
	run("map/opaque", opaquepb.Bag_builder{Items: opaque}.Build())
	run("list/struct", &bag{Pointers: plain.Pointers})
	run("list/values", &bag{Values: plain.Values})
	run("list/message", &openpb.Bag{Worn: open.Worn})
}

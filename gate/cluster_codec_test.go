// SPDX-License-Identifier: MIT

package gate

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/codec"
	"github.com/troupe-go/troupe/internal/wire"
)

// fillRandomly sets about 3/4 of the serialized fields.
func fillRandomly(v reflect.Value, r *rand.Rand) {
	switch n := r.Uint64() >> (8 * r.UintN(8)); {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("troupe") != "-" && r.IntN(4) > 0 {
				fillRandomly(v.Field(i), r)
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillRandomly(v.Elem(), r)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1+r.IntN(3), 3))
		for i := range v.Len() {
			fillRandomly(v.Index(i), r)
		}
	case v.Kind() == reflect.String:
		v.SetString(strings.Repeat("é", r.IntN(80)))
	case v.CanInt():
		v.SetInt(int64(n))
	case v.CanUint():
		v.SetUint(n)
	default:
		v.SetBool(true)
	}
}

func encodeByTags(t testing.TB, cache *wire.Cache, pointer any) []byte {
	v := reflect.ValueOf(pointer).Elem()
	c, err := cache.For(v.Type())
	require.NoError(t, err)
	return c.Append(nil, v)
}

func encodeMessage(m *gateMessage) []byte {
	var r codec.Result
	m.code(codec.Encoder(&r))
	return r.Bytes
}

// Older nodes encode by the tags.
func TestCodecMatchesTheTags(t *testing.T) {
	var cache wire.Cache
	var decoder messageDecoder
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 500 {
		var m gateMessage
		fillRandomly(reflect.ValueOf(&m).Elem(), r)
		if i%3 == 0 {
			m = gateMessage{Batch: m.Batch, Number: 1}
		}
		want := encodeByTags(t, &cache, &m)
		require.Equal(t, want, encodeMessage(&m))
		sent := appendPacket(nil, &packet{want})
		require.Equal(t, encodeByTags(t, &cache, &packet{want}), sent)
		var p packet
		require.NoError(t, parsePacket(sent, &p))
		decoded, err := decoder.decode(append(p.Body, 15<<3|2, 1, 0)) // a field of a later release
		require.NoError(t, err)
		require.Equal(t, want, encodeByTags(t, &cache, decoded))
		_, err = decoder.decode(want[:len(want)-1])
		require.Error(t, err)
	}
}

func TestAnnouncementIsAnInfo(t *testing.T) {
	var cache wire.Cache
	r := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		var info Info
		fillRandomly(reflect.ValueOf(&info).Elem(), r)
		a := announcementOf(info)
		require.Equal(t, info, a.info())
		require.Equal(t, encodeByTags(t, &cache, &info), encodeByTags(t, &cache, &a))
	}
}

func TestCodecOfPushesDoesNotAllocate(t *testing.T) {
	from, ids := troupe.Name("room", "r1"), []uint64{1, 1 << 63}
	for _, m := range []*gateMessage{
		{Deliver: &deliverArgs{Sessions: ids, Push: Push{From: from, Data: []byte("tick")}}},
		{Batch: &batchArgs{From: from, Items: []batchItem{{Sessions: ids, Data: []byte("tick")}, {Sessions: ids}}}},
	} {
		var r codec.Result
		var decoder messageDecoder
		require.Zero(t, testing.AllocsPerRun(100, func() {
			r.Bytes = r.Bytes[:0]
			m.code(codec.Encoder(&r))
			decoder.decode(r.Bytes)
		}))
	}
}

func FuzzGateMessage(f *testing.F) {
	var m gateMessage
	fillRandomly(reflect.ValueOf(&m).Elem(), rand.New(rand.NewPCG(1, 2)))
	f.Add(encodeMessage(&m))
	f.Add([]byte{1 << 3, 1})
	var cache wire.Cache
	f.Fuzz(func(t *testing.T, b []byte) {
		parsePacket(b, new(packet))
		if m, err := new(messageDecoder).decode(b); err == nil {
			require.Equal(t, encodeByTags(t, &cache, m), encodeMessage(m))
		}
	})
}

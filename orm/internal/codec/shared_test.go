// SPDX-License-Identifier: MIT

package codec

import (
	"reflect"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/shadow"
)

func TestFindShared(t *testing.T) {
	type fighter struct {
		Health int
		Enemy  *fighter
	}
	type battle struct {
		Hero       fighter
		Values     []fighter
		Pointers   []*fighter
		ByName     map[string]*fighter
		Bags       [2]map[int]int
		Deck, Hand []int
		Flags      []*struct{}
		Cached     *fighter `orm:"-"`
	}
	plan, err := shadow.Compile(reflect.TypeFor[battle](), func(string) []byte { return nil })
	require.NoError(t, err)
	for want, change := range map[string]func(*battle){
		"":               func(b *battle) { b.Cached, b.Hand, b.Flags = b.Pointers[0], b.Deck[:1], []*struct{}{{}, {}} },
		"Pointers.Enemy": func(b *battle) { b.Pointers[0].Enemy = b.Pointers[1] },
		"Hero.Enemy":     func(b *battle) { b.Hero.Enemy = &b.Values[1] },
		"Values.Enemy":   func(b *battle) { b.Values[0].Enemy = &b.Hero },
		"ByName":         func(b *battle) { b.ByName = map[string]*fighter{"first": &b.Values[0]} },
		"Bags":           func(b *battle) { b.Bags[1] = b.Bags[0] },
	} {
		b := &battle{Values: make([]fighter, 2), Pointers: []*fighter{{}, {}}, Bags: [2]map[int]int{{}, {}}, Deck: []int{1, 2}}
		change(b)
		path, found := FindShared(plan, unsafe.Pointer(b))
		require.Equal(t, want, path)
		require.Equal(t, want != "", found)
	}
}

func TestMayShare(t *testing.T) {
	type tree struct {
		Children []tree
	}
	for typ, want := range map[reflect.Type]bool{
		reflect.TypeFor[tree]():                       false,
		reflect.TypeFor[struct{ A map[int][]int }]():  false,
		reflect.TypeFor[struct{ A, B map[int]int }](): true,
		reflect.TypeFor[struct{ A []map[int]int }]():  true,
		reflect.TypeFor[struct{ A []*int }]():         true,
	} {
		plan, err := shadow.Compile(typ, func(string) []byte { return nil })
		require.NoError(t, err)
		require.Equal(t, want, MayShare(plan), "%v", typ)
	}
}

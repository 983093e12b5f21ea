// SPDX-License-Identifier: MIT

package promoted_test

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/troupe-go/troupe/internal/promoted"
)

type (
	bag    struct{ n int }
	quests struct{}
	saver  interface{ Save() int }
	base   struct{ bag }
	both   struct {
		bag
		*quests
	}
	override            struct{ both }
	valueOverride       struct{ quests }
	generic[T any]      struct{ bag }
	genericValue[T any] struct{ quests }
	genericHeir[T any]  struct{ generic[T] }
	uneven              struct {
		base
		saver
	}
	hidden struct {
		bag
		Save bool
	}
	cyclic struct {
		*cyclic
	}
)

func (b *bag) Save() int          { return b.n }
func (quests) Save() int          { return 1 }
func (o *override) Save() int     { return o.bag.Save() + o.quests.Save() }
func (o valueOverride) Save() int { return o.quests.Save() }
func (g *generic[T]) Save() int   { return g.bag.Save() }
func (genericValue[T]) Save() int { return 2 }

func TestOrigins(t *testing.T) {
	for _, c := range []struct {
		value      any
		from, lost string
	}{
		{bag{}, "", "[]"},
		{base{}, "bag", "[]"},
		{struct{ quests }{}, "quests", "[]"},
		{struct{ *base }{}, "base", "[]"},
		{both{}, "", "[bag quests]"},
		{struct{ both }{}, "", "[both.bag both.quests]"},
		{override{}, "", "[]"},
		{struct{ override }{}, "override", "[]"},
		{valueOverride{}, "", "[]"},
		{generic[int]{}, "", "[]"},
		{genericValue[*bag]{}, "", "[]"},
		{genericHeir[int]{}, "generic", "[]"},
		{uneven{}, "saver", "[base.bag]"},
		{hidden{}, "", "[bag]"},
		{cyclic{}, "", "[]"},
	} {
		typ := reflect.TypeOf(c.value)
		from, _ := promoted.From(typ, "Save")
		assert.Equal(t, c.from, from.Name, "%v", typ)
		assert.Equal(t, c.lost, fmt.Sprint(promoted.Lost(typ, "Save")), "%v", typ)
	}
}

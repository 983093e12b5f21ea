// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/troupe-go/troupe/internal/protomsg/testpb/openpb"
	"github.com/troupe-go/troupe/internal/show"
)

type Clue struct {
	Hint  string `live:"inherit"`
	Truth string `live:"-"`
}

type riddle struct {
	Clue
	Text   string           `live:"inherit"`
	Answer string           `troupe:",secret"`
	Tries  map[int8]Clue    `live:"-"`
	Points int32            `live:"inherit"`
	Steps  [2]Clue          `live:"inherit"`
	More   map[string]*Clue `live:"inherit"`
}

type quiz struct {
	List  []riddle         `live:"all"`
	ByID  map[int32]riddle `live:"all,whole"`
	Best  *riddle          `live:"all"`
	Spare riddle           // inherit gives no audience
	Login struct {
		Name string
		PIN  string `troupe:",secret"`
	} `live:"all"`
}

// setHidden gives each hidden field of the quiz a value that depends on text. It zeroes them for "".
func (q *quiz) setHidden(text string) {
	hide := func(r *riddle) {
		r.Truth, r.Answer, r.Tries, r.Steps[0].Truth, r.Steps[1].Truth = text, text, nil, text, text
		if text != "" {
			r.Tries = map[int8]Clue{1: {Hint: text}}
		}
		for _, clue := range r.More {
			if clue != nil {
				clue.Truth = text
			}
		}
	}
	for i := range q.List {
		hide(&q.List[i])
	}
	for id, r := range q.ByID {
		hide(&r)
		q.ByID[id] = r
	}
	if q.Best != nil {
		hide(q.Best)
	}
	q.Spare, q.Login.PIN = riddle{Text: text}, text
}

// The shadow is shared with the plan of the document, as in package orm.
func TestHiddenFieldsStayOnTheServer(t *testing.T) {
	sight := sightOf[quiz](t)
	stored, err := Compile(reflect.TypeFor[quiz](), func(string) []byte { return nil })
	require.NoError(t, err)
	rapid.Check(t, func(t *rapid.T) {
		var live, shadow, mirror quiz
		var l Look
		x, y := unsafe.Pointer(&live), unsafe.Pointer(&shadow)
		diff := func(s *Sight) []byte {
			s.Differences(x, y, func(d Difference) { show.Value(d.Before, 1000) }) // must not read hidden maps of the shadow
			l.Begin(All, "")
			s.Diff(&l, x, y)
			return l.For(All)
		}
		for range 4 {
			s := rapid.SampledFrom([]*Sight{sight, sight.WithListEdits()}).Draw(t, "sight")
			scramble(t, reflect.ValueOf(&live).Elem(), 0)
			live.setHidden("the first secret")
			changes := diff(s)
			require.NotContains(t, string(changes), "secret")
			require.NoError(t, s.Apply(unsafe.Pointer(&mirror), changes))

			stored.Copy(y, x)
			live.setHidden("")
			require.Empty(t, diff(s), "a hidden change")
			require.False(t, stored.Equal(x, y), "the document must still find that change")
			require.True(t, alike(reflect.ValueOf(live), reflect.ValueOf(mirror)), "got %+v, want %+v", mirror, live)
		}
	})
}

type card struct {
	Suit, Rank string
	Mark       struct{ By string }
}

type taggedCard struct {
	Suit string `live:"inherit"`
	Rank string
	Mark struct{ By string }
}

type deck[T any] struct {
	Cards []T `live:"all"`
}

type wholeDeck struct {
	Cards []taggedCard `live:"all,whole"`
}

// staleDeck has gained Rank and Mark since its code was generated.
type staleDeck deck[card]

func (*staleDeck) LiveUntagged() []string { return []string{"Cards[].Suit"} }

// sent returns the snapshot of a value.
func sent[T any](t *testing.T, live T) string {
	var l Look
	l.Begin(All, "")
	sightOf[T](t).Diff(&l, unsafe.Pointer(&live), unsafe.Pointer(new(T)))
	return string(l.For(All))
}

func TestUntaggedFieldsOfElements(t *testing.T) {
	c := card{Suit: "hearts", Rank: "queen", Mark: struct{ By string }{"ann"}}
	all, onlySuit := sent(t, deck[card]{[]card{c}}), sent(t, deck[card]{[]card{{Suit: c.Suit}}})
	require.Regexp(t, "(?s)hearts.*queen.*ann", all)
	require.Equal(t, all, sent(t, wholeDeck{[]taggedCard{taggedCard(c)}}))
	require.Equal(t, onlySuit, sent(t, deck[taggedCard]{[]taggedCard{taggedCard(c)}}))
	require.Equal(t, onlySuit, sent(t, staleDeck{[]card{c}}))
}

func TestHiddenFieldMayHaveAnyType(t *testing.T) {
	type node struct {
		Name   string       `live:"inherit"`
		Parent *node        `live:"-"`
		Item   *openpb.Item `live:"-"`
		Any    any          `troupe:",secret"`
	}
	require.Contains(t, sent(t, deck[node]{[]node{{Name: "root", Item: &openpb.Item{Id: 1}}}}), "root")
}

func TestUpdatesOmitHiddenFields(t *testing.T) {
	s, err := Select(reflect.TypeFor[quiz]())
	require.NoError(t, err)
	rapid.Check(t, func(t *rapid.T) {
		var live, shadow, blank quiz
		advance := func(shadow *quiz) []Update {
			updates, err := s.Advance(unsafe.Pointer(&live), unsafe.Pointer(shadow))
			require.NoError(t, err)
			return updates
		}
		scramble(t, reflect.ValueOf(&live).Elem(), 0)
		live.setHidden("secret")
		got := advance(&shadow)
		require.Equal(t, "secret", live.Login.PIN)
		live.setHidden("")
		require.Empty(t, advance(&shadow))
		require.Equal(t, advance(&blank), got)
	})
}

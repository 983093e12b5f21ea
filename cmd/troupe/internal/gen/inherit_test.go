// SPDX-License-Identifier: MIT

package gen_test

import (
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// TestHandlersOfAnotherPackage: the directives of a handler count wherever the type
// is declared that an actor has it from.
func TestHandlersOfAnotherPackage(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, parseArchive(t, "inherit.txtar").Files)
	for _, pattern := range []string{"./game", "./..."} {
		list := strings.Join(strings.Fields(w.mustGen("-list", pattern)), " ")
		for _, want := range []string{"player Kick 1 system", "player Greet 2 client - 64", "player Win 3 server"} {
			if !strings.Contains(list, want) {
				t.Errorf("%s: no %q in\n%s", pattern, want, list)
			}
		}
		if strings.Contains(list, "player Reset") || strings.Contains(list, "String") {
			t.Errorf("%s: ignored methods are handlers in\n%s", pattern, list)
		}
	}
	w.mustGen("./...")
	if source := w.read("game/game_troupe.go"); !strings.Contains(source, "// Greet is for players.") {
		t.Errorf("the comment of Greet is lost in\n%s", source)
	}
	w.goVet("./...")
}

// TestHandlersOfGenericBase: a generic type is no actor, but gives its handlers to
// those that embed an instance of it.
func TestHandlersOfGenericBase(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(`package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

//troupe:ignore
type Base[S any] struct {
	troupe.Actor
	state S
}

func (b *Base[S]) Load(ctx context.Context) (S, error) { return b.state, nil }

//troupe:client
func (b *Base[S]) Store(ctx context.Context, state S) error { b.state = state; return nil }

type State struct{ Gold int64 }

type Player struct{ Base[State] }

type Counter struct{ Base[int32] }

var _ = func(ctx context.Context, n *troupe.Node) (State, error) { return PlayerOf(n, 1).Load(ctx) }

var _ = func(ctx context.Context, n *troupe.Node) error { return CounterOf(n, 1).Store(ctx, 2) }
`)}})
	if list := strings.Join(strings.Fields(w.mustGen("-list", ".")), " "); !strings.Contains(list, "player Store 2 client") {
		t.Errorf("Store is not for clients in\n%s", list)
	}
	w.mustGen(".")
	w.goVet(".")
}

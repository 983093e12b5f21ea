// SPDX-License-Identifier: MIT

package gen_test

import (
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

const atomicDurableGame = `package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Player struct{ troupe.Actor }

//troupe:atomic
//troupe:durable
func (p *Player) Grant(context.Context) error { return nil }
`

func TestAtomicHandlerCanBeDurable(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(atomicDurableGame)}})
	w.mustGen(".")
	if code := w.read("game_troupe.go"); !strings.Contains(code, "troupe.RunAtomicOrDurable(") {
		t.Errorf("the handler is not atomic:\n%s", code)
	}
}

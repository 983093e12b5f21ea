// SPDX-License-Identifier: MIT

package gen_test

import (
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/troupe-go/troupe/internal/testlevel"
)

const registered = `package town

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Guild struct{ troupe.Actor }

func (g *Guild) Join(ctx context.Context, id int64) error { return nil }

type Clock struct{ troupe.Actor }

func (c *Clock) Now(ctx context.Context) (int64, error) { return 0, nil }

const duels = "duels"

func Kinds() []troupe.Kind {
	return []troupe.Kind{
		troupe.Stub[Guild]("guilds", troupe.Shards(8)), troupe.Singleton[Clock]("clock"),
		troupe.Local[Duel](duels),
	}
}

type Duel struct{ troupe.Actor }

func (d *Duel) Hit(ctx context.Context, n int) error { return nil }
`

// TestRegisteredKinds: how a type is registered in its package says what references
// it gets; a directive that says otherwise is a mistake.
func TestRegisteredKinds(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "town.go", Data: []byte(registered)}})
	w.mustGen(".")
	source := w.read("town_troupe.go")
	for _, want := range []string{
		`func GuildForName(from troupe.Caller, key string) GuildRef`, `troupe.StubForName(from, "guilds", key)`,
		"func GuildAll(", "func ClockOf(from troupe.Caller) ClockRef", "func DuelAt(",
	} {
		if !strings.Contains(source, want) {
			t.Errorf("no %q in\n%s", want, source)
		}
	}
	if strings.Contains(source, "DuelOf") || strings.Contains(source, "GuildNamed") {
		t.Error("there are references that lead nowhere")
	}
	w.goVet(".")

	for _, c := range []struct{ name, old, new, want string }{
		{"another form", "type Guild", "//troupe:kind guilds\ntype Guild", "//troupe:kind declares virtual guilds, but it is registered as stub guilds"},
		{"two names", "troupe.Local[Duel](duels)", `troupe.Local[Duel](duels), troupe.Virtual[Duel]("duel")`, "registered as local duels and as virtual duel"},
	} {
		w.write("town.go", strings.Replace(registered, c.old, c.new, 1))
		if _, err := w.gen("."); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.want)
		}
	}
}

// TestEmbeddedActors: an actor has the handlers of the one that it embeds, and
// references of its own, instead of the dispatcher of the other.
func TestEmbeddedActors(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "town.go", Data: []byte(registered + `
// King is a Duel that can do more.
type King struct {
	Duel
	crown bool
}

func (k *King) Bow(ctx context.Context) error { return nil }

var _ = func(ctx context.Context, n *troupe.Node) error { return KingOf(n, 1).Hit(ctx, 2) }
`)}})
	list := strings.Join(strings.Fields(w.mustGen("-list", ".")), " ")
	for _, want := range []string{"king Hit 1", "king Bow 2", "duels Hit 1"} {
		if !strings.Contains(list, want) {
			t.Errorf("no %q in\n%s", want, list)
		}
	}
	w.mustGen(".")
	w.goVet(".")
}

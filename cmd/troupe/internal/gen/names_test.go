// SPDX-License-Identifier: MIT

package gen_test

import (
	"testing"

	"golang.org/x/tools/txtar"
)

// TestNamesThatGeneratedCodeUses: handlers and functions may have names that are
// also endings or calls of the generated code.
func TestNamesThatGeneratedCodeUses(t *testing.T) {
	long(t)
	t.Parallel()
	w := newWorkspace(t, []txtar.File{{Name: "game.go", Data: []byte(`package game

import (
	"context"

	"github.com/troupe-go/troupe"
)

type Guild struct{ troupe.Actor }

func (g *Guild) InviteReply(ctx context.Context, names []string) (int, error) { return max(names), nil }

func (g *Guild) Args(ctx context.Context, n int) error { return nil }

func (g *Guild) Reply(ctx context.Context) (int, error) { return 0, nil }

func (g *Guild) ParseArgsReply(ctx context.Context, n int) (int, error) { return 0, nil }

func max(names []string) int { return len(names) }
`)}})
	w.mustGen(".")
	w.goVet(".")
}

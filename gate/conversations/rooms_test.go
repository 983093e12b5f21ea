// SPDX-License-Identifier: MIT

// Room commands, from the generated clients through a player to a generated room.

package conversations

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk/duel"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk/duelbots"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk/duelist"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// duelTranscript is what each client prints. A refusal has the status code and the user code.
// A raise has the seat, the amount, and the pot that the client saw with the event.
const duelTranscript = `seated duel 1 duelist/2
pick 1 2
pot 0
bid 4
overbid 1 7
pot 4
say 98
oversize 19 0
steered 1 -6
raises 1:4:4
left 1 1001003
`

var (
	duelRef = troupe.Name("duel", "first")
	// challenger has seat 1, which differs from a seat that is not set.
	challenger = troupe.ID("duelist", 2)
)

// startDuel opens a room on a cluster whose gates also have a route to rooms, which authorizes every client.
func startDuel(t *testing.T) *gatetest.Cluster {
	t.Helper()
	routes := map[string]gate.Route{"duel": {Kind: "duel", Authorize: func(context.Context, gate.Identity, troupe.Ref) error { return nil }}}
	c := gatetest.Start(t, troupetest.Config{Nodes: 2, Voters: 1, TTL: patience, Server: func(int) server.Config {
		return server.Config{
			Name:      "duels",
			Kinds:     []troupe.Kind{troupe.Virtual[duel.Duel]("duel"), troupe.Virtual[duelist.Duelist]("duelist")},
			Documents: []*orm.Type{orm.Document[duel.Table]("table"), orm.Document[duelist.Profile]("profile")},
			Parts: []server.Part{room.Part(room.Config{}), gate.Part(gate.PartConfig{
				Authenticate: func(context.Context, *http.Request) (gate.Identity, error) {
					return gate.Identity{}, errors.New("the test issues the tokens")
				},
				Gate: gate.Config{Routes: routes},
			})},
		}
	}})
	require.NoError(t, room.Open(t.Context(), c.Node(0), duelRef, "", troupe.ID("duelist", 1), challenger))
	return c
}

func TestDuelInGo(t *testing.T) {
	t.Parallel()
	var (
		mu      sync.Mutex
		profile live.Mirror[duelbots.ProfileState]
		table   live.Mirror[duelbots.TableState]
		printed strings.Builder
		raised  []string
	)
	raises := live.Events[duelbots.RaiseEvent]{OnEvent: func(e duelbots.RaiseEvent) {
		raised = append(raised, fmt.Sprintf("%d:%d:%d", e.By, e.Amount, table.State.Pot))
	}}
	ctx := t.Context()
	session := startDuel(t).Dial(challenger, client.Config{OnPush: func(push client.Push) {
		mu.Lock()
		defer mu.Unlock()
		_, profileErr := profile.Take(push.Event, push.Data)
		_, tableErr := table.Take(push.Event, push.Data)
		_, raiseErr := raises.Take(push.Event, push.Data)
		if err := errors.Join(profileErr, tableErr, raiseErr); err != nil {
			t.Error(err)
		}
	}})
	say := func(words ...any) { fmt.Fprintln(&printed, words...) }
	// sayOnce prints what words returns, as soon as that is not nil.
	sayOnce := func(words func() []any) {
		require.Eventually(t, func() bool {
			mu.Lock()
			defer mu.Unlock()
			found := words()
			if found != nil {
				say(found...)
			}
			return found != nil
		}, patience, time.Millisecond)
	}
	value := func(v int32, err error) int32 {
		require.NoError(t, err)
		return v
	}
	refusal := func(_ any, err error) string {
		var status *client.StatusError
		require.ErrorAs(t, err, &status)
		return fmt.Sprint(status.Code, status.User)
	}
	commands := duelbots.NewDuelClient(session)

	sayOnce(func() []any {
		at, members := profile.State.At, table.State.Info.Members
		if !at.Playing || len(members) == 0 || members[at.Seat].Status != duelbots.Present {
			return nil
		}
		return []any{"seated", at.Kind, at.Seat, members[at.Seat].Name}
	})
	by, picked, err := commands.Pick(ctx, duelbots.Shield)
	require.NoError(t, err)
	say("pick", by, picked)
	say("pot", value(commands.Pot(ctx)))
	say("bid", value(commands.Bid(ctx, 4)))
	say("overbid", refusal(commands.Bid(ctx, 7)))
	say("pot", value(commands.Pot(ctx)))
	text, err := commands.Say(ctx, strings.Repeat("ä", 98))
	require.NoError(t, err)
	say("say", strings.Count(text, "ä"))
	say("oversize", refusal(commands.Say(ctx, strings.Repeat("ä", 99))))
	require.NoError(t, commands.Steer(ctx, 3, 4))
	require.NoError(t, commands.SendSteer(5, -6))
	sayOnce(func() []any {
		if table.State.X != 5 {
			return nil
		}
		return []any{"steered", table.State.Steered, table.State.Y}
	})
	sayOnce(func() []any { return []any{"raises", strings.Join(raised, " ")} })
	require.NoError(t, duelbots.NewDuelistClient(session).Leave(ctx))
	say("left", refusal(commands.Pot(ctx)))
	require.Equal(t, duelTranscript, printed.String())
}

func TestDuelInCSharp(t *testing.T) {
	t.Parallel()
	dll := csharp(t)
	if dll == "" {
		t.Skip("a long test that needs dotnet")
	}
	playDuel(t, false, "dotnet", dll, "duel")
}

func TestDuelInTypeScript(t *testing.T) {
	t.Parallel()
	modules, err := filepath.Abs(cmp.Or(os.Getenv("TROUPE_NODE_MODULES"), "../../examples/mmo/web/node_modules"))
	require.NoError(t, err)
	if typescript(t) == "" || !has(t, "node", filepath.Join(modules, "@bufbuild"), "run .ci/setup") {
		t.Skip("needs git, node and the npm packages")
	}
	current, err := filepath.Abs("../../clients/ts")
	require.NoError(t, err)
	for name, runtime := range map[string]string{"current": current} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			require.NoError(t, os.MkdirAll(filepath.Join(dir, "node_modules/@troupe"), 0o755))
			require.NoError(t, os.Symlink(runtime, filepath.Join(dir, "node_modules/@troupe/client")))
			require.NoError(t, os.Symlink(filepath.Join(modules, "@bufbuild"), filepath.Join(dir, "node_modules/@bufbuild")))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`), 0o600))
			for _, file := range []string{"talk.ts", "duel.mjs"} {
				data, err := os.ReadFile(filepath.Join(current, "test", file))
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(filepath.Join(dir, file), data, 0o600))
			}
			out, err := exec.CommandContext(t.Context(), "node", filepath.Join(current, "node_modules/typescript/bin/tsc"), "--strict", "--noUnusedLocals",
				"--erasableSyntaxOnly", "--skipLibCheck", "--target", "es2022", "--module", "nodenext", filepath.Join(dir, "talk.ts")).CombinedOutput()
			require.NoError(t, err, "%s", out)
			playDuel(t, true, "node", filepath.Join(dir, "duel.mjs"))
		})
	}
}

// playDuel runs a client program, whose last arguments are the address of a gate and a login token.
func playDuel(t *testing.T, web bool, name string, args ...string) {
	t.Helper()
	c := startDuel(t)
	g := c.Gate(0)
	addr := open(t, g.Name(), g.ServeConn, g.WebSocketHandler()).addr
	if web {
		addr = "ws://" + addr + "/"
	}
	ticket, err := c.Login(gate.Claims{Player: challenger, Gate: g.Name()})(t.Context())
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, name, append(args, addr, ticket.Token)...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Equal(t, duelTranscript, string(out))
}

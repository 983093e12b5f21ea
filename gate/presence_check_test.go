// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/server"
)

type connection struct{ client Presence }

type wiredPlayer struct {
	troupe.Actor
	connection
}

func (p *wiredPlayer) Session(_ context.Context, e SessionEvent) error { return p.client.Handle(p, e) }

// heirPlayer inherits the Presence and the handler.
type heirPlayer struct{ wiredPlayer }

// pointingRoom refers to the Presence of another actor.
type pointingRoom struct {
	troupe.Actor
	owner *Presence // only its type matters
}

type unwiredPlayer struct {
	troupe.Actor
	net connection // only its type matters
}

type mistypedPlayer struct {
	troupe.Actor
	Client Presence
}

func (*mistypedPlayer) Session(context.Context, *SessionEvent) error { return nil }

type outdatedPlayer struct{ wiredPlayer }

func (*outdatedPlayer) TroupeMethods() []troupe.AnyMethod { return nil }

type deafPlayer struct {
	troupe.Actor
	Client Presence
}

func (*deafPlayer) Session(context.Context, SessionEvent) error { return nil }

func startWithPart(t *testing.T, kind troupe.Kind) *troupe.Node {
	s, err := server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Kinds: []troupe.Kind{kind}, Parts: []server.Part{Part(PartConfig{Gate: Config{Keys: NewKeys()}})},
		Node: troupe.Config{Logger: slog.New(slog.NewTextHandler(t.Output(), nil))},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	return s.Node()
}

func presenceReports(node *troupe.Node) []troupe.Fault {
	return slices.DeleteFunc(node.Inspect().Faults(), func(f troupe.Fault) bool { return !strings.Contains(f.Text, "Presence") })
}

func TestUnwiredPresenceIsReportedOnce(t *testing.T) {
	for _, c := range []struct {
		kind   troupe.Kind
		level  slog.Level
		remedy string // empty if there is no report
	}{
		{kind: troupe.Virtual[wiredPlayer]("wired")},
		{kind: troupe.Virtual[heirPlayer]("heir")},
		{kind: troupe.Virtual[pointingRoom]("pointing")},
		{
			troupe.Virtual[unwiredPlayer]("unwired"), slog.LevelError,
			"func (p *unwiredPlayer) Session(_ context.Context, e gate.SessionEvent) error { return p.net.client.Handle(p, e) }",
		},
		{troupe.Virtual[mistypedPlayer]("mistyped"), slog.LevelError, "change the handler to: func (p *mistypedPlayer) Session("},
		{troupe.Virtual[outdatedPlayer]("outdated"), slog.LevelError, "the generated code lacks the method Session"},
		{troupe.Virtual[deafPlayer]("deaf"), slog.LevelWarn, "p.Client.Handle(p, e)"},
	} {
		t.Run(c.kind.Name(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := startWithPart(t, c.kind)
				require.Equal(t, c.level == slog.LevelError, len(presenceReports(node)) == 1, "a report at the start")

				for id := range uint64(2) {
					login := SessionEvent{Change: Opened, Session: SessionRef{Gate: "g", ID: id + 1}}
					login.Identity.Player = troupe.ID(c.kind.Name(), int64(id))
					err := NewNodeBackend(node).SessionChanged(t.Context(), login)
					require.Equal(t, c.kind.Name() == "mistyped", err != nil, "%v", err)
				}
				reports := presenceReports(node)
				if c.remedy == "" {
					require.Empty(t, reports)
					return
				}
				require.Len(t, reports, 1)
				require.Equal(t, c.level, reports[0].Level)
				require.Contains(t, reports[0].About["remedy"], c.remedy)
			})
		})
	}
}

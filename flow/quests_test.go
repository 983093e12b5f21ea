// SPDX-License-Identifier: MIT

package flow_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
)

// idler has quests that wait while it does other things.
type idler struct {
	troupe.Actor
	states []flow.State
	quests flow.Runs[idler]
}

func (i *idler) OnActivate(context.Context) error { return i.quests.Start(i, &i.states) }

func (i *idler) Begin(_ context.Context, n int) error {
	for q := range n {
		if err := i.quests.Begin(fmt.Sprint("quest", q)); err != nil {
			return err
		}
	}
	return nil
}

func (i *idler) Move(context.Context) error { return nil }

// BenchmarkWaitingQuests is what 10 quests that wait cost an actor in each of its turns.
func BenchmarkWaitingQuests(b *testing.B) {
	files := fstest.MapFS{}
	for q := range 10 {
		files[fmt.Sprintf("quest%d.json", q)] = &fstest.MapFile{Data: []byte(`{"self": "idler", "root": {"id": "r", "steps": [{"id": "w", "on": "slain", "times": 5, "within": "7d"}]}}`)}
	}
	events := []flow.Event{{Name: "slain", Field: func(any, int) flow.Value { return flow.Value{} }}}
	charts, err := flow.Open(flow.Config{Palettes: []flow.Palette{{Funcs: []flow.Func{{Self: "idler", Name: "x"}}, Events: events}}, Files: files})
	require.NoError(b, err)
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(b, err)
	troupe.Provide(node, charts)
	require.NoError(b, node.Register(troupe.Virtual[idler]("idler")))
	require.NoError(b, node.Start(b.Context()))
	defer func() { require.NoError(b, node.Stop(context.Background())) }()
	for _, quests := range []int{0, 10} {
		b.Run(fmt.Sprint(quests), func(b *testing.B) {
			ref := troupe.ID("idler", int64(quests+1))
			if node.Call(b.Context(), ref, "Move", nil) != nil {
				b.Fatal("no actor")
			}
			_ = node.Call(b.Context(), ref, "Begin", nil, quests) // they run already in a second round
			b.ReportAllocs()
			for b.Loop() {
				if err := node.Call(b.Context(), ref, "Move", nil); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

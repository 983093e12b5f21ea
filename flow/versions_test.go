// SPDX-License-Identifier: MIT

package flow_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/troupetest"
)

// den is an actor with a thing in it that a chart moves.
type den struct {
	troupe.Actor
	wolf *flow.Run[den]
	said string
}

func (d *den) OnActivate(context.Context) (err error) {
	charts, ok := troupe.Service[*flow.Charts](d)
	if !ok {
		return flow.ErrOwner
	}
	d.wolf, err = flow.Begin[den](charts.In(d), "wolf")
	return err
}

// Think steps the wolf and returns what it says.
func (d *den) Think(context.Context) (string, error) {
	d.wolf.Step(d, time.Now())
	return d.said, nil
}

func denPalette(howls bool) flow.Palette {
	p := flow.Palette{Funcs: []flow.Func{{Self: "den", Name: "say", Params: []flow.Param{{Name: "text", Type: flow.String}}, Do: func(self any, t *flow.Turn) flow.Status {
		self.(*den).said = t.Text(0)
		return flow.Done
	}}}}
	if howls {
		p.Funcs = append(p.Funcs, flow.Func{Self: "den", Name: "howl", Do: func(any, *flow.Turn) flow.Status { panic("too loud") }})
	}
	return p
}

func wolfSays(do string) map[string][]byte {
	return map[string][]byte{"wolf.json": []byte(`{"chart": "wolf", "self": "den", "root": {"id": "r", ` + do + `}}`)}
}

// TestVersionsOfACluster: a share of the actors tries a version, all get it, a build that lacks a
// function refuses it, and panics take it back.
func TestVersionsOfACluster(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		sets := map[int]*rollout.Set{}
		old := false // the next node is of an older build
		w := troupetest.Start(t, troupetest.Config{
			Setup: func(i int, n *troupe.Node) {
				mu.Lock()
				defer mu.Unlock()
				charts, err := flow.Open(flow.Config{Palettes: []flow.Palette{denPalette(!old)}, Files: fstest.MapFS{"wolf.json": {Data: wolfSays(`"do": "say", "with": {"text": "a"}`)["wolf.json"]}}})
				require.NoError(t, err)
				require.NoError(t, n.Register(troupe.Virtual[den]("den")))
				set, err := charts.Join(n)
				require.NoError(t, err)
				require.Same(t, set, flow.Applied(n))
				troupe.Provide(n, charts)
				sets[i] = set
			},
		})
		ctx := t.Context()
		count := func(text string) (n int) {
			for id := range int64(200) {
				var said string
				require.NoError(t, w.Node(0).Call(ctx, troupe.ID("den", id), "Think", &said))
				if said == text {
					n++
				}
			}
			return n
		}
		require.Equal(t, 200, count("a"), "the files of the build")
		b := wolfSays(`"do": "say", "with": {"text": "b"}`)
		require.NoError(t, sets[1].Apply(ctx, b, "louder", rollout.Share(0.1), rollout.Only(troupe.ID("den", 7))))
		tried := count("b")
		require.InDelta(t, 20, tried, 14)
		require.Equal(t, 200-tried, count("a"))
		require.NoError(t, sets[1].Apply(ctx, b, "it is good", rollout.AtOnce()))
		require.Equal(t, 200, count("b"))

		howl := wolfSays(`"do": "howl"`)
		err := sets[0].Apply(ctx, wolfSays(`"do": "bark"`), "", rollout.AtOnce())
		require.ErrorIs(t, err, rollout.ErrRefused)
		require.ErrorContains(t, err, `wolf, box r "bark": no function "bark" for den`)
		mu.Lock()
		old = true
		mu.Unlock()
		late := w.Add()
		time.Sleep(time.Second) // until all know of it
		err = sets[0].Apply(ctx, howl, "", rollout.AtOnce())
		require.ErrorContains(t, err, `no function "howl"`, "one node is of another build")
		w.Crash(late)
		time.Sleep(30 * time.Second)

		require.NoError(t, sets[0].Apply(ctx, howl, "a mistake", rollout.AtOnce()))
		// The third panic on one node allows the rollback, so a fourth call might succeed.
		for range 3 {
			require.ErrorIs(t, w.Node(0).Call(ctx, troupe.ID("den", 0), "Think", nil), troupe.ErrPanic)
		}
		time.Sleep(time.Minute)
		require.Equal(t, 200, count("b"), "taken back")
		status, err := sets[0].Status(ctx)
		require.NoError(t, err)
		require.Equal(t, "halt", status.Acts[0].Do)
		require.True(t, strings.Contains(fmt.Sprint(status.Acts[0]), "panic"), status.Acts[0])
	})
}

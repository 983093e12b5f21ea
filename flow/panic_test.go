// SPDX-License-Identifier: MIT

package flow_test

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// cursed is a node whose chart function "curse" pays 1,000 and panics while broken is set.
type cursed struct {
	*troupe.Node
	charts *flow.Charts
	files  fstest.MapFS
	broken atomic.Bool
	panics atomic.Int32
}

func hourly(boxes string) *fstest.MapFile {
	return &fstest.MapFile{Data: []byte(`{"self": "hero", "root": {"id": "r", "repeat": {"id": "s", "steps": [{"id": "w", "wait": "1h"}, ` + boxes + `]}}}`)}
}

func startCursed(t *testing.T, options ...troupe.Option) *cursed {
	c := &cursed{files: fstest.MapFS{
		"wage.json":  hourly(`{"id": "p", "do": "pay", "with": {"gold": 1}}, {"id": "c", "do": "curse"}`),
		"bell.json":  hourly(`{"id": "b", "do": "say"}`),
		"curse.json": {Data: []byte(`{"self": "hero", "root": {"id": "c", "do": "curse"}}`)},
	}}
	palette := heroPalette
	palette.Funcs = append(slices.Clone(palette.Funcs), flow.Func{Self: "hero", Name: "curse", Do: func(s any, _ *flow.Turn) flow.Status {
		if c.broken.Load() {
			s.(*hero).doc.Data.Gold += 1000
			c.panics.Add(1)
			panic("cursed")
		}
		return flow.Done
	}})
	var err error
	c.charts, err = flow.Open(flow.Config{Palettes: []flow.Palette{palette}, Files: c.files, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), ormtest.NewMemory(), orm.Config{Types: []*orm.Type{heroes}})
	require.NoError(t, err)
	c.Node, err = troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	troupe.Provide(c.Node, db)
	troupe.Provide(c.Node, c.charts)
	require.NoError(t, c.Register(troupe.Virtual[hero]("hero", append(options, troupe.IdleAfter(24*time.Hour))...)))
	require.NoError(t, c.Start(t.Context()))
	t.Cleanup(func() {
		require.NoError(t, c.Stop(context.Background()))
		require.NoError(t, db.Close(context.Background()))
	})
	invoke(t, c.Node, "Begin", "wage")
	invoke(t, c.Node, "Begin", "bell")
	c.broken.Store(true)
	return c
}

func TestPanicWhileCatchingUp(t *testing.T) {
	for name, fix := range map[string]func(*testing.T, *cursed){
		"retry": func(_ *testing.T, c *cursed) {
			c.broken.Store(false)
			time.Sleep(time.Minute)
		},
		"new version": func(t *testing.T, c *cursed) {
			c.files["wage.json"] = hourly(`{"id": "p", "do": "pay", "with": {"gold": 1}}`)
			require.NoError(t, c.charts.Reload())
			invoke(t, c.Node, "Hurt")
			time.Sleep(time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startCursed(t)
				require.NoError(t, c.Inspect().Passivate(t.Context(), troupe.ID("hero", 1)))
				time.Sleep(5*time.Hour + time.Minute)
				require.ErrorContains(t, c.Call(t.Context(), troupe.ID("hero", 1), "Hurt", nil), "cursed")
				time.Sleep(5 * time.Second)
				data := invoke(t, c.Node, "Look")
				require.Len(t, data.Said, 5, "the other run has caught up")
				require.Zero(t, data.Gold, "the step that panicked has left nothing")
				require.Len(t, data.Quests, 2)

				fix(t, c)
				require.EqualValues(t, 5, invoke(t, c.Node, "Look").Gold)
				require.EqualValues(t, 1, c.panics.Load())
			})
		})
	}
}

func TestPanicInTimerSuspendsRun(t *testing.T) {
	for name, options := range map[string][]troupe.Option{"restart": nil, "resume": {troupe.Supervise(troupe.Supervision{Directive: troupe.Resume})}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startCursed(t, options...)
				time.Sleep(time.Hour + 10*time.Second)
				for range 20 {
					require.Len(t, invoke(t, c.Node, "Look").Said, 1)
					time.Sleep(30 * time.Second)
				}
				require.EqualValues(t, 4, c.panics.Load(), "after 0, 1, 3 and 7 minutes")
			})
		})
	}
}

// A game that begins a chart in OnActivate or at each login must get past it.
func TestBeginAfterPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCursed(t)
		time.Sleep(5 * time.Second)
		require.ErrorIs(t, c.Call(t.Context(), troupe.ID("hero", 1), "Begin", nil, "curse"), troupe.ErrPanic)
		invoke(t, c.Node, "Begin", "curse")
		require.Len(t, invoke(t, c.Node, "Look").Quests, 3)
		c.broken.Store(false)
		time.Sleep(2 * time.Minute)
		require.Len(t, invoke(t, c.Node, "Look").Quests, 2)
	})
}

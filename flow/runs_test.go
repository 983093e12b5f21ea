// SPDX-License-Identifier: MIT

package flow_test

import (
	"context"
	"maps"
	"math/rand/v2"
	"reflect"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// heroData has the runs beside what they change, so both are saved together (FC5).
type heroData struct {
	Gold, Wolves int64
	Hurt         bool
	Said         []string
	Quests       []flow.State
}

var heroes = orm.Document[heroData]("hero")

type hero struct {
	troupe.Actor
	doc    orm.Doc[heroData]
	quests flow.Runs[hero]
}

type slain struct{ Monster int64 }

func (h *hero) OnActivate(ctx context.Context) error {
	if err := h.doc.Load(ctx, h); err != nil {
		return err
	}
	return h.quests.Start(h, &h.doc.Data.Quests)
}

func (h *hero) Begin(_ context.Context, chart string) error { return h.quests.Begin(chart) }

func (h *hero) Slew(ctx context.Context, monster int64, save bool) error {
	if monster == 2 {
		h.doc.Data.Wolves++
	}
	h.quests.Tell(slain{monster})
	if save {
		return h.doc.Save(ctx)
	}
	return nil
}

func (h *hero) Blast(_ context.Context, wolves int) error {
	for range wolves {
		h.quests.Tell(slain{2})
	}
	return nil
}

func (h *hero) Hurt(context.Context) error { h.doc.Data.Hurt = true; return nil }

func (h *hero) Look(context.Context) (heroData, error) { return h.doc.Data, nil }

var heroPalette = flow.Palette{
	Funcs: []flow.Func{
		{Self: "hero", Name: "pay", Params: []flow.Param{{Name: "gold", Type: flow.Int}}, Do: func(s any, t *flow.Turn) flow.Status {
			s.(*hero).doc.Data.Gold += t.Int(0)
			return flow.Done
		}},
		{Self: "hero", Name: "say", Params: []flow.Param{{Name: "text", Type: flow.String}}, Do: func(s any, t *flow.Turn) flow.Status {
			s.(*hero).doc.Data.Said = append(s.(*hero).doc.Data.Said, t.Text(0))
			return flow.Done
		}},
		{Self: "hero", Name: "offer", Params: []flow.Param{{Name: "quest", Type: flow.String}}, Do: func(s any, t *flow.Turn) flow.Status {
			return t.Ended(s.(*hero).quests.Begin(t.Text(0)))
		}},
		{Self: "hero", Name: "hurt", Ask: func(s any, _ *flow.Turn) bool { return s.(*hero).doc.Data.Hurt }},
	},
	Events: []flow.Event{{
		Name: "slain", Type: reflect.TypeFor[slain](), Fields: []flow.Param{{Name: "monster", Type: flow.Int}},
		Field: func(e any, _ int) flow.Value { return flow.IntOf(e.(slain).Monster) },
	}},
}

var quests = fstest.MapFS{
	"wolves.json": {Data: []byte(`{"self": "hero", "root": {"id": "q1aa", "steps": [
		{"id": "of3r", "do": "say", "with": {"text": "Wolves took my sheep. Kill five of them!"}},
		{"id": "hu7t", "on": "slain", "where": {"monster": 2}, "times": 5, "within": "7d", "else": "lt4e"},
		{"id": "pa6y", "do": "pay", "with": {"gold": 100}, "next": "end"},
		{"id": "lt4e", "do": "say", "with": {"text": "Too late: the sheep are gone."}}]}}`)},
	"bounty.json": {Data: []byte(`{"self": "hero", "root": {"id": "r", "repeat": {"id": "s", "steps": [
		{"id": "o", "on": "slain", "where": {"monster": 2}, "times": 3}, {"id": "p", "do": "pay", "with": {"gold": 10}}]}}}`)},
	"medic.json": {Data: []byte(`{"self": "hero", "root": {"id": "r", "steps": [{"id": "u", "until": [{"ask": "hurt"}]}, {"id": "s", "do": "say", "with": {"text": "Medic!"}}]}}`)},
}

// startHeroes starts a node by itself; stop ends it in order, or as a crash does.
func startHeroes(t *testing.T, store orm.Store, files fstest.MapFS, options ...troupe.Option) (node *troupe.Node, stop func(crash bool)) {
	t.Helper()
	charts, err := flow.Open(flow.Config{Palettes: []flow.Palette{heroPalette}, Files: files})
	require.NoError(t, err)
	db, err := orm.Open(t.Context(), store, orm.Config{Types: []*orm.Type{heroes}})
	require.NoError(t, err)
	node, err = troupe.New(troupe.Config{})
	require.NoError(t, err)
	troupe.Provide(node, db)
	troupe.Provide(node, charts)
	if options == nil {
		options = []troupe.Option{troupe.IdleAfter(time.Minute)}
	}
	require.NoError(t, node.Register(troupe.Virtual[hero]("hero", options...)))
	require.NoError(t, node.Start(t.Context()))
	return node, func(crash bool) {
		if crash {
			node.Abort()
		} else {
			require.NoError(t, node.Stop(t.Context()))
		}
		require.NoError(t, db.Close(t.Context()))
	}
}

func invoke(t *testing.T, n *troupe.Node, method string, args ...any) (data heroData) {
	t.Helper()
	var result any
	if method == "Look" {
		result = &data
	}
	require.NoError(t, n.Call(t.Context(), troupe.ID("hero", 1), method, result, args...))
	return data
}

// TestQuestForAWeek: what a quest waits for comes while its player is not in memory.
func TestQuestForAWeek(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		n, stop := startHeroes(t, store, quests)
		invoke(t, n, "Begin", "wolves")
		for range 3 {
			invoke(t, n, "Slew", 2, false)
		}
		invoke(t, n, "Slew", 1, false)
		time.Sleep(5 * time.Minute)
		require.Zero(t, n.Active("hero"), "a quest keeps nobody in memory")
		stop(false)
		time.Sleep(6 * 24 * time.Hour)
		n, stop = startHeroes(t, store, quests)
		invoke(t, n, "Slew", 2, false)
		require.Len(t, invoke(t, n, "Look").Quests, 1)
		stop(false)
		time.Sleep(2 * 24 * time.Hour)
		n, stop = startHeroes(t, store, quests)
		invoke(t, n, "Slew", 2, false)
		data := invoke(t, n, "Look")
		require.Equal(t, []string{"Wolves took my sheep. Kill five of them!", "Too late: the sheep are gone."}, data.Said)
		require.Empty(t, data.Quests)
		require.Zero(t, data.Gold)
		stop(false)
	})
}

// TestRewardsAndProgressAgree is FC5: whenever the node dies.
func TestRewardsAndProgressAgree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 1))
		store := ormtest.NewMemory()
		n, stop := startHeroes(t, store, quests)
		invoke(t, n, "Begin", "bounty")
		most := int64(0)
		for range 300 {
			invoke(t, n, "Slew", 2, random.IntN(3) == 0)
			time.Sleep(time.Duration(random.IntN(600)) * time.Millisecond)
			if random.IntN(10) == 0 {
				stop(random.IntN(2) == 0)
				n, stop = startHeroes(t, store, quests)
			}
			data := invoke(t, n, "Look")
			if len(data.Quests) == 0 { // the crash came before the first save
				require.Zero(t, data.Wolves)
				invoke(t, n, "Begin", "bounty")
				continue
			}
			require.Equal(t, data.Wolves/3*10, data.Gold)
			most = max(most, data.Wolves)
		}
		require.Greater(t, most, int64(100))
		stop(false)
	})
}

// TestQuestionsOfRuns: a question is asked again when the actor has done something.
func TestQuestionsOfRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, stop := startHeroes(t, ormtest.NewMemory(), quests)
		invoke(t, n, "Begin", "medic")
		time.Sleep(10 * time.Second)
		invoke(t, n, "Hurt")
		time.Sleep(time.Second)
		require.Equal(t, []string{"Medic!"}, invoke(t, n, "Look").Said)
		stop(false)
	})
}

func heroChart(root string) *fstest.MapFile {
	return &fstest.MapFile{Data: []byte(`{"self": "hero", "root": ` + root + `}`)}
}

// TestNextQuestHearsEvents is FC4 for a run that a chart function begins.
func TestNextQuestHearsEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		files := maps.Clone(quests)
		files["intro.json"] = heroChart(`{"id": "r", "steps": [{"id": "o", "on": "slain"}, {"id": "n", "do": "offer", "with": {"quest": "bounty"}}]}`)
		n, stop := startHeroes(t, ormtest.NewMemory(), files)
		defer stop(false)
		invoke(t, n, "Begin", "intro")
		invoke(t, n, "Blast", 3)
		require.Zero(t, invoke(t, n, "Look").Gold, "the first kill came before the quest")
		invoke(t, n, "Blast", 1)
		require.EqualValues(t, 10, invoke(t, n, "Look").Gold)
	})
}

// TestIdleActorLeavesAndCatchesUp: the timers of a run keep no actor in memory, and the first
// message after that finds all that was due.
func TestIdleActorLeavesAndCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, stop := startHeroes(t, ormtest.NewMemory(), fstest.MapFS{"rent.json": heroChart(`{"id": "r", "while": [{"ask": "hurt", "not": true}],
			"repeat": {"id": "s", "steps": [{"id": "w", "wait": "20s"}, {"id": "p", "do": "pay", "with": {"gold": 1}}]}}`)})
		defer stop(false)
		// An actor that runs during the idle sweep counts as used, so the run's timers must fall between the sweeps.
		invoke(t, n, "Look")
		time.Sleep(time.Second)
		invoke(t, n, "Begin", "rent")
		time.Sleep(10*time.Minute + time.Second)
		require.Zero(t, n.Active("hero"))
		require.EqualValues(t, 30, invoke(t, n, "Look").Gold)
		for range 10 {
			time.Sleep(45 * time.Second)
			require.Equal(t, 1, n.Active("hero"), "messages still count as use")
			invoke(t, n, "Look")
		}
	})
}

// TestLongWaitEndsOnTime: an actor that stays in memory needs no message for it.
func TestLongWaitEndsOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, stop := startHeroes(t, ormtest.NewMemory(), fstest.MapFS{"nap.json": heroChart(`{"id": "w", "wait": "25m"}`)}, troupe.IdleAfter(-1))
		defer stop(false)
		charts, _ := troupe.Service[*flow.Charts](n)
		invoke(t, n, "Begin", "nap")
		time.Sleep(25*time.Minute - time.Second)
		require.Len(t, charts.Runs(troupe.ID("hero", 1)), 1)
		time.Sleep(2 * time.Second)
		require.Empty(t, charts.Runs(troupe.ID("hero", 1)))
	})
}

// standing returns how many runs of a chart there are, and how many of them stand still.
func standing(t *testing.T, n *troupe.Node, chart string) []int {
	t.Helper()
	charts, _ := troupe.Service[*flow.Charts](n)
	census, err := charts.Census(chart)
	require.NoError(t, err)
	sights := charts.Runs(troupe.ID("hero", 1))
	require.Len(t, sights, 1)
	require.Equal(t, chart, sights[0].Chart)
	require.Equal(t, census.Held == 1, sights[0].Held)
	return []int{census.Runs, census.Held}
}

// TestRunsHearOfVersions: a run that waits for an event only notices that its box is gone, and goes on
// at once when the chart says where.
func TestRunsHearOfVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		files := maps.Clone(quests)
		n, stop := startHeroes(t, ormtest.NewMemory(), files)
		charts, _ := troupe.Service[*flow.Charts](n)
		invoke(t, n, "Begin", "wolves")
		require.Equal(t, []int{1, 0}, standing(t, n, "wolves"))
		change := func(moved string) {
			files["wolves.json"] = &fstest.MapFile{Data: []byte(`{"self": "hero", "moved": {` + moved + `}, "root": {"id": "q1aa", "steps": [
				{"id": "of3r", "do": "say", "with": {"text": "again"}}, {"id": "pa6y", "do": "pay", "with": {"gold": 7}}]}}`)}
			require.NoError(t, charts.Reload())
			invoke(t, n, "Hurt") // anything that the actor does
			time.Sleep(time.Second)
		}
		change("")
		require.Equal(t, []int{1, 1}, standing(t, n, "wolves"))
		require.Zero(t, invoke(t, n, "Look").Gold)
		change(`"hu7t": "pa6y"`)
		data := invoke(t, n, "Look")
		require.Equal(t, int64(7), data.Gold)
		require.Len(t, data.Said, 1)
		require.Empty(t, data.Quests)
		stop(false)
	})
}

// TestRunsStandStill is FC6: a run whose box is gone waits for a chart that has it, or
// says where it goes on.
func TestRunsStandStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := ormtest.NewMemory()
		n, stop := startHeroes(t, store, quests)
		invoke(t, n, "Begin", "wolves")
		stop(false)
		other := fstest.MapFS{"wolves.json": {Data: []byte(`{"self": "hero", "root": {"id": "q1aa", "steps": [
			{"id": "new1", "do": "say", "with": {"text": "again"}}, {"id": "new2", "on": "slain"}, {"id": "pay", "do": "pay", "with": {"gold": 1}}]}}`)}}
		n, stop = startHeroes(t, store, other)
		invoke(t, n, "Slew", 2, false)
		data := invoke(t, n, "Look")
		require.Len(t, data.Said, 1)
		require.Len(t, data.Quests, 1)
		require.Equal(t, []int{1, 1}, standing(t, n, "wolves"))
		stop(false)
		n, stop = startHeroes(t, store, fstest.MapFS{"other.json": quests["medic.json"]})
		invoke(t, n, "Slew", 2, false)
		require.Equal(t, []int{1, 1}, standing(t, n, "wolves"), "the whole chart is gone")
		require.Len(t, invoke(t, n, "Look").Quests, 1)
		stop(false)
		other["wolves.json"].Data = append([]byte(`{"moved": {"hu7t": "new2"}, `), other["wolves.json"].Data[1:]...)
		n, stop = startHeroes(t, store, other)
		invoke(t, n, "Slew", 2, false)
		invoke(t, n, "Slew", 2, false)
		data = invoke(t, n, "Look")
		require.Len(t, data.Said, 1)
		require.Empty(t, data.Quests)
		require.Equal(t, int64(1), data.Gold)
		stop(false)
	})
}

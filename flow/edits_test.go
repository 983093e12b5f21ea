// SPDX-License-Identifier: MIT

package flow_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/troupetest"
)

const naps = `{"self": "den", "root": {"id": "r", "steps": [{"id": "a", "wait": "1s"}, {"id": "b", "wait": "2s"}]}}`

// studio is a cluster in which each node has a folder of its own.
type studio struct {
	*troupetest.Cluster
	t      *testing.T
	mu     sync.Mutex
	charts [3]*flow.Charts
	sets   [3]*rollout.Set
	log    bytes.Buffer // warnings of the charts
}

func (s *studio) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(line)
}

// warnings returns what was logged since the last call.
func (s *studio) warnings() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.log.Next(s.log.Len()))
}

func startStudio(t *testing.T, dirs [3]string) *studio {
	s := &studio{t: t}
	s.Cluster = troupetest.Start(t, troupetest.Config{Disk: true, Setup: func(i int, n *troupe.Node) {
		charts, err := flow.Open(flow.Config{
			Palettes: []flow.Palette{denPalette(true)}, Dir: dirs[i], Logger: slog.New(slog.NewTextHandler(s, &slog.HandlerOptions{Level: slog.LevelWarn})),
			Files: fstest.MapFS{"wolf.json": {Data: []byte(naps)}, "bear.json": {Data: []byte(naps)}},
		})
		require.NoError(t, err)
		set, err := charts.Join(n)
		require.NoError(t, err)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.charts[i], s.sets[i] = charts, set
	}})
	time.Sleep(2 * time.Second)
	return s
}

func tempDirs(t *testing.T) [3]string { return [3]string{t.TempDir(), t.TempDir(), t.TempDir()} }

func (s *studio) edit(node int, chart, from, to string) flow.Saved {
	s.t.Helper()
	base := s.charts[node].Texts()[chart]
	require.Contains(s.t, string(base), from)
	saved, err := s.charts[node].Save(chart, []byte(strings.Replace(string(base), from, to, 1)), base)
	require.NoError(s.t, err)
	return saved
}

func (s *studio) apply(node int, to rollout.Option) error {
	files, based, err := s.charts[node].Edited(s.t.Context(), s.sets[node])
	if err != nil {
		return err
	}
	return s.sets[node].Apply(s.t.Context(), files, "", based, to)
}

func (s *studio) active(chart string) string { return string(s.sets[2].Active().Files[chart+".json"]) }

func TestOnlyApplyChangesWhatRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dirs := tempDirs(t)
		require.NoError(t, os.WriteFile(filepath.Join(dirs[0], "fox.json"), []byte(naps), 0o600))
		s := startStudio(t, dirs)
		built := s.charts[1].Version("wolf")
		runsBuild := func(when string) {
			for _, charts := range s.charts {
				require.NoError(t, charts.Reload())
				require.Equal(t, []string{"bear", "wolf"}, charts.Names(), when)
				require.Equal(t, built, charts.Version("wolf"), when)
				_, err := flow.Begin[den](charts, "fox")
				require.ErrorIs(t, err, flow.ErrNoChart, when)
			}
		}
		s.edit(0, "wolf", "1s", "7s")
		runsBuild("after Save")

		require.NoError(t, s.apply(0, rollout.AtOnce()))
		require.NotEqual(t, built, s.charts[1].Version("wolf"))
		fox, err := flow.Begin[den](s.charts[1], "fox")
		require.NoError(t, err)
		require.Equal(t, flow.Running, fox.Step(&den{}, time.Now()))
		applied := s.charts[1].Texts()

		require.NoError(t, s.sets[1].Undo(t.Context(), ""))
		runsBuild("after Undo")
		require.Equal(t, flow.Failed, fox.Step(&den{}, time.Now()))
		require.Equal(t, s.charts[0].BuiltIn(), s.charts[0].Texts(), "the next Apply does not bring it back")
		require.NoError(t, s.charts[2].Restore(applied))
		require.Equal(t, applied, s.charts[2].Texts())
		runsBuild("after Restore")
	})
}

func TestEditsStartFromActiveVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startStudio(t, tempDirs(t))
		s.edit(0, "wolf", "1s", "7s")
		s.edit(1, "wolf", "2s", "8s")
		require.NoError(t, s.apply(0, rollout.AtOnce()))
		require.NoError(t, s.apply(1, rollout.AtOnce()))
		require.Regexp(t, `(?s)7s.*8s`, s.active("wolf"), "edits of different boxes are merged")

		s.edit(1, "wolf", "7s", "1s")
		require.NoError(t, s.apply(1, rollout.AtOnce()))
		s.Stop(0)
		s.Restart(0)
		time.Sleep(15 * time.Second)
		s.edit(0, "bear", "1s", "9s")
		require.NoError(t, s.apply(0, rollout.AtOnce()))
		require.NotContains(t, s.active("wolf"), "7s", "a file that was applied is not applied again")
		require.Contains(t, s.active("bear"), "9s")
	})
}

func TestStaleEditIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startStudio(t, tempDirs(t))
		s.edit(0, "wolf", "1s", "7s")
		s.edit(1, "wolf", "1s", "8s")
		require.NoError(t, s.apply(0, rollout.AtOnce()))
		require.ErrorIs(t, s.apply(1, rollout.AtOnce()), rollout.ErrStale)
		require.Equal(t, map[string][]string{"wolf": {"a"}}, s.charts[1].Stale())
		saved := s.edit(1, "wolf", "2s", "3s")
		require.Equal(t, []string{"a"}, saved.Twice)
		_, err := s.charts[1].Save("wolf", saved.Text, saved.Base)
		require.NoError(t, err)
		require.NoError(t, s.apply(1, rollout.AtOnce()))
		require.Regexp(t, `(?s)8s.*3s`, s.active("wolf"))

		s.edit(0, "bear", "1s", "4s")
		require.NoError(t, s.apply(0, rollout.Share(0.1)))
		s.edit(1, "wolf", "8s", "5s")
		require.ErrorContains(t, s.apply(1, rollout.AtOnce()), "is in canary")
		s.edit(0, "bear", "4s", "6s")
		require.NoError(t, s.apply(0, rollout.AtOnce()), "the node of the trial may go on")
	})
}

func TestChartsThatDoNotRunAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dirs := tempDirs(t)
		require.NoError(t, os.WriteFile(filepath.Join(dirs[0], "fox.json"), []byte(naps), 0o600))
		s := startStudio(t, dirs)
		require.Contains(t, s.warnings(), `does not run until it is applied" chart=fox`)
		_, err := flow.Begin[den](s.charts[0], "fox")
		require.ErrorContains(t, err, "not in the active version")
		s.edit(0, "wolf", "1s", "7s")
		require.Empty(t, s.warnings())
		require.NoError(t, s.charts[0].Reload())
		require.Contains(t, s.warnings(), `until they are applied" charts="[fox wolf]"`)
		require.NoError(t, s.apply(0, rollout.AtOnce()))
		require.NoError(t, s.charts[0].Reload())
		require.Empty(t, s.warnings())

		require.NoError(t, s.sets[0].Apply(t.Context(), map[string][]byte{"wolf.json": []byte(naps)}, "", rollout.AtOnce()))
		s.Stop(1)
		s.warnings()
		s.Restart(1) // as a build that has added bear
		time.Sleep(15 * time.Second)
		require.Regexp(t, `lacks charts of this build.* charts=\[bear\]`, s.warnings())
		_, err = flow.Begin[den](s.charts[1], "bear")
		require.ErrorIs(t, err, flow.ErrNoChart)
		require.ErrorContains(t, err, "not in the active version")
	})
}

func TestMisnamedChartsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startStudio(t, [3]string{})
		chart := []byte(naps)
		for cause, files := range map[string]map[string][]byte{
			"bear is not loaded: rename it to bear.json": s.charts[0].BuiltIn(),
			"wolf.jsn is not loaded":                     {"wolf.jsn": chart},
			"wolf.json.txt is not loaded":                {"wolf.json.txt": chart, "bear.json": chart},
			"are the same chart":                         {"wolf.json": chart, "wolf.JSON": chart},
		} {
			require.ErrorContains(t, s.sets[0].Apply(t.Context(), files, "", rollout.AtOnce()), cause)
		}
		notes := map[string][]byte{"wolf.json": chart, "README": []byte("wolves"), "notes.txt": nil}
		require.NoError(t, s.sets[0].Apply(t.Context(), notes, "", rollout.AtOnce()))
	})
}

// tester is an actor that is not running.
type tester struct{ *troupe.Node }

func (tester) Ref() troupe.Ref { return troupe.ID("den", 7) }

func TestTestersGetNewChart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := startStudio(t, tempDirs(t))
		_, err := s.charts[0].Save("fox", []byte(naps), nil)
		require.NoError(t, err)
		require.NoError(t, s.apply(0, rollout.Only(tester{}.Ref())))
		_, err = flow.Begin[den](s.charts[1].In(tester{s.Node(1)}), "fox")
		require.NoError(t, err)
		_, err = flow.Begin[den](s.charts[1], "fox")
		require.ErrorIs(t, err, flow.ErrNoChart)
	})
}

// SPDX-License-Identifier: MIT

package admin_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/troupetest"
)

type pet struct{ troupe.Actor }

func (p *pet) Where(context.Context) (string, error) { return p.Node().Name(), nil }

// cluster starts four nodes with a desk, of which the last is a gate only.
func cluster(t *testing.T, answer func(d *admin.Desk)) *troupetest.Cluster {
	return troupetest.Start(t, troupetest.Config{
		Nodes: 4,
		Kinds: func(int) []troupe.Kind { return []troupe.Kind{troupe.Virtual[pet]("pet")} },
		Roles: func(n int) []string {
			if n == 3 {
				return []string{"gate"}
			}
			return nil
		},
		Setup: func(_ int, n *troupe.Node) {
			d, err := admin.Join(n, admin.Config{Allow: everybody})
			require.NoError(t, err)
			d.Answer("name", func(_ context.Context, q admin.Question) (any, error) {
				var hello string
				if err := q.Read(&hello); err != nil {
					return nil, err
				}
				return hello + " " + n.Name(), nil
			})
			if answer != nil {
				answer(d)
			}
		},
	})
}

// names asks all nodes and returns what they said, how many were silent and how long it took.
func names(t *testing.T, d *admin.Desk, hello string) (said, silent []string, took time.Duration) {
	t.Helper()
	begin := time.Now()
	answers, err := d.AskAll(bg, "name", hello)
	require.NoError(t, err)
	for _, a := range answers {
		var s string
		if err := a.Read(&s); err == nil {
			said = append(said, s)
		}
	}
	return said, admin.Silent(answers), time.Since(begin)
}

func TestAskAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := cluster(t, nil)
		d := admin.Of(c.Node(0))
		said, silent, _ := names(t, d, "I am")
		require.Equal(t, []string{"I am n0", "I am n1", "I am n2", "I am n3"}, said, "the gate, too")
		require.Empty(t, silent)

		c.Isolate(2)
		said, silent, took := names(t, d, "still")
		require.Equal(t, []string{"still n0", "still n1", "still n3"}, said)
		require.Equal(t, []string{"n2"}, silent)
		require.Less(t, took, 500*time.Millisecond)
		c.Heal()
		time.Sleep(10 * time.Second)
		_, silent, _ = names(t, d, "again")
		require.Empty(t, silent)

		c.Pause(1)
		_, silent, took = names(t, d, "paused")
		require.Equal(t, []string{"n1"}, silent)
		require.Less(t, took, 500*time.Millisecond)
		c.Resume(1)

		// Without a quorum whoever can be reached still answers.
		c.Isolate(1)
		c.Isolate(2)
		time.Sleep(15 * time.Second)
		require.False(t, c.Node(0).Health().Ready)
		said, _, _ = names(t, d, "alone")
		require.Contains(t, said, "alone n0")
		c.Heal()
		time.Sleep(10 * time.Second)
	})
}

// TestBadAnswers: what one question does must not keep a node from answering others.
func TestBadAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var release atomic.Pointer[chan struct{}]
		ch := make(chan struct{})
		release.Store(&ch)
		c := cluster(t, func(d *admin.Desk) {
			d.Answer("hangs", func(context.Context, admin.Question) (any, error) { <-*release.Load(); return 1, nil })
			d.Answer("large", func(context.Context, admin.Question) (any, error) { return strings.Repeat("x", admin.MaxAnswer), nil })
			d.Answer("panics", func(context.Context, admin.Question) (any, error) { panic("no") })
			d.Answer("fails", func(context.Context, admin.Question) (any, error) { return nil, errors.New("<b>why</b>") })
		})
		d := admin.Of(c.Node(0))
		for name, want := range map[string]string{
			"hangs": "", "large": "the limit is", "panics": "no", "fails": "<b>why</b>", "unheard": "unknown admin query",
		} {
			begin := time.Now()
			answers, err := d.AskAll(bg, name, nil)
			require.NoError(t, err)
			require.Len(t, admin.Silent(answers), 4, name)
			require.ErrorContains(t, answers[1].Err, want, name)
			require.Less(t, time.Since(begin), 500*time.Millisecond)
			said, _, _ := names(t, d, "after "+name)
			require.Len(t, said, 4)
		}
		time.Sleep(2 * time.Second)
		answers, err := d.AskAll(bg, "hangs", nil)
		require.NoError(t, err)
		require.ErrorContains(t, answers[2].Err, "still busy")
		close(ch)
		time.Sleep(2 * time.Second)
		answers, err = d.AskAll(bg, "hangs", nil)
		require.NoError(t, err)
		require.Empty(t, admin.Silent(answers))
	})
}

// TestShared: those who look at the same time ask once, until somebody acts.
func TestShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked atomic.Int32
		c := cluster(t, func(d *admin.Desk) {
			d.Answer("count", func(context.Context, admin.Question) (any, error) { return asked.Add(1), nil })
		})
		d := admin.Of(c.Node(0))
		for range 5 {
			go func() { _, _ = d.AskAll(bg, "count", nil) }()
		}
		synctest.Wait()
		require.EqualValues(t, 4, asked.Load(), "once per node")
		page := &acting{desk: d}
		d.Mount("gifts", page)
		require.Equal(t, http.StatusOK, send(d, "POST", "/gifts/", `{"why":"x"}`, nil).Code)
		_, err := d.AskAll(bg, "count", nil)
		require.NoError(t, err)
		require.EqualValues(t, 8, asked.Load())
		time.Sleep(time.Second)
		_, err = d.AskAll(bg, "count", nil)
		require.NoError(t, err)
		require.EqualValues(t, 12, asked.Load())
	})
}

func TestAskActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := cluster(t, nil)
		var got string
		require.ErrorIs(t, admin.Of(c.Node(0)).Ask(bg, troupe.ID("pet", 1), "name", "at", &got), admin.ErrNowhere)
		for id := range int64(12) {
			ref := troupe.ID("pet", id)
			var lives string
			require.NoError(t, c.Node(1).Call(bg, ref, "Where", &lives))
			time.Sleep(time.Second) // until the other nodes have heard of it
			for n := range 3 {
				node, ok := c.Node(n).Inspect().Where(ref)
				require.True(t, ok)
				require.Equal(t, lives, node)
				require.NoError(t, admin.Of(c.Node(n)).Ask(bg, ref, "name", "at", &got))
				require.Equal(t, "at "+lives, got)
			}
		}
	})
}

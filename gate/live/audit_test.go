// SPDX-License-Identifier: MIT

package live_test

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/gate/live"
)

// tables runs a test with a node whose tables somebody can look at.
func tables(t *testing.T, fn func(t *testing.T, n *troupe.Node, look func(actor, may string) (int, []live.Picture))) {
	synctest.Test(t, func(t *testing.T) {
		n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		desk, err := admin.Join(n, admin.Config{Allow: func(r *http.Request, act admin.Act) (string, error) {
			var most admin.Right
			if most.UnmarshalText([]byte(r.Header.Get("May"))) != nil || act.Right > most {
				return "", admin.ErrDenied
			}
			return "ada", nil
		}})
		require.NoError(t, err)
		require.NoError(t, n.Register(troupe.Virtual[table]("table"), troupe.Virtual[pet]("pet")))
		desk.Mount("live", live.Handler(n))
		require.NoError(t, n.Start(t.Context()))
		fn(t, n, func(actor, may string) (int, []live.Picture) {
			r := httptest.NewRequest(http.MethodGet, "/live/views?actor="+actor, nil)
			r.Header.Set("May", may)
			w := httptest.NewRecorder()
			desk.ServeHTTP(w, r)
			var views []live.Picture
			if w.Code == http.StatusOK {
				require.NoError(t, json.Unmarshal(w.Body.Bytes(), &views))
			}
			return w.Code, views
		})
		require.NoError(t, n.Stop(t.Context()))
	})
}

type pet struct{ troupe.Actor }

func edit(t *testing.T, n *troupe.Node, fn func(t *table)) {
	t.Helper()
	require.NoError(t, n.Call(t.Context(), troupe.ID("table", 1), "Edit", nil, fn))
}

func TestAudit(t *testing.T) {
	tables(t, func(t *testing.T, n *troupe.Node, _ func(string, string) (int, []live.Picture)) {
		var seen []string
		note := func(c live.Change) { seen = append(seen, c.Who+" "+c.Path+" "+string(c.Before)+" "+string(c.After)) }
		edit(t, n, func(tb *table) {
			tb.state.Data.Turn = 1
			tb.view.Audit(note)
		})
		settle()
		require.Empty(t, seen, "what was there before")
		edit(t, n, func(tb *table) {
			tb.state.Data.Turn = 2
			tb.state.Data.Cards = map[int64][]string{7: {"ace"}}
		})
		settle()
		require.Equal(t, []string{"all Turn 1 2", `each Cards[7] null ["ace"]`}, seen)
		edit(t, n, func(tb *table) { tb.view.Audit(nil); tb.state.Data.Turn = 3 })
		settle()
		require.Len(t, seen, 2)
		edit(t, n, func(tb *table) { tb.view.Audit(note) })
		edit(t, n, func(tb *table) { tb.state.Data.Turn = 4 })
		settle()
		require.Equal(t, "all Turn 3 4", seen[2])
		edit(t, n, func(tb *table) { tb.state.Data.Turn = 5; tb.Passivate() })
		settle()
		require.Equal(t, "all Turn 4 5", seen[3], "the last turn counts, too")
	})
}

// TestWhoIsLookedAt: changes are noted while somebody looks, at most 64, and not for ever.
func TestWhoIsLookedAt(t *testing.T) {
	tables(t, func(t *testing.T, n *troupe.Node, look func(actor, may string) (int, []live.Picture)) {
		code, _ := look("table/1", "look")
		require.Equal(t, http.StatusForbidden, code, "it is personal")
		code, views := look("table/1", "read")
		require.Equal(t, http.StatusOK, code)
		require.Nil(t, views, "to look activates nobody")
		code, _ = look("table", "read")
		require.Equal(t, http.StatusBadRequest, code)

		edit(t, n, func(tb *table) { tb.state.Data.Turn = 1 })
		_, views = look("table/1", "read")
		require.Len(t, views, 1)
		require.Equal(t, "live_test.hands", views[0].Type)
		require.Empty(t, views[0].Changes)
		require.Equal(t, map[string]int{"Turn": 2}, views[0].Bytes)
		for range 70 {
			edit(t, n, func(tb *table) { tb.state.Data.Turn++ })
			settle()
			look("table/1", "read")
		}
		_, views = look("table/1", "read")
		require.Len(t, views[0].Changes, 64)
		require.Equal(t, "71", string(views[0].Changes[0].After))

		time.Sleep(time.Minute) // nobody looks
		for range 3 {
			edit(t, n, func(tb *table) { tb.state.Data.Turn++ })
			settle()
		}
		_, views = look("table/1", "read")
		require.Empty(t, views[0].Changes)
		_, views = look("pet/1", "read")
		require.Nil(t, views)
	})
}

func TestHandlerWithoutDesk(t *testing.T) {
	n, err := troupe.New(troupe.Config{})
	require.NoError(t, err)
	w := httptest.NewRecorder()
	live.Handler(n).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
	require.Equal(t, http.StatusForbidden, w.Code)
	require.Contains(t, w.Body.String(), "admin.Join")
	require.NoError(t, n.Stop(t.Context()))
}

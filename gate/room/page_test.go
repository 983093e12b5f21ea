// SPDX-License-Identifier: MIT

package room_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
)

const lookToken, readToken, supportToken = "token-that-may-look", "token-that-may-read", "token-of-the-support"

// withOperators hides the room table/hidden from all users.
func withOperators(audit *logBuffer) func(int) server.Config {
	byToken := admin.Token(
		admin.Holder{User: "look", Token: lookToken, Most: admin.Look},
		admin.Holder{User: "read", Token: readToken, Most: admin.Read},
		admin.Holder{User: "support", Token: supportToken, Most: admin.SupportRole},
	)
	return func(node int) server.Config {
		cfg := assembly(node)
		cfg.Admin.Audit = func(_ context.Context, e admin.Entry) error { return json.NewEncoder(audit).Encode(e) }
		cfg.Admin.Allow = func(r *http.Request, act admin.Act) (string, error) {
			if act.Ref.Name == "hidden" {
				return "", admin.ErrDenied
			}
			return byToken(r, act)
		}
		return cfg
	}
}

// askPage sends a POST if there is a body, and checks the status.
func (w *world) askPage(token, path, body string, status int) string {
	w.t.Helper()
	request, response := httptest.NewRequest(http.MethodGet, "/troupe-rooms/"+path, strings.NewReader(body)), httptest.NewRecorder()
	if body != "" {
		request.Method = http.MethodPost
	}
	request.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	w.Server(0).Admin().ServeHTTP(response, request)
	require.Equal(w.t, status, response.Code, response.Body)
	return response.Body.String()
}

// roomsOnPage returns the rooms of all pages.
func (w *world) roomsOnPage(text, state string) (refs []string) {
	w.t.Helper()
	var page struct {
		Rooms []struct{ Ref string }
		Next  string
	}
	for {
		query := fmt.Sprintf(`{"text": %q, "state": %q, "after": %q}`, text, state, page.Next)
		require.NoError(w.t, json.Unmarshal([]byte(w.askPage(readToken, "list", query, http.StatusOK)), &page))
		require.LessOrEqual(w.t, len(page.Rooms), 50)
		for _, r := range page.Rooms {
			refs = append(refs, r.Ref)
		}
		if page.Next == "" {
			return refs
		}
	}
}

func TestPageListsRestingRooms(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	inGame(t, 1, withOperators(&logBuffer{}), func(t *testing.T, w *world) {
		var want []string
		for i := range int64(53) {
			key := fmt.Sprintf("t%02d", i)
			require.NoError(t, w.open("table", key, "slow", 2*i+1, 2*i+2))
			want = append(want, "table/"+key)
		}
		require.NoError(t, w.open("table", "hidden", "slow", 201, 202))
		_, err := w.connect(200).CreateParty(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, w.roomsOnPage("", "running"))
		ranked := w.askPage(readToken, "list", `{"ranked": true, "busy": ["table/hidden", "table/t52", "table/t07"]}`, http.StatusOK)
		require.Regexp(t, `^{"rooms":\[{"ref":"table/t52",[^]]*"node":"n0","players":2,.*?"ref":"table/t07".*?"ref":"table/t00"`, ranked)
		require.Equal(t, 50, strings.Count(ranked, `"ref":`))
		time.Sleep(90 * time.Second)

		require.Equal(t, want, w.roomsOnPage("", ""))
		require.Equal(t, want[:1], w.roomsOnPage("player/1", ""))
		require.Equal(t, want[52:], w.roomsOnPage(" Ｔ52 ", ""))
		require.Contains(t, w.askPage(readToken, "show?ref=player/3", "", http.StatusOK), `"table/t01"`)
		require.Contains(t, w.askPage(readToken, "show?ref=table/t01", "", http.StatusOK), `"player/4"`)
		for _, ref := range []string{"player/200", "player/201", "player/999", "table/unknown", "guild/1"} {
			require.Equal(t, "null\n", w.askPage(readToken, "show?ref="+ref, "", http.StatusOK), ref)
		}
		time.Sleep(5 * time.Second)
		require.Equal(t, want, w.roomsOnPage("", "resting"))
		_, err = w.Node(0).Inspect().Status(t.Context(), troupe.Name("table", "t01"))
		require.ErrorIs(t, err, troupe.ErrNoActor)
	})
}

func TestPageAbortsWithPermission(t *testing.T) {
	var audit logBuffer
	inGame(t, 1, withOperators(&audit), func(t *testing.T, w *world) {
		ann := w.seat("table", "", 1, 2)[0]
		const abort = `{"ref": "table/first", "why": "ticket 7"}`
		w.askPage(lookToken, "list", "{}", http.StatusForbidden)
		w.askPage(lookToken, "show?ref=player/1", "", http.StatusForbidden)
		w.askPage(readToken, "list", `{"state": "asleep"}`, http.StatusBadRequest)
		w.askPage(readToken, "abort", abort, http.StatusForbidden)
		w.askPage(supportToken, "abort", `{"ref": "table/first"}`, http.StatusBadRequest)
		w.askPage(supportToken, "abort", `{"ref": "player/1", "why": "a mistake"}`, http.StatusBadRequest)
		require.Empty(t, w.roomsOnPage("", "aborted"))

		w.askPage(supportToken, "abort", abort, http.StatusOK)
		require.Equal(t, []string{"table/first"}, w.roomsOnPage("", "aborted"))
		require.Regexp(t, `"user":"support".*AbortRoom.*ticket 7`, audit.String())
		require.Contains(t, w.askPage(supportToken, "abort", abort, http.StatusOK), "unchanged")
		w.within(5*time.Second, "the seat is free", func() bool { return !ann.me().At.Playing })
	})
}

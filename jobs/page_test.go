// SPDX-License-Identifier: MIT

package jobs_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/server"
)

var holders = []admin.Holder{
	{User: "viewer", Token: token(admin.Look), Most: admin.Look},
	{User: "reader", Token: token(admin.Read), Most: admin.Read},
	{User: "support", Token: token(admin.Change), Most: admin.Change},
	{User: "operator", Token: token(admin.Operate), Most: admin.Operate},
}

func token(right admin.Right) string { return "a-token-for-tests-" + right.String() }

type form map[string]any

// http sends a request to the page. It is a GET if body is nil.
func (w *world) http(right admin.Right, path string, body form) (int, string) {
	r := httptest.NewRequest(http.MethodGet, "/jobs/"+path, nil)
	if body != nil {
		data, err := json.Marshal(body)
		require.NoError(w.t, err)
		r = httptest.NewRequest(http.MethodPost, "/jobs/"+path, bytes.NewReader(data))
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+token(right))
	response := httptest.NewRecorder()
	w.Server(0).Admin().ServeHTTP(response, r)
	return response.Code, response.Body.String()
}

// compensation returns a valid form, with changes. A nil value removes a member.
func compensation(changes form) form {
	f := form{"name": "pay", "kind": "player", "step": "Compensate", "args": []string{"5"}, "where": []string{"Realm=1"}, "why": "ticket 5512"}
	maps.Copy(f, changes)
	return f
}

func TestPermissionsAndAudit(t *testing.T) {
	simulate(t, options{players: 4}, func(t *testing.T, w *world) {
		status := func(right admin.Right, path string, body form) int {
			code, _ := w.http(right, path, body)
			return code
		}
		require.Equal(t, http.StatusForbidden, status(admin.Read, "try", compensation(nil)))
		require.Equal(t, http.StatusOK, status(admin.Change, "try", compensation(form{"why": ""})))
		require.Equal(t, http.StatusForbidden, status(admin.Change, "start", compensation(nil)))
		require.Equal(t, http.StatusBadRequest, status(admin.Operate, "start", compensation(form{"why": " "})))
		require.Equal(t, http.StatusOK, status(admin.Operate, "start", compensation(nil)))
		require.Equal(t, http.StatusForbidden, status(admin.Change, "control", form{"do": "cancel", "name": "pay", "why": "x"}))
		require.Equal(t, http.StatusBadRequest, status(admin.Operate, "control", form{"do": "start", "name": "pay", "why": "x"}))
		s := w.await("pay", jobs.Done)
		require.Equal(t, []any{"operator", "ticket 5512", "gold=5", []string{"Realm=1"}}, []any{s.By, s.Why, s.Arguments, s.Where})
		_, text := w.http(admin.Operate, "start", compensation(form{"where": []string{" Realm == 1 "}}))
		require.Contains(t, text, `"existed":true`)
		require.NoError(t, w.pay("pay", 5, realm(1)), "the same job from Go")
		require.Equal(t, map[int64]int{0: 2, 5: 2}, w.paid())

		var audit []string
		for _, e := range w.audit {
			if e.Done {
				audit = append(audit, strings.Join([]string{e.User, e.Do, e.Detail, e.Why, e.Outcome}, "|"))
			}
		}
		require.Equal(t, []string{
			"support|try job|pay player.Compensate(gold=5) where Realm=1|trial|2 actors",
			"operator|start job|pay player.Compensate(gold=5) where Realm=1|ticket 5512|running",
			"operator|start job|pay player.Compensate(gold=5) where Realm=1|ticket 5512|started earlier",
		}, audit)

		for _, path := range []string{"list", "show?name=pay"} {
			_, text = w.http(admin.Look, path, nil)
			require.Contains(t, text, `"arguments":"…","where":["…"]`)
			_, text = w.http(admin.Read, path, nil)
			require.Contains(t, text, `"arguments":"gold=5","where":["Realm=1"]`)
		}
		visits, _, _ := must(server.Shared[*jobs.Jobs](w.Server(w.host()))).JobStats()
		require.Equal(t, int64(2), visits["done"])
	})
}

func must[T any](v T, _ bool) T { return v }

func TestSecretArguments(t *testing.T) {
	simulate(t, options{players: 1}, func(t *testing.T, w *world) {
		reset := compensation(form{"step": "Reset", "args": []string{"hunter2"}})
		var seen strings.Builder
		for _, path := range []string{"try", "start"} {
			code, text := w.http(admin.Operate, path, reset)
			require.Equal(t, http.StatusOK, code, text)
			seen.WriteString(text)
		}
		require.Equal(t, `password="(secret)"`, w.await("pay", jobs.Done).Arguments)
		require.Contains(t, w.store.Documents("player")["player/1"], "hunter2")
		_, text := w.http(admin.Operate, "list", nil)
		require.NotContains(t, fmt.Sprint(seen.String(), text, w.audit), "hunter2")
		require.Contains(t, w.store.Documents("troupe_job")["job:pay"], `"Args":null`, "the arguments end with the job")
	})
}

func TestFormRefusals(t *testing.T) {
	simulate(t, options{players: 4, server: withPlainKinds}, func(t *testing.T, w *world) {
		where := func(filter string) form { return form{"where": []string{filter}} }
		for _, c := range []struct {
			changes form
			want    string
		}{
			{form{"kind": "playr"}, "player"},
			{form{"step": "Play"}, `are ["Add" "Compensate" "Move" "Reset"]`},
			{form{"args": []string{"many"}}, `"many"`},
			{form{"args": nil}, "takes 1 argument"},
			{form{"name": " "}, "name"},
			{form{"where": nil}, "no filter"},
			{form{"all": true}, "only one of"},
			{form{"list": []byte("1")}, "only one of"},
			{form{"where": nil, "list": []byte{}}, "no actors"},
			{form{"where": nil, "list": []byte("1\nx\n")}, "line 2"},
			{form{"were": "typo"}, "were"},
			{where("Gold=1"), `"Realm" "Seen" "Name"`},
			{where("Realm=seven"), `"seven"`},
			{where("Realm=1,2"), "Realm"},
			{where("Realm=99999999999"), "Realm"},
			{where("Realm"), "in quotes"},
			{where("Realm=>1"), "is invalid"},
			{where("Name="), "is invalid"},
			{where("Name=="), "is invalid"},
			{where("Name!=ann AND Realm=1"), "is ambiguous"},
			{where(`Name!="ann", Realm>0`), "is ambiguous"},
			{where("Name!='ann'"), "is ambiguous"},
		} {
			code, text := w.http(admin.Operate, "start", compensation(c.changes))
			var refusal admin.Refusal
			require.NoError(t, json.Unmarshal([]byte(text), &refusal))
			require.Contains(t, refusal.Error, c.want, c.changes)
			require.Contains(t, []int{http.StatusBadRequest, http.StatusNotFound}, code, text)
		}
		_, text := w.http(admin.Look, "list", nil)
		require.Equal(t, "[]\n", text)
		_, text = w.http(admin.Look, "steps", nil)
		require.Contains(t, text, `{"kind":"player","step":"Reset","args":[{"name":"password","type":"string","secret":true}],"fields":["Realm","Seen","Name"]}`)
		require.NotContains(t, text, "Touch")
	})
}

func TestTypedFiltersAndLists(t *testing.T) {
	simulate(t, options{players: 4}, func(t *testing.T, w *world) {
		w.put(map[string]string{"player/@ann": `{"Realm":7,"Name":"a = b","Seen":"2026-01-31T18:30:00Z"}`})
		count := func(changes form) int64 {
			code, text := w.http(admin.Change, "try", compensation(changes))
			require.Equal(t, http.StatusOK, code, text)
			var trial jobs.Trial
			require.NoError(t, json.Unmarshal([]byte(text), &trial))
			return trial.Count
		}
		for filters, want := range map[string]int64{
			"Realm＝７": 1, "Realm != 0": 3, "Realm>=1;Realm<7": 2, "Seen>2026-01-31 18:00": 1, "Seen>2026-02-01": 0,
			"Name=a = b": 1, `Name="a = b"`: 1, `Name=""`: 4, "Name=x' OR 1=1": 0, `Name="'a' and b=c"`: 0,
		} {
			require.Equal(t, want, count(form{"where": strings.Split(filters, ";")}), filters)
		}
		require.Equal(t, int64(5), count(form{"where": nil, "all": true}))
		require.Equal(t, int64(3), count(form{"where": nil, "list": []byte("\ufeffid\r\n1\r\n\r\n1\r\nplayer/2\r\nann\r\n")}))
	})
}

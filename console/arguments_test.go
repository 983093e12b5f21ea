// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/console"
)

type parcel struct {
	To   int64
	From troupe.Ref
	Note string `json:"note"`
}

type courier struct{ troupe.Actor }

func (*courier) Number(_ context.Context, n int64) (string, error) { return fmt.Sprint(n), nil }
func (*courier) Note(_ context.Context, s string) (string, error)  { return s, nil }
func (*courier) Visit(_ context.Context, r troupe.Ref) (string, error) {
	return r.String(), nil
}

func (*courier) Parcel(_ context.Context, p *parcel) (string, error) {
	return fmt.Sprint(p.To, " ", p.From, " ", p.Note), nil
}
func (*courier) Reset(context.Context, int64, reset) error { return nil }

// answer calls a handler of player/1, and returns its result or its error.
func (s *standalone) answer(method string, args ...string) string {
	body, err := json.Marshal(map[string]any{"ref": "player/1", "method": method, "args": args, "why": "x"})
	require.NoError(s.t, err)
	var response struct{ Result, Error string }
	s.send("change", "POST", "/api/call", string(body), &response)
	return response.Result + response.Error
}

func TestArgumentsAsTheConsolePrintsThem(t *testing.T) {
	onNode(t, func(t *testing.T, s *standalone) {
		const id = "8757000000000000001"
		for _, text := range []string{id, "#" + id, "player/" + id, " Zoë 1/2 player/" + id, "player/" + id + " (Zoë)", "player／" + id} {
			require.Equal(t, id, s.answer("Number", text), text)
		}
		for _, text := range []string{"guild/7", "player/ann", "player/007", "player/8757…", "player/1 player/2", "player/1 player/87…", "1/2", "#"} {
			require.Contains(t, s.answer("Number", text), "want int64", text)
		}
		require.Equal(t, "player/7", s.answer("Note", "player/7"))
		require.Equal(t, "guild/reds", s.answer("Visit", "guild/reds"))
		require.Equal(t, "guild/a/b", s.answer("Visit", `{"Kind":"guild","Name":"a/b"}`))
		require.Equal(t, id+" guild/7 #1", s.answer("Parcel", `{"to":"player/`+id+`","From":"guild/7","note":"#1"}`))
		require.Contains(t, s.answer("Parcel", `{"To":1,"To":2}`), "twice")

		var methods []console.Method
		s.get("/api/methods/player", &methods)
		require.Equal(t, []console.Parameter{
			{Name: "To", Type: "int64", Form: "integer"}, {Name: "From", Type: "troupe.Ref", Form: "actor"}, {Name: "note", Type: "string", Form: "text"},
		}, methods[2].Fields["1"])
	}, troupe.Virtual[courier]("player"), troupe.Virtual[courier]("guild"))
}

func TestAuditOmitsArgumentsThatDoNotParse(t *testing.T) {
	onNode(t, func(t *testing.T, s *standalone) {
		require.Contains(t, s.answer("Number", "hunter2"), `got "hunter2"`, "the operator learns the cause")
		for _, args := range [][]string{{"hunter2", "{}"}, {"1", "hunter2"}, {"1", `{"hunter2":1}`}, {"1", `{"Token":hunter2}`}, {"hunter2"}} {
			require.Equal(t, http.StatusBadRequest, s.call("change", "player/1", "Reset", args...), args)
		}
		require.Equal(t, http.StatusOK, s.call("change", "player/1", "Reset", "1", `{"Token":"hunter2"}`))
		require.Len(t, s.audit, 14)
		require.NotContains(t, fmt.Sprint(s.audit), "hunter2")
		require.Contains(t, s.audit[1].Error, troupe.ErrBadArguments.Error())
	}, troupe.Virtual[courier]("player"))
}

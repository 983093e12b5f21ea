// SPDX-License-Identifier: MIT

package remote

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestInactiveActor(t *testing.T) {
	long := strings.Repeat("x", lineBytes)
	for response, want := range map[string]string{
		`"found","documents":[{"field":"doc","data":{"Bag":{"a b":"` + long + `","7":{"N":1}}}}]`: `0 player/1 is not in memory; these are its stored documents doc Bag["a b"] "` + long + `" Bag[7] {"N":1}`,
		`"missing"`: "0 player/1 is not in memory, and the database has no document under its key",
		`"failed","storedError":"the database is down"`: "1 player/1 is not in memory; a call activates it cannot read a stored document: the database is down",
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"ref":"player/1","stored":%s}`, response)
		}))
		code, out, errs := run(t, "actor", "player/1", "-to", server.URL)
		server.Close()
		if got := strings.Join(strings.Fields(fmt.Sprint(code, " ", out, errs)), " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestConstantsOfAnActor(t *testing.T) {
	long := strings.Repeat("x", lineBytes)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const rank = `{"values":{"1":"Member"}}`
		if r.URL.Path == "/api/constants/player" {
			fmt.Fprint(w, `{"documents":{"doc":{"fields":{"Rank":`+rank+`,"Past":{"elem":`+rank+`},"Worn":{"keys":{"2":"Hand"},"elem":{"fields":{"For":`+rank+`}}}}}}}`)
			return
		}
		fmt.Fprint(w, `{"ref":"player/1","stored":"found","documents":[{"field":"doc","data":{"Gold":1,"Past":[7,1],"Rank":1,"Worn":{"2":{"For":1},"3":{"Name":"`+long+`"}}}}]}`)
	}))
	defer server.Close()
	_, out, errs := run(t, "actor", "player/1", "-to", server.URL)
	const want = `Gold 1 Past [7,1] (Member) Rank 1 (Member) Worn[2] (Hand) {"For":1} (Member) Worn[3]`
	if got := strings.Join(strings.Fields(out+errs), " "); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestMessageNamesAClient(t *testing.T) {
	if got := (&message{Method: "Buy", Via: "client"}).String(); !strings.HasSuffix(got, "from a client") {
		t.Errorf("got %s", got)
	}
}

func TestOutboxAsMessages(t *testing.T) {
	for out, want := range map[string]string{
		``: "nothing pending",
		`{"To":{"Kind":"player","ID":1},"Method":"Harvest","At":1798630841636293}`: "reminder Harvest to player/1, 2026-12-30 11:40:41 UTC",
		`{"Number":3,"To":{"Kind":"barn","ID":2},"Method":"Add"}`:                  "message Add to barn/2",
		`{"Number":4,"Method":"Sold"}`:                                             "event Sold",
	} {
		rows := fieldRows("Outbox", []byte(`{"Due":0,"SentAt":0,"Out":[`+out+`]}`), nil)
		if len(rows) != 1 || rows[0][1] != want {
			t.Errorf("got %q, want %s", rows, want)
		}
	}
}

func TestNameWithSlash(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/api/methods/AC":
			http.Error(w, `{"error":"troupe: unknown kind: \"AC\""}`, http.StatusNotFound)
		case "/api/find":
			fmt.Fprint(w, `[{"ref":"player/7"}]`)
		default:
			fmt.Fprintf(w, `{"ref":%q}`, strings.TrimPrefix(r.URL.Path, "/api/actor/"))
		}
	}))
	defer server.Close()
	for text, want := range map[string]string{"AC/DC": "player/7 ", "player/1": "player/1 "} {
		if _, out, errs := run(t, "actor", text, "-to", server.URL); !strings.HasPrefix(out, want) {
			t.Errorf("%s: got %q, want %s", text, out+errs, want)
		}
	}
}

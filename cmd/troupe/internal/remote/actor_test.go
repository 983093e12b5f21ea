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

func TestMessageNamesAClient(t *testing.T) {
	if got := (&message{Method: "Buy", Via: "client"}).String(); !strings.HasSuffix(got, "from a client") {
		t.Errorf("got %s", got)
	}
}

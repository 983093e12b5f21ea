// SPDX-License-Identifier: MIT

package remote

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// web/test/support.mjs runs these commands against a real server.
func TestAccountActsOnlyWhenCertain(t *testing.T) {
	acted := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/accounts/act" {
			acted <- string(body)
		}
		fmt.Fprintf(w, `{"kind":"player","accounts":[%s]}`, map[string]string{
			`{"text":"crow"}`: `{"id":2,"name":"Crow\u001b[2J"}`, `{"text":"2"}`: `{"id":2},{"id":4,"name":"2"}`,
		}[strings.TrimSpace(string(body))])
	}))
	defer server.Close()
	t.Setenv("TROUPE_TO", server.URL)
	for line, want := range map[string]string{
		"erase crow": "Crow", "delete crow": "-yes", "erase cro -yes": "whole name", "erase 2 -yes": "several accounts", "ban crow": "-reason",
		"ban crow -reason spam -for 7": "such as 12h", "unban crow -for 7d": "does not apply", "bann crow": "unknown verb", "ban": "number of arguments",
	} {
		code, out, errs := run(t, strings.Fields("account "+line)...)
		if code == 0 || len(acted) > 0 || !strings.Contains(out+errs, want) || strings.Contains(out, "\x1b") {
			t.Fatalf("%s: status %d, %d actions, %q, want %q", line, code, len(acted), out+errs, want)
		}
	}
	if code, _, errs := run(t, "account", "erase", "crow", "-yes", "-why", "T1"); code != 0 {
		t.Fatal(errs)
	}
	if got := strings.TrimSpace(<-acted); got != `{"do":"erase","id":2,"why":"T1"}` {
		t.Error(got)
	}
}

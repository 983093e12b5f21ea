// SPDX-License-Identifier: MIT

package job

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/remote"
)

// expect runs a command, and checks its exit code and parts of its output.
func expect(t *testing.T, code int, line string, want ...string) {
	t.Helper()
	var out strings.Builder
	if got := Run(t.Context(), remote.Troupe(), strings.Fields(line), &out, &out); got != code {
		t.Fatalf("%s: exit code %d, want %d\n%s", line, got, code, &out)
	}
	for _, part := range want {
		if !strings.Contains(out.String(), part) {
			t.Fatalf("%s: the output lacks %q:\n%s", line, part, &out)
		}
	}
}

func TestUsage(t *testing.T) {
	t.Setenv("TROUPE_TO", "")
	for line, want := range map[string]string{
		"":                       "usage: troupe job",
		"undo pay":               "usage: troupe job",
		"show":                   "usage: troupe job",
		"cancel pay now":         "usage: troupe job",
		"start pay player Pay 5": "every stored actor with -all",
		"start pay player Pay -all -why ticket 5512": `unexpected argument "5512"`,
		"try player Pay 5 -where Realm = 7":          `unexpected argument "="`,
		"try player Pay 5 -only a -only b":           "give one file",
		"try player Pay 5 -only= -all":               "give one file",
		"try player Pay 5 -where":                    "needs an argument",
		"pause pay -all":                             "not defined: -all",
		"try player Pay \xff -all":                   "not UTF-8",
	} {
		expect(t, 2, line, want)
	}
	expect(t, 0, "start -h", "-where filter", "-why reason")
	expect(t, 1, "list", "TROUPE_TO")
}

// serve answers each request with the next response, and returns the requests. A real server is
// tested with this command in web/test/jobs.mjs.
func serve(t *testing.T, responses ...string) *[]string {
	var requests []string
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests = append(requests, r.URL.RequestURI()+" "+string(body))
		if responses[0] == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, responses[0])
		responses = responses[1:]
	}))
	t.Cleanup(s.Close)
	t.Setenv("TROUPE_TO", s.URL)
	return &requests
}

func TestForm(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ids.csv")
	if err := os.WriteFile(file, []byte("\xff\xfe4\x00"), 0o600); err != nil {
		t.Fatal(err)
	}
	requests := serve(t, `{"state":"running"}`, `{"count":1,"missing":1,"missingActors":["player/4"],"samples":[{"actor":"player/\u001b[2J"}]}`)
	expect(t, 0, "start -why=fine fine player Pay -5 -where Realm=7 -where Level>=2 -- -x")
	expect(t, 1, "try player Pay -only "+file, "player/\ufffd[2J", "not stored: 1, such as player/4", "would fail")
	for i, want := range []string{
		`/jobs/start {"all":false,"args":["-5","-x"],"kind":"player","name":"fine","step":"Pay","where":["Realm=7","Level\u003e=2"],"why":"fine"}`,
		`/jobs/try {"all":false,"args":[],"kind":"player","list":"//40AA==","name":"","step":"Pay","where":null,"why":""}`,
	} {
		if (*requests)[i] != want {
			t.Errorf("got %s, want %s", (*requests)[i], want)
		}
	}
}

func TestServerWithoutJobs(t *testing.T) {
	serve(t, "", `{"pages":["queue"]}`)
	expect(t, 1, "list", "add jobs.Part")
}

func TestFollowOnTerminal(t *testing.T) {
	running, _ := json.Marshal(status{Name: "pay", State: "running", Total: 1000, Done: 240, Skipped: 10, Remaining: 90 * time.Second})
	serve(t, string(running), string(running), "", `{"pages":["jobs"]}`, `{"name":"pay","state":"incomplete","total":1000,"done":999,"failed":1,"failures":[{"actor":"player/7","error":"full"}]}`)
	o, err := parse(remote.Troupe(), "resume", []string{"pay"}, true, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := control(t.Context(), "resume", o, &out); err == nil || err.Error() != "job pay is incomplete" {
		t.Errorf("got %v", err)
	}
	for _, want := range []string{"Nothing to resume", "\r\x1b[K\x1b[?7l[#####---------------]  25%  running  250 of 1000, 1m30s left\x1b[?7h\r", "(no response)", "100%  incomplete", "player/7: full"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q: %q", want, &out)
		}
	}
}

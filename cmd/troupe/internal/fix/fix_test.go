// SPDX-License-Identifier: MIT

package fix

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/internal/fixfile"
)

// desk answers like that of a game, and keeps what was applied.
type desk struct{ applied struct{ File []byte } }

func (d *desk) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/admin/fixes/apply":
		if err := json.NewDecoder(r.Body).Decode(&d.applied); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_, _ = w.Write([]byte("{}"))
	case "/admin/fixes/status.json":
		_, _ = w.Write([]byte(`{"active":"7ab2","nodes":[{"node":"n1\u001b[2J","active":"7ab2"}],"fixes":{"7ab2":{"why":"wolves"}},"acts":null}`))
	default:
		w.WriteHeader(http.StatusUnprocessableEntity)
		_, _ = w.Write([]byte(`{"error":"nothing is applied"}`))
	}
}

func TestCommands(t *testing.T) {
	dir, game := t.TempDir(), new(desk)
	server := httptest.NewServer(game)
	defer server.Close()
	t.Setenv("TROUPE_TO", server.URL+"/admin")
	f, err := fixfile.New(fixfile.Head{Build: "b", Functions: map[string]string{"game.F": "changed"}}, []byte("plugin"))
	if err != nil {
		t.Fatal(err)
	}
	file, secret, text := filepath.Join(dir, "a.fix"), filepath.Join(dir, "release.key"), filepath.Join(dir, "text")
	for name, b := range map[string][]byte{file: f.Bytes(), text: []byte("text")} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args []string
		code int
		want string // in what it prints
	}{
		{nil, 2, "usage"},
		{[]string{"-h"}, 0, "usage"},
		{[]string{"burn"}, 2, "usage"},
		{[]string{"build"}, 1, "-for"},
		{[]string{"build", "-for", text}, 1, "no fix for this program"},
		{[]string{"key", secret}, 0, "public key"},
		{[]string{"key", secret}, 1, "exists"},
		{[]string{"sign", file}, 1, "-key and -why"},
		{[]string{"sign", file, "-key", secret, "-why", "wolves heal players"}, 0, "signed"},
		{[]string{"sign", text, "-key", secret, "-why", "x"}, 1, "not a fix"},
		{[]string{"apply", file, "-at-once"}, 0, "fix 7ab2 is active: wolves"},
		{[]string{"apply", file, "-at-once"}, 0, "nothing was changed"},
		{[]string{"status"}, 0, "n1\uFFFD[2J"},
		{[]string{"status", "-json"}, 0, `{"active"`},
		{[]string{"undo", "-why", "x"}, 1, "nothing is applied"},
	} {
		var out strings.Builder
		if code := Run(t.Context(), c.args, &out, &out); code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%q: %d, want %d, with %q: %s", c.args, code, c.code, c.want, out.String())
		}
	}
	sent, err := fixfile.Parse(game.applied.File)
	if err != nil || sent.Why != "wolves heal players" {
		t.Error(sent, err)
	}
}

// TestUntestedGo uses the test's own executable, with another Go release in its build information.
func TestUntestedGo(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	future := "go1.99" + runtime.Version()[len("go1.99"):]
	program := filepath.Join(t.TempDir(), "server")
	if err := os.WriteFile(program, bytes.ReplaceAll(text, []byte(runtime.Version()), []byte(future)), 0o600); err != nil {
		t.Fatal(err)
	}
	refuses := func(args ...string) bool {
		var out strings.Builder
		code := Run(t.Context(), append([]string{"build", "-for"}, args...), &out, &out)
		return code == 1 && strings.Contains(out.String(), future) && strings.Contains(out.String(), "pass -untested-go")
	}
	if !refuses(program) {
		t.Error("a program of an untested release is not refused")
	}
	if refuses(program, "-untested-go") {
		t.Error("the flag does not override the refusal")
	}
}

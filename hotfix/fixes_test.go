// SPDX-License-Identifier: MIT

package hotfix_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/hotfix"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/rollout"
)

// start returns a node with fixes, and the key that it knows.
func start(t *testing.T) (*admin.Desk, *hotfix.Fixes, ed25519.PrivateKey) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	desk, err := admin.Join(node, admin.Config{Dev: true})
	if err != nil {
		t.Fatal(err)
	}
	fixes, err := hotfix.Join(node, hotfix.Config{Keys: []ed25519.PublicKey{public}})
	if errors.Is(err, hotfix.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	desk.Mount("fixes", fixes.Handler())
	if err := node.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := node.Stop(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return desk, fixes, private
}

func file(t *testing.T, head fixfile.Head, key ed25519.PrivateKey) []byte {
	t.Helper()
	f, err := fixfile.New(head, []byte("no plugin"))
	if err != nil {
		t.Fatal(err)
	}
	if key != nil {
		if err := f.Sign(key, "ada", "wolves heal players", time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	return f.Bytes()
}

func TestRefuses(t *testing.T) {
	_, fixes, key := start(t)
	_, other, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	mine := fixfile.Head{Build: fixfile.Sum(self), Go: "go1.1", Functions: map[string]string{"game.F": "changed"}}
	for _, c := range []struct {
		name string
		file []byte
		want error
		text string
	}{
		{"no file", nil, hotfix.ErrFile, "begin"},
		{"something else", []byte("#!/bin/sh\n"), hotfix.ErrFile, "begin"},
		{"unsigned", file(t, mine, nil), hotfix.ErrUnsigned, "not signed"},
		{"unknown key", file(t, mine, other), hotfix.ErrUnsigned, "ada"},
		{"another build", file(t, fixfile.Head{Build: "0123456789abcdef"}, key), rollout.ErrRefused, "for build 0123456789ab"},
		{"another Go", file(t, mine, key), rollout.ErrRefused, "go1.1"},
	} {
		if err := fixes.Apply(t.Context(), c.file, ""); !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: %v, want %v with %q", c.name, err, c.want, c.text)
		}
	}
	if err := fixes.Undo(t.Context(), ""); !errors.Is(err, rollout.ErrNothing) {
		t.Error(err)
	}
	if err := fixes.Apply(t.Context(), file(t, mine, key), "", rollout.Share(0.5)); !errors.Is(err, rollout.ErrConfig) {
		t.Error("a share:", err)
	}
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := hotfix.Join(node, hotfix.Config{}); !errors.Is(err, hotfix.ErrConfig) {
		t.Error("no keys:", err)
	}
}

func TestHandler(t *testing.T) {
	desk, _, key := start(t)
	ask := func(method, path string, body any) (int, string) {
		text, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		r := httptest.NewRequest(method, path, bytes.NewReader(text))
		r.Header.Set("Content-Type", "application/json")
		r.RemoteAddr = "127.0.0.1:5000"
		r.Host = "localhost"
		w := httptest.NewRecorder()
		desk.ServeHTTP(w, r)
		return w.Code, w.Body.String()
	}
	for _, path := range []string{"/fixes/", "/fixes/page.js", "/fixes/page.css", "/fixes/screen.js", "/fixes/screen.json"} {
		if code, body := ask(http.MethodGet, path, nil); code != http.StatusOK || body == "" {
			t.Error(path, code)
		}
	}
	code, body := ask(http.MethodGet, "/fixes/status.json", nil)
	if code != http.StatusOK || !strings.Contains(body, `"loaded":0`) {
		t.Error(code, body)
	}
	code, body = ask(http.MethodPost, "/fixes/apply", map[string]any{"File": file(t, fixfile.Head{Build: "other"}, key)})
	if code != http.StatusUnprocessableEntity || !strings.Contains(body, "for build other") {
		t.Error(code, body)
	}
	if code, body = ask(http.MethodPost, "/fixes/undo", map[string]any{"Why": "no"}); code != http.StatusUnprocessableEntity || !strings.Contains(body, "nothing") {
		t.Error(code, body)
	}
	if code, body = ask(http.MethodPost, "/fixes/apply", map[string]any{"Frist": "n1"}); code != http.StatusBadRequest || !strings.Contains(body, "Frist") {
		t.Error("an unknown member:", code, body)
	}
	if code, _ = ask(http.MethodPost, "/fixes/undo", "no object"); code != http.StatusBadRequest {
		t.Error(code)
	}
}

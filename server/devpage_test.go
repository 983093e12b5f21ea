// SPDX-License-Identifier: MIT

package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/server"
)

// devCommand imitates "troupe dev" for a game with the folder page.
type devCommand struct {
	*testing.T
	dir      string
	embedded []byte
}

func newDevCommand(t *testing.T) (d *devCommand, fileServer http.Handler) {
	d = &devCommand{T: t, dir: t.TempDir()}
	t.Setenv("TROUPE_DEV", "1")
	t.Setenv("TROUPE_DEV_DIR", d.dir)
	built := fstest.MapFS{}
	for name, text := range map[string]string{"index.html": "<p>", "my style.css": "red", "help/index.html": "<h1>"} {
		built[name] = &fstest.MapFile{Data: []byte(text)}
		d.save("page/"+name, text)
	}
	d.save("tables/loot.csv", "secret")
	return d, http.FileServerFS(built)
}

func (d *devCommand) save(name, text string) {
	name = filepath.Join(d.dir, name)
	d.embedded = fmt.Appendf(d.embedded, "%x %s\n", text, name)
	require.NoError(d, os.MkdirAll(filepath.Dir(name), 0o700))
	require.NoError(d, os.WriteFile(name, []byte(text), 0o600))
	require.NoError(d, os.WriteFile(filepath.Join(d.dir, "embedded"), d.embedded, 0o600))
}

func TestPageUnderTroupeDev(t *testing.T) {
	d, files := newDevCommand(t)
	s := start(t, game(t.TempDir(), server.Route("GET /", files)))
	_, page := get(t, s.URL())
	version := regexp.MustCompile(`version=\w+`).FindString(page)
	wait := func() (status int, waited time.Duration) {
		synctest.Test(t, func(*testing.T) {
			w, began := httptest.NewRecorder(), time.Now()
			s.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/?troupe-dev=wait&"+version, nil))
			status, waited = w.Code, time.Since(began)
		})
		return status, waited
	}
	d.save("tables/loot.csv", "changed")
	status, waited := wait()
	require.Equal(t, http.StatusNoContent, status)
	require.Greater(t, waited, time.Second)

	// known is the ID of the error that the page shows.
	nextError := func(output, known string) (got struct{ ID, Output string }) {
		require.NoError(t, os.WriteFile(filepath.Join(d.dir, "error"), []byte(output), 0o600))
		_, body := get(t, s.URL()+"/?troupe-dev=wait&"+version+"&error="+known)
		require.NoError(t, json.Unmarshal([]byte(body), &got))
		require.Equal(t, output, got.Output)
		return got
	}
	first := nextError("undefined: <a>", "")
	second := nextError("undefined: <b>", first.ID)
	require.Zero(t, nextError("", second.ID))

	d.save("page/my style.css", "green")
	d.save("page/new.js", "added")
	status, _ = wait()
	require.Equal(t, http.StatusResetContent, status)
	require.NoError(t, os.WriteFile(filepath.Join(d.dir, "page/.env"), nil, 0o600))
	for path, want := range map[string]string{
		"/my%20style.css": "^green$", "/new.js": "^added$", "/help": "^<h1>\n<script", "/?troupe-dev=script": "location.reload",
		"/.env": "^404", "/..%2ftables/loot.csv": "^404",
	} {
		_, body := get(t, s.URL()+path)
		require.Regexp(t, want, body, path)
	}

	require.NoError(t, s.Stop(t.Context()))
	status, waited = wait()
	require.Equal(t, http.StatusNoContent, status, "a page must not reload from a stopping server")
	require.Zero(t, waited)
}

func TestPageStaysEmbedded(t *testing.T) {
	for _, cause := range []string{"production", "ended command", "wrapper", "two equal folders"} {
		d, files := newDevCommand(t)
		switch cause {
		case "production":
			t.Setenv("TROUPE_DEV_DIR", "")
		case "ended command":
			t.Setenv("TROUPE_DEV_DIR", filepath.Join(d.dir, "deleted"))
		case "wrapper":
			files = http.MaxBytesHandler(files, 1)
		case "two equal folders":
			d.save("mail/index.html", "<p>")
		}
		s := start(t, game(t.TempDir(), server.Route("GET /", files)))
		d.save("page/index.html", "changed")
		_, page := get(t, s.URL()+"/?troupe-dev=script")
		require.Equal(t, "<p>", page, cause)
		require.NoFileExists(t, filepath.Join(d.dir, "pages"), cause)
	}
}

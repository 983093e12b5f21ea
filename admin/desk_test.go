// SPDX-License-Identifier: MIT

package admin_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var bg = context.Background()

// diary is an audit that can be read, and can fail.
type diary struct {
	mu      sync.Mutex
	entries []admin.Entry
	err     error
}

func (d *diary) write(_ context.Context, e admin.Entry) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err != nil {
		return d.err
	}
	d.entries = append(d.entries, e)
	return nil
}

func newNode(t *testing.T) *troupe.Node {
	t.Helper()
	n, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	return n
}

func newDesk(t *testing.T, cfg admin.Config) *admin.Desk {
	t.Helper()
	n := newNode(t)
	d, err := admin.Join(n, cfg)
	require.NoError(t, err)
	require.NoError(t, n.Start(bg))
	t.Cleanup(func() { require.NoError(t, n.Stop(bg)) })
	return d
}

// everybody is an Allow that lets the user in a header do what another one says.
func everybody(r *http.Request, act admin.Act) (string, error) {
	var most admin.Right
	if err := most.UnmarshalText([]byte(r.Header.Get("May"))); err != nil || act.Right > most {
		return "", admin.ErrDenied
	}
	return "ada", nil
}

// acting is a page that acts.
type acting struct {
	desk *admin.Desk
	done int
}

func (a *acting) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet {
		admin.WriteJSON(w, map[string]string{"path": r.URL.Path})
		return
	}
	var body struct{ Why, Fail string }
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		admin.WriteError(w, errors.Join(troupe.ErrBadArguments, err))
		return
	}
	act := admin.Act{Right: admin.Change, Do: "give", Ref: troupe.ID("player", 42), Detail: "100 gold", Why: body.Why}
	err := a.desk.Do(r, act, func(context.Context) (string, error) {
		a.done++
		switch body.Fail {
		case "":
			return "has 105", nil
		case "panic":
			panic("at the disco")
		}
		return "", errors.New(body.Fail)
	})
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, struct{}{})
}

func send(d http.Handler, method, path, body string, change func(r *http.Request)) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("May", "operate")
	if change != nil {
		change(r)
	}
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	return w
}

func TestActs(t *testing.T) {
	audit := new(diary)
	d := newDesk(t, admin.Config{Allow: everybody, Audit: audit.write})
	page := &acting{desk: d}
	d.Mount("gifts", page)

	w := send(d, "POST", "/gifts/", `{"why":"ticket 5512"}`, nil)
	require.Equal(t, http.StatusOK, w.Code, w.Body)
	require.Equal(t, 1, page.done)
	require.Len(t, audit.entries, 2)
	before, after := audit.entries[0], audit.entries[1]
	require.False(t, before.Done)
	require.Equal(t, "ada", before.User)
	require.Equal(t, "ticket 5512", before.Why)
	require.Equal(t, troupe.ID("player", 42), before.Ref)
	require.Equal(t, before.ID, after.ID)
	require.True(t, after.Done)
	require.Equal(t, "has 105", after.Outcome)

	w = send(d, "POST", "/gifts/", `{"why":"  "}`, nil)
	require.Equal(t, http.StatusBadRequest, w.Code, "no reason")
	w = send(d, "POST", "/gifts/", `{"why":"x"}`, func(r *http.Request) { r.Header.Set("May", "read") })
	require.Equal(t, http.StatusForbidden, w.Code, "no right")
	require.Equal(t, 1, page.done)
	require.Len(t, audit.entries, 2)

	w = send(d, "POST", "/gifts/", `{"why":"x","fail":"not enough gold"}`, nil)
	require.Equal(t, http.StatusUnprocessableEntity, w.Code)
	require.Equal(t, "not enough gold", audit.entries[3].Error)
	w = send(d, "POST", "/gifts/", `{"why":"x","fail":"panic"}`, nil)
	require.NotEqual(t, http.StatusOK, w.Code)
	require.Contains(t, audit.entries[5].Error, "at the disco", "a panic has an end in the audit")

	audit.err = errors.New("the disk is full")
	w = send(d, "POST", "/gifts/", `{"why":"x"}`, nil)
	require.Equal(t, http.StatusServiceUnavailable, w.Code)
	require.Equal(t, 3, page.done, "without an audit nothing is done")
}

func TestWritesNeedOperateUnlessThePageIsGuarded(t *testing.T) {
	d := newDesk(t, admin.Config{Allow: everybody})
	runs := 0
	page := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { runs++ })
	d.Mount("careless", page)
	d.Mount("guarded", admin.Guarded{Handler: page})
	for _, may := range []string{"look", "read", "change"} {
		for _, method := range []string{"POST", "PUT", "PATCH", "DELETE", "get"} {
			w := send(d, method, "/careless/", "{}", func(r *http.Request) { r.Header.Set("May", may) })
			require.Equal(t, http.StatusForbidden, w.Code, "%s with %s", method, may)
		}
	}
	require.Zero(t, runs)
	send(d, "POST", "/careless/", "{}", nil)
	send(d, "POST", "/guarded/", "{}", func(r *http.Request) { r.Header.Set("May", "look") })
	require.Equal(t, 2, runs)
}

func TestRefusalOfAStudiosOwnLogin(t *testing.T) {
	d := newDesk(t, admin.Config{Allow: func(*http.Request, admin.Act) (string, error) {
		return "", errors.New("not on the night shift")
	}})
	w := send(d, "GET", "/", "", nil)
	require.Equal(t, http.StatusForbidden, w.Code)
	require.Contains(t, w.Body.String(), "not on the night shift")
}

func TestOrigins(t *testing.T) {
	d := newDesk(t, admin.Config{Allow: everybody})
	page := &acting{desk: d}
	d.Mount("gifts", page)
	for what, change := range map[string]func(*http.Request){
		"another site":         func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") },
		"a sibling":            func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "same-site") },
		"an older browser":     func(r *http.Request) { r.Header.Set("Origin", "https://evil.example") },
		"a frame of no origin": func(r *http.Request) { r.Header.Set("Origin", "null") },
	} {
		w := send(d, "POST", "/gifts/", `{"why":"x"}`, change)
		require.Equal(t, http.StatusForbidden, w.Code, what)
	}
	for _, form := range []string{"", "text/plain", "application/x-www-form-urlencoded; charset=UTF-8", "multipart/form-data; boundary=x"} {
		w := send(d, "POST", "/gifts/", `{"why":"x"}`, func(r *http.Request) { r.Header.Set("Content-Type", form) })
		require.Equal(t, http.StatusUnsupportedMediaType, w.Code, "%q", form)
	}
	require.Zero(t, page.done)
	w := send(d, "POST", "/gifts/", `{"why":"x"}`, func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "same-origin") })
	require.Equal(t, http.StatusOK, w.Code)
}

func TestPages(t *testing.T) {
	d := newDesk(t, admin.Config{Allow: everybody, Label: `<b>prod`})
	d.Mount("gifts", &acting{desk: d})
	require.Panics(t, func() { d.Mount("gifts", http.NotFoundHandler()) })
	for _, bad := range []string{"api", "Gifts", "a/b", "../x", "1"} {
		require.Panics(t, func() { d.Mount(bad, http.NotFoundHandler()) }, bad)
	}
	outer := http.StripPrefix("/admin", d)
	w := send(outer, "GET", "/admin/gifts", "", nil)
	require.Equal(t, http.StatusFound, w.Code)
	require.Equal(t, "gifts/", w.Header().Get("Location"), "relative: it does not know what it is mounted under")
	w = send(outer, "GET", "/admin/gifts/a%2Fb?x=1", "", nil)
	require.JSONEq(t, `{"path":"/a/b"}`, w.Body.String())
	for header, want := range map[string]string{
		"Content-Security-Policy": "default-src 'self'", "X-Frame-Options": "DENY", "Referrer-Policy": "no-referrer", "X-Content-Type-Options": "nosniff",
	} {
		require.Contains(t, w.Header().Get(header), want)
	}

	w = send(outer, "GET", "/admin/", "", nil)
	require.Contains(t, w.Body.String(), `<a href='gifts/'>`)
	require.NotContains(t, w.Body.String(), "<b>")
	require.Equal(t, http.StatusNotFound, send(outer, "GET", "/admin/other/", "", nil).Code)
	require.Equal(t, http.StatusForbidden, send(outer, "GET", "/admin/", "", func(r *http.Request) { r.Header.Del("May") }).Code)

	var about admin.About
	w = send(outer, "GET", "/admin/desk.json", "", func(r *http.Request) { r.Header.Set("May", "read") })
	require.NoError(t, json.Unmarshal(w.Body.Bytes(), &about))
	require.Equal(t, admin.About{Node: "node", Label: "<b>prod", User: "ada", May: []admin.Right{admin.Look, admin.Read}, Why: true, Pages: []string{"gifts"}}, about)

	d.Mount("", &acting{desk: d})
	require.JSONEq(t, `{"path":"/api/cluster"}`, send(outer, "GET", "/admin/api/cluster", "", nil).Body.String())
	require.JSONEq(t, `{"path":"/"}`, send(outer, "GET", "/admin/", "", nil).Body.String())
	require.JSONEq(t, `{"path":"/x"}`, send(outer, "GET", "/admin/gifts/x", "", nil).Body.String())
}

func TestSocket(t *testing.T) {
	audit := new(diary)
	d := newDesk(t, admin.Config{Allow: func(*http.Request, admin.Act) (string, error) { return "", admin.ErrDenied }, Audit: audit.write})
	page := &acting{desk: d}
	d.Mount("gifts", page)
	dir := t.TempDir()
	path := filepath.Join(dir, "admin.sock")
	require.NoError(t, os.WriteFile(filepath.Join(dir, "file"), nil, 0o600))
	require.ErrorContains(t, d.ServeUnix(filepath.Join(dir, "file")), "is not a socket")

	left, err := net.ListenUnix("unix", &net.UnixAddr{Name: path, Net: "unix"}) // of a process that was killed
	require.NoError(t, err)
	left.SetUnlinkOnClose(false)
	require.NoError(t, left.Close())
	require.NoError(t, d.ServeUnix(path))
	require.ErrorContains(t, d.ServeUnix(path), "in use")
	info, err := os.Stat(path)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode().Perm())
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, entries, 2, "nothing else is left")

	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", path)
	}}
	defer transport.CloseIdleConnections()
	client := http.Client{Transport: transport}
	resp, err := client.Post("http://socket/gifts/", "application/json", strings.NewReader(`{"why":"at the terminal"}`))
	require.NoError(t, err)
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, errors.Join(err, resp.Body.Close()))
	require.Equal(t, http.StatusOK, resp.StatusCode, "%s", body)
	require.Equal(t, 1, page.done)
	require.NotEmpty(t, audit.entries[0].User, "the audit has the user of the system")

	require.NoError(t, d.Node().Stop(bg))
	require.Eventually(t, func() bool {
		_, err := os.Stat(path)
		return errors.Is(err, os.ErrNotExist)
	}, 10*time.Second, time.Millisecond, "it ends with the node")
}

func TestJoinRefuses(t *testing.T) {
	_, err := admin.Join(nil, admin.Config{})
	require.ErrorIs(t, err, admin.ErrConfig)
	n := newNode(t)
	_, err = admin.Join(n, admin.Config{Label: "a\nb"})
	require.ErrorIs(t, err, admin.ErrConfig)
	d, err := admin.Join(n, admin.Config{})
	require.NoError(t, err)
	require.Same(t, d, admin.Of(n))
	_, err = admin.Join(n, admin.Config{})
	require.ErrorIs(t, err, troupe.ErrDuplicateKind)
	require.Nil(t, admin.Of(newNode(t)))
	require.NoError(t, n.Stop(bg))
}

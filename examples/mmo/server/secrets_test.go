// SPDX-License-Identifier: MIT

package server_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// marker is valid as a string and as a number.
const marker = "480913557"

// Login has a secret.
type Login struct {
	User     string
	Password string `troupe:",secret"`
}

type accountData struct {
	Login  Login
	Former []Login
	ByHost map[string]*Login
	Tokens map[string]int64 `troupe:",secret"`
	Outbox orm.Outbox
}

type account struct {
	troupe.Actor
	doc orm.Doc[accountData]
}

func (a *account) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

type loginArgs struct {
	Mode  string
	Login Login
	Pin   int64
}

// setLogin is what troupe gen writes for a durable handler with //troupe:secret pin.
var setLogin = &troupe.Method[loginArgs, struct{ Login Login }]{
	Name: "SetLogin", Number: 1, Durable: true, ArgNames: []string{"mode", "login", "pin"}, Secret: []string{"pin"},
	Invoke: func(_ context.Context, self any, args *loginArgs, reply *struct{ Login Login }) error {
		switch args.Mode {
		case "fail":
			return errors.New("refused by the handler")
		case "panic":
			panic("bug in the handler")
		}
		d := &self.(*account).doc.Data
		d.Login, d.Former, d.ByHost = args.Login, []Login{args.Login}, map[string]*Login{"eu": new(args.Login)}
		d.Tokens, reply.Login = map[string]int64{args.Login.Password: args.Pin}, args.Login
		return nil
	},
}

func (*account) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{setLogin} }

// transcript collects every output of a node.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *transcript) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

// TestSecretsAppearInNoOutput plants a marker in secret fields and parameters, by valid and by
// mistyped input, and searches all pages, responses, taps, logs, audit entries and dead letters.
// It is in this module because the module has both the console and the queue.
func TestSecretsAppearInNoOutput(t *testing.T) {
	ctx, out := t.Context(), new(transcript)
	log := slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug}))
	node, err := troupe.New(troupe.Config{
		Name: "n1", Logger: log, CallTimeout: patience,
		DeadLetter: func(d troupe.DeadLetter) { fmt.Fprintf(out, "dead letter %+v\n", d) },
	})
	require.NoError(t, err)
	db, err := orm.Open(ctx, ormtest.NewMemory(), orm.Config{Types: []*orm.Type{orm.Document[accountData]("account")}, Logger: log})
	require.NoError(t, err)
	troupe.Provide(node, db)
	queue, err := mq.Join(node, mq.Config{Tries: 1})
	require.NoError(t, err)
	desk, err := admin.Join(node, admin.Config{Dev: true})
	require.NoError(t, err)
	desk.Mount("", console.Handler(desk, console.Config{}))
	desk.Mount("queue", mq.Handler(queue))
	desk.Mount("live", live.Handler(node))
	require.NoError(t, node.Register(troupe.Virtual[account]("account", troupe.Supervise(troupe.Supervision{Directive: troupe.Resume}))))
	require.NoError(t, node.Start(ctx))
	defer func() { require.NoError(t, errors.Join(node.Stop(ctx), queue.Stop(ctx), db.Close(ctx))) }()
	require.NoError(t, queue.Wait(ctx))

	request := func(method, path string, body any) string {
		data, err := json.Marshal(body)
		require.NoError(t, err)
		r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(string(data)))
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		desk.ServeHTTP(w, r)
		fmt.Fprintf(out, "%s %s: %s\n", method, path, w.Body)
		return w.Body.String()
	}
	call := func(ref, method string, args ...string) {
		request("POST", "/api/call", map[string]any{"ref": ref, "method": method, "args": args})
	}
	// until repeats a step until a page shows its effect: taps and queries expire on a slow machine.
	until := func(path, want string, step func()) {
		t.Helper()
		for end := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
			if step(); strings.Contains(request("GET", path, nil), want) {
				return
			}
			require.True(t, time.Now().Before(end), "%s never shows %s", path, want)
		}
	}
	const tap, login = "/api/messages/account/1", `{"User":"ada","Password":"` + marker + `"}`
	for _, mode := range []string{"store", "fail", "panic"} {
		until(tap, `"`+mode+`"`, func() { call("account/1", "SetLogin", mode, login, marker) })
	}
	call("account/1", "setLogin", "store", login, marker)
	call("acount/1", "SetLogin", "store", login, marker)
	for _, args := range [][]string{
		{"store", login, marker + "x"},
		{marker, login},
		{"store", marker, login},
		{"store", login[:len(login)-1], marker},
		{"store", strings.Replace(login, "Password", "Pasword", 1), marker},
		{"store", `{"Password":` + marker + `}`, "1"},
	} {
		call("account/1", "SetLogin", args...)
	}
	for _, field := range []string{"Login.Password", "doc.Login.Pasword", "Former[0].Password", "ByHost.eu.Password", "Login", "Tokens[" + marker + "]", "Tokens." + marker} {
		require.Contains(t, request("POST", "/api/edit", map[string]any{"ref": "account/1", "field": field, "old": marker, "new": marker}), "error")
	}

	// Durable messages: as JSON from another program, and through the queue into a dead letter.
	var seq uint64
	for want, args := range map[string]string{
		`"by JSON"`:    `{"mode":"by JSON","login":` + login + `,"pin":` + marker + `}`,
		"(unreadable)": `{"login":` + login + `,"pni":` + marker + `}`,
	} {
		until("/api/messages/account/2", want, func() {
			seq++
			letter := troupe.Arrival{At: troupe.Mark{Era: 1, Seq: seq}, From: "shop", Method: "SetLogin", Args: []byte(args), JSON: true}
			taken, err := troupe.DeliverLetters(ctx, node, troupe.ID("account", 2), []troupe.Arrival{letter})
			fmt.Fprintln(out, taken, err)
		})
	}
	sender := troupe.HandleOf(node, troupe.ID("account", 1)).With(queue.As(ctx, "shop", "order"))
	require.NoError(t, troupe.PostDurable(sender, setLogin, time.Time{}, loginArgs{"fail", Login{"ada", marker}, 480913557}))
	until("/queue/dead", "refused by the handler", func() {})
	dead, err := queue.DeadLetters(ctx, 0, 1)
	require.NoError(t, err)
	require.NotContains(t, request("POST", "/queue/again", map[string]any{"number": dead[0].Number}), "error")

	until("/api/actor/account/1", `"ByHost":{"eu":{"User":"ada"}}`, func() {})
	until("/api/faults", "bug in the handler", func() {})
	for _, path := range []string{
		tap, "/", "/desk.json", "/api/cluster", "/api/calls", "/api/documents", "/api/methods/account", "/api/find?q=account/1", "/api/stack/account/1",
		"/api/field/account/1?field=Login.Password", "/api/field/account/1?field=Login", "/api/actor/mq/0", "/api/messages/mq/0", "/api/messages/admin@n1/1",
		"/queue/", "/queue/overview", "/queue/dead", "/live/", "/live/views?actor=account/1",
	} {
		request("GET", path, nil)
	}

	require.Contains(t, out.String(), "admin: action failed", "the audit is part of the transcript")
	for line := range strings.Lines(out.String()) {
		require.NotContains(t, line, marker)
	}
}

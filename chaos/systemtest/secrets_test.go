// SPDX-License-Identifier: MIT

package systemtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
)

// tracer writes every span to a transcript.
type tracer struct{ out *transcript }

func (tracer) Sample(troupe.SpanInfo) bool { return true }

func (tracer) Current(context.Context) (troupe.TraceContext, bool) { return everyTrace, true }

func (t tracer) Begin(s troupe.SpanInfo) (context.Context, troupe.TraceContext, func(error)) {
	return context.Background(), everyTrace, func(err error) { fmt.Fprintf(t.out, "span %+v %v\n", s, err) }
}

var everyTrace = troupe.TraceContext{TraceID: [16]byte{1}, SpanID: [8]byte{1}, Flags: 1}

// TestSecretsAppearInNoOutput is the test of that name in examples/mmo for accounts. Besides a marker in
// passwords and tickets, it searches for all issued tokens and all stored hashes.
func TestSecretsAppearInNoOutput(t *testing.T) {
	const marker = "480913557"
	store, dir, resets, spans := ormtest.NewMemory(), t.TempDir(), make(chan string, 1), new(transcript)
	g := start(t, account.Config{
		Tickets: map[string]account.TicketFunc{
			"works":  func(context.Context, string) (string, error) { return "7", nil },
			"panics": func(_ context.Context, ticket string) (string, error) { panic(ticket) },
			"refuses": func(_ context.Context, ticket string) (string, error) {
				return "", fmt.Errorf("%w: %s", account.ErrTicket, ticket)
			},
			"fails": func(_ context.Context, ticket string) (string, error) {
				return "", errors.New("cannot check " + ticket)
			},
		},
		SendReset: func(_ context.Context, _ account.Account, token string) error {
			resets <- token
			return errors.New("cannot send " + token)
		},
	}, func(cfg *server.Config) {
		cfg.Store, cfg.DataDir, cfg.Node.Tracer = store, dir, tracer{spans}
		cfg.Node.DeadLetter = func(d troupe.DeadLetter) { fmt.Fprintf(spans, "dead letter %+v\n", d) }
		cfg.Parts = append(cfg.Parts, console.Part(console.Config{}), mq.Part(mq.Config{}), history.Part(history.Config{}))
	})
	g.Admin().Mount("live", live.Handler(g.Node()))
	ctx, began, device, secrets := t.Context(), time.Now().Add(-time.Minute), g.device(), []string{marker, "$argon2"}
	g.play(device)
	id := g.do(device, "info", request{}).ID
	own, player := fmt.Sprint("troupe_account/", id), fmt.Sprint("player/", id)
	get := func(paths ...string) { // a refusal would prove nothing
		for _, path := range paths {
			assert.NotRegexp(t, `^(\{"error"|404)`, g.admin("GET", path, nil), path)
		}
	}
	look := func() {
		refs := append(slices.Collect(maps.Keys(store.Documents("troupe_account_claim"))), own, player)
		for shard := range 8 {
			refs = append(refs, fmt.Sprint("troupe_account_throttle/", shard))
		}
		for _, ref := range refs {
			get("api/actor/" + strings.Replace(ref, "@", "", 1))
		}
		get("api/messages/" + player)
	}
	act := func(action string, r request) {
		look()
		var reply map[string]any
		err := device.Do(ctx, action, r, &reply)
		delete(reply, "token") // for this client only
		fmt.Fprintln(g.out, action, reply, err)
		var stored struct {
			Password        string
			Devices, Resets []struct{ Hash string }
		}
		require.NoError(t, json.Unmarshal([]byte(store.Documents("troupe_account")[own]), &stored))
		secrets = append(secrets, device.Token[17:], stored.Password[strings.LastIndex(stored.Password, "$")+1:])
		for _, token := range append(stored.Devices, stored.Resets...) {
			secrets = append(secrets, token.Hash)
		}
		look()
	}
	act("register", request{Name: "ann", Password: marker})
	g.introduce(id)
	act("signin", request{Name: marker, Password: "ann"}) // the fields are swapped
	act("signin", request{Name: "ann", Password: marker + "x"})
	act("signin", request{Name: "ann", Password: marker})
	for _, provider := range []string{"works", "fails", "refuses", "panics"} {
		act("link", request{Provider: provider, Ticket: marker, Nonce: marker, Password: marker})
	}
	require.Error(t, g.device().Do(ctx, "register", request{Name: "ann", Password: marker}, nil), "a transaction that fails")
	act("password", request{Password: marker, NewPassword: marker + "2"})
	act("forgot", request{Name: "ann"})
	reset := <-resets
	secrets = append(secrets, reset[17:])
	until(t, "the log line", func() bool { return strings.Contains(g.out.String(), "reset not sent") })
	act("export", request{})
	act("reset", request{Ticket: reset, NewPassword: marker + "3"})
	g.play(device)
	for _, do := range []string{"ban", "export", "delete"} {
		require.NotContains(t, g.admin("POST", "accounts/act", fields{"do": do, "id": id, "reason": "spam"}), `"error"`)
	}
	require.Contains(t, g.admin("POST", "accounts/find", fields{"text": "ann"}), "spam")
	require.Contains(t, g.admin("GET", "api/find?q=ANN", nil), player)
	require.Contains(t, g.admin("GET", "history/entries?ref="+player, nil), "ann")
	get("api/cluster", "api/calls", "api/faults", "api/documents", "api/stack/"+own,
		"accounts/erased", "queue/overview", "queue/dead", "live/views?actor="+player, "history/overview", "history/entries?ref="+own,
		"history/state?ref="+player+"&at="+time.Now().UTC().Format(time.RFC3339Nano))
	for _, format := range []string{"jsonl", "csv"} {
		assert.Contains(t, g.admin("POST", "history/export", fields{"format": format, "since": began}), "ann")
	}
	for _, response := range []string{ // these would show or accept hashes
		g.admin("GET", "api/messages/"+own, nil),
		g.admin("GET", "api/field/"+own+"?field=Password", nil),
		g.admin("POST", "api/edit", fields{"ref": own, "field": "Password", "old": marker, "new": marker}),
		g.admin("POST", "api/call", fields{"ref": own, "method": "Replace", "args": []string{`{"Password":"` + marker + `"}`}}),
	} {
		assert.Contains(t, response, "internal kind")
	}
	g.stop()

	all := g.out.String() + spans.String() + filesIn(t, dir)
	for _, present := range []string{"admin: action completed", "Collection:troupe_account", `"Devices":[{`, "cannot check (secret)", "account: ticket refused", "account: panic"} {
		require.True(t, strings.Contains(all, present), "the transcript lacks %s", present)
	}
	for line := range strings.Lines(all) {
		for _, secret := range secrets {
			require.NotContains(t, line, secret)
		}
	}
	for _, secret := range []string{marker, device.Token[17:], reset[17:]} {
		require.NotContains(t, fmt.Sprint(store.Documents("troupe_account"), store.Documents("troupe_account_claim")), secret)
	}
}

func filesIn(t *testing.T, dir string) string {
	t.Helper()
	var all strings.Builder
	require.NoError(t, filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(name)
		all.Write(data)
		return err
	}))
	return all.String()
}

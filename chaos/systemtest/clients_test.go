// SPDX-License-Identifier: MIT

package systemtest

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate/client"
)

// Each client plays as a guest, registers, continues with the stored token, signs in on another device, and signs out.
// It then performs the actions of TestGoClient.
const played = "gold 1\ngold 2\nwrong\ngold 3\nsigned out\nproof\nBob\ndevices 1\nretry 5\n"

// withSteam has a provider whose tickets are its users' IDs.
func withSteam() account.Config {
	return account.Config{Tickets: map[string]account.TicketFunc{"steam": func(_ context.Context, ticket string) (string, error) {
		if ticket == "down" {
			return "", errors.New("no response")
		}
		return ticket, nil
	}}}
}

// addresses starts two servers. The address of the second one redirects to it.
func addresses(t *testing.T) []string {
	t.Helper()
	moved := start(t, withSteam(), nil).URL()
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", moved+r.URL.Path)
		w.WriteHeader(http.StatusPermanentRedirect)
	}))
	t.Cleanup(old.Close)
	return []string{start(t, withSteam(), nil).URL(), old.URL}
}

func TestGoClient(t *testing.T) {
	device := &client.Account{URL: start(t, withSteam(), nil).URL(), HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	signIn := client.AccountRequest{Provider: "steam", Ticket: "7"}
	require.NoError(t, device.Do(t.Context(), "signin", signIn, nil))
	var refusal *client.AccountError
	require.ErrorAs(t, device.Do(t.Context(), "name", client.AccountRequest{Name: "Bob"}, nil), &refusal)
	require.Equal(t, "proof", refusal.Code)
	require.NoError(t, device.Do(t.Context(), "name", client.AccountRequest{Name: "Bob", ProofProvider: "steam", ProofTicket: "7"}, nil))

	var reply client.AccountReply
	require.NoError(t, device.Do(t.Context(), "signin", signIn, &reply))
	require.Equal(t, "Bob", reply.Account.Name)
	require.Len(t, reply.Account.Devices, 1)
	var raw json.RawMessage
	require.NoError(t, device.Do(t.Context(), "info", client.AccountRequest{}, &raw))
	typed, err := json.Marshal(reply)
	require.NoError(t, err)
	require.JSONEq(t, string(raw), string(typed), "the reply's type has every member")

	require.ErrorAs(t, device.Do(t.Context(), "signin", client.AccountRequest{Provider: "steam", Ticket: "down"}, nil), &refusal)
	require.Equal(t, 5*time.Second, refusal.RetryAfter)
}

func TestTypeScript(t *testing.T) {
	_, err := os.Stat("../../clients/ts/dist/account.js")
	need(t, "npm run build in clients/ts", err == nil)
	for _, address := range addresses(t) {
		require.Equal(t, played, command(t, "", "node", "../../clients/ts/test/account.mjs", address))
	}
}

func TestCSharp(t *testing.T) {
	_, err := exec.LookPath("dotnet")
	need(t, "dotnet", err == nil)
	t.Setenv("DOTNET_CLI_TELEMETRY_OPTOUT", "1")
	t.Setenv("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "1")
	dir := t.TempDir()
	command(t, "", "dotnet", "build", "../../clients/cs/Tests~/Troupe.Tests.csproj", "--nologo", "-v:quiet", "--disable-build-servers", "--artifacts-path", dir, "-o", filepath.Join(dir, "out"))
	for _, address := range addresses(t) {
		require.Equal(t, played, command(t, "", "dotnet", filepath.Join(dir, "out", "Troupe.Tests.dll"), "account", address))
	}
}

// SPDX-License-Identifier: MIT

package systemtest

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/examples/recipes/wechat"
	"github.com/troupe-go/troupe/examples/recipes/wechat/wechattest"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

type wechatPlayer struct{ troupe.Actor }

func (*wechatPlayer) Erase(context.Context) error { return nil }

// TestWeChatLogin follows docs/guides/players/wechat.md.
func TestWeChatLogin(t *testing.T) {
	wx := wechattest.Start(t)
	app := wechat.App{ID: wechattest.AppID, Secret: wechattest.Secret, Refused: account.ErrTicket, URL: wx.URL}
	var log strings.Builder
	s, err := server.New(t.Context(), server.Config{
		DataDir: t.TempDir(), HTTP: "127.0.0.1:0", AdminHTTP: "off",
		Node:  troupe.Config{Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))},
		Kinds: []troupe.Kind{troupe.Virtual[wechatPlayer]("player")},
		Parts: []server.Part{
			gate.Part(gate.PartConfig{}),
			account.Part(account.Config{NoGuests: true, Tickets: map[string]account.TicketFunc{"wechat": app.Check}}),
		},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	t.Cleanup(func() {
		require.NoError(t, s.Stop(context.Background()))
		require.Contains(t, log.String(), "errcode 40163")
		require.NotContains(t, log.String(), wechattest.Secret)
		require.NotContains(t, log.String(), wechattest.SessionKey)
	})
	signIn := func(device *client.Account, code string) error {
		return device.Do(t.Context(), "signin", client.AccountRequest{Provider: "wechat", Ticket: code}, nil)
	}

	phone, tablet := &client.Account{URL: s.URL()}, &client.Account{URL: s.URL()}
	used := wx.Login("openid-1")
	require.NoError(t, signIn(phone, used))
	for code, want := range map[string]string{used: "ticket", wx.FailingLogin(-1, "system error"): "busy"} {
		var refusal *client.AccountError
		require.ErrorAs(t, signIn(tablet, code), &refusal)
		require.Equal(t, want, refusal.Code)
	}
	require.NoError(t, signIn(tablet, wx.Login("openid-1")))
	_, err = tablet.Login(t.Context())
	require.NoError(t, err)

	accounts, _ := server.Shared[*account.Accounts](s)
	owner, err := accounts.ByProvider(t.Context(), "wechat", "openid-1")
	require.NoError(t, err)
	require.Len(t, owner.Devices, 2)

	proof := client.AccountRequest{ProofProvider: "wechat", ProofTicket: wx.Login("openid-2")}
	require.Error(t, phone.Do(t.Context(), "delete", proof, nil), "the proof of another user")
	proof.ProofTicket = wx.Login("openid-1")
	require.NoError(t, phone.Do(t.Context(), "delete", proof, nil))
}

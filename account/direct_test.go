// SPDX-License-Identifier: MIT

package account_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/transport/memory"
)

// framing is a protocol whose only message is the goodbye.
var framing = gate.Framing{
	Size:    func(start []byte) int { return bytes.IndexByte(start, '\n') + 1 },
	Decode:  func([]byte) (gate.Frame, error) { return gate.Frame{Heartbeat: true}, nil },
	Encode:  func(b []byte, _ gate.Frame) []byte { return b },
	Goodbye: func(b []byte, why *gate.Goodbye) []byte { return fmt.Append(b, why.Reason, ": ", why.Text) },
}

// attach connects a client to the gate of the last node.
func (w *world) attach(who gate.Identity) (net.Conn, error) {
	near, far := memory.Pipe()
	w.t.Cleanup(func() { near.Close() })
	return near, w.Gate(w.Size()-1).Attach(w.t.Context(), far, who, framing)
}

// goodbyeOf returns "" if the connection stays open.
func goodbyeOf(conn net.Conn) string {
	conn.SetReadDeadline(time.Now().Add(5 * time.Second))
	text, _ := io.ReadAll(conn)
	return string(text)
}

func refusalCode(_ account.Login, err error) string {
	if refusal, ok := errors.AsType[*account.Refusal](err); ok {
		return refusal.Code
	}
	return fmt.Sprint("no refusal: ", err)
}

func TestSignInWithoutHTTP(t *testing.T) {
	run(t, 4, account.Config{}, func(t *testing.T, w *world) {
		ctx := t.Context()
		accounts, _ := troupe.Service[*account.Accounts](w.Node(3))
		guest, err := accounts.Guest(ctx, account.Credentials{})
		require.NoError(t, err)
		registered, err := accounts.Register(ctx, account.Credentials{Token: guest.Token, Name: "ann", Password: password})
		require.NoError(t, err)
		require.Equal(t, guest.Identity.Player, registered.Identity.Player)
		for _, c := range []account.Credentials{{Token: registered.Token}, {Name: "ann", Password: password}} {
			login, err := accounts.SignIn(ctx, c)
			require.NoError(t, err)
			require.Equal(t, guest.Identity.Player, login.Identity.Player)
			require.Equal(t, "ann", w.must("info", fields{"token": login.Token}).Account.Name)
			_, err = w.attach(login.Identity)
			require.NoError(t, err)
		}
		first, err := accounts.SignIn(ctx, account.Credentials{Provider: "steam", Ticket: "user:bob"})
		require.NoError(t, err)
		again, err := accounts.SignIn(ctx, account.Credentials{Provider: "steam", Ticket: "user:bob"})
		require.NoError(t, err)
		require.Equal(t, first.Identity.Player, again.Identity.Player)

		require.Equal(t, "taken", refusalCode(accounts.Register(ctx, account.Credentials{Name: "ann", Password: password})))
		require.Equal(t, "wrong", refusalCode(accounts.SignIn(ctx, account.Credentials{Name: "ann", Password: "a guess"})))
		require.Equal(t, "token", refusalCode(accounts.SignIn(ctx, account.Credentials{Token: "invented"})))
		require.Equal(t, "invalid", refusalCode(accounts.SignIn(ctx, account.Credentials{Name: "ann", Password: strings.Repeat("x", 2000)})))
		require.Equal(t, "invalid", refusalCode(accounts.Register(ctx, account.Credentials{Name: "a\xffb", Password: password})))
		require.Equal(t, "invalid", refusalCode(accounts.Guest(ctx, account.Credentials{Realm: "nowhere"})))
		require.NoError(t, accounts.BlockPlayer(ctx, guest.Identity.Player, "spam"))
		require.Equal(t, "refused", refusalCode(accounts.SignIn(ctx, account.Credentials{Name: "ann", Password: password})))
	})
}

func TestSignInWithoutHTTPIsThrottled(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		w.register("ann")
		var code string
		for range 200 {
			code = refusalCode(w.accounts().SignIn(t.Context(), account.Credentials{Name: "ann", Password: "a guess"}))
		}
		require.Equal(t, "throttled", code)
	})
}

func TestErasedPlayerCannotAttach(t *testing.T) {
	run(t, 1, account.Config{Grace: time.Minute}, func(t *testing.T, w *world) {
		imported := account.Character{Key: "ann"}
		_, err := w.accounts().Import(t.Context(), account.Imported{Characters: []account.Character{imported}, Providers: map[string]string{"steam": "ann"}})
		require.NoError(t, err)
		ann, err := w.accounts().SignIn(t.Context(), account.Credentials{Provider: "steam", Ticket: "user:ann"})
		require.NoError(t, err)
		guest, err := w.accounts().Guest(t.Context(), account.Credentials{})
		require.NoError(t, err)
		w.must("delete", fields{"token": ann.Token, "proofProvider": "steam", "proofTicket": "user:ann"})
		w.must("delete", fields{"token": guest.Token})
		time.Sleep(10 * time.Minute)
		_, err = w.accounts().ByProvider(t.Context(), "steam", "ann")
		require.ErrorIs(t, err, account.ErrNotFound)
		for _, player := range []troupe.Ref{ann.Identity.Player, guest.Identity.Player} {
			_, err = w.attach(gate.Identity{Player: player})
			require.ErrorContains(t, err, "denied", player)
		}
	})
}

func TestAccountsApplyToAttachedPlayers(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	for _, c := range []struct {
		name, goodbye string
		mayReturn     bool // if the game's own login accepts the player
		act           func(w *world, id int64, token string)
	}{
		{name: "ban", goodbye: "banned: spam", act: func(w *world, id int64, _ string) {
			require.NoError(w.t, w.accounts().Ban(w.t.Context(), id, account.Ban{Reason: "spam"}))
		}},
		{name: "deletion", goodbye: "kicked", act: func(w *world, _ int64, token string) {
			w.must("delete", fields{"token": token, "proofProvider": "steam", "proofTicket": "user:ann"})
		}},
		{name: "sign-out", goodbye: "kicked", mayReturn: true, act: func(w *world, id int64, _ string) {
			require.NoError(w.t, w.accounts().SignOut(w.t.Context(), id, ""))
		}},
	} {
		for _, character := range []account.Character{{Player: 42}, {Key: "ann"}} {
			for _, hasGrant := range []bool{true, false} {
				t.Run(fmt.Sprint(c.name, character, hasGrant), func(t *testing.T) {
					run(t, 4, account.Config{}, func(t *testing.T, w *world) {
						user, err := w.accounts().Import(t.Context(), account.Imported{Characters: []account.Character{character}, Providers: map[string]string{"steam": "ann"}})
						require.NoError(t, err)
						login, err := w.accounts().SignIn(t.Context(), account.Credentials{Provider: "steam", Ticket: "user:ann"})
						require.NoError(t, err)
						who := login.Identity
						if !hasGrant {
							who.Grant = ""
						}
						conn, err := w.attach(who)
						require.NoError(t, err)
						stranger, err := w.attach(gate.Identity{Player: troupe.ID("player", 44)})
						require.NoError(t, err, "a player without an account")

						c.act(w, user.ID, login.Token)
						require.Contains(t, goodbyeOf(conn), c.goodbye)
						require.Empty(t, goodbyeOf(stranger))
						_, err = w.attach(who)
						if c.mayReturn && !hasGrant {
							require.NoError(t, err)
						} else {
							require.ErrorContains(t, err, "denied")
						}
					})
				})
			}
		}
	}
}

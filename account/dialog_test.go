// SPDX-License-Identifier: MIT

// The login of docs/start/existing-server/connections.md.

package account_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/transport/memory"
)

func dialog(ctx context.Context, conn net.Conn) (
	gate.Identity, gate.Framing, error,
) {
	q, err := readLogin(conn) // your protocol
	if err != nil {
		return gate.Identity{}, framing, err
	}
	accounts, _ := server.Shared[*account.Accounts](server.FromContext(ctx))
	signIn := accounts.SignIn
	if q.Token == "" && q.Name == "" {
		signIn = accounts.Guest
	}
	login, err := signIn(ctx, account.Credentials{
		Token: q.Token, Name: q.Name, Password: q.Password,
	})
	if refusal, ok := errors.AsType[*account.Refusal](err); ok {
		err = errors.Join(err, writeRefusal(conn, refusal.Code, refusal.Text))
	}
	own := framing
	own.Welcome = func(b []byte) []byte { return appendToken(b, login.Token) }
	return login.Identity, own, err
}

func readLogin(conn net.Conn) (q account.Credentials, err error) {
	err = json.NewDecoder(conn).Decode(&q) // the client of this test waits for the response
	return q, err
}

func writeRefusal(conn net.Conn, code, text string) error {
	_, err := fmt.Fprintln(conn, code, text)
	return err
}

func appendToken(b []byte, token string) []byte { return fmt.Appendln(b, "token", token) }

func TestDialogSignsIn(t *testing.T) {
	run(t, 4, account.Config{}, func(t *testing.T, w *world) {
		logIn := func(q account.Credentials) (code, text string) {
			near, far := memory.Pipe()
			defer near.Close()
			require.NoError(t, json.NewEncoder(near).Encode(q))
			go w.Gate(3).AttachConn(t.Context(), far, nil, dialog) // the client receives each error
			line, err := bufio.NewReader(near).ReadString('\n')
			require.NoError(t, err)
			code, text, _ = strings.Cut(strings.TrimSpace(line), " ")
			return code, text
		}
		code, token := logIn(account.Credentials{})
		require.Equal(t, "token", code)
		_, again := logIn(account.Credentials{Token: token})
		require.Equal(t, token, again)
		code, _ = logIn(account.Credentials{Name: "ann", Password: "a guess"})
		require.Equal(t, "wrong", code)
		code, _ = logIn(account.Credentials{Name: "ann"})
		require.NotEqual(t, "token", code)
	})
}

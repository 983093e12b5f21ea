// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"net/url"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
)

func TestNoticeOfNewPassword(t *testing.T) {
	notices := make(chan string, 10)
	cfg := account.Config{SendNotice: func(_ context.Context, a account.Account, action string) error {
		notices <- action + " " + a.Name
		return &url.Error{Op: "Post", URL: "https://mail.test/?key=hunter2", Err: errors.New("the mailbox is full")}
	}}
	run(t, 1, cfg, func(t *testing.T, w *world) {
		sent := func() (all []string) {
			synctest.Wait()
			for len(notices) > 0 {
				all = append(all, <-notices)
			}
			return all
		}
		ann := w.register("ann")
		w.must("register", fields{"token": w.must("guest", fields{}).Token, "name": "bob", "password": password})
		require.Equal(t, "wrong", w.do("password", fields{"token": ann.Token, "password": "wrong horse", "newPassword": "another horse"}).Code)
		ticket, err := w.accounts().IssueReset(t.Context(), ann.Account.ID)
		require.NoError(t, err)
		require.Empty(t, sent(), "no password has been replaced")

		ann = w.must("reset", fields{"ticket": ticket, "newPassword": "another horse"})
		require.Equal(t, "ticket", w.do("reset", fields{"ticket": ticket, "newPassword": "a third horse"}).Code)
		require.Equal(t, []string{"reset ann"}, sent())
		w.must("password", fields{"token": ann.Token, "password": "another horse", "newPassword": password})
		require.Equal(t, []string{"password ann"}, sent())
		cy := w.must("signin", fields{"provider": "steam", "ticket": "user:cy"})
		w.must("register", fields{"token": cy.Token, "name": "cy", "password": password, "proofProvider": "steam", "proofTicket": "user:cy"})
		require.Equal(t, []string{"register cy"}, sent())

		require.Contains(t, w.logged(), "notice of a new password not sent")
		require.NotContains(t, w.logged(), "hunter2")
	})
}

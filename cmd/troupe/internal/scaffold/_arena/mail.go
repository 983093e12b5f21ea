// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"net/url"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/server"
)

func sendConfirm(ctx context.Context, a account.Account, token string) error {
	return account.SendMail(ctx, a.PendingEmail, "Confirm your address for mygame", linkText(ctx, "confirm", token))
}

func sendReset(ctx context.Context, a account.Account, token string) error {
	if a.Email == "" {
		return nil // the player has registered with a name only
	}
	return account.SendMail(ctx, a.Email, "Choose a new password for mygame", linkText(ctx, "reset", token))
}

func sendNotice(ctx context.Context, a account.Account, _ string) error {
	if a.Email == "" {
		return nil
	}
	return account.SendMail(ctx, a.Email, "Your account has a new password in mygame", "If you have not set it, contact the game's support at once.")
}

// linkText has a link for page/account.js. The token follows "#", which keeps it out of the logs of proxies.
func linkText(ctx context.Context, action, token string) string {
	link := server.FromContext(ctx).URL() + "/#" + action + "=" + url.QueryEscape(token)
	return link + "\n\nIf you have not asked for this link, ignore it."
}

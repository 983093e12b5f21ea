// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/mail"
	"net/smtp"
	"net/url"
	"os"
	"time"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/server"
)

func sendConfirm(ctx context.Context, a account.Account, token string) error {
	return sendLink(ctx, a.PendingEmail, "Confirm your address", "confirm", token)
}

func sendReset(ctx context.Context, a account.Account, token string) error {
	if a.Email == "" {
		return nil // the player has registered with a name only
	}
	return sendLink(ctx, a.Email, "Choose a new password", "reset", token)
}

func sendNotice(ctx context.Context, a account.Account, _ string) error {
	if a.Email == "" {
		return nil
	}
	return sendMail(ctx, a.Email, "Your account has a new password", "If you have not set it, contact the game's support at once.")
}

// sendLink delivers a link for page/account.js. The token follows "#", which keeps it out of the logs of proxies.
func sendLink(ctx context.Context, to, subject, action, token string) error {
	link := server.FromContext(ctx).URL() + "/#" + action + "=" + url.QueryEscape(token)
	return sendMail(ctx, to, subject, link+"\n\nIf you have not asked for this link, ignore it.")
}

// sendMail prints the mail only on a development server, because a link gives access to an account.
func sendMail(ctx context.Context, to, subject, text string) error {
	s := server.FromContext(ctx)
	if s.Dev() {
		log.Printf("Mail to %s: %s: %s", to, subject, text)
		return nil
	}
	m, err := newMailer(s)
	if err != nil {
		return err
	}
	message := fmt.Sprintf("From: %s\nTo: %s\nDate: %s\nSubject: mygame: %s\n\n%s\n",
		m.from, &mail.Address{Address: to}, time.Now().Format(time.RFC1123Z), subject, text)
	return smtp.SendMail(m.addr, m.auth, m.from.Address, []string{to}, []byte(message))
}

// checkMail warns at the startup if players would get no links. The page reads the result from /can-mail.
func checkMail(_ context.Context, s *server.Server) error {
	_, err := newMailer(s)
	canMail := err == nil || s.Dev()
	if !canMail {
		s.Node().Logger().Warn("mail: players cannot confirm an address or reset a password", "err", err)
	}
	s.Handle("GET /can-mail", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, canMail) }))
	return nil
}

type mailer struct {
	addr string
	auth smtp.Auth
	from *mail.Address
}

// newMailer reads the settings from the environment.
func newMailer(s *server.Server) (mailer, error) {
	m := mailer{addr: os.Getenv("SMTP_ADDR")}
	host, _, err := net.SplitHostPort(m.addr)
	if err != nil {
		return m, errors.New("set SMTP_ADDR to the host:port of a mail server; see README.md")
	}
	m.from, err = mail.ParseAddress(os.Getenv("SMTP_FROM"))
	if err != nil {
		return m, fmt.Errorf("set SMTP_FROM to the sender's address: %w", err)
	}
	if s.Config().URL == "" {
		return m, errors.New("set PUBLIC_URL or -url to the address that players open")
	}
	if user := os.Getenv("SMTP_USER"); user != "" {
		m.auth = smtp.PlainAuth("", user, os.Getenv("SMTP_PASSWORD"), host)
	}
	return m, nil
}

// SPDX-License-Identifier: MIT

// Package httpmail sends e-mail through the HTTPS API of Resend, for platforms that block SMTP. Part and Send
// replace account.MailPart and account.SendMail. For another service, change resend.go.
// The package has the code of docs/operate/mail-over-https.md, and is meant to be copied, not imported.
package httpmail

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/mail"
	"os"
	"strings"

	"github.com/troupe-go/troupe/server"
)

var errNoKey = errors.New("httpmail: set MAIL_API_KEY and MAIL_FROM to send mail")

type sender func(ctx context.Context, to, subject, text string) error

// Part returns the server part that Send needs. It reads MAIL_API_KEY, and the sender's address from MAIL_FROM.
// Without a key it logs a warning, Send fails, and GET /can-mail responds with false.
// A development server ignores the variables, and logs each mail.
func Part() server.Part { return part(resendURL, http.DefaultTransport) }

func part(url string, transport http.RoundTripper) server.Part {
	return server.Part{Name: "mail", Setup: func(_ context.Context, s *server.Server) error {
		send, err := newSender(s, url, transport)
		canMail := err == nil
		if errors.Is(err, errNoKey) {
			s.Node().Logger().Warn("httpmail: players cannot confirm an address or reset a password", "err", err)
			send = func(context.Context, string, string, string) error { return errNoKey }
		} else if err != nil {
			return err
		}
		s.Share(send)
		s.Handle("GET /can-mail", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, canMail) }))
		return nil
	}}
}

// Send sends a plain text to one address. It blocks until the service has accepted the mail, ctx ends, or
// 30 s have passed. ctx must have a server with Part, as the contexts of account.Config's functions do.
func Send(ctx context.Context, to, subject, text string) error {
	s := server.FromContext(ctx)
	if s == nil {
		return errors.New("httpmail: the context has no server; use server.NewContext")
	}
	send, ok := server.Shared[sender](s)
	if !ok {
		return errors.New("httpmail: add httpmail.Part to Config.Parts")
	}
	// The service would deliver "a<b@mail.test>" to another address than the one that the account stores.
	if parsed, err := mail.ParseAddress(to); err != nil || parsed.Address != to {
		return errors.New("httpmail: the recipient is not one e-mail address")
	}
	return send(ctx, to, strings.Join(strings.Fields(subject), " "), text)
}

func newSender(s *server.Server, url string, transport http.RoundTripper) (sender, error) {
	if s.Dev() { // only there, because a link gives access to an account
		return func(_ context.Context, to, subject, text string) error {
			s.Node().Logger().Info(fmt.Sprintf("httpmail: a development server sends nothing. Mail to %s: %s: %s", to, subject, text))
			return nil
		}, nil
	}
	service := resend{url: url, transport: transport, key: setting("MAIL_API_KEY"), from: setting("MAIL_FROM")}
	if service.key == "" {
		return nil, errNoKey
	}
	if _, err := mail.ParseAddress(service.from); err != nil {
		return nil, fmt.Errorf("%w: MAIL_FROM must be an address such as My Game <game@example.com>: %w", server.ErrConfig, err)
	}
	servesPlayers := s.ListenURL() != ""
	if servesPlayers && s.Config().URL == "" {
		return nil, fmt.Errorf("%w: the links in mails need the game's address; set PUBLIC_URL or -url", server.ErrConfig)
	}
	return service.send, nil
}

// setting returns an environment variable without the spaces and the pair of quotes around it.
func setting(name string) string {
	value := strings.TrimSpace(os.Getenv(name))
	for _, quote := range []string{`"`, `'`} {
		rest, opens := strings.CutPrefix(value, quote)
		inner, closes := strings.CutSuffix(rest, quote)
		if opens && closes {
			return inner
		}
	}
	return value
}

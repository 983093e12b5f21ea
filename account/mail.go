// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/troupe-go/troupe/server"
)

// MailPart returns the server part "mail", which SendMail needs. It reads these environment variables,
// without the spaces and quotes around a value:
//
//	SMTP_ADDR                 HOST:PORT of the mail server; the port defaults to 587
//	SMTP_FROM                 the sender, such as "My Game <game@example.com>"
//	SMTP_USER, SMTP_PASSWORD  the login, if the mail server needs one
//
// Without SMTP_ADDR the part logs a warning, and SendMail fails. With SMTP_ADDR, an invalid or incomplete
// setting is a server.ErrConfig. A development server ignores the variables.
//
// The route GET /can-mail responds with true or false, so that a page can tell players that no mail will come.
func MailPart() server.Part {
	return server.Part{Name: "mail", Setup: func(_ context.Context, s *server.Server) error {
		send, err := newSender(s)
		canMail := err == nil
		if errors.Is(err, errNoMailServer) {
			s.Node().Logger().Warn("account: players cannot confirm an address or reset a password", "err", err)
			send = func(context.Context, mailMessage) error { return errNoMailServer }
		} else if err != nil {
			return err
		}
		s.Share(send)
		s.Handle("GET /can-mail", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, canMail) }))
		return nil
	}}
}

// SendMail sends a plain text to one address, such as Account.Email. It blocks until the mail server has
// accepted the mail, ctx ends, or 30 s have passed, and does not retry. A development server logs the mail instead.
//
// ctx must have a server with MailPart, as the contexts of routes, of Server.Go and of the functions in
// Config do; see server.NewContext.
func SendMail(ctx context.Context, to, subject, text string) error {
	s := server.FromContext(ctx)
	if s == nil {
		return errors.New("account: the context of SendMail has no server; use server.NewContext")
	}
	send, ok := server.Shared[sender](s)
	if !ok {
		return badConfig("SendMail needs account.MailPart in Config.Parts")
	}
	m, err := newMailMessage(to, subject, text)
	if err == nil {
		err = send(ctx, m)
	}
	if err != nil {
		return fmt.Errorf("account: send mail: %w", err)
	}
	return nil
}

type sender func(context.Context, mailMessage) error

func newSender(s *server.Server) (sender, error) {
	if s.Dev() { // only there, because a link gives access to an account
		return func(_ context.Context, m mailMessage) error {
			// A handler would quote an attribute, and a terminal then finds no link.
			s.Node().Logger().Info(fmt.Sprintf("account: a development server sends nothing. Mail to %s: %s: %s", m.to, m.subject, m.text))
			return nil
		}, nil
	}
	mailServer, err := readMailServer()
	if err != nil {
		return nil, err
	}
	servesPlayers := s.ListenURL() != ""
	if servesPlayers && s.Config().URL == "" {
		return nil, badConfig("SMTP_ADDR is set, but the links in mails need the address that players open; set PUBLIC_URL or -url")
	}
	return mailServer.send, nil
}

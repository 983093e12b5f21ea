// SPDX-License-Identifier: MIT

// The settings of a mail server, and the delivery of one mail to it.

package account

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/smtp"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

const mailTimeout = 30 * time.Second

var errNoMailServer = errors.New("set SMTP_ADDR to the HOST:PORT of a mail server; see docs/guides/players/email.md")

type mailServer struct {
	host, port     string
	implicitTLS    bool // otherwise STARTTLS, which only a server on loopback may lack
	tls            *tls.Config
	from           *mail.Address
	user, password string
}

// mailServerAddress matches [SCHEME://]HOST[:PORT].
var mailServerAddress = regexp.MustCompile(`^(?:(smtps?)://)?([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?/?$`)

// readMailServer reads the variables of MailPart. Its errors quote no value, which may be a password in the wrong place.
func readMailServer() (*mailServer, error) {
	address := typed.Unquote(os.Getenv("SMTP_ADDR"))
	if address == "" {
		return nil, errNoMailServer
	}
	s := &mailServer{user: typed.Unquote(os.Getenv("SMTP_USER")), password: typed.UnquotePair(os.Getenv("SMTP_PASSWORD"))}
	if !s.setAddress(address) {
		return nil, badConfig("the environment variable SMTP_ADDR is invalid; want HOST:PORT, such as mail.example:587")
	}
	from, err := mail.ParseAddress(typed.UnquotePair(os.Getenv("SMTP_FROM")))
	if err != nil {
		return nil, badConfig("the environment variable SMTP_FROM is empty or invalid; want game@example.com or My Game <game@example.com>")
	}
	if (s.user == "") != (s.password == "") {
		return nil, badConfig("the environment variables SMTP_USER and SMTP_PASSWORD must be set together")
	}
	s.from, s.tls = from, &tls.Config{ServerName: s.host, MinVersion: tls.VersionTLS12}
	return s, nil
}

// setAddress reports whether the address is valid.
func (s *mailServer) setAddress(address string) bool {
	match := mailServerAddress.FindStringSubmatch(strings.ToLower(address))
	if match == nil {
		return false
	}
	scheme := match[1]
	s.host, s.port = strings.Trim(match[2], "[]"), match[3]
	switch {
	case s.port != "":
	case scheme == "smtps":
		s.port = "465"
	default:
		s.port = "587"
	}
	port, err := strconv.ParseUint(s.port, 10, 16)
	s.implicitTLS = scheme == "smtps" || port == 465
	return err == nil && port != 0
}

func (s *mailServer) send(ctx context.Context, m mailMessage) error {
	ctx, cancel := context.WithTimeout(ctx, mailTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(s.host, s.port))
	if err != nil {
		return fmt.Errorf("%w; check SMTP_ADDR, and that the platform allows its port", err)
	}
	return s.sendOver(ctx, conn, m)
}

// sendOver closes conn.
func (s *mailServer) sendOver(ctx context.Context, conn net.Conn, m mailMessage) error {
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() }) // package smtp knows no context
	defer stop()
	err := s.converse(conn, m)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("wait for the mail server: %w; if it expects TLS from the start, begin SMTP_ADDR with smtps://", ctx.Err())
	}
	return err
}

func (s *mailServer) converse(conn net.Conn, m mailMessage) error {
	client, err := s.openSession(conn)
	if err != nil {
		return err
	}
	if offered, _ := client.Extension("SMTPUTF8"); !offered && !isASCII(s.from.Address+m.to) {
		return errors.New("the mail server accepts only ASCII addresses")
	}
	if err := client.Mail(s.from.Address); err != nil {
		return fmt.Errorf("name the sender: %w; check SMTP_FROM and SMTP_USER", err)
	}
	if err := client.Rcpt(m.to); err != nil {
		return fmt.Errorf("name the recipient: %w", err)
	}
	data, err := client.Data()
	if err == nil {
		err = m.writeTo(data, s.from)
	}
	if err == nil {
		err = data.Close()
	}
	if err != nil {
		return fmt.Errorf("transfer the text: %w", err)
	}
	_ = client.Quit() // the server has accepted the mail
	return nil
}

// openSession greets the server, starts TLS and logs in.
func (s *mailServer) openSession(conn net.Conn) (*smtp.Client, error) {
	if s.implicitTLS {
		conn = tls.Client(conn, s.tls)
	}
	client, err := smtp.NewClient(conn, s.host)
	if domain := domainOf(s.from); err == nil && isASCII(domain) {
		err = client.Hello(domain) // some servers refuse the default, "localhost"
	}
	if err != nil {
		return nil, fmt.Errorf("greet the mail server: %w; check SMTP_ADDR", err)
	}
	if offered, _ := client.Extension("STARTTLS"); offered && !s.implicitTLS {
		if err := client.StartTLS(s.tls); err != nil {
			return nil, fmt.Errorf("start TLS: %w", err)
		}
	}
	_, encrypted := client.TLSConnectionState()
	isLocal := s.host == "localhost" || net.ParseIP(s.host).IsLoopback()
	if !encrypted && !isLocal {
		return nil, errors.New("the mail server offers no STARTTLS, and only one on loopback gets mail without TLS; " +
			"turn TLS on in that server, or try port 465 or 587 in SMTP_ADDR")
	}
	if s.user == "" {
		return client, nil
	}
	if err := client.Auth(&mailLogin{user: s.user, password: s.password}); err != nil {
		return nil, fmt.Errorf("log in: %w; check SMTP_USER and SMTP_PASSWORD", err)
	}
	return client, nil
}

// mailLogin is an smtp.Auth with the mechanism PLAIN, or LOGIN for a server without PLAIN.
type mailLogin struct {
	user, password string
	responses      []string // for the remaining prompts of LOGIN
}

func (l *mailLogin) Start(server *smtp.ServerInfo) (mechanism string, response []byte, err error) {
	switch {
	case slices.Contains(server.Auth, "PLAIN"):
		return "PLAIN", []byte("\x00" + l.user + "\x00" + l.password), nil
	case slices.Contains(server.Auth, "LOGIN"):
		l.responses = []string{l.user, l.password}
		return "LOGIN", nil, nil
	}
	return "", nil, errors.New("the mail server offers neither PLAIN nor LOGIN")
}

func (l *mailLogin) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	if len(l.responses) == 0 {
		return nil, errors.New("the mail server has sent an unexpected prompt")
	}
	response := l.responses[0]
	l.responses = l.responses[1:]
	return []byte(response), nil
}

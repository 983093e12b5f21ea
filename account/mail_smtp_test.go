// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/testlevel"
)

// mailServerWith returns the result of readMailServer for the values of SMTP_ADDR, SMTP_FROM, SMTP_USER and SMTP_PASSWORD.
func mailServerWith(t *testing.T, values ...string) (*mailServer, error) {
	for i, name := range []string{"SMTP_ADDR", "SMTP_FROM", "SMTP_USER", "SMTP_PASSWORD"} {
		t.Setenv(name, append(values, "", "", "")[i])
	}
	return readMailServer()
}

func TestMailServerAddresses(t *testing.T) {
	for address, want := range map[string]string{
		"mail.example:587": "mail.example 587 false", " \"Mail.Example:465\"\r\n": "mail.example 465 true", "mail.example": "mail.example 587 false",
		"smtps://mail.example": "mail.example 465 true", "smtps://mail.example:2465/": "mail.example 2465 true", "smtp://[::1]:25": "::1 25 false",
	} {
		s, err := mailServerWith(t, address, "game@game.example")
		require.NoError(t, err, address)
		require.Equal(t, want, fmt.Sprint(s.host, " ", s.port, " ", s.implicitTLS))
	}
	for _, address := range []string{":587", "mail.example:0", "mail.example:65536", "https://mail.example", "smtp://ann:secret@mail.example", "${{SMTP}}"} {
		_, err := mailServerWith(t, address, "game@game.example")
		require.ErrorContains(t, err, "SMTP_ADDR is invalid", address)
		require.NotContains(t, err.Error(), "secret")
	}
}

func TestPastedMailSettings(t *testing.T) {
	for _, from := range []string{`My Game <g@game.example>`, `"My Game" <g@game.example>`, "\ufeff“My Game <g@game.example>” ", `'"My Game" <g@game.example>'`} {
		s, err := mailServerWith(t, "mail.example", from)
		require.NoError(t, err, from)
		require.Equal(t, &mail.Address{Name: "My Game", Address: "g@game.example"}, s.from)
	}
	for pasted, want := range map[string]string{"a b\n": "a b", ` "a b" `: "a b", `'ab`: `'ab`, `"ab'`: `"ab'`, `"'ab'"`: `'ab'`, `"`: `"`} {
		s, err := mailServerWith(t, "mail.example", "g@game.example", " 'game' ", pasted)
		require.NoError(t, err)
		require.Equal(t, []string{"game", want}, []string{s.user, s.password})
	}
}

func TestMailRecipientIsOneAddress(t *testing.T) {
	for _, to := range []string{"", "ann", "ann@mail.test\r\nBcc: bob@mail.test", "ann@mail.test, bob@mail.test", "ann@mail.test> NOTIFY=NEVER", "Ann <ann@mail.test>"} {
		_, err := newMailMessage(to, "subject", "text")
		require.ErrorContains(t, err, "recipient", to)
	}
}

func TestMailEndsWithItsContext(t *testing.T) {
	s, err := mailServerWith(t, "mail.example", "g@game.example")
	require.NoError(t, err)
	for _, s.implicitTLS = range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			near, silent := net.Pipe()
			defer silent.Close()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			require.ErrorIs(t, s.sendOver(ctx, near, mailMessage{}), context.DeadlineExceeded)
		})
	}
}

func TestMailLeavesTheMachineOnlyOverTLS(t *testing.T) {
	for host, isLocal := range map[string]bool{"localhost": true, "127.0.0.1": true, "[::1]": true, "mail.example": false, "relay": false, "10.0.0.1": false} {
		for _, login := range []string{"", "game"} {
			s, err := mailServerWith(t, host, "g@game.example", login, login)
			require.NoError(t, err)
			near, far := net.Pipe()
			afterGreeting := make(chan string, 1)
			go func() { // a server without STARTTLS
				relay := textproto.NewConn(far)
				defer relay.Close()
				relay.PrintfLine("220 ready")
				relay.ReadLine()
				relay.PrintfLine("250-hello\r\n250 AUTH PLAIN")
				command, _ := relay.ReadLine()
				afterGreeting <- command
			}()
			err = s.sendOver(t.Context(), near, mailMessage{to: "ann@mail.test"})
			if isLocal {
				require.Regexp(t, "^(MAIL|AUTH) ", <-afterGreeting, host)
			} else {
				require.Empty(t, <-afterGreeting, host)
				require.ErrorContains(t, err, "no STARTTLS", host)
			}
		}
	}
}

// receivedMail is a line of testdata/mailserver.py.
type receivedMail struct {
	Recipients []string
	Headers    map[string]string
	Text       string
	ASCII, TLS bool
}

// startMailServer runs aiosmtpd, and returns its ports by name, its mails and its certificate.
func startMailServer(t *testing.T) (ports map[string]int, mails *json.Decoder, roots *x509.CertPool) {
	const python = "/usr/bin/python3"
	err := exec.Command(python, "-c", "import aiosmtpd").Run()
	if err != nil && os.Getenv("CI") != "true" {
		t.Skip("needs Debian's python3-aiosmtpd")
	}
	require.NoError(t, err, "install python3-aiosmtpd")

	web := httptest.NewTLSServer(nil) // only for its certificate, which names 127.0.0.1
	web.Close()
	roots = x509.NewCertPool()
	roots.AddCert(web.Certificate())
	key, err := x509.MarshalPKCS8PrivateKey(web.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "server.pem")
	chain := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})...)
	require.NoError(t, os.WriteFile(file, chain, 0o600))

	cmd := exec.Command(python, "testdata/mailserver.py", file)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	var out io.Reader
	out, err = cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		in.Close()
		err := cmd.Wait()
		require.NoError(t, err, stderr.String())
	})
	mails = json.NewDecoder(out)
	require.NoError(t, mails.Decode(&ports))
	return ports, mails, roots
}

func TestMailWithARealServer(t *testing.T) {
	testlevel.Long(t, "starts a mail server")
	ports, mails, roots := startMailServer(t)
	connect := func(name string) *mailServer {
		scheme := map[string]string{"implicit": "smtps://"}[name]
		s, err := mailServerWith(t, fmt.Sprint(scheme, "127.0.0.1:", ports[name]), "金矿 <g@game.example>", "game", ` "it's secret'" `)
		require.NoError(t, err)
		s.tls.RootCAs = roots
		return s
	}
	deliver := func(s *mailServer, to, subject, text string) (got receivedMail) {
		m, err := newMailMessage(to, subject, text)
		require.NoError(t, err)
		require.NoError(t, s.send(t.Context(), m))
		require.NoError(t, mails.Decode(&got))
		require.Equal(t, []string{to}, got.Recipients)
		return got
	}
	ann := mailMessage{to: "ann@mail.test"}

	for name := range ports {
		got := deliver(connect(name), ann.to, "Hello", "text")
		require.Equal(t, name != "plain", got.TLS, name)
		require.Equal(t, "金矿 <g@game.example>", got.Headers["From"])

		wrong := connect(name)
		wrong.password = "hunter2"
		require.Regexp(t, "log in: 535 .*SMTP_PASSWORD", wrong.send(t.Context(), ann), name)
		if untrusted := connect(name); name != "plain" {
			untrusted.tls.RootCAs = x509.NewCertPool()
			require.ErrorContains(t, untrusted.send(t.Context(), ann), "certificate", name)
		}
	}

	s := connect("starttls")
	for subject, text := range map[string]string{
		"": "\n", "Bestätige deine Adresse": "Grüße = 你好 \n", strings.Repeat("确认你的邮箱", 40): strings.Repeat("长", 2000) + "\n",
		strings.Repeat("word ", 100) + "end": "one\n.\n..\nMAIL FROM:<bob@mail.test>\n", "long": strings.Repeat("x", 5000) + "\n",
	} {
		got := deliver(s, ann.to, subject, text)
		require.Equal(t, []any{subject, text, true}, []any{got.Headers["Subject"], got.Text, got.ASCII})
	}
	got := deliver(s, ann.to, "Hi\r\nBcc: bob@mail.test\r\n\r\nbody", "a\r.\rb\r\n")
	require.Equal(t, []string{"Hi Bcc: bob@mail.test body", "a\n.\nb\n"}, []string{got.Headers["Subject"], got.Text})
	require.NotContains(t, got.Headers, "Bcc")

	deliver(s, "安@邮件.test", "Hello", "text")
	require.ErrorContains(t, connect("plain").send(t.Context(), mailMessage{to: "安@邮件.test"}), "only ASCII addresses")
}

// SPDX-License-Identifier: MIT

// The format of a mail: RFC 5322, with the encodings of RFC 2045 and RFC 2047.

package account

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/typed"
)

const (
	// maxMailLine is the limit of SMTP, less some room for the name of a header.
	maxMailLine = 900
	// foldAt is the length above which a header continues on the next line.
	foldAt = 76
)

// mailMessage is a mail whose recipient and subject are safe in a header.
type mailMessage struct{ to, subject, text string }

func newMailMessage(to, subject, text string) (mailMessage, error) {
	// The address stays as it is stored: a normalized one could belong to another person.
	to = typed.Trim(to)
	if _, err := cleanEmail(to); err != nil || !mailbox.MatchString(to) {
		return mailMessage{}, errors.New("the recipient is not one e-mail address")
	}
	subject = strings.Join(strings.Fields(subject), " ")
	if len(subject) > maxMailLine {
		return mailMessage{}, fmt.Errorf("the subject has more than %d bytes", maxMailLine)
	}
	return mailMessage{to, subject, strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)}, nil
}

// writeTo writes the headers and the body. w must turn "\n" into "\r\n", as the writer of smtp.Client.Data does.
func (m mailMessage) writeTo(w io.Writer, from *mail.Address) error {
	var b strings.Builder
	header := func(name, value string) { b.WriteString(foldHeader(name+": "+value) + "\n") }
	header("From", from.String())
	header("To", "<"+m.to+">")
	header("Subject", mime.BEncoding.Encode("utf-8", m.subject))
	header("Date", time.Now().Format(time.RFC1123Z))
	header("Message-ID", "<"+rand.Text()+"@"+domainOf(from)+">")
	header("MIME-Version", "1.0")
	header("Content-Type", "text/plain; charset=utf-8")
	if isSevenBit(m.text) {
		b.WriteString("\n" + m.text)
	} else {
		header("Content-Transfer-Encoding", "quoted-printable")
		b.WriteString("\n")
		body := quotedprintable.NewWriter(&b)
		_, _ = io.WriteString(body, m.text) // a strings.Builder does not fail
		_ = body.Close()
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// foldHeader breaks a header at spaces, but not before its first word.
func foldHeader(header string) string {
	words := strings.Split(header, " ")
	lines := []string{words[0] + " " + words[1]}
	for _, word := range words[2:] {
		if word != "" && len(lines[len(lines)-1])+1+len(word) > foldAt {
			lines = append(lines, "")
		}
		lines[len(lines)-1] += " " + word
	}
	return strings.Join(lines, "\n")
}

// isSevenBit reports whether every mail server passes a text on unchanged.
func isSevenBit(text string) bool {
	hasLongLine := slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return len(line) > maxMailLine })
	return isASCII(text) && !strings.ContainsRune(text, 0) && !hasLongLine
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > '~' })
}

func domainOf(a *mail.Address) string { return a.Address[strings.LastIndex(a.Address, "@")+1:] }

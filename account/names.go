// SPDX-License-Identifier: MIT

package account

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/secure/precis"
	"golang.org/x/text/unicode/norm"

	"github.com/troupe-go/troupe/internal/typed"
)

const (
	maxName       = 40 // characters
	maxEmailBytes = 254
)

// fold returns the form in which names and addresses are compared. Stored keys depend on it.
func fold(text string) string {
	text = norm.NFKC.String(cases.Fold().String(norm.NFKC.String(typed.Trim(text))))
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if r == '\u200c' || r == '\u200d' { // joiners are valid in some scripts, but hardly visible
			return -1
		}
		return r
	}, text)), " ")
}

// cleanName returns a name in the form of RFC 8266, which refuses invisible and control characters.
func cleanName(name string) (string, error) {
	if name = typed.Trim(name); name == "" {
		return "", nil
	}
	name, err := precis.Nickname.String(name)
	switch {
	case err != nil || strings.ContainsRune(name, utf8.RuneError):
		return "", invalid("the name has an invisible or invalid character")
	case utf8.RuneCountInString(name) > maxName:
		return "", invalid("a name has at most 40 characters")
	case strings.Contains(name, "@"):
		return "", invalid("a name cannot contain @")
	}
	return name, nil
}

// cleanEmail accepts only addresses that are safe in the header of a mail.
func cleanEmail(email string) (string, error) {
	if email = norm.NFKC.String(typed.Trim(email)); email == "" {
		return "", nil
	}
	local, domain, _ := strings.Cut(email, "@")
	unsafe := func(r rune) bool {
		return !unicode.IsGraphic(r) || unicode.IsSpace(r) || r == utf8.RuneError || strings.ContainsRune(`@<>()[]\,;:"`, r)
	}
	if len(email) > maxEmailBytes || local == "" || !strings.Contains(strings.Trim(domain, "."), ".") || strings.ContainsFunc(local+domain, unsafe) {
		return "", invalid("the e-mail address is invalid")
	}
	return email, nil
}

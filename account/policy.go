// SPDX-License-Identifier: MIT

// The rules for new passwords. Existing passwords keep working when the rules change.

package account

import (
	"bytes"
	"compress/gzip"
	"context"
	_ "embed"
	"errors"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// A PasswordPolicy determines which new passwords of at least 8 characters are accepted.
type PasswordPolicy uint8

const (
	// StrongPasswords is the default. It refuses about 18,000 common passwords, simple repetitions and sequences,
	// and passwords that contain the player's name or the part of the address before the @.
	StrongPasswords PasswordPolicy = iota
	// AnyPassword accepts all of them.
	AnyPassword
)

// commonPasswords is a list from the project zxcvbn-ts; see NOTICE.
//
//go:embed common_passwords.gz
var commonPasswords []byte

// readCommonPasswords returns the passwords in lower case, each between two newlines.
func readCommonPasswords() (string, error) {
	r, err := gzip.NewReader(bytes.NewReader(commonPasswords))
	if err != nil {
		return "", err
	}
	list, err := io.ReadAll(r)
	return string(list), err
}

// hashNew checks a new password, and returns its stored form.
func (a *Accounts) hashNew(ctx context.Context, account Account, password string) (string, error) {
	normalized := norm.NFKC.String(password) // expands some characters to many
	if min(utf8.RuneCountInString(password), utf8.RuneCountInString(normalized)) < minPassword {
		return "", invalid("a password needs at least 8 characters")
	}
	if a.cfg.Passwords == StrongPasswords {
		folded := fold(password)
		if a.isCommon(folded) {
			return "", invalid("this password is too common; use several unrelated words, for example")
		}
		if containsName(folded, account) {
			return "", invalid("the password must not contain your name or e-mail address")
		}
	}
	if a.cfg.CheckPassword != nil {
		problem, err := callGame(ctx, a, "CheckPassword", func(ctx context.Context) (string, error) {
			return a.cfg.CheckPassword(ctx, account, normalized)
		})
		if err != nil {
			return "", errors.New(redact(err, normalized))
		}
		if problem != "" {
			return "", invalid(problem)
		}
	}
	return a.hasher.hash(ctx, password)
}

// sequences supplement the list, which omits most of them.
const sequences = "01234567890123456789 98765432109876543210 abcdefghijklmnopqrstuvwxyz zyxwvutsrqponmlkjihgfedcba " +
	"qwertyuiopasdfghjklzxcvbnm mnbvcxzlkjhgfdsapoiuytrewq"

func (a *Accounts) isCommon(password string) bool {
	if strings.Contains(sequences, password) { // also a password of spaces, which is empty after folding
		return true
	}
	listed := func(text string) bool { return strings.Contains(a.common, "\n"+text+"\n") }
	// The unit is the shortest text whose repetitions form the password.
	unit := password[:strings.Index(password[1:]+password, password)+1]
	const maxSuffix = 5 // as in "password2026!"
	stem := strings.TrimRight(password, "0123456789!?.@#$*")
	return utf8.RuneCountInString(unit) < minPassword || listed(password) || listed(unit) || len(password)-len(stem) <= maxSuffix && listed(stem)
}

// containsName ignores spaces and punctuation, and names so short that good passwords contain them by chance.
func containsName(password string, account Account) bool {
	compact := func(text string) string {
		return strings.Join(strings.FieldsFunc(foldName(text), func(r rune) bool { return r == ' ' || unicode.IsPunct(r) }), "")
	}
	password = compact(password)
	for _, whole := range []string{account.Name, account.Email, account.PendingEmail} {
		local, _, _ := strings.Cut(whole, "@")
		for _, name := range []string{compact(whole), compact(local)} {
			if len(name) >= 3 && utf8.RuneCountInString(name) >= 2 && strings.Contains(password, name) {
				return true
			}
		}
	}
	return false
}

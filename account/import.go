// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/typed"
)

// Imported is a user of a game's earlier login. It needs a provider, an address, or a name and a password.
type Imported struct {
	// Characters are the user's existing players, from 1 to 256. Each has either a Player or a Key, and
	// one of Config.Realms if there are any.
	Characters  []Character
	Name, Email string
	// EmailConfirmed is true if the earlier login has verified the address.
	EmailConfirmed bool
	// PasswordHash is from bcrypt ("$2a$", "$2b$" or "$2y$", with a cost of up to 16), from argon2id or
	// argon2i in the PHC string format ("$argon2id$v=19$"), or from Django's hasher argon2, bcrypt,
	// bcrypt_sha256 or pbkdf2_sha256. The first sign-in replaces it, unless bcrypt has truncated the password.
	PasswordHash string `troupe:",secret"`
	// Providers maps providers of Config to their ID of the user; see Accounts.ByProvider. An empty ID is ignored.
	Providers map[string]string `troupe:",secret"`
	// Created defaults to now.
	Created time.Time
}

// Import creates the account of a user of an earlier login, whose players keep their keys and documents.
// It can be repeated, also after an error. A repetition only adds the missing characters to the account of
// the first character, and returns ErrNotFound if that account is erased.
func (a *Accounts) Import(ctx context.Context, user Imported) (Account, error) {
	r, err := a.importUser(ctx, user)
	return describe(r, taken(err, "the name, the address, a provider's user or a player belongs to another account"))
}

// importUser stores one character at a time, because the size of a transaction is limited.
func (a *Accounts) importUser(ctx context.Context, user Imported) (*record, error) {
	next, err := a.importedRecord(user)
	if err != nil {
		return nil, err
	}
	r, missing, err := a.readImported(ctx, next)
	if err != nil {
		return nil, err
	}
	for _, c := range missing {
		if r.Version == 0 {
			r, err = a.createImported(ctx, *next)
		} else {
			r, err = a.update(ctx, r.ID, func(r *record) error {
				if !a.hasCharacter(r.Characters, c) {
					r.Characters = append(r.Characters, c)
				}
				return nil
			})
		}
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// createImported stores a record with only its first character.
func (a *Accounts) createImported(ctx context.Context, next record) (*record, error) {
	if err := a.migrateClaims(ctx, next.Email); err != nil {
		return nil, err
	}
	return a.create(ctx, func(r *record) error {
		next.Created, next.Characters = cmp.Or(next.Created, r.Created), slices.Clone(next.Characters[:1])
		next.clock = r.clock
		*r = next
		return nil
	})
}

// readImported returns the stored record of the first character, and the characters that have no account.
func (a *Accounts) readImported(ctx context.Context, next *record) (first *record, missing []Character, _ error) {
	for _, c := range next.Characters {
		r, err := a.readPlayer(ctx, a.Player(c), a.read)
		if err != nil {
			return nil, nil, err
		}
		first = cmp.Or(first, r)
		switch {
		case r.Version == 0:
			missing = append(missing, c)
		case r.ID != first.ID, r.live() && !r.sameUser(next):
			return nil, nil, conflict("taken", fmt.Sprintf("the player %v belongs to account %d, which has other credentials", a.Player(c), r.ID))
		}
	}
	return first, missing, nil
}

// sameUser reports whether two records share a name, an address or a provider's user.
func (r *record) sameUser(other *record) bool {
	return len(except(r.claims(), other.claims())) < len(r.claims())
}

func (a *Accounts) hasCharacter(characters []Character, c Character) bool {
	return slices.ContainsFunc(characters, func(other Character) bool { return a.Player(other) == a.Player(c) })
}

func (a *Accounts) importedRecord(user Imported) (*record, error) {
	name, badName := cleanName(user.Name)
	email, badEmail := cleanEmail(user.Email)
	characters, badCharacter := a.importedCharacters(user.Characters)
	if err := cmp.Or(badName, badEmail, badCharacter); err != nil {
		return nil, err
	}
	if year := user.Created.Year(); !user.Created.IsZero() && (year < 1969 || year > 2200) {
		return nil, invalid("Created must be between the years 1970 and 2200")
	}
	r := &record{Name: name, Characters: characters, Created: user.Created.UTC()}
	r.setEmail(email, user.EmailConfirmed)
	if hash := typed.Trim(user.PasswordHash); hash != "" {
		r.Password = importedPrefix + hash
		if _, err := parseHash(r.Password); err != nil {
			return nil, invalid("PasswordHash must be from bcrypt with a cost of up to 16; from argon2id or argon2i with v=19, up to 1 GiB and 64 passes; " +
				"from Django's pbkdf2_sha256 with fewer than 10 million iterations; or empty, for a user without a password")
		}
	}
	for _, provider := range slices.Sorted(maps.Keys(user.Providers)) {
		if a.providers[provider] == nil {
			return nil, invalid(fmt.Sprintf("the provider %.40q must be in Config", provider))
		}
		if user.Providers[provider] == "" {
			continue
		}
		if err := r.addLink(link{provider, linkKey(provider, user.Providers[provider])}); err != nil {
			return nil, err
		}
	}
	if !r.canSignIn() && (email == "" || a.cfg.SendReset == nil) {
		return nil, invalid("the user could not sign in; it needs a provider, a password with a name or address, or an address and Config.SendReset")
	}
	return r, nil
}

func (a *Accounts) importedCharacters(given []Character) (characters []Character, _ error) {
	if len(given) == 0 || len(given) > maxCharacters {
		return nil, invalid(fmt.Sprintf("an imported user needs from 1 to %d characters", maxCharacters))
	}
	for _, c := range given {
		switch {
		case (c.Player == 0) == (c.Key == ""), len(c.Key) > 1024, !utf8.ValidString(c.Key):
			return nil, invalid("a character needs either a Player other than 0, or a Key of up to 1,024 bytes of UTF-8")
		case a.cfg.Realms[c.Realm] == 0 && (c.Realm != "" || len(a.cfg.Realms) > 0):
			return nil, invalid(fmt.Sprintf("there is no realm %.40q", c.Realm))
		case a.hasCharacter(characters, c):
			return nil, invalid("a character is listed twice")
		}
		if c.Key != "" {
			c.Player = newID(1)
		}
		characters = append(characters, c)
	}
	return characters, nil
}

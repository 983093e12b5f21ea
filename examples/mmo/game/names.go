// SPDX-License-Identifier: MIT

package game

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
	"golang.org/x/text/unicode/norm"
)

// NamesData is the names of one shard.
type NamesData struct {
	Owners map[string]NameOwner
}

// NameOwner is the character that owns a name. Secret is a hash. Clients generate random secrets, so the hash
// needs no salt and no key stretching.
type NameOwner struct {
	ID     int64
	Name   string
	Secret string `troupe:",secret"`
}

// Names keeps names unique. Each name belongs to one shard, which decides without calling other actors.
type Names struct {
	troupe.Actor
	doc orm.Doc[NamesData]
	ids *troupe.IDSource
}

// OnActivate loads the shard's names.
func (n *Names) OnActivate(ctx context.Context) error {
	if err := services(n, nil, &n.ids); err != nil {
		return err
	}
	if err := n.doc.Load(ctx, n); err != nil {
		return err
	}
	if n.doc.Data.Owners == nil {
		n.doc.Data.Owners = make(map[string]NameOwner)
	}
	return nil
}

// Reserve returns the character of a name. For a free name, it allocates an ID and saves it (G5). The secret
// must match that of the first call.
//
//troupe:secret secret
func (n *Names) Reserve(ctx context.Context, name, secret string) (int64, error) {
	name, err := cleanName(name)
	if err != nil {
		return 0, err
	}
	sum := sha256.Sum256([]byte(secret))
	hash := hex.EncodeToString(sum[:])
	key := fold(name)
	owner, taken := n.doc.Data.Owners[key]
	if taken {
		if subtle.ConstantTimeCompare([]byte(owner.Secret), []byte(hash)) != 1 {
			return 0, ErrSecret
		}
		return owner.ID, n.doc.Save(ctx) // the first call may have failed to save
	}
	id, err := n.ids.Next()
	if err != nil {
		return 0, err
	}
	n.doc.Data.Owners[key] = NameOwner{ID: id, Name: name, Secret: hash}
	err = n.doc.Save(ctx)
	if errors.Is(err, orm.ErrTooLarge) {
		delete(n.doc.Data.Owners, key) // otherwise every later save, and so every login at this shard, would fail
		return 0, ErrFull
	}
	return id, err
}

// Find returns the character of a name.
func (n *Names) Find(_ context.Context, name string) (int64, error) {
	owner, ok := n.doc.Data.Owners[fold(name)]
	if !ok {
		return 0, ErrNobody
	}
	return owner.ID, nil
}

// fold returns the key of a name, which ignores case and the encoding of accents.
func fold(name string) string { return strings.ToLower(norm.NFKC.String(name)) }

// cleanName checks a name, and returns its normal form.
func cleanName(name string) (string, error) {
	name = norm.NFKC.String(strings.TrimSpace(name))
	if !isValidName(name) {
		return "", ErrName
	}
	return name, nil
}

// ReserveName calls Names.Reserve at the shard of the name. The login uses it.
func ReserveName(ctx context.Context, from troupe.Caller, name, secret string) (int64, error) {
	return NamesForName(from, fold(strings.TrimSpace(name))).Reserve(ctx, name, secret)
}

// FindName returns the character of a name.
func FindName(ctx context.Context, from troupe.Caller, name string) (int64, error) {
	return NamesForName(from, fold(strings.TrimSpace(name))).Find(ctx, name)
}

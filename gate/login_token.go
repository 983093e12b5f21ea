// SPDX-License-Identifier: MIT

package gate

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/fields"
)

// Keys signs and verifies tokens with HMAC-SHA256. All gates and login servers
// of a cluster share the same keys.
//
// To rotate: add the new key everywhere, then make it Active everywhere, then
// remove the old one after the longest token lifetime.
type Keys struct {
	// Active is the id of the key that signs. It must be in Secrets.
	Active string
	// Secrets maps key ids (1 to 16 letters, digits, '-', '_') to secrets of
	// at least 32 bytes.
	Secrets map[string][]byte
}

// NewKeys returns keys with one random secret, for a cluster of one process.
func NewKeys() *Keys {
	secret := make([]byte, 32)
	_, _ = rand.Read(secret) // never fails, see crypto/rand
	return &Keys{Active: "local", Secrets: map[string][]byte{"local": secret}}
}

const minSecretBytes = 32

func (k *Keys) validate() error {
	if _, ok := k.Secrets[k.Active]; !ok {
		return fmt.Errorf("%w: Keys.Active %q has no secret", ErrConfig, k.Active)
	}
	for id, secret := range k.Secrets {
		if len(secret) < minSecretBytes {
			return fmt.Errorf("%w: Keys: secret %q is shorter than 32 bytes", ErrConfig, id)
		}
		if !validKeyID(id) {
			return fmt.Errorf("%w: Keys: id %q", ErrConfig, id)
		}
	}
	return nil
}

func validKeyID(id string) bool {
	if id == "" || len(id) > 16 {
		return false
	}
	for _, c := range []byte(id) {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !letter && (c < '0' || c > '9') && c != '-' && c != '_' {
			return false
		}
	}
	return true
}

// Purpose prevents one type of token from being used as another.
type Purpose byte

// The purposes.
const (
	PurposeLogin  Purpose = 1
	PurposeResume Purpose = 2
)

// Claims is the content of a token.
type Claims struct {
	Purpose Purpose
	Expires time.Time // whole seconds
	// Issued is the creation time of the token in Unix milliseconds, or 0 if unknown.
	// Of two concurrent logins, the one with the newer token wins.
	Issued int64
	// Player is the actor that the session's requests go to.
	Player troupe.Ref
	// Device, when not empty, must equal the device of the client's hello.
	Device string
	// Level is the caller's rank; see Identity.
	Level int32
	// Gate, if not empty, is the only gate that accepts a login token. In a resume token
	// it is the gate that holds the session.
	Gate string
	// Session and Serial identify a resume token. Each serial number is valid once.
	Session uint64
	Serial  uint64
	// Grant is Identity.Grant of a login token.
	Grant string
}

// Token text: "t1.<key id>.<payload>.<mac>", both parts in base64url without
// padding. The MAC covers everything before its dot.
const tokenPrefix = "t1."

// macDomain keeps these MACs apart from any other use of the same secret.
const macDomain = "troupe gate token v1\x00"

var tokenEncoding = base64.RawURLEncoding.Strict()

// Sign returns the token text of c, at most 2 KiB for names within the
// protocol's bounds.
func (k *Keys) Sign(c Claims) string {
	p := []byte{byte(c.Purpose)}
	p = binary.AppendVarint(p, c.Expires.Unix())
	p = fields.AppendText(p, c.Player.Kind)
	p = fields.AppendText(p, c.Player.Node)
	p = binary.AppendVarint(p, c.Player.ID)
	p = fields.AppendText(p, c.Player.Name)
	p = fields.AppendText(p, c.Device)
	p = binary.AppendVarint(p, int64(c.Level))
	p = fields.AppendText(p, c.Gate)
	p = binary.AppendUvarint(p, c.Session)
	p = binary.AppendUvarint(p, c.Serial)
	p = binary.AppendVarint(p, c.Issued)
	if c.Grant != "" {
		p = fields.AppendText(p, c.Grant)
	}
	signed := tokenPrefix + k.Active + "." + tokenEncoding.EncodeToString(p)
	return signed + "." + tokenEncoding.EncodeToString(tokenMAC(k.Secrets[k.Active], signed))
}

// Verify returns the claims of a token that has the given purpose and has not expired at
// now. Every failure is ErrToken, so that a client cannot learn the cause. The MAC is
// compared in constant time.
func (k *Keys) Verify(token string, purpose Purpose, now time.Time) (Claims, error) {
	dot := strings.LastIndexByte(token, '.')
	if len(token) > frame.MaxTokenBytes || dot < 0 || !strings.HasPrefix(token, tokenPrefix) {
		return Claims{}, ErrToken
	}
	signed := token[:dot]
	id, payload, ok := strings.Cut(signed[min(len(tokenPrefix), len(signed)):], ".")
	secret := k.Secrets[id]
	mac, err := tokenEncoding.DecodeString(token[dot+1:])
	if !ok || err != nil || secret == nil || !hmac.Equal(mac, tokenMAC(secret, signed)) {
		return Claims{}, ErrToken
	}
	raw, err := tokenEncoding.DecodeString(payload)
	if err != nil {
		return Claims{}, ErrToken
	}
	c, ok := parseClaims(raw)
	if !ok || c.Purpose != purpose || !now.Before(c.Expires) {
		return Claims{}, ErrToken
	}
	return c, nil
}

func tokenMAC(secret []byte, signed string) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write([]byte(macDomain))
	h.Write([]byte(signed))
	return h.Sum(nil)
}

func parseClaims(b []byte) (c Claims, ok bool) {
	if len(b) == 0 {
		return c, false
	}
	d := fields.Reader{Rest: b[1:]}
	c.Purpose = Purpose(b[0])
	c.Expires = time.Unix(d.Varint(), 0)
	c.Player.Kind = d.Text()
	c.Player.Node = d.Text()
	c.Player.ID = d.Varint()
	c.Player.Name = d.Text()
	c.Device = d.Text()
	c.Level = int32(d.Varint())
	c.Gate = d.Text()
	c.Session = d.Uvarint()
	c.Serial = d.Uvarint()
	c.Issued = d.Varint()
	if len(d.Rest) > 0 {
		c.Grant = d.Text()
		d.Bad = d.Bad || c.Grant == ""
	}
	return c, !d.Bad && len(d.Rest) == 0
}

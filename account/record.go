// SPDX-License-Identifier: MIT

package account

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
)

const (
	maxCharacters   = 256
	maxProviders    = 8
	maxDevices      = 20
	maxResets       = 3
	resetLifetime   = time.Hour
	confirmLifetime = 24 * time.Hour
	// deviceLifetime is the time without a login after which a token expires, unless it is the only way in.
	deviceLifetime = 365 * 24 * time.Hour
)

// Account describes an account. It has no secrets.
type Account struct {
	// ID is random, and exact in JavaScript.
	ID      int64     `json:"id"`
	Name    string    `json:"name,omitempty"`
	Email   string    `json:"email,omitempty"` // signs in, and gets password resets
	Created time.Time `json:"created,omitzero"`
	// Guest is true while the account has neither a password nor a provider.
	Guest      bool        `json:"guest"`
	Providers  []string    `json:"providers"`
	Characters []Character `json:"characters"`
	Devices    []Device    `json:"devices"`
	// Ban is nil unless the account is banned now.
	Ban *Ban `json:"ban,omitempty"`
	// EraseAt is the end of the grace period, if a deletion is requested.
	EraseAt time.Time `json:"eraseAt,omitzero"`
	// GraceOver is true if the deletion can no longer be cancelled.
	GraceOver bool `json:"graceOver,omitempty"`

	HasPassword bool `json:"hasPassword"`
	// EmailConfirmed is true if the player has used a token that was sent to Email, or an operator has set Email.
	EmailConfirmed bool `json:"emailConfirmed,omitempty"`
	// PendingEmail replaces Email when the player confirms it; see Config.SendConfirm.
	PendingEmail string `json:"pendingEmail,omitempty"`
	// Unlinked has up to 16 removed or suspended providers, oldest first.
	Unlinked []Unlinked `json:"unlinked,omitempty"`
}

// Character is a player of an account: the actor troupe.ID(Config.Kind, Player), unless it has a Key.
// Accounts.Player returns the actor in both cases.
type Character struct {
	Player int64  `json:"player"`
	Realm  string `json:"realm,omitempty"`
	// Key is the string key of an imported player. Player then only selects the character at a login.
	Key string `json:"key,omitempty"`
}

// Device is an installation that is signed in.
type Device struct {
	ID string `json:"id"`
	// Used is the time of its last login, accurate to a day.
	Used time.Time `json:"used"`
	// Provider is the provider that it has signed in with. It is empty if the device has used the password.
	Provider string `json:"provider,omitempty"`
}

// Ban keeps an account from playing.
type Ban struct {
	// Reason is shown to the player. It has at most 500 bytes.
	Reason string `json:"reason"`
	// Until is the end of the ban. The zero time is never.
	Until time.Time `json:"until,omitzero"`
}

// record is the document of an account. Messages have its fields by position, so only append fields.
type record struct {
	// Version increases with each change. It is 0 if the account does not exist.
	Version     int64
	ID          int64
	Name, Email string
	Created     time.Time
	Password    string `troupe:",secret"` // a hash in the PHC string format
	Links       []link
	Characters  []Character
	Devices     []token
	Resets      []token // also the token of a pending address, which is revoked and erased with them
	Ban         *Ban

	// Recheck is when the sessions are checked again after a revocation, or zero.
	Recheck time.Time
	EraseAt time.Time
	// Erasing is true from the start of the erasure, which then cannot be canceled.
	Erasing bool
	// Due is the Unix time at which a sweep has work to do, or 0.
	Due int64 `orm:"index"`
	// Failed is true if the last sweep has failed.
	Failed bool `orm:"index"`
	// Erased is the Unix time of the erasure, or 0. An erased record keeps only its IDs.
	Erased int64 `orm:"index"`

	// Confirmed is the mailKey of the address that was confirmed last.
	Confirmed string
	Unlinked  []formerLink
	// Requested is the beginning of the grace period. Records of earlier releases lack it.
	Requested time.Time

	clock *clustertime.Clock `orm:"-" troupe:"-"` // set by Accounts.read
	// signsOutAll is true in the change that has signed all devices out. That change also ends the sessions without a grant.
	signsOutAll bool `orm:"-" troupe:"-"`
}

// token is what the server keeps of a device token, reset token or confirmation token.
type token struct {
	ID   string
	Hash string `troupe:",secret"`
	Used time.Time

	Provider   string // see Device
	Email      string // the address that a confirmation token confirms
	ByOperator bool   // a reset token that was not sent to the account's address
}

// expired reports whether a short-lived token is too old, or was issued while the clock was far ahead.
func (r *record) expired(t token, lifetime time.Duration) bool {
	return r.clock.Now().Sub(t.Used).Abs() >= lifetime
}

// newID returns a random number from 2^52 to 2^53. Accounts have even IDs, and their only character has
// the same ID. Characters in realms have odd IDs, which do not reveal their account.
func newID(odd int64) int64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return int64(binary.LittleEndian.Uint64(b[:])>>12)&^1 | 1<<52 | odd
}

// digest hashes a text that is either random or not secret.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// newToken returns the text "ACCOUNT.SECRET", whose secret has 130 random bits.
func newToken(account int64, now time.Time) (text string, stored token) {
	text = strconv.FormatInt(account, 10) + "." + rand.Text()
	return text, token{ID: rand.Text()[:12], Hash: digest(text), Used: now}
}

// accountOf returns the account that a token or grant names, or 0.
func accountOf(text string) int64 {
	number, _, _ := strings.Cut(text, ".")
	if id, err := strconv.ParseInt(number, 10, 64); err == nil && id > 0 {
		return id
	}
	return 0
}

func findToken(tokens []token, text string) int {
	hash := []byte(digest(text))
	return slices.IndexFunc(tokens, func(t token) bool { return subtle.ConstantTimeCompare([]byte(t.Hash), hash) == 1 })
}

func (r *record) live() bool  { return r.Version > 0 && r.Erased == 0 && !r.Erasing }
func (r *record) guest() bool { return r.Password == "" && len(r.Links) == 0 }

// canSignIn reports whether the account has a way in without a device token.
func (r *record) canSignIn() bool {
	return r.Password != "" && (r.Name != "" || r.Email != "") || len(r.providers()) > 0
}

// device returns the device of a valid token, or nil.
func (r *record) device(text string) *token {
	if i := findToken(r.Devices, text); i >= 0 && (!r.canSignIn() || r.clock.Confirmed().Sub(r.Devices[i].Used) < deviceLifetime) {
		return &r.Devices[i]
	}
	return nil
}

// addDevice returns the token of a new device. It replaces the least recently used one of too many.
func (r *record) addDevice(provider string) string {
	text, stored := newToken(r.ID, r.clock.Now())
	stored.Provider = provider
	slices.SortStableFunc(r.Devices, func(a, b token) int { return a.Used.Compare(b.Used) })
	r.Devices = append(r.Devices[max(0, len(r.Devices)-maxDevices+1):], stored)
	return text
}

// renewDevice returns the token that replaces old. The device keeps its ID, so its session continues.
// If old is not a token of the account, renewDevice adds a device.
func (r *record) renewDevice(old, provider string) string {
	device := r.device(old)
	if device == nil {
		return r.addDevice(provider)
	}
	text, stored := newToken(r.ID, r.clock.Now())
	device.Hash, device.Used = stored.Hash, stored.Used
	if device.Provider != "" {
		device.Provider = provider
	}
	return text
}

func (r *record) removeDevice(id string) error {
	i := slices.IndexFunc(r.Devices, func(d token) bool { return d.ID == id })
	if i < 0 {
		return invalid("the account has no such device")
	}
	r.Devices = slices.Delete(r.Devices, i, i+1)
	r.revoke()
	return nil
}

// revokeTokens signs all devices out, and invalidates the reset and confirmation tokens.
func (r *record) revokeTokens() {
	r.Resets = nil
	r.signOutAll()
}

func (r *record) signOutAll() {
	r.Devices, r.signsOutAll = nil, true
	r.revoke()
}

func (r *record) grant(device *token) string { return strconv.FormatInt(r.ID, 10) + "." + device.ID }

func (r *record) banned() bool {
	return r.Ban != nil && (r.Ban.Until.IsZero() || r.clock.Now().Before(r.Ban.Until))
}

// mayPlay returns why the login with a grant is not valid, or nil. An empty grant is that of a login
// that the game has authenticated itself.
func (r *record) mayPlay(grant string) error {
	const layout = "2006-01-02 15:04 UTC"
	refuse := func(text string) error { return &refusal{status: http.StatusForbidden, code: "refused", text: text} }
	switch {
	case !r.live(), grant != "" && !slices.ContainsFunc(r.Devices, func(d token) bool { return r.grant(&d) == grant }):
		return errToken
	case r.banned() && r.Ban.Until.IsZero():
		return refuse("this account is banned: " + r.Ban.Reason)
	case r.banned():
		return refuse("this account is banned until " + r.Ban.Until.UTC().Format(layout) + ": " + r.Ban.Reason)
	case !r.EraseAt.IsZero():
		return refuse("this account will be deleted on " + r.EraseAt.UTC().Format(layout))
	}
	return nil
}

// claims returns the keys of the claims that the record's credentials need.
func (r *record) claims() (keys []string) {
	if r.Name != "" {
		keys = append(keys, nameKey(r.Name))
	}
	if r.Email != "" {
		keys = append(keys, mailKey(r.Email))
	}
	for _, l := range r.Links {
		keys = append(keys, l.Key)
	}
	return keys
}

// revoke makes the change that it is part of end the sessions that may not play any more.
func (r *record) revoke() {
	next := r.clock.Now().Add(recheckAfter)
	if next.Equal(r.Recheck) { // update detects a revocation by the change, and a clock can be coarse
		next = next.Add(time.Millisecond)
	}
	r.Recheck = next
}

// schedule sets Due.
func (r *record) schedule() {
	switch {
	case !r.Recheck.IsZero():
		r.Due = r.Recheck.Unix() + 1
	case !r.EraseAt.IsZero():
		r.Due = r.EraseAt.Unix() + 1
	default:
		r.Due, r.Failed = 0, false
	}
}

func (r *record) account() Account {
	a := Account{
		ID: r.ID, Name: r.Name, Email: r.Email, Created: r.Created, Guest: r.guest(), EraseAt: r.EraseAt,
		Providers: r.providers(), Characters: append([]Character{}, r.Characters...), Devices: []Device{},
		HasPassword: r.Password != "", EmailConfirmed: r.emailConfirmed(), PendingEmail: r.pending().Email,
	}
	for _, l := range r.Unlinked {
		a.Unlinked = append(a.Unlinked, Unlinked{l.ID, l.Link.Provider, l.At})
	}
	for _, d := range r.Devices {
		a.Devices = append(a.Devices, Device{d.ID, d.Used, d.Provider})
	}
	if r.banned() {
		a.Ban = new(*r.Ban)
	}
	if !r.EraseAt.IsZero() {
		a.GraceOver = r.graceOver(r.clock.Confirmed())
	}
	return a
}

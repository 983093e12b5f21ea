// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
	"golang.org/x/text/unicode/norm"

	"github.com/troupe-go/troupe/server"
)

const (
	minPassword      = 8 // characters
	maxPasswordBytes = 1024
	saltBytes        = 16
	hashBytes        = 32

	minHashKiB, maxHashKiB, maxHashPasses = 8, 1 << 20, 64

	// A request is refused as busy if maxWaiting others wait for a hash, or maxWaitingEach of its
	// address, or after it has waited for hashWait.
	maxWaiting, maxWaitingEach = 1024, 16
	hashWait                   = 5 * time.Second
)

type cost struct{ kib, passes uint32 }

func (c cost) valid() bool {
	return c.kib >= minHashKiB && c.kib <= maxHashKiB && c.passes >= 1 && c.passes <= maxHashPasses
}

const costFormat = "$argon2id$v=19$m=%d,t=%d,p=1$"

func (c cost) prefix() string { return fmt.Sprintf(costFormat, c.kib, c.passes) }

// hasher bounds the CPU and memory that password hashes take.
type hasher struct {
	cost
	slots chan struct{}

	mu      sync.Mutex
	waiting int
	from    map[netip.Prefix]int
}

// count adds n to the waiting requests, and reports whether they are within the limits. The zero
// prefix is an unknown address.
func (h *hasher) count(from netip.Prefix, n int) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.from == nil {
		h.from = make(map[netip.Prefix]int)
	}
	h.waiting += n
	if h.from[from] += n; h.from[from] == 0 {
		delete(h.from, from)
	}
	return h.waiting <= maxWaiting && (!from.IsValid() || h.from[from] <= maxWaitingEach)
}

// derive normalizes the password, because devices differ in how they encode the same characters.
func (h *hasher) derive(ctx context.Context, password string, salt []byte, c cost) ([]byte, error) {
	var from netip.Prefix
	if addr, known := server.ClientAddr(ctx); known {
		from = network(addr, 64)
	}
	defer h.count(from, -1)
	if !h.count(from, 1) {
		return nil, errBusy
	}
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	case <-time.After(hashWait):
		return nil, errBusy
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return argon2.IDKey([]byte(norm.NFKC.String(password)), salt, c.passes, c.kib, 1, hashBytes), nil
}

// hash returns the stored form of a new password.
func (h *hasher) hash(ctx context.Context, password string) (string, error) {
	if utf8.RuneCountInString(norm.NFKC.String(password)) < minPassword {
		return "", invalid("a password needs at least 8 characters")
	}
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // never fails
	key, err := h.derive(ctx, password, salt, h.cost)
	return h.prefix() + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(key), err
}

var errHash = errors.New("the stored password hash is invalid")

// check returns errWrong unless the password matches. It takes as long if stored is empty.
func (h *hasher) check(ctx context.Context, stored, password string) error {
	c, salt, want := h.cost, make([]byte, saltBytes), []byte(nil)
	if stored != "" {
		var rest string
		if _, err := fmt.Sscanf(stored, costFormat+"%s", &c.kib, &c.passes, &rest); err != nil || !c.valid() {
			return errHash
		}
		saltText, keyText, _ := strings.Cut(rest, "$")
		var badSalt, badKey error
		salt, badSalt = base64.RawStdEncoding.DecodeString(saltText)
		if want, badKey = base64.RawStdEncoding.DecodeString(keyText); badSalt != nil || badKey != nil || len(want) != hashBytes {
			return errHash
		}
	}
	key, err := h.derive(ctx, password, salt, c)
	if err == nil && subtle.ConstantTimeCompare(key, want) != 1 {
		return errWrong
	}
	return err
}

// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/netip"
	"sync"
	"time"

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

// errHashQueue refuses a request at one of the limits of a hasher.
var errHashQueue = fmt.Errorf("%w", errBusy)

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

// run calls work when a slot is free. The request has no place in the login queue meanwhile.
func (h *hasher) run(ctx context.Context, work func()) (err error) {
	yieldTurn(ctx, func() { err = h.runInSlot(ctx, work) })
	return err
}

func (h *hasher) runInSlot(ctx context.Context, work func()) error {
	var from netip.Prefix
	if addr, known := server.ClientAddr(ctx); known {
		from = network(addr, 64)
	}
	defer h.count(from, -1)
	if !h.count(from, 1) {
		return errHashQueue
	}
	select {
	case h.slots <- struct{}{}:
		defer func() { <-h.slots }()
	case <-time.After(hashWait):
		return errHashQueue
	case <-ctx.Done():
		return ctx.Err()
	}
	work()
	return nil
}

// hash returns the stored form of a password. It normalizes the password, because devices differ in how
// they encode the same characters.
func (h *hasher) hash(ctx context.Context, password string) (string, error) {
	salt := make([]byte, saltBytes)
	_, _ = rand.Read(salt) // never fails
	var key []byte
	err := h.run(ctx, func() { key = argon2.IDKey([]byte(norm.NFKC.String(password)), salt, h.passes, h.kib, 1, hashBytes) })
	return h.prefix() + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(key), err
}

// check returns errWrong unless the password matches. It takes as long if stored is empty.
func (h *hasher) check(ctx context.Context, stored, password string) error {
	if stored == "" {
		_, err := h.hash(ctx, password)
		return cmp.Or[error](err, errWrong)
	}
	matches, err := parseHash(stored)
	if err != nil {
		return err
	}
	correct := false
	err = h.run(ctx, func() { correct = matches(password) })
	if err == nil && (!correct || password == "") {
		return errWrong
	}
	return err
}

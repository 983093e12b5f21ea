// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net/http"
	"net/netip"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/tokenbucket"
	"github.com/troupe-go/troupe/server"
)

const (
	kindThrottle   = "troupe_account_throttle"
	throttleShards = 8
	// maxBuckets bounds the memory of a shard to about 10 MB.
	maxBuckets = 1 << 16
)

// A bucket allows Burst attempts at once, and one more after each Every.
type bucket struct {
	Key   string `troupe:",secret"`
	Burst int64
	Every time.Duration
}

// throttleActor is a shard of the buckets of the cluster. They are in memory only.
type throttleActor struct {
	troupe.Actor
	buckets map[string]bucketState
}

type bucketState struct {
	attempts tokenbucket.Bucket
	rate     float64
}

func (s *bucketState) untilFull(now time.Duration) time.Duration {
	return s.attempts.UntilFull(now, s.rate)
}

// Take takes an attempt, or returns the time until there is one.
func (t *throttleActor) Take(_ context.Context, b bucket) (wait time.Duration, _ error) {
	now := tokenbucket.Now()
	state, known := t.buckets[b.Key]
	state.rate = tokenbucket.Every(b.Every)
	wait = state.attempts.Take(now, 1, state.rate, float64(b.Burst))
	if wait > 0 {
		return wait, nil // the debt is not stored
	}
	if !known {
		t.makeRoom(now)
	}
	t.buckets[b.Key] = state
	return 0, nil
}

// Refund gives an attempt back.
func (t *throttleActor) Refund(_ context.Context, b bucket) error {
	state := t.buckets[b.Key]
	state.attempts.Refund(1)
	if state.untilFull(tokenbucket.Now()) == 0 {
		delete(t.buckets, b.Key)
	} else {
		t.buckets[b.Key] = state
	}
	return nil
}

// makeRoom drops the fullest buckets first, so that a flood of new names does not reset an empty one.
func (t *throttleActor) makeRoom(now time.Duration) {
	if t.buckets == nil {
		t.buckets = make(map[string]bucketState)
	}
	if len(t.buckets) < maxBuckets {
		return
	}
	for within := time.Second; len(t.buckets) > maxBuckets*3/4; within *= 2 {
		maps.DeleteFunc(t.buckets, func(_ string, s bucketState) bool { return s.untilFull(now) < within })
	}
}

// attempt is what one request has taken from buckets. It takes before the work, so that concurrent
// requests cannot exceed a limit.
type attempt struct {
	node  *troupe.Node
	addr  netip.Addr
	known bool // see server.ClientAddr
	// claimed is the claimedAddress, or else addr.
	claimed netip.Addr
	taken   []bucket
}

func (a *Accounts) newAttempt(ctx context.Context) *attempt {
	addr, known := server.ClientAddr(ctx)
	return &attempt{node: a.node, addr: addr, known: known, claimed: cmp.Or(claimedAddress(ctx), addr)}
}

// network returns an IPv4 address, or that many bits of an IPv6 address.
func network(addr netip.Addr, bits int) netip.Prefix {
	addr = addr.Unmap()
	prefix, _ := addr.Prefix(min(bits, addr.BitLen())) // the length is valid
	return prefix
}

func (t *attempt) shard(b bucket) troupe.Ref {
	return troupe.StubFor(t.node, kindThrottle, int64(crc32.ChecksumIEEE([]byte(b.Key)))).Ref()
}

func (t *attempt) take(ctx context.Context, key string, burst int, every time.Duration) error {
	var wait time.Duration
	b := bucket{digest(key)[:32], int64(burst), every}
	if err := t.node.Call(ctx, t.shard(b), "Take", &wait, b); err != nil {
		return err
	}
	if wait > 0 {
		wait = (wait + time.Second - 1).Truncate(time.Second)
		return &refusal{http.StatusTooManyRequests, "throttled", fmt.Sprintf("too many attempts; try again in %v", wait), wait}
	}
	t.taken = append(t.taken, b)
	return nil
}

// fromAddress limits a kind of request per address, unless the address may be that of a proxy.
func (t *attempt) fromAddress(ctx context.Context, what string, perHour int) error {
	if !t.known || perHour < 0 {
		return nil
	}
	return t.take(ctx, what+" "+network(t.addr, 64).String(), perHour, time.Hour/time.Duration(perHour))
}

// guess admits a password for a subject: an account, or a name that has none. The device is nil unless
// the request has a token of that account.
func (t *attempt) guess(ctx context.Context, subject string, device *token) error {
	if device != nil {
		if err := t.fromAddress(ctx, "device guess", 300); err != nil {
			return err
		}
		// A provider's user can create any number of devices without the password, so those share a bucket.
		return t.take(ctx, "device "+subject+cmp.Or(device.Provider, device.ID), 5, 5*time.Minute)
	}
	if err := t.fromAddress(ctx, "guess", 300); err != nil {
		return err
	}
	if t.known { // an unknown address may be that of the owner too
		if err := t.take(ctx, "pair "+subject+network(t.addr, 64).String(), 5, 5*time.Minute); err != nil {
			return err
		}
	}
	err := t.take(ctx, "name "+subject, 20, 30*time.Minute)
	if throttled := (*refusal)(nil); !errors.As(err, &throttled) {
		return err
	}
	// Strangers have used up those attempts. The reserve remains.
	if err := t.takeShareOfReserve(ctx, subject); err != nil {
		return err
	}
	return t.take(ctx, "total "+subject, 60, 30*time.Minute)
}

// takeShareOfReserve keeps one network from using up a subject's reserve. Each share is smaller than the
// reserve, and refills more slowly.
func (t *attempt) takeShareOfReserve(ctx context.Context, subject string) error {
	if t.known {
		return t.take(ctx, "reserve "+subject+network(t.addr, 48).String(), 3, 4*time.Hour)
	}
	// These shares are large, because all clients may have the same addresses.
	if err := t.take(ctx, "claimed reserve "+subject+network(t.claimed, 48).String(), 50, time.Hour); err != nil {
		return err
	}
	return t.take(ctx, "proxy reserve "+subject+network(t.addr, 48).String(), 55, 40*time.Minute)
}

// mailTo admits a confirmation mail. A limit for the mailbox alone would let a stranger block its owner.
func (t *attempt) mailTo(ctx context.Context, mailbox string) error {
	err := t.take(ctx, "mailbox "+mailbox+network(t.claimed, 48).String(), 5, 20*time.Minute)
	if err != nil || t.known {
		return err
	}
	return t.take(ctx, "proxy mailbox "+mailbox+network(t.addr, 48).String(), 10, 10*time.Minute)
}

// settle refunds the attempt unless it counts.
func (t *attempt) settle(counts bool) {
	if !counts {
		for _, b := range t.taken {
			_ = t.node.Send(t.shard(b), "Refund", b) // the bucket refills anyway
		}
	}
}

// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStoredHash(t *testing.T) {
	ctx := t.Context()
	old, now := &hasher{cost: cost{8, 1}, slots: make(chan struct{}, 1)}, &hasher{cost: cost{16, 2}, slots: make(chan struct{}, 1)}
	stored, err := old.hash(ctx, "correct horse")
	require.NoError(t, err)
	again, err := old.hash(ctx, "correct horse")
	require.NoError(t, err)
	require.NotEqual(t, stored, again, "the salt")
	require.NoError(t, now.check(ctx, stored, "correct horse"))
	require.ErrorIs(t, now.check(ctx, stored, "correct house"), errWrong)
	require.ErrorIs(t, now.check(ctx, "", ""), errWrong)
	for _, damaged := range []string{"x", stored[:len(stored)-4], old.prefix() + "$", strings.Replace(stored, "m=8", "m=4000000000", 1)} {
		require.ErrorIs(t, now.check(ctx, damaged, "correct horse"), errHash)
	}
}

func TestWaitForHashIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &hasher{cost: cost{8, 1}, slots: make(chan struct{})} // no slot is free
		results := make(chan error, 2*maxWaiting)
		for range maxWaiting + 10 {
			go func() { results <- h.check(t.Context(), "", "") }()
		}
		synctest.Wait()
		require.Len(t, results, 10)
		time.Sleep(hashWait)
		for range maxWaiting + 10 {
			require.ErrorIs(t, <-results, errBusy)
		}
	})
}

func TestFullHashQueueIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := &Accounts{log: slog.New(slog.NewTextHandler(&log, nil))} // its hasher has no slot
		require.Equal(t, errBusy, a.refusalOf(t.Context(), a.hasher.check(t.Context(), "", "")))
		require.Contains(t, log.String(), "raise Config.Hashes")
	})
}

func TestOneAddressCannotFillTheQueue(t *testing.T) {
	var h hasher
	for i := range 100 {
		require.Equal(t, i < maxWaitingEach, h.count(network(netip.MustParseAddr("127.0.0.1"), 64), 1))
	}
	require.True(t, h.count(network(netip.MustParseAddr("::ffff:127.0.0.2"), 64), 1))
}

func TestFloodOfNamesKeepsEmptyBuckets(t *testing.T) {
	var shard throttleActor
	take := func(key string) time.Duration {
		wait, _ := shard.Take(context.Background(), bucket{key, 5, 5 * time.Minute})
		return wait
	}
	for range 5 {
		require.Zero(t, take("victim"))
	}
	for i := range 2 * maxBuckets {
		take(fmt.Sprint(i))
	}
	require.LessOrEqual(t, len(shard.buckets), maxBuckets)
	require.Positive(t, take("victim"))
}

func TestDevices(t *testing.T) {
	r := &record{ID: newID(0), Version: 1}
	first := r.addDevice("")
	r.Devices[0].Used = time.Now().Add(-deviceLifetime)
	require.NotNil(t, r.device(first), "a guest has no other way in")
	r.Name, r.Password = "ann", "hash"
	require.Nil(t, r.device(first))
	second := r.addDevice("")
	for range maxDevices - 1 {
		r.addDevice("")
	}
	require.Len(t, r.Devices, maxDevices)
	require.NotNil(t, r.device(second))
	require.NotContains(t, fmt.Sprint(r), second[17:])
}

func FuzzRequest(f *testing.F) {
	f.Add(`{"name": "Zoë", "email": "a@b.test", "token": "42.x"}`)
	f.Fuzz(func(t *testing.T, body string) {
		_, _ = parseErased(body)
		q, err := readRequest(strings.NewReader(body))
		if err != nil {
			return
		}
		// A player must be able to sign in with the text that was typed at the registration.
		if name, err := cleanName(q.Name); err == nil {
			require.Equal(t, foldName(q.Name), foldName(name))
		}
		if email, err := cleanEmail(q.Email); err == nil {
			require.Equal(t, mailKey(q.Email), mailKey(email))
		}
	})
}

func TestConfirmationExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, r := &Accounts{cfg: Config{SendConfirm: func(context.Context, Account, string) error { return nil }}}, new(record)
		text := a.offerEmail(r, "ann@mail.test")
		time.Sleep(24*time.Hour - time.Second)
		require.NotEmpty(t, r.confirmable(text))
		time.Sleep(time.Second)
		require.Empty(t, r.confirmable(text))
	})
}

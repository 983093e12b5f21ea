// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/tokenbucket"
)

func TestKnownKeysOutlastRenewal(t *testing.T) {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	var keysDown atomic.Bool
	handler := &oidctest.Server{Algorithms: []string{"EdDSA"}, PublicKeys: []oidctest.PublicKey{{PublicKey: public, KeyID: "k", Algorithm: "EdDSA"}}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/keys" && keysDown.Load() {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	defer s.Close()
	handler.SetIssuer(s.URL)
	v, err := newVerifier(OIDC{Issuer: s.URL, ClientIDs: []string{"game"}})
	require.NoError(t, err)
	signed := oidctest.SignIDToken(private, "k", "EdDSA", fmt.Sprintf(`{"iss":%q,"aud":"game","sub":"ann","exp":%d}`, s.URL, time.Now().Add(time.Hour).Unix()))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	verify := func() error {
		_, err := v.verify(ctx, ticket{text: signed})
		return err
	}
	require.NoError(t, verify())

	v.lock <- struct{}{}
	require.NoError(t, verify(), "another request waits for the discovery")
	v.renewAt = time.Time{}
	<-v.lock

	keysDown.Store(true)
	require.NoError(t, verify(), "the discovery works, but the keys are unavailable")
	handler.PublicKeys = nil
	keysDown.Store(false)
	require.Eventually(t, func() bool { return errors.Is(verify(), ErrTicket) }, time.Minute, time.Millisecond, "the key is withdrawn")
}

func TestNewKeyAfterDownloadsAreUsedUp(t *testing.T) {
	handler := &oidctest.Server{Algorithms: []string{"EdDSA"}}
	s := httptest.NewServer(handler)
	defer s.Close()
	handler.SetIssuer(s.URL)
	v, err := newVerifier(OIDC{Issuer: s.URL, ClientIDs: []string{"game"}})
	require.NoError(t, err)
	// issue returns a token with a new key, which replaces the provider's keys if it is published.
	issue := func(id string, published bool) string {
		public, private, err := ed25519.GenerateKey(nil)
		require.NoError(t, err)
		if published {
			handler.PublicKeys = []oidctest.PublicKey{{PublicKey: public, KeyID: id, Algorithm: "EdDSA"}}
		}
		return oidctest.SignIDToken(private, id, "EdDSA", fmt.Sprintf(`{"iss":%q,"aud":"game","sub":"ann","exp":%d}`, s.URL, time.Now().Add(time.Hour).Unix()))
	}
	verify := func(token string) error {
		_, err := v.verify(t.Context(), ticket{text: token})
		return err
	}
	withdrawn := issue("1", true)
	issue("2", true)
	require.ErrorIs(t, verify(withdrawn), ErrTicket)
	useDownloads := func(count float64) {
		downloads := v.current.Load().downloads
		downloads.mu.Lock()
		defer downloads.mu.Unlock()
		downloads.limit = tokenbucket.Bucket{}
		downloads.limit.Take(tokenbucket.Now(), count, tokenbucket.Every(downloadEvery), downloadBurst)
	}
	useDownloads(1000)

	valid := issue("3", true)
	require.ErrorContains(t, verify(valid), "limit on downloads")
	require.NotErrorIs(t, verify(valid), ErrTicket)
	require.ErrorIs(t, verify(issue("2", false)), ErrTicket, "a wrong signature with a known key")
	useDownloads(0)
	require.Eventually(t, func() bool { return verify(valid) == nil }, time.Minute, time.Millisecond)
}

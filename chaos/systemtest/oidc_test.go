// SPDX-License-Identifier: MIT

package systemtest

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/oauth2-proxy/mockoidc"
	"github.com/stretchr/testify/require"
	"golang.org/x/oauth2"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate/client"
)

// provider is an OpenID provider that signs with another library than the one that verifies.
type provider struct {
	*mockoidc.MockOIDC
	mu   sync.Mutex // guards Keypair
	down atomic.Bool
}

func startProvider(t *testing.T) *provider {
	t.Helper()
	m, err := mockoidc.NewServer(nil)
	require.NoError(t, err)
	p := &provider{MockOIDC: m}
	require.NoError(t, m.AddMiddleware(func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if p.down.Load() {
				panic(http.ErrAbortHandler)
			}
			p.mu.Lock()
			defer p.mu.Unlock()
			next.ServeHTTP(w, r)
		})
	}))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, m.Start(l, nil))
	t.Cleanup(func() { require.NoError(t, m.Server.Close()) })
	return p
}

// signIn runs the authorization code flow, as a client's SDK does, and returns the ID token.
func (p *provider) signIn(t *testing.T, subject string) string {
	t.Helper()
	p.QueueUser(&mockoidc.MockUser{Subject: subject, Email: "same@mail.test", EmailVerified: true})
	cfg := oauth2.Config{
		ClientID: p.ClientID, ClientSecret: p.ClientSecret, Scopes: []string{"openid", "email"}, RedirectURL: "http://127.0.0.1/",
		Endpoint: oauth2.Endpoint{AuthURL: p.AuthorizationEndpoint(), TokenURL: p.TokenEndpoint(), AuthStyle: oauth2.AuthStyleInParams},
	}
	browser := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := browser.Get(cfg.AuthCodeURL("state"))
	require.NoError(t, err)
	defer response.Body.Close()
	back, err := url.Parse(response.Header.Get("Location"))
	require.NoError(t, err)
	token, err := cfg.Exchange(t.Context(), back.Query().Get("code"))
	require.NoError(t, err)
	return token.Extra("id_token").(string)
}

func (p *provider) rotate(t *testing.T) {
	t.Helper()
	keys, err := mockoidc.RandomKeypair(2048)
	require.NoError(t, err)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Keypair = keys
}

func TestOIDC(t *testing.T) {
	p := startProvider(t)
	ann, bob := p.signIn(t, "ann"), p.signIn(t, "bob")
	p.down.Store(true)
	g := start(t, account.Config{OIDC: map[string]account.OIDC{
		"studio": {Issuer: p.Issuer(), ClientIDs: []string{"ios", p.ClientID}},
		"strict": {Issuer: p.Issuer(), ClientIDs: []string{"ios"}, RequireNonce: true},
	}}, nil)
	codeOf := func(r request) string {
		var refused *client.AccountError
		if err := g.device().Do(t.Context(), "signin", r, nil); errors.As(err, &refused) {
			return refused.Code
		} else {
			require.NoError(t, err)
		}
		return "ok"
	}
	code := func(ticket string) string { return codeOf(request{Provider: "studio", Ticket: ticket}) }
	id := func(ticket string) int64 {
		return g.do(g.device(), "signin", request{Provider: "studio", Ticket: ticket}).ID
	}

	require.Equal(t, "busy", code(ann), "the provider is down from the start")
	guest := g.device()
	g.play(guest)
	p.down.Store(false)
	until(t, "the discovery", func() bool { return code(bob) == "ok" })
	first := g.do(guest, "link", request{Provider: "studio", Ticket: ann}).ID
	require.Equal(t, first, id(ann))
	require.NotEqual(t, first, id(bob), "the same address does not link accounts")

	sign := func(method jwt.SigningMethod, key any, name string, value any) string {
		claims := jwt.MapClaims{"iss": p.Issuer(), "aud": "ios", "sub": "ann", "exp": time.Now().Add(time.Hour).Unix()}
		if claims[name] = value; value == nil {
			delete(claims, name)
		}
		text, err := jwt.NewWithClaims(method, claims).SignedString(key)
		require.NoError(t, err)
		return text
	}
	rs256, key := jwt.SigningMethodRS256, p.Keypair.PrivateKey
	other, err := mockoidc.RandomKeypair(2048)
	require.NoError(t, err)
	require.Equal(t, first, id(sign(rs256, key, "", nil)), "the base of the invalid tokens")
	for what, ticket := range map[string]string{
		"issuer":        sign(rs256, key, "iss", p.Addr()+"/other"),
		"audience":      sign(rs256, key, "aud", "another game"),
		"no audience":   sign(rs256, key, "aud", nil),
		"expired":       sign(rs256, key, "exp", time.Now().Add(-time.Second).Unix()),
		"no expiry":     sign(rs256, key, "exp", nil),
		"not yet valid": sign(rs256, key, "nbf", time.Now().Add(time.Hour).Unix()),
		"no subject":    sign(rs256, key, "sub", nil),
		"another key":   sign(rs256, other.PrivateKey, "", nil),
		"none":          sign(jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, "", nil),
		"HS256":         sign(jwt.SigningMethodHS256, x509.MarshalPKCS1PublicKey(&key.PublicKey), "", nil),
		"RS512":         sign(jwt.SigningMethodRS512, key, "", nil),
		"changed":       bob[:strings.LastIndex(bob, ".")] + ann[strings.LastIndex(ann, "."):],
		"no token":      "fetching keys",
	} {
		require.Equal(t, "ticket", code(ticket), what)
	}
	require.Contains(t, g.out.String(), "is not in ClientIDs")

	hash := fmt.Sprintf("%x", sha256.Sum256([]byte("random")))
	require.Equal(t, "ok", codeOf(request{Provider: "strict", Ticket: sign(rs256, key, "nonce", hash), Nonce: "random"}))
	for _, claim := range []any{hash, nil, fmt.Sprintf("%x", sha256.Sum256(nil))} {
		for _, nonce := range []string{"", hash} { // all that a reader of the token knows
			require.Equal(t, "ticket", codeOf(request{Provider: "strict", Ticket: sign(rs256, key, "nonce", claim), Nonce: nonce}))
		}
	}

	p.rotate(t)
	rotated := p.signIn(t, "ann")
	p.down.Store(true)
	require.Equal(t, first, id(ann), "a known key while the provider is down")
	require.Equal(t, "busy", code(rotated), "a new key while the provider is down")
	p.down.Store(false)
	until(t, "the new key", func() bool { return code(rotated) == "ok" })
	require.Equal(t, first, id(rotated))
	until(t, "the end of the old key", func() bool { return code(ann) == "ticket" })
	require.NotContains(t, g.out.String(), "eyJ")
}

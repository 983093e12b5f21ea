// SPDX-License-Identifier: MIT

package account

import (
	"cmp"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"errors"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// testIssuer is a provider with tenants, whose key "b" is valid only for the tenant "b".
type testIssuer struct {
	*httptest.Server
	t         *testing.T
	key       ed25519.PrivateKey
	downloads atomic.Int64
}

func startIssuer(t *testing.T) *testIssuer {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	mux := http.NewServeMux()
	p := &testIssuer{Server: httptest.NewServer(mux), t: t, key: private}
	t.Cleanup(p.Close)
	mux.HandleFunc("/{tenant}/v2.0/.well-known/openid-configuration", func(w http.ResponseWriter, r *http.Request) {
		tenant := cmp.Or(map[string]string{"a": "a"}[r.PathValue("tenant")], tenantPlaceholder)
		json.NewEncoder(w).Encode(members{"issuer": p.issuer(tenant), "jwks_uri": p.URL + "/keys", "id_token_signing_alg_values_supported": []string{"EdDSA"}})
	})
	mux.HandleFunc("/keys", func(w http.ResponseWriter, _ *http.Request) {
		p.downloads.Add(1)
		var keys []members
		for id, tenant := range map[string]string{"all": tenantPlaceholder, "b": "b"} {
			keys = append(keys, members{"kid": id, "issuer": p.issuer(tenant), "kty": "OKP", "crv": "Ed25519", "x": base64.RawURLEncoding.EncodeToString(public)})
		}
		json.NewEncoder(w).Encode(members{"keys": keys})
	})
	return p
}

func (p *testIssuer) issuer(tenant string) string { return p.URL + "/" + tenant + "/v2.0" }

// sign returns an ID token of the tenant "a", with changes.
func (p *testIssuer) sign(header, claims members) ticket {
	encode := func(m, changes members) string {
		maps.Copy(m, changes)
		data, err := json.Marshal(m)
		require.NoError(p.t, err)
		return base64.RawURLEncoding.EncodeToString(data)
	}
	now := time.Now().Unix()
	text := encode(members{"alg": "EdDSA", "kid": "all"}, header) + "." +
		encode(members{"iss": p.issuer("a"), "tid": "a", "aud": "game", "sub": "ann", "oid": "7", "iat": now, "exp": now + 3600}, claims)
	return ticket{provider: "studio", text: text + "." + base64.RawURLEncoding.EncodeToString(ed25519.Sign(p.key, []byte(text)))}
}

func (p *testIssuer) provider(tenant, claim string) provider {
	v, err := newVerifier(OIDC{Issuer: p.issuer(tenant), ClientIDs: []string{"game", "ios"}, UserClaim: claim})
	require.NoError(p.t, err)
	return v.verify
}

func TestOnlyOwnIDTokens(t *testing.T) {
	p := startIssuer(t)
	verify := p.provider("a", "")
	for _, claims := range []members{{"azp": "android"}, {"typ": "ID", "scope": "openid"}, {"aud": []string{"game", "ios"}}, {"iat": 1}} {
		_, err := verify(t.Context(), p.sign(nil, claims))
		require.NoError(t, err, claims)
	}
	_, err := verify(t.Context(), ticket{text: p.sign(nil, nil).text, proof: true})
	require.NoError(t, err)
	for cause, refused := range map[string]ticket{
		"forum":      p.sign(nil, members{"aud": []string{"game", "forum"}}),
		"typ bearer": p.sign(nil, members{"typ": "Bearer"}),
		"token_use":  p.sign(nil, members{"token_use": "access"}),
		"scp":        p.sign(nil, members{"scp": []string{"read"}}),
		"scope":      p.sign(nil, members{"scope": "read"}),
		"events":     p.sign(nil, members{"events": members{}}),
		"at+jwt":     p.sign(members{"typ": "application/at+JWT"}, nil),
		"HS256":      p.sign(members{"alg": "HS256"}, nil),
		"/b/v2.0":    p.sign(nil, members{"iss": p.issuer("b")}),
		"older than": {provider: "studio", text: p.sign(nil, members{"iat": time.Now().Unix() - 660}).text, proof: true},
	} {
		var log strings.Builder
		a := &Accounts{log: slog.New(slog.NewTextHandler(&log, nil)), providers: map[string]provider{"studio": verify}}
		began := time.Now()
		for _, next := range slices.Repeat([]ticket{p.sign(nil, members{"exp": 1}), refused}, 5) {
			_, err := a.checkTicket(t.Context(), next)
			require.ErrorIs(t, err, ErrTicket, cause)
		}
		require.Contains(t, log.String(), cause)
		require.LessOrEqual(t, strings.Count(log.String(), "\n"), 2+2*int(time.Since(began)/(10*time.Second)))
	}
}

func TestKeyDownloadsAreLimited(t *testing.T) {
	p, began := startIssuer(t), time.Now()
	verify := p.provider("a", "")
	for i := range 200 {
		_, err := verify(t.Context(), p.sign(members{"kid": fmt.Sprint(i)}, nil))
		if !errors.Is(err, ErrTicket) {
			require.ErrorContains(t, err, "limit on downloads")
			require.Positive(t, i)
		}
	}
	_, err := verify(t.Context(), p.sign(nil, nil))
	require.NoError(t, err)
	require.LessOrEqual(t, p.downloads.Load(), int64(downloadBurst+time.Since(began)/downloadEvery))
}

func TestIssuerWithTenants(t *testing.T) {
	p := startIssuer(t)
	for _, tenant := range []string{"common", "organizations"} {
		verify := p.provider(tenant, "oid")
		for signed, want := range map[ticket]string{
			p.sign(nil, nil): "a/7",
			p.sign(nil, members{"aud": "ios", "sub": "other"}):                     "a/7",
			p.sign(members{"kid": "b"}, members{"iss": p.issuer("b"), "tid": "b"}): "b/7",
			p.sign(members{"kid": "b"}, nil):                                       "",
			p.sign(nil, members{"tid": "b"}):                                       "",
			p.sign(nil, members{"oid": nil}):                                       "",
		} {
			user, err := verify(t.Context(), signed)
			require.Equal(t, want, user, err)
			require.Equal(t, want == "", errors.Is(err, ErrTicket))
		}
	}
	_, err := p.provider("single", "")(t.Context(), p.sign(nil, nil))
	require.ErrorContains(t, err, tenantPlaceholder, "a provider cannot widen the issuer")
}

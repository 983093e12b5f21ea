// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
)

// OIDC is an OpenID Connect provider. The client gets an ID token from the provider's SDK, and sends it
// as the ticket.
type OIDC struct {
	// Issuer is the provider's URL, exactly as in the claim "iss". It needs https, except on loopback.
	// For Microsoft Entra, it can have "common" or "organizations" as the tenant. The user is then "TID/USER".
	Issuer string
	// ClientIDs are the audiences that are accepted, normally one for each platform of the game.
	// All audiences of a token must be among them.
	ClientIDs []string
	// RequireNonce makes an ID token useless without a secret of the client that has requested it. The client
	// gives the provider the SHA-256 hash of a random text as the nonce, in lower-case hexadecimal, and sends
	// the text itself in the field nonce. Defaults to no check.
	RequireNonce bool
	// UserClaim is the claim that identifies the user: "sub", which is the default, or "oid" for Microsoft
	// Entra, whose "sub" differs for each client ID. It is part of the stored credentials, so never change it.
	UserClaim string
}

const (
	providerTimeout = 5 * time.Second
	// keysLifetime bounds how long a key stays valid after the provider has withdrawn it.
	keysLifetime = time.Hour
	// discoveryRetry is the pause after a failed discovery.
	discoveryRetry = time.Second
	// maxProofAge bounds the age of an ID token that authorizes a change of credentials. Some providers
	// backdate their tokens by 5 minutes.
	maxProofAge = 10 * time.Minute
)

// verifier discovers its provider at the first use, so that a server starts while a provider is down.
type verifier struct {
	OIDC
	// current is from the last discovery. proven is the last one that has accepted a token, so it has keys.
	current, proven atomic.Pointer[discovery]

	lock    chan struct{} // a mutex whose wait can be canceled; it guards the following fields
	renewAt time.Time
	failure error
}

// A discovery checks the signature, algorithm and expiry of tokens, and the issuer unless it has a template.
type discovery struct {
	*oidc.IDTokenVerifier
	downloads *keyDownloads
	template  string // an issuer with tenantPlaceholder, or ""
}

func newVerifier(o OIDC) (*verifier, error) {
	u, err := url.Parse(o.Issuer)
	if err != nil || u.Host == "" {
		return nil, errors.New("Issuer is not a URL")
	}
	if addr, _ := netip.ParseAddr(u.Hostname()); u.Scheme != "https" && (u.Scheme != "http" || !addr.IsLoopback() && u.Hostname() != "localhost") {
		return nil, errors.New("an Issuer that is not on loopback needs https")
	}
	if len(o.ClientIDs) == 0 || slices.Contains(o.ClientIDs, "") {
		return nil, errors.New("ClientIDs is empty or has an empty entry")
	}
	if !slices.Contains([]string{"", "sub", "oid"}, o.UserClaim) {
		return nil, errors.New(`UserClaim must be "sub" or "oid", because users can change other claims`)
	}
	return &verifier{OIDC: o, lock: make(chan struct{}, 1)}, nil
}

// discover returns a verifier with the provider's keys. While the provider is down or slow, the last one stays in use.
func (v *verifier) discover(ctx context.Context) (*discovery, error) {
	select {
	case v.lock <- struct{}{}:
	default:
		if current := v.current.Load(); current != nil {
			return current, nil
		}
		select {
		case v.lock <- struct{}{}:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	defer func() { <-v.lock }()
	if !time.Now().Before(v.renewAt) {
		found, err := v.readDiscovery(context.WithoutCancel(ctx)) // one client's cancellation must not fail the others
		v.failure = err
		switch {
		case err == nil:
			v.current.Store(found)
			v.renewAt = time.Now().Add(keysLifetime)
		case v.current.Load() != nil:
			v.renewAt = time.Now().Add(time.Minute)
		default:
			v.renewAt = time.Now().Add(discoveryRetry)
		}
	}
	if current := v.current.Load(); current != nil {
		return current, nil
	}
	return nil, v.failure
}

func (v *verifier) readDiscovery(ctx context.Context) (*discovery, error) {
	d := &discovery{downloads: new(keyDownloads)}
	ctx = oidc.ClientContext(ctx, &http.Client{Timeout: providerTimeout})
	found, err := oidc.NewProvider(ctx, v.Issuer)
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		if v.Issuer == withTenant(other.Discovered, "common") || v.Issuer == withTenant(other.Discovered, "organizations") {
			d.template = other.Discovered
			found, err = oidc.NewProvider(oidc.InsecureIssuerURLContext(ctx, d.template), v.Issuer)
		}
	}
	if err != nil {
		return nil, err
	}
	ctx = oidc.ClientContext(context.Background(), &http.Client{Transport: d.downloads})
	// userOf checks the audience, because the library accepts only one.
	d.IDTokenVerifier = found.VerifierContext(ctx, &oidc.Config{SkipClientIDCheck: true, SkipIssuerCheck: d.template != ""})
	return d, nil
}

// verify returns the user of an ID token.
func (v *verifier) verify(ctx context.Context, t ticket) (string, error) {
	received := time.Now()
	keys, err := v.discover(ctx)
	if err != nil {
		return "", err
	}
	token, err := keys.Verify(ctx, t.text)
	if proven := v.proven.Load(); err == nil {
		v.proven.Store(keys)
	} else if keysUnavailable(err) && proven != nil && proven != keys { // keys can be on another host than the discovery
		keys = proven
		token, err = keys.Verify(ctx, t.text)
	}
	switch {
	case keysUnavailable(err):
		return "", err
	case badSignature(err) && keys.downloads.mayLackKey(t.text, received):
		return "", errors.New("the token's key is unknown, and the limit on downloads of the provider's keys is reached")
	case err != nil:
		// The library's errors have no types. They begin with a constant text.
		return "", &ticketError{topic: fmt.Sprintf("%.24s", err), cause: err.Error()}
	}
	return v.userOf(t, token, keys)
}

func badSignature(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "failed to verify signature")
}

// keysUnavailable compares the text, because the library does not wrap the cause.
func keysUnavailable(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "failed to verify signature: fetching keys")
}

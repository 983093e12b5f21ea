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
	Issuer string
	// ClientIDs are the audiences that are accepted, normally one for each platform of the game.
	ClientIDs []string
	// RequireNonce makes an ID token useless without a secret of the client that has requested it. The client
	// gives the provider the SHA-256 hash of a random text as the nonce, in lower-case hexadecimal, and sends
	// the text itself in the field nonce. Defaults to no check.
	RequireNonce bool
}

const (
	providerTimeout = 5 * time.Second
	// keysLifetime bounds how long a key stays valid after the provider has withdrawn it.
	keysLifetime = time.Hour
	// discoveryRetry is the pause after a failed discovery.
	discoveryRetry = time.Second
)

// verifier discovers its provider at the first use, so that a server starts while a provider is down.
type verifier struct {
	OIDC
	// current is from the last discovery. proven is the last one that has accepted a token, so it has keys.
	current, proven atomic.Pointer[oidc.IDTokenVerifier]

	lock    chan struct{} // a mutex whose wait can be canceled; it guards the following fields
	renewAt time.Time
	failure error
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
	return &verifier{OIDC: o, lock: make(chan struct{}, 1)}, nil
}

// discover returns a verifier with the provider's keys. While the provider is down or slow, the last one stays in use.
func (v *verifier) discover(ctx context.Context) (*oidc.IDTokenVerifier, error) {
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
		// One client's cancellation must not fail the others.
		ctx := oidc.ClientContext(context.WithoutCancel(ctx), &http.Client{Timeout: providerTimeout})
		found, err := oidc.NewProvider(ctx, v.Issuer)
		switch v.failure = err; {
		case err == nil:
			// verify checks the audience, because the library accepts only one.
			v.current.Store(found.Verifier(&oidc.Config{SkipClientIDCheck: true}))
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

// verify returns the subject of an ID token.
func (v *verifier) verify(ctx context.Context, ticket, nonce string) (string, error) {
	keys, err := v.discover(ctx)
	if err != nil {
		return "", err
	}
	token, err := keys.Verify(ctx, ticket)
	if proven := v.proven.Load(); err == nil {
		v.proven.Store(keys)
	} else if keysUnavailable(err) && proven != nil && proven != keys { // keys can be on another host than the discovery
		token, err = proven.Verify(ctx, ticket)
	}
	switch {
	case keysUnavailable(err):
		return "", err
	case err != nil || token.Subject == "":
		return "", ErrTicket
	case !slices.ContainsFunc(token.Audience, func(id string) bool { return slices.Contains(v.ClientIDs, id) }):
		return "", fmt.Errorf("%w: its audience %.100q is not in ClientIDs", ErrTicket, token.Audience)
	case v.RequireNonce && (nonce == "" || token.Nonce != digest(nonce)):
		return "", fmt.Errorf("%w: its nonce is not the SHA-256 hash of the request's nonce", ErrTicket)
	}
	return token.Subject, nil
}

// keysUnavailable compares the text, because the library does not wrap the cause.
func keysUnavailable(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), "failed to verify signature: fetching keys")
}

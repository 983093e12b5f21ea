// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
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
	lock    chan struct{} // a mutex whose wait can be canceled; it guards the following fields
	current *oidc.IDTokenVerifier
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

// discover returns a verifier with the provider's keys. While the provider is down, the last one stays in use.
func (v *verifier) discover(ctx context.Context) (*oidc.IDTokenVerifier, error) {
	select {
	case v.lock <- struct{}{}:
		defer func() { <-v.lock }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if !time.Now().Before(v.renewAt) {
		// One client's cancellation must not fail the others.
		ctx := oidc.ClientContext(context.WithoutCancel(ctx), &http.Client{Timeout: providerTimeout})
		provider, err := oidc.NewProvider(ctx, v.Issuer)
		switch v.failure = err; {
		case err == nil:
			// verify checks the audience, because the library accepts only one.
			v.current, v.renewAt = provider.Verifier(&oidc.Config{SkipClientIDCheck: true}), time.Now().Add(keysLifetime)
		case v.current != nil:
			v.renewAt = time.Now().Add(time.Minute)
		default:
			v.renewAt = time.Now().Add(discoveryRetry)
		}
	}
	if v.current == nil {
		return nil, v.failure
	}
	return v.current, nil
}

// verify is a TicketFunc.
func (v *verifier) verify(ctx context.Context, ticket string) (string, error) {
	verifier, err := v.discover(ctx)
	if err != nil {
		return "", err
	}
	token, err := verifier.Verify(ctx, ticket)
	if err != nil && strings.HasPrefix(err.Error(), "failed to verify signature: fetching keys") { // the library does not wrap the cause
		return "", err
	}
	if err != nil || token.Subject == "" || !slices.ContainsFunc(token.Audience, func(id string) bool { return slices.Contains(v.ClientIDs, id) }) {
		return "", ErrTicket
	}
	return token.Subject, nil
}

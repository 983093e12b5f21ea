// SPDX-License-Identifier: MIT

// Behind a proxy that the server does not know, all clients have the proxy's address. X-Forwarded-For usually
// tells them apart, but a client may have written it. The claimed address therefore only divides a limit among
// clients, so that one of them cannot use it up. It never raises a limit.

package account

import (
	"context"
	"net/http"
	"net/netip"
	"strings"

	"github.com/troupe-go/troupe/internal/forwarded"
)

type claimedAddressKey struct{}

// withClaimedAddress adds the last entry of X-Forwarded-For to a context, unless the server has read that header.
func withClaimedAddress(ctx context.Context, r *http.Request) context.Context {
	client, _ := forwarded.FromContext(ctx)
	lines := r.Header["X-Forwarded-For"]
	if client.Known || client.Forwarded || len(lines) == 0 {
		return ctx
	}
	line := lines[len(lines)-1]
	entry := line[strings.LastIndexByte(line, ',')+1:]
	return context.WithValue(ctx, claimedAddressKey{}, forwarded.Addr(strings.TrimSpace(entry)))
}

// claimedAddress returns the address of withClaimedAddress, or the zero Addr.
func claimedAddress(ctx context.Context) netip.Addr {
	addr, _ := ctx.Value(claimedAddressKey{}).(netip.Addr)
	return addr
}

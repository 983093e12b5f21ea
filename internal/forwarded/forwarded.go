// SPDX-License-Identifier: MIT

// Package forwarded finds the address of an HTTP client behind the proxies that the operator has
// named, or behind that of a hosting platform. Packages server and gate share it.
package forwarded

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/loglimit"
)

// Proxies are the networks whose statements about a client's address are trusted.
type Proxies []netip.Prefix

// Parse reads IP addresses and networks, separated by commas or white space.
func Parse(text string) (Proxies, error) {
	var proxies Proxies
	for item := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		network, err := netip.ParsePrefix(item)
		if addr, bad := netip.ParseAddr(strings.Trim(item, "[]")); bad == nil {
			network, err = addr.WithZone("").Prefix(addr.BitLen())
		}
		if err != nil {
			return nil, fmt.Errorf("%q: want an IP address or a network such as 10.0.0.0/8, without a host name or a port", item)
		}
		if addr := network.Addr(); addr.Is4In6() && network.Bits() >= 96 {
			network = netip.PrefixFrom(addr.Unmap(), network.Bits()-96)
		}
		proxies = append(proxies, network.Masked())
	}
	return proxies, nil
}

// Validate refuses a network that is invalid or contains every address.
func (p Proxies) Validate() error {
	for _, network := range p {
		if network.Bits() <= 0 {
			return fmt.Errorf("%v: name the networks of the proxies only, because each of their hosts can claim any client address", network)
		}
	}
	return nil
}

// Contains reports whether addr is a named proxy.
func (p Proxies) Contains(addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	return slices.ContainsFunc(p, func(network netip.Prefix) bool { return network.Contains(addr) })
}

// Direct reports whether the peer of a connection is taken for a client. A listener with neither TLS
// nor named proxies is probably behind a proxy that was not named.
func (p Proxies) Direct(peer netip.Addr, secure bool) bool {
	return peer.IsValid() && (secure || len(p) > 0) && !p.Contains(peer)
}

// Addr reads an IP address with or without a port. It returns the zero Addr for any other text.
func Addr(text string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap().WithZone("")
	}
	addr, _ := netip.ParseAddr(strings.Trim(text, "[]"))
	return addr.Unmap().WithZone("")
}

// Client is the sender of a request.
type Client struct {
	Addr netip.Addr
	// Known is false if Addr may be that of a proxy, which all clients share.
	Known bool
	// Forwarded is true if Addr is from a header.
	Forwarded bool
}

// client reads X-Forwarded-For from the right, up to the first address that is not a named proxy.
// Entries further left come from the client, which can write anything. If all entries are named
// proxies, the client is not known.
func (p Proxies) client(r *http.Request) Client {
	peer := Addr(r.RemoteAddr)
	c := Client{Addr: peer, Known: p.Direct(peer, r.TLS != nil)}
	if !p.Contains(peer) {
		return c
	}
	for _, line := range slices.Backward(r.Header["X-Forwarded-For"]) {
		for line != "" {
			comma := strings.LastIndexByte(line, ',')
			item := strings.TrimSpace(line[comma+1:])
			if line = line[:max(comma, 0)]; item == "" {
				continue
			}
			addr := Addr(item)
			if !addr.IsValid() {
				return Client{Addr: peer}
			}
			c = Client{Addr: addr, Known: !p.Contains(addr), Forwarded: true}
			if c.Known {
				return c
			}
		}
	}
	return c
}

// Resolver finds the clients of requests, and logs headers that contradict the configuration. It is
// safe for concurrent use once its exported fields are set.
type Resolver struct {
	Proxies Proxies
	// Header is Platform.Header if Proxies are those of a Platform, and otherwise empty.
	Header string
	// Hidden makes no client Known.
	Hidden bool
	Log    *slog.Logger
	limit  loglimit.Limiter
	sample sample
}

type contextKey struct{}

// NewContext returns a context with the client of a connection that is not HTTP.
func NewContext(ctx context.Context, c Client) context.Context {
	return context.WithValue(ctx, contextKey{}, c)
}

// FromContext returns the client of a request that Resolve has returned.
func FromContext(ctx context.Context) (c Client, ok bool) {
	c, ok = ctx.Value(contextKey{}).(Client)
	return c, ok
}

// Resolve returns the client of r, and a request that has the client in its context and RemoteAddr.
// A forwarded address has port 0. A request that is already resolved is returned unchanged.
func (x *Resolver) Resolve(r *http.Request) (*http.Request, Client) {
	if c, ok := FromContext(r.Context()); ok {
		return r, c
	}
	c := x.client(r)
	c.Known = c.Known && !x.Hidden
	r = r.WithContext(NewContext(r.Context(), c))
	if c.Forwarded {
		r.RemoteAddr = netip.AddrPortFrom(c.Addr, 0).String()
	}
	x.checkHeaders(r, c)
	isPlayer := r.Method == http.MethodPost || r.Header["Upgrade"] != nil // health checks have no client
	if isPlayer && !x.Hidden {
		x.checkClient(c)
	}
	return r, c
}

func (x *Resolver) client(r *http.Request) Client {
	if x.Header != "" {
		return Platform{x.Proxies, x.Header}.client(r)
	}
	return x.Proxies.client(r)
}

// checkHeaders warns about the headers of a proxy that is not named.
func (x *Resolver) checkHeaders(r *http.Request, c Client) {
	if c.Forwarded || x.Proxies.Contains(c.Addr) {
		return
	}
	for _, name := range [...]string{"X-Forwarded-For", "Forwarded", "X-Real-Ip"} {
		if r.Header[name] != nil {
			x.limit.Warn(x.Log, "server: ignoring a proxy header; if the sender is your proxy, add it to -proxies", "header", name, "sender", c.Addr)
			return
		}
	}
}

// checkClient warns if the client is a named proxy, or seems to be another proxy.
func (x *Resolver) checkClient(c Client) {
	named := !c.Known && x.Proxies.Contains(c.Addr)
	switch {
	case named && c.Forwarded && x.Header != "":
		x.limit.Warn(x.Log, "server: the proxy reports a private address as the client; if that is another proxy, name all of them in -proxies", "address", c.Addr)
	case named && c.Forwarded:
		x.limit.Warn(x.Log, "server: X-Forwarded-For has only proxies; make each proxy keep the header of the previous one", "proxy", c.Addr)
	case named:
		x.limit.Warn(x.Log, "server: a proxy sent no client address; make it set X-Forwarded-For, or use -proxy-protocol", "proxy", c.Addr)
	case c.Known:
		few := x.sample.add(c.Addr, time.Now())
		if few != nil {
			x.Log.Warn("server: most players share a few addresses and their limits; if these are proxies, add them to -proxies", "addresses", few)
		}
	}
}

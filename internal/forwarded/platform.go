// SPDX-License-Identifier: MIT

package forwarded

import (
	"net/http"
	"net/netip"
	"strings"
)

// A Platform is the proxy of a hosting platform, which the operator has not named.
type Platform struct {
	// Proxies are the networks from which it connects.
	Proxies Proxies
	// Header ends with the client's address.
	Header string
}

// DetectPlatform recognizes a platform by its environment variables. On these three, the last entry of
// X-Forwarded-For is one of the platform's own addresses. Cloud Run and most other proxies append the client's.
func DetectPlatform(getenv func(name string) string) Platform {
	p := Platform{Proxies: internalNetworks(), Header: "X-Forwarded-For"}
	switch {
	case getenv("FLY_APP_NAME") != "":
		p.Header = "Fly-Client-Ip"
	case getenv("RENDER") != "":
		p.Header = "Cf-Connecting-Ip"
	case getenv("RAILWAY_ENVIRONMENT_ID") != "", getenv("RAILWAY_ENVIRONMENT_NAME") != "", getenv("RAILWAY_ENVIRONMENT") != "":
		p.Header, p.Proxies = "X-Real-Ip", append(p.Proxies, netip.MustParsePrefix("100.0.0.0/8"))
	}
	return p
}

// internalNetworks cannot be the source of a connection from the internet.
func internalNetworks() (networks Proxies) {
	for text := range strings.FieldsSeq("127.0.0.0/8 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 169.254.0.0/16 ::1/128 fc00::/7 fe80::/10") {
		networks = append(networks, netip.MustParsePrefix(text))
	}
	return networks
}

// client reads only the last entry of the header. An earlier one may come from the client, even if
// the last one is internal: that may be a router, and not a proxy that appends.
func (p Platform) client(r *http.Request) Client {
	peer, lines := Addr(r.RemoteAddr), r.Header[p.Header]
	if !p.Proxies.Contains(peer) || len(lines) == 0 {
		return Client{Addr: peer, Known: p.Proxies.Direct(peer, r.TLS != nil)}
	}
	line := lines[len(lines)-1]
	addr := Addr(strings.TrimSpace(line[strings.LastIndexByte(line, ',')+1:]))
	if !addr.IsValid() {
		return Client{Addr: peer, Known: true} // the client has written it, and must not escape its limits
	}
	return Client{Addr: addr, Known: !isInnerHop(addr), Forwarded: true}
}

// isInnerHop reports whether addr may be a further proxy of the platform, which all clients share.
func isInnerHop(addr netip.Addr) bool {
	sharedSpace := netip.PrefixFrom(netip.AddrFrom4([4]byte{100, 64, 0, 0}), 10)
	return addr.IsPrivate() || addr.IsLinkLocalUnicast() || sharedSpace.Contains(addr)
}

// SPDX-License-Identifier: MIT

// The check of the Origin header: which web pages may log in and connect.

package gate

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"path"
	"strings"
)

// allowsPage reports whether r comes from no page, from an app, from the game's own site, or from Config.Origins.
func (g *Gate) allowsPage(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" || originAllowed(g.cfg.Origins, origin) {
		return true
	}
	// Native clients with libwebsockets can send the host that they dial, without a scheme.
	if strings.EqualFold(origin, r.Host) || strings.EqualFold(origin, parseSite("//"+r.Host).host) {
		return true
	}
	page := parseSite(origin)
	if page.host == "" {
		return false
	}
	_, host, _ := strings.Cut(origin, "://")
	own := parseSite(g.cfg.pageURL)
	if strings.EqualFold(host, r.Host) || page == own || g.isDialedAddress(r, page) {
		return true
	}
	if own.host == "" && page == own.at(parseSite("//"+r.Host).host) {
		return true
	}
	// The login of any node may send its page here.
	gates := []Info{{WebSocket: g.cfg.WebSocketURL}}
	if peers, ok := g.cfg.Peers.(*nodePeers); ok {
		all, _ := peers.c.Gates(r.Context()) // never fails
		gates = append(gates, all...)
	}
	return servesPage(gates, own, page)
}

// isDialedAddress reports whether page is the host and port that the client has dialed, although the Host header
// has no port. Native Cocos builds send such headers, with the scheme http also for TLS.
func (g *Gate) isDialedAddress(r *http.Request, page site) bool {
	if page.port == "" || !strings.EqualFold(page.host, strings.Trim(r.Host, "[]")) {
		return false
	}
	if page.port == parseSite(g.cfg.pageURL).port || page.port == parseSite(g.cfg.WebSocketURL).port {
		return true
	}
	listener, known := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	isDirect := known && r.Header.Get("X-Forwarded-For") == ""
	return isDirect && strings.HasSuffix(listener.String(), ":"+page.port)
}

// fromForeignPage reports whether a page that is not allowed has sent a POST. A browser sends that without
// a preflight, and from the player's address.
func (g *Gate) fromForeignPage(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Site") != "same-origin" && !g.allowsPage(r)
}

// preflight responds to a CORS preflight. A browser sends no request after a failed one, so the refusal is logged here.
func (g *Gate) preflight(w http.ResponseWriter, r *http.Request) {
	allowOrigin(g.cfg.Origins, w.Header(), r)
	if g.fromForeignPage(r) {
		g.logOrigin(r)
	}
	w.WriteHeader(http.StatusNoContent)
}

func (g *Gate) refuseOrigin(w http.ResponseWriter, r *http.Request) {
	g.logOrigin(r)
	http.Error(w, "origin not allowed; if the page is yours, add its origin to the server's -origins or ALLOWED_ORIGINS", http.StatusForbidden)
}

func (g *Gate) logOrigin(r *http.Request) {
	g.refused("origin", "origin not allowed; if the page is yours, set -url, or add it to -origins, ALLOWED_ORIGINS or Config.Origins",
		"origin", quote(r.Header.Get("Origin")), "host", quote(r.Host))
}

// isAppOrigin reports whether origin has a scheme from which browsers load no third-party content. Only an
// installed app can send such an origin, and that app could also omit the header. Any page can send "null".
func isAppOrigin(origin *url.URL) bool {
	switch origin.Scheme {
	case "", "http", "https", "ftp", "file", "content", "blob", "data", "about", "filesystem", "ipfs", "ipns", "isolated-app":
		return false
	}
	return origin.Host != "" && !strings.HasSuffix(origin.Scheme, "extension")
}

// servesPage reports whether page is at the address of a gate, or at a gate's host with the scheme and
// port of this node's own pages.
func servesPage(gates []Info, own, page site) bool {
	for _, info := range gates {
		if gate := parseSite(info.WebSocket); page == gate || page == own.at(gate.host) {
			return true
		}
	}
	return false
}

// A site is a web origin in a comparable form.
type site struct {
	secure     bool
	host, port string
}

// parseSite returns the origin of an HTTP or WebSocket URL. It has no port for other schemes.
func parseSite(text string) site {
	u, err := url.Parse(text)
	if err != nil {
		return site{}
	}
	s := site{host: strings.ToLower(u.Hostname())}
	switch u.Scheme {
	case "http", "ws":
		s.port = cmp.Or(u.Port(), "80")
	case "https", "wss":
		s.secure, s.port = true, cmp.Or(u.Port(), "443")
	}
	return s
}

// at returns the site with the same scheme and port at another host, or the zero site if s has no port.
func (s site) at(host string) site {
	if s.port == "" {
		return site{}
	}
	return site{s.secure, host, s.port}
}

// originAllowed reports whether origin is an app's, or is among patterns: hosts, or origins with
// their scheme, with * as in path.Match. Pages without a host, as in some apps, have the
// origin "null" or "file://".
func originAllowed(patterns []string, origin string) bool {
	origin = strings.ToLower(strings.TrimSuffix(origin, "/"))
	u, err := url.Parse(origin)
	if err != nil {
		return false
	}
	if isAppOrigin(u) {
		return true
	}
	for _, pattern := range patterns {
		pattern = strings.ToLower(strings.TrimSuffix(strings.TrimSpace(pattern), "/"))
		target := u.Host
		if u.Host == "" || strings.Contains(pattern, "://") {
			target = origin
		}
		if ok, err := path.Match(pattern, target); ok && err == nil {
			return true
		}
	}
	return false
}

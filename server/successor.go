// SPDX-License-Identifier: MIT

// The players' port of a standalone server that waits for its database, or has handed it over.

package server

import (
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
)

const (
	// holdTimeout and maxHeld limit the requests that wait for a handover.
	holdTimeout = 20 * time.Second
	maxHeld     = 10_000
	// maxOverlap is how long a successor passes the health check. No platform needs that long to move the traffic.
	maxOverlap = 3 * time.Minute
	// lateAfter is when the requests that were under way at a handover have arrived.
	lateAfter = 500 * time.Millisecond
)

// A successorGuard is shared by package gate, which reads the PROXY protocol before it has a gateway.
type successorGuard interface {
	// GuardSuccessor returns the listener to serve instead of l, below TLS.
	GuardSuccessor(l net.Listener) net.Listener
}

// beginWaiting answers on the players' port until the server has started. It runs within Node.Start.
func (h *handover) beginWaiting() {
	h.waitingSince.Store(time.Now().UnixNano())
	s := h.server
	t := &s.public
	if t.listener == nil {
		return
	}
	shared := shareListener(t.listener)
	s.pushSite(t, shared.await)
	web, serve := s.newWebServer(t)
	web.SetKeepAlivesEnabled(false) // the next request of a client gets the limits of the gateway
	l := shared.branch()
	t.takeListener = func() net.Listener {
		_ = l.Close() // a branch does not fail
		return shared
	}
	if guard, ok := Shared[successorGuard](s); ok {
		serve(guard.GuardSuccessor(l))
	} else {
		serve(l)
	}
}

// isSuccessor reports whether the server has not started yet, but a platform may send players to it. h may be nil.
func (h *handover) isSuccessor() bool {
	if h == nil || h.waitingSince.Load() == 0 || h.server.hasQuit() {
		return false
	}
	select {
	case <-h.serving:
		return false
	default:
	}
	if h.asks.Load() || !h.process.Waiting() {
		return true
	}
	overdue := time.Since(time.Unix(0, h.waitingSince.Load())) > maxOverlap
	if overdue {
		h.becomeReplica()
	}
	return !h.isReplica.Load()
}

func (h *handover) becomeReplica() {
	if !h.isReplica.Swap(true) {
		h.server.node.Logger().Warn("server: another replica serves the database; the game needs one replica or a cluster", "see", "docs/reference/standalone.md")
	}
}

// isRetired reports whether the server has given up its database. h may be nil.
func (h *handover) isRetired() bool { return h != nil && h.retiredAt.Load() != 0 }

// servePlayer passes a request to next if the server serves, or as soon as it does.
func (h *handover) servePlayer(w http.ResponseWriter, r *http.Request, next http.Handler) {
	h.requests.Add(1)
	defer h.requests.Add(-1)
	if h.waitingSince.Load() != 0 && !h.awaitStart(w, r) {
		return
	}
	probe := isProbe(r)
	if retired := h.retiredAt.Load(); retired != 0 {
		if !probe && time.Since(time.Unix(0, retired)) > lateAfter && !h.latePlayers.Swap(true) {
			h.server.node.Logger().Warn("server: players still reach this server after its handover", "note", identity.OneReplica)
		}
		unavailable(w)
		return
	}
	if !probe {
		h.process.NotePlayer(r.Host)
	}
	next.ServeHTTP(w, r)
}

// awaitStart holds a player's request, and reports whether the server has started. Otherwise it has responded.
func (h *handover) awaitStart(w http.ResponseWriter, r *http.Request) bool {
	select {
	case <-h.serving:
		return h.admit(w)
	default:
	}
	if isProbe(r) || (onlyReads(r) && !h.process.KnowsHost(r.Host)) {
		writeStatus(w, h.isSuccessor())
		return false
	}
	err := h.process.Ask(r.Host)
	switch {
	case err == nil:
		h.asks.Store(true)
	case errors.Is(err, identity.ErrReplica):
		h.becomeReplica()
	case !h.hasLoggedHost.Swap(true):
		h.server.node.Logger().Warn("server: refusing players, because the database belongs to a server with another address", "host", r.Host, "err", err,
			"remedy", "correct -db if this is a staging server; if the game has a new address, set -url on this server")
	}
	held := h.held.Add(1)
	defer h.held.Add(-1)
	if err == nil && held <= maxHeld {
		timeout := time.NewTimer(holdTimeout)
		defer timeout.Stop()
		select {
		case <-h.serving:
			return h.admit(w)
		case <-timeout.C:
		case <-r.Context().Done():
		}
	}
	unavailable(w)
	return false
}

// admit reports whether the start has succeeded, and otherwise responds.
func (h *handover) admit(w http.ResponseWriter) bool {
	started := h.started.Load()
	if !started {
		unavailable(w)
	}
	return started
}

func unavailable(w http.ResponseWriter) {
	w.Header().Set("Retry-After", "1")
	w.Header().Set("Connection", "close")
	writeStatus(w, false)
}

// onlyReads reports whether r is neither a login nor a connection to the gateway.
func onlyReads(r *http.Request) bool {
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.Header.Get("Upgrade") == ""
}

// isProbe reports whether r looks like the health check of a platform or another automatic request, which must not cause a handover.
func isProbe(r *http.Request) bool {
	if !onlyReads(r) {
		return false
	}
	agent := strings.ToLower(r.UserAgent())
	if strings.Contains(agent, "health") || strings.HasPrefix(agent, "kube-probe") || strings.HasPrefix(agent, "googlehc") {
		return true
	}
	if r.URL.Path == "/" {
		return !strings.Contains(r.Header.Get("Accept"), "text/html")
	}
	name := r.URL.Path[strings.LastIndexByte(r.URL.Path, '/')+1:]
	return slices.Contains([]string{"health", "healthz", "healthcheck", "ready", "readyz", "livez", "ping", "up", "metrics", "favicon.ico", "robots.txt"}, name)
}

// SPDX-License-Identifier: MIT

// The health checks.

package server

import (
	"cmp"
	"io"
	"net/http"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/identity"
)

// isAlive is false if the node has stopped serving for good. It is true without a quorum or a database,
// because a restart would not help the node. It is also true after a handover, because the platform is about to
// stop that process, which otherwise serves again when its successor ends.
func (s *Server) isAlive(h troupe.Health) bool {
	superseded := h.Superseded != "" && !s.handover.isRetired()
	return h.Error == "" && !superseded
}

func isReady(h troupe.Health) bool { return h.Ready }

// health returns the node's health, with the readiness of the server.
func (s *Server) health() troupe.Health {
	h := s.node.Health()
	// A successor is ready, because many platforms stop the old process only then.
	h.Ready = (h.Ready && s.ready.Load()) || s.handover.isSuccessor()
	if s.handover.isRetired() {
		h.Superseded = cmp.Or(h.Superseded, "another process has taken over the database") + "; " + identity.OneReplica
	}
	return h
}

func (s *Server) healthHandler(ok func(troupe.Health) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		h := s.health()
		if !ok(h) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		admin.WriteJSON(w, h)
	})
}

// servePublicHealth answers /health and /ready on the players' port, unless the game has a route for that
// very path. It reports whether it has responded.
func (s *Server) servePublicHealth(w http.ResponseWriter, r *http.Request) bool {
	path := r.URL.Path
	if path != "/health" && path != "/ready" || !onlyReads(r) {
		return false
	}
	_, pattern := s.public.mux.Handler(r)
	if strings.HasSuffix(pattern, path) && s.ready.Load() {
		return false
	}
	h := s.health()
	// Some platforms restart a server that fails their only check, which would lose its unsaved changes.
	waitsAlone := h.Unable != "" && s.cfg.Node.Cluster == nil && s.ready.Load()
	if path == "/health" {
		writeStatus(w, s.isAlive(h))
	} else {
		writeStatus(w, isReady(h) || waitsAlone)
	}
	return true
}

// writeStatus reveals nothing but the status.
func writeStatus(w http.ResponseWriter, ok bool) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	text := "ok\n"
	if !ok {
		text = "unavailable\n"
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_, _ = io.WriteString(w, text) // the client has gone
}

// SPDX-License-Identifier: MIT

package server

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"
)

// contentPolicy lets the page connect to its own server, and to gates on the browser's machine.
const contentPolicy = "default-src 'self'; connect-src 'self' ws://127.0.0.1:* ws://localhost:*; " +
	"img-src 'self' data:; style-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /login", s.serveLogin)
	mux.HandleFunc("GET /gate", s.serveGate)
	mux.HandleFunc("GET /api/live", s.live)
	mux.HandleFunc("POST /api/kill", s.killRequest)
	desk := http.StripPrefix("/admin", http.HandlerFunc(s.serveDesk))
	mux.Handle("GET /admin/", desk)
	mux.Handle("POST /admin/", desk)
	if s.cfg.Page != nil {
		mux.Handle("GET /", cached(s.cfg.Page))
	}
	return sameSite(mux)
}

// serveGate connects a page on another machine, which cannot reach the gates' loopback addresses. The query
// has such an address. If that gate is not running in this process, another one takes the session.
func (s *Server) serveGate(w http.ResponseWriter, r *http.Request) {
	up := s.Instances()
	if len(up) == 0 {
		http.Error(w, ErrDown.Error(), http.StatusServiceUnavailable)
		return
	}
	address := r.URL.Query().Get("address")
	wanted := slices.IndexFunc(up, func(i *Instance) bool { return i.Gate.Info().WebSocket == address })
	up[max(wanted, 0)].Gate.WebSocketHandler().ServeHTTP(w, r)
}

// cached serves the built page. File names under assets carry a hash.
func cached(page fs.FS) http.Handler {
	files := http.FileServerFS(page)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/assets/") {
			w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		} else {
			w.Header().Set("Cache-Control", "no-cache")
		}
		files.ServeHTTP(w, r)
	})
}

// sameSite sets the security headers of every response, and refuses cross-site requests.
func sameSite(next http.Handler) http.Handler {
	guard := http.NewCrossOriginProtection()
	guarded := guard.Handler(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", contentPolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		guarded.ServeHTTP(w, r)
	})
}

// live streams the state of the world once a second.
func (s *Server) live(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	control := http.NewResponseController(w)
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		data, err := json.Marshal(s.State(r.Context()))
		if err != nil {
			return
		}
		if _, err := fmt.Fprintf(w, "data: %s\n\n", data); err != nil || control.Flush() != nil {
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-tick.C:
		}
	}
}

func (s *Server) killRequest(w http.ResponseWriter, r *http.Request) {
	if err := s.Kill(r.URL.Query().Get("node"), restartAfter); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

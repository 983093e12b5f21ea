// SPDX-License-Identifier: MIT

package server

import (
	"log/slog"
	"regexp"
	"strings"

	"github.com/troupe-go/troupe/internal/loglimit"
)

var closedByPeer = regexp.MustCompile(`: (EOF|connection reset by peer|broken pipe)$`)

// httpLog receives the error log of net/http, in which any client can cause a line.
type httpLog struct {
	log   *slog.Logger
	limit loglimit.Limiter
}

func (h *httpLog) Write(p []byte) (int, error) {
	line := strings.TrimSpace(string(p))
	switch cause, handshake := strings.CutPrefix(line, "http: TLS handshake error from "); {
	case strings.HasPrefix(line, "http: panic serving"):
		h.log.Warn(line)
	case !handshake:
		h.limit.Warn(h.log, "server: HTTP error", "err", line)
	case closedByPeer.MatchString(cause): // a TCP health check, or a browser's spare connection
		h.log.Debug("server: connection closed before the TLS handshake", "err", cause)
	default:
		h.limit.Warn(h.log, "server: TLS handshake failed", "err", cause)
	}
	return len(p), nil
}

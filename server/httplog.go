// SPDX-License-Identifier: MIT

package server

import (
	"log/slog"
	"strings"

	"github.com/troupe-go/troupe/internal/loglimit"
)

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
	case strings.HasSuffix(cause, ": EOF") || strings.HasSuffix(cause, "connection reset by peer"): // a TCP health check
		h.log.Debug("server: connection closed before the TLS handshake", "err", cause)
	default:
		h.limit.Warn(h.log, "server: TLS handshake failed", "err", cause)
	}
	return len(p), nil
}

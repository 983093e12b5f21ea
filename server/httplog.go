// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"log/slog"
	"regexp"
	"strings"

	"github.com/troupe-go/troupe/internal/loglimit"
)

var closedEarly = regexp.MustCompile(`: (EOF|connection reset by peer|broken pipe|use of closed network connection)$`)

// httpLog receives the error log of net/http, in which any client can cause a line.
type httpLog struct {
	slog.Handler
	limit loglimit.Limiter
}

func (h *httpLog) Handle(_ context.Context, r slog.Record) error {
	log, line := slog.New(h.Handler), r.Message
	switch cause, handshake := strings.CutPrefix(line, "http: TLS handshake error from "); {
	case strings.HasPrefix(line, "http: panic serving"):
		log.Warn(line)
	case !handshake:
		h.limit.Warn(log, "server: HTTP error", "err", line)
	case closedEarly.MatchString(cause): // a TCP health check, a spare connection of a browser, or a limit of the gate
		log.Debug("server: connection closed before the TLS handshake", "err", cause)
	default:
		h.limit.Warn(log, "server: TLS handshake failed", "err", cause)
	}
	return nil
}

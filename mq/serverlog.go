// SPDX-License-Identifier: MIT

// The log of the embedded NATS server.

package mq

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/loglimit"
)

// natsLog passes on the server's log, one level lower and at a bounded rate.
type natsLog struct {
	log     *slog.Logger
	limiter loglimit.Limiter
}

// aboutPeers are parts of the errors that a server logs while another one stops or is down. It dials
// that server four times a second, even after the voter was removed: the routes cannot be changed
// without dropping the programs' accounts. faultRoutes reports the cases that need an operator.
var aboutPeers = []string{
	"Error trying to connect to route", "broken pipe", "connection reset by peer", "use of closed network connection", "handshake error: EOF",
}

// unverifiedRoutes is part of a warning that does not apply here. The server sees InsecureSkipVerify,
// but not that forServer verifies the chain, the cluster and the role in place of the host name.
const unverifiedRoutes = "hostname of solicited routes will not be verified"

func (l *natsLog) forward(level slog.Level, format string, v []any) {
	text := fmt.Sprintf(format, v...)
	if strings.Contains(text, unverifiedRoutes) {
		return
	}
	if slices.ContainsFunc(aboutPeers, func(part string) bool { return strings.Contains(text, part) }) {
		level = min(level, slog.LevelDebug)
	}
	key := format[max(0, strings.LastIndex(format, " - ")):] // without the connection's address and number
	l.limiter.Log(l.log, level, key, "mq: server: "+text)
}

func (l *natsLog) Noticef(format string, v ...any) { l.forward(slog.LevelDebug-4, format, v) }
func (l *natsLog) Warnf(format string, v ...any)   { l.forward(slog.LevelInfo, format, v) }
func (l *natsLog) Errorf(format string, v ...any)  { l.forward(slog.LevelWarn, format, v) }
func (l *natsLog) Fatalf(format string, v ...any)  { l.forward(slog.LevelError, format, v) }
func (l *natsLog) Debugf(string, ...any)           {}
func (l *natsLog) Tracef(string, ...any)           {}

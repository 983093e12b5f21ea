// SPDX-License-Identifier: MIT

package gate

import (
	"fmt"
	"time"
)

// A limit is an index of limitTexts.
type limit int

const (
	sessionLimit limit = iota
	pendingLimit
	loginQueueLimit
	inFlightLimit
	routedLimit
	floodLimit
	clientBufferLimit
	allBuffersLimit
	arrivalLimit
)

// limitTexts has the texts for the log. docs/reference/limits.md lists the names.
var limitTexts = [...]struct{ name, remedy string }{
	sessionLimit:      {"sessions", "add gateways, or raise Limits.Sessions"},
	pendingLimit:      {"pending", "add gateways, or raise Limits.Pending"},
	loginQueueLimit:   {"login queue", "the node is overloaded, or logins are slow; add CPUs, memory or nodes"},
	inFlightLimit:     {"in flight", "find the slow handlers, add gateways, or raise Limits.InFlight"},
	routedLimit:       {"routed", "call the player's own actor, or raise Limits.RoutedPerSecond"},
	floodLimit:        {"flood", "raise -gate-message-rate or Limits.MessagesPerSecond, or set OnFlood to FloodThrottle"},
	clientBufferLimit: {"client buffer", "send less data, use volatile pushes, or raise Limits.BurstBytes"},
	allBuffersLimit:   {"all buffers", "send less data, add gateways, or raise Limits.BurstTotal"},
	arrivalLimit:      {"arriving", "push less often to one client, or use volatile pushes"},
}

// errSessionLimit refuses a login or a resume at Limits.Sessions.
var errSessionLimit = fmt.Errorf("%w: too many sessions", errBusy)

// warnLimit logs a limit that has refused or ended work, at most once per refusalEvery.
func (g *Gate) warnLimit(l limit, args ...any) {
	texts := limitTexts[l]
	skipped, due := g.refusals.due(texts.name, time.Now())
	if due {
		g.log.Warn("gate: limit reached", append(args, "limit", texts.name, "remedy", texts.remedy, "skipped", skipped)...)
	}
}

// beginRequest counts a running request, until the caller decrements g.inflight. It reports false above Limits.InFlight.
// A one-way request is never refused, because its client would get no error. A session runs one request at a time.
func (g *Gate) beginRequest(oneWay bool) bool {
	running := g.inflight.Add(1)
	if oneWay || !over(int(running), g.cfg.Limits.InFlight) {
		return true
	}
	g.warnLimit(inFlightLimit)
	return false
}

// beginHandshake counts a connection that has not logged in, until the caller decrements g.pending. It reports false
// above Limits.Pending.
func (g *Gate) beginHandshake() bool {
	pending := g.pending.Add(1)
	if !over(int(pending), g.cfg.Limits.Pending) {
		return true
	}
	g.warnLimit(pendingLimit)
	return false
}

// noteShedLogin records an HTTP request that the login queue has rejected.
func (g *Gate) noteShedLogin() {
	g.metrics.Refused(limitTexts[loginQueueLimit].name)
	g.warnLimit(loginQueueLimit)
}

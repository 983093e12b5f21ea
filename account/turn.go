// SPDX-License-Identifier: MIT

// The requests that wait in the gateway's login queue.

package account

import (
	"context"
	"net/http"

	"github.com/troupe-go/troupe/internal/signup"
)

// routes is the handler of /account/{action}.
type routes struct{ accounts *Accounts }

// ServeHTTP serves a request without the login queue.
func (h routes) ServeHTTP(w http.ResponseWriter, r *http.Request) { h.accounts.serve(w, r) }

// ServeWithTurn implements signup.Handler.
func (h routes) ServeWithTurn(w http.ResponseWriter, r *http.Request, turn signup.Turn) {
	h.accounts.serve(w, r.WithContext(withTurn(r.Context(), turn)))
}

type turnKey struct{}

// withTurn with a nil turn returns a context for another goroutine.
func withTurn(ctx context.Context, turn signup.Turn) context.Context {
	return context.WithValue(ctx, turnKey{}, turn)
}

// beginsLogin reports whether an action creates an account or signs a device in. The other actions
// serve players who may be online.
func beginsLogin(action string, q *request) bool {
	switch action {
	case "guest", "signin", "reset":
		return true
	case "register":
		return q.Token == ""
	}
	return false
}

// awaitTurn makes a request wait with the logins. After an error, the request has had no effect.
func awaitTurn(ctx context.Context) error {
	turn, queued := ctx.Value(turnKey{}).(signup.Turn)
	if !queued {
		return nil
	}
	retryAfter, ok := turn.Take(ctx)
	if ok {
		return nil
	}
	return &refusal{status: http.StatusServiceUnavailable, code: "busy", text: "the server is full, please wait", retry: retryAfter}
}

// yieldTurn runs work that has its own limit, or waits for another service. Other logins proceed meanwhile.
func yieldTurn(ctx context.Context, slowWork func()) {
	turn, queued := ctx.Value(turnKey{}).(signup.Turn)
	if !queued {
		slowWork()
		return
	}
	turn.Yield(ctx, slowWork)
}

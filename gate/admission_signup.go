// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net/http"
	"time"

	"github.com/troupe-go/troupe/gate/internal/admission"
)

// A signUpTurn implements signup.Turn for a request to a route of Gate.Guard.
type signUpTurn struct {
	g       *Gate
	header  http.Header // of the response
	running bool
}

// Take implements signup.Turn.
func (t *signUpTurn) Take(ctx context.Context) (retryAfter time.Duration, ok bool) {
	t.running = t.g.loginQueue.Wait(ctx, admission.AtSignUp)
	if t.running {
		return 0, true
	}
	return setRetry(t.header, t.g.scheduleRetry()), false
}

// Yield implements signup.Turn.
func (t *signUpTurn) Yield(ctx context.Context, slowWork func()) {
	if !t.running {
		slowWork()
		return
	}
	t.end()
	slowWork()
	t.g.loginQueue.Rejoin(ctx)
	t.running = true
}

func (t *signUpTurn) end() {
	if t.running {
		t.running = false
		t.g.loginQueue.Leave()
	}
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"net/http"
	"time"

	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/internal/signup"
)

// signUpQueue implements signup.Queue without adding a method to Cluster.
type signUpQueue Cluster

// NewTurn implements signup.Queue.
func (q *signUpQueue) NewTurn() (_ signup.Turn, end func()) {
	g := (*Cluster)(q).local()
	if g == nil {
		return nil, func() {}
	}
	turn := &signUpTurn{g: g, header: http.Header{}}
	return turn, turn.end
}

// A signUpTurn implements signup.Turn, mainly for a request to a route of Gate.Guard.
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
	t.g.noteShedLogin()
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

// SPDX-License-Identifier: MIT

// Package signup lets package account decide which of its requests wait in the gateway's login queue.
package signup

import (
	"context"
	"net/http"
	"time"
)

// A Handler passed to Gate.Guard gets every request at once, and waits by calling Turn.Take.
type Handler interface {
	ServeWithTurn(w http.ResponseWriter, r *http.Request, turn Turn)
}

// A Queue is a service of a node that has joined the gateways. It is for sign-ins that are not HTTP requests.
type Queue interface {
	// NewTurn returns a Turn, and the function that ends it. The Turn is nil if the node has no gate.
	NewTurn() (turn Turn, end func())
}

// A Turn is one request's place among the running logins. It ends with the request. Only the
// request's goroutine may use it.
type Turn interface {
	// Take waits in the login queue. Read the request's body first, so that ctx ends if the client
	// disconnects. If ok is false, respond with status 503 and retryAfter, which is whole seconds.
	Take(ctx context.Context) (retryAfter time.Duration, ok bool)
	// Yield leaves the place to other logins while slowWork runs. Afterward it waits ahead of them
	// for up to 5 s, and is never rejected. Without a place, it only calls slowWork.
	Yield(ctx context.Context, slowWork func())
}

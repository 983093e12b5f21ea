// SPDX-License-Identifier: MIT

// Login admission under overload: retry times for rejected clients, and a cap on sessions
// that rises gradually after the overload. Logins first wait in an admission.Queue.

package gate

import (
	"bytes"
	"context"
	"io"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/troupe-go/troupe/gate/internal/admission"
	"github.com/troupe-go/troupe/gate/internal/frame"
)

const (
	// maxQueueWait is the wait in the node's admission queue above which logins pause.
	maxQueueWait = time.Second
	fullText     = "the server is full, please wait"
)

// overloaded reports whether logins have to wait. At a closed gate they do not, because they will go
// to another gate.
func (g *Gate) overloaded() bool {
	return g.cfg.overloaded != nil && !g.closed() && g.cfg.overloaded()
}

// retryAfter assigns a retry time to a rejected login. Returning players do not wait for the schedule,
// which is slower than most servers.
func (g *Gate) retryAfter() time.Duration {
	if g.returning() > 0 && !g.loginQueue.Refusing() {
		return admission.MinRetryAfter
	}
	return g.scheduleRetry()
}

func (g *Gate) scheduleRetry() time.Duration {
	return g.retries.Next(time.Since(g.begun), admission.MinRetryAfter)
}

// fullError returns the goodbye for a login that the gate rejects under overload.
func (g *Gate) fullError() error {
	return &goodbyeError{frame.Goodbye{Reason: frame.ReasonBusy, Text: fullText, RetryMillis: uint64(g.retryAfter().Milliseconds())}}
}

// queueLogin applies admitLogin, and makes a request to the login endpoint wait for its turn.
// If it reports false, it has responded. Otherwise the caller must call loginQueue.Leave. Without
// this wait, a flood would use the CPU for tokens that the gate then refuses.
func (g *Gate) queueLogin(w http.ResponseWriter, r *http.Request) bool {
	if !g.admitLogin(w, r) || !bufferBody(w, r) {
		return false
	}
	if g.awaitEndpoint(r.Context()) {
		return true
	}
	g.noteShedLogin()
	setRetry(w.Header(), g.retryAfter())
	http.Error(w, fullText, http.StatusServiceUnavailable)
	return false
}

func (g *Gate) awaitEndpoint(ctx context.Context) bool {
	if g.returning() > 0 {
		return g.awaitReturn(ctx)
	}
	return g.loginQueue.Wait(ctx, admission.AtEndpoint)
}

// setRetry sets the headers of a rejection. It returns the delay, rounded up to seconds.
func setRetry(header http.Header, delay time.Duration) time.Duration {
	seconds := int(math.Ceil(delay.Seconds()))
	header.Set("Retry-After", strconv.Itoa(seconds))
	header.Set("Connection", "close") // idle connections of rejected clients would fill the memory
	return time.Duration(seconds) * time.Second
}

// bufferBody reads the body of a login ahead. Only then does net/http cancel the request if the client
// disconnects. A slow upload also does not count as a running login. If it reports false, it has responded.
func bufferBody(w http.ResponseWriter, r *http.Request) bool {
	start, err := io.ReadAll(io.LimitReader(r.Body, maxHelloBytes+1))
	if err != nil {
		http.Error(w, "incomplete request body", http.StatusBadRequest)
		return false
	}
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), r.Body), r.Body}
	return true
}

// SPDX-License-Identifier: MIT

// Login admission under overload: retry times for rejected clients, and a cap on sessions
// that rises gradually after the overload. Logins first wait in a loginQueue.

package gate

import (
	"bytes"
	"context"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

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
	if g.returning() > 0 && !g.loginQueue.refusing() {
		return minRetryAfter
	}
	return g.scheduleRetry()
}

func (g *Gate) scheduleRetry() time.Duration {
	return g.retries.next(time.Since(g.begun), minRetryAfter)
}

// fullError returns the goodbye for a login that the gate rejects under overload.
func (g *Gate) fullError() error {
	return &goodbyeError{frame.Goodbye{Reason: frame.ReasonBusy, Text: fullText, RetryMillis: uint64(g.retryAfter().Milliseconds())}}
}

// queueLogin applies admitLogin, and makes a request to the login endpoint wait for its turn.
// If it reports false, it has responded. Otherwise the caller must call loginQueue.leave. Without
// this wait, a flood would use the CPU for tokens that the gate then refuses.
func (g *Gate) queueLogin(w http.ResponseWriter, r *http.Request) bool {
	if !g.admitLogin(w, r) || !bufferBody(w, r) {
		return false
	}
	if g.awaitEndpoint(r.Context()) {
		return true
	}
	setRetry(w.Header(), g.retryAfter())
	http.Error(w, fullText, http.StatusServiceUnavailable)
	return false
}

func (g *Gate) awaitEndpoint(ctx context.Context) bool {
	if g.returning() > 0 {
		return g.awaitReturn(ctx)
	}
	return g.loginQueue.wait(ctx, atEndpoint)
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

// retrySchedule assigns retry times to the clients that an overloaded gate has
// rejected, one per retrySpacing. The load of the retries therefore does
// not grow with the number of waiting clients, and they do not all return at
// once.
type retrySchedule struct {
	last atomic.Int64 // the latest assigned time, in nanoseconds since the gate started
}

const (
	retrySpacing  = 10 * time.Millisecond
	minRetryAfter = time.Second
	// maxRetryAfter is the longest retry delay. If all earlier times are
	// assigned, a client gets a random time in the second half.
	maxRetryAfter = 30 * time.Second
)

// next returns the retry delay for one client. It is at least least, up to
// maxRetryAfter/2. now is the time since the gate started.
func (a *retrySchedule) next(now, least time.Duration) time.Duration {
	earliest := int64(now + min(least, maxRetryAfter/2))
	for {
		last := a.last.Load()
		at := max(earliest, last+int64(retrySpacing))
		if at > int64(now+maxRetryAfter) {
			return maxRetryAfter/2 + rand.N(maxRetryAfter/2)
		}
		if a.last.CompareAndSwap(last, at) {
			return time.Duration(at) - now
		}
	}
}

// A sessionCap caps the sessions of a gate after an overload. The cap starts at
// the session count during the overload, and rises exponentially. A player's
// load appears only after the login, and sessions are never evicted. Without
// the cap, one quiet second would admit all waiting clients and overload the
// node again.
//
// Times are measured from the start of the gate.
type sessionCap struct {
	mu       sync.Mutex
	wasFull  bool
	sessions int // 0: there is no cap
	at       time.Duration
}

const (
	// capMinSessions is the session count below which there is no cap, because so
	// few sessions are not the cause of an overload.
	capMinSessions = 256
	// The fraction of extra sessions starts at capInitialExtra, and doubles with
	// each capDoublesEvery without overload. It reaches 100% after 15 s. The cap
	// ends after capDuration.
	capInitialExtra = 0.005
	capDoublesEvery = 2 * time.Second
	capDuration     = 16 * time.Second
)

// note is called once a second. full is whether the gate refuses all logins. Two
// consecutive seconds of that set the cap, and one resets an active cap.
func (c *sessionCap) note(now time.Duration, full bool, sessions int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if full && (c.wasFull || c.holdsLocked(now)) {
		c.sessions, c.at = sessions, now
	}
	c.wasFull = full
}

func (c *sessionCap) holdsLocked(now time.Duration) bool {
	return c.sessions >= capMinSessions && now-c.at < capDuration
}

// allows reports whether a gate with so many sessions may take another.
func (c *sessionCap) allows(now time.Duration, sessions int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.holdsLocked(now) {
		return true
	}
	more := capInitialExtra * math.Exp2(float64(now-c.at)/float64(capDoublesEvery))
	return float64(sessions) < float64(c.sessions)*(1+more)
}

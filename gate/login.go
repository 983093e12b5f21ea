// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// LoginConfig describes the HTTP login endpoint.
type LoginConfig struct {
	// Authenticate checks the request's credentials, such as a password or a platform
	// ticket, and returns the player's identity. Required. The request body is limited to
	// 4 KiB. Errors map to HTTP responses as follows:
	//   - A *StatusError is shown to the client with status 403, or 503 for CodeBusy.
	//   - The text of a troupe.Coder is shown likewise, even if it comes from a called actor.
	//   - An overload, such as troupe.ErrBusy or a timeout, is a 503. Any other error is a 500, without its text.
	Authenticate func(ctx context.Context, r *http.Request) (Identity, error)
	// Gates returns the gates to choose from. Required.
	Gates func(ctx context.Context) ([]Info, error)
	// Keys signs the tokens. Required; use the same keys as the gates.
	Keys *Keys
	// TTL is how long a token is valid. Defaults to 1 minute.
	TTL time.Duration
	// AnyGate makes tokens valid at every gate. By default a token is valid only at the
	// gate it was issued for, and the client requests a new token for another gate.
	AnyGate bool
	// Origins lists the cross-origin pages that may call the endpoint, in the format of
	// Config.Origins. Defaults to none.
	Origins []string
	// Logger defaults to slog.Default.
	Logger *slog.Logger
}

// LoginReply is the JSON response of the login endpoint.
type LoginReply struct {
	Token string `json:"token"`
	// Expires is the token's expiry time, in Unix seconds.
	Expires int64 `json:"expires"`
	Gate    Info  `json:"gate"`
}

// LoginHandler returns an HTTP handler for POST requests that responds with a gate and a
// signed token. It prefers gates with fewer sessions. Mount it on your own server, which
// must provide rate limits and TLS.
func LoginHandler(cfg LoginConfig) (http.Handler, error) {
	h, err := newLoginHandler(cfg)
	if err != nil {
		return nil, err
	}
	return h, nil
}

func newLoginHandler(cfg LoginConfig) (*loginHandler, error) {
	if cfg.Authenticate == nil || cfg.Gates == nil || cfg.Keys == nil {
		return nil, fmt.Errorf("%w: LoginConfig needs Authenticate, Gates and Keys", ErrConfig)
	}
	if err := cfg.Keys.validate(); err != nil {
		return nil, err
	}
	orDefault(&cfg.TTL, time.Minute)
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	return &loginHandler{cfg: cfg}, nil
}

type loginHandler struct {
	cfg      LoginConfig
	failures loglimit.Limiter
	// Part sets these. If admit reports false, it has responded. Otherwise leave follows.
	admit   func(http.ResponseWriter, *http.Request) bool
	leave   func()
	choose  func(*http.Request, []Info) (Info, bool)
	claimer wakeup.Claimer[troupe.Ref] // nil on a standalone node
}

// ServeHTTP implements http.Handler.
func (h *loginHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	allowOrigin(h.cfg.Origins, w.Header(), r)
	switch r.Method {
	case http.MethodOptions:
		w.WriteHeader(http.StatusNoContent)
		return
	case http.MethodPost:
	default:
		w.Header().Set("Allow", "POST, OPTIONS")
		http.Error(w, "POST only", http.StatusMethodNotAllowed)
		return
	}
	if h.admit != nil {
		if !h.admit(w, r) {
			return
		}
		defer h.leave()
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxHelloBytes)
	reply, err := h.login(r)
	if err != nil {
		h.refuse(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(reply) // fails only if the client has disconnected
}

func (h *loginHandler) login(r *http.Request) (reply LoginReply, err error) {
	defer func() {
		if p := recover(); p != nil {
			h.cfg.Logger.Error("gate: panic in login", "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			err = errInternal
		}
	}()
	who, err := h.cfg.Authenticate(r.Context(), r)
	if err != nil {
		return reply, gameError(err)
	}
	gates, err := h.cfg.Gates(r.Context())
	if err != nil {
		return reply, err
	}
	best, ok := h.gateFor(r, gates)
	if !ok {
		return reply, &StatusError{Code: CodeBusy, Text: "no gate is open"}
	}
	if h.claimer != nil {
		h.claimer.ClaimAhead(who.Player) // while the client connects
	}
	now := time.Now()
	claims := Claims{
		Purpose: PurposeLogin, Expires: timeAt(best, now).Add(h.cfg.TTL), Issued: timeAt(referenceGate(gates), now).UnixMilli(),
		Player: who.Player, Device: who.Device, Level: who.Level, Gate: best.Name, Grant: who.Grant,
	}
	if h.cfg.AnyGate {
		claims.Gate = ""
	}
	return LoginReply{Token: h.cfg.Keys.Sign(claims), Expires: now.Add(h.cfg.TTL).Unix(), Gate: best}, nil
}

func (h *loginHandler) gateFor(r *http.Request, gates []Info) (Info, bool) {
	if h.choose != nil {
		return h.choose(r, gates)
	}
	return spread(gates, "")
}

// timeAt returns the gate's clock, or now if the gate does not report one.
func timeAt(g Info, now time.Time) time.Time {
	if g.Clock == 0 {
		return now
	}
	return time.UnixMilli(g.Clock)
}

// referenceGate returns the gate whose clock all login servers use to order
// logins: the first by name that reports a clock. The servers' own clocks may
// differ or jump.
func referenceGate(gates []Info) (first Info) {
	for _, g := range gates {
		if g.Clock != 0 && (first.Clock == 0 || g.Name < first.Name) {
			first = g
		}
	}
	return first
}

func (h *loginHandler) refuse(w http.ResponseWriter, r *http.Request, err error) {
	var status *StatusError
	code, text := http.StatusInternalServerError, "internal error"
	call := (*troupe.CallError)(nil)
	switch {
	case errors.As(err, &status) && status.Code == CodeBusy:
		code, text = http.StatusServiceUnavailable, status.Text
		w.Header().Set("Retry-After", "1")
	case errors.Is(err, troupe.ErrBusy) && errors.As(err, &call):
		code, text = http.StatusServiceUnavailable, errBusy.Text
		w.Header().Set("Retry-After", strconv.Itoa(int(call.After/time.Second)+1))
	case errors.As(err, &status) && status.Code != CodeInternal:
		code, text = http.StatusForbidden, status.Text
	default:
		if busy := errBusy.because(err); busy != errBusy {
			code, text = http.StatusServiceUnavailable, busy.Text
			w.Header().Set("Retry-After", "1")
		}
		h.failures.Warn(h.cfg.Logger, "gate: login failed", "remote", r.RemoteAddr, "error", quote(err.Error()))
	}
	http.Error(w, text, code)
}

func allowOrigin(origins []string, header http.Header, r *http.Request) {
	origin := r.Header.Get("Origin")
	header.Add("Vary", "Origin")
	if origin != "" && originAllowed(origins, origin) {
		header.Set("Access-Control-Allow-Origin", origin)
		header.Set("Access-Control-Allow-Headers", "Content-Type, Authorization")
		header.Set("Access-Control-Expose-Headers", "Retry-After")
	}
}

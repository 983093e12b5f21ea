// SPDX-License-Identifier: MIT

package account

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/internal/userfile"
)

const (
	maxRequestBytes = 32 << 10 // has room for two ID tokens with many claims
	requestTimeout  = 20 * time.Second
)

// request has the fields of all actions, and of /login.
type request struct {
	Token, Name, Email, Password, NewPassword, Provider, Ticket, Nonce, Realm, Device string
	ProofProvider, ProofTicket, ProofNonce, Code                                      string
	Player                                                                            int64
}

// nameOrEmail returns the text that identifies an account.
func (q *request) nameOrEmail() (string, error) {
	name := cmp.Or(typed.Trim(q.Name), typed.Trim(q.Email))
	if name == "" {
		return "", errNoName
	}
	return name, nil
}

// response is the result of every action except export and known.
type response struct {
	// Token replaces the device's token. It is empty after a sign-out.
	Token   *string  `json:"token,omitempty"`
	Account *Account `json:"account,omitempty"`
}

func respond(r *record, token string, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	out := response{Account: new(r.account())}
	if token != "" {
		out.Token = &token
	}
	return out, nil
}

// readRequest never quotes the input in an error.
func readRequest(body io.Reader) (*request, error) {
	data, err := io.ReadAll(io.LimitReader(body, maxRequestBytes+1))
	if err != nil || len(data) > maxRequestBytes {
		return nil, invalid("the request is incomplete or too large")
	}
	data, err = userfile.Decode(data, nil)
	if err != nil {
		return nil, invalid("the request must be JSON in UTF-8")
	}
	q := new(request)
	if data = bytes.TrimSpace(data); len(data) > 0 {
		d := json.NewDecoder(bytes.NewReader(data))
		if d.DisallowUnknownFields(); d.Decode(q) != nil || d.InputOffset() < int64(len(data)) {
			return nil, invalid("the request must be one JSON object with the number player and the texts token, name, email, " +
				"password, newPassword, provider, ticket, nonce, proofProvider, proofTicket, proofNonce, code, realm and device, or with some of these")
		}
	}
	if err := q.check(); err != nil {
		return nil, err
	}
	return q, nil
}

// check refuses input that no action accepts.
func (q *request) check() error {
	switch {
	case max(len(q.Password), len(q.NewPassword)) > maxPasswordBytes:
		return invalid("a password has at most 1,024 bytes")
	case strings.ContainsRune(q.Password+q.NewPassword, utf8.RuneError): // JSON replaces all invalid text alike, so different passwords would match
		return invalid("the password is not valid UTF-8")
	case max(len(q.Name), len(q.Email)) > 2*maxEmailBytes:
		return invalid("the name or e-mail address is too long")
	case !utf8.ValidString(q.Name + " " + q.Email):
		return invalid("the name or e-mail address is not valid UTF-8")
	case max(len(q.Token), len(q.Ticket), len(q.Nonce)) > maxRequestBytes:
		return invalid("the request is too large")
	}
	return nil
}

func (a *Accounts) serve(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(withClaimedAddress(r.Context(), r), requestTimeout)
	defer cancel()
	var result any
	q, err := readRequest(r.Body)
	if err == nil {
		result, err = a.actInTurn(ctx, r.PathValue("action"), q)
	}
	status := http.StatusOK
	if err != nil {
		refused := a.refusalOf(ctx, err)
		body := map[string]any{"code": refused.code, "error": refused.text}
		if seconds := int(refused.retry / time.Second); seconds > 0 {
			w.Header().Set("Retry-After", strconv.Itoa(seconds))
			body["retryAfter"] = seconds // for clients that cannot read headers
		}
		status, result = refused.status, body
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(result) // the client has gone
}

func (a *Accounts) refusalOf(ctx context.Context, err error) (refused *refusal) {
	if errors.Is(err, errHashQueue) {
		a.limits.Warn(a.log, "account: too many passwords wait for a hash; add CPUs or nodes, or raise Config.Hashes")
	}
	if errors.As(err, &refused) {
		return refused
	}
	if !errors.Is(ctx.Err(), context.Canceled) && !errors.Is(err, troupe.ErrBusy) {
		a.warn("account: request failed", "err", err)
	}
	return errBusy
}

// mayLog allows one line in 10 s for each topic, because clients determine how often most failures occur.
func (a *Accounts) mayLog(topic string) bool {
	now := time.Now()
	last, known := a.logged.LoadOrStore(topic, now)
	return !known || now.Sub(last.(time.Time)) >= 10*time.Second && a.logged.CompareAndSwap(topic, last, now)
}

func (a *Accounts) warn(message string, args ...any) {
	if a.mayLog(message) {
		a.log.Warn(message, args...)
	}
}

// actInTurn is act that first waits in the login queue, if the action begins a login.
func (a *Accounts) actInTurn(ctx context.Context, action string, q *request) (any, error) {
	if beginsLogin(action, q) {
		if err := awaitTurn(ctx); err != nil {
			return nil, err
		}
	}
	return a.act(ctx, action, q)
}

func (a *Accounts) act(ctx context.Context, action string, q *request) (any, error) {
	switch action {
	case "guest":
		return a.guest(ctx)
	case "signin":
		if q.Provider != "" {
			return a.switchAccount(ctx, q, a.signInByTicket)
		}
		return a.switchAccount(ctx, q, a.signInByPassword)
	case "known":
		r, err := a.read(ctx, q.Player)
		return map[string]bool{"known": r.Version > 0}, err
	case "name":
		return a.changeName(ctx, q)
	case "email":
		return a.changeEmail(ctx, q)
	case "confirm":
		return a.confirmEmail(ctx, q)
	case "register":
		return a.register(ctx, q)
	case "link":
		return a.link(ctx, q)
	case "unlink":
		return a.unlink(ctx, q)
	case "password":
		return a.changePassword(ctx, q)
	case "forgot":
		return a.forgot(ctx, q)
	case "reset":
		return a.switchAccount(ctx, q, a.reset)
	case "signout":
		return a.signOut(ctx, q)
	case "info":
		r, err := a.signedIn(ctx, q)
		return respond(r, "", err)
	case "character":
		r, err := a.updateOwn(ctx, q, func(r *record, _ *token) error { return a.addCharacter(r, q.Realm) })
		return respond(r, "", err)
	case "export":
		return a.exportOwn(ctx, q)
	case "delete":
		return a.deleteOwn(ctx, q)
	case "undelete":
		r, err := a.updateOwn(ctx, q, func(r *record, _ *token) error { return r.cancelDeletion() })
		return respond(r, "", err)
	}
	return nil, &refusal{status: http.StatusNotFound, code: "invalid", text: "no such action"}
}

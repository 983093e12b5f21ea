// SPDX-License-Identifier: MIT

package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Account is a device of a player on a server with package account. Use its method Login as
// Config.Login. The methods are safe for concurrent use, and run one at a time.
type Account struct {
	// URL is the address of the server, such as "https://game.example". Use one Account for each server.
	URL string
	// Token keeps the device logged in. Login and Do set it. Store it together with URL to continue in a
	// later process, and keep it after a refusal: it is a guest's only credential.
	Token string
	// Realm and Player select a character. The default is the first one.
	Realm  string
	Player int64
	// HTTP defaults to http.DefaultClient. Unless it has its own CheckRedirect, the token follows a redirect
	// only to the same server; see "Redirects" in docs/reference/accounts.md.
	HTTP *http.Client

	mu sync.Mutex
}

// AccountRequest has the fields of all actions; docs/reference/accounts.md lists those of each action.
type AccountRequest struct {
	Name        string `json:"name,omitempty"`
	Email       string `json:"email,omitempty"`
	Password    string `json:"password,omitempty"`
	NewPassword string `json:"newPassword,omitempty"`
	Provider    string `json:"provider,omitempty"`
	Ticket      string `json:"ticket,omitempty"`
	Nonce       string `json:"nonce,omitempty"`
	Realm       string `json:"realm,omitempty"`
	Device      string `json:"device,omitempty"`
	// ProofProvider, ProofTicket and ProofNonce are a fresh ticket of a linked provider. An account without a
	// password needs them to change its credentials, and for "delete".
	ProofProvider string `json:"proofProvider,omitempty"`
	ProofTicket   string `json:"proofTicket,omitempty"`
	ProofNonce    string `json:"proofNonce,omitempty"`
	// Code is a provider's authorization code, with which "delete" revokes the provider's tokens.
	Code string `json:"code,omitempty"`
}

// AccountError is the server's refusal of an action. It matches ErrRefused unless a later attempt can
// succeed.
type AccountError struct {
	// Code names the cause, such as "wrong", "taken" or "throttled". It is empty in a proxy's response.
	Code string `json:"code"`
	// Text is for the player.
	Text string `json:"error"`
	// Status is the HTTP status.
	Status int `json:"-"`
	// RetryAfter is the time to wait before the next attempt, or 0 if the server has named none.
	RetryAfter time.Duration `json:"-"`
}

// Error returns the text.
func (e *AccountError) Error() string { return e.Text }

// Is implements errors.Is for ErrRefused.
func (e *AccountError) Is(target error) bool { return target == ErrRefused && isRefusal(e.Status) }

// maxAccountReply bounds a response, which can be an export.
const maxAccountReply = 64 << 20

// Login returns a ticket for the account of Token. Without a token, it first creates a guest account.
// A refusal is an *AccountError.
func (a *Account) Login(ctx context.Context) (Ticket, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.Token == "" {
		if err := a.do(ctx, "guest", AccountRequest{}, nil); err != nil {
			return Ticket{}, err
		}
	}
	response, err := a.post(ctx, "login", map[string]any{"token": a.Token, "realm": a.Realm, "player": a.Player})
	if err != nil {
		return Ticket{}, err
	}
	defer response.Body.Close()
	if err := CheckLogin(response); err != nil {
		return Ticket{}, &AccountError{Text: err.Error(), Status: response.StatusCode, RetryAfter: retryAfter(response)}
	}
	var reply struct {
		Token string
		Gate  struct{ TCP, WS string }
	}
	if err := json.NewDecoder(io.LimitReader(response.Body, maxAccountReply)).Decode(&reply); err != nil {
		return Ticket{}, fmt.Errorf("client: login: invalid response: %w", err)
	}
	return Ticket{Addr: cmp.Or(reply.Gate.TCP, reply.Gate.WS), Token: reply.Token}, nil
}

// Do performs an action such as "signin" or "register", and decodes the JSON of its response into
// reply: an *AccountReply, a *json.RawMessage for "export", or nil. It keeps a new token in Token.
// A refusal is an *AccountError. "guest", "signin" and "reset" switch the account, so ask a guest first.
func (a *Account) Do(ctx context.Context, action string, request AccountRequest, reply any) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.do(ctx, action, request, reply)
}

func (a *Account) do(ctx context.Context, action string, request AccountRequest, reply any) error {
	response, err := a.post(ctx, "account/"+action, struct {
		AccountRequest
		Token string `json:"token,omitempty"`
	}{request, a.Token})
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxAccountReply))
	if err != nil {
		return fmt.Errorf("client: %s: %w", action, err)
	}
	if response.StatusCode != http.StatusOK {
		refusal := &AccountError{Status: response.StatusCode, RetryAfter: retryAfter(response)}
		if json.Unmarshal(body, refusal) != nil || refusal.Text == "" {
			refusal.Text = response.Status
		}
		return refusal
	}
	var issued struct{ Token *string }
	if err := json.Unmarshal(body, &issued); err != nil {
		return fmt.Errorf("client: %s: invalid response: %w", action, err)
	}
	if issued.Token != nil && mayIssue(action, *issued.Token) {
		a.Token = *issued.Token
	}
	if reply == nil {
		return nil
	}
	return json.Unmarshal(body, reply)
}

func (a *Account) post(ctx context.Context, path string, body any) (*http.Response, error) {
	sender := *cmp.Or(a.HTTP, http.DefaultClient)
	if sender.CheckRedirect == nil {
		sender.CheckRedirect = func(*http.Request, []*http.Request) error { return errRedirect }
	}
	response, err := postJSON(ctx, &sender, a.address(path), body)
	if !errors.Is(err, errRedirect) {
		return response, err
	}
	moved, err := a.relocate(ctx, path)
	if err != nil {
		return nil, err
	}
	return postJSON(ctx, &sender, moved, body)
}

func (a *Account) address(path string) string { return strings.TrimSuffix(a.URL, "/") + "/" + path }

var errRedirect = errors.New("client: the server redirects the request; set Account.URL to the server's final address")

// relocate follows the redirects with a request that has no secret. It returns the new address of path, or
// errRedirect if that may be another server.
func (a *Account) relocate(ctx context.Context, path string) (string, error) {
	const probe = "account/known"
	from, err := url.Parse(a.address(probe))
	if err != nil {
		return "", err
	}
	to, sender := from, *cmp.Or(a.HTTP, http.DefaultClient)
	sender.CheckRedirect = func(next *http.Request, via []*http.Request) error {
		to = next.URL
		if len(via) >= 10 || !strings.EqualFold(to.Hostname(), from.Hostname()) || to.Scheme != from.Scheme && to.Scheme != "https" {
			return errRedirect
		}
		return nil
	}
	number, _, _ := strings.Cut(a.Token, ".")
	id, _ := strconv.ParseInt(number, 10, 64) // no account has the ID 0
	response, err := postJSON(ctx, &sender, from.String(), map[string]int64{"player": id})
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var reply struct{ Known bool }
	_ = json.NewDecoder(io.LimitReader(response.Body, maxAccountReply)).Decode(&reply) // a proxy's page confirms nothing
	same := to.Scheme != from.Scheme && to.Path == from.Path || a.Token == "" || reply.Known
	if !same || !strings.Contains(to.Path, probe) {
		return "", errRedirect
	}
	return strings.Replace(to.String(), probe, path, 1), nil
}

func postJSON(ctx context.Context, sender *http.Client, address string, body any) (*http.Response, error) {
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	r.Header.Set("Content-Type", "application/json")
	return sender.Do(r)
}

// mayIssue reports whether the response to an action can replace the device's token with token.
func mayIssue(action, token string) bool {
	switch action {
	case "guest", "register", "signin", "password", "reset":
		return token != ""
	case "signout":
		return token == ""
	}
	return false
}

// retryAfter returns the header Retry-After, which has seconds or a date, or 0.
func retryAfter(response *http.Response) time.Duration {
	header := response.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(date))
	}
	return 0
}

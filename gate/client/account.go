// SPDX-License-Identifier: MIT

package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
)

// Account is a device of a player on a server with package account. Use its method Login as
// Config.Login. The methods are safe for concurrent use, and run one at a time.
type Account struct {
	// URL is the address of the server, such as "https://game.example".
	URL string
	// Token keeps the device logged in. Login and Do set it. Store it to continue in a later process.
	Token string
	// Realm and Player select a character. The default is the first one.
	Realm  string
	Player int64
	// HTTP defaults to http.DefaultClient.
	HTTP *http.Client

	mu sync.Mutex
}

// AccountRequest has the fields of all actions; docs/accounts.md lists those of each action.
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
}

// Error returns the text.
func (e *AccountError) Error() string { return e.Text }

// Is implements errors.Is for ErrRefused.
func (e *AccountError) Is(target error) bool { return target == ErrRefused && isRefusal(e.Status) }

// maxAccountReply bounds a response, which can be an export.
const maxAccountReply = 64 << 20

// Login returns a ticket for the account of Token. Without a token, it first creates a guest account.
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
		return Ticket{}, err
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
// reply, which may be nil. It keeps a new token in Token. A refusal is an *AccountError.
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
		refusal := &AccountError{Status: response.StatusCode}
		if json.Unmarshal(body, refusal) != nil || refusal.Text == "" {
			refusal.Text = response.Status
		}
		return refusal
	}
	var issued struct{ Token *string }
	if err := json.Unmarshal(body, &issued); err != nil {
		return fmt.Errorf("client: %s: invalid response: %w", action, err)
	}
	if issued.Token != nil {
		a.Token = *issued.Token
	}
	if reply == nil {
		return nil
	}
	return json.Unmarshal(body, reply)
}

func (a *Account) post(ctx context.Context, path string, body any) (*http.Response, error) {
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimSuffix(a.URL, "/")+"/"+path, bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	r.Header.Set("Content-Type", "application/json")
	return cmp.Or(a.HTTP, http.DefaultClient).Do(r)
}

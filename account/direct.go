// SPDX-License-Identifier: MIT

// Sign-ins as Go methods, for a login over the game's own socket.

package account

import (
	"cmp"
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/signup"
)

// Credentials are what a client sends at its login. The fields are those of the HTTP actions in docs/reference/accounts.md.
type Credentials struct {
	// Token is the device's token from an earlier login, or empty.
	Token string
	// Name or Email identifies the account of the Password.
	Name, Email, Password string
	// Ticket is from the Provider. Nonce belongs to an ID token.
	Provider, Ticket, Nonce string
	// Player and Realm select the character. By default it is the first one. The first login to a realm creates a character.
	Player int64
	Realm  string
}

// A Login is the result of Guest, Register and SignIn.
type Login struct {
	// Identity is for gate.Gate.Attach. A ban, a deletion or the sign-out of the device ends its session.
	Identity gate.Identity
	// Token is for the client's next SignIn. It is also set if the sign-in has succeeded, but the account may not play.
	Token string
}

// A Refusal is the only type of error that Guest, Register and SignIn return.
type Refusal struct { //nolint:errname // the term of the HTTP actions
	// Code is a word of docs/reference/accounts.md, such as "wrong", "taken" or "busy". A banned or deleted account has "refused".
	Code string
	// Text is for the player.
	Text string
	// RetryAfter is positive if the client can try the same again after that time.
	RetryAfter time.Duration
}

// Error returns the text.
func (r *Refusal) Error() string { return r.Text }

// Guest creates a guest account, and logs it in. It uses only the Realm of c.
//
// Guest, Register and SignIn have the limits of their HTTP actions, and wait in the gateway's login queue. The limits
// per IP address need the context of a gate.Dialog or of an HTTP request.
func (a *Accounts) Guest(ctx context.Context, c Credentials) (Login, error) {
	return a.logInAfter(ctx, "guest", Credentials{Realm: c.Realm})
}

// Register creates an account with a Password and a Name or an Email, and logs it in. With the Token of a guest,
// it adds them to that account instead. With the Token of a provider's user, it also needs a new Ticket of that Provider.
func (a *Accounts) Register(ctx context.Context, c Credentials) (Login, error) {
	return a.logInAfter(ctx, "register", c)
}

// SignIn logs a client in with its Ticket, or else with its Password, or else with its Token. A provider's
// user who has no account gets one.
func (a *Accounts) SignIn(ctx context.Context, c Credentials) (Login, error) {
	hasOnlyToken := c.Token != "" && c.Provider == "" && c.Password == ""
	if hasOnlyToken {
		return a.logInAfter(ctx, "", c)
	}
	return a.logInAfter(ctx, "signin", c)
}

// logInAfter runs an action, which may be empty, and then does the work of /login.
func (a *Accounts) logInAfter(ctx context.Context, action string, c Credentials) (login Login, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if queue, ok := troupe.Service[signup.Queue](a.node); ok {
		turn, end := queue.NewTurn()
		defer end()
		ctx = withTurn(ctx, turn)
	}
	q := c.request()
	err = q.check()
	createsCharacter := action == "guest" || action == "register" && c.Token == ""
	isUnknownRealm := a.cfg.Realms[c.Realm] == 0 && (c.Realm != "" || len(a.cfg.Realms) > 0)
	if err == nil && createsCharacter && isUnknownRealm { // before the account is created
		err = errNoRealm(c.Realm)
	}
	if err == nil && action != "" {
		login.Token, err = a.issueToken(ctx, action, q)
		q.Token = cmp.Or(login.Token, q.Token)
	}
	if err == nil {
		login.Token = q.Token
		login.Identity, err = a.login(ctx, q)
	}
	if err != nil {
		refused := a.refusalOf(ctx, err)
		return login, &Refusal{Code: refused.code, Text: refused.text, RetryAfter: refused.retry}
	}
	return login, nil
}

// issueToken returns the new token of an action, or "" if the device keeps its token.
func (a *Accounts) issueToken(ctx context.Context, action string, q *request) (string, error) {
	result, err := a.actInTurn(ctx, action, q)
	if issued, _ := result.(response); err == nil && issued.Token != nil {
		return *issued.Token, nil
	}
	return "", err
}

func (c *Credentials) request() *request {
	return &request{
		Token: c.Token, Name: c.Name, Email: c.Email, Password: c.Password, Player: c.Player, Realm: c.Realm,
		Provider: c.Provider, Ticket: c.Ticket, Nonce: c.Nonce, ProofProvider: c.Provider, ProofTicket: c.Ticket, ProofNonce: c.Nonce,
	}
}

// playerVerifier implements the interface of that name in package gate.
type playerVerifier struct{ accounts *Accounts }

// VerifyPlayer accepts a player who has no account.
func (v playerVerifier) VerifyPlayer(ctx context.Context, who gate.Identity) error {
	a, player := v.accounts, who.Player
	if player != a.Player(Character{Player: player.ID, Key: player.Name}) {
		return nil
	}
	r, err := a.readPlayer(ctx, player, a.read)
	if err != nil || r.Version == 0 {
		return err
	}
	return statusOf(r.mayPlay(""))
}

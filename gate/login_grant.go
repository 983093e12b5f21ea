// SPDX-License-Identifier: MIT

// Revocable logins; see Identity.Grant.

package gate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/internal/signup"
)

// An Authenticator supplies the defaults of PartConfig.Authenticate and Config.Verify. A part shares
// it in the phase Setup; see server.Server.Share.
type Authenticator interface {
	Authenticate(ctx context.Context, r *http.Request) (Identity, error)
	Verify(ctx context.Context, who Identity) error
}

// verifyTimeout bounds Config.Verify for an open session, whose client is waiting.
const verifyTimeout = time.Second

// playerVerifier is shared by package account. VerifyPlayer is Config.Verify for a login that the game has authenticated itself.
type playerVerifier interface {
	VerifyPlayer(ctx context.Context, who Identity) error
}

// A verifier checks whether a login is still valid. It is nil if the login cannot be revoked.
type verifier func(ctx context.Context, who Identity) error

func (g *Gate) verifierOf(who *Identity, isAttached bool) verifier {
	switch {
	case who.Grant != "":
		return g.cfg.Verify
	case isAttached:
		return g.cfg.verifyPlayer
	}
	return nil
}

// verify runs a verifier, which may be nil, and survives its panic.
func (g *Gate) verify(ctx context.Context, who Identity, check verifier) (err error) {
	if check == nil {
		return nil
	}
	defer func() {
		if p := recover(); p != nil {
			g.log.Error("gate: panic in Verify", "player", who.Player, "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			err = errInternal
		}
	}()
	return check(ctx, who)
}

// endIfRevoked ignores other errors than a refusal, so that a database outage disconnects no player.
func (g *Gate) endIfRevoked(ctx context.Context, s *session) {
	check := g.verifierOf(&s.who, s.attached != nil)
	if check == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	if status := (*StatusError)(nil); errors.As(g.verify(ctx, s.who, check), &status) && status.Code == CodeDenied {
		s.end(frame.Goodbye{Reason: frame.ReasonKicked, Text: cut(status.Text, frame.MaxTextBytes)})
	}
}

// Sessions returns the sessions of a player at all gates with their Identity.Grant, also those that
// wait for a resume. It queries every node and waits up to 0.5 s. complete is false if a member has
// not responded.
func (c *Cluster) Sessions(player troupe.Ref) (grants map[SessionRef]string, complete bool) {
	replies, complete := c.queryEach(c.peers(), hasArgs{Player: player, Offline: true})
	grants = make(map[SessionRef]string)
	for _, r := range replies {
		if !r.Session.IsZero() {
			grants[r.Session] = r.Grant
		}
	}
	return grants, complete
}

// Guard gives further routes of a login the protection of /login: only the game's own pages, apps and the pages of
// Config.Origins may call them, and they share its limit per IP address. It responds to OPTIONS itself.
// Requests wait in the login queue, behind those to /login. After 5 s they get status 503 with Retry-After.
func (g *Gate) Guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodOptions {
			g.preflight(w, r)
			return
		}
		allowOrigin(g.cfg.Origins, w.Header(), r)
		if g.fromForeignPage(r) {
			g.refuseOrigin(w, r)
			return
		}
		if !g.admitLogin(w, r) {
			return
		}
		turn := &signUpTurn{g: g, header: w.Header()}
		defer turn.end()
		if accounts, ok := next.(signup.Handler); ok {
			accounts.ServeWithTurn(w, r, turn)
			return
		}
		if !bufferBody(w, r) {
			return
		}
		if _, ok := turn.Take(r.Context()); !ok {
			http.Error(w, fullText, http.StatusServiceUnavailable)
			return
		}
		next.ServeHTTP(w, r)
	})
}

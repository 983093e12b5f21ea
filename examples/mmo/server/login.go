// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/server"
)

// credentials are the body of POST /login.
type credentials struct {
	Name   string `json:"name"`
	Secret string `json:"secret"`
}

// Login posts to /login, as the web client does. A refusal matches client.ErrRefused.
func (s *Server) Login(ctx context.Context, name, secret string) (gate.Info, string, error) {
	body, err := json.Marshal(credentials{name, secret})
	if err != nil {
		return gate.Info{}, "", err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url+"/login", bytes.NewReader(body))
	if err != nil {
		return gate.Info{}, "", err
	}
	answer, err := s.logins.RoundTrip(r)
	if err != nil {
		return gate.Info{}, "", err
	}
	defer answer.Body.Close()
	var reply gate.LoginReply
	if err = client.CheckLogin(answer); err == nil {
		err = json.NewDecoder(answer.Body).Decode(&reply)
	}
	return reply.Gate, reply.Token, err
}

// serveLogin is the load balancer of this process: it passes a login on to the node with the fewest
// sessions.
func (s *Server) serveLogin(w http.ResponseWriter, r *http.Request) {
	up := s.Instances()
	if len(up) == 0 {
		http.Error(w, ErrDown.Error(), http.StatusServiceUnavailable)
		return
	}
	least := slices.MinFunc(up, func(a, b *Instance) int { return cmp.Compare(a.Gate.Sessions(), b.Gate.Sessions()) })
	least.server.Handler().ServeHTTP(w, r)
}

// While the actors of a crashed node are replaced, a login tries for loginTime, each time for at
// most loginTry. All its steps are idempotent.
const (
	loginTime  = 8 * time.Second
	loginTry   = time.Second
	loginPause = 100 * time.Millisecond
)

// authenticate implements gate.PartConfig.Authenticate.
func (s *Server) authenticate(ctx context.Context, r *http.Request) (gate.Identity, error) {
	var who credentials
	if err := json.NewDecoder(r.Body).Decode(&who); err != nil {
		return gate.Identity{}, &gate.StatusError{Code: gate.CodeDenied, Text: "want a JSON object with name and secret"}
	}
	for begun := time.Now(); ; s.pause(loginPause) {
		id, err := character(ctx, server.FromContext(ctx).Node(), who)
		if _, refused := errors.AsType[*troupe.UserError](err); err == nil || refused {
			return gate.Identity{Player: troupe.ID(game.KindPlayer, id)}, err
		}
		if errors.Is(err, troupe.ErrStopped) || ctx.Err() != nil || s.isClosing() || time.Since(begun) > loginTime {
			s.log.Debug("login", "error", err)
			return gate.Identity{}, &gate.StatusError{Code: gate.CodeBusy, Text: "busy, try again"}
		}
	}
}

// character reserves a name, and creates its character if the name is new.
func character(ctx context.Context, node *troupe.Node, who credentials) (id int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, loginTry)
	defer cancel()
	if id, err = game.ReserveName(ctx, node, who.Name, who.Secret); err != nil {
		return 0, err
	}
	return id, game.PlayerOf(node, id).Born(ctx, who.Name)
}

// shareKeys gives the gate the token key from the vault. Stored worlds have their key there, and
// the tokens of their players must stay valid.
func shareKeys(ctx context.Context, node *server.Server) error {
	secret, err := game.VaultOf(node.Node()).Secret(ctx)
	if err != nil {
		return err
	}
	node.Share(&gate.Keys{Active: clusterName, Secrets: map[string][]byte{clusterName: secret}})
	return nil
}

// SPDX-License-Identifier: MIT

package room

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/compat/3cb83bd7/web"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

// Main is the function main of the example.
func Main() { server.Main(assembly(rand.Text())) }

// assembly returns the server, for main and for the tests. master is the secret of game masters.
func assembly(master string) server.Config {
	return server.Config{
		Name: "room", Kinds: kinds(), Documents: documents(),
		Node: troupe.Config{Name: "room"},
		HTTP: "127.0.0.1:8090", Database: filepath.Join(os.TempDir(), "troupe-room.db"),
		PlainText: true, // with -http :8090, phones in your network can play without a certificate
		Parts: []server.Part{
			matchmaker(), leaderboards(),
			gate.Part(gate.PartConfig{
				Authenticate: authenticate(master),
				Gate:         gate.Config{Origins: []string{"127.0.0.1:*", "localhost:*"}}, // the page may come from another port
			}),
			{Name: "page", Setup: func(_ context.Context, s *server.Server) error {
				s.Handle("/", web.Page())
				url := cmp.Or(s.URL(), s.ListenURL())
				s.Announce("Play", url)
				s.Announce("Game master", url+"/#master="+master)
				return nil
			}},
		},
	}
}

// authenticate returns the login function. A page generates a long secret on its first visit, and the hash of that
// secret identifies the player. A game master also sends the master secret.
func authenticate(master string) func(context.Context, *http.Request) (gate.Identity, error) {
	return func(_ context.Context, r *http.Request) (gate.Identity, error) {
		var who struct{ Secret, Master string }
		if err := json.NewDecoder(r.Body).Decode(&who); err != nil || len(who.Secret) < 20 {
			return gate.Identity{}, &gate.StatusError{Code: gate.CodeDenied, Text: `want {"secret": "20 characters or more"}`}
		}
		hash := sha256.Sum256([]byte(who.Secret))
		id := gate.Identity{Player: troupe.Name("player", hex.EncodeToString(hash[:12]))}
		if subtle.ConstantTimeCompare([]byte(who.Master), []byte(master)) == 1 {
			id.Level = 1
		}
		return id, nil
	}
}

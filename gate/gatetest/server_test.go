// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/bots"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

func assembly(node int) server.Config {
	return server.Config{Kinds: kinds(node), Parts: []server.Part{gate.Part(gate.PartConfig{
		Authenticate: func(ctx context.Context, r *http.Request) (gate.Identity, error) {
			if body, _ := io.ReadAll(r.Body); string(body) != "ann" || server.FromContext(ctx).Node() == nil {
				return gate.Identity{}, &gate.StatusError{Code: gate.CodeDenied, Text: "unknown player"}
			}
			return gate.Identity{Player: ann}, nil
		},
	})}}
}

// TestServerLogin: the game's login runs, and all gates accept the tokens of all nodes, also after
// a full restart.
func TestServerLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Server: assembly, Disk: true})
		_, err := c.PostLogin("bob")(t.Context())
		require.ErrorContains(t, err, "unknown player")
		total, err := bots.NewPlayerClient(c.Dial(ann, client.Config{Login: c.PostLogin("ann")})).Add(t.Context(), 2)
		require.NoError(t, err)
		require.EqualValues(t, 2, total)

		first, _ := server.Shared[*gate.Keys](c.Server(0))
		c.RestartAll()
		for i := range c.Size() {
			keys, _ := server.Shared[*gate.Keys](c.Server(i))
			require.Equal(t, first, keys)
		}
	})
}

// TestServerDrains: a stopping server moves the session to another gate without a new login, and
// after a crash the client logs in again.
func TestServerDrains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 5, Server: assembly})
		time.Sleep(3 * time.Second) // virtual: the gates hear of each other
		var logins atomic.Int32
		player := bots.NewPlayerClient(c.Dial(ann, client.Config{Login: func(ctx context.Context) (client.Ticket, error) {
			if logins.Add(1) == 1 {
				return c.Login(gate.Claims{Player: ann, Gate: "n3"})(ctx)
			}
			return c.PostLogin("ann")(ctx)
		}}))
		c.Stop(3)
		require.Nil(t, c.Gate(3))
		_, err := player.Add(t.Context(), 1)
		require.NoError(t, err)
		require.EqualValues(t, 1, logins.Load())

		for i := range c.Size() {
			if g := c.Gate(i); g != nil && g.Sessions() > 0 {
				c.Crash(i)
				break
			}
		}
		time.Sleep(20 * time.Second)
		_, err = player.Add(t.Context(), 1)
		require.NoError(t, err)
		require.Greater(t, logins.Load(), int32(1))
	})
}

// TestServerRotatesKeys follows "Rotating the token key" in docs/operate/security.md.
func TestServerRotatesKeys(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		var args []string
		c := gatetest.Start(t, troupetest.Config{Disk: true, Server: func(node int) server.Config {
			cfg, fs := assembly(node), flag.NewFlagSet("", flag.ContinueOnError)
			cfg.RegisterFlags(fs)
			require.NoError(t, fs.Parse(args))
			return cfg
		}})
		old, _ := server.Shared[*gate.Keys](c.Server(0))
		var logins atomic.Int32
		player := bots.NewPlayerClient(c.Dial(ann, client.Config{Login: func(ctx context.Context) (client.Ticket, error) {
			logins.Add(1)
			return c.PostLogin("ann")(ctx)
		}}))
		const added = "k1 0123456789abcdef0123456789abcdef\n"
		args = []string{"-token-keys", filepath.Join(t.TempDir(), "keys")}
		for _, text := range []string{"cluster\n" + added, added + "cluster\n", added} {
			require.NoError(t, os.WriteFile(args[1], []byte(text), 0o600))
			for i := range c.Size() {
				time.Sleep(3 * time.Second) // virtual: the gates hear of each other
				c.Stop(i)
				c.Restart(i)
				_, err := player.Add(t.Context(), 1)
				require.NoError(t, err)
			}
		}
		require.EqualValues(t, 1, logins.Load(), "the session has survived")
		token := old.Sign(gate.Claims{Purpose: gate.PurposeLogin, Player: ann, Expires: time.Now().Add(time.Hour)})
		for i := range c.Size() {
			keys, _ := server.Shared[*gate.Keys](c.Server(i))
			_, err := keys.Verify(token, gate.PurposeLogin, time.Now())
			require.ErrorIs(t, err, gate.ErrToken)
		}
	})
}

// TestServerWaitsForTheKey: a gateway-only node starts long before the node that hosts the key.
func TestServerWaitsForTheKey(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 3, Voters: 1, Server: func(node int) server.Config {
			cfg := assembly(node)
			cfg.Cluster.Roles = []string{[]string{"batch", "gate", "game"}[node]}
			if node == 0 {
				cfg.Parts, cfg.Kinds = nil, nil
			}
			return cfg
		}})
		c.Stop(1)
		c.Stop(2)
		var later sync.WaitGroup
		later.Go(func() {
			time.Sleep(5 * time.Minute)
			c.Restart(2)
		})
		defer later.Wait()
		c.Restart(1)
		require.NotNil(t, c.Gate(1))
	})
}

func TestServerDrill(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Server: assembly, Disk: true})
		player := bots.NewPlayerClient(c.Dial(ann, client.Config{Login: c.PostLogin("ann"), BackoffMax: time.Second}))
		troupetest.Drill{Seed: 1, Check: func(ctx context.Context) error {
			_, err := player.Add(ctx, 1)
			for i := range c.Size() {
				if c.Gate(i) == nil {
					err = errors.Join(err, fmt.Errorf("node %d has no gate", i))
				}
			}
			return err
		}}.Run(t, c)
	})
}

// TestServerRoles: a gateway-only node gets the token key, and a node without the part has no gate.
func TestServerRoles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := gatetest.Start(t, troupetest.Config{Nodes: 3, Voters: 1, Server: func(node int) server.Config {
			cfg := assembly(node)
			cfg.Cluster.Roles = []string{[]string{"game", "gate", "batch"}[node]}
			if node == 2 {
				cfg.Parts, cfg.Kinds = nil, nil
			}
			return cfg
		}})
		require.Nil(t, c.Gate(2))
		session := c.Dial(ann, client.Config{Login: c.Login(gate.Claims{Player: ann, Gate: "n1"})})
		_, err := bots.NewPlayerClient(session).Add(t.Context(), 1)
		require.NoError(t, err)
	})
}

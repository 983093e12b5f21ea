// SPDX-License-Identifier: MIT

package gatetest_test

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/gatetest"
	"github.com/troupe-go/troupe/gate/gatetest/internal/paying"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

// TestStatusOfATransaction uses every gate, so that the player's actor is local for one and remote for the others.
func TestStatusOfATransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failSave atomic.Bool
		store := ormtest.NewMemory()
		store.Before = func(context.Context, []orm.Group) error {
			if failSave.Swap(false) {
				return errors.New("db-1.internal")
			}
			return nil
		}
		c := gatetest.Start(t, troupetest.Config{Store: store, Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[paying.Player]("player")},
				Documents: []*orm.Type{orm.Document[paying.Purse]("purse")},
				Parts: []server.Part{gate.Part(gate.PartConfig{Authenticate: func(context.Context, *http.Request) (gate.Identity, error) {
					return gate.Identity{Player: ann}, nil
				}})},
			}
		}})
		pay, _ := c.Node(0).MethodByNumber("player", 2)
		require.Equal(t, "Pay", pay.Info().Name)
		notDone := client.StatusError{Code: gate.CodeNotDone, Text: "not done, try again"}
		for node := range c.Size() {
			session := c.Dial(ann, client.Config{Login: c.Login(gate.Claims{Player: ann, Gate: c.Name(node)})})
			for _, row := range []struct {
				trouble string
				want    client.StatusError
			}{
				{"refusal", client.StatusError{Code: 1, User: 7, Text: "pay: not enough gold"}},
				{"conflict", notDone},
				{"deadline", client.StatusError{Code: gate.CodeNotDone, Text: "server overloaded: timed out; not done, try again"}},
				{"error", notDone},
				{"panic", notDone},
				{"own panic", notDone},
				{"database", notDone},
				{"unknown", client.StatusError{Code: gate.CodeUnknown, Text: "server overloaded: timed out; outcome unknown"}},
			} {
				failSave.Store(row.trouble == "database")
				_, err := session.Call(t.Context(), 2, append([]byte{1<<3 | 2, byte(len(row.trouble))}, row.trouble...))
				require.Equal(t, &row.want, err, "%s at gate %d", row.trouble, node)
				require.Equal(t, row.want.Code == gate.CodeNotDone, client.NotDone(err))
				time.Sleep(2 * troupe.DefaultDeadlockTimeout) // until the step has ended
			}
		}
		gold, err := paying.PlayerAt(c.Node(0), ann).Gold(t.Context())
		require.NoError(t, err)
		require.Zero(t, gold)
	})
}

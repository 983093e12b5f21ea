// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

type reset struct {
	Mail  string
	Token string `troupe:",secret"`
}

const resets troupe.ActorTopic[reset] = "resets"

type accountData struct{ Outbox orm.Outbox }

type account struct {
	troupe.Actor
	doc orm.Doc[accountData]
}

func (a *account) OnActivate(ctx context.Context) error { return a.doc.Load(ctx, a) }

func (a *account) Follow(_ context.Context, id int64) error {
	_, err := resets.Subscribe(a, troupe.ID("account", id), func(context.Context, reset) {})
	return err
}

func (a *account) Forgot(context.Context) error {
	event := reset{"ada@example.com", "marked text"}
	return errors.Join(troupe.PublishDurable(a, "reset", event), resets.Publish(a, event))
}

// The encoded form of an event or of arguments contains their secret fields.
func TestEncodedMessagesAreNotShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := troupetest.Start(t, troupetest.Config{Nodes: 1, Server: func(int) server.Config {
			return server.Config{
				Kinds: []troupe.Kind{troupe.Virtual[account]("account")}, Documents: []*orm.Type{orm.Document[accountData]("account")},
				Admin: admin.Config{Allow: allow}, Parts: []server.Part{console.Part(console.Config{})},
			}
		}, Setup: func(_ int, n *troupe.Node) {
			queue := troupetest.NewQueue(t)
			queue.Before = func(troupe.Ref, []troupe.Letter) error { return errors.New("the queue is unavailable") }
			queue.Join(n)
		}})
		ask := asker{t, admin.Of(c.Node(0))}
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("account", 2), "Follow", nil, 1))
		ask.get("/api/messages/account/2", nil)
		time.Sleep(time.Second)
		require.NoError(t, c.Node(0).Call(bg, troupe.ID("account", 1), "Forgot", nil))
		time.Sleep(time.Second)

		var sender console.Actor
		ask.get("/api/actor/account/1", &sender)
		require.Contains(t, string(sender.Documents[0].Data), `"Method":"reset"`)
		require.NotContains(t, string(sender.Documents[0].Data), "Args")
		var heard []troupe.Message
		ask.get("/api/messages/account/2", &heard)
		require.Len(t, heard[len(heard)-1].Args, 3)
		require.JSONEq(t, `"(secret)"`, string(heard[len(heard)-1].Args[2].Value))
	})
}

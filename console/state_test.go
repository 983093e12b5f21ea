// SPDX-License-Identifier: MIT

package console_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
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

type collectorData struct {
	Cards  map[int]string
	Pin    string `troupe:",secret"`
	Outbox orm.Outbox
}

type hiddenData struct{ Key string }

type collector struct {
	troupe.Actor
	doc    orm.Doc[collectorData]
	hidden orm.Doc[hiddenData] `troupe:",secret"`
}

func (c *collector) OnActivate(ctx context.Context) error {
	return errors.Join(c.doc.Load(ctx, c), c.hidden.Load(ctx, c))
}

func (c *collector) Collect(_ context.Context, n int) error {
	c.doc.Data.Cards, c.doc.Data.Pin, c.hidden.Data.Key = map[int]string{}, "marked text", "marked text"
	for i := range n {
		c.doc.Data.Cards[i] = fmt.Sprint("a card with a long description, number ", i)
	}
	return nil
}

func (c *collector) Leave(ctx context.Context, forever bool) error {
	if c.Passivate(); forever {
		return errors.Join(c.doc.Delete(ctx), c.hidden.Delete(ctx))
	}
	return nil
}

func TestStateOfAnyActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const reader, viewer = "token-of-the-support", "token-of-the-viewer"
		c := troupetest.Start(t, troupetest.Config{Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[collector]("player")},
				Documents: []*orm.Type{orm.Document[collectorData]("player"), orm.Document[hiddenData]("hidden")},
				Admin:     admin.Config{Allow: admin.Token(admin.Holder{User: "support", Token: reader, Most: admin.Read}, admin.Holder{User: "viewer", Token: viewer, Most: admin.Look})},
				Parts:     []server.Part{console.Part(console.Config{})},
			}
		}})
		look := func(token, name, query string) (a console.Actor, cards map[string]string) {
			r, w := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/actor/"+url.PathEscape("player/"+name)+query, nil), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+token)
			c.Server(0).Admin().ServeHTTP(w, r)
			require.Equal(t, http.StatusOK, w.Code, w.Body.String())
			require.NotContains(t, w.Body.String(), "marked text")
			require.NoError(t, json.Unmarshal(w.Body.Bytes(), &a))
			var data struct{ Cards map[string]string }
			for _, d := range a.Documents {
				require.NoError(t, json.Unmarshal(d.Data, &data))
			}
			return a, data.Cards
		}
		call := func(name, method string, arg any) {
			require.NoError(t, c.Node(1).Call(t.Context(), troupe.Name("player", name), method, nil, arg))
			time.Sleep(3 * time.Second)
		}
		call("ann", "Collect", 1000)
		for _, stored := range []string{"", "found"} {
			a, cards := look(reader, "ann", "")
			require.Equal(t, stored, a.Stored, a.StoredError)
			require.Equal(t, stored == "", a.Active)
			require.Contains(t, cards, "…")
			_, cards = look(reader, "ann", "?whole=1")
			require.Len(t, cards, 1000)
			require.Contains(t, cards["999"], "number 999")

			a, _ = look(viewer, "ann", "?whole=1")
			require.True(t, a.Personal)
			require.Empty(t, a.Documents)
			require.Empty(t, a.Stored, "whether a player exists is personal too")
			if a.Active {
				call("ann", "Leave", false)
			}
		}
		for i := range 3 {
			require.Zero(t, c.Node(i).Active("player"))
		}
		call("bob", "Collect", 1)
		call("bob", "Leave", true)
		for _, name := range []string{"an", "anna", "Ann", "bob", "7"} {
			a, _ := look(reader, name, "")
			require.Equal(t, "missing", a.Stored, name)
			require.Empty(t, a.Documents)
		}
	})
}

type (
	pouchData struct{ Gold int }
	diaryData struct{ Pages int }
)

// traveler has a document in a component, and one that it loads only to write it.
type traveler struct {
	troupe.Actor
	gear struct {
		pouch orm.Doc[pouchData]
		owner *traveler
	}
	alias *orm.Doc[pouchData]
	diary *orm.Doc[diaryData]
}

func (v *traveler) OnActivate(ctx context.Context) error {
	v.gear.owner, v.alias = v, &v.gear.pouch
	return v.gear.pouch.Load(ctx, v)
}

func (v *traveler) Write(ctx context.Context) error {
	v.diary = new(orm.Doc[diaryData])
	if err := v.diary.Load(ctx, v); err != nil {
		return err
	}
	v.diary.Data.Pages = 3
	return v.diary.Release(ctx)
}

func TestStateOfSeveralDocuments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const token = "token-of-the-support"
		c := troupetest.Start(t, troupetest.Config{Nodes: 1, Server: func(int) server.Config {
			return server.Config{
				Kinds:     []troupe.Kind{troupe.Virtual[traveler]("player")},
				Documents: []*orm.Type{orm.Document[pouchData]("pouch"), orm.Document[diaryData]("diary")},
				Admin:     admin.Config{Allow: admin.Token(admin.Holder{User: "support", Token: token, Most: admin.Read})},
				Parts:     []server.Part{console.Part(console.Config{})},
			}
		}})
		look := func() (state string) {
			r, w := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/actor/player%2F1", nil), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+token)
			c.Server(0).Admin().ServeHTTP(w, r)
			var a console.Actor
			require.NoError(t, json.Unmarshal(w.Body.Bytes(), &a))
			for _, d := range a.Documents {
				state += d.Field + string(d.Data)
			}
			return state + a.Stored
		}
		ref, inspector := troupe.ID("player", 1), c.Node(0).Inspect()
		require.NoError(t, c.Node(0).Call(t.Context(), ref, "Write", nil))
		require.Equal(t, `gear.pouch{"Gold":0}diary{"Pages":3}`, look())
		require.ErrorContains(t, inspector.Edit(t.Context(), ref, "Pages", []byte("3"), "4"), "has not loaded its document diary")
		require.NoError(t, inspector.Edit(t.Context(), ref, "gear.pouch.Gold", []byte("0"), "7"))
		time.Sleep(time.Second)
		require.Equal(t, `gear.pouch{"Gold":7}diary{"Pages":3}found`, look())
	})
}

// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type (
	card struct {
		Title string
		Note  string `json:"-"`
	}
	album struct {
		Count int             `orm:"history"`
		Cards map[string]card `orm:"history"`
		Risk  string          `orm:"history,was=Score" json:"-"`
	}
	vault struct {
		Code string `orm:"history"`
	}
)

// collector has one document in a component, and a secret one. Each Erase deletes only one of them.
type collector struct {
	troupe.Actor
	shelf struct{ album orm.Doc[album] }
	vault orm.Doc[vault] `troupe:",secret"`
}

func (c *collector) OnActivate(ctx context.Context) error {
	return errors.Join(c.shelf.album.Load(ctx, c), c.vault.Load(ctx, c))
}

func (c *collector) Collect(ctx context.Context) error {
	d := &c.shelf.album.Data
	d.Count++
	d.Cards, d.Risk, c.vault.Data.Code = map[string]card{`a "].b`: {"dragon", "hidden"}}, "hidden", "hidden"
	return c.vault.Save(ctx)
}

func (c *collector) Erase(ctx context.Context) error {
	if c.shelf.album.Exists() {
		return c.shelf.album.Delete(ctx)
	}
	return c.vault.Delete(ctx)
}

func TestExportAndErasureCoverAllDocuments(t *testing.T) {
	game := func(s *server.Config) {
		s.Kinds = []troupe.Kind{troupe.Virtual[collector]("player")}
		s.Documents = []*orm.Type{orm.Document[album]("album"), orm.Document[vault]("vault")}
	}
	runGame(t, 1, account.Config{}, game, func(t *testing.T, w *world) {
		ann := w.register("ann")
		player := troupe.ID("player", ann.Account.ID)
		for range history.MaxLimit + 1 {
			require.NoError(t, w.Node(0).Call(t.Context(), player, "Collect", nil))
		}
		body := w.must("export", fields{"token": ann.Token}).Body
		var export struct {
			Players map[string]map[string]album
			History map[string][]json.RawMessage
		}
		require.NoError(t, json.Unmarshal([]byte(body), &export))
		require.Equal(t, history.MaxLimit+1, export.Players[player.String()]["shelf.album"].Count)
		entries := export.History[player.String()]
		require.Len(t, entries, history.MaxLimit+1)
		require.Contains(t, string(entries[0]), `{"path":"Count","before":1000,"after":1001}`)
		require.Contains(t, string(entries[history.MaxLimit]), "dragon")
		require.NotContains(t, body, "hidden")

		require.NoError(t, w.accounts().Delete(t.Context(), ann.Account.ID, 0))
		time.Sleep(2 * time.Minute)
		require.Contains(t, w.logged(), "has not deleted the document in its field vault")
		require.Empty(t, w.store.Documents("vault"))
	})
}

// farmer changes its document without a message.
type farmer struct {
	troupe.Actor
	album orm.Doc[album]
}

func (f *farmer) OnActivate(ctx context.Context) error {
	_, err := f.Every(time.Second, func(context.Context) { f.album.Data.Count++ })
	return errors.Join(err, f.album.Load(ctx, f))
}

func (f *farmer) OnDeactivate(ctx context.Context) error { return f.Harvest(ctx) }

func (f *farmer) Harvest(ctx context.Context) error {
	f.album.Data.Count++
	return f.album.Save(ctx)
}

func (f *farmer) Erase(ctx context.Context) error {
	return errors.Join(f.album.Delete(ctx), f.Do(func(context.Context) { f.album.Data.Count++ }))
}

func farm(s *server.Config) {
	s.Kinds = []troupe.Kind{troupe.Virtual[farmer]("player")}
	s.Documents = []*orm.Type{orm.Document[album]("album")}
}

func TestTimersAndHooksLeaveAnErasedPlayerDeleted(t *testing.T) {
	runGame(t, 3, account.Config{}, farm, func(t *testing.T, w *world) {
		for i, name := range []string{"ann", "bob", "cat", "dan"} {
			id := w.register(name).Account.ID
			if i > 0 { // the erasure activates the first player
				require.NoError(t, w.Node(0).Call(t.Context(), troupe.ID("player", id), "Harvest", nil))
			}
			require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		}
		time.Sleep(30 * time.Second)
		require.Empty(t, w.store.Documents("album"))
		require.NotContains(t, w.logged(), "will retry")
		for e, err := range history.All(t.Context(), server.Of(w.Node(0)).DB(), time.Time{}, time.Time{}) {
			t.Fatal("history entry:", e, err)
		}
	})
}

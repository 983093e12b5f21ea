// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

var searchTable = &orm.Table{Name: "troupe_account_search", Columns: []orm.Column{{Name: "ix_account", Path: "account", Kind: orm.ColumnInt}}}

func (w *world) search(text string) (names []string) {
	w.t.Helper()
	require.NoError(w.t, w.accounts().FindPlayers(w.t.Context(), text, func(_ troupe.Ref, name string) { names = append(names, name) }))
	return names
}

// searchKeys returns the keys of the terms.
func (w *world) searchKeys() []string { return w.indexKeys(orm.Gt) }

// stateKeys returns the keys of the rows that say whether the index is complete.
func (w *world) stateKeys() []string { return w.indexKeys(orm.Eq) }

func (w *world) indexKeys(op orm.Op) (keys []string) {
	where := []orm.Condition{{Column: "ix_account", Op: op, Value: int64(1)}}
	rows, err := w.store.Find(w.t.Context(), searchTable, orm.Query{Where: where, Limit: 10_000})
	require.NoError(w.t, err)
	for _, row := range rows {
		keys = append(keys, row.Key)
	}
	return keys
}

func TestSearchByPart(t *testing.T) {
	unconfirmed := account.Config{SendConfirm: func(context.Context, account.Account, string) error { return nil }}
	run(t, 1, unconfirmed, func(t *testing.T, w *world) {
		for _, name := range []string{"Hermann", "Annabel", "Ann", "Dark Zoë", "星辰大海", "100%_sure", "Łukasz", "Søren", "Đức", "Yıldız", "O’Neil"} {
			w.must("register", fields{"name": name, "password": password})
		}
		crow := w.must("register", fields{"name": "Crow", "email": "black.bird@mail.test", "password": password})
		w.must("link", fields{"token": crow.Token, "password": password, "provider": "steam", "ticket": "user:7656"})
		ref := fmt.Sprint("player/", crow.Account.ID)
		for text, want := range map[string][]string{
			"ann": {"Ann", "Annabel", "Hermann"}, " ＮＡＢ ": {"Annabel"}, "darkzoe": {"Dark Zoë"}, "ZOE\u0308": {"Dark Zoë"}, "海": {"星辰大海"},
			"%": {"100%_sure"}, "bird@": {"Crow"}, "black.b": {"Crow"}, "7656": {"Crow"}, ref: {"Crow"}, fmt.Sprint(crow.Account.ID): {"Crow"},
			"luka": {"Łukasz"}, "soren": {"Søren"}, "duc": {"Đức"}, "YILDIZ": {"Yıldız"}, "o'n": {"O’Neil"},
			"mail.test": nil, "annx": nil, " ": nil, "\x00": nil,
		} {
			require.Equal(t, want, w.search(text), "%q", text)
		}
		require.NotContains(t, w.admin("POST", "find", fields{"text": "cro"}).Body, "Crow", "released scripts expect exact matches")
		impostor := w.must("register", fields{"name": ref, "password": password})
		require.NotContains(t, w.admin("POST", "find", fields{"text": ref}).Body, fmt.Sprint(impostor.Account.ID))
	})
}

func TestSearchIndexFollowsRecords(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		id := w.register("magpie").Account.ID
		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "repair", "id": id, "name": "jackdaw", "email": ""}).Status)
		require.Equal(t, []string{"jackdaw"}, w.search("ckd"))
		require.NotContains(t, fmt.Sprint(w.searchKeys()), "pie")
		require.JSONEq(t, fmt.Sprintf(`{"accounts":[{"id":%d,"name":"jackdaw","requested":false}],"gone":0}`, id),
			w.admin("POST", "erase-again", fields{"list": fmt.Sprint(id), "preview": true}).Body)
		time.Sleep(time.Minute)
		require.NotEmpty(t, w.search("ckd"), "a preview erases nothing")
		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "erase", "id": id}).Status)
		time.Sleep(time.Minute)
		require.Empty(t, w.searchKeys())
	})
}

// An older version creates and erases accounts without the index.
func TestScanRepairsSearchIndex(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	run(t, 4, account.Config{}, func(t *testing.T, w *world) {
		var id int64
		for i := range 210 { // more than one page
			id = w.register(fmt.Sprint("rook", i)).Account.ID
		}
		time.Sleep(5 * time.Second)
		want := w.searchKeys()
		damage := orm.Group{{Table: searchTable, Key: fmt.Sprint("0erased ", id), Data: []byte("{}"), Index: []any{id}, Mode: orm.Insert}}
		for _, key := range append(w.stateKeys(), want...) {
			damage = append(damage, orm.Write{Table: searchTable, Key: key, Mode: orm.Remove})
		}
		_, err := w.store.Save(t.Context(), []orm.Group{damage})
		require.NoError(t, err)
		require.Empty(t, w.search("eras"))

		w.Stop(3)
		w.Restart(3)
		w.store.down.Store(true)
		time.Sleep(5 * time.Second)
		require.Contains(t, fmt.Sprint(w.Server(3).Admin().Findings()), "account-search")
		w.store.down.Store(false)
		time.Sleep(time.Minute)
		require.Equal(t, want, w.searchKeys())
		require.Len(t, w.search("ook"), 20)
		require.NotContains(t, fmt.Sprint(w.Server(3).Admin().Findings()), "account-search")
	})
}

func TestStartDoesNotScanAgain(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const guests = 30
	deploy := func(w *world) {
		for node := range w.Size() {
			w.Stop(node)
			w.Restart(node)
		}
	}
	crash := func(w *world) {
		w.Crash(0)
		w.Restart(0)
	}
	for name, c := range map[string]struct {
		nodes int
		event func(w *world)
		scans bool
	}{
		"deploy":         {1, deploy, false},
		"rolling deploy": {3, deploy, false},
		"crash":          {1, crash, false},
		"long pause": {1, func(w *world) {
			w.Stop(0)
			time.Sleep(3 * time.Minute)
			w.Restart(0)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, troupetest.Config{Nodes: c.nodes, Disk: true}, account.Config{}, func(*server.Config) {}, func(t *testing.T, w *world) {
				for range guests {
					w.must("guest", fields{})
				}
				time.Sleep(5 * time.Second)
				w.store.accountsFound.Store(0)
				c.event(w)
				time.Sleep(70 * time.Second)
				require.Equal(t, c.scans, w.store.accountsFound.Load() >= guests, "%d accounts were read", w.store.accountsFound.Load())
				if !c.scans {
					require.Len(t, w.stateKeys(), 1)
				}
			})
		})
	}
}

func TestInterruptedChangeIsIndexedWithoutScan(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	const guests = 30
	for name, c := range map[string]struct {
		nodes   int
		crashes bool
	}{"failed write": {1, false}, "crash": {1, true}, "crash in a cluster": {3, true}} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, troupetest.Config{Nodes: c.nodes, Disk: true}, account.Config{}, func(*server.Config) {}, func(t *testing.T, w *world) {
				for range guests {
					w.must("guest", fields{})
				}
				id := w.register("magpie").Account.ID
				require.Empty(t, w.indexKeys(orm.Lt), "a finished change leaves no row")
				time.Sleep(5 * time.Second)
				w.store.accountsFound.Store(0)

				w.store.indexDown.Store(true)
				require.Equal(t, 200, w.admin("POST", "act", fields{"do": "repair", "id": id, "name": "jackdaw", "email": ""}).Status)
				w.store.indexDown.Store(false)
				require.Empty(t, w.search("ckd"))
				for node := 0; c.crashes && node < c.nodes; node++ {
					w.Crash(node)
					w.Restart(node)
				}
				time.Sleep(130 * time.Second)

				require.Equal(t, []string{"jackdaw"}, w.search("ckd"))
				require.NotContains(t, fmt.Sprint(w.searchKeys()), "pie")
				require.NotContains(t, fmt.Sprint(w.indexKeys(orm.Lt)), "3change")
				require.Less(t, w.store.accountsFound.Load(), int64(guests))
			})
		})
	}
}

func TestRepairCanBeRepeated(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		owner, thief := fields{"provider": "steam", "ticket": "user:owner"}, w.register("magpie")
		id := thief.Account.ID
		w.must("link", fields{"token": thief.Token, "password": password, "provider": "steam", "ticket": "user:owner"})
		link := w.must("unlink", fields{"token": thief.Token, "password": password, "provider": "steam"}).Account.Unlinked[0].ID
		w.must("link", fields{"token": thief.Token, "password": password, "provider": "steam", "ticket": "user:thief"})
		empty := w.must("signin", owner).Account.ID

		repair := fields{"do": "repair", "id": id, "password": true, "unlink": []string{"steam"}, "relink": []string{link}}
		require.Regexp(t, fmt.Sprint(empty, ".*done so far: steam removed, password removed"), w.admin("POST", "act", repair).Error)
		require.NotEqual(t, 200, w.login(fields{"token": thief.Token}).Status)
		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "repair", "id": empty, "unlink": []string{"steam"}}).Status)
		token := w.admin("POST", "act", repair).Token
		w.must("reset", fields{"ticket": token, "newPassword": "another horse"})
		require.Equal(t, id, w.must("signin", owner).Account.ID)
		require.NotContains(t, w.logged(), token)

		w.play(w.device(w.must("signin", owner).Token))
		var found struct {
			Accounts []struct{ Players []struct{ Online bool } }
		}
		require.NoError(t, json.Unmarshal([]byte(w.admin("POST", "find", fields{"text": "magpie"}).Body), &found))
		require.True(t, found.Accounts[0].Players[0].Online)
	})
}

func TestRepairSignsGuestOut(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		stolen := w.must("guest", fields{})
		token := w.admin("POST", "act", fields{"do": "repair", "id": stolen.Account.ID, "password": true}).Token
		require.NotEqual(t, 200, w.login(fields{"token": stolen.Token}).Status)
		owner := w.must("reset", fields{"ticket": token, "newPassword": password})
		require.Equal(t, stolen.Account.ID, owner.Account.ID)
		require.Equal(t, 200, w.login(fields{"token": owner.Token}).Status)
	})
}

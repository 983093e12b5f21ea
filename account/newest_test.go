// SPDX-License-Identifier: MIT

package account_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/account/internal/testgame"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/server"
)

// listed is the length of the list of the newest accounts.
const listed = 20

// releasedTable is the table of the accounts up to release 3ea76194.
var releasedTable = &orm.Table{
	Name: "troupe_account",
	Columns: []orm.Column{
		{Name: "ix_due", Path: "Due", Kind: orm.ColumnInt},
		{Name: "ix_failed", Path: "Failed", Kind: orm.ColumnInt},
		{Name: "ix_erased", Path: "Erased", Kind: orm.ColumnInt},
	},
}

func newestOf(t *testing.T, s *server.Server) (ids []int64) {
	t.Helper()
	response := send(s.Admin(), "GET", "/accounts/newest", "", nil)
	require.Equal(t, 200, response.Status, response.Body)
	var list struct{ Accounts []account.Account }
	require.NoError(t, json.Unmarshal([]byte(response.Body), &list))
	for _, a := range list.Accounts {
		ids = append(ids, a.ID)
	}
	return ids
}

func TestNewestAccounts(t *testing.T) {
	run(t, 4, account.Config{}, func(t *testing.T, w *world) {
		require.Empty(t, newestOf(t, w.Server(0)))
		var ids []int64
		for i := range 3 * listed {
			ids = append(ids, w.from(i, "guest", fields{}).Account.ID)
			time.Sleep(time.Millisecond)
		}
		ids = append(ids, w.register("magpie").Account.ID)
		slices.Reverse(ids)
		time.Sleep(15 * time.Second) // the nodes save their lists, and the first scan of the search index ends

		for node := range w.Size() {
			w.store.accountsFound.Store(0)
			require.Equal(t, ids[:listed], newestOf(t, w.Server(node)))
			require.EqualValues(t, listed, w.store.accountsFound.Load(), "records that were read")
		}
		require.Less(t, len(w.indexKeys(orm.Lt)), len(ids), "the list is trimmed")

		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "erase", "id": ids[0]}).Status)
		time.Sleep(time.Minute)
		require.Equal(t, ids[1:listed+1], newestOf(t, w.Server(0)))

		w.store.down.Store(true)
		require.Contains(t, w.admin("GET", "newest", nil).Error, "the database is down")
		w.store.down.Store(false)
	})
}

func TestNewestAccountsShareTheirWrites(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		time.Sleep(5 * time.Second)
		for i := range 3 * listed {
			w.from(i, "guest", fields{})
		}
		require.Empty(t, w.indexKeys(orm.Lt), "a sign-up does not wait for the list")
		time.Sleep(5 * time.Second)
		require.Len(t, w.indexKeys(orm.Lt), 2*listed)
	})
}

func TestNewestAccountsAfterAnOutage(t *testing.T) {
	run(t, 2, account.Config{}, func(t *testing.T, w *world) {
		w.store.indexDown.Store(true)
		id := w.from(0, "guest", fields{}).Account.ID
		time.Sleep(time.Minute)
		w.store.indexDown.Store(false)
		time.Sleep(time.Minute)
		for node := range w.Size() {
			require.Equal(t, []int64{id}, newestOf(t, w.Server(node)))
		}
	})
}

func TestNewestAccountsAfterAWrongClock(t *testing.T) {
	run(t, 2, account.Config{}, func(t *testing.T, w *world) {
		var rows orm.Group // as a node writes them while its clock is ahead
		for range 2 * listed {
			key := fmt.Sprintf("4new %019d %d", time.Now().Add(twoYears).UnixNano(), w.from(0, "guest", fields{}).Account.ID)
			rows = append(rows, orm.Write{Table: searchTable, Key: key, Data: []byte("{}"), Index: []any{int64(-1)}, Mode: orm.Insert})
		}
		_, err := w.store.Save(t.Context(), []orm.Group{rows})
		require.NoError(t, err)
		time.Sleep(time.Minute)

		id := w.from(1, "guest", fields{}).Account.ID
		time.Sleep(time.Minute)
		for node := range w.Size() {
			require.Equal(t, id, newestOf(t, w.Server(node))[0])
		}
	})
}

// storeReleased stores a record with only the columns that release 3ea76194 knows.
func storeReleased(t *testing.T, store orm.Store, id int64, mode orm.WriteMode, data string) {
	t.Helper()
	write := orm.Write{
		Table: releasedTable, Key: fmt.Sprint("troupe_account/", id), Token: orm.Token{Seq: 1}, Schema: 1, Mode: mode,
		Data: []byte(data), Index: releasedTable.ZeroIndex(),
	}
	if mode == orm.Update {
		row, err := store.LoadFence(t.Context(), releasedTable, write.Key, orm.Token{})
		require.NoError(t, err)
		write.Token = row.Token
		write.Token.Seq++
	}
	outcomes, err := store.Save(t.Context(), []orm.Group{{write}})
	require.NoError(t, err)
	require.Equal(t, []orm.Outcome{orm.Saved}, outcomes)
}

// A new index on the records would have to be built before the start, and a damaged record would prevent that.
func TestNewestAccountsAfterAnUpgrade(t *testing.T) {
	file, dir := filepath.Join(t.TempDir(), "game.db"), t.TempDir()
	open := func() orm.Store {
		store, err := bolt.Open(file, bolt.Options{})
		require.NoError(t, err)
		return store
	}
	serve := func(store orm.Store, use func(s *server.Server)) {
		cfg := testgame.Server(account.Config{})
		cfg.HTTP, cfg.DataDir, cfg.Store, cfg.Admin.Dev = "127.0.0.1:0", dir, store, true
		s, err := server.New(t.Context(), cfg)
		require.NoError(t, err)
		defer func() { require.NoError(t, s.Stop(t.Context())) }()
		require.NoError(t, s.Start(t.Context()))
		use(s)
	}
	store := open()
	require.NoError(t, store.Migrate(t.Context(), []*orm.Table{releasedTable}))
	storeReleased(t, store, 1<<52, orm.Insert, `{"Version":"damaged"}`)
	var ids []int64
	serve(store, func(s *server.Server) {
		accounts, _ := server.Shared[*account.Accounts](s)
		for range 3 {
			login, err := accounts.Guest(t.Context(), account.Credentials{})
			require.NoError(t, err)
			ids = slices.Insert(ids, 0, login.Identity.Player.ID)
		}
		require.Equal(t, ids, newestOf(t, s), "before the list is saved")
	})

	store = open()
	serve(store, func(s *server.Server) {
		require.Equal(t, ids, newestOf(t, s), "the stop has saved the list")
		storeReleased(t, store, ids[1], orm.Update, `{"Version":"damaged"}`)
		require.Equal(t, []int64{ids[0], ids[2]}, newestOf(t, s))
	})
}

func TestNewestAccountsNeedRead(t *testing.T) {
	const token = "the token of an operator"
	for right, want := range map[admin.Right]int{admin.Look: http.StatusForbidden, admin.Read: http.StatusOK} {
		allow := func(s *server.Config) {
			s.Admin.Allow = admin.Token(admin.Holder{User: "operator", Token: token, Most: right})
		}
		runGame(t, 1, account.Config{}, allow, func(t *testing.T, w *world) {
			request, response := httptest.NewRequest("GET", "http://localhost/accounts/newest", nil), httptest.NewRecorder()
			request.Header.Set("Authorization", "Bearer "+token)
			w.Server(0).Admin().ServeHTTP(response, request)
			require.Equal(t, want, response.Code, response.Body.String())
		})
	}
}

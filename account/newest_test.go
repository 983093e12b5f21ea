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
		time.Sleep(5 * time.Second) // the first scan of the search index reads all accounts

		for node := range w.Size() {
			w.store.accountsFound.Store(0)
			require.Equal(t, ids[:listed], newestOf(t, w.Server(node)))
			require.EqualValues(t, listed, w.store.accountsFound.Load(), "records that were read")
		}

		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "erase", "id": ids[0]}).Status)
		time.Sleep(time.Minute)
		require.Equal(t, ids[1:listed+1], newestOf(t, w.Server(0)))

		w.store.down.Store(true)
		require.Contains(t, w.admin("GET", "newest", nil).Error, "the database is down")
		w.store.down.Store(false)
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

func TestNewestAccountsOfAnOlderRelease(t *testing.T) {
	store, err := bolt.Open(filepath.Join(t.TempDir(), "game.db"), bolt.Options{})
	require.NoError(t, err)
	require.NoError(t, store.Migrate(t.Context(), []*orm.Table{releasedTable}))
	const first int64 = 1 << 52
	ids := []int64{first + 4, first + 8, first + 2, first + 6} // newest first
	for age, id := range ids {
		storeReleased(t, store, id, orm.Insert, fmt.Sprintf(`{"Version":1,"ID":%d,"Created":"%d-01-01T00:00:00Z"}`, id, 2025-age))
	}
	cfg := testgame.Server(account.Config{})
	cfg.Offline, cfg.DataDir, cfg.Store, cfg.Admin.Dev = true, t.TempDir(), store, true
	s, err := server.New(t.Context(), cfg)
	require.NoError(t, err)
	defer func() { require.NoError(t, s.Stop(t.Context())) }()
	require.Equal(t, ids, newestOf(t, s))

	storeReleased(t, store, ids[0], orm.Update, fmt.Sprintf(`{"Version":2,"ID":%d,"Erased":1}`, ids[0]))
	storeReleased(t, store, ids[1], orm.Update, `{"Version":"damaged"}`)
	require.Equal(t, ids[2:], newestOf(t, s))
}

func TestNewestAccountsNeedRead(t *testing.T) {
	const token = "the token of an operator"
	for right, want := range map[admin.Right]int{admin.Look: http.StatusForbidden, admin.Read: http.StatusOK} {
		allow := func(s *server.Config) { s.Admin.Allow = admin.Token(admin.Holder{User: "operator", Token: token, Most: right}) }
		runGame(t, 1, account.Config{}, allow, func(t *testing.T, w *world) {
			request, response := httptest.NewRequest("GET", "http://localhost/accounts/newest", nil), httptest.NewRecorder()
			request.Header.Set("Authorization", "Bearer "+token)
			w.Server(0).Admin().ServeHTTP(response, request)
			require.Equal(t, want, response.Code, response.Body.String())
		})
	}
}

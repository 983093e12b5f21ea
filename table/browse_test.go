// SPDX-License-Identifier: MIT

package table_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/rollout"
)

func TestActiveRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t)
		get := func(user, query string, status int) (page struct {
			Rows  [][]string
			Total int
		},
		) {
			r, w := httptest.NewRequest(http.MethodGet, "/tables/rows.json?"+query, nil), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+user+"-0123456789")
			admin.Of(c.Node(1)).ServeHTTP(w, r)
			require.Equal(t, status, w.Code, w.Body.String())
			require.NoError(t, json.Unmarshal(w.Body.Bytes(), &page))
			return page
		}
		file := []byte(items)
		for id := 100; id < 160; id++ {
			file = fmt.Appendf(file, "%d,Gem,2\n", id)
		}
		require.NoError(t, apply(t, c.set(0), map[string][]byte{"Items.csv": file}, rollout.AtOnce()))

		download := func(user, name string) *httptest.ResponseRecorder {
			r, w := httptest.NewRequest(http.MethodGet, "/tables/download?name="+name, nil), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+user+"-0123456789")
			admin.Of(c.Node(1)).ServeHTTP(w, r)
			return w
		}
		require.Equal(t, file, download("designer", "Items.csv").Body.Bytes())
		require.Equal(t, http.StatusForbidden, download("viewer", "Items.csv").Code)
		require.Equal(t, http.StatusBadRequest, download("designer", "Nothing.csv").Code)

		get("viewer", "table=Items", http.StatusForbidden)
		for _, query := range []string{"", "table=Nothing", "table=Items&offset=-1", "table=Items&offset=x"} {
			get("designer", query, http.StatusBadRequest)
		}
		require.Len(t, get("designer", "table=Items", http.StatusOK).Rows, 50)
		second := get("designer", "table=Items&search=gem&offset=59", http.StatusOK)
		require.Equal(t, 60, second.Total)
		require.Equal(t, [][]string{{"159", "Gem", "2", "common"}}, second.Rows)
		require.Equal(t, [][]string{{"7", "Sword", "120", "rare"}}, get("designer", "table=Items&search=RARE+120", http.StatusOK).Rows)
		require.Equal(t, "{Item: 9, Chance: 0.5}\n{Item: 3, Chance: 0.25}", get("designer", "table=Monsters&search=0.25", http.StatusOK).Rows[0][5])
	})
}

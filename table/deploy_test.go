// SPDX-License-Identifier: MIT

package table_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/orm/ormtest"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// deployment is a standalone server with tables and charts.
type deployment struct {
	*server.Server
	t        *testing.T
	set      *table.Set[Tables]
	charts   *flow.Charts
	chartLog *bytes.Buffer
}

// gift returns a chart that gives an item.
func gift(item string) string {
	return `{"self":"Player","root":{"id":"aaaa","steps":[{"id":"bbbb","do":"give","with":{"item":` + item + `}}]}}`
}

func deploy(t *testing.T, store *ormtest.Memory, tables, charts fs.FS, dir string) deployment {
	set, err := table.Open[Tables](tables)
	require.NoError(t, err)
	palette := flow.Palette{Funcs: []flow.Func{{
		Self: "Player", Name: "give", Params: []flow.Param{{Name: "item", Type: flow.Int, List: flow.ListOf[ItemID](nil).Type}},
		Do: func(any, *flow.Turn) flow.Status { return flow.Done },
	}}}
	log := new(bytes.Buffer)
	s, err := server.New(t.Context(), server.Config{
		Offline: true, DataDir: t.TempDir(), Store: keepOpen{store}, Node: quiet(),
		Admin: admin.Config{Allow: admin.Token(admin.Holder{User: "operator", Token: "operator-0123456789", Most: admin.Operate})},
		Parts: []server.Part{set.Part(), flow.Part(flow.Config{Palettes: []flow.Palette{palette}, Files: charts, Dir: dir, Lists: set.Lists(), Logger: slog.New(slog.NewTextHandler(log, nil))})},
	})
	require.NoError(t, err)
	require.NoError(t, s.Start(t.Context()))
	d := deployment{Server: s, t: t, set: set, chartLog: log}
	d.charts, _ = server.Shared[*flow.Charts](s)
	return d
}

func (d deployment) stop() { require.NoError(d.t, d.Stop(d.t.Context())) }

func (d deployment) serve(r *http.Request) *httptest.ResponseRecorder {
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer operator-0123456789")
	w := httptest.NewRecorder()
	d.Admin().ServeHTTP(w, r)
	return w
}

// unused returns what the page says about built-in tables that are not in use.
func (d deployment) unused() string {
	w := d.serve(httptest.NewRequest(http.MethodGet, "/tables/status.json", nil))
	require.Equal(d.t, http.StatusOK, w.Code)
	var status struct{ Unused json.RawMessage }
	require.NoError(d.t, json.Unmarshal(w.Body.Bytes(), &status))
	return string(status.Unused)
}

// findings returns what the console shows once the part has had the time to look.
func (d deployment) findings() []admin.Finding {
	time.Sleep(6 * time.Second)
	return d.Admin().Findings()
}

func (d deployment) logged(text string) bool {
	return slices.ContainsFunc(d.Node().Inspect().Faults(), func(f troupe.Fault) bool { return strings.Contains(f.Text, text) })
}

func TestNewerBuiltInTablesAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const warning = "built-in tables of this build are not in use"
		store, newer := ormtest.NewMemory(), game("Items.csv", items+"8,Axe,1\n")
		d := deploy(t, store, game(), fsOf(), "")
		require.NoError(t, apply(t, d.set, itemsWith("120", "130"), rollout.AtOnce()))
		d.stop()

		d = deploy(t, store, game(), fsOf(), "")
		require.Empty(t, d.unused(), "the applied version is newer")
		require.False(t, d.logged(warning))
		require.Empty(t, d.findings())
		d.stop()

		d = deploy(t, store, game("Items.csv", strings.Replace(items, "120", "130.0", 1)), fsOf(), "")
		require.Empty(t, d.unused(), "the build has the applied rows")
		require.Empty(t, d.findings())
		d.stop()

		d = deploy(t, store, newer, fsOf("gift.json", gift("8")), "") // the chart needs the new row
		defer d.stop()
		require.True(t, d.logged(warning))
		require.NoError(t, apply(t, d.set, map[string][]byte{"Shop.csv": []byte("Item\n7\n3")}, rollout.AtOnce()))
		require.JSONEq(t, `{"tables": ["Items", "Shop"], "certain": true}`, d.unused(), "a change of another table does not hide it")
		findings := d.findings()
		require.Len(t, findings, 1)
		require.Regexp(t, "differs in Items, Shop.* troupe tables apply -built-in$", findings[0].Why)

		status, err := d.set.Rollout().Status(t.Context())
		require.NoError(t, err)
		require.Len(t, status.Acts, 2)
		w := d.serve(httptest.NewRequest(http.MethodPost, "/tables/apply", strings.NewReader(`{"builtIn": true, "why": "test", "base": "`+status.Active+`/"}`)))
		require.Equal(t, http.StatusOK, w.Code, w.Body.String())
		require.Equal(t, 4, d.set.Active().Items.Len())
		require.Empty(t, d.Admin().Findings())
		require.NoError(t, apply(t, d.set, itemsWith("120,rare\n", "99,rare\n8,Axe,1\n"), rollout.AtOnce()))
		require.Empty(t, d.unused())
		require.Empty(t, d.findings())
	})
}

func TestChartsKeepTheirRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, dir := ormtest.NewMemory(), t.TempDir()
		d := deploy(t, store, game(), fsOf("bread.json", gift("3")), dir)
		require.NoError(t, apply(t, d.set, itemsWith("common\n", "common\n8,Axe,1\n"), rollout.AtOnce()))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "gift.json"), []byte(gift("8")), 0o600))
		require.NoError(t, d.charts.Reload())

		const cause = "item is 8, which is not one of"
		_, err := d.set.PlanUndo(t.Context())
		require.ErrorContains(t, err, cause)
		_, err = d.set.Plan(t.Context(), itemsWith("120", "130"))
		require.ErrorContains(t, err, cause)
		err = d.set.Rollout().Undo(t.Context(), "test")
		require.ErrorIs(t, err, rollout.ErrRefused)
		require.ErrorContains(t, err, cause)
		d.stop()

		d = deploy(t, ormtest.NewMemory(), game(), fsOf("bread.json", gift("3")), dir) // as if the node had crashed with the version
		defer d.stop()
		require.Equal(t, []string{"bread"}, d.charts.Names())
		require.Contains(t, d.chartLog.String(), "saved charts use choices that are gone")
	})
}

func TestStoredVersionWithADoubtStaysInUse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type texts struct {
			T table.Of[string, struct {
				Key  string `table:"key"`
				Text string
			}]
		}
		store, files := ormtest.NewMemory(), map[string][]byte{"T.csv": []byte("Key,Text\nstring,string\na,b")}
		set, stop := serve[texts](t, store, fsOf("T.csv", "Key,Text"))
		_, err := set.Plan(t.Context(), files)
		requireProblems(t, err, "T.csv, T!A2 (Key): this row has the names of types; start it with #; if the data starts later, a programmer adds the option data=3")
		require.NoError(t, set.Rollout().Apply(t.Context(), files, "as an earlier release did", rollout.AtOnce()))
		stop()
		set, stop = serve[texts](t, store, fsOf("T.csv", "Key,Text"))
		defer stop()
		require.Equal(t, 2, set.Active().T.Len())
	})
}

func TestVersionsOfEarlierReleasesStayInUse(t *testing.T) {
	type row struct {
		ID          int             `table:"key"`
		Item, Count []int           `table:"optional"`
		Tags        []string        `table:"optional"`
		Pair        [2]string       `table:"optional,sep=,"`
		Waits       []time.Duration `table:"optional"`
	}
	type tables struct {
		T table.Of[int, row] `table:"ignore=*,continued"`
	}
	for text, want := range map[string]row{
		"ID,Item1,Count1,Item2,Count2\n1,7,,8,5": {ID: 1, Item: []int{7, 8}, Count: []int{5}},
		"ID,Tags\n1,a｜b":                         {ID: 1, Tags: []string{"a", "b"}},
		"ID,Pair\n1,a，b":                         {ID: 1, Pair: [2]string{"a", "b"}},
		"ID,Item(1)\n1,sword":                    {ID: 1},
		"ID,Count1,Cont2\n1,5,6":                 {ID: 1, Count: []int{5}},
		"ID,Item,Count\n1,7,3\n,8,4\n,15,7":      {ID: 1, Item: []int{7, 8, 15}, Count: []int{3, 4, 7}},
		"ID,Item,Count\n1,7|9,3\n,8,4":           {ID: 1, Item: []int{7, 9, 8}, Count: []int{3, 4}},
		"ID,Waits\n1,\"1h\n30m\"":                {ID: 1, Waits: []time.Duration{90 * time.Minute}},
		"ID,Tags\n1,[a|b]":                       {ID: 1, Tags: []string{"[a", "b]"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			store, files := ormtest.NewMemory(), map[string][]byte{"T.csv": []byte(text)}
			set, stop := serve[tables](t, store, fsOf("T.csv", "ID"))
			_, err := set.Plan(t.Context(), files)
			require.Error(t, err, text)
			require.NoError(t, set.Rollout().Apply(t.Context(), files, "as an earlier release did", rollout.AtOnce()))
			stop()
			set, stop = serve[tables](t, store, fsOf("T.csv", "ID"))
			defer stop()
			require.Equal(t, []row{want}, rowsOf(&set.Active().T))
		})
	}
}

func TestUploadReplacesThePartsOfItsWorkbook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		type parts struct {
			A table.Of[int, valueRow[int]] `table:"from=a.xlsx"`
			B table.Of[int, valueRow[int]] `table:"from=b.xlsx"`
		}
		part := func(book, sheet, row string) string { return "#troupe:source," + book + "," + sheet + "\nID,V\n" + row }
		set, stop := serve[parts](t, ormtest.NewMemory(), fsOf("P1.a.csv", part("a.xlsx", "P1", "1,1"), "P2.a.csv", part("a.xlsx", "P2", "2,2"), "P3.b.csv", part("b.xlsx", "P3", "3,3")))
		defer stop()
		plan, err := set.Plan(t.Context(), map[string][]byte{"P3.a.csv": []byte(part("a.xlsx", "P3", "1,1"))})
		require.NoError(t, err)
		require.Equal(t, []int{1, 1, 1}, []int{plan.Report.Tables[0].Rows, plan.Report.Tables[0].Removed, plan.Report.Tables[1].Rows})
	})
}

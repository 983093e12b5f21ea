// SPDX-License-Identifier: MIT

package table_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/table"
)

func TestKeyColumnWithoutName(t *testing.T) {
	type item struct {
		ID    string `table:"key,name=---"`
		Title string
		Price int64
	}
	type tables struct{ Items table.Of[string, item] }
	for _, sheet := range []string{
		"---,Title,Price\naxe,Axe,15\nbow,Bow,60\n",
		"\ufeff---,Title,Price\r\naxe,\"Axe\",\"15\"\r\nbow,\"Bow\",\"60\"\r\n",
		",Title,Price\naxe,Axe,15\nbow,Bow,60\n",
		"#,Title,Price\naxe,Axe,15\nbow,Bow,60\n",
		",---,Title,Price\n,axe,Axe,15\n,bow,Bow,60\n",
	} {
		loaded, err := table.Load[tables](fstest.MapFS{"Items.csv": {Data: []byte(sheet)}})
		require.NoError(t, err, sheet)
		require.Equal(t, 2, loaded.Items.Len(), sheet)
		bow, _ := loaded.Items.Get("bow")
		require.Equal(t, item{"bow", "Bow", 60}, bow, sheet)
	}
	_, err := table.Load[tables](fstest.MapFS{"Items.csv": {Data: []byte("Title,Price\nAxe,15\n")}})
	require.ErrorContains(t, err, "---")
}

func TestRowOfZerosAboveStatedHeader(t *testing.T) {
	type unit struct {
		ID   int32 `table:"key"`
		Name string
		HP   int32
	}
	type tables struct {
		Units table.Of[int32, unit] `table:"header=4,data=5"`
	}
	load := func(row string) (*tables, error) {
		return table.Load[tables](fstest.MapFS{"Units.csv": {Data: []byte("uint,string,int\n" + row + "\n编号,名称,生命\nId,Name,HP\n1,Wolf,50\n")}})
	}
	loaded, err := load("0,0,0")
	require.NoError(t, err)
	require.Equal(t, 1, loaded.Units.Len())
	_, err = load("2,Bear,80")
	require.ErrorContains(t, err, "above the column names")
}

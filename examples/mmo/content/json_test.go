// SPDX-License-Identifier: MIT

package content

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"
)

const shopTable = "[\n  1,\n  2\n]\n"

// items returns the JSON table of an earlier release, with another name for its first row.
func items(t *testing.T) string {
	b, err := os.ReadFile("testdata/json/items.json")
	require.NoError(t, err)
	return strings.Replace(string(b), "Healing Potion", "Trank für Helden", 1)
}

func utf16Of(order binary.AppendByteOrder, text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func openWith(t *testing.T, name, text string) (*Tables, error) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	c, err := Open(dir)
	return c.Tables(), err
}

func TestTablesAsTheyAreSaved(t *testing.T) {
	clean := items(t)
	for what, table := range map[string]struct{ name, text string }{
		"clean":                {"items.json", clean},
		"byte-order mark":      {"items.json", "\ufeff" + clean},
		"Windows' line ends":   {"items.json", strings.ReplaceAll(clean, "\n", "\r\n")},
		"UTF-16":               {"items.json", utf16Of(binary.LittleEndian, "\ufeff"+clean)},
		"UTF-16, big endian":   {"items.json", utf16Of(binary.BigEndian, "\ufeff"+clean)},
		"whole number as 40.0": {"items.json", strings.Replace(clean, "40", "40.0", 1)},
		"name in capitals":     {"ITEMS.JSON", clean},
		"column in capitals":   {"items.json", strings.Replace(clean, `"heal"`, `"Heal"`, 1)},
	} {
		tables, err := openWith(t, table.name, table.text)
		require.NoError(t, err, what)
		require.Equal(t, "Trank für Helden", tables.Items[1].Name, what)
		require.EqualValues(t, 40, tables.Items[1].Heal, what)
	}
}

func TestTablesThatAreRefused(t *testing.T) {
	clean := items(t)
	replace := func(from, to string) string {
		require.Contains(t, clean, from)
		return strings.Replace(clean, from, to, 1)
	}
	for _, test := range []struct{ name, text, want string }{
		{"items.json", replace("ü", "\xfc"), "line 2: a letter cannot be read; save the file as UTF-8"},
		{"items.json", replace(`"id": 3`, `"id": 2`), "Items!A4"},
		{"items.json", replace(`"heal"`, `"hael"`), "hael"},
		{"items.json", replace(`"heal"`, `"price": 1, "heal"`), `line 2: two columns "price"`},
		{"items.json", replace("[", "Items\n["), "line 1: want a list"},
		{"items.json", replace("{", "{},\n{"), "line 2: the row has no id"},
		{"items.json", replace(`"heal": 40`, `"heal": 40.5`), "Items!E2 (heal)"},
		{"items.json", replace("Iron Sword", ""), "Items!B4 (name)"},
		{"items.json", strings.Repeat(" ", maxBytes+1), "at most 8388608"},
		{"items.json", strings.Repeat("[", 1000), "nested too deeply"},
		{"items.json", "[", "line 1: unexpected end of JSON input"},
		{"items.json", "[}", "the list does not end"},
		{"zones.json", `[{"id": 1, "name": "a", "town": [640.640]}]`, "Zones!C2 (town)"},
		{"zones.json", `[{"id": 1, "name": "a", "spawns": [{"x": 1, "x": 2}]}]`, `two columns "spawns[1].x"`},
		{"zones.json", `[{"id": 1, "name": "a", "east": 9}]`, "Zones has no row 9"},
		{"monsters.json", `[{"id": 1, "name": "a", "hp": 1, "drops": [{"item": 1, "chance": null}]}]`, "Drops[1].Chance is missing"},
		{"Monsters.csv", "ID,Name,HP,Drops[1].Item,Drops[1].Chance\n1,a,1,1,", "Monsters!E2 (Drops[1].Chance)"},
		{"items.json", clean + "[]", "there is more behind the list"},
		{"shop.json", strings.Replace(shopTable, "2", "1", 1), "Shop!A3"},
		{"item.json", clean, "item.json is not read"},
		{"items.json.txt", clean, "items.json.txt is not read"},
		{"Item.csv", "ID,Name", "the game has no table"},
		{"Shop.csv", "Item\n99", "Items has no row 99"},
	} {
		_, err := openWith(t, test.name, test.text)
		require.ErrorIs(t, err, ErrContent, test.want)
		require.ErrorContains(t, err, test.name)
		require.ErrorContains(t, err, test.want)
	}
	_, err := Open(filepath.Join(t.TempDir(), "missing"))
	require.ErrorIs(t, err, os.ErrNotExist)
}

// TestJSONEqualsCSV: the JSON files of an earlier release, and the result of Files, have the rows of
// the embedded CSV.
func TestJSONEqualsCSV(t *testing.T) {
	rows := func(t *Tables) []any { return []any{t.Items, t.Monsters, t.Zones, t.Shop, t.ZoneIDs} }
	built, err := Open("")
	require.NoError(t, err)
	old, err := Open("testdata/json")
	require.NoError(t, err)
	require.Equal(t, rows(built.Tables()), rows(old.Tables()))
	require.Equal(t, []Drop{{6, 0.4}, {2, 0.2}}, old.Tables().Monsters[2].Drops)
}

func TestJSONValuesAreNotMisread(t *testing.T) {
	tables, err := openWith(t, "zones.json", `[{"id": 1, "name": "=A1; \"x\", 007", "town": [1.234, 5.678], "east": 0, "west": null,
		"spawns": [{"monster": 1, "x": 1.234, "y": 1e3}]}, {"id": 2, "name": "#2", "spawns": []}]`)
	require.NoError(t, err)
	require.Equal(t, map[int64]Zone{
		1: {ID: 1, Name: `=A1; "x", 007`, Town: [2]float32{1.234, 5.678}, Spawns: []Spawn{{Monster: 1, X: 1.234, Y: 1000}}},
		2: {ID: 2, Name: "#2"},
	}, tables.Zones)
	tables, err = openWith(t, "shop.json", "[]")
	require.NoError(t, err)
	require.Empty(t, tables.Shop)
}

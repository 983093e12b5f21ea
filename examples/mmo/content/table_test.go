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

// items returns the built-in table with another name for its first row.
func items(t *testing.T) string {
	b, err := embedded.ReadFile("tables/items.json")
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
		"UTF-16, no mark":      {"items.json", utf16Of(binary.LittleEndian, clean)},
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
		{"items.json", replace(`"id": 3`, `"id": 2`), "line 4: there is another row with id 2"},
		{"items.json", replace(`"heal"`, `"heal "`), `line 2: json: unknown field "heal "`},
		{"items.json", replace(`"heal"`, `"price": 1, "heal"`), `line 2: two columns "price"`},
		{"items.json", replace("[", "Items\n["), "line 1: want a list"},
		{"items.json", replace("{", "{},\n{"), "line 2: the id is 0"},
		{"items.json", replace(`"heal": 40`, `"heal": null`), "line 2: heal is null, want a value"},
		{"items.json", replace(`"heal": 40`, `"heal": 40.5`), "line 2: heal is 40.5, want a whole number"},
		{"items.json", replace("Iron Sword", " "), "line 4: item 3 has no name"},
		{"items.json", strings.Repeat(" ", maxBytes+1), "at most 8388608"},
		{"zones.json", `[{"id": 1, "name": "a", "town": [640.640]}]`, "line 1: town is [640.640], want 2 numbers"},
		{"zones.json", `[{"id": 1, "name": "a", "town": [1, 2, 3]}]`, "want 2 numbers"},
		{"zones.json", `[{"id": 1, "name": "a", "spawns": [{"x": 1, "x": 2}]}]`, `two columns "x"`},
		{"zones.json", "[\n" + `{"id": 1, "name": "a", "east": 9}]`, "line 2: zone 1 borders on zone 9"},
		{"items.json", clean + "[]", "there is more behind the list"},
		{"shop.json", strings.Replace(shopTable, "2", "1", 1), "line 3: item 1 does not exist, or is there twice"},
		{"item.json", clean, "item.json is not read: the tables are items.json"},
		{"items.json.txt", clean, "items.json.txt is not read"},
		{"items.csv", "id;name", "items.csv is not read"},
	} {
		_, err := openWith(t, test.name, test.text)
		require.ErrorIs(t, err, ErrContent, test.want)
		require.ErrorContains(t, err, test.name)
		require.ErrorContains(t, err, test.want)
	}
	_, err := Open(filepath.Join(t.TempDir(), "missing"))
	require.ErrorIs(t, err, os.ErrNotExist)
}

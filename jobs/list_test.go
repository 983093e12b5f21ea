// SPDX-License-Identifier: MIT

package jobs

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
)

var players = listReader{kind: "player", ids: true}

func utf16File(text string) string {
	data := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		data = append(data, byte(unit), byte(unit>>8))
	}
	return string(data)
}

func TestListForms(t *testing.T) {
	want := []troupe.Ref{troupe.ID("player", 42), troupe.ID("player", 7340032001234567891)}
	for _, text := range []string{
		"42\nBIG",
		"\ufeff42\r\n\r\n42\r\n BIG\u00a0\r\n\x1a",
		"42\rBIG\r",
		utf16File("id\r\n42\r\n7340032001234567891\r\n"),
		"\"Player ID\"\n\"42\"\n\"BIG\"\n",
		"name,player_id,gold\n\"Ann, the first\",42,500\nBob,BIG,\n,,\n",
		"sep=;\nName;UID\nAnn;42\nBob;BIG",
		"gold\tid\n1,5\t42\n2\tBIG",
		"Affected by the outage\nExported on Monday,\n\nid,note\n42,x\nBIG",
		"Players\nid;gold\n42;1\nBIG;2",
		"名字,玩家ID\n张三,42\n李四,BIG",
		"id\n42\nid\nBIG",
		"42,,\nBIG,,",
		"```text\n42\nBIG\n```\n",
		"player/42, player/BIG",
		"４２\n'BIG",
		"42.0\n=\"BIG\"",
		"\"=\"\"42\"\"\"\nBIG",
	} {
		got, err := players.read([]byte(strings.ReplaceAll(text, "BIG", "7340032001234567891")))
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
}

func TestListRefusals(t *testing.T) {
	var long strings.Builder
	for id := range MaxListed + 1 {
		fmt.Fprintln(&long, id)
	}
	for text, want := range map[string]string{
		"":                          "has no actors",
		"42\n\xc0\xe5\xb0\xcb":      `line 2 is not UTF-8; save the file as "CSV UTF-8"`,
		"id\n":                      "has no actors",
		"4x2\n43":                   "line 1 of the list: \"4x2\" is not an id",
		"Spieler\n43":               "line 1",
		"41\nid\n43":                "line 2",
		"42\r\n\r\n7.34003E+18":     "line 3 of the list: \"7.34003E+18\" is in scientific notation",
		"id;x\n7,34003E+18;1":       "scientific notation",
		"42\n1,234":                 "line 2 of the list: it has 2 values",
		"id\n1,234":                 "line 2 of the list: it has 2 values, but the header has 1",
		"id\n1;234":                 "line 2",
		"42\n\"1,234\"":             "line 2",
		"42\n1.234":                 "line 2",
		"42\n1.000":                 "line 2",
		"42\n1 234":                 "line 2",
		"42\n007":                   "line 2",
		"42\n99999999999999999999":  "line 2",
		"42\n7340032001234567891.0": "line 2",
		"42\nguild/7":               "line 2",
		"42\nplayer/4.2E+17":        "line 2",
		"42\nplayer/Ann":            "line 2",
		"42\nTotal":                 "line 2",
		"42\n\"43":                  "line 2 of the list: the quote",
		"name,id\nAnn,42\nBob,":     "line 3 of the list: the column \"id\" is empty",
		"id,player\n1,42":           "line 1 of the list: both",
		"42\n7340032001234560000":   "line 2 of the list: all long ids end in zeros",
		"PK\x03\x04":                "workbook",
		long.String():               "line 20001",
		strings.Repeat("1", 9<<20):  "the limit is",
	} {
		_, err := players.read([]byte(text))
		require.ErrorContains(t, err, want, "%.40q", text)
	}
}

func TestListOfNames(t *testing.T) {
	got, err := listReader{kind: "guild", names: true}.read([]byte("reds\nguild/id\nid\n\"a, b\"\n007\n12e4\n"))
	require.NoError(t, err)
	var names []string
	for _, ref := range got {
		names = append(names, ref.Name)
	}
	require.Equal(t, []string{"reds", "id", "a, b", "007", "12e4"}, names)
}

func FuzzList(f *testing.F) {
	f.Add([]byte("name;id\r\n\"a\";42\n"), true, false)
	f.Add([]byte("player/\"x\", player/2\n=\"3\""), true, true)
	f.Fuzz(func(t *testing.T, data []byte, ids, names bool) {
		actors, err := listReader{"player", ids, names}.read(data)
		if err != nil {
			return
		}
		for _, ref := range actors {
			key, err := keyOf("player", ref)
			require.NoError(t, err)
			require.Equal(t, ref, refOf("player", key))
		}
	})
}

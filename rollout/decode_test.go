// SPDX-License-Identifier: MIT

package rollout_test

import (
	"encoding/binary"
	"log/slog"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/rollout"
)

type eventRules struct {
	Title    string
	MaxLevel int8
	Length   time.Duration
	Drops    []struct{ Weight int }
	Omitted  int
}

func decodeRules(text string) (eventRules, error) {
	rules := eventRules{Omitted: 7}
	err := rollout.DecodeJSON(map[string][]byte{"rules.json": []byte(text)}, "rules.json", &rules)
	return rules, err
}

func TestDecodeJSONReadsWhatEditorsSave(t *testing.T) {
	const clean = "{\n\t\"Title\": \"双倍经验\",\n\t\"maxLevel\": 60,\n\t\"Length\": \"48h\"\n}\n"
	inUTF16 := func(order binary.AppendByteOrder) string {
		var data []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + clean)) {
			data = order.AppendUint16(data, unit)
		}
		return string(data)
	}
	for name, text := range map[string]string{
		"clean": clean, "byte order mark": "\ufeff" + clean, "CRLF": strings.ReplaceAll(clean, "\n", "\r\n"),
		"UTF-16 LE": inUTF16(binary.LittleEndian), "UTF-16 BE": inUTF16(binary.BigEndian),
	} {
		rules, err := decodeRules(text)
		require.NoError(t, err, name)
		require.Equal(t, eventRules{Title: "双倍经验", MaxLevel: 60, Length: 48 * time.Hour, Omitted: 7}, rules, name)
	}
}

func TestDecodeJSONRefusesCodePages(t *testing.T) {
	for codePage, title := range map[string]string{
		"GBK": "\xcb\xab\xb1\xb6\xbe\xad\xd1\xe9", "CP949": "\xbb\xf5\xc7\xd8 \xbc\xb1\xb9\xb0", "Big5": "\xac\xa1\xb0\xca",
		"Shift JIS": "\x83\x43\x83\x78\x83\x93\x83\x67", "Windows-1250": "Ve\xe8er", "Windows-1251": "\xcf\xf0\xe8\xe7", "Windows-1252": "F\xeate",
	} {
		_, err := decodeRules("{\n\"Title\": \"" + title + "\"}")
		require.Error(t, err, codePage)
		require.Regexp(t, `^rules.json(:2|: line 2).* not UTF-8.* as UTF-8`, err.Error(), codePage)
	}
}

func TestApplyWithoutDatabaseLogsNoError(t *testing.T) {
	node, err := troupe.New(troupe.Config{Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	set, err := rollout.Join(node, "rules")
	require.NoError(t, err)
	require.NoError(t, node.Start(t.Context()))
	require.NoError(t, set.Apply(t.Context(), rules("a"), "", rollout.AtOnce()))
	require.NoError(t, node.Stop(t.Context()))
	require.Empty(t, node.Inspect().Faults())
}

func TestDecodeJSONNamesFileAndLine(t *testing.T) {
	for text, want := range map[string]string{
		"{\n\"MaxLevl\": 1\n}":                   `rules.json:2: unknown member "MaxLevl"; the members are Title, MaxLevel`,
		"{\r\"Title\": \"a\",\r\"Title\": \"\"}": `rules.json:3: member "Title" is given twice`,
		"{\r\n\r\n\"MaxLevel\": 300\r\n}":        "rules.json:3: MaxLevel: ",
		"{\"MaxLevel\": null}":                   "rules.json:1: MaxLevel: null is not a value",
		"{\"Drops\": [{},\n{\"Wieght\": 1}]}":    `rules.json:2: Drops: element 2: unknown member "Wieght"`,
		"{\n\"MaxLevel\": 1\n\"Title\": \"\"}":   "rules.json:3: invalid JSON",
		"{\"Length\": 30}":                       "rules.json:1: Length: ",
		"{}\n{}":                                 "rules.json:2: invalid JSON",
		"{\n\"MaxLevel\": 1":                     "rules.json:2: invalid JSON",
		"":                                       "rules.json",
		"\ufeff":                                 "rules.json",
	} {
		_, err := decodeRules(text)
		require.ErrorContains(t, err, want, "%q", text)
	}
	err := rollout.DecodeJSON(map[string][]byte{"Rules.json": nil}, "rules.json", new(eventRules))
	require.ErrorContains(t, err, `rules.json: the file is missing; the version has ["Rules.json"]`)
	require.ErrorContains(t, rollout.DecodeJSON(nil, "rules.json", eventRules{}), "needs a pointer")
}

// SPDX-License-Identifier: MIT

// Checks the examples of gate/PROTOCOL.md. Those of HTTP are checked in chaos/systemtest.

package conversations

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe/gate/conversations/internal/talk"
	"github.com/troupe-go/troupe/gate/internal/frame"
	"github.com/troupe-go/troupe/gate/room"
)

const schemaFile = "../../clients/testdata/talk.proto"

// section returns the specification's text from a heading to the next one.
func section(t *testing.T, heading string) string {
	t.Helper()
	_, text, found := strings.Cut(readText(t, "../PROTOCOL.md"), "# "+heading+"\n")
	require.True(t, found, heading)
	text, _, _ = strings.Cut(text, "\n#")
	return text
}

// tableRows returns the cells of the first table in text, without the header and without backquotes.
func tableRows(t *testing.T, text string) (rows [][]string) {
	t.Helper()
	_, table, _ := strings.Cut(text, "---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.Lines(strings.ReplaceAll(table, "`", "")) {
		rows = append(rows, strings.Split(strings.Trim(row, "| \n"), " | "))
	}
	require.NotEmpty(t, rows)
	return rows
}

func TestSpecifiedFrames(t *testing.T) {
	frames := map[string]interface{ Append([]byte) []byte }{
		"Hello":        &frame.Hello{MinVersion: 4, MaxVersion: 4, Token: "t1", Device: "d", Client: "c"},
		"Welcome":      &frame.Welcome{Version: 4, Session: 7, Token: "t2", HeartbeatMillis: 15000, MaxFrameBytes: 64 << 10, Gate: "n1"},
		"Request":      &frame.Request{Seq: 1, Method: 2, Args: fromHex(t, encode("hi"))},
		"Reply":        &frame.Reply{Seq: 1, Request: 1, Data: []byte{1 << 3, 2}},
		"failed Reply": &frame.Reply{Seq: 2, Request: 2, Code: 1, User: 42, Text: "no"},
		"Push":         &frame.Push{Seq: 3, Event: 127, Data: append([]byte{sampleView << 2, 9, 1}, new(encoder[talk.Sample]).encode(t, `{"I64":2}`)...)},
		"Ack":          &frame.Ack{Seq: 3},
	}
	for _, row := range tableRows(t, section(t, "Examples of frames")) {
		name, specified := row[0], row[1]
		require.Contains(t, frames, name)
		require.Equal(t, fmt.Sprintf("% x", frames[name].Append(nil)), specified, name)
	}
	require.Contains(t, section(t, "Versions"), fmt.Sprintf("Version %d is recommended", frame.VersionBoth))
}

// TestCommandsOnTheWire sends these bytes to a room.
func TestSpecifiedCommand(t *testing.T) {
	text := section(t, "Room commands")
	require.Contains(t, text, fmt.Sprintf("| %d | `RoomCall`", roomCall))
	require.Contains(t, text, fmt.Sprintf("`% x`", pickCard7))
	require.Contains(t, text, fmt.Sprintf("`% x`", seat1Card7))
	require.Contains(t, text, fmt.Sprintf("`user` %d", room.ErrNoSeat.Code))
	require.Contains(t, text, fmt.Sprintf("%d (absent), %d (present) or %d (gone", room.Absent, room.Present, room.Gone))
}

func TestSpecifiedSchema(t *testing.T) {
	schemas := readText(t, schemaFile)
	example := regexp.MustCompile(`(?m)(^//.*\n)+`).FindString(section(t, "Schemas"))
	require.NotEmpty(t, example)
	require.Contains(t, schemas, example)

	var specified []string
	for _, row := range tableRows(t, section(t, "Values")) {
		specified = append(specified, regexp.MustCompile(`[a-z]\w+`).FindAllString(row[0], -1)...)
	}
	generated := make(map[string]bool)
	for _, field := range regexp.MustCompile(`(?m)^// +\d+ \w+ (\w+)`).FindAllStringSubmatch(schemas, -1) {
		require.Contains(t, specified, field[1])
		generated[field[1]] = true
	}
	require.Len(t, generated, len(specified), "a specified type is in no schema")
}

func TestSpecifiedValues(t *testing.T) {
	sample, nested, _ := strings.Cut(section(t, "Examples of values"), "view 5 Nested")
	checkValues[talk.Sample](t, sampleView, tableRows(t, sample))
	checkValues[talk.Nested](t, nestedView, tableRows(t, nested))
}

func checkValues[T any](t *testing.T, view int, rows [][]string) {
	for _, row := range rows {
		field, typ, before, specified, after := row[0], row[1], row[2], row[3], row[4]
		require.Contains(t, readText(t, schemaFile), field+" "+typ)
		state := func(value string) string { return fmt.Sprintf("{%q:%s}", strings.Fields(field)[1], value) }
		v := encoded[T](t, field, view, []transition{{field, state(before)}, {field, state(after)}})
		push := fromHex(t, v.steps[1].push)
		require.Equal(t, fmt.Sprintf("% x", push[headSize(push):]), specified, field)
	}
}

func TestSpecifiedSpace(t *testing.T) {
	take := spaceMirror(0)
	for _, row := range tableRows(t, section(t, "Example of a space")) {
		push, meaning, entities := row[0]+row[1], row[2], fromJSON[map[int32]talk.Beast](t, row[3])
		result, err := take(fromHex(t, push))
		require.NoError(t, err, meaning)
		require.Equal(t, entities, result.Seen, meaning)
	}
}

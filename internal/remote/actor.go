// SPDX-License-Identifier: MIT

package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
)

func actor(ctx context.Context, c *client, o options, out io.Writer) error {
	ref, err := c.resolve(ctx, o.rest[1])
	if err != nil {
		return err
	}
	path := "/api/actor/" + url.PathEscape(ref)
	var answer json.RawMessage
	err = c.ask(ctx, path+"?whole=1", nil, &answer)
	if err != nil { // the actor's node may be busy, or of a version without whole documents
		err = c.ask(ctx, path, nil, &answer)
	}
	if err != nil {
		return err
	}
	if o.json {
		_, err := fmt.Fprintf(out, "%s\n", answer)
		return err
	}
	var a struct {
		Stored, StoredError string
		Player              bool
		Active, Personal    bool
		Ref, Node, State    string
		Since               time.Time
		Queued              int
		Wait                int64
		Documents           []struct {
			Field string
			Data  json.RawMessage
		}
		Faults []struct {
			At    time.Time
			Text  string
			About map[string]string
		}
	}
	if err := json.Unmarshal(answer, &a); err != nil {
		return err
	}
	if a.Player || ref != o.rest[1] {
		c.addNames(ctx, &a.Ref)
	}
	switch {
	case a.Active:
		fmt.Fprintf(out, "%s on %s since %s: %s, %d queued\n", clean(a.Ref), clean(a.Node), a.Since.Local().Format("Jan 2 15:04:05"), a.State, a.Queued)
	case a.Stored == "found":
		fmt.Fprintf(out, "%s is not in memory; these are its stored documents\n", clean(a.Ref))
	case a.Stored == "missing":
		fmt.Fprintf(out, "%s is not in memory, and the database has no document under its key\n", clean(a.Ref))
	default:
		fmt.Fprintf(out, "%s is not in memory; a call activates it\n", clean(a.Ref))
	}
	constants := c.documentConstants(ctx, ref)
	for _, d := range a.Documents {
		var fields map[string]json.RawMessage
		if json.Unmarshal(d.Data, &fields) != nil {
			fields = map[string]json.RawMessage{d.Field: d.Data}
		}
		names := slices.Sorted(maps.Keys(fields))
		rows := [][]string{}
		for _, name := range names {
			rows = append(rows, fieldRows("  "+name, fields[name], constants[d.Field].at(name))...)
		}
		fmt.Fprintln(out, d.Field)
		if err := table(out, rows); err != nil {
			return err
		}
	}
	if a.Personal {
		fmt.Fprintln(out, "documents omitted: you lack the permission to read them")
	}
	for _, f := range a.Faults {
		fmt.Fprintf(out, "▲ %s %s %s\n", f.At.Local().Format("15:04:05"), clean(f.Text), clean(f.About["err"]+f.About["panic"]))
	}
	if a.StoredError != "" {
		return fmt.Errorf("cannot read a stored document: %s", a.StoredError)
	}
	return nil
}

// lineBytes is the length of JSON above which a list or map is printed with a line for each entry.
const lineBytes = 160

// fieldRows returns the rows of a field. Their names are the paths that "troupe edit" accepts.
func fieldRows(name string, value json.RawMessage, constants *constantTree) (rows [][]string) {
	if pending := outboxRows(name, value); pending != nil {
		return pending
	}
	whole := [][]string{{name, string(value) + constants.label(value)}}
	d := json.NewDecoder(bytes.NewReader(value))
	open, _ := d.Token() // the response has been decoded, so its JSON is valid
	if _, nested := open.(json.Delim); !nested || len(value) <= lineBytes {
		return whole
	}
	for i := 0; d.More(); i++ {
		var key json.Token = i
		if open == json.Delim('{') {
			key, _ = d.Token()
		}
		var entry json.RawMessage
		if d.Decode(&entry) != nil {
			return whole
		}
		text := fmt.Sprint(key)
		if !plainKey.MatchString(text) {
			text = strconv.Quote(text)
		}
		for _, row := range fieldRows(name+"["+text+"]", entry, constants.at(text)) {
			row[1] = strings.TrimSpace(constants.keyName(text) + " " + row[1])
			rows = append(rows, row)
		}
	}
	return rows
}

var plainKey = regexp.MustCompile(`^-?\w+$`)

// message is one that an actor has handled.
type message struct {
	Number       uint64
	At           time.Time
	From, Method string
	Via          string
	Args         []struct {
		Name  string
		Value json.RawMessage
	}
	Result  json.RawMessage
	Error   string
	Took    int64
	Skipped int
}

var number = regexp.MustCompile(`^[0-9]+$`)

func (m *message) String() string {
	var b strings.Builder
	args := make([]string, len(m.Args))
	for i, a := range m.Args {
		if args[i] = string(a.Value); !number.MatchString(a.Name) {
			args[i] = a.Name + " " + args[i]
		}
	}
	fmt.Fprintf(&b, "%s  %s(%s)  %v", m.At.Local().Format("15:04:05.000"), m.Method, strings.Join(args, ", "), time.Duration(m.Took).Round(time.Microsecond))
	switch {
	case m.Via == "durable":
		b.WriteString("  durable, from " + m.From)
	case m.Via == "client":
		b.WriteString("  from a client")
	case m.From != "":
		b.WriteString("  from " + m.From)
	}
	if len(m.Result) > 0 {
		b.WriteString("  -> " + string(m.Result))
	}
	if m.Error != "" {
		b.WriteString("  ▲ " + m.Error)
	}
	if m.Skipped > 0 {
		return fmt.Sprintf("(%d messages skipped)\n%s", m.Skipped, clean(b.String()))
	}
	return clean(b.String())
}

// tap prints what an actor handles, until somebody has seen enough. One that is not in memory is
// waited for.
func tap(ctx context.Context, c *client, o options, out io.Writer) error {
	after, waits := uint64(0), false
	for {
		var heard []json.RawMessage
		err := c.ask(ctx, fmt.Sprintf("/api/messages/%s?after=%d", url.PathEscape(o.rest[1]), after), nil, &heard)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errNotFound) && strings.Contains(err.Error(), "not active"):
			if !waits && !o.json {
				fmt.Fprintf(out, "%s is not in memory; waiting for it\n", clean(o.rest[1]))
			}
			waits = true
		case err != nil:
			return err
		default:
			waits = false
		}
		for _, line := range heard {
			var m message
			if err := json.Unmarshal(line, &m); err != nil {
				return err
			}
			after = m.Number
			if o.json {
				fmt.Fprintln(out, string(line))
			} else {
				fmt.Fprintln(out, m.String())
			}
		}
		if !sleep.Unless(ctx.Done(), tapEvery) {
			return nil
		}
	}
}

// tapEvery is well within the time after which a node stops listening.
const tapEvery = 500 * time.Millisecond

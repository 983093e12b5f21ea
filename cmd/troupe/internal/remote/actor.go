// SPDX-License-Identifier: MIT

package remote

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"
	"time"
)

// edit assigns a field of an actor's document. It reads the present value first, and the actor
// refuses if that has changed meanwhile.
func edit(ctx context.Context, c *client, o options, out io.Writer) error {
	path, next, ok := strings.Cut(o.rest[2], "=")
	if !ok || len(o.rest) > 3 {
		return errors.New("want one Field=value, in quotes if there are spaces in it")
	}
	var a struct {
		Active, Personal bool
		Documents        []struct {
			Field string
			Data  json.RawMessage
		}
	}
	if err := c.ask(ctx, "/api/actor/"+url.PathEscape(o.rest[1]), nil, &a); err != nil {
		return err
	}
	switch {
	case !a.Active:
		return fmt.Errorf("%s is not in memory: call one of its handlers first", o.rest[1])
	case a.Personal:
		return errors.New("you may not read its documents, and so not change them")
	}
	var full string
	var old json.RawMessage
	for _, d := range a.Documents {
		inside := strings.TrimPrefix(path, d.Field+".")
		value := d.Data
		for name := range strings.SplitSeq(inside, ".") {
			var fields map[string]json.RawMessage
			_ = json.Unmarshal(value, &fields) // no object: there is no such field
			value = fields[name]
		}
		if value == nil {
			continue
		}
		if old != nil {
			return fmt.Errorf("several documents have a field %s: write %s.%s", path, d.Field, inside)
		}
		full, old = d.Field+"."+inside, value
	}
	if old == nil {
		return fmt.Errorf("%s has no field %s", o.rest[1], path)
	}
	body := map[string]any{"ref": o.rest[1], "field": full, "old": old, "new": next, "why": o.why}
	if o.json {
		return raw(ctx, c, "/api/edit", body, out)
	}
	if err := c.ask(ctx, "/api/edit", body, new(any)); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s was %s\n", clean(path), clean(string(old)))
	return nil
}

// message is one that an actor has handled.
type message struct {
	Number       uint64
	At           time.Time
	From, Method string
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
	if m.Skipped > 0 {
		fmt.Fprintf(&b, "(%d more, too many to show)\n", m.Skipped)
	}
	args := make([]string, len(m.Args))
	for i, a := range m.Args {
		if args[i] = string(a.Value); !number.MatchString(a.Name) {
			args[i] = a.Name + " " + args[i]
		}
	}
	fmt.Fprintf(&b, "%s  %s(%s)  %v", m.At.Local().Format("15:04:05.000"), m.Method, strings.Join(args, ", "), time.Duration(m.Took).Round(time.Microsecond))
	if m.From != "" {
		b.WriteString("  from " + m.From)
	}
	if len(m.Result) > 0 {
		b.WriteString("  -> " + string(m.Result))
	}
	if m.Error != "" {
		b.WriteString("  ▲ " + m.Error)
	}
	return b.String()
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
				fmt.Fprintln(out, clean(m.String()))
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(tapEvery):
		}
	}
}

// tapEvery is well within the time after which a node stops listening.
const tapEvery = 500 * time.Millisecond

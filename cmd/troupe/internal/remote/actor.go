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
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(tapEvery):
		}
	}
}

// tapEvery is well within the time after which a node stops listening.
const tapEvery = 500 * time.Millisecond

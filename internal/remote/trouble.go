// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"
)

// silence is a node that did not answer.
type silence struct{ Node, Why string }

func tellSilent(out io.Writer, silent []silence) {
	for _, s := range silent {
		fmt.Fprintf(out, "▲ %s is not responding: %s\n", clean(s.Node), clean(s.Why))
	}
}

// calls prints what came to nothing.
func calls(ctx context.Context, c *client, o options, out io.Writer) error {
	if o.json {
		return raw(ctx, c, "/api/calls", nil, out)
	}
	var all struct {
		Silent []silence
		Failed []struct {
			Ref, Method, Reason, Sender, Node string
			Calls, Letters                    int
			Last                              time.Time
		}
	}
	if err := c.ask(ctx, "/api/calls", nil, &all); err != nil {
		return err
	}
	tellSilent(out, all.Silent)
	if len(all.Failed) == 0 {
		fmt.Fprintln(out, "No call has failed in the last hour.")
		return nil
	}
	var refs []*string
	for i := range all.Failed {
		refs = append(refs, &all.Failed[i].Ref, &all.Failed[i].Sender)
	}
	c.addNames(ctx, refs...)
	rows := [][]string{{"last seen", "times", "node", "message", "from", "reason"}}
	for _, f := range all.Failed {
		rows = append(rows, []string{f.Last.Local().Format("15:04:05"), fmt.Sprint(max(f.Calls, f.Letters)), f.Node, f.Ref + " " + f.Method, cmp.Or(f.Sender, "-"), f.Reason})
	}
	return table(out, rows)
}

// unsaved prints how documents get into the database, and whose do not.
func unsaved(ctx context.Context, c *client, o options, out io.Writer) error {
	if o.json {
		return raw(ctx, c, "/api/documents", nil, out)
	}
	var all struct {
		Silent []silence
		Nodes  []struct {
			Node         string
			Pending      int
			Oldest, Slow int64
			Since        time.Time
		}
		Actors []struct {
			Ref, Node, Error string
			Since            time.Time
			Lost             bool
		}
	}
	if err := c.ask(ctx, "/api/documents", nil, &all); err != nil {
		return err
	}
	tellSilent(out, all.Silent)
	rows := [][]string{{"node", "pending", "oldest", "p99 latency", ""}}
	for _, n := range all.Nodes {
		state := ""
		if !n.Since.IsZero() {
			state = "▲ unable to save since " + n.Since.Local().Format("15:04:05")
		}
		rows = append(rows, []string{n.Node, fmt.Sprint(n.Pending), span(n.Oldest), span(n.Slow), state})
	}
	if err := table(out, rows); err != nil || len(all.Actors) == 0 {
		return err
	}
	rows = [][]string{{"since", "node", "actor", "", "error"}}
	for _, a := range all.Actors {
		state := "unsaved"
		if a.Lost {
			state = "stopped, last changes lost"
		}
		rows = append(rows, []string{a.Since.Local().Format("15:04:05"), a.Node, a.Ref, state, oneLine(a.Error)})
	}
	fmt.Fprintln(out)
	return table(out, rows)
}

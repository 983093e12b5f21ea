// SPDX-License-Identifier: MIT

package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"
)

var auditFlags = []ownFlag{
	{"user", "NAME", "only the actions of an operator"},
	{"since", "2d", "only entries from that long ago, or from a time such as \"2026-12-24 18:00\"; times are UTC"},
	{"until", "1h", "only entries before that time"},
	{"before", "ID", "continue an earlier list"},
}

func audit(ctx context.Context, c *client, o options, out io.Writer) error {
	since, until, err := o.period()
	actor := ""
	if err == nil && len(o.rest) > 1 {
		actor, err = c.resolve(ctx, o.rest[1])
	}
	if err != nil {
		return err
	}
	path := "/api/audit?" + url.Values{
		"actor": {actor}, "user": {o.own["user"]}, "before": {o.own["before"]},
		"since": {since.Format(time.RFC3339Nano)}, "until": {until.Format(time.RFC3339Nano)},
	}.Encode()
	if o.json {
		return raw(ctx, c, path, nil, out)
	}
	var page struct {
		Next, Error string
		Entries     []struct {
			At                                            time.Time
			User, Do, Actor, Method, Why, Detail, Outcome string
			Done, Failed                                  bool
		}
	}
	if err := c.ask(ctx, path, nil, &page); err != nil {
		return err
	}
	var refs []*string
	for i := range page.Entries {
		refs = append(refs, &page.Entries[i].Actor)
	}
	c.addNames(ctx, refs...)
	if page.Next != "" {
		fmt.Fprintln(out, "for earlier entries, add -before", clean(page.Next))
	}
	rows := [][]string{{"time (UTC)", "operator", "action", "actor", "reason", "details", "outcome"}}
	for _, e := range slices.Backward(page.Entries) {
		switch {
		case !e.Done:
			e.Outcome = "▲ unknown"
		case e.Failed:
			e.Outcome = "▲ failed " + e.Outcome
		case e.Outcome == "" || e.Outcome == "null": // an action without a result
			e.Outcome = "done"
		}
		rows = append(rows, []string{e.At.UTC().Format(historyTime), e.User, strings.TrimSpace(e.Do + " " + e.Method), e.Actor, e.Why, e.Detail, e.Outcome})
	}
	if err := table(out, rows); err != nil || page.Error == "" {
		return err
	}
	return errors.New("the stored entries are missing: " + page.Error)
}

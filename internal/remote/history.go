// SPDX-License-Identifier: MIT

package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
)

var historyFlags = []ownFlag{
	{"since", "2d", "only entries from that long ago, or from a time such as \"2026-12-24 18:00\"; times are UTC"},
	{"until", "1h", "only entries before that time"},
	{"day", "2026-12-24", "only entries of that day"},
	{"field", "Gold", "only entries that change a field"},
	{"text", "shop", "only entries that contain a text"},
	{"limit", "100", "the number of entries, at most 1000"},
	{"at", "1d", "show the marked fields of the actor as they were at that time"},
	{"item", "7340032001", "show the trail of a unique item"},
	{"export", "", "write all entries of the actor or the period as JSON lines"},
	{"csv", "", "with -export: write CSV instead"},
	{"erase", "", "erase the actor's history"},
	{"resume", "", "resume expiry after the clock has jumped forward"},
}

// need says whether a form of the command names an actor.
type need uint8

const (
	never need = iota
	optional
	always
)

// historyForm is one thing that the command does. The first form whose flag is given applies.
type historyForm struct {
	flag  string
	actor need
	also  []string // the other flags that it takes
	run   func(h *historyCommand, ctx context.Context) error
}

var historyForms = []historyForm{
	{"erase", always, nil, (*historyCommand).erase},
	{"resume", never, nil, (*historyCommand).resume},
	{"export", optional, []string{"since", "until", "day", "csv"}, (*historyCommand).export},
	{"item", never, nil, (*historyCommand).trail},
	{"at", always, nil, (*historyCommand).state},
}

// historyCommand is one run of "troupe history".
type historyCommand struct {
	*client
	options
	actor string
	out   io.Writer
}

func history(ctx context.Context, c *client, o options, out io.Writer) error {
	h := &historyCommand{client: c, options: o, out: out}
	form := historyForm{"", always, []string{"since", "until", "day", "field", "text", "limit"}, (*historyCommand).timeline}
	name := "a list of entries"
	if i := slices.IndexFunc(historyForms, func(f historyForm) bool { return h.has(f.flag) }); i >= 0 {
		form, name = historyForms[i], "-"+historyForms[i].flag
	} else if len(o.rest) == 1 && len(o.own) == 0 {
		form = historyForm{run: (*historyCommand).overview}
	}
	for _, flag := range slices.Sorted(maps.Keys(o.own)) {
		if flag != form.flag && !slices.Contains(form.also, flag) {
			return fmt.Errorf("-%s does not apply to %s", flag, name)
		}
	}
	if len(o.rest) > 1 {
		h.actor = o.rest[1]
	}
	switch {
	case len(o.rest) > 1 && form.actor == never:
		return fmt.Errorf("%s takes no actor", name)
	case h.actor == "" && (form.actor == always || len(o.rest) > 1):
		return fmt.Errorf("%s needs an actor, such as player/42", name)
	}
	if h.actor != "" && form.flag != "erase" { // an erasure needs the reference
		ref, err := c.resolve(ctx, h.actor)
		if err != nil {
			return err
		}
		h.actor = ref
	}
	if h.actor != "" && h.actor != o.rest[1] && !o.json && form.flag != "export" {
		found := h.actor
		c.addNames(ctx, &found)
		fmt.Fprintln(out, clean(found))
	}
	err := form.run(h, ctx)
	if errors.Is(err, errNotFound) && errors.Is(c.ask(ctx, "/history/overview", nil, new(any)), errNotFound) {
		return fmt.Errorf("%w; is history.Part among the server's parts?", err)
	}
	return err
}

// get reads a response into v. With -json it prints the response, and reports false.
func (h *historyCommand) get(ctx context.Context, route string, query url.Values, v any) (bool, error) {
	if h.json {
		return false, raw(ctx, h.client, "/history/"+route+"?"+query.Encode(), nil, h.out)
	}
	err := h.ask(ctx, "/history/"+route+"?quoted&"+query.Encode(), nil, v)
	return err == nil, err
}

func (h *historyCommand) erase(ctx context.Context) error {
	body := map[string]any{"ref": h.actor, "why": h.why}
	if h.json {
		return raw(ctx, h.client, "/history/erase", body, h.out)
	}
	var result struct{ Entries int }
	if err := h.ask(ctx, "/history/erase", body, &result); err != nil {
		return err
	}
	fmt.Fprintf(h.out, "erased %d entries\n", result.Entries)
	return nil
}

func (h *historyCommand) resume(ctx context.Context) error {
	var outcome struct{ Text string }
	err := h.ask(ctx, "/history/resume", map[string]any{"why": h.why}, &outcome)
	if outcome.Text != "" && !h.json {
		fmt.Fprintln(h.out, clean(outcome.Text))
	}
	return err
}

func (h *historyCommand) export(ctx context.Context) error {
	since, until, err := h.period()
	if err != nil {
		return err
	}
	body := map[string]any{"ref": h.actor, "since": since, "until": until, "format": "jsonl", "why": h.why}
	if h.has("csv") {
		body["format"] = "csv"
	}
	response, err := h.Open(ctx, "/history/export", body)
	if err != nil {
		return err
	}
	defer response.Close()
	if _, err := io.Copy(h.out, response); err != nil {
		return fmt.Errorf("the export is incomplete: %w; the server's audit log has the cause", err)
	}
	return nil
}

func (h *historyCommand) overview(ctx context.Context) error {
	var o struct {
		Documents []string
		KeepHours float64 `json:"keep_hours"`
		Paused    bool
		Days      []struct {
			Date           string
			Entries, Bytes int64
		}
	}
	if ok, err := h.get(ctx, "overview", nil, &o); !ok {
		return err
	}
	keep := fmt.Sprintf("%.3g days", o.KeepHours/24)
	if o.KeepHours < 0 {
		keep = "ever"
	}
	fmt.Fprintf(h.out, "history of %q is kept for %s\n", o.Documents, keep)
	if o.Paused {
		fmt.Fprintln(h.out, "▲ expiry is paused, because the clock has jumped forward; correct it, or use -resume")
	}
	rows := [][]string{{"day (UTC)", "entries", "estimated size"}}
	for _, d := range o.Days {
		rows = append(rows, []string{d.Date, fmt.Sprint(d.Entries), fmt.Sprintf("%.1f MB", float64(d.Bytes)/(1<<20))})
	}
	return table(h.out, rows)
}

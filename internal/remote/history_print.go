// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// historyEntry is a history.Entry whose values are quoted.
type historyEntry struct {
	Time                         time.Time
	Actor, Move                  string
	Cause, Handler, Reason, From string
	Action, Operator, Why, Job   string
	With, Skipped                []string
	Sent                         []historyMessage
	Merged, Omitted              int
	Deleted                      bool
	Changes                      []historyChange
}

type (
	historyMessage struct{ To, Handler string }
	historyChange  struct {
		Path, Before, After string
		Unpaired            bool
	}
)

const historyTime = "2006-01-02 15:04:05"

func (e *historyEntry) cause() string {
	text := strings.TrimSpace(strings.TrimPrefix(e.Cause, "handler") + " " + e.Handler)
	if e.Merged > 0 {
		text = fmt.Sprintf("%d merged entries", e.Merged)
	}
	if len(e.Skipped) > 0 {
		text += " (or " + strings.Join(e.Skipped, ", ") + ")"
	}
	return text
}

func (e *historyEntry) parties() string {
	var names []string
	if e.Job != "" {
		names = append(names, "job "+e.Job)
	}
	if e.Operator != "" {
		names = append(names, "operator "+e.Operator)
	}
	if e.Action != "" && names == nil {
		names = append(names, "an operator or job")
	}
	if e.From != "" {
		names = append(names, "from "+e.From)
	}
	for _, name := range e.With {
		names = append(names, "with "+name)
	}
	for _, m := range e.Sent {
		names = append(names, "message to "+m.To)
	}
	return strings.Join(names, ", ")
}

// actorsOf returns the references in entries, for addNames.
func actorsOf(entries []historyEntry) (refs []*string) {
	for i := range entries {
		e := &entries[i]
		refs = append(refs, &e.Actor, &e.From)
		for j := range e.With {
			refs = append(refs, &e.With[j])
		}
		for j := range e.Sent {
			refs = append(refs, &e.Sent[j].To)
		}
	}
	return refs
}

// rows returns a row for each change. The first begins with the cells of head.
func (e *historyEntry) rows(head ...string) (rows [][]string) {
	var changes []string
	if e.Cause == "gap" {
		changes = append(changes, "▲ the document was changed without history after this time")
	}
	if e.Deleted {
		changes = append(changes, "the document was deleted")
	}
	for _, c := range e.Changes {
		text := fmt.Sprintf("%s: %s → %s", c.Path, shortened(c.Before), shortened(c.After))
		if c.Unpaired {
			text += " ▲ zero or repeated item id"
		}
		changes = append(changes, text)
	}
	if e.Omitted > 0 {
		changes = append(changes, fmt.Sprintf("and %d more changes", e.Omitted))
	}
	if len(changes) == 0 {
		changes = []string{""}
	}
	head = append(append([]string{e.Time.UTC().Format(historyTime)}, head...), e.cause(), strings.TrimSpace(e.Reason+" "+e.Why), e.parties())
	for _, change := range changes {
		rows, head = append(rows, append(head, change)), make([]string, len(head))
	}
	return rows
}

func shortened(value string) string {
	const most = 200
	if len(value) > most {
		return strings.ToValidUTF8(value[:most], "") + "…"
	}
	return cmp.Or(value, "none")
}

func (h *historyCommand) timeline(ctx context.Context) error {
	since, until, err := h.period()
	if err != nil {
		return err
	}
	query := url.Values{"ref": {h.actor}, "since": {since.Format(time.RFC3339Nano)}, "until": {until.Format(time.RFC3339Nano)}}
	for _, flag := range []string{"field", "text", "limit"} {
		if h.has(flag) {
			query.Set(flag, h.own[flag])
		}
	}
	var page struct {
		Entries []historyEntry
		Next    string
	}
	if ok, err := h.get(ctx, "entries", query, &page); !ok {
		return err
	}
	if page.Next != "" {
		fmt.Fprintln(h.out, "there may be earlier entries; use -limit, -until or -export")
	}
	if len(page.Entries) == 0 {
		fmt.Fprintln(h.out, "no entries")
		return nil
	}
	h.addNames(ctx, actorsOf(page.Entries)...)
	rows := [][]string{{"time (UTC)", "handler", "reason", "other party", "change"}}
	for _, e := range slices.Backward(page.Entries) {
		rows = append(rows, e.rows()...)
	}
	return table(h.out, rows)
}

func (h *historyCommand) trail(ctx context.Context) error {
	var trail struct {
		Item, Gap  string
		Steps      []historyEntry
		More       bool
		Holders    []struct{ Actor, Document, Field string }
		InFlight   []historyMessage `json:"in_flight"`
		Unreadable []string
	}
	if ok, err := h.get(ctx, "trail", url.Values{"item": {h.own["item"]}}, &trail); !ok {
		return err
	}
	if len(trail.Steps) == 0 {
		return fmt.Errorf("no entry names the item %q", trail.Item)
	}
	if trail.More {
		fmt.Fprintln(h.out, "earlier entries are omitted")
	}
	refs := append(actorsOf(trail.Steps), &trail.Gap)
	for i := range trail.Holders {
		refs = append(refs, &trail.Holders[i].Actor)
	}
	h.addNames(ctx, refs...)
	rows := [][]string{{"time (UTC)", "actor", "move", "handler", "reason", "other party", "change"}}
	for _, s := range trail.Steps {
		rows = append(rows, s.rows(s.Actor, s.Move)...)
	}
	if err := table(h.out, rows); err != nil {
		return err
	}
	if len(trail.Holders) > 1 {
		fmt.Fprintf(h.out, "▲ the item is duplicated: there are %d copies\n", len(trail.Holders))
	} else if len(trail.Holders)+len(trail.Unreadable) == 0 {
		fmt.Fprintln(h.out, "none of these actors holds the item now")
	}
	for _, holder := range trail.Holders {
		fmt.Fprintln(h.out, clean(fmt.Sprintf("%s holds it now, in %s.%s", holder.Actor, holder.Document, holder.Field)))
	}
	if trail.Gap != "" {
		fmt.Fprintln(h.out, clean("▲ gap: it was removed without history from "+trail.Gap))
	}
	for _, why := range trail.Unreadable {
		fmt.Fprintln(h.out, clean("▲ a document that may hold it cannot be read: "+why))
	}
	for _, m := range trail.InFlight {
		fmt.Fprintln(h.out, clean(fmt.Sprintf("it left with the durable message %s to %s, which may be pending or a dead letter", m.Handler, m.To)))
	}
	return nil
}

func (h *historyCommand) state(ctx context.Context) (failed error) {
	at, err := h.time("at")
	if err != nil {
		return err
	}
	var states []struct {
		Document, Error string
		Earliest        time.Time
		Fields          []historyChange
	}
	if ok, err := h.get(ctx, "state", url.Values{"ref": {h.actor}, "at": {at.Format(time.RFC3339Nano)}}, &states); !ok {
		return err
	}
	if len(states) == 0 {
		return fmt.Errorf("%s has no document with history", h.actor)
	}
	for _, s := range states {
		if !s.Earliest.IsZero() {
			s.Error += "; the earliest available time is " + s.Earliest.UTC().Format(time.RFC3339Nano)
		}
		if s.Error != "" {
			failed = errors.Join(failed, fmt.Errorf("%s: %s", s.Document, s.Error))
		}
		for _, f := range s.Fields {
			fmt.Fprintln(h.out, clean(fmt.Sprintf("%s.%s  %s", s.Document, f.Path, f.Before)))
		}
	}
	return failed
}

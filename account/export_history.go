// SPDX-License-Identifier: MIT

package account

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/ormtag"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/typed"
)

// exportedEntry is a history entry without the other parties, whose IDs are not the account's data.
type exportedEntry struct {
	Time     time.Time        `json:"time"`
	Document string           `json:"document"`
	Key      string           `json:"key"`
	Cause    string           `json:"cause"`
	Handler  string           `json:"handler,omitempty"`
	Reason   string           `json:"reason,omitempty"`
	Deleted  bool             `json:"deleted,omitempty"`
	Changes  []history.Change `json:"changes,omitempty"`
}

// exportHistory returns the history of all documents of a player, newest first.
func (a *Accounts) exportHistory(ctx context.Context, player troupe.Ref) ([]exportedEntry, error) {
	fields, public := a.documentFields(), make(map[string]reflect.Type)
	for _, t := range private.Of(a.db).Journal().Types {
		if !slices.ContainsFunc(fields, func(f docfield.Field) bool { return f.Secret && f.Data == t.GoType }) {
			public[t.Documents.Name] = t.GoType
		}
	}
	entries := []exportedEntry{}
	for q := (history.Query{Limit: history.MaxLimit}); ; {
		page, err := history.Read(ctx, a.db, player, q)
		if err != nil {
			return nil, err
		}
		for _, e := range page.Entries {
			if public[e.Document] == nil {
				continue
			}
			changes, err := exportChanges(public[e.Document], e.Changes)
			if err != nil {
				return nil, fmt.Errorf("history entry %s of %v: %w", e.ID, player, err)
			}
			if len(changes) > 0 || e.Deleted {
				entries = append(entries, exportedEntry{e.Time, e.Document, e.Key, e.Cause, e.Handler, e.Reason, e.Deleted, changes})
			}
		}
		if page.Next == "" {
			return entries, nil
		}
		q.After = page.Next
	}
}

// exportChanges removes the fields that the export of the document omits too.
func exportChanges(document reflect.Type, changes []history.Change) (exported []history.Change, err error) {
	for _, c := range changes {
		names, err := typed.SplitPath(c.Path)
		if err != nil {
			return nil, err
		}
		t, omitted := document, false
		for i := 0; i < len(names) && !omitted; i++ {
			t, omitted = memberOf(t, names[i])
		}
		if omitted {
			continue
		}
		before, errBefore := exportJSON(t, c.Before)
		after, errAfter := exportJSON(t, c.After)
		if err := errors.Join(errBefore, errAfter); err != nil {
			return nil, err
		}
		exported = append(exported, history.Change{Path: c.Path, Before: before, After: after})
	}
	return exported, nil
}

// memberOf returns the type of a field or element. A nil type is one that the program no longer has.
func memberOf(t reflect.Type, name string) (member reflect.Type, omitted bool) {
	if t == nil {
		return nil, false
	}
	switch t.Kind() {
	case reflect.Pointer:
		return memberOf(t.Elem(), name)
	case reflect.Map, reflect.Slice, reflect.Array:
		return t.Elem(), false
	case reflect.Struct:
		for f := range t.Fields() {
			if tag, err := ormtag.Parse(f.Name, f.Tag.Get("orm")); err == nil && (name == tag.Stored || name == tag.Label) {
				return f.Type, isOmitted(f)
			}
		}
	default:
	}
	return nil, false
}

// exportJSON returns a recorded value of type t without its omitted fields.
func exportJSON(t reflect.Type, data json.RawMessage) (json.RawMessage, error) {
	if !bytes.ContainsRune(data, '{') {
		return data, nil
	}
	var value any
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(&value); err != nil {
		return nil, err
	}
	removeOmitted(t, value)
	return json.Marshal(value)
}

func removeOmitted(t reflect.Type, value any) {
	switch value := value.(type) {
	case []any:
		element, _ := memberOf(t, "")
		for _, v := range value {
			removeOmitted(element, v)
		}
	case map[string]any:
		for name, v := range value {
			if member, omitted := memberOf(t, name); omitted {
				delete(value, name)
			} else {
				removeOmitted(member, v)
			}
		}
	}
}

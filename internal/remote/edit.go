// SPDX-License-Identifier: MIT

package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/troupe-go/troupe/internal/adminclient"
	"github.com/troupe-go/troupe/internal/typed"
)

var editFlags = []ownFlag{{"seen", `'{"ID":"axe"}'`, "refuse the edit unless the list element still has these members"}}

// edit assigns a field of an actor's document. It reads the present value first, and the actor
// refuses if that has changed meanwhile.
func edit(ctx context.Context, c *client, o options, out io.Writer) error {
	path, next, ok := cutAssignment(o.rest[2])
	if !ok || len(o.rest) > 3 {
		return errors.New("want one Field=value or Field[key]=value, in quotes if it contains spaces")
	}
	field, old, err := presentValue(ctx, c, o.rest[1], path)
	if err != nil {
		return err
	}
	body := map[string]any{"ref": o.rest[1], "field": field, "old": old, "new": next, "why": o.why}
	if seen, ok := o.own["seen"]; ok {
		if !json.Valid([]byte(seen)) {
			return errors.New(`-seen takes JSON, such as '{"ID":"axe"}'`)
		}
		body["seen"] = json.RawMessage(seen)
	}
	if o.json {
		return raw(ctx, c, "/api/edit", body, out)
	}
	if err := c.ask(ctx, "/api/edit", body, new(any)); err != nil {
		return err
	}
	if sameValue(old, next) {
		fmt.Fprintf(out, "Nothing was changed: %s is already %s.\n", clean(path), clean(string(old)))
		return nil
	}
	fmt.Fprintf(out, "%s was %s\n", clean(path), clean(string(old)))
	return nil
}

// sameValue reports whether a typed value is written like the stored one.
func sameValue(stored json.RawMessage, text string) bool {
	var s *string
	if json.Unmarshal(stored, &s) == nil && s != nil {
		return *s == text
	}
	return string(stored) == typed.Trim(text)
}

// cutAssignment cuts at the first '=' that is not inside brackets.
func cutAssignment(text string) (path, value string, ok bool) {
	for i, r := range text {
		if r != '=' {
			continue
		}
		if _, err := typed.SplitPath(text[:i]); err == nil {
			return typed.Trim(text[:i]), text[i+1:], true
		}
	}
	return "", "", false
}

// presentValue returns the full name and the value of a field. It searches the actor's documents
// first, which nodes of any version serve.
func presentValue(ctx context.Context, c *client, ref, path string) (field string, value json.RawMessage, err error) {
	var a struct {
		Active, Personal bool
		Stored           string
		Documents        []struct {
			Field string
			Data  json.RawMessage
		}
	}
	switch err := c.ask(ctx, "/api/actor/"+url.PathEscape(ref), nil, &a); {
	case err != nil:
		return "", nil, err
	case !a.Active && a.Stored != "found":
		return "", nil, fmt.Errorf("%s is not in memory: call one of its handlers first", ref)
	case a.Personal:
		return "", nil, errors.New("an edit requires the permission to read the actor's documents")
	}
	names, _ := typed.SplitPath(path) // see cutAssignment
	for _, d := range a.Documents {
		full, inside := d.Field+"."+path, names
		if len(names) > 1 && names[0] == d.Field {
			full, inside = path, names[1:]
		}
		switch found := member(d.Data, inside); {
		case found == nil:
		case value != nil:
			return "", nil, fmt.Errorf("several documents have a field %s: write %s", path, full)
		default:
			field, value = full, found
		}
	}
	if value != nil {
		return field, value, nil
	}
	// An element of a list, or an entry that was cut from a large map.
	err = c.ask(ctx, "/api/field/"+url.PathEscape(ref)+"?field="+url.QueryEscape(path), nil, &value)
	var r *adminclient.RefusedError
	if errors.As(err, &r) && (r.Status == http.StatusNotFound || r.Status == http.StatusForbidden) {
		err = fmt.Errorf("%s has no readable field %s: %w", ref, path, err)
	}
	return path, bytes.TrimSpace(value), err
}

// member descends through JSON objects. It returns nil if a name is missing.
func member(value json.RawMessage, names []string) json.RawMessage {
	for _, name := range names {
		var members map[string]json.RawMessage
		_ = json.Unmarshal(value, &members) // no object, no members
		value = members[name]
	}
	return value
}

// SPDX-License-Identifier: MIT

package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// constantTree has the names of the constants in a type, as package console sends them. It is nil without any.
type constantTree struct {
	Values, Keys map[string]string
	Fields       map[string]*constantTree
	Elem         *constantTree
}

// documentConstants returns the constants of an actor's documents, by the actor's field.
func (c *client) documentConstants(ctx context.Context, ref string) map[string]*constantTree {
	kind, _, _ := strings.Cut(strings.ReplaceAll(ref, "@", "/"), "/")
	var all struct{ Documents map[string]*constantTree }
	_ = c.ask(ctx, "/api/constants/"+url.PathEscape(kind), nil, &all) // without them, the numbers suffice
	return all.Documents
}

// at returns the constants of a field, an element or a map's value.
func (t *constantTree) at(key string) *constantTree {
	switch {
	case t == nil:
		return nil
	case t.Fields[key] != nil:
		return t.Fields[key]
	}
	return t.Elem
}

// keyName returns the name of a map's key in parentheses, or "".
func (t *constantTree) keyName(key string) string {
	if t == nil || t.Keys[key] == "" {
		return ""
	}
	return " (" + t.Keys[key] + ")"
}

// label returns the names of the constants in a value in parentheses, or "".
func (t *constantTree) label(value json.RawMessage) string {
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	var decoded any
	_ = d.Decode(&decoded) // the response has been decoded, so its JSON is valid
	names := slices.DeleteFunc(t.namesIn(decoded), func(name string) bool { return name == "" })
	if len(names) == 0 {
		return ""
	}
	return " (" + strings.Join(names, ", ") + ")"
}

// namesIn returns "" for a number without a name.
func (t *constantTree) namesIn(value any) (names []string) {
	if t == nil {
		return nil
	}
	switch value := value.(type) {
	case json.Number:
		names = append(names, t.Values[value.String()])
	case string: // a large integer
		names = append(names, t.Values[value])
	case []any:
		for _, element := range value {
			names = append(names, t.Elem.namesIn(element)...)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			names = slices.Concat(names, []string{t.Keys[key]}, t.at(key).namesIn(value[key]))
		}
	}
	return names
}

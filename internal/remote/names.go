// SPDX-License-Identifier: MIT

package remote

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/typed"
)

// resolve returns the reference of the actor that a text means: a reference, or a text that the console's
// search finds once. It is for commands that only read, because it accepts a part of a name.
func (c *client) resolve(ctx context.Context, text string) (string, error) {
	if c.isReference(ctx, text) {
		return text, nil
	}
	type match struct {
		Ref, Name string
		Partial   bool
	}
	var found []match
	if err := c.ask(ctx, "/api/find", map[string]string{"text": text}, &found); err != nil && !hasSlash(text) {
		return "", fmt.Errorf("cannot search for %q; use a reference such as player/42: %w", text, err)
	}
	if slices.ContainsFunc(found, func(m match) bool { return !m.Partial }) {
		found = slices.DeleteFunc(found, func(m match) bool { return m.Partial })
	}
	var choices []string
	for _, m := range found {
		choices = append(choices, named(m.Ref, m.Name))
	}
	switch len(found) {
	case 0:
		if hasSlash(text) {
			return text, nil // history and the audit log also have kinds that this node lacks
		}
		return "", fmt.Errorf("no player matches %q; try another part of the name, or a reference such as player/42", text)
	case 1:
		return found[0].Ref, nil
	}
	return "", fmt.Errorf("%q matches several players; use one of these references: %s", text, strings.Join(choices, ", "))
}

func hasSlash(text string) bool { return strings.ContainsAny(text, "/／") }

// isReference tells player/42 from a name such as AC/DC. A text with a slash is a reference unless the
// server denies that it has such a kind.
func (c *client) isReference(ctx context.Context, text string) bool {
	if !hasSlash(text) {
		return false
	}
	kind := typed.Trim(text[:strings.IndexAny(text, "@/／")])
	err := c.ask(ctx, "/api/methods/"+url.PathEscape(kind), nil, new(any))
	return err == nil || !strings.Contains(err.Error(), troupe.ErrUnknownKind.Error())
}

func named(ref, name string) string {
	if name == "" {
		return ref
	}
	return fmt.Sprintf("%s (%s)", ref, name)
}

// addNames appends the display names to references. They stay as they are if the server has no console, or
// an older one.
func (c *client) addNames(ctx context.Context, refs ...*string) {
	const maxNames = 100 // as in package console
	var all []string
	for _, ref := range refs {
		if *ref != "" {
			all = append(all, *ref)
		}
	}
	slices.Sort(all)
	names := make(map[string]string)
	for some := range slices.Chunk(slices.Compact(all), maxNames) {
		if c.ask(ctx, "/api/names", map[string]any{"refs": some}, &names) != nil {
			break
		}
	}
	for _, ref := range refs {
		*ref = named(*ref, names[*ref])
	}
}

// AddNames is addNames for the admin server that Ask would use. Ask reports an invalid address.
func AddNames(ctx context.Context, to string, refs ...*string) {
	if c, err := dialDefault(to); err == nil {
		c.addNames(ctx, refs...)
	}
}

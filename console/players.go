// SPDX-License-Identifier: MIT

// The search for players, and their names. Names are looked up for each request and never stored.

package console

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/pasted"
	"github.com/troupe-go/troupe/internal/typed"
)

const (
	maxFound = 20
	maxNames = 100
)

// directory is what package account knows about players.
type directory interface {
	PlayerKind() string
	// Names is Config.Names.
	Names(ctx context.Context, actors []troupe.Ref) (map[troupe.Ref]string, error)
	// Search is Config.Find. exact reports that the text is a whole name, address or ID.
	Search(ctx context.Context, text string, found func(player troupe.Ref, name string, exact bool)) error
	// Characters returns the players of the same account, if the actor has one.
	Characters(ctx context.Context, actor troupe.Ref) ([]troupe.Ref, error)
	// IsBlocked reports whether the player is known to have the ban that BlockPlayer sets.
	IsBlocked(ctx context.Context, player troupe.Ref) bool
}

// playerKind returns "" if the kind of the players is unknown.
func (c *console) playerKind() string {
	if _, err := c.kind("player"); err == nil && c.cfg.PlayerKind == "" {
		return "player"
	}
	return c.cfg.PlayerKind
}

func (c *console) isPlayer(ref troupe.Ref) bool {
	if kind := c.playerKind(); kind != "" {
		return ref.Kind == kind
	}
	kind, err := c.gameKind(ref.Kind)
	return err == nil && kind.Class == "virtual"
}

// match is an element of the response to api/find.
type match struct {
	Ref  string `json:"ref"`
	Name string `json:"name,omitempty"`
	// Partial reports that the text is only a part of the name.
	Partial bool `json:"partial,omitempty"`
}

// find serves the actors that a text may mean. A POST keeps the text out of the logs of proxies.
func (c *console) find(r *http.Request) (any, error) {
	body := struct{ Text string }{r.URL.Query().Get("q")}
	if r.Method == http.MethodPost {
		if err := admin.ReadJSON(r, 4<<10, &body); err != nil {
			return nil, err
		}
	}
	matches, text := []match{}, pasted.WithoutLabel(typed.Trim(body.Text))
	add := func(ref troupe.Ref, name string, exact bool) {
		m := match{admin.FormatRef(ref), name, !exact}
		if i := slices.IndexFunc(matches, func(other match) bool { return other.Ref == m.Ref }); i >= 0 {
			matches[i].Name = name
		} else if len(matches) < maxFound {
			matches = append(matches, m)
		}
	}
	if ref, err := admin.ParseRef(text); err == nil {
		for _, k := range c.node.Kinds() {
			if strings.EqualFold(k.Name, ref.Kind) {
				ref.Kind = k.Name
				add(ref, "", true)
			}
		}
	}
	if _, denied := c.desk.Check(r, admin.Act{Right: admin.Read}); denied == nil && text != "" { // names are personal
		if err := c.search(r.Context(), text, add); err != nil {
			return nil, err
		}
	}
	id, err := strconv.ParseInt(typed.Narrow(text), 10, 64)
	if err == nil && c.playerKind() != "" && !slices.ContainsFunc(matches, func(m match) bool { return !m.Partial }) {
		add(troupe.ID(c.playerKind(), id), "", true)
	}
	return matches, nil
}

func (c *console) search(ctx context.Context, text string, add func(ref troupe.Ref, name string, exact bool)) error {
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	switch {
	case c.cfg.Find != nil:
		found, err := c.cfg.Find(ctx, text)
		for _, f := range found[:min(len(found), maxFound)] {
			add(f.Ref, f.Name, strings.EqualFold(norm.NFKC.String(f.Name), norm.NFKC.String(text)))
		}
		return err
	case c.cfg.directory != nil:
		return c.cfg.directory.Search(ctx, text, add)
	}
	return nil
}

// names serves the names of the actors in a request. It omits texts that are not references, and the actors
// that the user may not read.
func (c *console) names(r *http.Request) (any, error) {
	if _, err := c.desk.Check(r, admin.Act{Right: admin.Look}); err != nil {
		return nil, err
	}
	var body struct{ Refs []string }
	if err := admin.ReadJSON(r, maxBody, &body); err != nil {
		return nil, err
	}
	if len(body.Refs) > maxNames {
		return nil, fmt.Errorf("%w: ask for at most %d names at a time", troupe.ErrTooLarge, maxNames)
	}
	var actors []troupe.Ref
	asked, names := make(map[string]troupe.Ref), make(map[string]string)
	for _, text := range body.Refs {
		ref, err := admin.ParseRef(text)
		if err == nil {
			_, err = c.desk.Check(r, admin.Act{Right: admin.Read, Ref: ref})
		}
		if err == nil {
			asked[text], actors = ref, append(actors, ref)
		}
	}
	if c.cfg.Names == nil || len(actors) == 0 {
		return names, nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), stateTimeout)
	defer cancel()
	found, err := c.cfg.Names(ctx, actors)
	for text, ref := range asked {
		if found[ref] != "" {
			names[text] = found[ref]
		}
	}
	return names, err
}

// spellings is a typed.Spellings.
func spellings(text string) []string { return []string{norm.NFC.String(text), norm.NFD.String(text)} }

// SPDX-License-Identifier: MIT

package account

import (
	"context"
	"embed"
	"io/fs"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/audit"
)

// pageFiles is built in web/accounts.
//
//go:embed page
var pageFiles embed.FS

// adminHandler serves the page. Names and addresses are only in request bodies, and the audit log has
// only IDs, so that neither outlives an erasure.
func (a *Accounts) adminHandler() http.Handler {
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	for pattern, serve := range map[string]func(*http.Request) (any, error){
		"POST /find": a.serveFind, "GET /newest": a.serveNewest, "POST /act": a.serveAct,
		"GET /erased": a.serveErased, "POST /erase-again": a.serveEraseAgain,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			if result, err := serve(r); err != nil {
				admin.WriteError(w, err)
			} else {
				admin.WriteJSON(w, result)
			}
		})
	}
	return admin.Guarded{Handler: mux}
}

// profile is an account as operators see it.
type profile struct {
	match
	Players []presence `json:"players"`
	// BannedBy and BannedWhy come from the audit log, so the player never sees them.
	BannedBy  string `json:"bannedBy,omitempty"`
	BannedWhy string `json:"bannedWhy,omitempty"`
}

// presence describes a character. Online is looked up only for an exact match.
type presence struct {
	Ref    string `json:"ref"`
	Realm  string `json:"realm,omitempty"`
	Online bool   `json:"online,omitempty"`
}

// serveFind finds parts of names only on request, because a script may act on the result.
func (a *Accounts) serveFind(r *http.Request) (any, error) {
	if _, err := a.server.Admin().Check(r, admin.Act{Right: admin.Read}); err != nil {
		return nil, err
	}
	var body struct {
		Text    string
		Partial bool
	}
	if err := admin.ReadJSON(r, 4<<10, &body); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	find := a.findExact
	if body.Partial {
		find = a.search
	}
	found, err := find(ctx, body.Text)
	if err != nil {
		return nil, err
	}
	return a.listing(ctx, found)
}

func (a *Accounts) serveNewest(r *http.Request) (any, error) {
	if _, err := a.server.Admin().Check(r, admin.Act{Right: admin.Read}); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	found, err := a.newest(ctx)
	if err != nil {
		return nil, err
	}
	return a.listing(ctx, found)
}

// listing returns the response of serveFind and serveNewest.
func (a *Accounts) listing(ctx context.Context, found matches) (_ any, err error) {
	profiles := make([]profile, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		profiles[i], err = a.profile(ctx, found[i])
	}
	return map[string]any{"kind": a.cfg.Kind, "accounts": profiles, "graceHours": a.cfg.Grace.Hours()}, err
}

func (a *Accounts) profile(ctx context.Context, m match) (profile, error) {
	p := profile{match: m, Players: []presence{}}
	about := audit.Query{Actors: audit.Names(a.db, a.subject(m.ID)), Limit: 200}
	for _, c := range m.Characters {
		player := a.Player(c)
		p.Players = append(p.Players, presence{admin.FormatRef(player), c.Realm, !m.Partial && a.isOnline(player)})
		if player != a.subject(m.ID) {
			about.Actors = append(about.Actors, audit.Names(a.db, player)...)
		}
	}
	if m.Ban == nil || m.Partial {
		return p, nil
	}
	entries, err := audit.Find(ctx, a.db, about)
	author := authorOf(m.Ban, entries)
	p.BannedBy, p.BannedWhy = author.User, author.Why
	return p, err
}

func (a *Accounts) isOnline(player troupe.Ref) bool {
	sessions, _ := a.gates.Sessions(player) // a silent gateway is a finding
	return len(sessions) > 0
}

// authorOf returns the audit entry of a ban. It is zero if the game's own code has set the ban.
func authorOf(ban *Ban, newestFirst []audit.Entry) audit.Entry {
	for _, e := range newestFirst {
		switch {
		case e.Failed:
		case e.Do == "ban account" && e.Outcome == banOutcome(ban), e.Do == "block" && ban.Reason == blockReason:
			return e
		case e.Do == "unban account":
			return audit.Entry{}
		}
	}
	return audit.Entry{}
}

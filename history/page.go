// SPDX-License-Identifier: MIT

package history

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

//go:embed page
var pageFiles embed.FS

const (
	maxBody     = 4 << 10
	readTimeout = 30 * time.Second
)

// handler returns the admin page.
func (s *service) handler() http.Handler {
	mux := http.NewServeMux()
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux.Handle("GET /", http.FileServerFS(files))
	mux.Handle("GET /overview", s.reading(admin.Look, s.overview))
	mux.Handle("GET /entries", s.reading(admin.Read, s.entries))
	mux.Handle("GET /state", s.reading(admin.Read, s.state))
	mux.Handle("GET /trail", s.reading(admin.Read, s.trail))
	mux.HandleFunc("POST /export", s.export)
	mux.HandleFunc("POST /erase", s.erase)
	mux.HandleFunc("POST /resume", s.resume)
	return admin.Guarded{Handler: mux}
}

// params are the parameters of a request. ref is zero if it names no actor.
type params struct {
	url.Values
	ref troupe.Ref
}

// reading returns a handler that checks a permission, and responds with the result of read.
func (s *service) reading(right admin.Right, read func(context.Context, params) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		p, err := params{Values: r.URL.Query()}, error(nil)
		if p.Has("ref") {
			p.ref, err = s.parseRef(p.Get("ref"))
		}
		if err == nil {
			_, err = s.desk.Check(r, admin.Act{Right: right, Ref: p.ref})
		}
		var result any
		if err == nil {
			ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
			defer cancel()
			result, err = read(ctx, p)
		}
		respond(w, result, err)
	}
}

func respond(w http.ResponseWriter, result any, err error) {
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, result)
}

// parseRef also refuses an unknown kind, since a typo would look like an actor without history.
func (s *service) parseRef(text string) (troupe.Ref, error) {
	ref, err := admin.ParseRef(text)
	if err != nil {
		return ref, err
	}
	var kinds []string
	for _, k := range s.desk.Node().Kinds() {
		if kinds = append(kinds, k.Name); k.Name == ref.Kind {
			return ref, nil
		}
	}
	return ref, fmt.Errorf("%w: %.64q; the kinds are %s", troupe.ErrUnknownKind, ref.Kind, strings.Join(kinds, ", "))
}

var errNoRef = fmt.Errorf("%w: the parameter ref is missing", troupe.ErrBadArguments)

// time returns the zero time for a missing parameter.
func (p params) time(name string) (t time.Time, err error) {
	if text := p.Get(name); text != "" && t.UnmarshalText([]byte(text)) != nil {
		return t, fmt.Errorf("%w: %s: %.64q is not a time such as 2026-12-24T18:00:00Z", troupe.ErrBadArguments, name, text)
	}
	return t, nil
}

// overview is the response to GET overview.
type overview struct {
	Documents []string `json:"documents"`
	// KeepHours is negative for Forever.
	KeepHours float64 `json:"keep_hours"`
	Paused    bool    `json:"paused"`
	Days      []day   `json:"days"`
}

func (s *service) overview(ctx context.Context, _ params) (any, error) {
	d, err := s.book.expiryStatus(ctx)
	if err != nil {
		return nil, err
	}
	if now := s.clock.Now(); !d.Paused && now.Sub(d.Counted) < time.Hour { // the last minutes, which the keeper counts later
		if err := d.count(ctx, s.book, now.Add(countLag)); err != nil {
			return nil, err
		}
	}
	o := overview{Documents: []string{}, KeepHours: s.cfg.Keep.Hours(), Paused: d.Paused, Days: append([]day{}, d.Days...)}
	for _, t := range s.book.Types {
		o.Documents = append(o.Documents, t.Documents.Name)
	}
	return o, nil
}

func (s *service) entries(ctx context.Context, p params) (any, error) {
	q := Query{Field: typed.Trim(p.Get("field")), Text: typed.Trim(p.Get("text")), After: p.Get("after")}
	var errs [4]error
	q.Since, errs[0] = p.time("since")
	q.Until, errs[1] = p.time("until")
	if p.ref.IsZero() {
		errs[2] = errNoRef
	}
	if p.Has("limit") {
		var err error
		if q.Limit, err = strconv.Atoi(p.Get("limit")); err != nil {
			errs[3] = fmt.Errorf("%w: limit: want a number", troupe.ErrBadArguments)
		}
	}
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	page, err := Read(ctx, s.book.db, p.ref, q)
	for i := range page.Entries {
		p.present(page.Entries[i].Changes)
	}
	found := slices.ContainsFunc(page.Entries, func(e Entry) bool { return e.Cause != CauseGap })
	if err == nil && q.Field != "" && !found && q.After+page.Next == "" { // old entries may have a field that is gone
		err = s.book.checkField(q.Field)
	}
	return page, err
}

// checkField refuses a path without history, since a typo would look like a field that never changed.
func (b *book) checkField(path string) error {
	var marked []string
	for _, t := range b.Types {
		state, err := t.State(orm.Row{})
		if err != nil {
			return err
		}
		label := t.Layout.Label(path)
		for _, f := range state.Fields() {
			marked = append(marked, f.Path)
			if within(label, f.Path) || within(f.Path, label) {
				return nil
			}
		}
	}
	slices.Sort(marked)
	return fmt.Errorf("%w: the field %.64q has no history; the fields are %s", troupe.ErrBadArguments, path, strings.Join(slices.Compact(marked), ", "))
}

// present turns values into strings with their JSON if the request has the parameter "quoted". A
// browser would round large integers.
func (p params) present(changes []Change) {
	for i := 0; i < len(changes) && p.Has("quoted"); i++ {
		for _, value := range []*json.RawMessage{&changes[i].Before, &changes[i].After} {
			if *value != nil {
				*value, _ = json.Marshal(string(*value)) // a string
			}
		}
	}
}

// documentState is an element of the response to GET state. Before is the value at the requested time,
// and After the stored one.
type documentState struct {
	Document string    `json:"document"`
	Key      string    `json:"key"`
	Fields   []Change  `json:"fields,omitempty"`
	Error    string    `json:"error,omitempty"`
	Earliest time.Time `json:"earliest,omitzero"`
}

func (s *service) state(ctx context.Context, p params) (any, error) {
	at, err := p.time("at")
	switch {
	case err != nil:
		return nil, err
	case p.ref.IsZero() || at.IsZero():
		return nil, fmt.Errorf("%w: the parameters ref and at are required", troupe.ErrBadArguments)
	}
	owner, err := s.book.Key(p.ref)
	if err != nil {
		return nil, err
	}
	docs, err := s.book.documentsOf(ctx, owner)
	states := []documentState{}
	for i := 0; i < len(docs) && err == nil; i++ {
		var state *documentState
		if state, err = s.book.compare(ctx, owner, docs[i], at); state != nil {
			p.present(state.Fields)
			states = append(states, *state)
		}
	}
	return states, err
}

// compare returns nil if there is neither a document nor an entry.
func (b *book) compare(ctx context.Context, owner string, doc document, at time.Time) (*documentState, error) {
	s := b.stream(doc, journal.End, 1)
	row, err := s.start(ctx)
	if err != nil || row.Data == nil && len(s.rows) == 0 {
		return nil, err
	}
	state := &documentState{Document: doc.typ.Documents.Name, Key: doc.key}
	then, err := b.stateAt(ctx, owner, doc, at)
	if unavailable, ok := errors.AsType[*UnavailableError](err); ok {
		state.Error, state.Earliest = unavailable.Why, unavailable.Earliest
		return state, nil
	} else if err != nil {
		return nil, err
	}
	now, err := doc.typ.State(row)
	if err != nil {
		return nil, err
	}
	state.Fields = now.Fields()
	for i, field := range then.Fields() {
		state.Fields[i].Before = field.After
	}
	return state, nil
}

func (s *service) trail(ctx context.Context, p params) (any, error) {
	item := p.Get("item")
	trail, err := Trail(ctx, s.book.db, item)
	// People paste ids with spaces, with the sign of a path, or in full-width digits.
	if clean := strings.TrimPrefix(typed.Narrow(typed.Trim(item)), "#"); err == nil && len(trail.Steps) == 0 && clean != item {
		trail, err = Trail(ctx, s.book.db, clean)
	}
	for i := range trail.Steps {
		p.present(trail.Steps[i].Changes)
	}
	return trail, err
}

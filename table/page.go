// SPDX-License-Identifier: MIT

package table

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/table/report"
)

//go:embed page
var pageFiles embed.FS

// request is the body of POST check and POST apply.
type request struct {
	Files    map[string][]byte
	Complete bool // Files are all tables
	BuiltIn  bool // instead of Files
	Undo     bool

	// Only for apply. Without Only and Share, all actors get the version at once.
	Base   string // that of the review which the user has seen
	Remove bool   // confirms the removal of keys
	Only   []string
	Share  *float64
	Why    string
}

// review is the response to both requests.
type review struct {
	*report.Report
	Base string `json:"base"` // identifies the versions that were in effect
}

// status is the response to GET status.json.
type status struct {
	rollout.Status
	Tables    []report.Table `json:"tables"`
	InUse     string         `json:"inUse"`     // the ID of the files that this node uses
	Workbooks bool           `json:"workbooks"` // uploads may be workbooks
	Unused    *unused        `json:"unused,omitempty"`
}

// Handler returns the admin page and the API of the troupe tables commands. Pass it to
// admin.Desk.Mount under the set's name. Viewing rows, and downloading and checking files, require the permission Read.
// Applying and undoing require Operate. The audit log records checks and changes.
func (s *Set[T]) Handler() http.Handler {
	p := &page[T]{set: s}
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.Handle("GET /status.json", p.endpoint(p.status))
	mux.Handle("GET /rows.json", p.endpoint(p.rows))
	mux.HandleFunc("GET /download", p.download)
	mux.Handle("POST /check", p.action(admin.Act{Right: admin.Read, Do: "check tables"}, checkCost, p.check))
	mux.Handle("POST /apply", p.action(admin.Act{Right: admin.Operate, Do: "apply tables"}, applyCost, p.apply))
	return admin.Guarded{Handler: mux}
}

type page[T any] struct{ set *Set[T] }

func (p *page[T]) desk() (*admin.Desk, error) {
	if p.set.rollout == nil || admin.Of(p.set.node) == nil {
		return nil, fmt.Errorf("%w: the tables must join a node that has an admin server", admin.ErrDenied)
	}
	return admin.Of(p.set.node), nil
}

func (p *page[T]) endpoint(serve func(*admin.Desk, *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		desk, err := p.desk()
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		response, err := serve(desk, r)
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, response)
	}
}

func (p *page[T]) status(_ *admin.Desk, r *http.Request) (any, error) {
	now, err := p.set.rollout.Status(r.Context())
	response := status{Status: now, Workbooks: p.set.convert != nil}
	v := p.set.versionFor(nil)
	response.InUse = v.id()
	for _, t := range v.schema.tables {
		response.Tables = append(response.Tables, report.Table{Name: t.name, Rows: t.in(v.value()).Len()})
	}
	if err == nil && now.Active != "" {
		response.Unused, err = p.set.unusedBy(r.Context(), v)
	}
	return response, err
}

// rows serves one page of the node's active rows. The parameters are table, search and offset.
func (p *page[T]) rows(desk *admin.Desk, r *http.Request) (any, error) {
	if _, err := desk.Check(r, admin.Act{Right: admin.Read, Do: "read tables"}); err != nil {
		return nil, err
	}
	query, v := r.URL.Query(), p.set.versionFor(nil)
	t := v.schema.table(query.Get("table"))
	if t == nil {
		return nil, fmt.Errorf("%w: the game has no table %.60q", troupe.ErrBadArguments, query.Get("table"))
	}
	offset, err := strconv.Atoi(cmp.Or(query.Get("offset"), "0"))
	if err != nil || offset < 0 {
		return nil, fmt.Errorf("%w: offset must be a number of rows, 0 or more", troupe.ErrBadArguments)
	}
	result, err := browse(r.Context(), t, t.in(v.value()), query.Get("search"), offset)
	if err != nil {
		return nil, err
	}
	result.Files = v.filesOf(t)
	return result, nil
}

// filesOf returns the sorted names of a table's files.
func (v *version[T]) filesOf(t *tableType) []string {
	names := []string{}
	for name, data := range v.files {
		if owner, _ := v.schema.tableOf(name, data); owner == t {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// download serves the file ?name= of the node's active version as it is stored, so that an upload of it changes no row.
func (p *page[T]) download(w http.ResponseWriter, r *http.Request) {
	desk, err := p.desk()
	if err == nil {
		_, err = desk.Check(r, admin.Act{Right: admin.Read, Do: "read tables"})
	}
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	name := r.URL.Query().Get("name")
	data, ok := p.set.versionFor(nil).files[name]
	if !ok {
		admin.WriteError(w, fmt.Errorf("%w: the active version has no file %.60q", troupe.ErrBadArguments, name))
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(data) // fails only if the client has gone
}

// action returns a handler for a request that needs a permission. It checks the permission before it
// reads a large body. cost is checkCost or applyCost.
func (p *page[T]) action(act admin.Act, cost int64, serve func(call) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		p.endpoint(func(desk *admin.Desk, r *http.Request) (_ any, err error) {
			c := call{desk: desk, r: r, act: act, request: new(request)}
			if c.user, err = desk.Check(r, act); err != nil {
				return nil, err
			}
			release, err := p.set.turns.read(w, r, c.request, cost)
			if err != nil {
				return nil, err
			}
			defer release()
			switch {
			case c.Undo && (len(c.Files) > 0 || c.BuiltIn || c.Only != nil || c.Share != nil):
				return nil, fmt.Errorf("%w: an undo has no files, testers or share", troupe.ErrBadArguments)
			case c.BuiltIn && len(c.Files) > 0:
				return nil, fmt.Errorf("%w: files and the built-in tables exclude each other", troupe.ErrBadArguments)
			}
			return serve(c)
		})(w, r)
	}
}

// call is a request whose permission is checked.
type call struct {
	*request
	desk *admin.Desk
	r    *http.Request
	act  admin.Act
	user string
}

func (p *page[T]) plan(ctx context.Context, q *request) (*Plan, error) {
	switch {
	case q.Undo:
		return p.set.PlanUndo(ctx)
	case q.BuiltIn:
		return p.set.plan(ctx, p.set.builtIn.files, true)
	}
	return p.set.plan(ctx, q.Files, q.Complete)
}

func reviewOf(p *Plan) review { return review{p.Report, p.status.Active + "/" + p.status.Trying} }

func (p *page[T]) check(q call) (any, error) {
	var response review
	err := q.desk.Do(q.r, q.act, func(ctx context.Context) (string, error) {
		plan, err := p.plan(ctx, q.request)
		var problems report.Errors
		switch {
		case errors.As(err, &problems) && !q.Undo:
			response.Report = &report.Report{Problems: problems}
			return fmt.Sprintf("%d problems", len(problems)), nil
		case err != nil:
			return "", err
		}
		response = reviewOf(plan)
		return plan.Report.Version, nil
	})
	return response, err
}

func (p *page[T]) apply(q call) (any, error) {
	options, audience, err := q.audience(p.set.node)
	if err != nil {
		return nil, err
	}
	if q.act.Why, q.act.Detail = q.Why, audience; q.Undo {
		q.act.Do = "undo tables"
	}
	var response review
	err = q.desk.Do(q.r, q.act, func(ctx context.Context) (string, error) {
		plan, err := p.plan(ctx, q.request)
		if err != nil {
			return "", err
		}
		if response = reviewOf(plan); response.Base != q.Base {
			return "", fmt.Errorf("%w; check the changes again", rollout.ErrStale)
		}
		outcome := plan.Report.Version
		if plan.ConfirmRemoval = q.Remove; plan.Report.Removed() > 0 {
			outcome += ", removes " + removedKeys(plan.Report)
		}
		return outcome, plan.Apply(ctx, q.Why, append(options, rollout.By(q.user))...)
	})
	return response, err
}

// audience returns the options that select the actors, and their description for the audit log.
func (q *request) audience(node *troupe.Node) (options []rollout.Option, text string, err error) {
	var parts []string
	if q.Only != nil {
		refs := make([]troupe.Ref, len(q.Only))
		for i, name := range q.Only {
			if refs[i], err = admin.ParseRef(name); err != nil {
				return nil, "", err
			}
			if !slices.ContainsFunc(node.Kinds(), func(k troupe.KindInfo) bool { return k.Name == refs[i].Kind }) {
				return nil, "", fmt.Errorf("%w: %.80q names no registered kind of actor", rollout.ErrConfig, name)
			}
		}
		options, parts = append(options, rollout.Only(refs...)), append(parts, fmt.Sprintf("%.1000s", strings.Join(q.Only, ", ")))
	}
	if q.Share != nil {
		options, parts = append(options, rollout.Share(*q.Share)), append(parts, fmt.Sprintf("%.4g %% of the actors", *q.Share*100))
	}
	if len(options) == 0 {
		return []rollout.Option{rollout.AtOnce()}, "all actors", nil
	}
	return options, strings.Join(parts, " and "), nil
}

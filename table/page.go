// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/table/report"
)

//go:embed page
var pageFiles embed.FS

// maxRequest has room for a version of rollout.MaxBytes in base64.
const maxRequest = rollout.MaxBytes/3*4 + 1<<20

// request is the body of POST check and POST apply.
type request struct {
	Files    map[string][]byte
	Complete bool // Files are all tables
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
	Workbooks bool           `json:"workbooks"` // uploads may be workbooks
}

// Handler returns the admin page and the API of the troupe tables commands. Pass it to
// admin.Desk.Mount under the set's name. Checking files shows the content of tables and requires the
// permission Read. Applying and undoing require Operate. The audit log records both.
func (s *Set[T]) Handler() http.Handler {
	p := &page[T]{set: s, busy: make(chan struct{}, 1)}
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.Handle("GET /status.json", p.endpoint(p.status))
	mux.Handle("POST /check", p.endpoint(p.check))
	mux.Handle("POST /apply", p.endpoint(p.apply))
	return mux
}

type page[T any] struct {
	set  *Set[T]
	busy chan struct{} // one version is loaded at a time, to save memory
}

func (p *page[T]) endpoint(serve func(*admin.Desk, *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if p.set.node == nil || admin.Of(p.set.node) == nil {
			admin.WriteError(w, fmt.Errorf("%w: the tables must join a node that has an admin server", admin.ErrDenied))
			return
		}
		response, err := serve(admin.Of(p.set.node), r)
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
	for _, t := range v.schema.tables {
		response.Tables = append(response.Tables, report.Table{Name: t.name, Rows: t.in(v.value()).Len()})
	}
	return response, err
}

// readRequest checks the permission before it reads a large body.
func readRequest(desk *admin.Desk, r *http.Request, act admin.Act) (q request, user string, err error) {
	if user, err = desk.Check(r, act); err != nil {
		return q, "", err
	}
	if err := admin.ReadJSON(r, maxRequest, &q); err != nil {
		return q, "", err
	}
	if q.Undo && (len(q.Files) > 0 || q.Only != nil || q.Share != nil) {
		return q, "", fmt.Errorf("%w: an undo has no files, testers or share", troupe.ErrBadArguments)
	}
	return q, user, nil
}

func (p *page[T]) plan(ctx context.Context, q *request) (*Plan, error) {
	select {
	case p.busy <- struct{}{}:
		defer func() { <-p.busy }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if q.Undo {
		return p.set.PlanUndo(ctx)
	}
	return p.set.plan(ctx, q.Files, q.Complete)
}

func reviewOf(p *Plan) review { return review{p.Report, p.status.Active + "/" + p.status.Trying} }

func (p *page[T]) check(desk *admin.Desk, r *http.Request) (any, error) {
	act := admin.Act{Right: admin.Read, Do: "check tables"}
	q, _, err := readRequest(desk, r, act)
	if err != nil {
		return nil, err
	}
	var response review
	err = desk.Do(r, act, func(ctx context.Context) (string, error) {
		plan, err := p.plan(ctx, &q)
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

func (p *page[T]) apply(desk *admin.Desk, r *http.Request) (any, error) {
	act := admin.Act{Right: admin.Operate, Do: "apply tables"}
	q, user, err := readRequest(desk, r, act)
	if err != nil {
		return nil, err
	}
	options, audience, err := q.audience(p.set.node)
	if err != nil {
		return nil, err
	}
	if act.Why, act.Detail = q.Why, audience; q.Undo {
		act.Do = "undo tables"
	}
	var response review
	err = desk.Do(r, act, func(ctx context.Context) (string, error) {
		plan, err := p.plan(ctx, &q)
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
		return outcome, plan.Apply(ctx, q.Why, append(options, rollout.By(user))...)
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

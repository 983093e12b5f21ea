// SPDX-License-Identifier: MIT

package jobs

import (
	"cmp"
	"context"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/orm"
)

//go:embed page
var pageFiles embed.FS

const (
	// maxRequest has room for a list in base64.
	maxRequest = maxListFile/3*4 + 1<<20
	// pageTimeout bounds a request of the page. It is below the timeout of the CLI.
	pageTimeout = 40 * time.Second
)

// Handler returns the admin page and the API of the troupe job commands. Pass it to admin.Desk.Mount
// under the name "jobs". Progress needs the permission Look, arguments and filters need Read, a trial
// needs Change, and all other actions need Operate.
func (j *Jobs) Handler() http.Handler {
	files, _ := fs.Sub(pageFiles, "page") // the folder is embedded
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	for pattern, serve := range map[string]func(*admin.Desk, *http.Request) (any, error){
		"GET /steps": j.serveSteps, "GET /list": j.serveList, "GET /show": j.serveShow,
		"POST /try": j.serveTry, "POST /start": j.serveStart, "POST /control": j.serveControl,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			desk := admin.Of(j.node)
			if desk == nil {
				admin.WriteError(w, fmt.Errorf("%w: the node has no admin server", admin.ErrDenied))
				return
			}
			if response, err := serve(desk, r); err != nil {
				admin.WriteError(w, err)
			} else {
				admin.WriteJSON(w, response)
			}
		})
	}
	return admin.Guarded{Handler: mux}
}

// stepInfo describes a step for the form.
type stepInfo struct {
	Kind   string      `json:"kind"`
	Step   string      `json:"step"`
	Args   []parameter `json:"args"`
	Fields []string    `json:"fields"` // that filters can use
}

type parameter struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Secret bool   `json:"secret"`
}

func (j *Jobs) serveSteps(*admin.Desk, *http.Request) (any, error) {
	steps, marked := []stepInfo{}, j.markedSteps()
	for _, kind := range j.node.Kinds() {
		if _, err := j.selector.Select(kind, nil, nil); err != nil || kind.Class != "virtual" {
			continue
		}
		for _, m := range kind.Methods {
			info := m.Info()
			if !info.Step || len(marked) > 0 && !info.Job {
				continue
			}
			step := stepInfo{kind.Name, info.Name, []parameter{}, j.selector.Fields(kind)}
			for i := range m.ArgsType().NumField() {
				t, name := m.ArgsType().Field(i).Type, strconv.Itoa(i+1)
				if i < len(info.ArgNames) {
					name = info.ArgNames[i]
				}
				step.Args = append(step.Args, parameter{name, t.String(), slices.Contains(info.Secret, name) || show.HasSecrets(t)})
			}
			steps = append(steps, step)
		}
	}
	slices.SortFunc(steps, func(a, b stepInfo) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Step, b.Step)) })
	return steps, nil
}

// markedSteps returns the steps with //troupe:job, such as "player.Compensate".
func (j *Jobs) markedSteps() (marked []string) {
	for _, kind := range j.node.Kinds() {
		for _, m := range kind.Methods {
			if m.Info().Job {
				marked = append(marked, kind.Name+"."+m.Info().Name)
			}
		}
	}
	return marked
}

// hide removes what may be personal data, unless the user may read it.
func hide(desk *admin.Desk, r *http.Request, all ...Status) []Status {
	if _, err := desk.Check(r, admin.Act{Right: admin.Read}); err != nil {
		for i := range all {
			all[i].Arguments, all[i].Where = "…", slices.Repeat([]string{"…"}, len(all[i].Where))
		}
	}
	return append([]Status{}, all...)
}

func (j *Jobs) serveList(desk *admin.Desk, r *http.Request) (any, error) {
	all, err := List(r.Context(), j.node)
	return hide(desk, r, all...), err
}

func (j *Jobs) serveShow(desk *admin.Desk, r *http.Request) (any, error) {
	s, err := Get(r.Context(), j.node, r.URL.Query().Get("name"))
	return hide(desk, r, s)[0], err
}

// form is a job as an operator has typed it.
type form struct {
	Name, Kind, Step string
	Args, Where      []string
	All              bool
	List             *[]byte // the content of a file
	Why              string
}

// act reads a form and runs an audited action with its job. The permission is checked first, because
// reading the form queries the database.
func (j *Jobs) act(desk *admin.Desk, r *http.Request, act admin.Act, run func(ctx context.Context, q request) (outcome string, err error)) error {
	user, err := desk.Check(r, act)
	if err != nil {
		return err
	}
	var f form
	if err := admin.ReadJSON(r, maxRequest, &f); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
	defer cancel()
	s, err := j.parse(ctx, &f)
	if err != nil {
		return err
	}
	act.Method, act.Why = s.Step, cmp.Or(strings.TrimSpace(f.Why), act.Why)
	act.Detail = strings.TrimSpace(fmt.Sprintf("%s %s.%s(%s) %s", cut(f.Name, 80), s.Selection.Kind, s.Step, s.Shown, s.describeTarget()))
	return desk.Do(r, act, func(context.Context) (string, error) {
		return run(ctx, request{Do: doStart, Name: f.Name, Spec: s, By: user, Why: act.Why})
	})
}

func (s *spec) describeTarget() string {
	switch {
	case len(s.Keys) > 0:
		return fmt.Sprintf("on a list of %d", len(s.Keys))
	case len(s.Selection.Filters) > 0:
		return "where " + strings.Join(shownFilters(s.Selection), ", ")
	}
	return "on all"
}

func (j *Jobs) serveTry(desk *admin.Desk, r *http.Request) (any, error) {
	var t Trial
	err := j.act(desk, r, admin.Act{Right: admin.Change, Do: "try job", Why: "trial"}, func(ctx context.Context, q request) (_ string, err error) {
		t, err = j.try(ctx, &q.Spec)
		return fmt.Sprint(t.Count, " actors"), err
	})
	return t, err
}

func (j *Jobs) serveStart(desk *admin.Desk, r *http.Request) (any, error) {
	var out response
	err := j.act(desk, r, admin.Act{Right: admin.Operate, Do: "start job"}, func(ctx context.Context, q request) (_ string, err error) {
		out, err = ask(ctx, j.node, q)
		if out.Existed {
			return "started earlier", err
		}
		return string(out.Status.State), err
	})
	return struct {
		Status
		Existed bool `json:"existed"`
	}{out.Status, out.Existed}, err
}

func (j *Jobs) serveControl(desk *admin.Desk, r *http.Request) (any, error) {
	var body struct{ Do, Name, Why string }
	if err := admin.ReadJSON(r, 64<<10, &body); err != nil {
		return nil, err
	}
	if actions := []string{doPause, doResume, doRetry, doCancel}; !slices.Contains(actions, body.Do) {
		return nil, invalid("unknown action %.20q; the actions are %q", body.Do, actions)
	}
	var result controlResult
	act := admin.Act{Right: admin.Operate, Do: body.Do + " job", Detail: cut(body.Name, 80), Why: body.Why}
	err := desk.Do(r, act, func(context.Context) (string, error) { // history names the job, and not this action
		before, err := ask(r.Context(), j.node, request{Do: doGet, Name: body.Name})
		if err == nil && hasNoEffect(body.Do, before.Status) { // otherwise the action reports the error
			result.Unchanged = "the job is already " + string(before.Status.State)
		}
		after, err := ask(r.Context(), j.node, request{Do: body.Do, Name: body.Name})
		result.Status = after.Status
		return cmp.Or(result.Unchanged, string(after.Status.State)), err
	})
	return result, err
}

// controlResult is the response to POST control. Unchanged says why the action had no effect.
type controlResult struct {
	Status
	Unchanged string `json:"unchanged,omitempty"`
}

func hasNoEffect(action string, job Status) bool {
	isUnderWay := job.State == Running || job.State == Queued
	switch action {
	case doPause:
		return job.State == Paused
	case doResume:
		return isUnderWay
	case doRetry:
		return isUnderWay && job.Failed == 0
	default:
		return job.State == Canceled
	}
}

// parse checks a form.
func (j *Jobs) parse(ctx context.Context, f *form) (spec, error) {
	var args []any
	for _, a := range f.Args {
		args = append(args, troupe.Text(a))
	}
	step := j.visitor.ParseStep(typed.Trim(f.Kind), typed.Trim(f.Step), args...)
	if f.All && len(f.Where) > 0 || f.List != nil && (f.All || len(f.Where) > 0) {
		return spec{}, invalid("give only one of filters, a list, and all")
	}
	target := Target{all: f.All || f.List != nil}
	for _, text := range f.Where {
		where, err := parseFilter(text)
		if err != nil {
			return spec{}, err
		}
		target.where = append(target.where, where)
	}
	s, err := j.specify(step, target)
	if err != nil {
		return s, err
	}
	if marked, name := j.markedSteps(), s.Selection.Kind+"."+s.Step; len(marked) > 0 && !slices.Contains(marked, name) {
		return s, invalid("%s is not meant for jobs; the steps with //troupe:job are %s", name, strings.Join(marked, ", "))
	}
	if f.List == nil {
		return s, nil
	}
	l := listReader{kind: s.Selection.Kind}
	if l.ids, l.names, err = j.selector.KeyForms(ctx, s.Selection); err != nil {
		return s, err
	}
	actors, err := l.read(*f.List)
	for i := 0; i < len(actors) && err == nil; i++ {
		actors[i], err = j.storedSpelling(ctx, s.Selection, actors[i])
	}
	if err == nil {
		s.Keys, err = keysOf(l.kind, actors)
	}
	return s, err
}

// storedSpelling returns the actor whose name differs only in its Unicode normalization, if ref itself is
// not stored. Some programs export "ë" as "e" and a combining mark.
func (j *Jobs) storedSpelling(ctx context.Context, s txn.Selection, ref troupe.Ref) (troupe.Ref, error) {
	spellings, ok := troupe.Service[typed.Spellings](j.node)
	if !ok {
		return ref, nil
	}
	names := slices.Compact(append([]string{ref.Name}, spellings(ref.Name)...))
	if len(names) == 1 {
		return ref, nil
	}
	for _, name := range names {
		other := troupe.Name(ref.Kind, name)
		key, err := keyOf(ref.Kind, other)
		if err != nil {
			continue // this form is too long to be stored
		}
		stored, err := j.selector.Has(ctx, s, key)
		if stored || err != nil {
			return other, err
		}
	}
	return ref, nil
}

var (
	filterForm = regexp.MustCompile(`^([^=!<>＝！＜＞≠≤≥]+)([=!<>＝！＜＞≠≤≥]+)(.+)$`)
	// likeSQL matches a value in single quotes, or one that a second comparison follows. Compared as
	// text, it would select no actor or all.
	likeSQL   = regexp.MustCompile(`(?i)^'.*'$|(\s(and|or)\s|[,;&|])\s*\pL[\pL\pN_.]*\s*(!?=|[<>])`)
	operators = map[string]orm.Op{
		"=": orm.Eq, "==": orm.Eq, "!=": orm.Ne, "<>": orm.Ne, "≠": orm.Ne,
		"<": orm.Lt, "<=": orm.Le, "≤": orm.Le, ">": orm.Gt, ">=": orm.Ge, "≥": orm.Ge,
	}
)

// parseFilter reads a comparison such as Realm=7. A text value may be in double quotes.
func parseFilter(text string) (orm.FindOption, error) {
	m := filterForm.FindStringSubmatch(typed.Trim(text))
	if m == nil || operators[typed.Narrow(m[2])] == 0 || strings.Trim(m[3], "=<>") == "" {
		return nil, invalid(`the filter %.80q is invalid: write a field, one of = != < <= > >= and a value, such as Realm=7; `+
			`in a shell, put a filter with < or > in quotes`, text)
	}
	value := typed.Trim(m[3])
	if unquoted, err := strconv.Unquote(value); err == nil && value[0] == '"' {
		value = unquoted
	} else if likeSQL.MatchString(typed.Narrow(value)) {
		return nil, invalid(`the filter %.80q is ambiguous: give each comparison as a filter of its own, and use only double quotes around a text`, text)
	}
	return orm.Where(typed.Trim(m[1]), operators[typed.Narrow(m[2])], troupe.Text(value)), nil
}

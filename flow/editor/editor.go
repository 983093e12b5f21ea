// SPDX-License-Identifier: MIT

// Package editor is a web page on which designers edit, simulate, debug and apply charts (behavior
// trees). docs/guides/content/chart-editor.md is the guide.
//
//	cfg.Parts = append(cfg.Parts, flow.Part(charts), editor.Part()) // charts is a flow.Config
//
// A game needs only [Part], which serves the editor at /admin/charts/ on the server's admin address.
// [Handler] is for a program without package server, and lists the permissions that users need.
//
// If admin.Config has neither Allow nor Dev, users on the node's own machine can view and simulate
// charts, and no user can save. Charts are saved to flow.Config.Dir. Without a Dir, the page offers
// them as downloads.
package editor

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
)

// page is built in web/flow.
//
//go:embed page
var page embed.FS

// maxBody bounds a request, which can have several charts and a long simulation.
const maxBody = 8 * flow.MaxBytes

// editor answers the requests of the page.
type editor struct {
	desk   *admin.Desk
	charts *flow.Charts
}

// Handler returns the editor's page and its HTTP API. The requests need these permissions:
//
//	admin.Look     GET charts, versions, runs, applied; POST check, try
//	admin.Read     GET watch, which identifies players
//	admin.Change   POST save, savetry, restore
//	admin.Operate  POST apply; POST hold, which pauses a run
//
// The page offers hold only with admin.Config.Dev, because it sends no reason for the audit log. If
// admin.Join was not called for the node, the handler refuses all requests.
func Handler(node *troupe.Node, charts *flow.Charts) http.Handler {
	e := &editor{desk: admin.Of(node), charts: charts}
	files, err := fs.Sub(page, "page")
	if e.desk == nil || err != nil {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			admin.WriteError(w, fmt.Errorf("%w: the node has no admin server: call admin.Join first", admin.ErrDenied))
		})
	}
	e.answer()
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /charts", e.looks(e.list))
	mux.HandleFunc("GET /versions", e.looks(e.versions))
	mux.HandleFunc("POST /check", e.looks(e.check))
	mux.HandleFunc("POST /try", e.looks(e.try))
	mux.HandleFunc("POST /save", e.serveSave)
	mux.HandleFunc("POST /savetry", e.serveSaveTry)
	mux.HandleFunc("GET /runs", e.looks(e.census))
	mux.HandleFunc("GET /watch", e.serveWatch)
	mux.HandleFunc("POST /hold", e.looks(e.hold))
	mux.HandleFunc("GET /applied", e.looks(e.applied))
	mux.HandleFunc("POST /apply", e.serveApply)
	mux.HandleFunc("POST /restore", e.serveRestore)
	return admin.Guarded{Handler: mux}
}

// looks serves a request that needs only the permission Look.
func (e *editor) looks(answer func(r *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_, err := e.desk.Check(r, admin.Act{Right: admin.Look})
		var v any
		if err == nil {
			v, err = answer(r)
		}
		reply(w, v, err)
	}
}

func reply(w http.ResponseWriter, v any, err error) {
	if wrong, ok := errors.AsType[flow.Errors](err); ok { // the page marks the boxes
		v, err = map[string]any{"problems": problems(wrong)}, nil
	}
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, v)
}

// read reads a request into v.
func read(r *http.Request, v any) error {
	if err := json.NewDecoder(http.MaxBytesReader(nil, r.Body, maxBody)).Decode(v); err != nil {
		if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
			return fmt.Errorf("%w: the request exceeds %d bytes", troupe.ErrTooLarge, maxBody)
		}
		return fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	return nil
}

// file is a chart as the page has it.
type file struct {
	Text    string   `json:"text"`            // canonical, or as it is if it cannot be read
	Error   string   `json:"error,omitempty"` // why it cannot
	Version string   `json:"version"`         // that runs; "" if none does
	Stale   []string `json:"stale,omitempty"` // see flow.Charts.Stale
}

func (e *editor) list(*http.Request) (any, error) {
	texts, stale := e.charts.Texts(), e.charts.Stale()
	files := make(map[string]file, len(texts))
	for name, text := range texts {
		f := file{Text: string(text), Version: e.charts.Version(name), Stale: stale[name]}
		if s, err := flow.Parse(text); err != nil {
			f.Error = err.Error()
		} else {
			s.Chart = name
			f.Text = string(flow.Format(s))
		}
		files[name] = f
	}
	return struct {
		Charts map[string]file `json:"charts"`
		Dir    bool            `json:"dir"`      // there is a folder to save to
		Rolls  bool            `json:"versions"` // they are applied to a cluster
		Pinned bool            `json:"pinned"`   // a saved chart runs only once it is applied
		palette
	}{files, e.charts.Dir() != "", flow.Applied(e.desk.Node()) != nil, e.charts.Pinned(), e.palette()}, nil
}

// versions are those of the files and of what runs: the page asks again when one has changed.
func (e *editor) versions(*http.Request) (any, error) {
	all := map[string]string{}
	for _, name := range e.charts.Names() {
		all[name] = e.charts.Version(name)
	}
	return map[string]any{"files": rollout.ID(filesOf(e.charts.Texts())), "active": all}, nil
}

// problem is a flow.Problem.
type problem struct {
	Chart   string `json:"chart"`
	Box     string `json:"box"`
	Field   string `json:"field"`
	Text    string `json:"text"`
	Warning bool   `json:"warning,omitempty"`
}

func problems(list []flow.Problem) []problem {
	all := make([]problem, len(list))
	for i, p := range list {
		all[i] = problem{p.Chart, p.Box, p.Field, p.Text, p.Warning}
	}
	return all
}

// drafts are unsaved charts, as JSON.
type drafts map[string]json.RawMessage

func (d drafts) texts() map[string][]byte {
	all := make(map[string][]byte, len(d))
	for name, text := range d {
		all[name] = text
	}
	return all
}

func (e *editor) check(r *http.Request) (any, error) {
	var q struct {
		Drafts drafts `json:"drafts"`
	}
	if err := read(r, &q); err != nil {
		return nil, err
	}
	texts := map[string]string{}
	for name, text := range q.Drafts {
		if s, err := flow.Parse(text); err == nil {
			texts[name] = string(flow.Format(s))
		}
	}
	return map[string]any{"problems": problems(e.charts.Check(q.Drafts.texts())), "texts": texts}, nil
}

// scene is a flow.Scene, with times in ms.
type scene struct {
	At    int64             `json:"at"`
	Did   []string          `json:"did"`
	Runs  []string          `json:"runs"`
	Next  int64             `json:"next"`
	Boxes map[string]string `json:"boxes"`
	Ended string            `json:"ended,omitempty"`
}

func (e *editor) try(r *http.Request) (any, error) {
	var q struct {
		Drafts drafts          `json:"drafts"`
		Try    json.RawMessage `json:"try"`
	}
	if err := read(r, &q); err != nil {
		return nil, err
	}
	played, err := e.charts.PlayContext(r.Context(), q.Try, q.Drafts.texts())
	if _, ok := errors.AsType[flow.Errors](err); ok {
		return nil, err
	}
	scenes := make([]scene, len(played))
	for i, s := range played {
		scenes[i] = scene{At: s.At.Milliseconds(), Did: list(s.Did), Runs: list(s.Runs), Next: s.Next.Milliseconds(), Boxes: map[string]string{}}
		for _, v := range s.Boxes {
			scenes[i].Boxes[v.Box] = v.Status.String()
		}
		if s.Ended != flow.Running {
			scenes[i].Ended = s.Ended.String()
		}
	}
	answer := map[string]any{"scenes": scenes}
	if err != nil { // the page shows the scenes before it, too
		answer["error"] = err.Error()
	}
	return answer, nil
}

func list(l []string) []string {
	if l == nil {
		return []string{}
	}
	return l
}

// serveSave writes a chart, after the admin server has checked the permission and the reason.
func (e *editor) serveSave(w http.ResponseWriter, r *http.Request) {
	var q struct {
		Chart string          `json:"chart"`
		Text  json.RawMessage `json:"text"`
		Base  string          `json:"base"`
		Why   string          `json:"why"`
	}
	err := read(r, &q)
	var saved flow.Saved
	if err == nil {
		err = e.desk.Do(r, admin.Act{Right: admin.Change, Do: "save chart", Detail: q.Chart, Why: q.Why}, func(context.Context) (string, error) {
			var err error
			if saved, err = e.charts.Save(q.Chart, q.Text, []byte(q.Base)); saved.Twice != nil {
				return "not saved: another user has changed the same boxes", err
			}
			if e.charts.Pinned() {
				return "saved, not applied", err
			}
			return "version " + e.charts.Version(q.Chart), err
		})
	}
	answer := map[string]any{"text": string(saved.Text), "twice": saved.Twice, "base": string(saved.Base)}
	if wrong := flow.Errors(nil); saved.Text != nil && errors.As(err, &wrong) { // written, but others have mistakes
		answer["problems"], err = problems(wrong), nil
	}
	reply(w, answer, err)
}

func (e *editor) serveSaveTry(w http.ResponseWriter, r *http.Request) {
	var q struct {
		Name string          `json:"name"`
		Try  json.RawMessage `json:"try"`
		Why  string          `json:"why"`
	}
	err := read(r, &q)
	var file string
	if err == nil {
		err = e.desk.Do(r, admin.Act{Right: admin.Change, Do: "save try", Detail: q.Name, Why: q.Why}, func(context.Context) (string, error) {
			var err error
			file, err = e.charts.SaveTry(q.Name, q.Try)
			return file, err
		})
	}
	reply(w, map[string]string{"file": file}, err)
}

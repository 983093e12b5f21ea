// SPDX-License-Identifier: MIT

package hotfix

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"strings"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/fixfile"
	"github.com/troupe-go/troupe/rollout"
)

//go:embed page
var pageFiles embed.FS

// request is what commands and the page send.
type request struct {
	File  []byte // of apply
	Why   string
	First string
	Once  bool
}

// Handler returns the hot fix page and the API that the troupe fix commands use. Pass it to
// admin.Desk.Mount of this node's admin server. Applying and rolling back require the permission
// Operate, and are recorded in the audit log.
func (f *Fixes) Handler() http.Handler {
	mux := http.NewServeMux()
	files, _ := fs.Sub(pageFiles, "page") // the folder is there, or this does not compile
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /status.json", func(w http.ResponseWriter, r *http.Request) {
		status, err := f.Status(r.Context())
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, status)
	})
	mux.HandleFunc("POST /apply", f.act("apply fix", func(ctx context.Context, q *request, by rollout.Option) error {
		options := []rollout.Option{by}
		if q.First != "" {
			options = append(options, rollout.First(q.First))
		}
		if q.Once {
			options = append(options, rollout.AtOnce())
		}
		return f.Apply(ctx, q.File, q.Why, options...)
	}))
	mux.HandleFunc("POST /undo", f.act("undo fix", func(ctx context.Context, q *request, by rollout.Option) error {
		return f.Undo(ctx, q.Why, by)
	}))
	return admin.Guarded{Handler: mux}
}

// act answers a request that changes something.
func (f *Fixes) act(do string, fn func(context.Context, *request, rollout.Option) error) http.HandlerFunc {
	const most = fixfile.MaxBytes/3*4 + 64<<10 // the file is in base64
	return func(w http.ResponseWriter, r *http.Request) {
		desk := admin.Of(f.node)
		if desk == nil {
			admin.WriteError(w, fmt.Errorf("%w: the node has no admin server: call admin.Join first", admin.ErrDenied))
			return
		}
		act := admin.Act{Right: admin.Operate, Do: do}
		if _, err := desk.Check(r, act); err != nil { // before a large body is read
			admin.WriteError(w, err)
			return
		}
		var q request
		if err := admin.ReadJSON(r, most, &q); err != nil {
			admin.WriteError(w, err)
			return
		}
		if act.Why = q.Why; len(q.File) > 0 {
			file, err := fixfile.Parse(q.File)
			if err != nil {
				admin.WriteError(w, err)
				return
			}
			act.Detail = fmt.Sprintf("%s by %s, %.12s to %.12s", rollout.ID(map[string][]byte{fileName: q.File}), file.By, file.Commit, file.Source)
			if strings.TrimSpace(act.Why) == "" {
				act.Why = file.Why
			}
		}
		user, err := desk.Check(r, act)
		if err == nil {
			err = desk.Do(r, act, func(ctx context.Context) (string, error) { return "done", fn(ctx, &q, rollout.By(user)) })
		}
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, struct{}{})
	}
}

// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"net/http"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/examples/mmo/content"
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/table"
)

// screen is a page of the game's own in the console, without a build step.
//
//go:embed screen
var screen embed.FS

// reload applies the tables of the content directory to all nodes, and reads its charts again.
func (s *Server) reload(ctx context.Context, tables *table.Set[content.Sheets], why string) (outcome string, err error) {
	files, err := s.content.CSV()
	if err != nil {
		return "", err
	}
	charts, err := s.charts()
	if err != nil {
		return "", err
	}
	plan, err := tables.PlanAll(ctx, files)
	if err != nil {
		return "", err
	}
	plan.ConfirmRemoval = true // the route has no second step
	return "version " + plan.Report.Version, errors.Join(plan.Apply(ctx, why, rollout.AtOnce()), charts.Reload())
}

// folderPage shows the shop, and applies the content directory. It has the path /admin/tables/, at
// which the troupe tables commands expect their API, so it serves that too.
func (s *Server) folderPage(desk *admin.Desk, tables *table.Set[content.Sheets]) http.Handler {
	mux := http.NewServeMux()
	files, _ := fs.Sub(screen, "screen") // go:embed guarantees that the folder exists
	mux.Handle("GET /", http.FileServerFS(files))
	api := tables.Handler()
	mux.Handle("POST /", api)
	mux.Handle("GET /status.json", api)
	mux.HandleFunc("GET /tables", func(w http.ResponseWriter, _ *http.Request) { admin.WriteJSON(w, s.Tables()) })
	mux.HandleFunc("POST /reload", func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Why string }
		err := admin.ReadJSON(r, 4<<10, &body)
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		err = desk.Do(r, admin.Act{Right: admin.Operate, Do: "reload the tables", Why: body.Why}, func(ctx context.Context) (string, error) {
			return s.reload(ctx, tables, body.Why)
		})
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, struct{}{})
	})
	return mux
}

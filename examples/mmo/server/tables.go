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
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/rollout"
)

// screen is a page of the game's own in the console, without a build step.
//
//go:embed screen
var screen embed.FS

// checkedTables returns the files of the tables, if their monsters have charts. Prepare does not
// check that: a node that starts later must take the same tables, whatever has become of the charts.
func (s *Server) checkedTables() (map[string][]byte, error) {
	files, err := s.content.Files()
	if err != nil {
		return nil, err
	}
	t, err := content.Parse(files)
	if err != nil {
		return nil, err
	}
	return files, game.CheckTables(t, s.charts)
}

// tablesPage shows the game's tables, and applies those of this process's files to all nodes.
func (s *Server) tablesPage(desk *admin.Desk, tables *rollout.Set) http.Handler {
	mux := http.NewServeMux()
	files, _ := fs.Sub(screen, "screen") // the folder is there, or this does not compile
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /tables", func(w http.ResponseWriter, _ *http.Request) { admin.WriteJSON(w, s.Tables()) })
	mux.HandleFunc("POST /reload", func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Why string }
		err := admin.ReadJSON(r, 4<<10, &body)
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		err = desk.Do(r, admin.Act{Right: admin.Operate, Do: "reload the tables", Why: body.Why}, func(ctx context.Context) (string, error) {
			files, err := s.checkedTables()
			if err == nil {
				err = errors.Join(tables.Apply(ctx, files, body.Why, rollout.AtOnce()), s.charts.Reload())
			}
			return "version " + rollout.ID(files), err
		})
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, struct{}{})
	})
	return mux
}

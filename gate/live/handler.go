// SPDX-License-Identifier: MIT

package live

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
)

// page is built in web/live.
//
//go:embed page
var page embed.FS

const question = "live"

// Handler returns an admin page that shows an actor's viewers, its recent changes, and the
// size of each field. Views record changes only while the page is open. Mount it on the
// admin server of each node, before Start:
//
//	desk.Mount("live", live.Handler(node))
//
// The page shows personal data and requires the permission admin.Read. On a node without
// an admin server it refuses all requests.
func Handler(node *troupe.Node) http.Handler {
	desk := admin.Of(node)
	mux := http.NewServeMux()
	files, err := fs.Sub(page, "page")
	if desk == nil || err != nil {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			admin.WriteError(w, fmt.Errorf("%w: the node has no admin server: call admin.Join first", admin.ErrDenied))
		})
	}
	desk.Answer(question, func(ctx context.Context, q admin.Question) (any, error) {
		pictures := []Picture{}
		err := node.Inspect().Attachments(ctx, q.Ref, func(a troupe.Attachment) {
			if v, ok := a.(attachedView); ok {
				pictures = append(pictures, v.picture())
			}
		})
		return pictures, err
	})
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /views", func(w http.ResponseWriter, r *http.Request) {
		ref, err := admin.ParseRef(r.URL.Query().Get("actor"))
		if err == nil {
			_, err = desk.Check(r, admin.Act{Right: admin.Read, Ref: ref})
		}
		var views json.RawMessage
		if err == nil {
			err = desk.Ask(r.Context(), ref, question, nil, &views)
		}
		if errors.Is(err, admin.ErrNowhere) {
			views, err = json.RawMessage("null"), nil
		}
		if err != nil {
			admin.WriteError(w, err)
			return
		}
		admin.WriteJSON(w, views)
	})
	return mux
}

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

// Handler returns a page that shows for one actor who watches it, what has changed lately, and
// the bytes of each field. Views note changes while somebody looks. Mount it on the desk, on each
// node, before Start:
//
//	desk.Mount("live", live.Handler(node))
//
// It shows personal data, and asks for the right admin.Read. Without a desk it refuses everything.
func Handler(node *troupe.Node) http.Handler {
	desk := admin.Of(node)
	mux := http.NewServeMux()
	files, err := fs.Sub(page, "page")
	if desk == nil || err != nil {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			admin.WriteError(w, fmt.Errorf("%w: the node has no desk: call admin.Join first", admin.ErrDenied))
		})
	}
	desk.Answer(question, func(ctx context.Context, q admin.Question) (any, error) {
		pictures := []Picture{}
		err := node.Inspect().Attachments(ctx, q.Ref, func(a troupe.Attachment) {
			if v, ok := a.(*View); ok {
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

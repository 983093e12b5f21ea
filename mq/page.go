// SPDX-License-Identifier: MIT

package mq

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"strconv"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
)

//go:embed page
var pageFiles embed.FS

// maxShown bounds the lists of the page.
const maxShown = 100

// Handler returns the queue page. It shows pending messages, delayed receivers and dead letters, which
// an operator can retry or discard. Mount it on the admin server of each node:
//
//	server.Mount("queue", mq.Handler(queue))
//
// GET overview needs the permission admin.Look, and GET dead needs admin.Read. POST again and POST
// away, with the dead letter's number and a reason, need admin.Change.
func Handler(q *Queue) http.Handler {
	mux := http.NewServeMux()
	files, _ := fs.Sub(pageFiles, "page") // the folder is there, or this does not compile
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /overview", func(w http.ResponseWriter, r *http.Request) { admin.WriteJSON(w, q.overview(r.Context())) })
	mux.HandleFunc("GET /dead", q.withAdmin(q.serveDead))
	mux.HandleFunc("POST /again", q.withAdmin(func(w http.ResponseWriter, r *http.Request) { q.serveAct(w, r, "send again", q.retry) }))
	mux.HandleFunc("POST /away", q.withAdmin(func(w http.ResponseWriter, r *http.Request) { q.serveAct(w, r, "throw away", q.ThrowAway) }))
	return admin.Guarded{Handler: mux}
}

var errNoAdmin = errors.New("this node has no admin server, which checks permissions; call admin.Join")

// withAdmin refuses requests on a node without an admin server.
func (q *Queue) withAdmin(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if admin.Of(q.node) == nil {
			admin.WriteError(w, errNoAdmin)
			return
		}
		serve(w, r)
	}
}

// serveDead lists dead letters, from a number on.
func (q *Queue) serveDead(w http.ResponseWriter, r *http.Request) {
	if _, err := admin.Of(q.node).Check(r, admin.Act{Right: admin.Read}); err != nil {
		admin.WriteError(w, err)
		return
	}
	from, err := strconv.ParseUint(r.URL.Query().Get("from"), 10, 64)
	if err != nil && r.URL.Query().Has("from") {
		admin.WriteError(w, fmt.Errorf("%w: from: want a number", troupe.ErrBadArguments))
		return
	}
	list, err := q.DeadLetters(r.Context(), from, maxShown)
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	if list == nil {
		list = []DeadLetter{}
	}
	admin.WriteJSON(w, list)
}

// retry is SendAgain, but refuses a message that was rolled back.
func (q *Queue) retry(ctx context.Context, number uint64) error {
	list, err := q.DeadLetters(ctx, number, 1)
	if err != nil {
		return err
	}
	if len(list) > 0 && list[0].Number == number && list[0].RolledBack {
		return fmt.Errorf("%w: dead letter %d was rolled back with its sender, so a retry would double its effect; discard it", troupe.ErrBadArguments, number)
	}
	return q.SendAgain(ctx, number)
}

// maxBody bounds what is read of a request.
const maxBody = 4 << 10

// serveAct runs an action on a dead letter, after the admin server has checked
// the permission and the reason.
func (q *Queue) serveAct(w http.ResponseWriter, r *http.Request, do string, act func(context.Context, uint64) error) {
	var body struct {
		Number uint64 `json:"number"`
		Why    string `json:"why"`
	}
	if err := admin.ReadJSON(r, maxBody, &body); err != nil {
		admin.WriteError(w, err)
		return
	}
	if body.Number == 0 {
		admin.WriteError(w, fmt.Errorf("%w: number: want the number of a dead letter", troupe.ErrBadArguments))
		return
	}
	about := admin.Act{Right: admin.Change, Do: do, Detail: fmt.Sprint("dead letter ", body.Number), Why: body.Why}
	if list, err := q.DeadLetters(r.Context(), body.Number, 1); err == nil && len(list) > 0 && list[0].Number == body.Number {
		about.Ref, about.Method = list[0].To, list[0].Method
	}
	unchanged := false
	err := admin.Of(q.node).Do(r, about, func(ctx context.Context) (string, error) {
		err := act(ctx, body.Number)
		if errors.Is(err, ErrNoLetter) {
			unchanged = true
			return "already retried or discarded", nil
		}
		return "done", err
	})
	if err != nil {
		admin.WriteError(w, err)
		return
	}
	admin.WriteJSON(w, struct {
		Unchanged bool `json:"unchanged,omitempty"`
	}{unchanged})
}

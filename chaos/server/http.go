// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/chaos/bank"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
	"github.com/troupe-go/troupe/orm"
)

// addRoutes adds what clients and the driver may ask for.
func addRoutes(mux *http.ServeMux, n *troupe.Node, ids *troupe.IDSource) {
	mux.Handle("GET /health", n.HealthHandler())
	mux.Handle("/admin/", http.StripPrefix("/admin", admin.Of(n)))
	mux.HandleFunc("POST /id", func(w http.ResponseWriter, _ *http.Request) {
		id, err := ids.Next()
		reply(w, id, err)
	})
	mux.HandleFunc("POST /call/{method}/{id}/{op}", func(w http.ResponseWriter, r *http.Request) {
		var args []any
		if r.PathValue("method") == "Append" {
			args = append(args, number(r, "op"))
		}
		var p Placed
		err := call(n, r, troupe.ID("entity", number(r, "id")), r.PathValue("method"), &p, args...)
		reply(w, p, err)
	})
	mux.HandleFunc("POST /txn/{id}", func(w http.ResponseWriter, r *http.Request) {
		var t Txn
		var out Shelved
		err := json.NewDecoder(r.Body).Decode(&t)
		if err == nil {
			err = call(n, r, troupe.ID("shelf", number(r, "id")), "Apply", &out, t)
		}
		reply(w, out, err)
	})
	mux.HandleFunc("POST /transfer", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), callLimit)
		defer cancel()
		var t bank.Transfer
		committed, err := false, json.NewDecoder(r.Body).Decode(&t)
		if err == nil {
			committed, err = t.Run(ctx, n)
		}
		notes, _ := troupe.Service[*record](n)
		notes.batched(n.Transactions().Batched)
		reply(w, committed, err)
	})
	mux.HandleFunc("POST /peek/{id}", func(w http.ResponseWriter, r *http.Request) {
		var out bank.Balance
		err := call(n, r, bank.Ref(number(r, "id")), "Peek", &out)
		reply(w, out, err)
	})
	mux.HandleFunc("POST /close/{id}", func(w http.ResponseWriter, r *http.Request) {
		var out bank.Closing
		err := call(n, r, bank.Ref(number(r, "id")), "Close", &out)
		reply(w, out, err)
	})
	mux.HandleFunc("POST /replay/{id}", func(w http.ResponseWriter, r *http.Request) {
		db, _ := troupe.Service[*orm.DB](n)
		out, err := bank.Replay(r.Context(), db, number(r, "id"))
		reply(w, out, err)
	})
	mux.HandleFunc("POST /desk/{id}", func(w http.ResponseWriter, r *http.Request) {
		var out Served
		err := call(n, r, troupe.ID("desk", number(r, "id")), "Serve", &out)
		reply(w, out, err)
	})
	mux.HandleFunc("POST /clock/{shift}", setWallClock)
	mux.HandleFunc("GET /usage", testbed.ServeUsage)
	mux.HandleFunc("GET /voters", func(w http.ResponseWriter, _ *http.Request) { reply(w, n.Voters(), nil) })
	mux.HandleFunc("POST /remove/{name}", func(w http.ResponseWriter, r *http.Request) {
		reply(w, nil, n.RemoveMember(r.Context(), r.PathValue("name")))
	})
}

func number(r *http.Request, name string) int64 {
	n, _ := strconv.ParseInt(r.PathValue(name), 10, 64)
	return n
}

const callLimit = 2 * time.Second

// call is a client's call.
func call(n *troupe.Node, r *http.Request, ref troupe.Ref, method string, result any, args ...any) error {
	ctx, cancel := context.WithTimeout(r.Context(), callLimit)
	defer cancel()
	return n.Call(ctx, ref, method, result, args...)
}

func reply(w http.ResponseWriter, answer any, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(answer)
}

// serve runs an HTTP server until ctx ends, and then finishes what it has begun.
func serve(ctx context.Context, addr string, h http.Handler) error {
	s := &http.Server{Addr: addr, Handler: h, ReadTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second}
	over := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(over)
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
		defer cancel()
		_ = s.Shutdown(last)
	})
	if err := s.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		stop()
		return err
	}
	<-over
	return nil
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
)

// joinQueue adds the queue, the actors of package letters and their routes to a node that has not started.
func joinQueue(n *troupe.Node, mux *http.ServeMux) (*mq.Queue, error) {
	if err := n.Register(letters.Kinds(idle)...); err != nil {
		return nil, err
	}
	queue, err := mq.Join(n, mq.Config{})
	if err != nil {
		return nil, err
	}
	mux.HandleFunc("POST /pay", func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), callLimit)
		defer cancel()
		var order letters.Order
		err := json.NewDecoder(r.Body).Decode(&order)
		if err == nil {
			err = order.Run(ctx, n)
		}
		reply(w, nil, err)
	})
	mux.HandleFunc("POST /books", func(w http.ResponseWriter, r *http.Request) {
		db, _ := troupe.Service[*orm.DB](n)
		books, err := letters.ReadBooks(r.Context(), db)
		reply(w, books, err)
	})
	return queue, nil
}

// SPDX-License-Identifier: MIT

package main

import (
	"encoding/json"
	"net/http"

	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/server"
)

// servePay runs the letters.Order that the path has as JSON.
func servePay(w http.ResponseWriter, r *http.Request) {
	var order letters.Order
	err := json.Unmarshal([]byte(r.PathValue("order")), &order)
	if err == nil {
		err = order.Run(r.Context(), server.FromContext(r.Context()).Node())
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func serveBooks(w http.ResponseWriter, r *http.Request) {
	books, err := letters.ReadBooks(r.Context(), server.FromContext(r.Context()).DB())
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(books) // the client has gone
}

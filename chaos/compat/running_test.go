// SPDX-License-Identifier: MIT

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/server"
)

// running is one run of a server.
type running struct {
	*server.Server
	*harness
}

func (w running) close() { w.finish(w.Stop(w.ctx)) }

func shared[T any](w running) T {
	w.t.Helper()
	v, ok := server.Shared[T](w.Server)
	if !ok {
		w.t.Fatalf("no part shares a %T", v)
	}
	return v
}

func (w running) stop() error { return w.Stop(w.ctx) }

// readStored returns a document from the database, or its zero value. It activates no actor.
func readStored[T any](w running, ref troupe.Ref) (data T) {
	w.t.Helper()
	_, err := w.DB().Read(w.ctx, ref, &data)
	w.check(err)
	return data
}

func (w running) request(path string, body, reply any) {
	w.t.Helper()
	status, text := w.send(path, body)
	if status != http.StatusOK {
		w.t.Fatalf("%s: status %d: %s", path, status, text)
	}
	w.check(json.Unmarshal(text, reply))
}

// send sends a request to the admin server: a POST with body as JSON, or a GET if body is nil.
func (w running) send(path string, body any) (status int, text []byte) {
	w.t.Helper()
	method, data := http.MethodGet, []byte(nil)
	if body != nil {
		encoded, err := json.Marshal(body)
		w.check(err)
		method, data = http.MethodPost, encoded
	}
	request, err := http.NewRequestWithContext(w.ctx, method, w.AdminURL()+"/admin/"+path, bytes.NewReader(data))
	w.check(err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	w.check(err)
	text, err = io.ReadAll(response.Body)
	w.check(errors.Join(err, response.Body.Close()))
	return response.StatusCode, text
}

// SPDX-License-Identifier: MIT

package server

import (
	"bytes"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/examples/mmo/game"
)

// GMToken returns the value of the header X-GM-Token for POST /api/gm and POST /api/reload.
//
// Deprecated: use the console at ConsoleURL.
func (s *Server) GMToken() string { return s.gmToken }

// gmRoute checks the token of a deprecated route. Every error of serve has status 400.
func (s *Server) gmRoute(serve func(http.ResponseWriter, *http.Request, *Instance) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("X-GM-Token")), []byte(s.gmToken)) != 1 {
			http.Error(w, "X-GM-Token must be the token that the server printed at its start", http.StatusForbidden)
			return
		}
		i, err := s.node()
		if err == nil {
			err = serve(w, r, i)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	}
}

// reloadRequest is the deprecated form of POST /admin/tables/reload.
func reloadRequest(w http.ResponseWriter, r *http.Request, i *Instance) error {
	if _, err := forward(r, i, "/tables/reload", map[string]any{}); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// gmRequest is the deprecated form of POST /admin/api/call:
//
//	{"kind": "player", "player": "ann", "method": "Grant", "args": [100, 0, 0]}
//
// The actor is given by "player", a character's name, by "id" or by "key".
func gmRequest(w http.ResponseWriter, r *http.Request, i *Instance) error {
	var q struct {
		Kind, Method, Player, Key string
		ID                        int64
		Args                      []json.RawMessage
	}
	err := admin.ReadJSON(r, 64<<10, &q)
	if err == nil && q.Player != "" {
		q.ID, err = game.FindName(r.Context(), i.Node, q.Player)
	}
	if err != nil {
		return err
	}
	ref := troupe.ID(q.Kind, q.ID)
	if q.Key != "" {
		ref = troupe.Name(q.Kind, q.Key)
	}
	args := make([]string, len(q.Args))
	for n, a := range q.Args {
		args[n] = string(a)
	}
	result, err := forward(r, i, "/api/call", map[string]any{"ref": admin.FormatRef(ref), "method": q.Method, "args": args})
	if err != nil {
		return err
	}
	list, err := resultList(result, replyType(i.Node, q.Kind, q.Method))
	if err != nil {
		return err
	}
	admin.WriteJSON(w, map[string]any{"result": list})
	return nil
}

// replyType returns the struct of a handler's results.
func replyType(node *troupe.Node, kind, method string) reflect.Type {
	for _, k := range node.Kinds() {
		for _, m := range k.Methods {
			if k.Name == kind && m.Info().Name == method {
				return m.ReplyType()
			}
		}
	}
	return reflect.TypeFor[struct{}]()
}

// resultList converts the console's result to that of /api/gm: always a list, with ids as numbers.
func resultList(result json.RawMessage, reply reflect.Type) ([]json.RawMessage, error) {
	list := []json.RawMessage{result}
	if reply.NumField() != 1 {
		if err := json.Unmarshal(result, &list); err != nil || list == nil {
			return []json.RawMessage{}, err
		}
	}
	for n := range min(len(list), reply.NumField()) {
		if reply.Field(n).Type == reflect.TypeFor[int64]() {
			list[n] = bytes.Trim(list[n], `"`)
		}
	}
	return list, nil
}

// forward posts an action to a node's console, which audits it, and returns the result. The token
// has authorized the caller, so the request counts as one from this machine.
func forward(r *http.Request, i *Instance, path string, body map[string]any) (json.RawMessage, error) {
	body["why"] = "POST " + r.URL.Path + " from " + r.RemoteAddr
	data, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	local, err := http.NewRequestWithContext(r.Context(), http.MethodPost, "http://localhost"+path, bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	local.RemoteAddr = "127.0.0.1:0"
	local.Header.Set("Content-Type", "application/json")
	var response bodyWriter
	admin.Of(i.Node).ServeHTTP(&response, local)
	var reply struct {
		Result json.RawMessage
		Error  string
	}
	if err = json.Unmarshal(response.Bytes(), &reply); err == nil && reply.Error != "" {
		err = errors.New(reply.Error)
	}
	return reply.Result, err
}

// bodyWriter is an http.ResponseWriter that keeps only the body.
type bodyWriter struct{ bytes.Buffer }

func (*bodyWriter) Header() http.Header { return http.Header{} }

func (*bodyWriter) WriteHeader(int) {}

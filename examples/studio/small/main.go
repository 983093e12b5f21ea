// SPDX-License-Identifier: MIT

// Command small is a complete server for clients that behave like the JSON clients of the framework Leaf, over TCP and
// WebSocket. docs/start/existing-server.md has all of its code.
package main

import (
	"context"
	"net/http"
	"time"

	"github.com/coder/websocket"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

func main() { server.Main(assembly()) }

func assembly() server.Config {
	clients := gate.PartConfig{Clients: "127.0.0.1:8700", Dialog: dialog(2)}
	clients.Gate.Timeouts = gate.Timeouts{Idle: -1, Login: 10 * time.Minute}
	clients.Gate.Limits = gate.Limits{Pending: 10_000, FrameBytes: 2 + maxBody}
	return server.Config{
		Name: "small", HTTP: "127.0.0.1:8701",
		Kinds:     []troupe.Kind{troupe.Virtual[Player]("user")},
		Documents: []*orm.Type{orm.Document[Bag]("bag")},
		Parts: []server.Part{
			gate.Part(clients),
			server.Route("GET /{$}", http.HandlerFunc(serveWebSocket)),
		},
	}
}

func serveWebSocket(w http.ResponseWriter, r *http.Request) {
	ws, err := websocket.Accept(w, r, nil)
	if err != nil {
		return // Accept has responded
	}
	ctx := context.WithoutCancel(r.Context()) // the session outlives r
	conn := websocket.NetConn(ctx, ws, websocket.MessageBinary)
	ws.SetReadLimit(maxBody) // after NetConn, which removes the limit
	receive := func() ([]byte, error) {
		_, message, err := ws.Read(ctx)
		return message, err
	}
	g, _ := server.Shared[*gate.Gate](server.FromContext(ctx))
	_ = g.AttachConn(ctx, conn, receive, dialog(0)) // the gate logs failures
}

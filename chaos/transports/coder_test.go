// SPDX-License-Identifier: MIT

package transports

import (
	"context"
	"net/http"

	"github.com/coder/websocket"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

func serveCoder(w http.ResponseWriter, r *http.Request) {
	ws, err := websocket.Accept(w, r, nil)
	if err != nil {
		return // Accept has responded
	}
	ctx := context.WithoutCancel(r.Context()) // the session outlives r
	conn := websocket.NetConn(ctx, ws, websocket.MessageBinary)
	ws.SetReadLimit(64 << 10) // after NetConn, which removes the limit
	receive := func() ([]byte, error) {
		_, message, err := ws.Read(ctx)
		return message, err
	}
	g, _ := server.Shared[*gate.Gate](server.FromContext(ctx))
	_ = g.AttachConn(ctx, conn, receive, dialog) // the client is told
}

// SPDX-License-Identifier: MIT

package transports

import (
	"net"
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/server"
)

func serveGorilla(w http.ResponseWriter, r *http.Request) {
	ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has responded
	}
	ws.SetReadLimit(64 << 10)
	receive := func() ([]byte, error) {
		_, message, err := ws.ReadMessage()
		return message, err
	}
	ctx, conn := r.Context(), gorillaConn{ws.NetConn(), ws}
	g, _ := server.Shared[*gate.Gate](server.FromContext(ctx))
	_ = g.AttachConn(ctx, conn, receive, dialog) // the client is told
}

// A gorillaConn sends each Write as one message.
type gorillaConn struct {
	net.Conn
	ws *websocket.Conn
}

func (c gorillaConn) Write(p []byte) (int, error) {
	return len(p), c.ws.WriteMessage(websocket.BinaryMessage, p)
}

func (c gorillaConn) SetWriteDeadline(t time.Time) error {
	return c.ws.SetWriteDeadline(t)
}

// SPDX-License-Identifier: MIT

package gate

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"
)

// The WebSocket listener reads one HTTP request from each connection, without
// an http.Server. A server would add 50% to the CPU time of a login, and would
// not reuse the 8 KiB of buffers of a hijacked connection.

// maxHeaderBytes limits the header of an upgrade request. Browsers send all
// cookies of the domain, and proxies add headers. 64 KiB is twice what common
// proxies allow.
const maxHeaderBytes = 64 << 10

var requestReaders = sync.Pool{New: func() any { return bufio.NewReader(nil) }}

// serveWebSocket owns conn.
func (g *Gate) serveWebSocket(conn net.Conn) {
	if ws := g.readRequest(conn); ws != nil {
		g.start(ws, time.Now())
	}
}

// readRequest reads the upgrade request of a connection, and returns the
// WebSocket. If that fails, it closes the connection and returns nil.
func (g *Gate) readRequest(plain net.Conn) (ws *wsConn) {
	conn := plain
	if limit := g.cfg.Timeouts.Handshake; limit > 0 {
		_ = conn.SetDeadline(time.Now().Add(limit))
	}
	stop := context.AfterFunc(g.ctx, func() { _ = plain.Close() })
	defer stop()
	if g.cfg.TLS != nil {
		if conn = g.secure(conn); conn == nil {
			return nil
		}
	}
	limited := &io.LimitedReader{R: conn, N: maxHeaderBytes + 4<<10}
	r := requestReaders.Get().(*bufio.Reader)
	r.Reset(limited)
	a := &httpAnswer{conn: conn, r: r, header: make(http.Header, 4)}
	request, err := http.ReadRequest(r)
	switch {
	case err == nil:
		request = request.WithContext(context.WithValue(request.Context(), http.LocalAddrContextKey, conn.LocalAddr()))
		request.RemoteAddr = conn.RemoteAddr().String()
		ws = g.openWebSocket(a, request, true)
	case limited.N <= 0:
		http.Error(a, "the header is too large", http.StatusRequestHeaderFieldsTooLarge)
	case errors.Is(err, io.EOF): // nothing came: a health check
	default:
		g.explain(slog.LevelInfo, "http", "no HTTP request", "error", quote(err.Error()))
		http.Error(a, "no HTTP request", http.StatusBadRequest)
	}
	if !a.taken {
		a.finish(g.cfg.Timeouts.Linger)
	}
	r.Reset(nil)
	requestReaders.Put(r)
	return ws
}

// httpAnswer is the http.ResponseWriter for the single request of a connection.
// It supports Hijack.
type httpAnswer struct {
	conn   net.Conn
	r      *bufio.Reader
	header http.Header
	status int
	body   bytes.Buffer
	taken  bool
}

func (a *httpAnswer) Header() http.Header { return a.header }

func (a *httpAnswer) Write(p []byte) (int, error) { return a.body.Write(p) }

func (a *httpAnswer) WriteHeader(status int) { a.status = status }

func (a *httpAnswer) send() error {
	head := bytes.NewBuffer(make([]byte, 0, 256))
	fmt.Fprintf(head, "HTTP/1.1 %d %s\r\n", a.status, http.StatusText(a.status))
	_ = a.header.Write(head) // a bytes.Buffer does not fail
	head.WriteString("\r\n")
	head.Write(a.body.Bytes())
	_, err := a.conn.Write(head.Bytes())
	return err
}

// Hijack implements http.Hijacker. The returned reader is valid only until
// openWebSocket returns.
func (a *httpAnswer) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	a.taken = true
	return a.conn, &bufio.ReadWriter{Reader: a.r}, a.conn.SetDeadline(time.Time{})
}

// finish sends the buffered response, waits up to linger for the client to read
// it, and closes the connection.
func (a *httpAnswer) finish(linger time.Duration) {
	defer a.conn.Close()
	if a.status == 0 {
		return
	}
	a.header.Set("Connection", "close")
	a.header.Set("Content-Length", fmt.Sprint(a.body.Len()))
	half, ok := a.conn.(interface{ CloseWrite() error })
	if a.send() != nil || !ok || half.CloseWrite() != nil || linger <= 0 {
		return
	}
	_ = a.conn.SetReadDeadline(time.Now().Add(linger))
	_, _ = io.CopyN(io.Discard, a.conn, 64<<10)
}

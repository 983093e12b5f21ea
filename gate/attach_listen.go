// SPDX-License-Identifier: MIT

// The accept loop and the login dialog of attached connections.
//
// Stop ends a dialog's context and closes its connection, but does not wait for it: a Read can last as long as a slow Close.

package gate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/forwarded"
)

// A Dialog is the login of a game's own protocol. It reads the client's credentials from conn, and returns the arguments of
// Gate.Attach. It leaves the reply to a valid login to Framing.Welcome, because the gate can still refuse the player.
// To refuse a client, it writes its own response and returns an error.
//
// The gate closes conn after Timeouts.Login, and when it stops. ctx ends then, or when the Dialog returns. At a gate of Part,
// server.FromContext works with ctx. So does server.ClientAddr for a client of AttachListener or of an HTTP request.
// A Dialog must not read beyond the login, unless its Framing has Receive.
//
// The gate logs a failure as a warning, at a bounded rate, unless the client has closed the connection. The text of an
// error can contain a password, so the warning has only the error's type, and the level Debug has the text.
// To name the cause in the warning, return a *Goodbye without secrets. The gate does not send it to the client.
type Dialog func(ctx context.Context, conn net.Conn) (Identity, Framing, error)

var errTooManyDialogs = errors.New("gate: too many connections are logging in; see Limits.Pending")

// AttachListener accepts clients from l until Stop, and attaches each after its dialog. It returns at once. The gate owns l.
// It applies Config.TLS, the PROXY protocol and the limits per IP address, as ServeTCP does, and returns the same errors.
//
// A listener on UDP, such as that of KCP, gets no TLS. Stop closes it last, because its connections share its socket.
func (g *Gate) AttachListener(l net.Listener, dialog Dialog) error {
	if dialog == nil {
		_ = l.Close()
		return fmt.Errorf("%w: AttachListener needs a Dialog", ErrConfig)
	}
	limited, err := g.listen(l)
	if err != nil {
		return err
	}
	go func() { // it ends when the listener is closed
		defer limited.Close()
		for {
			conn, err := limited.Accept()
			if err != nil {
				return
			}
			go g.attachAccepted(conn.(*meteredConn), !limited.sharesSocket(), dialog)
		}
	}()
	return nil
}

func (g *Gate) attachAccepted(accepted *meteredConn, mayUseTLS bool, dialog Dialog) {
	if !accepted.admitLate() {
		return
	}
	var conn net.Conn = accepted
	if mayUseTLS {
		conn = g.secureInTime(conn)
	}
	if conn == nil {
		return
	}
	addr := ipOf(conn.RemoteAddr())
	isKnown := addr.IsValid() && !g.ips.Quota.Off() && !g.clients.Proxies.Contains(addr)
	ctx := forwarded.NewContext(context.Background(), forwarded.Client{Addr: addr, Known: isKnown})
	_ = g.AttachConn(ctx, conn, nil, dialog) // it logs failures
}

// AttachConn runs the dialog of one connection that was accepted elsewhere, and then calls Attach. It returns the error of
// either. The gate owns conn.
//
// receive may be nil. Otherwise it reads the messages of a WebSocket, and must follow the rules of Framing.Receive.
// The dialog then gets their bytes from conn.Read, and its Framing needs no Receive.
func (g *Gate) AttachConn(ctx context.Context, conn net.Conn, receive func() ([]byte, error), dialog Dialog) error {
	if g.stopped.Load() {
		closeSoon(conn)
		return ErrStopped
	}
	var messages *messageConn
	if receive != nil {
		messages = &messageConn{Conn: conn, receive: receive}
		conn = messages
	}
	who, framing, err := g.runDialog(ctx, conn, dialog)
	if err != nil {
		g.metrics.Refused("dialog")
		g.log.Debug("gate: connection refused", "remote", conn.RemoteAddr(), "reason", "dialog", "error", quote(err.Error()))
		closeSoon(conn)
		return err
	}
	if messages != nil && framing.Receive == nil {
		framing.Receive = messages.next
	}
	err = g.Attach(ctx, conn, who, framing)
	if errors.Is(err, ErrConfig) {
		g.failures.Log(g.log, slog.LevelWarn, "dialog", "gate: the result of a Dialog cannot be attached", "error", quote(err.Error()))
	}
	return err
}

// runDialog gives a client that the dialog refuses the time to read the response.
func (g *Gate) runDialog(ctx context.Context, conn net.Conn, dialog Dialog) (who Identity, framing Framing, err error) {
	defer g.pending.Add(-1)
	if !g.beginHandshake() {
		return who, framing, errTooManyDialogs
	}
	if g.cfg.withServer != nil {
		ctx = g.cfg.withServer(ctx)
	}
	ctx, cancel := within(ctx, g.cfg.Timeouts.Login)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	keepOpen := context.AfterFunc(ctx, func() { _ = conn.Close() })
	who, framing, err = g.callDialog(ctx, conn, dialog)
	slotOf(conn).Heard()
	if err != nil {
		g.logFailedDialog(conn, err, errors.Is(ctx.Err(), context.DeadlineExceeded))
		defer time.AfterFunc(max(g.cfg.Timeouts.Linger, time.Millisecond), cancel).Stop()
		_, _ = io.CopyN(io.Discard, conn, discardBytes) // an earlier Close could reset the connection
	}
	if !keepOpen() && err == nil {
		err = ctx.Err()
		g.logFailedDialog(conn, err, errors.Is(err, context.DeadlineExceeded))
	}
	return who, framing, err
}

// logFailedDialog limits each cause separately, so that frequent refusals do not hide another failure.
func (g *Gate) logFailedDialog(conn net.Conn, err error, isLate bool) {
	var key, cause string
	bye, isNamed := errors.AsType[*Goodbye](err)
	switch {
	case isLate:
		key, cause = "late", "no login within Timeouts.Login; raise it for a login screen, or check the format that the Dialog expects"
	case g.stopped.Load(), errors.Is(err, errInternal), hasClientLeft(conn, err): // callDialog has logged a panic
		return
	case isNamed:
		key, cause = bye.Reason, quote(strings.TrimSuffix(bye.Reason+": "+bye.Text, ": "))
	default:
		key = fmt.Sprintf("%T", rootCause(err))
		cause = "the Dialog has returned a " + key + "; the log level Debug shows its text"
	}
	g.failures.Log(g.log, slog.LevelWarn, "dialog "+key, "gate: login dialog failed", "remote", conn.RemoteAddr(), "cause", cause)
}

// hasClientLeft reports whether a dialog has failed because its client has closed the connection, as a health check does.
func hasClientLeft(conn net.Conn, err error) bool {
	if messages, ok := conn.(*messageConn); ok {
		return messages.failure != nil && errors.Is(err, messages.failure) // each WebSocket library has its own errors
	}
	_, isOfService := errors.AsType[*url.Error](err) // the dialog's own HTTP request has failed
	return !isOfService && (errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET))
}

// rootCause returns the first error that err wraps and that wraps no other.
func rootCause(err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) > 0 {
		return rootCause(joined.Unwrap()[0])
	}
	if inner := errors.Unwrap(err); inner != nil {
		return rootCause(inner)
	}
	return err
}

// callDialog survives a panic of the dialog.
func (g *Gate) callDialog(ctx context.Context, conn net.Conn, dialog Dialog) (who Identity, framing Framing, err error) {
	defer func() {
		if p := recover(); p != nil {
			g.failures.Log(g.log, slog.LevelWarn, "dialog", "gate: panic in Dialog, connection closed", "panic", quote(fmt.Sprint(p)), "stack", string(debug.Stack()))
			err = errInternal
		}
	}()
	return dialog(ctx, conn)
}

// A messageConn reads the messages of a connection as a stream, for its Dialog.
type messageConn struct {
	net.Conn
	receive func() ([]byte, error)
	unread  []byte
	failure error // of receive, during the Dialog
}

// Read returns bytes of one message.
func (c *messageConn) Read(p []byte) (n int, err error) {
	for len(c.unread) == 0 {
		c.unread, err = c.receive()
		if err != nil {
			c.failure = err
			return 0, err
		}
	}
	n = copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// next is Framing.Receive.
func (c *messageConn) next() ([]byte, error) {
	rest := c.unread
	if len(rest) == 0 {
		return c.receive()
	}
	c.unread = nil
	return rest, nil
}

// SPDX-License-Identifier: MIT

package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// socketUser is the key of the system user's name in contexts of requests over a socket.
type socketUser struct{}

// ServeUnix serves the admin server on a Unix socket at path, for the CLI. It returns as soon
// as the socket is listening. The socket closes when the node stops.
//
// Only the user of this process can open the socket (mode 0600). Requests over it have all
// permissions, and the audit log records the operating system's user name. ServeUnix replaces
// a stale socket file, and fails if another process is listening on it.
func (d *Desk) ServeUnix(path string) error {
	l, err := listenUnix(path)
	if err != nil {
		return fmt.Errorf("admin: socket: %w", err)
	}
	s := &http.Server{
		Handler:           d,
		ReadHeaderTimeout: 10 * time.Second,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, socketUser{}, userOf(c))
		},
	}
	go func() {
		if err := s.Serve(&removing{l, path}); !errors.Is(err, http.ErrServerClosed) {
			d.log.Error("admin: socket server failed", "path", path, "err", err)
		}
	}()
	context.AfterFunc(d.node.Inspect().Context(), func() {
		ctx, cancel := context.WithTimeout(context.Background(), closePatience)
		defer cancel()
		if s.Shutdown(ctx) != nil {
			_ = s.Close() // ends the remaining requests
		}
	})
	return nil
}

// closePatience is how long a request may take after the node has stopped.
const closePatience = time.Second

// listenUnix creates the socket in a private folder, sets its mode, and then moves it to path. Other users can
// therefore never open it.
func listenUnix(path string) (net.Listener, error) {
	if info, err := os.Lstat(path); err == nil {
		if info.Mode()&os.ModeSocket == 0 {
			return nil, fmt.Errorf("%s exists and is not a socket", path)
		}
		if c, err := net.DialTimeout("unix", path, time.Second); err == nil {
			_ = c.Close()
			return nil, fmt.Errorf("%s is in use by another process", path)
		}
	}
	dir, err := os.MkdirTemp(filepath.Dir(path), ".a")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	inside := filepath.Join(dir, "s")
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: inside, Net: "unix"})
	if err != nil {
		return nil, err
	}
	l.SetUnlinkOnClose(false)
	if err = os.Chmod(inside, 0o600); err == nil {
		err = os.Rename(inside, path)
	}
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// removing removes the socket when it is closed.
type removing struct {
	net.Listener
	path string
}

func (r *removing) Close() error {
	_ = os.Remove(r.path) // it may already be removed
	return r.Listener.Close()
}

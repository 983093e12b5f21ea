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

// ServeUnix serves the desk on a socket at path, for commands in a terminal. Only the user of
// this process may open it (mode 0600), and may do everything through it; the audit has the
// name that the system knows. A socket that a process has left behind is replaced, one that
// answers is not. It returns as soon as the socket is there, which ends with the node.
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
			d.log.Error("admin: the socket is closed", "path", path, "err", err)
		}
	}()
	context.AfterFunc(d.node.Inspect().Context(), func() {
		ctx, cancel := context.WithTimeout(context.Background(), closePatience)
		defer cancel()
		if s.Shutdown(ctx) != nil {
			_ = s.Close() // of requests that nobody waits for any more
		}
	})
	return nil
}

// closePatience is how long a request may take when the node has ended.
const closePatience = time.Second

// listenUnix makes the socket in a folder that nobody else can enter, and moves it to path
// when its mode is right: it is open to others at no moment.
func listenUnix(path string) (net.Listener, error) {
	if info, err := os.Lstat(path); err == nil {
		if info.Mode()&os.ModeSocket == 0 {
			return nil, fmt.Errorf("%s exists and is no socket", path)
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
	_ = os.Remove(r.path) // or somebody has done it
	return r.Listener.Close()
}

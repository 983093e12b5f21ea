// SPDX-License-Identifier: MIT

// Checks that precede the readiness of a successor. A platform stops the working server as soon as the
// successor is ready, which is before Node.Start returns and before any Part.Start.

package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/troupe-go/troupe/internal/identity"
)

// A routePlanner is shared by a part that calls Handle in the phase Start.
type routePlanner interface {
	// PlannedRoutes returns the patterns. It is called after the Setup of all parts.
	PlannedRoutes() []string
}

func (s *Server) allShared() []any {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.shared)
}

// checkPlannedRoutes finds the conflicts that Handle would find in the phase Start.
func (s *Server) checkPlannedRoutes() error {
	if s.public.listener == nil && !s.cfg.Offline {
		return nil
	}
	s.mu.Lock()
	patterns := slices.Clone(s.patterns)
	s.mu.Unlock()
	for _, v := range s.allShared() {
		if planner, ok := v.(routePlanner); ok {
			patterns = append(patterns, planner.PlannedRoutes()...)
		}
	}
	return catchBadRoute(func() {
		var mux http.ServeMux
		for _, pattern := range patterns {
			mux.Handle(pattern, http.NotFoundHandler())
		}
	})
}

// checkSocket repeats the steps of admin.Desk.ServeUnix without replacing the socket, which a
// predecessor on the same volume still uses.
func (s *Server) checkSocket() error {
	path := s.cfg.AdminSocket
	if path == "" || s.cfg.Offline {
		return nil
	}
	if err := s.createSocketFolder(); err != nil {
		return err
	}
	info, err := os.Lstat(path)
	switch {
	case err == nil && info.Mode()&fs.ModeSocket == 0:
		return fmt.Errorf("%s exists and is not a socket", path)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(path), ".a")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	l, err := net.Listen("unix", filepath.Join(dir, "s"))
	if err != nil {
		return err
	}
	return l.Close()
}

// startNode is Node.Start. Quit ends the wait of a successor, which would otherwise take the database only to exit.
func (s *Server) startNode(ctx context.Context) error {
	if s.handover == nil {
		return s.node.Start(ctx)
	}
	if err := s.checkSocket(); err != nil {
		return fmt.Errorf("admin: socket: %w; check -admin-socket", err)
	}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	beginWaiting := s.process.OnWait
	s.process.OnWait = func() {
		beginWaiting()
		watching.Go(func() {
			select {
			case <-s.done:
				cancel()
			case <-ctx.Done():
			}
		})
	}
	err := s.node.Start(ctx)
	if errors.Is(err, identity.ErrWaiting) && s.Err() != nil {
		return s.Err()
	}
	return err
}

// hasQuit reports whether Quit was called.
func (s *Server) hasQuit() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

// SPDX-License-Identifier: MIT

// Deploys of a standalone server on a shared database. Package internal/identity has the lease that decides
// which process serves. This file stops the game when a successor asks for the database, and successor.go
// answers players before and after this process serves.

package server

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/identity"
)

// errVacant ends a server that has handed over its database, when no process uses that database any more.
// A Config serves once, so only a restart of the program can serve again.
var errVacant = errors.New("the server that took over the database has ended; restart this one to serve again")

// handover is the state of a standalone server whose database is shared.
type handover struct {
	server  *Server
	process *identity.Process
	// gameSteps is the index of the first cleanup that a handover runs.
	gameSteps int

	asked   chan struct{} // holds a token when the server must give up the database
	serving chan struct{} // closed when the server has started, or has failed to
	// waitingSince and retiredAt are times in nanoseconds since 1970, and 0 before the event. The server
	// retires when it begins to hand over.
	waitingSince, retiredAt atomic.Int64
	isReplica               atomic.Bool  // it waits, and is known not to be part of a deploy
	requests                atomic.Int64 // of players, in progress
	held                    atomic.Int64 // of those, waiting for the start
	latePlayers             atomic.Bool  // players have come after the handover
	asks                    atomic.Bool  // it waits, and has asked for the database
	hasLoggedHost           atomic.Bool
	started                 atomic.Bool // set before serving is closed

	cancel  context.CancelFunc // ends the goroutine of finishStart; nil before it
	done    sync.WaitGroup
	stopErr error // of the handover; read it after done
}

// newProcess describes a standalone server to package identity.
func (s *Server) newProcess() *identity.Process {
	c, p := &s.cfg, identity.NewProcess()
	// A developer's "go run" is not in development mode, but must not take the database of a deployed server either.
	isLocal := c.publicSetting() == "" && c.URL == "" && c.Admin.Allow == nil
	p.Program = identity.Program{Game: c.Name, Host: hostOf(c.URL), Dev: c.Dev || isLocal, Build: string(identity.ReadBuild())}
	p.FormerHost, p.HasPlayers = hostOf(c.FormerURL), s.public.listener != nil
	if !c.Offline || c.DataDir != defaultDataDir {
		p.Dir = c.DataDir
	}
	p.Errors = errorlog.Of(c.Node.Logger).Export
	s.push("lock file", p.Release) // if the node is never created
	return p
}

func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil { // Config.complete refuses it
		return ""
	}
	return strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
}

// prepareHandover runs after the database is open, and before the Setup of the parts.
func (s *Server) prepareHandover() {
	if s.process == nil || s.db == nil || !identity.Of(s.db).Shared() {
		return
	}
	h := &handover{server: s, process: s.process, asked: make(chan struct{}, 1), serving: make(chan struct{})}
	h.gameSteps = len(s.cleanups)
	ask := func() {
		select {
		case h.asked <- struct{}{}:
		default:
		}
	}
	h.process.OnAsked, h.process.OnReplaced, h.process.OnWait = ask, ask, h.beginWaiting
	// The successor begins when the cleanups of Setup have run too.
	h.process.OutlastsNode = true
	s.push("lease", func(ctx context.Context) error {
		err := h.process.Release(ctx)
		if err != nil {
			s.cfg.Node.Logger.Warn("troupe: failed to release the database, a successor waits 3 s longer", "err", err)
		}
		return nil
	})
	s.handover = h
}

// inherit continues the work of the predecessor, when the node has started.
func (h *handover) inherit() {
	s, before := h.server, h.process.Predecessor()
	log := s.node.Logger()
	if h.waitingSince.Load() != 0 {
		log.Info("server: took over the database", "waited", time.Since(time.Unix(0, h.waitingSince.Load())).Round(time.Millisecond))
	}
	s.Go(h.fillIndexes)
	if before.Holder == "" {
		return
	}
	switch {
	case before.SameDisk:
	case before.Released:
		errorlog.Of(log).Import(before.Errors)
	default:
		log.Warn("server: the previous server has crashed, and this one does not have its -data",
			"lost", "unsaved changes of its last second, and its unacknowledged errors; see docs/reference/standalone.md")
	}
}

// fillIndexes corrects the documents that the predecessor has saved without the new columns.
func (h *handover) fillIndexes(ctx context.Context) error {
	db := identity.Of(h.server.db)
	err := db.FillIndexes(ctx, cmp.Or(h.process.Predecessor().Indexes, db.Indexes()))
	isStopping := ctx.Err() != nil // the next start repeats the work
	if err != nil && !isStopping && !errors.Is(err, identity.ErrNoTable) {
		h.server.node.Logger().Warn("server: failed to fill the new indexes; run the command reindex", "err", err)
	}
	return nil
}

// finishStart ends the wait of the held requests, and starts the goroutine that hands the database over.
func (h *handover) finishStart(started bool) {
	h.started.Store(started)
	close(h.serving)
	if !started {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	h.cancel = cancel
	h.done.Go(func() {
		select {
		case <-h.asked:
		case <-ctx.Done():
			return
		}
		h.retire()
		if h.process.AwaitVacancy(ctx, identity.Of(h.server.db), h.latePlayers.Load) == nil {
			h.server.Quit(errVacant)
		}
	})
}

// retire stops the game as Stop does, but keeps the listeners and the database. The process must not
// exit: a platform would restart it, and two replicas would take the database from each other in turn.
func (h *handover) retire() {
	s := h.server
	log := s.node.Logger()
	log.Info("server: handing the database over to its successor", "timeout", s.cfg.StopTimeout)
	h.retiredAt.Store(time.Now().UnixNano())
	s.ready.Store(false)

	s.mu.Lock()
	var steps []cleanup
	kept := s.cleanups[:h.gameSteps:h.gameSteps]
	for _, step := range s.cleanups[h.gameSteps:] {
		switch step.site {
		case nil:
			steps = append(steps, step)
		case &s.public:
			kept, steps = append(kept, step), append(steps, cleanup{owner: step.owner, run: h.awaitRequests})
		default:
			kept = append(kept, step)
		}
	}
	s.cleanups = kept
	s.mu.Unlock()

	ctx, cancel := context.WithTimeout(context.Background(), s.cfg.StopTimeout)
	defer cancel()
	h.stopErr = s.runCleanups(ctx, steps)
	if h.stopErr != nil {
		log.Error("server: the handover was incomplete", "err", h.stopErr)
	}
	log.Info("server: another process serves the database, waiting for the signal to stop", "note", identity.OneReplica)
}

// awaitRequests gives the requests of players the time that they have in a shutdown.
func (h *handover) awaitRequests(ctx context.Context) error {
	for end := time.Now().Add(requestGrace); h.requests.Load() > 0 && time.Now().Before(end) && ctx.Err() == nil; {
		time.Sleep(5 * time.Millisecond)
	}
	return nil
}

// end waits for a handover in progress, and returns its error. h may be nil.
func (h *handover) end() error {
	if h == nil || h.cancel == nil {
		return nil
	}
	h.cancel()
	h.done.Wait()
	return h.stopErr
}

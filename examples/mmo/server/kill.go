// SPDX-License-Identifier: MIT

package server

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/troupe-go/troupe/examples/mmo/game"
)

// restartAfter is how long a killed node stays down.
const restartAfter = 3 * time.Second

// ErrKill means that the node cannot be killed.
var ErrKill = errors.New("no such node, or too few other nodes are running to continue without it")

// Kill simulates the crash of a node: its connections break, its in-memory state is lost, and its peers get
// no notice. The node starts again after the time away.
func (s *Server) Kill(name string, away time.Duration) error {
	s.mu.Lock()
	index, voters := -1, 0 // voters counts those that keep running
	for n, i := range s.instances {
		switch {
		case i == nil:
		case i.Name == name:
			index = n
		case n < maxVoters:
			voters++
		}
	}
	// A failover needs a majority of the voters.
	if index < 0 || voters*2 <= min(len(s.instances), maxVoters) || s.closing {
		s.mu.Unlock()
		return ErrKill
	}
	victim := s.instances[index]
	s.instances[index] = nil
	s.background.Add(1)
	s.mu.Unlock()
	s.kills.Add(1)

	s.log.Warn("kill", "node", name)
	victim.plug.pull()
	killed := time.Now()
	go func() {
		defer s.background.Done()
		victim.Node.Abort()
		victim.Gate.Abort()
		victim.server.Abort()
		s.watchTakeover(killed)
		s.pause(away - time.Since(killed))
		s.restart(index)
	}()
	return nil
}

// watchTakeover records the time until every zone responds again.
func (s *Server) watchTakeover(killed time.Time) {
	for time.Since(killed) < time.Minute && !s.isClosing() {
		if s.allZonesAnswer() {
			s.mu.Lock()
			s.takeovers = append(s.takeovers, time.Since(killed))
			s.log.Warn("takeover", "after", time.Since(killed))
			s.mu.Unlock()
			return
		}
		s.pause(50 * time.Millisecond)
	}
}

func (s *Server) allZonesAnswer() bool {
	i, err := s.node()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	for _, id := range s.content.Tables().ZoneIDs {
		if _, err := game.ZoneOf(i.Node, id).Status(ctx); err != nil {
			return false
		}
	}
	return true
}

// restart starts the node again, and retries after errors.
func (s *Server) restart(index int) {
	for !s.isClosing() {
		ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
		i, err := s.start(ctx, index)
		cancel()
		if err == nil {
			s.mu.Lock()
			s.instances[index] = i
			s.mu.Unlock()
			s.log.Warn("restarted", "node", i.Name)
			return
		}
		s.log.Warn("restart", "node", s.name(index), "error", err)
		s.pause(time.Second)
	}
}

// pause sleeps unless the server stops.
func (s *Server) pause(d time.Duration) {
	if d <= 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-s.ctx.Done():
	}
}

func (s *Server) isClosing() bool { return s.ctx.Err() != nil }

// Roll restarts all nodes gracefully, one at a time. Clients move to another gate and actors are handed over,
// so players should not notice. A node whose shutdown fails is restarted too, and Roll returns its error at
// the end.
func (s *Server) Roll() (failed error) {
	for index := range s.cfg.Nodes {
		if i := s.takeOut(index); i != nil {
			failed = errors.Join(failed, s.renew(i, index))
			s.pause(time.Second)
		}
	}
	return failed
}

// takeOut removes a node from the running instances and returns it, or nil if it is down.
func (s *Server) takeOut(index int) *Instance {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := s.instances[index]
	if s.closing {
		return nil
	}
	s.instances[index] = nil
	return i
}

// renew stops a node gracefully, and starts it again.
func (s *Server) renew(i *Instance, index int) error {
	s.log.Warn("rolling", "node", i.Name)
	ctx, cancel := context.WithTimeout(s.ctx, 30*time.Second)
	err := i.stop(ctx, true)
	cancel()
	if err != nil {
		err = fmt.Errorf("%s: %w", i.Name, err)
	}
	s.restart(index)
	return err
}

// restartInBackground is Roll for one node.
func (s *Server) restartInBackground(index int) error {
	i := s.takeOut(index)
	if i == nil {
		return ErrDown
	}
	s.background.Add(1)
	go func() {
		defer s.background.Done()
		if err := s.renew(i, index); err != nil {
			s.log.Error("restart", "error", err)
		}
	}()
	return nil
}

// RollInBackground starts Roll without waiting for it. It does nothing while an earlier Roll is running.
func (s *Server) RollInBackground() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rolling || s.closing {
		return
	}
	s.rolling = true
	s.background.Add(1)
	go func() {
		defer s.background.Done()
		if err := s.Roll(); err != nil {
			s.log.Error("rolling restart", "error", err)
		}
		s.mu.Lock()
		s.rolling = false
		s.mu.Unlock()
	}()
}

// KillRandom kills one of the nodes.
func (s *Server) KillRandom() error {
	up := s.Instances()
	if len(up) == 0 {
		return ErrKill
	}
	return s.Kill(up[rand.IntN(len(up))].Name, restartAfter)
}

// Takeovers returns the time from each kill until all zones responded again, in milliseconds.
func (s *Server) Takeovers() []float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	times := make([]float64, 0, len(s.takeovers))
	for _, d := range s.takeovers {
		times = append(times, float64(d.Milliseconds()))
	}
	return times
}

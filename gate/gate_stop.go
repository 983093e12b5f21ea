// SPDX-License-Identifier: MIT

// A gate stops in two steps. endSessions needs the node, and awaitConnections waits for the clients.
// Part saves the players between the two.

package gate

import (
	"context"
	"sync"
	"time"
)

// beginStop ends the sessions, and starts both waits.
func (g *Gate) beginStop() {
	g.announce()
	sessions := g.snapshot()
	for _, s := range sessions {
		s.end(goodbyeShutdown)
	}
	g.cancel()
	g.writers.end()
	g.readers.End()
	if g.cfg.Lane != nil {
		_ = g.cfg.Lane.Close()
	}
	g.goWork(func() {
		for _, s := range sessions {
			s.awaitRunningRequest()
		}
	})
	go g.finishConnections()
}

func (s *session) awaitRunningRequest() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.running {
		s.changed.Wait()
	}
}

// finishConnections gives the connections time for their goodbyes, and then cuts them.
func (g *Gate) finishConnections() {
	cut := time.AfterFunc(2*g.cfg.Timeouts.Linger, g.cutConnections)
	g.wg.Wait()
	cut.Stop()
	g.closeListeners()
	g.exited.set()
}

// awaitConnections waits until all goroutines of the gate have exited. It cuts the connections if ctx ends first.
func (g *Gate) awaitConnections(ctx context.Context) error {
	select {
	case <-g.exited.done:
		return nil
	case <-ctx.Done():
		g.cutConnections()
		return ctx.Err()
	}
}

func (g *Gate) cutConnections() {
	for _, c := range g.openConns() {
		_ = c.Close()
	}
	g.closeListeners()
}

func (g *Gate) closeListeners() {
	for _, l := range g.openListeners() {
		_ = l.Close()
	}
}

// freePorts closes the listeners that share their socket, because a successor on the same machine needs their ports.
func (g *Gate) freePorts() {
	if len(g.openListeners()) > 0 {
		g.exited.waitFor(closeTime) // for the goodbyes to leave
		g.closeListeners()
	}
}

// A workCount counts the operations that use the node and wait for no client. Unlike with a sync.WaitGroup, an
// operation may begin during a wait.
type workCount struct {
	mu     sync.Mutex
	count  int
	waiter chan struct{} // closed when count reaches 0; may be nil
}

func (w *workCount) begin() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count++
}

func (w *workCount) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count--
	if w.count == 0 && w.waiter != nil {
		close(w.waiter)
		w.waiter = nil
	}
}

// idle returns a channel that is closed as soon as no operation runs. It has one caller.
func (w *workCount) idle() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	idle := make(chan struct{})
	if w.count == 0 {
		close(idle)
	} else {
		w.waiter = idle
	}
	return idle
}

// goWork runs f on a goroutine that both steps of Stop wait for.
func (g *Gate) goWork(f func()) {
	g.work.begin()
	g.wg.Go(func() {
		defer g.work.end()
		f()
	})
}

// workUnlessStopped is goWork for any caller.
func (g *Gate) workUnlessStopped(f func()) {
	g.work.begin() // before the check, so that Stop cannot miss f
	defer g.work.end()
	if g.enter() {
		defer g.wg.Done()
		g.goWork(f)
	}
}

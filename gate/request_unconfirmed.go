// SPDX-License-Identifier: MIT

// Request order across gates. Two nodes are two senders, whose messages have no order. A gate
// therefore releases a session only after the session's requests have run (GS4).

package gate

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
)

// unconfirmed lists the actors that may not have run a session's latest request yet, because
// the request was one-way or failed. A successful call confirms all earlier requests to its target.
type unconfirmed struct {
	own     uint64 // number of the latest request to the player's actor; 0 if confirmed
	routed  map[troupe.Ref]sentRequest
	pruneAt int // size of routed at which expired entries are removed
}

// sentRequest is the latest request to one actor.
type sentRequest struct {
	number uint64
	at     time.Time
}

const (
	// unconfirmedFor is how long a routed request counts as in transit. Nodes drop a message that
	// they cannot deliver much earlier.
	unconfirmedFor = 2 * time.Minute

	// confirmAtOnce is how many actors one session waits for at a time.
	confirmAtOnce = 64
)

func (u *unconfirmed) addRouted(target troupe.Ref, r sentRequest) {
	if u.routed == nil {
		u.routed = make(map[troupe.Ref]sentRequest)
	}
	if len(u.routed) >= u.pruneAt {
		u.prune(r.at)
	}
	u.routed[target] = r
}

func (u *unconfirmed) prune(now time.Time) {
	maps.DeleteFunc(u.routed, func(_ troupe.Ref, r sentRequest) bool { return now.Sub(r.at) > unconfirmedFor })
	u.pruneAt = 2*len(u.routed) + 8
}

// beginSend records that a request is about to go to the backend. It refuses a request that has
// timed out in a hook, because later requests may have run. here is as for execute.
func (s *session) beginSend(number uint64, target troupe.Ref, here *inlineCall) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case here != nil && !s.inline.is(here.number):
		return errInDoubt
	case target == s.who.Player:
		s.unconfirmed.own = number
	default:
		s.unconfirmed.addRouted(target, sentRequest{number, time.Now()})
	}
	return nil
}

// confirm records that the requests to target up to number have run.
func (s *session) confirm(number uint64, target troupe.Ref) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch u := &s.unconfirmed; {
	case target == s.who.Player && u.own == number:
		u.own = 0
	case u.routed[target].number == number:
		delete(u.routed, target)
	}
}

// confirmAllLocked waits until no request of a frozen session can run any more. It reports false
// if ctx or Timeouts.Call ends first. The session's lock is released meanwhile.
func (s *session) confirmAllLocked(ctx context.Context) bool {
	backend, ok := s.g.cfg.Backend.(*nodeBackend)
	if !ok {
		return true
	}
	u := &s.unconfirmed
	u.prune(time.Now())
	open := make(map[troupe.Ref]sentRequest, len(u.routed)+1)
	maps.Copy(open, u.routed)
	if u.own != 0 {
		open[s.who.Player] = sentRequest{number: u.own}
	}
	s.mu.Unlock()
	ctx, cancel := within(ctx, s.g.cfg.Timeouts.Call)
	defer cancel()
	var waits sync.WaitGroup
	slots := make(chan struct{}, confirmAtOnce)
	for target, r := range open {
		slots <- struct{}{}
		waits.Go(func() {
			defer func() { <-slots }()
			if err := backend.node.AwaitHandled(ctx, target); err != nil {
				s.g.log.Debug("gate: earlier requests have not run, session stays", "target", target, "error", err)
				return
			}
			s.confirm(r.number, target)
		})
	}
	waits.Wait()
	s.mu.Lock()
	return u.own == 0 && len(u.routed) == 0
}

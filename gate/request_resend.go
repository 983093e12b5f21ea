// SPDX-License-Identifier: MIT

package gate

import (
	"errors"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
)

// resend repeats a one-way request that the send queue has refused with err, because the client gets no error.
// The session's later requests wait, for at most Timeouts.Call. After that, the session does not wait again until a
// one-way request has been sent, so that one unreachable actor does not stop its other requests.
func (s *session) resend(err error, send func() error) error {
	limit := s.g.cfg.Timeouts.Call
	end := time.Now().Add(limit)
	pauses := backoff.Backoff{Min: 2 * time.Millisecond, Max: 100 * time.Millisecond}
	for errors.Is(err, troupe.ErrBackpressure) && !s.resendFailed.Load() {
		pause := backoff.Jitter(pauses.Next())
		isLate := limit > 0 && time.Until(end) < pause
		if isLate || s.g.pause(pause) != nil || s.g.find(s.id) != s {
			s.resendFailed.Store(true)
			break
		}
		err = send()
	}
	if err == nil {
		s.resendFailed.Store(false)
	}
	return err
}

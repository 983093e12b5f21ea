// SPDX-License-Identifier: MIT

// The receivers of dead letters, which the readers save for the list of lost.go.

package mq

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/postman"
)

// maxDeadReceivers bounds the size of the reader's second document; see pauseKey.
const maxDeadReceivers = 1000

// deadReceivers has the receivers of a partition that have dead letters. Any goroutine may call its methods.
type deadReceivers struct {
	mu   sync.Mutex
	list []postman.Place
	// added counts the calls of add, and seen is the state of the dead letter stream at the last refresh.
	added int
	seen  [2]uint64
}

func (d *deadReceivers) get() []postman.Place {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.list)
}

// add precedes the end of the message's delivery, so each saved state has the receiver as delayed, or in this list.
func (d *deadReceivers) add(to troupe.Ref) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.added++
	d.list = withReceiver(d.list, to)
}

func withReceiver(list []postman.Place, to troupe.Ref) []postman.Place {
	if place := (postman.Place{To: to}); len(list) < maxDeadReceivers && !slices.Contains(list, place) {
		return append(list, place)
	}
	return list
}

// refresh reads the list from the dead letter stream, if that has changed.
func (d *deadReceivers) refresh(ctx context.Context, s *stream) error {
	d.mu.Lock()
	added, seen, isEmpty := d.added, d.seen, len(d.list) == 0
	d.mu.Unlock()
	if isEmpty && s.part != mainStream { // the main reader has the dead letters that no reader has made
		return nil
	}
	info, err := s.dead.Info(ctx)
	if err != nil {
		return err
	}
	state := [2]uint64{info.State.Msgs, info.State.LastSeq}
	if state == seen && (isEmpty || info.State.Msgs > 0) {
		return nil
	}
	if info, err = s.dead.Info(ctx, jetstream.WithSubjectFilter(s.cfg.Name+deadSuffix+".>")); err != nil {
		return err
	}
	var list []postman.Place
	for _, subject := range slices.Sorted(maps.Keys(info.State.Subjects)) {
		if to, _, err := parseDead(subject); err == nil && !to.IsZero() && s.part.has(to) {
			list = withReceiver(list, to)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.added == added {
		d.list, d.seen = list, state
	}
	return nil
}

// SPDX-License-Identifier: MIT

package gate

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/internal/roomlink"
)

var _ roomlink.Gates = (*privateGates)(nil)

// Respond implements roomlink.Gates.
func (p *privateGates) Respond(ctx context.Context, nodes []string) bool {
	c := (*Cluster)(p)
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var calls sync.WaitGroup
	var silent atomic.Bool
	for _, node := range nodes {
		if !c.member(node) {
			continue
		}
		calls.Go(func() {
			_, err := troupe.Invoke(ctx, c.receiverOf(node), hasMethod, hasArgs{})
			if err != nil {
				silent.Store(true)
			}
		})
	}
	calls.Wait()
	return !silent.Load()
}

// PushesAtOnce implements roomlink.Gates.
func (*privateGates) PushesAtOnce(presence any) bool {
	p := presence.(*Presence)
	return p.hasSession() && p.certainty != verifying && p.settles.IsZero()
}

// RequestDeadline implements roomlink.Gates.
func (*privateGates) RequestDeadline(presence any) (deadline time.Time, ok bool) {
	requests := presence.(*Presence).requests
	if requests == nil {
		return deadline, false
	}
	return requests.deadline, !requests.deadline.IsZero()
}

// Push implements roomlink.Gates.
func (*privateGates) Push(from troupe.Caller, presence any, event int32, data []byte) error {
	return presence.(*Presence).push(from, newPush(from, event, data, false))
}

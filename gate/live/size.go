// SPDX-License-Identifier: MIT

// The limit of MaxBytes: the warning before a view reaches it, and the recovery afterward.

package live

import (
	"context"
	"time"

	"github.com/troupe-go/troupe/internal/shadow"
)

// retrySnapshotsAfter is the time from a change until a view checks whether its refused snapshots fit.
const retrySnapshotsAfter = time.Second

// A sizeWatch estimates a view's snapshot. The snapshot grows by about the bytes of the changes at most, so it is
// measured only when these could have reached the threshold of the warning.
type sizeWatch struct {
	headroom int  // bytes of changes until the next measurement
	warned   bool // once for each Show
	retrying bool // a timer runs
}

// noteSize warns above 3/4 of MaxBytes.
func (v *View) noteSize(size int, audience shadow.Audience, player string) {
	limit := v.options.maxBytes
	threshold := limit - limit/4
	v.size.headroom = max(threshold-size, limit/8)
	if size <= threshold || v.size.warned {
		return
	}
	v.size.warned = true
	v.log().Warn("live: snapshot is close to its limit", "actor", v.actor.Ref(), "type", v.subject.Type.String(),
		"bytes", size, "limit", limit, "largest", v.largest(audience, player))
}

// noteChanges counts a diff for the client that has received most of it. own has the entries of `each` maps.
func (v *View) noteChanges(want shadow.Audience, own map[string][]byte) {
	if want == 0 || v.size.warned {
		return
	}
	audience, player := shadow.All, v.player
	if want&shadow.Owner != 0 {
		audience = shadow.Owner
	}
	for key, changes := range own {
		if len(changes) > len(own[player]) {
			player = key
		}
	}
	v.size.headroom -= len(v.look.For(audience)) + len(own[player])
	if v.size.headroom < 0 {
		v.noteSize(v.measure(audience, player), audience, player)
	}
}

// measure returns the size of a snapshot.
func (v *View) measure(audience shadow.Audience, player string) int {
	b := v.typ.blank()
	defer v.typ.blanks.Put(b)
	return len(b.encode(v.typ.sight, v.subject.Live, audience, player))
}

// scheduleRetry is called after a change, when each viewer has got its snapshot or was refused.
func (v *View) scheduleRetry() {
	hasRefused := v.refused || v.group.len() < v.Len()
	if hasRefused && !v.size.retrying {
		v.size.retrying = true
		v.actor.After(retrySnapshotsAfter, v.retrySnapshots)
	}
}

// retrySnapshots makes the refused snapshots that now fit due at the end of this turn.
func (v *View) retrySnapshots(context.Context) {
	v.size.retrying = false
	limit := v.options.maxBytes
	if v.subject.Live == nil || v.measure(shadow.All, "") > limit {
		return
	}
	if v.refused && v.measure(shadow.Owner, v.player) <= limit {
		v.session, v.refused = 0, false
	}
	for player, who := range v.guests.viewers {
		if !v.group.has(who) && v.measure(shadow.All, keyOf(player)) <= limit {
			v.fresh = append(v.fresh, player)
		}
	}
}

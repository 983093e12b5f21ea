// SPDX-License-Identifier: MIT

package queue

import (
	"cmp"
	"context"
	"fmt"
)

// LastPosition returns the position of the newest stored message of an external stream, or zero. Messages of the same
// call of Submit may be missing before it. LastPosition fails with ErrNotReady, and blocks.
func (q *Queue) LastPosition(ctx context.Context, stream string) (last Position, _ error) {
	db := q.database()
	if db == nil {
		return last, errNoDatabase
	}
	for partition, count := 0, 1; partition < count; partition++ {
		var h head
		if _, err := db.tables.get(ctx, db.tables.log, headKey(partition), &h); err != nil {
			return last, notReady(err)
		}
		if partition == 0 && h.Era == 0 { // an import may still set the position
			return last, fmt.Errorf("%w: its log has not been created yet", ErrNotReady)
		}
		count = max(count, h.Target)
		if p := h.Streams[stream]; cmp.Or(cmp.Compare(p.Time, last.Time), cmp.Compare(p.Seq, last.Seq)) > 0 {
			last = p
		}
	}
	return last, nil
}

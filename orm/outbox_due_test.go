// SPDX-License-Identifier: MIT

package orm

import (
	"testing"
	"time"

	"github.com/troupe-go/troupe"
)

// TestDueAfterClockWasAhead: others look after a sender's letters within seconds, also when its
// last one was sent while the clock was a month ahead.
func TestDueAfterClockWasAhead(t *testing.T) {
	m := &mailer{field: new(Outbox)}
	m.box.SentAt = time.Now().Add(30 * 24 * time.Hour).UnixMicro()
	l := troupe.Letter{At: time.Now().UnixMicro()}
	m.number(&l)
	m.put([]troupe.Letter{l})
	if wait := time.Until(time.UnixMicro(int64(m.field.Due))); wait > dueAfter {
		t.Errorf("nobody looks after the letter for %v", wait)
	}
}

// SPDX-License-Identifier: MIT

// The receipts of jobs. Package jobs defines the invariants J1 to J6.

package orm

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/show"
	"github.com/troupe-go/troupe/internal/txn"
)

// Receipts records the jobs that have changed an actor; see docs/reference/jobs.md.
type Receipts struct {
	// Floor is the lowest number that a job may have. All jobs below it have ended.
	Floor uint64
	// Done has the numbers, from Floor upward, of the jobs whose step has committed.
	Done []uint64
}

// Sign implements txn.Visitable.
func (p *participant) Sign(ctx context.Context, v *txn.Visit, documents []reflect.Type) (txn.Outcome, error) {
	m := p.unit.mail
	if m == nil {
		return 0, fmt.Errorf("%w: a job needs an orm.Outbox in a document that the actor loads in OnActivate", troupe.ErrBadConfig)
	}
	stored, err := p.unit.isStored(ctx, documents)
	if err != nil {
		return 0, err
	}
	was := m.box.Jobs
	switch {
	case !v.Trial && slices.Contains(was.Done, v.Job):
		return txn.Repeated, nil
	case !stored || p.unit.visit.Provisional():
		return txn.Missing, nil
	case v.Trial:
		return 0, nil
	case v.Job < was.Floor:
		return txn.Closed, nil
	}
	now := Receipts{Floor: max(was.Floor, v.Floor)} // the before-image shares was.Done
	for _, job := range was.Done {
		if job >= now.Floor {
			now.Done = append(now.Done, job)
		}
	}
	now.Done = append(now.Done, v.Job)
	m.box.Jobs = now
	if m.box.Deleted { // a tombstone would be removed, and the receipt with it
		m.box.Deleted = false
		m.put(m.box.Out)
	}
	m.copyToDocument()
	return 0, nil
}

// describeRoom is the size at which Describe begins to truncate the lists and
// maps of a document.
const describeRoom = 4 << 20

// Describe implements txn.Visitable.
func (p *participant) Describe() json.RawMessage {
	u, parts := p.unit, make(map[string]any)
	for _, b := range u.docs {
		name := b.typ.name
		if b.key != u.key {
			name += "[" + b.key + "]"
		}
		describe := func() { parts[name] = show.Value(reflect.NewAt(b.typ.goType, b.live), describeRoom) }
		if b.typ.outboxAt(b.live) != nil {
			b.typ.withoutOutbox(b.live, describe) // encoded arguments may contain secrets
		} else {
			describe()
		}
	}
	messages := []string{}
	if u.mail != nil {
		for _, l := range u.mail.box.Out {
			text := l.Method
			if !l.To.IsZero() {
				text += " to " + l.To.String()
			}
			messages = append(messages, text)
		}
	}
	parts["durable messages"] = messages
	data, _ := json.Marshal(parts) // the values are JSON or strings
	return data
}

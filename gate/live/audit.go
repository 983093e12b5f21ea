// SPDX-License-Identifier: MIT

package live

import (
	"encoding/json"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/internal/show"
)

// A Change records one changed value.
type Change struct {
	At time.Time `json:"at"`
	// Path is "Gold", "Pos.X" in a struct, and "Bag[7]" or "Quests[2].Count" in a collection.
	Path string `json:"path"`
	// Before and After are the values as JSON, or null if the value is absent. Long values
	// are truncated.
	Before json.RawMessage `json:"before"`
	After  json.RawMessage `json:"after"`
	// Who is the field's visibility: "all", "owner", "each" or "nobody".
	Who string `json:"who"`
}

// Audit calls fn for each change of a field with `audit` in its live tag. If the type has
// no such field, Audit reports all synchronized fields. Secret fields are never reported.
//
// fn runs at the end of the turn that made the change, or soon after, so several
// assignments may form one Change. Changes in the last turn before deactivation are
// reported too. fn must return quickly, and may send messages.
//
// Audit is a debugging aid: it may report changes that are never saved. Package history keeps a record.
//
// Call Audit after Show. A second call replaces fn, and nil stops auditing.
func (v *View) Audit(fn func(Change)) {
	if v.subject.Live == nil {
		return // Show has failed, or was not called
	}
	v.trace().audit = fn
}

const (
	tracedText    = 512              // maximum bytes of a value
	tracedChanges = 64               // changes that are kept for the admin page
	traceFor      = 15 * time.Second // how long changes are recorded after the page's last request
)

// trace records the changes of a view while it has an audit function or its admin page is open.
type trace struct {
	audit  func(Change)
	tagged bool      // some fields are tagged audit, so only those are reported
	until  time.Time // until when changes are recorded for the admin page
	kept   []Change  // the newest last
}

// trace returns the view's trace. A new trace starts from the current values, or in a step or an
// atomic handler from the values that the clients have.
func (v *View) trace() *trace {
	if v.traced == nil {
		v.Now()
		tagged := slices.ContainsFunc(v.typ.sight.Details(), func(d shadow.Detail) bool { return d.Audited })
		v.traced = &trace{tagged: tagged}
	}
	return v.traced
}

// differences records the changes since the last diff, and returns those for the audit function. It must run
// before the next diff, which updates the shadow.
func (v *View) differences(now time.Time) []Change {
	t := v.traced
	if t == nil {
		return nil
	}
	if t.audit == nil && now.After(t.until) {
		v.traced = nil
		return nil
	}
	var found []Change
	details := v.typ.sight.Details()
	v.typ.sight.Differences(v.subject.Live, v.subject.Shadow, func(d shadow.Difference) {
		field := &details[d.Field]
		c := Change{At: now, Path: d.Path, Before: show.Value(d.Before, tracedText), After: show.Value(d.After, tracedText), Who: field.Who}
		if now.Before(t.until) {
			if len(t.kept) == tracedChanges {
				t.kept = slices.Delete(t.kept, 0, 1)
			}
			t.kept = append(t.kept, c)
		}
		if t.audit != nil && (field.Audited || !t.tagged) {
			found = append(found, c)
		}
	})
	return found
}

// report passes changes to the audit function, which may call the view's methods.
func (v *View) report(found []Change) {
	for _, c := range found {
		if v.traced == nil || v.traced.audit == nil {
			return
		}
		v.traced.audit(c)
	}
}

// Stats holds the counters of a View since Show.
type Stats struct {
	Viewers int           `json:"viewers"` // clients that see the data now
	Looks   uint64        `json:"looks"`   // number of diffs
	Time    time.Duration `json:"time"`    // time spent on diffs, including encoding and pushing
	Bytes   uint64        `json:"bytes"`   // pushed, counted for each client
	Clamped uint64        `json:"clamped"` // changes to floats that are NaN or out of range of their `step` or `pack`
}

// Stats returns what the view has cost.
func (v *View) Stats() Stats {
	s := v.stats
	s.Viewers = v.group.len()
	if v.owner() != nil && v.session != 0 && !v.refused {
		s.Viewers++
	}
	return s
}

// Picture describes a View for operators: its viewers, its size, and the changes since an
// operator opened the page.
type Picture struct {
	Type string `json:"type"`
	// Owner is true if the owner's client receives the view.
	Owner bool `json:"owner"`
	// Guests lists the first 100 other viewers. Watching is their total number.
	Guests   []string `json:"guests"`
	Watching int      `json:"watching"`
	// Changes are the most recent changes, newest first.
	Changes []Change `json:"changes"`
	// Bytes is the size of each field in a full snapshot.
	Bytes map[string]int `json:"bytes"`
	Stats Stats          `json:"stats"`
}

// pictureRoom bounds the changes of a Picture, in bytes.
const pictureRoom = 40 << 10

// picture describes the view, and makes it record changes for traceFor. It runs on the actor's turn.
func (v *View) picture() Picture {
	p := Picture{Owner: v.owner() != nil, Guests: []string{}, Watching: v.Len(), Changes: []Change{}}
	if v.subject.Live == nil {
		return p
	}
	now := time.Now()
	t := v.trace()
	t.until = now.Add(traceFor)
	p.Type, p.Stats = v.subject.Type.String(), v.Stats()
	p.Bytes = v.typ.sight.Sizes(v.subject.Live, reflect.New(v.subject.Type).UnsafePointer(), shadow.Owner, "")
	for player := range v.guests.viewers {
		p.Guests = append(p.Guests, admin.FormatRef(player))
	}
	slices.Sort(p.Guests)
	p.Guests = p.Guests[:min(len(p.Guests), 100)]
	room := pictureRoom
	for _, c := range slices.Backward(t.kept) {
		if room -= 150 + len(c.Path) + len(c.Before) + len(c.After); room < 0 {
			break
		}
		p.Changes = append(p.Changes, c)
	}
	return p
}

// SPDX-License-Identifier: MIT

// How the failures of commands follow their room through moves and restarts. Only another build ends them.

package room

import (
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/identity"
)

// A storedFailure is a commandFailure in a room's record.
type storedFailure struct {
	Player troupe.Ref
	Method int32
	Since  time.Time
}

func (r *roomCore) build() identity.Build {
	build, _ := troupe.Service[identity.Build](r)
	return build
}

// storeFailures copies the node's failures to the record.
func (r *roomCore) storeFailures() {
	d := &r.record.Data
	d.Failures, d.FailedBuild = nil, ""
	for _, f := range r.failures() {
		d.Failures = append(d.Failures, storedFailure{Player: f.Player, Method: f.Command.Method, Since: f.first.Round(0)})
		d.FailedBuild = r.build()
	}
}

// loadFailures copies the record's failures to the node. It must precede takeOver.
func (r *roomCore) loadFailures() {
	d := &r.record.Data
	if d.FailedBuild != r.build() {
		d.Failures = nil
	}
	var stored []commandFailure
	for _, f := range d.Failures {
		paused := d.isPaused() && f.Method == d.BrokenCommand
		stored = append(stored, commandFailure{
			Command: commandID{Kind: r.self.Kind, Method: f.Method}, Player: f.Player, first: earlier(f.Since, time.Now()), kept: time.Now(),
			paused: paused, mayBeFixed: d.isPaused() && !f.Since.After(r.service.started),
		})
	}
	if d.Node != r.Node().Name() { // after a panic, the node knows more than the record
		r.service.faulty.dropOthers(r.self, stored)
	}
	r.service.faulty.adopt(r.self, stored)
}

// retryAfterRestart ends the failures that a restart with another configuration may have fixed. It waits for
// the client of each player, which must repeat its move while the clock runs.
func (r *roomCore) retryAfterRestart() {
	r.service.faulty.drop(r.self, func(f commandFailure) bool { return f.mayBeFixed && r.viewers[f.Player].isConnected() })
}

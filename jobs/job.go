// SPDX-License-Identifier: MIT

// The stored state of a job, and its transitions.

package jobs

import (
	"slices"
	"time"

	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/txn"
)

// job is the document of a job.
type job struct {
	Name string `orm:"index"`
	// Number is what receipts store. Later jobs have higher numbers. It is 0 if the job does not exist.
	Number  uint64
	Spec    spec // without Keys, and without Args once the job has ended
	Digest  string
	Listed  int
	By, Why string

	Started, Ended time.Time
	Canceled       bool
	Paused         Cause

	// Cursor is the last key that was read. Scanned is set after the last page.
	Cursor           string
	Counted, Scanned bool
	// Each actor up to Cursor is in exactly one of Pending, Failures, Done and Skipped (J2).
	Pending              []pending
	Failures             []failure
	Total, Done, Skipped int64
	// InRow counts the errors of the step since its last success.
	InRow int
	// Covered is the progress that was made with all documents of the actors in view. It is kept only for a
	// kind with several documents. Versions that see only the document with the Outbox do not advance it.
	Covered progress `orm:"omitzero"`
}

type progress struct {
	Cursor  string
	Scanned bool
	Skipped int64
}

func (j *job) progress() progress { return progress{j.Cursor, j.Scanned, j.Skipped} }

// mayHaveMissed reports whether an earlier version may have passed over actors whose document with the
// Outbox was not stored. It has listed them as failed in a list, and skipped them under a filter.
func (j *job) mayHaveMissed() bool {
	switch {
	case j.Listed > 0:
		return false
	case len(j.Spec.Selection.Filters) > 0:
		return j.Covered.Skipped != j.Skipped
	}
	return j.Covered != j.progress()
}

// rescan begins again with the first actor. The receipts keep the step from committing twice (J1).
func (j *job) rescan() {
	j.Cursor, j.Counted, j.Scanned, j.Covered = "", false, false, progress{}
	j.Pending, j.Failures = nil, nil
	j.Total, j.Done, j.Skipped = 0, 0, 0
}

// pending is an actor that has to be visited.
type pending struct {
	Key string
	// Tries counts the visits without an outcome. Due is the earliest next one, in milliseconds since 1970.
	Tries int
	Due   int64
	// Retried is set if the actor has failed before. Another error is then no sign of a faulty step.
	Retried bool `json:",omitempty"`
}

type failure struct{ Key, Error string }

// list is the document with the keys of a job's list. It is separate because it never changes.
type list struct{ Keys []string }

// A visit without an outcome is repeated after 1, 2, 4, 8, 16 and 32 s. Then its actor has failed.
const (
	maxTries   = 7
	maxBackoff = time.Second << (maxTries - 2)
	// upgradeRetry is the pause between visits of an actor on a node whose build lacks the step. They are not counted.
	upgradeRetry = 5 * time.Second
)

func (p *pending) isDue(now time.Time) bool {
	wait := time.UnixMilli(p.Due).Sub(now)
	return wait <= 0 || wait > maxBackoff // the clock has jumped back
}

// pausedInEarlierVersions is job.Paused of a job that is not paused, but must not run in a version that
// finds actors only by the document with the Outbox. Such a version would end the job without the other
// actors (J2). It shows this text, and its Resume overrides it.
const pausedInEarlierVersions Cause = "this version may miss actors; the job continues after the upgrade"

func (j *job) isPaused() bool { return j.Paused != "" && j.Paused != pausedInEarlierVersions }

func (j *job) isOpen() bool { return j.Number != 0 && j.Ended.IsZero() }

// isVisited reports whether no actor is left to visit.
func (j *job) isVisited() bool { return j.Scanned && len(j.Pending) == 0 }

func (j *job) canRun() bool { return j.isOpen() && !j.isPaused() && !j.Canceled && !j.isVisited() }

func (j *job) visited() int64 { return j.Done + j.Skipped + int64(len(j.Failures)) }

// apply records the result of a round.
func (j *job) apply(r *round, now time.Time) {
	var rest []pending
	for _, p := range j.Pending {
		switch v := r.results[p.Key]; v.outcome {
		case notVisited:
			rest = append(rest, p)
		case done:
			j.Done++
		case skipped:
			j.Skipped++
		case failed:
			j.Failures = append(j.Failures, failure{p.Key, v.err})
		case outdated:
			p.Due = now.Add(upgradeRetry).UnixMilli()
			rest = append(rest, p)
		case unknown:
			p.Tries, p.Due = p.Tries+1, now.Add(time.Second<<p.Tries).UnixMilli()
			rest = append(rest, p)
		}
	}
	j.Pending, j.InRow = rest, r.inRow
	if r.pause != "" {
		j.Paused = r.pause
	}
	if p := r.page; p != nil {
		for _, key := range p.keys {
			j.Pending = append(j.Pending, pending{Key: key})
		}
		j.Cursor, j.Scanned = p.next, p.next == ""
		if !j.Counted {
			j.Total, j.Counted = p.total, true
		}
	}
	if known := j.visited() + int64(len(j.Pending)); j.Scanned || j.Total != 0 && j.Total < known {
		j.Total = known
	}
	if len(r.selection.Types) > 1 {
		j.Covered = j.progress()
	}
}

// retry makes the failed actors pending.
func (j *job) retry() {
	var again []pending
	for _, f := range j.Failures {
		again = append(again, pending{Key: f.Key, Retried: true})
	}
	j.Pending, j.Failures = slices.Concat(again, j.Pending), nil
}

// skipMissing counts the failed actors without a document as skipped. No fix lets them succeed, so
// MaxFailures of them would keep the job from the rest of its list.
func (j *job) skipMissing() {
	before := len(j.Failures)
	j.Failures = slices.DeleteFunc(j.Failures, func(f failure) bool { return f.Error == errMissing })
	j.Skipped += int64(before - len(j.Failures))
}

// end ends the job. The pending actors of a canceled job are dropped, unless a visit may have changed them.
func (j *job) end(now time.Time) {
	for _, p := range j.Pending {
		if p.Tries > 0 || p.Retried {
			j.Failures = append(j.Failures, failure{p.Key, "the job was canceled before the outcome was known"})
		}
	}
	j.Ended, j.Pending, j.Spec.Args = now, nil, nil
}

// status returns the stored part of the status. An open job that could run is Queued.
func (j *job) status(withFailures bool) Status {
	s := Status{
		Name: j.Name, Kind: j.Spec.Selection.Kind, Step: j.Spec.Step, Arguments: j.Spec.Shown,
		Where: shownFilters(j.Spec.Selection), Listed: j.Listed, By: j.By, Why: j.Why, State: Queued,
		Total: j.Total, Done: j.Done, Skipped: j.Skipped, Failed: int64(len(j.Failures)), Started: j.Started, Ended: j.Ended,
	}
	switch {
	case j.Canceled:
		s.State = Canceled
	case !j.Ended.IsZero():
		s.State = Done
	case j.isVisited():
		s.State = Incomplete
	case j.isPaused():
		s.stop(Paused, j.Paused)
	}
	if withFailures {
		for _, f := range j.Failures {
			s.Failures = append(s.Failures, Failure{admin.FormatRef(refOf(s.Kind, f.Key)), f.Error})
		}
	}
	return s
}

// visit returns the request for the job's actors.
func (j *job) visit(floor uint64) txn.Visit {
	return txn.Visit{Method: j.Spec.Step, Args: j.Spec.Args, Job: j.Number, Floor: floor}
}

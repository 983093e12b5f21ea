// SPDX-License-Identifier: MIT

// A singleton keeps one document per job. A job advances in rounds: a round visits the pending actors
// and reads the next page of keys. The singleton then saves the counters, the cursor and the new
// pending actors together. After a crash it repeats one round, and the receipts refuse the repeats.
//
// A page of keys is saved before it is visited, because a step may change the filtered field. Jobs use
// transactions and not durable messages, which report no outcome and would let a faulty handler block
// a player's later messages.

package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/internal/audit"
	"github.com/troupe-go/troupe/orm"
)

const kindName = "troupe.jobs"

// index is the singleton's own document.
type index struct {
	Last uint64 // the highest number of a job
	// Open has the names of the open jobs, by number.
	Open []string
	// Recent has the last jobs that have ended, newest first.
	Recent []Status
	// Generation is that of the cluster that ran the jobs last.
	Generation uint64
}

const (
	maxRecent = 50
	// maxLag is the txn.Selector.Lag at which jobs wait: with the default FlushEvery, a change is 5 s old.
	maxLag = 4 * time.Second
	// saveTimeout bounds a wait for the database on the singleton's turn.
	saveTimeout = 2 * time.Second
	// pollEvery is how often a job that cannot continue is checked.
	pollEvery = 500 * time.Millisecond
)

// runner is the singleton that stores the jobs and starts their rounds. All its documents are saved together.
type runner struct {
	troupe.Actor
	jobs  *Jobs
	index orm.Doc[index]
	// loaded has the open jobs, and the others until their documents are released.
	loaded []*entry
	poll   troupe.Timer

	// round is nil between rounds. running is its job.
	round   *round
	running *entry
	ctx     context.Context // of the rounds
	end     context.CancelFunc
	rounds  sync.WaitGroup
}

// entry is a job in memory.
type entry struct {
	name string
	doc  orm.Doc[job]
	list orm.Doc[list]

	pace    pace
	waiting Cause
	err     string    // behind waiting
	repeat  string    // the last actor without an outcome, and its error
	rate    float64   // actors per second, smoothed
	since   time.Time // the end of the last round; zero if the job has been idle
}

// OnActivate loads the open jobs.
func (r *runner) OnActivate(ctx context.Context) error {
	r.jobs, _ = of(r) // Join has provided it
	r.ctx, r.end = context.WithCancel(r.Node().Inspect().Context())
	r.Attach(ending{r})
	if err := r.index.Load(ctx, r); err != nil {
		return err
	}
	d := &r.index.Data
	for _, name := range slices.Clone(d.Open) {
		e, err := r.load(ctx, name)
		if err == nil && e.doc.Data.Listed > 0 {
			err = e.list.LoadKey(ctx, r, documentKey(name))
		}
		if err != nil {
			return err
		}
		if !e.doc.Data.isOpen() {
			r.Logger().Error("jobs: dropping an open job whose document is missing", "job", name)
			d.Open = slices.DeleteFunc(d.Open, func(open string) bool { return open == name })
		}
	}
	if generation := r.Fence().Generation; d.Generation != generation && len(d.Open) > 0 {
		becameCluster := d.Generation == 0 && generation == 1 // that is no recovery
		for _, e := range r.loaded {
			if e.doc.Data.canRun() && !becameCluster {
				e.doc.Data.Paused = CauseRestored
			}
		}
		d.Generation = generation
	}
	r.poll = r.After(time.Millisecond, r.advance)
	return nil
}

func documentKey(name string) string { return "job:" + name }

// load returns the entry of a name, whose job may not exist.
func (r *runner) load(ctx context.Context, name string) (*entry, error) {
	if e := r.find(name); e != nil {
		return e, nil
	}
	e := &entry{name: name, pace: pace{window: 1}}
	if err := e.doc.LoadKey(ctx, r, documentKey(name)); err != nil {
		return nil, err
	}
	r.loaded = append(r.loaded, e)
	return e, nil
}

func (r *runner) find(name string) *entry {
	if i := slices.IndexFunc(r.loaded, func(e *entry) bool { return e.name == name }); i >= 0 {
		return r.loaded[i]
	}
	return nil
}

// ending ends the round with the runner's instance. The next instance repeats that round.
type ending struct{ runner *runner }

func (ending) TurnEnd()                         {}
func (ending) Deactivate(context.Context) error { return nil }

func (e ending) InstanceEnded() {
	e.runner.end()
	e.runner.rounds.Wait()
	e.runner.jobs.open.Store(nil)
}

// advance saves the state, and starts the next round if it can.
func (r *runner) advance(ctx context.Context) {
	r.poll.Stop()
	defer r.publish()
	if r.round != nil {
		return
	}
	err := r.save(ctx)
	e := r.current()
	switch {
	case e == nil:
	case err != nil:
		e.wait(CauseDatabase, err.Error())
	case r.jobs.selector.Lag() > maxLag:
		e.wait(CauseDatabase, "")
	case r.begin(e):
		return
	case e.waiting != CauseUpgrade:
		e.wait(CauseActors, e.repeat)
	}
	if e != nil || err != nil {
		r.poll = r.After(pollEvery, r.advance)
	}
}

func (e *entry) wait(cause Cause, err string) {
	e.waiting, e.err, e.since = cause, cut(err, maxError), time.Time{}
}

// current returns the job that may run, or nil.
func (r *runner) current() *entry {
	for _, name := range r.index.Data.Open {
		if e := r.find(name); e.doc.Data.canRun() {
			return e
		}
	}
	return nil
}

// save ends the jobs that are complete, and makes all documents durable. A job must be durable before its
// first visit: if it were lost, its name could start again under another number (J4).
func (r *runner) save(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	for _, e := range r.loaded {
		d := &e.doc.Data
		if d.isOpen() && e != r.running && (d.Canceled || d.isVisited() && len(d.Failures) == 0) {
			r.close(d)
		}
	}
	for _, e := range slices.Clone(r.loaded) {
		if e.doc.Data.isOpen() {
			continue
		}
		if err := e.release(ctx); err != nil {
			return err
		}
		r.loaded = slices.DeleteFunc(r.loaded, func(other *entry) bool { return other == e })
	}
	return r.index.Save(ctx)
}

func (r *runner) close(j *job) {
	j.end(time.Now())
	d := &r.index.Data
	d.Open = slices.DeleteFunc(d.Open, func(name string) bool { return name == j.Name })
	d.Recent = slices.Insert(d.Recent[:min(len(d.Recent), maxRecent-1)], 0, j.status(false))
	r.Logger().Info("jobs: job ended", "job", j.Name, "canceled", j.Canceled, "done", j.Done, "skipped", j.Skipped, "failed", len(j.Failures))
}

// release deletes the list and unloads the job.
func (e *entry) release(ctx context.Context) error {
	err := e.list.Delete(ctx)
	if err == nil {
		err = e.list.Release(ctx)
	}
	if err != nil && !errors.Is(err, orm.ErrNotLoaded) {
		return err
	}
	return e.doc.Release(ctx)
}

// begin starts a round. It reports false if all pending actors wait for a later visit.
func (r *runner) begin(e *entry) bool {
	d, now, size := &e.doc.Data, time.Now(), r.jobs.pageSize()
	selection := d.Spec.Selection
	selection.Types = r.jobs.documentTypes(selection.Kind)
	if len(selection.Types) > 1 && d.mayHaveMissed() {
		r.Logger().Info("jobs: scanning again for actors that an earlier version may have missed", "job", d.Name, "done", d.Done)
		d.rescan()
	}
	floor := r.find(r.index.Data.Open[0]).doc.Data.Number
	next := &round{
		jobs: r.jobs, selection: selection, request: d.visit(floor), listed: d.Listed > 0, list: e.list.Data.Keys,
		count: !d.Counted, cursor: d.Cursor, pace: e.pace, inRow: d.InRow, room: MaxFailures - len(d.Failures),
		origin: audit.Job{Name: d.Name, User: d.By, Why: d.Why},
	}
	repeats := 0
	for _, p := range d.Pending {
		if p.Due != 0 {
			repeats++
		}
		if len(next.batch) < size && p.isDue(now) {
			next.batch = append(next.batch, p)
		}
	}
	// During an outage, the job must not move all of its actors into Pending.
	next.read = !d.Scanned && repeats < maxPage && len(d.Pending)-len(next.batch)-repeats < size
	if len(next.batch) == 0 && !next.read {
		return false
	}
	if e.since.IsZero() {
		e.since = now
	}
	proceed, stop := context.WithCancel(r.ctx)
	r.round, r.running, next.stop = next, e, stop
	r.rounds.Go(func() {
		defer stop()
		next.run(r.ctx, proceed)
		if r.ctx.Err() == nil {
			_ = r.Do(r.finish) // if the instance has ended, the next one repeats the round
		}
	})
	return true
}

// finish records the round that has ended.
func (r *runner) finish(ctx context.Context) {
	e, ended, now := r.running, r.round, time.Now()
	r.round, r.running = nil, nil
	d := &e.doc.Data
	before := d.visited()
	d.apply(ended, now)
	e.pace = ended.pace
	if took := now.Sub(e.since).Seconds(); took > 0 && len(ended.batch) > 0 {
		rate := float64(d.visited()-before) / took
		if e.rate > 0 {
			rate = 0.8*e.rate + 0.2*rate
		}
		e.rate = rate
	}
	if e.since = now; !d.canRun() {
		e.since = time.Time{}
	}
	if ended.pause != "" {
		r.Logger().Warn("jobs: job paused", "job", d.Name, "cause", ended.pause, "failed", len(d.Failures),
			"remedy", "correct the errors that the command \"job show\" lists, and then retry the job")
	}
	if e.waiting != CauseUpgrade || !slices.ContainsFunc(d.Pending, func(p pending) bool { return p.Due != 0 }) {
		e.waiting, e.err = "", ""
	}
	for key, v := range ended.results {
		if v.outcome == outdated {
			e.wait(CauseUpgrade, v.err)
		} else if v.outcome == unknown {
			e.repeat = admin.FormatRef(refOf(d.Spec.Selection.Kind, key)) + ": " + v.err
		}
	}
	if err := ended.readErr; err != nil && !errors.Is(err, context.Canceled) {
		cause := CauseDatabase
		if errors.Is(err, orm.ErrUnknownType) || errors.Is(err, orm.ErrQuery) {
			cause = CauseUpgrade
		}
		e.wait(cause, err.Error())
		r.publish()
		r.poll = r.After(pollEvery, r.advance)
		return
	}
	r.advance(ctx)
}

// status returns the stored status of a job, completed with what only the runner knows.
func (r *runner) status(e *entry, withFailures bool) Status {
	s := e.doc.Data.status(withFailures)
	switch {
	case e != r.current():
	case e.waiting != "":
		s.stop(Waiting, e.waiting)
		s.Error = e.err
	default:
		if s.State = Running; e.rate >= 0.01 && s.Total > 0 {
			s.Remaining = time.Duration(float64(s.Total-e.doc.Data.visited()) / e.rate * float64(time.Second))
		}
	}
	return s
}

func (r *runner) open() (all []Status) {
	for _, name := range r.index.Data.Open {
		all = append(all, r.status(r.find(name), false))
	}
	return all
}

// publish updates the node's findings and metrics.
func (r *runner) publish() {
	all := r.open()
	r.jobs.open.Store(&all)
}

// notFound is the error for an unknown name.
func notFound(name string) error { return fmt.Errorf("%w: %q", ErrNotFound, name) }

// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"slices"
)

// fencing reports whether a fence is still on its way.
func (u *unit) fencing() bool {
	for _, b := range u.docs {
		b.install = b.install.again()
		if b.install != nil && !b.install.idle && !b.install.isDone() {
			return true
		}
	}
	return false
}

// awaitFences waits for the fences of all documents: a group that overtakes them would be refused.
func (u *unit) awaitFences(ctx context.Context) error {
	for _, b := range u.docs {
		if b.install == nil || b.install.idle {
			continue
		}
		err := u.db.fences.await(ctx, b.install)
		if err != nil && !b.install.isDone() {
			return fmt.Errorf("save %s: %w: %w", u.key, ErrUnsaved, err)
		}
		if b.install = b.install.again(); b.install.idle {
			continue // it goes with the group
		}
		if b.install.lost() {
			u.fenced()
		}
		if err != nil {
			return fmt.Errorf("save %s: %w", u.key, err)
		}
		b.install = nil
	}
	return nil
}

// awaitOwnFences waits for the fences of the documents that the owner has loaded
// before: an older owner may not write them while it loads the next.
func (u *unit) awaitOwnFences(ctx context.Context) error {
	for _, b := range u.docs {
		if err := u.awaitFence(ctx, b); err != nil {
			return err
		}
	}
	return nil
}

func (u *unit) awaitFence(ctx context.Context, b *binding) error {
	if b.install = b.install.again(); b.install == nil {
		return nil
	}
	b.install.start(u.db)
	if err := u.db.fences.await(ctx, b.install); err != nil {
		return err
	}
	b.install = nil
	return nil
}

// start sends an idle fence by itself.
func (in *install) start(db *DB) {
	if in.idle {
		in.idle = false
		db.fences.push(in)
	}
}

// takeFences returns the idle fences of all documents, which go with the next group.
func (u *unit) takeFences() (fences []*install) {
	for _, b := range u.docs {
		if b.install != nil && b.install.idle {
			b.install.idle = false
			u.db.fences.expect(b.install)
			fences = append(fences, b.install)
		}
	}
	return fences
}

// installFirst installs the fences that came with jobs, and returns the jobs whose
// owners still have their rows. The others are over. With an error, nothing is known
// about some fences.
func (db *DB) installFirst(jobs []*job) ([]*job, error) {
	var fences []*install
	came := false
	for _, j := range jobs {
		came = came || len(j.fences) > 0
		for _, in := range j.fences {
			if !in.isDone() {
				fences = append(fences, in)
			}
		}
	}
	if !came {
		return jobs, nil
	}
	for part := range slices.Chunk(fences, maxFences) {
		if err := db.installOnce(part, db.cfg.SaveTimeout); err != nil {
			return jobs, err
		}
	}
	var current []*job
	for _, j := range jobs {
		if err := j.lostFence(); err != nil {
			j.finish(fmt.Errorf("save %s: %w", j.unit.key, err))
			continue
		}
		current = append(current, j)
	}
	return current, nil
}

// lostFence says why a job's owner may not write, if so.
func (j *job) lostFence() error {
	for _, in := range j.fences {
		if in.err != nil {
			return in.err
		}
	}
	return nil
}

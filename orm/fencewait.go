// SPDX-License-Identifier: MIT

package orm

import (
	"context"
	"fmt"
	"slices"
)

// fencing reports whether a fence of the owner is in flight. It also renews
// rejected fences; see install.again.
func (u *unit) fencing() bool {
	for _, b := range u.docs {
		b.install = b.install.again()
		if b.install != nil && !b.install.idle && !b.install.isDone() {
			return true
		}
	}
	return false
}

// awaitFences waits for the fences that are in flight, because the database
// would refuse a group that arrived before them. Idle fences are left for the
// group.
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

// awaitOwnFences installs the fences of all documents that are already loaded,
// including idle fences, and waits for them. An older owner then cannot write
// those documents while this owner loads another.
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

// start sends an idle fence without waiting for a group.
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

// installFirst installs the fences that the jobs carry, and returns the jobs
// whose owners still own their rows. It fails the other jobs. If it returns an
// error, the outcome of some fences is unknown.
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

// lostFence returns the error of the job's first failed fence, or nil.
func (j *job) lostFence() error {
	for _, in := range j.fences {
		if in.err != nil {
			return in.err
		}
	}
	return nil
}

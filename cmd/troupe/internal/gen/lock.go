// SPDX-License-Identifier: MIT

package gen

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// A unit is a package with the records of its earlier releases.
type unit struct {
	pkg        *model.Package
	old        *lock.File
	origins    []string // the directories from which entries have moved into old
	removal    string   // names the deletion, if entries of old come from a lock file that only git has
	lost       lock.Losses
	hasHistory bool // git has earlier versions of the lock file
	isShallow  bool // lost comes from a shallow clone
}

func (u *unit) lockName() string { return filepath.Join(u.pkg.Dir, lock.FileName) }

func (u *unit) moveFrom(from *unit) lock.Move {
	return lock.Move{From: from.pkg, FromLock: from.old, To: u.pkg, ToLock: u.old}
}

func (u *unit) takeOver(from *unit) error {
	u.origins = append(u.origins, from.pkg.Dir)
	return u.moveFrom(from).Apply()
}

// A review has the next lock of a unit, and the changes that the flags do not confirm.
type review struct {
	now *lock.File
	// conflict explains why the methods in contested have no number. The other fields are then empty.
	conflict     error
	contested    []string
	refusals     []stored.Refusal
	incompatible []string
	renames      []string // for -renamed
	// committedReuses are only warnings, because both meanings may be released.
	committedReuses []string
}

func (r *review) isRefused() bool {
	return r.conflict != nil || len(r.refusals)+len(r.incompatible) > 0
}

// review numbers the methods of the package, and compares it with its records. It can be repeated with other flags.
func (u *unit) review(o Options) (*review, error) {
	old, err := u.old.Clone()
	if err != nil {
		return nil, err
	}
	generated, err := generatedSource(u.pkg)
	if err != nil {
		return nil, err
	}
	conflict := old.Number(u.pkg, generated, u.lost, o.Renumber)
	if conflict != nil {
		return &review{conflict: conflict, contested: old.Contested()}, nil
	}
	old.FollowStructs(u.pkg)
	r := &review{now: lock.Of(u.pkg, old)}
	r.compare(u.pkg, old, o)
	for _, reuse := range r.now.RecordReuses(u.old, u.lost, o.Accept) {
		switch {
		case reuse.IsCommitted:
			r.committedReuses = append(r.committedReuses, reuse.Problem)
		case reuse.LossKey == "":
			r.incompatible = append(r.incompatible, reuse.Problem)
		case !o.acceptsLoss(reuse.LossKey):
			r.refusals = append(r.refusals, stored.Refusal{Key: stored.FlagName(reuse.LossKey), Text: reuse.Problem})
		}
	}
	if o.Accept {
		r.incompatible, r.committedReuses = nil, nil
	}
	return r, nil
}

func (r *review) compare(p *model.Package, old *lock.File, o Options) {
	documents := maps.Clone(old.Documents)
	maps.DeleteFunc(old.Documents, func(key string, _ *stored.Entry) bool { return o.acceptsLoss(key) })
	maps.DeleteFunc(old.Events, func(name string, _ *stored.Event) bool { return o.acceptsLoss(stored.EventKey(name)) })
	maps.DeleteFunc(old.Payloads, func(name string, _ []*stored.Shape) bool { return o.acceptsLoss(name) })

	r.now.Documents, r.refusals = old.Documents.Update(p.Documents)
	r.refusals = append(r.refusals, old.Events.Refusals(r.now.Events)...)
	r.refusals = append(r.refusals, old.Payloads.Refusals(r.now.Payloads)...)
	r.refusals = append(r.refusals, old.RefuseArguments(r.now, o.Renamed, o.AcceptLoss)...)
	r.incompatible = lock.Incompatible(old, r.now, documents)
	confirmed := lock.Confirmations{AcceptLoss: o.AcceptLoss, Renamed: o.Renamed, Renumber: o.Renumber}
	for _, change := range r.now.RecordConstants(p.Enums, old, confirmed) {
		if change.Stored {
			r.refusals = append(r.refusals, change.Refusal())
		} else {
			r.incompatible = append(r.incompatible, "constants of "+change.Key+": "+strings.Join(change.Problems, " "))
			r.renames = append(r.renames, change.Renames...)
		}
	}
	for _, refusal := range r.refusals {
		r.renames = append(r.renames, refusal.Renames...)
	}
}

func (o Options) acceptsLoss(key string) bool {
	return slices.Contains(o.AcceptLoss, stored.FlagName(key))
}

func reviewAll(units []*unit, o Options) (reviews []*review, err error) {
	for _, u := range units {
		r, err := u.review(o)
		if err != nil {
			return nil, err
		}
		reviews = append(reviews, r)
	}
	return reviews, nil
}

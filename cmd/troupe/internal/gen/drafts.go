// SPDX-License-Identifier: MIT

// Changes that affect only unreleased entries of a lock file. Package lockhistory defines drafts.

package gen

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/lockhistory"
)

// A draft belongs to a unit that is compared only with its protected entries.
type draft struct {
	record   *lockhistory.Drafts
	replaced []string
}

type drafts map[*unit]draft

// openDrafts removes the drafts from the units' earlier locks. It leaves a unit alone if its protected entries
// refuse the change, so that the commands in a refusal also work outside of "troupe dev".
func openDrafts(ctx context.Context, units []*unit, o Options, warnings io.Writer) drafts {
	if o.DevSession == "" || o.Check || hasMoves(units) {
		return nil
	}
	all := make(drafts)
	for _, u := range units {
		record, err := lockhistory.OpenDrafts(ctx, u.pkg.Dir, o.DevSession)
		if err != nil {
			fmt.Fprintf(warnings, "%s: warning: new entries count as released: %v\n", u.lockName(), err)
			continue
		}
		if now := u.nextLockAfter(record.Protected, o); now != nil && !u.hasCopiedNumbers() {
			all[u] = draft{record, u.old.ReplacedDrafts(record.Protected, now)}
			u.old = record.Protected
		}
	}
	return all
}

func hasMoves(units []*unit) bool {
	return slices.ContainsFunc(units, func(u *unit) bool { return len(u.origins) > 0 })
}

// hasCopiedNumbers reports whether u.old may have a kind from another package's lock file.
func (u *unit) hasCopiedNumbers() bool {
	own, err := lock.Read(u.pkg.Dir)
	return err != nil || len(own.Kinds) != len(u.old.Kinds)
}

// nextLockAfter returns the lock that would follow old, or nil if the change would not be accepted.
func (u *unit) nextLockAfter(old *lock.File, o Options) *lock.File {
	trial := *u
	trial.old = old
	r, err := trial.review(o)
	if err != nil || r.isRefused() {
		return nil
	}
	return r.now
}

// save follows a successful generation. It ends the drafts of all other units.
func (all drafts) save(units []*unit, warnings io.Writer) {
	for _, u := range units {
		var err error
		if d, ok := all[u]; ok {
			err = d.record.Save()
		} else {
			err = lockhistory.EndDrafts(u.pkg.Dir)
		}
		if err != nil {
			fmt.Fprintf(warnings, "%s: warning: cannot record which entries are drafts: %v\n", u.lockName(), err)
		}
		if replaced := all[u].replaced; len(replaced) > 0 {
			fmt.Fprintf(warnings, "%s: replaced these drafts, without converting their stored values:\n\t%s\n"+
				"If you have deployed them, undo the edit. If a development database no longer loads, delete that database.\n",
				u.pkg.Path, strings.Join(replaced, "\n\t"))
		}
	}
}

// withDraftAdvice adds a remedy to a refusal that concerns only uncommitted entries.
func withDraftAdvice(ctx context.Context, refusal error, units []*unit, o Options) error {
	if hasMoves(units) {
		return refusal
	}
	var files []string
	for _, u := range units {
		if u.nextLockAfter(u.old, o) != nil {
			continue
		}
		committed := lockhistory.BeforeUncommitted(ctx, u.pkg.Dir)
		if committed == nil || u.nextLockAfter(committed, o) == nil {
			return refusal
		}
		files = append(files, quote(u.lockName()))
	}
	if len(files) == 0 {
		return refusal
	}
	return fmt.Errorf("%w\n\nThese entries were never committed. If they were never deployed either, they are drafts, and need no tag or flag. "+
		"Discard them, and generate again:\n\tgit restore %s", refusal, strings.Join(files, " "))
}

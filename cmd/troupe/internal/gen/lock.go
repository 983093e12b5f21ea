// SPDX-License-Identifier: MIT

package gen

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// nextLock numbers the methods of p, and returns its new lock. It reports changes of the wire format only
// if no stored data is at risk, because their remedy, -accept, does not protect that data.
func nextLock(p *model.Package, o Options) (*lock.File, error) {
	old, err := lock.Read(p.Dir)
	if err != nil {
		return nil, err
	}
	generated, err := os.ReadFile(goFileName(p))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := old.Number(p, string(generated), o.Renumber); err != nil {
		return nil, fmt.Errorf("%s: %w", p.Path, err)
	}
	now := lock.Of(p, old)
	maps.DeleteFunc(old.Documents, func(key string, _ *stored.Entry) bool { return slices.Contains(o.AcceptLoss, key) })
	maps.DeleteFunc(old.Events, func(name string, _ *stored.Event) bool { return slices.Contains(o.AcceptLoss, stored.EventKey(name)) })

	var refusals []stored.Refusal
	now.Documents, refusals = old.Documents.Update(p.Documents)
	refusals = append(refusals, old.Events.Refusals(now.Events)...)
	refusals = append(refusals, old.RefuseArguments(now, o.Renamed, o.AcceptLoss)...)
	incompatible := lock.Incompatible(old, now)
	confirmed := lock.Confirmations{AcceptLoss: o.AcceptLoss, Renamed: o.Renamed, Renumber: o.Renumber}
	for _, change := range now.RecordConstants(p.Enums, old, confirmed) {
		if change.Stored {
			refusals = append(refusals, change.Refusal())
		} else {
			incompatible = append(incompatible, "constants of "+change.Key+": "+strings.Join(change.Problems, " "))
		}
	}
	switch {
	case len(refusals) > 0:
		return nil, lossError(p, refusals, o)
	case len(incompatible) > 0 && !o.Accept:
		return nil, incompatibleError(p, incompatible, o)
	}
	return now, nil
}

func lossError(p *model.Package, refusals []stored.Refusal, o Options) error {
	var texts []string
	o.AcceptLoss = slices.Clone(o.AcceptLoss)
	for _, r := range refusals {
		texts = append(texts, r.Text)
		o.AcceptLoss = append(o.AcceptLoss, r.Key)
	}
	return fmt.Errorf("%s: this change may lose stored data, according to %s:\n\n%s\n\n"+
		"Only if no database or queue holds such data and no released code sends it, for example before the first release, run instead:\n"+
		"\tgo tool troupe gen%s %[1]s",
		p.Path, filepath.Join(p.Dir, lock.FileName), strings.Join(texts, "\n\n"), o.confirmations())
}

func incompatibleError(p *model.Package, changes []string, o Options) error {
	return fmt.Errorf("%s: incompatible with %s:\n\t%s\nNodes and clients that run the old code could not communicate correctly with the new code. "+
		"Undo the edit, or run \"troupe gen -accept%s\" if no old node is running and no released client depends on this",
		p.Path, filepath.Join(p.Dir, lock.FileName), strings.Join(changes, "\n\t"), o.confirmations())
}

// confirmations returns the flags that the next run must repeat, because a refused run writes nothing. Each
// follows a space.
func (o Options) confirmations() (flags string) {
	add := func(flag string, names []string) {
		if len(names) > 0 {
			flags += " " + flag + " " + strings.Join(names, ",")
		}
	}
	add("-accept-loss", o.AcceptLoss)
	add("-renamed", o.Renamed)
	add("-renumber", o.Renumber)
	return flags
}

// SPDX-License-Identifier: MIT

// The text of a refusal, and the commands that override it.

package gen

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// refusal explains all refused changes of the units. It tries each command before it prints it, so a command
// has all necessary flags, and the text has all changes that these flags accept.
func refusal(units []*unit, o Options) error {
	var texts []string
	override, renamed := o, o
	for _, u := range units {
		found, err := u.explain(o)
		if err != nil {
			return err
		}
		texts = append(texts, found.texts...)
		override.Accept = override.Accept || found.flags.Accept
		override.AcceptLoss = union(override.AcceptLoss, found.flags.AcceptLoss...)
		override.Renumber = union(override.Renumber, found.flags.Renumber...)
		renamed.Renamed = union(renamed.Renamed, found.renames...)
	}
	reviews, err := reviewAll(units, renamed)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(reviews, (*review).isRefused) {
		texts = append(texts, "If only the names have changed, run:\n\t"+renamed.command())
	}
	var conditions []string
	if len(override.Renumber) > len(o.Renumber) {
		conditions = append(conditions, "the methods after -renumber are not released")
	}
	if len(override.AcceptLoss) > len(o.AcceptLoss) {
		conditions = append(conditions, "no database or queue holds such data")
	}
	if override.Accept != o.Accept || len(override.AcceptLoss) > len(o.AcceptLoss) {
		conditions = append(conditions, "no running node or released client depends on the old code")
	}
	texts = append(texts, "Only if "+strings.Join(conditions, " and ")+", for example before the first release, run:\n\t"+override.command())
	return errors.New(strings.Join(texts, "\n\n"))
}

// An explanation has the refused changes of one unit, and the flags that accept them.
type explanation struct {
	texts   []string
	flags   Options
	renames []string
}

// explain adds flags until the unit passes. Changes of the wire format come last, because -accept-loss covers some of them.
func (u *unit) explain(o Options) (explanation, error) {
	e := explanation{flags: o}
	for {
		r, err := u.review(e.flags)
		if err != nil || !r.isRefused() {
			return e, err
		}
		before := e.flags.command()
		e.renames = append(e.renames, r.renames...)
		var text string
		switch {
		case r.conflict != nil:
			text = r.conflict.Error()
			e.flags.Renumber = union(e.flags.Renumber, r.contested...)
		case len(r.refusals) > 0:
			text = fmt.Sprintf("this change may lose stored data, according to %s:", u.records())
			for _, refusal := range r.refusals {
				text += "\n\n" + refusal.Text
				e.flags.AcceptLoss = union(e.flags.AcceptLoss, refusal.Key)
			}
		default:
			text = fmt.Sprintf("incompatible with %s:\n\t%s", u.records(), strings.Join(r.incompatible, "\n\t"))
			e.flags.Accept = true
		}
		if e.flags.command() == before { // no flag overrides it
			return e, errors.New(u.pkg.Path + ": " + text)
		}
		e.texts = append(e.texts, u.pkg.Path+": "+text)
	}
}

// records names the lock files that u is compared with.
func (u *unit) records() string {
	if u.removal == "" {
		return u.lockName()
	}
	if _, err := os.Stat(u.lockName()); err != nil {
		return u.removal
	}
	return u.lockName() + " and " + u.removal
}

// union returns a copy of list with the names that it lacks.
func union(list []string, names ...string) []string {
	list = slices.Clone(list)
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

// command returns the command line that writes the files of o.
func (o Options) command() string {
	words := []string{"go tool troupe gen"}
	add := func(flag string, values ...string) {
		if value := strings.Join(values, ","); value != "" {
			words = append(words, flag, quote(value))
		}
	}
	if o.Accept {
		words = append(words, "-accept")
	}
	add("-accept-loss", o.AcceptLoss...)
	add("-renamed", o.Renamed...)
	add("-renumber", o.Renumber...)
	dir := o.Dir
	isGoGenerate := os.Getenv("GOFILE") != "" // which changes the user's working directory
	if absolute, err := filepath.Abs(dir); isGoGenerate && err == nil {
		dir = absolute
	}
	add("-dir", dir)
	add("-proto", o.Proto)
	add("-ts", o.TS)
	add("-cs", o.CS)
	add("-cs-namespace", o.CSNamespace)
	add("-go", o.Go)
	for _, pattern := range o.Patterns {
		words = append(words, quote(pattern))
	}
	return strings.Join(words, " ")
}

var plainWord = regexp.MustCompile(`^[\pL\pN_./,:+-]+$`)

// quote returns a word as the platform's shells need it.
func quote(word string) string {
	switch {
	case plainWord.MatchString(word):
		return word
	case runtime.GOOS == "windows":
		return `"` + word + `"`
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

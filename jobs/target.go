// SPDX-License-Identifier: MIT

package jobs

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/txn"
	"github.com/troupe-go/troupe/orm"
)

// Target selects the actors of a job. Create it with Over, All or Only.
type Target struct {
	document reflect.Type // nil: chosen by the fields of where
	where    []orm.FindOption
	all      bool
	only     []troupe.Ref
}

// Over selects the actors whose saved document T satisfies all of the given orm.Where options. It needs
// at least one.
func Over[T any](where ...orm.FindOption) Target {
	return Target{document: reflect.TypeFor[T](), where: where}
}

// All selects every stored actor of the step's kind, whichever of its documents exist.
func All() Target { return Target{all: true} }

// Only selects up to MaxListed actors of the step's kind. Repeats count once. An actor without a stored
// document is listed as failed, and is not activated.
func Only(actors ...troupe.Ref) Target { return Target{only: actors} }

// spec is the content of a job.
type spec struct {
	Selection txn.Selection
	Step      string
	Args      []byte `troupe:",secret"`
	Shown     string // Args as text
	// Keys is the sorted list, in the form of txn.Selector. It is empty for a filter.
	Keys []string
}

// digest identifies the content (J4).
func (s *spec) digest() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %x %q %q %q",
		s.Selection.Kind, s.Step, s.Args, s.Selection.Document, shownFilters(s.Selection), s.Keys)))
}

func shownFilters(s txn.Selection) (shown []string) {
	for _, f := range s.Filters {
		shown = append(shown, f.Shown)
	}
	return shown
}

// maxFilters bounds the size of a job's status.
const maxFilters = 16

// specify checks a step and a target.
func (j *Jobs) specify(step troupe.Step, t Target) (s spec, err error) {
	call, err := j.visitor.DescribeStep(step)
	switch {
	case err != nil:
		return s, err
	case len(call.Args) > MaxArgumentBytes:
		return s, fmt.Errorf("%w: the arguments have %d bytes, the limit of a job is %d", troupe.ErrTooLarge, len(call.Args), MaxArgumentBytes)
	case len(t.where) == 0 && len(t.only) == 0 && !t.all:
		return s, invalid("the job has no filter and no listed actor; to change every %s, select all explicitly", call.Kind)
	case len(t.where) > maxFilters:
		return s, invalid("the job has %d filters, the limit is %d", len(t.where), maxFilters)
	}
	s = spec{Step: call.Method, Args: call.Args, Shown: cut(call.Shown, 1000)}
	if s.Selection, err = j.selector.Select(j.kind(call.Kind), t.document, t.where); err != nil {
		return s, fmt.Errorf("%w: %w", troupe.ErrBadArguments, err)
	}
	s.Selection.Types = j.documentTypes(call.Kind)
	s.Keys, err = keysOf(call.Kind, t.only)
	return s, err
}

// kind returns a registered kind.
func (j *Jobs) kind(name string) troupe.KindInfo {
	kinds := j.node.Kinds()
	return kinds[slices.IndexFunc(kinds, func(k troupe.KindInfo) bool { return k.Name == name })]
}

// documentTypes returns the document types of a kind, or nil if this version does not have the kind.
func (j *Jobs) documentTypes(kind string) []reflect.Type {
	for _, k := range j.node.Kinds() {
		if k.Name == kind {
			return docfield.PersistentTypes(docfield.Of(k.Type))
		}
	}
	return nil
}

// keysOf returns the sorted keys of a list.
func keysOf(kind string, actors []troupe.Ref) (keys []string, err error) {
	for _, ref := range actors {
		key, err := keyOf(kind, ref)
		if err != nil {
			return nil, invalid("%v", err)
		}
		keys = append(keys, key)
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	size := 0
	for _, key := range keys {
		size += len(key)
	}
	if len(keys) > MaxListed || size > maxListBytes {
		return nil, fmt.Errorf("%w: the list has %d actors with keys of %d bytes, the limits are %d and %d; split it, or use a filter",
			troupe.ErrTooLarge, len(keys), size, MaxListed, maxListBytes)
	}
	return keys, nil
}

// keyOf returns the key of an actor without its kind.
func keyOf(kind string, ref troupe.Ref) (string, error) {
	if ref.Kind != kind || ref.Node != "" {
		return "", fmt.Errorf("%.80s is not an actor of kind %q", ref, kind)
	}
	key, err := orm.Key(ref)
	return strings.TrimPrefix(key, kind+"/"), err
}

// refOf is the inverse of keyOf.
func refOf(kind, key string) troupe.Ref {
	if name, ok := strings.CutPrefix(key, "@"); ok {
		return troupe.Ref{Kind: kind, Name: name}
	}
	id, _ := strconv.ParseInt(key, 10, 64) // keyOf or txn.Selector has made the key
	return troupe.ID(kind, id)
}

// cut returns text on one line, within a number of bytes.
func cut(text string, limit int) string {
	if len(text) > limit {
		text = text[:limit] + "…"
	}
	return strings.Map(func(r rune) rune { return max(r, ' ') }, strings.ToValidUTF8(text, ""))
}

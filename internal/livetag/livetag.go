// SPDX-License-Identifier: MIT

// Package livetag parses the `live:"..."` struct tags of state synchronization. The code
// generator and the runtime both use it, so they accept the same tags.
//
// The module cmd/troupe imports this package: treat its exported names as released.
package livetag

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/show"
)

// Who is the audience of a field, as its tag spells it. It is empty if no client sees the field.
type Who string

// The audiences.
const (
	All    Who = "all"
	Owner  Who = "owner"
	Team   Who = "team"
	Each   Who = "each" // a map in which each player sees only that player's entry
	Hidden Who = "-"    // no client sees the field or anything inside it
)

// NoMessages explains why a view refuses a protobuf message.
const NoMessages = "a view cannot synchronize a protobuf message: use plain fields, or send its changes in your own protocol with a live.Tracker"

// Tag holds the options of a field, including those inherited from the enclosing structs.
type Tag struct {
	Who   Who
	Audit bool
	Steps float64 // quantization steps per unit; 0 means exact
	Pack  bool
	Whole bool // the fields of its elements need no tags, at any depth
}

// Of is Parse for all tags of a field that is not inside an element. A secret field is Hidden, unless it has the option reveal.
func Of(field reflect.StructTag, outer Tag) (Tag, error) {
	if keepsSecret(field) {
		return Tag{Who: Hidden}, checkSecret(field)
	}
	return Parse(field.Get("live"), outer)
}

func keepsSecret(field reflect.StructTag) bool {
	isReveal := func(option string) bool { return strings.TrimSpace(option) == reveal }
	return show.Secret(field) && !slices.ContainsFunc(strings.Split(field.Get("live"), ","), isReveal)
}

func checkSecret(field reflect.StructTag) error {
	switch field.Get("live") {
	case "", string(Hidden), "audit":
		return nil
	}
	return errors.New("a secret field is not synchronized: remove its live tag, or use the live option reveal to hide it only from operators")
}

// Parse reads the tag of a field. The field inherits Who, Audit and Whole from outer, the tag of the
// enclosing struct, and may narrow the audience but not widen it.
func Parse(tag string, outer Tag) (Tag, error) {
	out := Tag{Who: outer.Who, Audit: outer.Audit, Whole: outer.Whole}
	if tag == "" || tag == inherit || tag == reveal {
		return out, nil
	}
	var named Who
	for part := range strings.SplitSeq(tag, ",") {
		part = strings.TrimSpace(part)
		step, isStep := strings.CutPrefix(part, "step=")
		switch who := Who(part); {
		case part == "audit":
			out.Audit = true
		case part == whole:
			out.Whole = true
		case part == reveal: // see Of
		case part == inherit:
			return out, errors.New("inherit must be the only option of the live tag")
		case part == "pack=16":
			out.Pack = true
		case isStep:
			var err error
			if out.Steps, err = parseStep(step); err != nil {
				return out, err
			}
		case who != All && who != Owner && who != Each && who != Team && who != Hidden:
			return out, fmt.Errorf("unknown option %q in the live tag: known are all, owner, each, team, audit, -, inherit, whole, reveal, step=, pack=16", part)
		case named != "":
			return out, fmt.Errorf("the live tag has both %s and %s", named, part)
		default:
			named, out.Who = who, who
		}
	}
	switch {
	case outer.Who == Owner && (named == All || named == Team), outer.Who == Team && (named == All || named == Owner):
		return out, errors.New("the tag has a wider audience than the tag of the enclosing struct; it may only narrow it")
	case out.Who == "" && !out.Audit && tag != whole:
		return out, errors.New("the live tag has no audience: add all, owner, each or team")
	}
	return out, nil
}

// parseStep reads "0.5" or "1/32" and returns the number of steps per unit.
func parseStep(s string) (float64, error) {
	num, den, isRatio := strings.Cut(s, "/")
	if !isRatio {
		den = "1"
	}
	a, errA := strconv.ParseFloat(strings.TrimSpace(num), 64)
	b, errB := strconv.ParseFloat(strings.TrimSpace(den), 64)
	if steps := b / a; errA == nil && errB == nil && steps > 0 && !math.IsInf(steps, 0) {
		return steps, nil
	}
	return 0, fmt.Errorf("step=%s is not a positive number or ratio, such as 0.5 or 1/32", s)
}

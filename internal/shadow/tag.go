// SPDX-License-Identifier: MIT

package shadow

import (
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
)

// tagOptions are what a field's `orm:"..."` tag says: options separated by
// commas.
//
//   - the field is left out: not stored, not compared
//     index       the field becomes a column that Find can use
//     name=gold   the field's name in the stored document
type tagOptions struct {
	skip, index bool
	name        string
}

// parseTag reads the value of an orm tag.
func parseTag(tag string) (tagOptions, error) {
	var opt tagOptions
	if tag == "" {
		return opt, nil
	}
	for _, part := range strings.Split(tag, ",") {
		name, isName := strings.CutPrefix(part, "name=")
		switch {
		case part == "-":
			opt.skip = true
		case part == "index":
			opt.index = true
		case isName && name != "":
			opt.name = name
		default:
			return opt, fmt.Errorf("unknown option %q in the orm tag: known are -, index, name=", part)
		}
	}
	return opt, nil
}

// liveTag is what a field's `live:"..."` tag says, with what those of the structs around it do.
type liveTag struct {
	who    Audience
	each   bool // a map of which each player sees the own entry
	audit  bool
	hidden bool    // with all that it holds
	steps  float64 // per 1
	pack   bool
}

// parseLive reads a tag. What it does not say is as for the struct around the field.
func parseLive(tag string, around liveTag) (liveTag, error) {
	out := liveTag{who: around.who, audit: around.audit}
	if tag == "" {
		return out, nil
	}
	said := ""
	for part := range strings.SplitSeq(tag, ",") {
		part = strings.TrimSpace(part)
		step, isStep := strings.CutPrefix(part, "step=")
		var who Audience
		switch {
		case part == "all":
			who = Owner | All
		case part == "owner":
			who = Owner
		case part == "team":
			who = Team
		case part == "each", part == "-":
		case part == "audit":
			out.audit = true
			continue
		case part == "pack=16":
			out.pack = true
			continue
		case isStep:
			var err error
			if out.steps, err = parseStep(step); err != nil {
				return out, err
			}
			continue
		default:
			return out, fmt.Errorf("unknown option %q in the live tag: known are all, owner, each, team, audit, -, step=, pack=16", part)
		}
		if said != "" {
			return out, fmt.Errorf("the live tag says both %s and %s", said, part)
		}
		said, out.who, out.each, out.hidden = part, who, part == "each", part == "-"
	}
	narrower := out.who&^around.who == 0 || out.who == Team && around.who&All != 0
	switch {
	case around.who != 0 && !narrower:
		return out, fmt.Errorf("the tag shows more than that of the struct around it, which may only be narrowed")
	case said == "" && out.who == 0 && !out.audit:
		return out, fmt.Errorf("the live tag does not say who sees the field: add all, owner, each or team")
	}
	return out, nil
}

// parseStep reads "0.5" or "1/32" and returns how many steps 1 has.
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
	return 0, fmt.Errorf("step=%s is no positive number or ratio, such as 0.5 or 1/32", s)
}

// wantsLive reports whether a field that no client can know says that it is shown.
func wantsLive(sf reflect.StructField) bool {
	if tag := sf.Tag.Get("live"); tag != "" && tag != "-" {
		return true
	}
	if !sf.Anonymous || sf.Type.Kind() != reflect.Struct {
		return false
	}
	for i := range sf.Type.NumField() {
		if wantsLive(sf.Type.Field(i)) {
			return true
		}
	}
	return false
}

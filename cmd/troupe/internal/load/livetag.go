// SPDX-License-Identifier: MIT

package load

import (
	"fmt"
	"go/types"
	"math"
	"reflect"
	"strconv"
	"strings"
)

// liveTag is what a field's `live:"..."` tag says, with what those of the structs around it do.
// The rules, and the words of the errors, are those of internal/shadow in troupe.
type liveTag struct {
	who   string // "all", "owner", "team", "each", "-", or "" for nobody
	audit bool
	steps float64 // per 1
	pack  bool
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
		switch {
		case part == "audit":
			out.audit = true
		case part == "pack=16":
			out.pack = true
		case isStep:
			var err error
			if out.steps, err = parseStep(step); err != nil {
				return out, err
			}
		case part != "all" && part != "owner" && part != "each" && part != "team" && part != "-":
			return out, fmt.Errorf("unknown option %q in the live tag: known are all, owner, each, team, audit, -, step=, pack=16", part)
		case said != "":
			return out, fmt.Errorf("the live tag says both %s and %s", said, part)
		default:
			said, out.who = part, part
		}
	}
	switch {
	case around.who == "owner" && (said == "all" || said == "team"), around.who == "team" && (said == "all" || said == "owner"):
		return out, fmt.Errorf("the tag shows more than that of the struct around it, which may only be narrowed")
	case said == "" && out.who == "" && !out.audit:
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
func wantsLive(f *types.Var, tag reflect.StructTag) bool {
	if live := tag.Get("live"); live != "" && live != "-" {
		return true
	}
	st, ok := f.Type().Underlying().(*types.Struct)
	if !ok || !f.Embedded() {
		return false
	}
	for i := range st.NumFields() {
		if wantsLive(st.Field(i), reflect.StructTag(st.Tag(i))) {
			return true
		}
	}
	return false
}

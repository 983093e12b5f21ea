// SPDX-License-Identifier: MIT

package shadow

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/troupe-go/troupe/internal/livetag"
)

// tagOptions are what a field's `orm:"..."` tag says: options separated by
// commas.
//
//   - the field is left out: not stored, not compared
//     index       the field becomes a column that Find can use
//     history     changes of the field are recorded
//     item        the field identifies its struct as a unique item, for history
//     omitzero    the field is not stored while it is zero; only for the documents of the library
//     name=gold   the field's name in the stored document
type tagOptions struct {
	skip, index   bool
	history, item bool
	omitZero      bool
	name          string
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
		case part == "history":
			opt.history = true
		case part == "item":
			opt.item = true
		case part == "omitzero":
			opt.omitZero = true
		case isName && name != "":
			opt.name = name
		default:
			return opt, fmt.Errorf("unknown option %q in the orm tag: known are -, index, history, item, name=", part)
		}
	}
	return opt, nil
}

// audienceOf returns the viewers that see the whole value of a field.
func audienceOf(who livetag.Who) Audience {
	switch who {
	case livetag.All:
		return Owner | All
	case livetag.Owner:
		return Owner
	case livetag.Team:
		return Team
	}
	return 0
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

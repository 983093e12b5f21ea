// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/ormtag"
	"github.com/troupe-go/troupe/internal/protomsg"
)

func ormTag(sf reflect.StructField) (ormtag.Tag, error) {
	return ormtag.Parse(sf.Name, sf.Tag.Get("orm"))
}

// isHidden reports whether clients do not receive a field of an element, whatever the tags around it are.
func isHidden(sf reflect.StructField) bool {
	decision, _ := livetag.InElement(sf.Tag) // a bad tag gives Omit
	return decision == livetag.Omit
}

// hasFields reports whether the tags of the fields of t apply.
func hasFields(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t != timeType && !protomsg.Is(t)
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

// wantsLive reports whether sf, or a field of a struct that it embeds, has a `live` tag other than
// "-".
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

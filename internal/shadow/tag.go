// SPDX-License-Identifier: MIT

package shadow

import (
	"reflect"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/ormtag"
)

func ormTag(sf reflect.StructField) (ormtag.Tag, error) {
	return ormtag.Parse(sf.Name, sf.Tag.Get("orm"))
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

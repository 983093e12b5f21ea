// SPDX-License-Identifier: MIT

package gate

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/troupe-go/troupe"
)

func TestFindSenderKinds(t *testing.T) {
	type (
		none    = struct{}
		session = struct{ S SessionRef }
		chat    = struct{ channels map[string]*Group }
		zone    = struct {
			troupe.Actor
			viewers []Viewer
		}
		player = struct {
			client Presence
			stored SessionRef
		}
	)
	event := &troupe.Method[struct{ E SessionEvent }, none]{Name: SessionMethod}
	for name, c := range map[string]struct {
		class               string
		actor               any
		method              troupe.AnyMethod
		claimed, everywhere bool
	}{
		"own session": {"virtual", new(player), event, false, false},
		"viewers":     {"virtual", new(zone), event, false, false},
		"field":       {"stub", new(chat), event, true, false},
		"parameter":   {"virtual", new(player), new(troupe.Method[session, none]), true, false},
		"result":      {"virtual", new(player), new(troupe.Method[none, session]), false, true},
		"no claim":    {"pool", new(chat), event, false, true},
	} {
		kind := troupe.KindInfo{Name: name, Class: c.class, Type: reflect.TypeOf(c.actor), Methods: []troupe.AnyMethod{c.method}}
		found := findSenderKinds([]troupe.KindInfo{kind})
		assert.Equal(t, c.claimed, found.claimed[name], name)
		assert.Equal(t, c.everywhere, found.everywhere, name)
	}
}

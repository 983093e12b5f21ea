// SPDX-License-Identifier: MIT

package shadow

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/livetag"
	"github.com/troupe-go/troupe/internal/show"
)

// An Audience is who sees a field.
type Audience uint8

// The audiences of a `live` tag. Fields for All are for the owner, too.
const (
	Owner Audience = 1 << iota // the client of the player whose data it is
	All                        // the others to whom it is shown
	Team                       // in a space: those of the entity's team
)

// A Sight is what of a struct is shown, and to whom: its fields with a `live` tag,
// compiled. It is made once per type and only read afterwards.
type Sight struct {
	root    *value
	edits   *Sight // see WithListEdits; nil in that one
	spots   []spot // nested structs are flattened; neighbours in memory are neighbours here
	details []Detail
	shallow []uint64 // the spots that memory alone can tell apart, as bits
	runs    []run
	groups  []group
	size    uintptr // of the struct
	first   []int32 // by word of it: the first spot that ends behind its begin
}

// A spot is a field that is shown or audited. Its structs do not count: their fields are spots.
type spot struct {
	offset uintptr
	front  uint64 // the tag with the wire type of plain values
	v      *value
	group  int32 // in Sight.groups, -1: none
	kind   kind
	width  uint8 // of a number, in bytes; 0: it is none
	who    Audience
	to     uint8 // in Look.out
	each   bool  // a map of which each player sees the own entry
	stored bool
	size   uintptr
	per    float32 // steps of a place, 2 packed floats with a tag of one byte; 0: it is none
}

// A Detail describes a field that is shown or audited, for people. A secret one has none.
type Detail struct {
	Path    string // "Gold", or "Place.X" in a struct
	Who     string // "all", "owner", "each", "team" or "nobody"
	Audited bool
	Secret  bool // for no eyes but those of Who
}

// A run is a range of spots that is compared as one block of memory, or one deep spot.
type run struct {
	from, to     int
	offset, size uintptr
	deep         bool
}

// A group is a struct inside the struct, on the wire.
type group struct {
	parent, depth int32
	tag           uint64
}

// A member is a field of a struct that is shown.
type member struct {
	number uint64
	offset uintptr
	name   string
	secret bool
	v      *value
}

// sightCompiler makes a Sight; open makes types that contain themselves an error.
type sightCompiler struct {
	plans compiler
	sight *Sight
	open  map[reflect.Type]bool // being compiled
	edits bool                  // see WithListEdits
}

// CompileSight returns what is shown of a struct type, or a *TypeError.
func CompileSight(t reflect.Type) (*Sight, error) {
	s, err := compileSight(t, false)
	if err == nil {
		s.edits, err = compileSight(t, true)
	}
	return s, err
}

// WithListEdits returns the sight that writes removals from slices and insertions into them as
// such, instead of every element that has shifted. Readers before client protocol 2 skip these
// fields and end up with a wrong list. Both sights can share a shadow and a Look.
func (s *Sight) WithListEdits() *Sight { return cmp.Or(s.edits, s) }

func compileSight(t reflect.Type, edits bool) (*Sight, error) {
	if t.Kind() != reflect.Struct || t == timeType {
		return nil, &TypeError{Problem: fmt.Sprintf("only structs can be synchronized, not %s", t)}
	}
	c := sightCompiler{
		plans: compiler{prefix: func(string) []byte { return nil }, seen: make(map[reflect.Type]*Plan)},
		sight: new(Sight), open: make(map[reflect.Type]bool), edits: edits,
	}
	root, err := c.shown(t, place{group: -1, stored: true})
	if err != nil {
		return nil, err
	}
	if len(c.sight.spots) == 0 {
		return nil, &TypeError{Problem: fmt.Sprintf("%s has no synchronized fields: tag its fields, as in `live:\"owner\"`", t)}
	}
	for _, p := range c.plans.seen {
		p.finish()
	}
	c.sight.root = root
	c.sight.findRuns()
	c.sight.size = t.Size()
	for i, w := int32(0), uintptr(0); w < t.Size(); w += 8 {
		for int(i) < len(c.sight.spots) && c.sight.spots[i].end() <= w {
			i++
		}
		c.sight.first = append(c.sight.first, i)
	}
	return c.sight, nil
}

// A place is where a struct lies in the whole.
type place struct {
	offset uintptr
	path   string
	group  int32
	tag    livetag.Tag
	stored bool
	secret bool
}

// shown compiles the fields of a struct that lies in the whole by value.
func (c *sightCompiler) shown(t reflect.Type, in place) (*value, error) {
	v := &value{kind: kindStruct}
	err := eachNumbered(t, in.path, func(sf reflect.StructField, number uint64, path string) error {
		tag, err := livetag.Parse(sf.Tag.Get("live"), in.tag)
		if err != nil {
			return c.plans.fail(path, err.Error())
		}
		if tag.Who == livetag.Hidden {
			return nil
		}
		opt, err := ormTag(sf)
		if err != nil {
			return c.plans.fail(path, err.Error())
		}
		at := place{in.offset + sf.Offset, path, in.group, tag, in.stored && !opt.Skip, in.secret || show.Secret(sf.Tag)}
		m := member{number: number, offset: sf.Offset, name: sf.Name, secret: at.secret}
		if sf.Type.Kind() == reflect.Struct && sf.Type != timeType && tag.Who != livetag.Each {
			if tag.Steps != 0 || tag.Pack {
				return c.plans.fail(path, "step and pack are for floats")
			}
			at.group = int32(len(c.sight.groups))
			g := group{parent: in.group, tag: number << 3}
			if in.group >= 0 {
				g.depth = c.sight.groups[in.group].depth + 1
			}
			c.sight.groups = append(c.sight.groups, g)
			if m.v, err = c.shown(sf.Type, at); err == nil && len(m.v.members) > 0 {
				v.members = append(v.members, m)
			}
			return err
		}
		if tag.Who == "" && !tag.Audit {
			return nil
		}
		if m.v, err = c.spotValue(sf.Type, tag, path); err != nil {
			return err
		}
		if tag.Who != "" {
			v.members = append(v.members, m)
		}
		c.spot(sf.Type, at, number, m.v)
		return nil
	})
	return v, err
}

func (c *sightCompiler) spot(t reflect.Type, in place, number uint64, v *value) {
	s := spot{
		offset: in.offset, size: t.Size(), front: number<<3 | v.wire(), v: v, group: in.group, kind: v.kind,
		who: audienceOf(in.tag.Who), to: outOf(audienceOf(in.tag.Who)), each: in.tag.Who == livetag.Each, stored: in.stored,
	}
	if v.kind <= kindFloat {
		s.width = uint8(s.size)
	} else if v.kind == kindPack && s.size == 8 && v.plan.Len == 2 && s.front < 0x80 {
		s.per = float32(v.steps)
	}
	who := cmp.Or(string(in.tag.Who), "nobody")
	c.sight.spots = append(c.sight.spots, s)
	c.sight.details = append(c.sight.details, Detail{strings.TrimPrefix(in.path, "."), who, in.tag.Audit, in.secret})
}

func (t *spot) end() uintptr { return t.offset + t.size }

func (c *sightCompiler) spotValue(t reflect.Type, tag livetag.Tag, path string) (*value, error) {
	v, err := c.value(t, path)
	switch {
	case err != nil:
		return nil, err
	case tag.Who == livetag.Each && (v.kind != kindMap || !isPlayerID(t.Key())):
		return nil, c.plans.fail(path, "each is for maps from player id to value: the key type must be int64 or string")
	case tag.Pack:
		elem := v.elem
		if v.kind != kindArray || elem.kind != kindFloat || v.plan.Len < 2 || v.plan.Len > 4 {
			return nil, c.plans.fail(path, "pack is for arrays of 2 to 4 floats")
		}
		v.kind, v.steps = kindPack, cmp.Or(tag.Steps, 1)
	case tag.Steps != 0 && v.kind != kindFloat:
		return nil, c.plans.fail(path, "step is for floats")
	case tag.Steps != 0:
		v.kind, v.steps = kindSteps, tag.Steps
	}
	return v, nil
}

func isPlayerID(t reflect.Type) bool { return t.Kind() == reflect.Int64 || t.Kind() == reflect.String }

// value compiles a type inside of which all is shown that is stored.
func (c *sightCompiler) value(t reflect.Type, path string) (*value, error) {
	p, err := c.plans.compile(t, path)
	if err != nil {
		return nil, err
	}
	v := &value{plan: p, kind: kindOf[p.Form], edits: c.edits}
	if v.kind < kindStruct {
		return v, nil
	}
	if c.open[t] {
		return nil, c.plans.fail(path, fmt.Sprintf("%s contains itself: recursive types cannot be synchronized", t))
	}
	c.open[t] = true
	defer delete(c.open, t)
	switch v.kind {
	case kindStruct:
		err = eachNumbered(t, path, func(sf reflect.StructField, number uint64, path string) error {
			if sf.Tag.Get("live") != "" {
				return c.plans.fail(path, "a live tag inside a map, slice, array or pointer: tag the field that holds it")
			}
			if opt, _ := ormTag(sf); opt.Skip {
				return nil
			}
			m := member{number: number, offset: sf.Offset, name: sf.Name, secret: show.Secret(sf.Tag)}
			m.v, err = c.value(sf.Type, path)
			v.members = append(v.members, m)
			return err
		})
	case kindMap:
		if v.key, err = c.value(t.Key(), path+"[key]"); err != nil {
			return nil, err
		}
		v.elem, err = c.value(t.Elem(), path+"[]")
	default:
		v.elem, err = c.value(t.Elem(), path+"[]")
	}
	return v, err
}

// eachNumbered calls fn for the exported fields of t with their numbers: that of the
// `troupe` tag, or else the place among them.
func eachNumbered(t reflect.Type, path string, fn func(sf reflect.StructField, number uint64, path string) error) error {
	taken := make(map[uint64]string)
	place := uint64(0)
	for i := range t.NumField() {
		sf := t.Field(i)
		tag := sf.Tag.Get("troupe")
		at := path + "." + sf.Name
		if !sf.IsExported() || tag == "-" {
			if wantsLive(sf) {
				return &TypeError{Path: strings.TrimPrefix(at, "."), Problem: "has a live tag, but is hidden from clients: export the field and remove any `troupe:\"-\"` tag"}
			}
			continue
		}
		place++
		number := place
		if text, _, _ := strings.Cut(tag, ","); text != "" {
			n, err := strconv.ParseUint(text, 10, 29)
			if err != nil || n == 0 {
				return &TypeError{Path: strings.TrimPrefix(at, "."), Problem: fmt.Sprintf("tag %q does not start with a field number", tag)}
			}
			number = n
		}
		if other, ok := taken[number]; ok {
			return &TypeError{Path: strings.TrimPrefix(at, "."), Problem: fmt.Sprintf("has the same number as %s, %d", other, number)}
		}
		taken[number] = sf.Name
		if err := fn(sf, number, at); err != nil {
			return err
		}
	}
	return nil
}

// Shows reports whether there are fields for one of these audiences alone.
func (s *Sight) Shows(who Audience) bool {
	return slices.ContainsFunc(s.spots, func(t spot) bool { return t.who != 0 && t.who&^who == 0 })
}

// Flat reports whether there are no structs inside, and no fields for a part of these
// audiences or for single players.
func (s *Sight) Flat(who Audience) bool {
	return !slices.ContainsFunc(s.spots, func(t spot) bool { return t.group >= 0 || t.each || t.who&who != who })
}

// Suits returns a *TypeError for a field whose tag has no meaning where only these audiences
// are, and, without single, neither players who see something of their own nor audits.
func (s *Sight) Suits(where string, who Audience, single bool) error {
	for i := range s.spots {
		t, d := &s.spots[i], &s.details[i]
		if t.who&who == 0 && !(single && (t.each || d.Audited)) || d.Audited && !single {
			return &TypeError{Path: d.Path, Problem: "its live tag has no meaning in a " + where}
		}
	}
	return nil
}

// Details describes the fields, by the numbers of Spots.
func (s *Sight) Details() []Detail { return s.details }

// findRuns puts neighbours that memory alone can tell apart into runs. Fields that are not
// shown may lie in the padding between two of them: then the run is looked at more often.
func (s *Sight) findRuns() {
	s.shallow = make([]uint64, (len(s.spots)+63)/64)
	for i := range s.spots {
		t := &s.spots[i]
		deep := t.kind >= kindStruct || t.kind == kindBytes
		if !deep {
			s.shallow[i/64] |= 1 << (i % 64)
		}
		if last := len(s.runs) - 1; last >= 0 && !deep && !s.runs[last].deep {
			before := &s.spots[i-1]
			align := uintptr(t.v.plan.Type.Align())
			if (before.end()+align-1)&^(align-1) == t.offset {
				s.runs[last].to, s.runs[last].size = i+1, t.end()-s.runs[last].offset
				continue
			}
		}
		s.runs = append(s.runs, run{from: i, to: i + 1, offset: t.offset, size: t.size, deep: deep})
	}
}

// Spots returns which fields that are shown lie in the size bytes from offset on, as
// numbers for Look.Changed.
func (s *Sight) Spots(offset, size uintptr) []int {
	var out []int
	for i := range s.spots {
		if t := &s.spots[i]; t.offset < offset+size && offset < t.end() {
			out = append(out, i)
		}
	}
	return out
}

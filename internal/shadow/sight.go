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

// An Audience is a set of viewers of a field.
type Audience uint8

// The audiences of a `live` tag. Fields for All are for the owner, too.
const (
	Owner Audience = 1 << iota // the client of the player who owns the data
	All                        // all other viewers
	Team                       // in a space: the viewers in the entity's team
)

// A Sight is the compiled form of a struct's `live` tags: which fields are synchronized, and to
// which audiences. It is created once per type and is read-only.
type Sight struct {
	root    *value
	edits   *Sight // see WithListEdits; nil in the sight that it returns
	spots   []spot // in memory order, with nested structs flattened
	details []Detail
	shallow []uint64 // bit set of the spots that are not deep
	runs    []run
	groups  []group
	size    uintptr // of the struct
	first   []int32 // per 8-byte word of the struct: the first spot that ends after the word's start
}

// A spot is a synchronized or audited field. A nested struct is not a spot; its fields are.
type spot struct {
	offset uintptr
	front  uint64 // the field's protobuf tag, including the wire type
	v      *value
	group  int32 // index into Sight.groups, or -1
	kind   kind
	width  uint8 // size of a number in bytes; 0 for other kinds
	who    Audience
	to     uint8 // index into Look.out
	each   bool  // a map in which each player sees only that player's entry
	stored bool
	size   uintptr
	per    float32 // steps per unit of a position (2 packed float32s, one-byte tag); else 0
}

// A Detail describes a synchronized or audited field, for inspection tools.
type Detail struct {
	Path    string // "Gold", or "Place.X" in a struct
	Who     string // "all", "owner", "each", "team" or "nobody"
	Audited bool
	Secret  bool // the value must be shown only to the audience Who
}

// A run is a range of spots that is compared as one block of memory, or one deep spot.
type run struct {
	from, to     int
	offset, size uintptr
	deep         bool
}

// A group is a nested struct, encoded as a protobuf group.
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

// sightCompiler creates a Sight. It uses open to reject recursive types.
type sightCompiler struct {
	sight    *Sight
	open     map[reflect.Type]bool // being compiled
	edits    bool                  // see WithListEdits
	released releasedFields        // nil without generated code
}

// CompileSight returns the Sight of a struct type, or a *TypeError.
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
	c := sightCompiler{sight: new(Sight), open: make(map[reflect.Type]bool), edits: edits}
	c.released, _ = reflect.New(t).Interface().(releasedFields)
	root, err := c.shown(t, fieldContext{group: -1, stored: true})
	if err != nil {
		return nil, err
	}
	if len(c.sight.spots) == 0 {
		return nil, &TypeError{Problem: fmt.Sprintf("%s has no synchronized fields: tag its fields, as in `live:\"owner\"`", t)}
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

// A fieldContext describes the location of a nested struct or field in the root struct, and the tags that
// it inherits.
type fieldContext struct {
	offset uintptr
	path   string
	group  int32
	tag    livetag.Tag
	stored bool
	secret bool
}

// shown compiles the fields of the root struct, or of a struct that it contains by value.
func (c *sightCompiler) shown(t reflect.Type, in fieldContext) (*value, error) {
	v := &value{kind: kindStruct}
	err := eachNumbered(t, in.path, func(sf reflect.StructField, number uint64, path string) error {
		tag, err := livetag.Of(sf.Tag, in.tag)
		if err != nil {
			return typeError(path, err.Error())
		}
		if tag.Who == livetag.Hidden {
			return nil
		}
		opt, err := ormTag(sf)
		if err != nil {
			return typeError(path, err.Error())
		}
		at := fieldContext{in.offset + sf.Offset, path, in.group, tag, in.stored && !opt.Skip, in.secret || show.Secret(sf.Tag)}
		m := member{number: number, offset: sf.Offset, name: sf.Name, secret: at.secret}
		if sf.Type.Kind() == reflect.Struct && sf.Type != timeType && tag.Who != livetag.Each {
			if tag.Steps != 0 || tag.Pack {
				return typeError(path, "step and pack are for floats")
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

func (c *sightCompiler) spot(t reflect.Type, in fieldContext, number uint64, v *value) {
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
	v, err := c.value(t, elementContext{path: path, scope: livetag.ScopeOf(tag)})
	switch {
	case err != nil:
		return nil, err
	case tag.Who == livetag.Each && (v.kind != kindMap || !isPlayerID(t.Key())):
		return nil, typeError(path, "each is for maps from player id to value: the key type must be int64 or string")
	case tag.Pack:
		elem := v.elem
		if v.kind != kindArray || elem.kind != kindFloat || v.plan.Len < 2 || v.plan.Len > 4 {
			return nil, typeError(path, "pack is for arrays of 2 to 4 floats")
		}
		v.kind, v.steps = kindPack, cmp.Or(tag.Steps, 1)
	case tag.Steps != 0 && v.kind != kindFloat:
		return nil, typeError(path, "step is for floats")
	case tag.Steps != 0:
		v.kind, v.steps = kindSteps, tag.Steps
	}
	return v, nil
}

func isPlayerID(t reflect.Type) bool { return t.Kind() == reflect.Int64 || t.Kind() == reflect.String }

// eachNumbered calls fn for the exported fields of t with their field numbers. A number comes from
// the `troupe` tag, or else is the field's position among these fields, from 1.
func eachNumbered(t reflect.Type, path string, fn func(sf reflect.StructField, number uint64, path string) error) error {
	taken := make(map[uint64]string)
	place := uint64(0)
	for i := range t.NumField() {
		sf := t.Field(i)
		tag := sf.Tag.Get("troupe")
		at := path + "." + sf.Name
		if err := livetag.CheckSyntax(sf.Tag); err != nil {
			return typeError(at, err.Error())
		}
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

// Shows reports whether any field is visible only to audiences in who.
func (s *Sight) Shows(who Audience) bool {
	return slices.ContainsFunc(s.spots, func(t spot) bool { return t.who != 0 && t.who&^who == 0 })
}

// Flat reports whether the struct has no nested structs and no `each` maps, and every audience in
// who sees every field.
func (s *Sight) Flat(who Audience) bool {
	return !slices.ContainsFunc(s.spots, func(t spot) bool { return t.group >= 0 || t.each || t.who&who != who })
}

// Suits returns a *TypeError if a field's tag is meaningless in a context that has only the
// audiences in who. single says whether that context supports `each` maps and audits. where names
// the context in the error.
func (s *Sight) Suits(where string, who Audience, single bool) error {
	for i := range s.spots {
		t, d := &s.spots[i], &s.details[i]
		if t.who&who == 0 && !(single && (t.each || d.Audited)) || d.Audited && !single {
			return &TypeError{Path: d.Path, Problem: "its live tag has no meaning in a " + where}
		}
	}
	return nil
}

// Details describes the fields. Its indexes are those that Spots returns.
func (s *Sight) Details() []Detail { return s.details }

// findRuns groups adjacent spots that are not deep into runs. An unsynchronized field may lie in
// what seems to be padding between two spots. That only makes the run compare unequal more often.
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

// Spots returns the indexes of the spots that overlap the size bytes at offset, for Look.Changed.
func (s *Sight) Spots(offset, size uintptr) []int {
	var out []int
	for i := range s.spots {
		if t := &s.spots[i]; t.offset < offset+size && offset < t.end() {
			out = append(out, i)
		}
	}
	return out
}

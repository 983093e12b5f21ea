// SPDX-License-Identifier: MIT

// The stored names of this build, for the schema record.

package orm

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/schema"
	"github.com/troupe-go/troupe/internal/shadow"
)

// newSchemaCheck omits the library's kinds, and those of its types that no kind of the game holds.
func newSchemaCheck(db *DB, kinds []troupe.KindInfo) *schemaCheck {
	build := schema.Build{Types: make(map[string]schema.Type), Kinds: make(map[string]schema.Kind), Retired: db.cfg.Retired}
	virtual := make(map[string]bool)
	holders := make(map[reflect.Type][]string)
	for _, kind := range kinds {
		stored := cmp.Or(db.cfg.FormerKinds[kind.Name], kind.Name)
		_, isTaken := formerOf(db.cfg.FormerKinds, kind.Name)
		cannotLoad := isTaken && db.cfg.FormerKinds[kind.Name] == "" // see keyOf
		if cannotLoad || belongsToLibrary(kind.Type.Elem()) {
			continue
		}
		build.Kinds[stored] = schema.Kind{Name: kind.Name, Shards: kind.Shards}
		virtual[stored] = kind.Class == "virtual"
		for _, goType := range docfield.PersistentTypes(docfield.Of(kind.Type)) {
			holders[goType] = append(holders[goType], stored)
		}
	}
	shapes := make(shapeCache)
	for goType, t := range db.types {
		switch {
		case !belongsToLibrary(goType):
			build.Types[t.name] = schema.Type{Version: t.version, Shape: shapes.of(t.plan), Kinds: holders[goType]}
		case len(holders[goType]) > 0:
			build.Types[t.name] = schema.Type{Version: t.version, Kinds: holders[goType]}
		}
	}
	return &schemaCheck{db: db, build: build, virtual: virtual}
}

// belongsToLibrary reports whether a public package of troupe declares t. A generic type can contain the game's types.
func belongsToLibrary(t reflect.Type) bool {
	path, hasPrefix := strings.CutPrefix(t.PkgPath(), reflect.TypeFor[troupe.Actor]().PkgPath())
	hasGames := func(folder string) bool {
		return slices.Contains([]string{"bench", "chaos", "examples", "internal"}, folder) || strings.HasSuffix(folder, "_test")
	}
	isInModule := hasPrefix && (path == "" || path[0] == '/')
	isPublic := isInModule && !slices.ContainsFunc(strings.Split(path, "/"), hasGames)
	return isPublic && !strings.Contains(t.Name(), "[")
}

type shapeCache map[*shadow.Plan]*schema.Shape

// of returns no fields for a struct of the library, because a game could not declare their changes.
func (c shapeCache) of(p *shadow.Plan) *schema.Shape {
	if p.Form == shadow.FormPointer {
		return c.of(p.Elem)
	}
	if c[p] != nil {
		return c[p]
	}
	shape := new(schema.Shape)
	c[p] = shape
	switch {
	case p.Form == shadow.FormArray, p.Form == shadow.FormSlice, p.Form == shadow.FormMap:
		shape.Elem = c.of(p.Elem)
	case p.Form == shadow.FormStruct && !belongsToLibrary(p.Type):
		shape.Fields, shape.Removed = make(map[string]*schema.Shape), p.Removed
		for _, f := range p.Fields {
			shape.Fields[f.Name] = c.of(f.Plan)
		}
	}
	return shape
}

// SPDX-License-Identifier: MIT

package schema

import "slices"

// Compare returns the names that a build may have replaced without a declaration. Each is a real loss only if the
// database has values under it.
func Compare(r Record, b Build) []Loss {
	c := comparison{
		record: r, build: b,
		newFields: make(map[string][]Field), gained: make(map[string][]string), lostKinds: make(map[string]Loss),
	}
	c.findNewNames()
	for _, name := range sortedKeys(r.Types) {
		c.compareFields(name)
		c.compareHolders(name)
	}
	for _, name := range sortedKeys(c.lostKinds) {
		c.report(c.lostKinds[name])
	}
	for _, name := range sortedKeys(b.Kinds) {
		c.compareShards(name)
	}
	return c.losses
}

type comparison struct {
	record Record
	build  Build

	newTypes, newKinds []string
	newFields          map[string][]Field  // by type
	gained             map[string][]string // by kind, the game's types that it has not held before

	lostKinds map[string]Loss
	losses    []Loss
}

func (c *comparison) report(l Loss) {
	if !c.isRetired(l) {
		c.losses = append(c.losses, l)
	}
}

func (c *comparison) isRetired(l Loss) bool {
	return l.Cause != LostField && slices.Contains(c.build.Retired, l.retiredName())
}

func (c *comparison) findNewNames() {
	for _, name := range sortedKeys(c.build.Kinds) {
		if _, known := c.record.Kinds[name]; !known {
			c.newKinds = append(c.newKinds, name)
		}
	}
	for _, name := range sortedKeys(c.build.Types) {
		t := c.build.Types[name]
		if t.Shape == nil {
			continue
		}
		recorded, known := c.record.Types[name]
		if !known {
			c.newTypes = append(c.newTypes, name)
		}
		c.newFields[name] = newFields(recorded, t)
		for _, kind := range c.newHolders(name) {
			c.gained[kind] = append(c.gained[kind], name)
		}
	}
}

// newFields returns the fields that a type has for the first time, or again in a new declaration.
func newFields(recorded RecordedType, t Type) []Field {
	names := t.Shape.names(false)
	fields := names.without(recorded.Versions[t.Version], "")
	returning := recorded.FieldStarts.returning(declarationOf(t.Version, names))
	for _, field := range names.without(nil, "") {
		if slices.Contains(returning, fieldName(t.Version, field)) {
			fields = append(fields, field)
		}
	}
	return fields
}

// newHolders returns the kinds that hold a type for the first time, or again in a new declaration.
func (c *comparison) newHolders(typeName string) []string {
	recorded, kinds := c.record.Types[typeName], union(c.build.Types[typeName].Kinds, nil)
	returning := recorded.KindStarts.returning(kinds)
	isRecorded := func(kind string) bool { return slices.Contains(recorded.Kinds, kind) }
	return union(slices.DeleteFunc(kinds, isRecorded), returning)
}

// isHidden reports whether no kind has ever had a field for a type. Any actor may then load it, as in a module behind an interface.
func (c *comparison) isHidden(typeName string) bool {
	t, exists := c.build.Types[typeName]
	return exists && len(t.Kinds) == 0 && len(c.record.Types[typeName].Kinds) == 0
}

// compareFields needs only the build's own version, because a load of any other version refuses unknown members.
func (c *comparison) compareFields(typeName string) {
	t, recorded := c.build.Types[typeName], c.record.Types[typeName]
	if t.Shape == nil {
		return
	}
	for _, field := range t.Shape.lacks(recorded.Versions[t.Version], "") {
		successors := c.successorsOfField(typeName, field)
		if len(successors) > 0 && !slices.Contains(recorded.Unused[t.Version], field.Path) {
			c.report(Loss{Cause: LostField, Types: []string{typeName}, Version: t.Version, Field: field, Successors: successors})
		}
	}
}

// successorsOfField returns the new fields of the same type, and those with the lost name in other types of its kinds.
func (c *comparison) successorsOfField(typeName string, lost Field) (successors []string) {
	holdsType := func(kind string) bool { return slices.Contains(c.build.Types[typeName].Kinds, kind) }
	for _, other := range sortedKeys(c.newFields) {
		sharesKind := slices.ContainsFunc(c.build.Types[other].Kinds, holdsType)
		for _, field := range c.newFields[other] {
			if other == typeName || sharesKind && field.Name == lost.Name {
				successors = append(successors, other+"."+field.Path)
			}
		}
	}
	return successors
}

// compareHolders finds the documents of a recorded type that the build would seek in another table, or under other keys.
func (c *comparison) compareHolders(typeName string) {
	t, exists := c.build.Types[typeName]
	heirs := []string{typeName}
	if !exists {
		heirs = c.compareLostType(typeName)
	}
	formerHolders := c.record.Types[typeName].Kinds
	var newHolders []string
	for _, heir := range heirs {
		newHolders = union(newHolders, c.newHolders(heir))
	}
	if c.isHidden(typeName) {
		newHolders = c.newKinds
	}
	if len(formerHolders) == 0 && len(newHolders) > 0 {
		formerHolders = slices.DeleteFunc(sortedKeys(c.record.Kinds), c.hasKind)
	}
	for _, kind := range formerHolders {
		switch {
		case !c.hasKind(kind):
			c.addLostKind(kind, typeName, newHolders)
		case exists && !slices.Contains(t.Kinds, kind):
			c.compareMoved(kind, typeName, newHolders)
		}
	}
}

func (c *comparison) hasKind(name string) bool {
	_, has := c.build.Kinds[name]
	return has
}

// compareLostType returns the types that may have replaced a type which the build lacks: those that one of its kinds
// has gained, and the new ones with similar fields. An unrelated type may belong to another program, or to a part that is off.
func (c *comparison) compareLostType(typeName string) (heirs []string) {
	recorded := c.record.Types[typeName]
	for _, kind := range recorded.Kinds {
		heirs = union(heirs, c.gained[kind])
	}
	for _, name := range c.newTypes {
		for _, fields := range recorded.Versions {
			if fields.resembles(c.build.Types[name].Shape) {
				heirs = union(heirs, []string{name})
			}
		}
	}
	loss := Loss{Cause: LostType, Types: []string{typeName}, Successors: heirs}
	if len(heirs) == 0 || recorded.Library || c.isRetired(loss) {
		return nil
	}
	c.report(loss)
	return heirs
}

// addLostKind collects the types of a kind in one loss.
func (c *comparison) addLostKind(kind, typeName string, newHolders []string) {
	if len(newHolders) == 0 {
		return
	}
	loss := c.lostKinds[kind]
	loss.Cause, loss.Kind = LostKind, kind
	loss.Types = append(loss.Types, typeName)
	loss.Successors = union(loss.Successors, c.currentNames(newHolders))
	c.lostKinds[kind] = loss
}

// compareMoved is for a kind and a type that both remain, although the kind no longer holds the type.
func (c *comparison) compareMoved(kind, typeName string, newHolders []string) {
	var successors []string
	for _, holder := range c.currentNames(newHolders) {
		successors = append(successors, typeName+" of "+holder)
	}
	for _, gained := range c.gained[kind] {
		successors = append(successors, gained+" of "+c.build.Kinds[kind].Name)
	}
	if len(successors) > 0 {
		c.report(Loss{Cause: MovedType, Types: []string{typeName}, Kind: kind, Successors: successors})
	}
}

func (c *comparison) currentNames(kinds []string) (names []string) {
	for _, kind := range kinds {
		names = append(names, c.build.Kinds[kind].Name)
	}
	return names
}

func (c *comparison) compareShards(kind string) {
	before, known := c.record.Kinds[kind]
	now := c.build.Kinds[kind].Shards
	if !known || before == now {
		return
	}
	loss := Loss{Cause: ChangedShards, Kind: kind, Shards: before, NewShards: now}
	for _, name := range sortedKeys(c.record.Types) {
		holders := c.record.Types[name].Kinds
		if len(holders) == 0 || slices.Contains(holders, kind) {
			loss.Types = append(loss.Types, name)
		}
	}
	if len(loss.Types) > 0 {
		c.report(loss)
	}
}

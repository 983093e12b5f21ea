// SPDX-License-Identifier: MIT

// Package stored has the sections of the lock file that record documents, events and payloads. It finds the changes
// of a game's structs that stored values may not survive.
//
// A document stays in its version until its actor is next activated, which can be years later. The
// lock therefore keeps the shape of every version, and compares each with the struct that reads it:
// the current struct, or the frozen struct of an upgrade.
package stored

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// Declaration is a document type as the source declares it.
type Declaration struct {
	// Name is the constant given to orm.Document, or empty if there is none.
	Name string
	// GoType is the struct with its package, such as "game.PlayerData".
	GoType string
	Shape  *Shape
	// Version is 0 if the source has no constant for it.
	Version int
	// IndirectVersion is a version from a variable or another package, or 0. Only a new entry records it.
	IndirectVersion int
	// Upgrades are keyed by the version that they read.
	Upgrades map[int]Upgrade
	// Incomplete is true if the declaration may have options that the generator cannot evaluate.
	Incomplete bool
}

// Key identifies the declaration in a Lock.
func (d *Declaration) Key() string { return cmp.Or(d.Name, d.GoType) }

func (d *Declaration) hidesVersion() bool {
	return d.Version == 0 && (d.Incomplete || d.IndirectVersion > 0)
}

// Upgrade has the types of an upgrade function. They are nil if it works on JSON.
type Upgrade struct{ Old, New *Shape }

// Lock records the document types of a package by Declaration.Key.
type Lock map[string]*Entry

// Entry records one document type.
type Entry struct {
	GoType   string         `json:"type"`
	Versions map[int]*Shape `json:"versions"`
	// Columns has the kind of each index column that any version had, because a table keeps its columns.
	Columns map[string]string `json:"columns,omitempty"`
}

func (e *Entry) versions() (oldest, newest int) {
	all := slices.Collect(maps.Keys(e.Versions))
	return slices.Min(all), slices.Max(all)
}

// FieldsOf returns the types by stored name of a struct in the newest version of a document, or nil.
func (l Lock) FieldsOf(structName string) map[string]string {
	for _, key := range slices.Sorted(maps.Keys(l)) {
		_, newest := l[key].versions()
		if fields := maps.Clone(l[key].Versions[newest].Structs[structName]); fields != nil {
			maps.DeleteFunc(fields, func(_, typ string) bool { return typ == RemovedType })
			return fields
		}
	}
	return nil
}

// Validate refuses entries that were damaged by an edit.
func (l Lock) Validate() error {
	for key, e := range l {
		if e == nil || len(e.Versions) == 0 {
			return fmt.Errorf("document %s has no versions", key)
		}
		for version, shape := range e.Versions {
			if version < 1 || shape == nil || shape.Structs[shape.Root] == nil {
				return fmt.Errorf("version %d of document %s is incomplete", version, key)
			}
		}
	}
	return nil
}

// MoveAdvice is the remedy for an entry that has left its package.
const MoveAdvice = "If you moved it to another package of the module, generate that package first: its lock file takes over the entry."

// Refusal explains why stored data may not survive a change. Key names that data for -accept-loss.
type Refusal struct {
	Key, Text string
	// Renames has the names for -renamed, if that flag resolves the refusal.
	Renames []string
}

// NewRefusal returns a refusal that lists problems below a title.
func NewRefusal(key, title string, problems []string) Refusal {
	return Refusal{Key: FlagName(key), Text: title + ":\n" + indent(strings.Join(problems, "\n"))}
}

// FlagName returns a key without the spaces and commas that separate the names of a flag. The name of a generic type has them.
func FlagName(key string) string { return strings.NewReplacer(" ", "", ",", "+").Replace(key) }

// Update returns the lock of the declarations, and the changes since l that may lose data. A
// declaration that l does not record is never refused.
func (l Lock) Update(declarations []*Declaration) (Lock, []Refusal) {
	next, unmatched := make(Lock), maps.Clone(l)
	var refusals []Refusal
	refuse := func(key string, problems ...string) {
		refusals = append(refusals, NewRefusal(key, fmt.Sprintf("document %q", key), problems))
	}
	for _, d := range declarations {
		key := l.keyOf(d)
		if l[key] == nil {
			key = cmp.Or(unmatched.keyInFormerPackage(d, declarations), key)
		}
		delete(unmatched, key)
		entry, problems := update(l[key], d)
		next[d.Key()] = entry
		if len(problems) > 0 {
			refuse(key, problems...)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(unmatched)) {
		refuse(key, "The package no longer has this document type, so its stored documents would not be loaded.",
			"If you changed the name in orm.Document, restore it: it is the name of the table.", MoveAdvice)
	}
	return next, refusals
}

// keyOf returns the key under which l records d. It differs from d.Key if the name of d has become,
// or has ceased to be, a constant.
func (l Lock) keyOf(d *Declaration) string {
	if l[d.Key()] != nil {
		return d.Key()
	}
	for _, key := range slices.Sorted(maps.Keys(l)) {
		if l[key].GoType == d.GoType && (d.Name == "" || key == d.GoType) {
			return key
		}
	}
	return d.Key()
}

var packageName = regexp.MustCompile(`[\pL\pN_]+\.`)

// keyInFormerPackage returns the key of an unnamed document that has the type of d with another package name,
// and that belongs to no other declaration. It returns "" if there is none.
func (l Lock) keyInFormerPackage(d *Declaration, all []*Declaration) string {
	for _, key := range slices.Sorted(maps.Keys(l)) {
		isUnnamed := key == l[key].GoType
		isSameType := packageName.ReplaceAllString(key, "") == packageName.ReplaceAllString(d.GoType, "")
		remains := slices.ContainsFunc(all, func(other *Declaration) bool { return other.GoType == key })
		if isUnnamed && isSameType && !remains {
			return key
		}
	}
	return ""
}

// update compares a declaration with its entry, which may be nil, and returns the new entry.
func update(old *Entry, d *Declaration) (next *Entry, problems []string) {
	version := cmp.Or(d.Version, d.IndirectVersion, 1)
	if old != nil && d.hidesVersion() {
		_, version = old.versions()
	}
	next = &Entry{GoType: d.GoType, Versions: make(map[int]*Shape), Columns: make(map[string]string)}
	d.Shape.addColumns(next.Columns, "ix", d.Shape.Root)
	for from := version - 1; d.Upgrades[from].Old != nil; from-- {
		next.Versions[from] = d.Upgrades[from].Old
	}
	if old != nil {
		problems = append(old.changedColumns(next.Columns), old.problems(d, version)...)
		if _, newest := old.versions(); len(problems) == 0 {
			compare(old.Versions[newest], d.Shape, false).keepRemovedFields()
		}
		maps.Copy(next.Columns, old.Columns)
		maps.Copy(next.Versions, old.Versions)
	}
	next.Versions[version] = d.Shape
	return next, problems
}

func (e *Entry) changedColumns(columns map[string]string) (problems []string) {
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		if was := e.Columns[name]; was != "" && was != columns[name] {
			problems = append(problems, fmt.Sprintf("The index column %s holds %s and cannot change to %s, so the server would not start. "+
				"Give the field a new name, without was=, and fill it in an upgrade.", name, was, columns[name]))
		}
	}
	return problems
}

const noUpgrade = "There is no upgrade from version %d, so stored documents would fail to load."

// problems lists why d, which has the given version, may not load the documents that e describes.
func (e *Entry) problems(d *Declaration, version int) []string {
	oldest, newest := e.versions()
	last := e.Versions[newest]
	actual := cmp.Or(d.Version, d.IndirectVersion, version)
	_, hasLastUpgrade := d.Upgrades[actual-1]
	switch {
	case actual > version && !hasLastUpgrade && !d.Incomplete:
		return []string{fmt.Sprintf(noUpgrade, actual-1)}
	case actual < newest:
		return []string{fmt.Sprintf("The version went from %d back to %d, so documents of version %[1]d would fail to load. Restore orm.Version(%[1]d).", newest, actual)}
	case last.hasOutbox() && !d.Shape.hasOutbox():
		return []string{"The orm.Outbox was removed. It holds pending messages and reminders, and the receipts that prevent repeats. Keep the field in this document."}
	}
	var problems []string
	if version == newest {
		problems = changesWithinVersion(last, d, version)
	}
	if len(problems) > 0 {
		return problems
	}
	changed := version != newest || !reflect.DeepEqual(last.Structs, d.Shape.Structs)
	for from := oldest; from < version; from++ {
		mayBeHidden := d.Incomplete && from < newest // the upgrade to a new version must be visible
		if _, declared := d.Upgrades[from]; !declared && !mayBeHidden {
			text := fmt.Sprintf(noUpgrade, from)
			if d.Incomplete {
				text += " If an option has that upgrade, pass the upgrade directly to orm.Document."
			}
			if from == newest && from+1 == version {
				text += "\n" + compare(last, d.Shape, false).upgradeAdvice(from)
			}
			return append(problems, text)
		}
		problems = append(problems, e.unreadableInput(d, from)...)
		if changed {
			problems = append(problems, unreadableResult(d, from, version)...)
		}
	}
	return problems
}

func changesWithinVersion(locked *Shape, d *Declaration, version int) (problems []string) {
	c, needsUpgrade := compare(locked, d.Shape, false), false
	for _, m := range c.found {
		text, needs := c.explain(m)
		problems = append(problems, text)
		needsUpgrade = needsUpgrade || needs
	}
	if needsUpgrade {
		problems = append(problems, c.upgradeAdvice(version))
	}
	if len(problems) > 0 && d.hidesVersion() {
		problems = append(problems, "The generator cannot find this document's version. If you have raised it, pass orm.Version with a constant directly to orm.Document.")
	}
	return problems
}

// unreadableInput checks that the frozen struct of an upgrade loads the documents of its version.
func (e *Entry) unreadableInput(d *Declaration, from int) []string {
	locked, frozen := e.Versions[from], d.Upgrades[from].Old
	if locked == nil || frozen == nil {
		return nil
	}
	c := compare(locked, frozen, true)
	if len(c.found) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s does not load the documents of version %d: %s. They are stored as:\n%s",
		c.where(frozen.Root), from, c.summary(), indent(c.frozenStructs(from)))}
}

// unreadableResult checks that the struct of the next version loads the result of an upgrade.
func unreadableResult(d *Declaration, from, version int) []string {
	result, reader := d.Upgrades[from].New, d.Upgrades[from+1].Old
	if from+1 == version {
		reader = d.Shape
	}
	if result == nil || reader == nil {
		return nil
	}
	c := compare(result, reader, true)
	c.found = slices.DeleteFunc(c.found, func(m mismatch) bool { return m.was == RemovedType }) // a result has no such member
	if len(c.found) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The upgrade from version %d returns %s, which %s of version %d does not load: %s. Return %s instead.",
		from, result.Root, c.where(reader.Root), from+1, c.summary(), reader.Root)}
}

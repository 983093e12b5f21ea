// SPDX-License-Identifier: MIT

// The text of a refusal, with the lines that the programmer can add.

package stored

import (
	"fmt"
	"go/token"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/troupe-go/troupe/internal/ormtag"
)

// explain describes a mismatch between the lock file and the current struct of the same version.
// needsUpgrade is true if no tag can resolve it.
func (c *comparison) explain(m mismatch) (text string, needsUpgrade bool) {
	if m.problem != "" {
		return m.problem + ".", false
	}
	where := c.where(m.newStruct)
	switch {
	case m.was == RemovedType && m.is == "":
		return fmt.Sprintf("%s is no longer declared as removed, but documents still hold its values. Keep this line in %s:\n\t%s",
			m.path, where, ormtag.RemovedField(m.name)), false
	case m.was == RemovedType:
		return fmt.Sprintf("%s has the name of a removed field, and would load that field's old values. Choose another name, and keep this line in %s:\n\t%s",
			m.path, where, ormtag.RemovedField(m.name)), false
	case m.is != "" && m.is != RemovedType:
		return fmt.Sprintf("%s changed from %s to %s in %s, which its stored values may not survive.", m.path, c.old.describe(m.was), c.now.describe(m.is), where), true
	}
	text = fmt.Sprintf("%s (%s) is stored, but %s has no field for it.", m.path, m.was, where)
	renames, otherAdditions := c.renames(m)
	switch len(renames) {
	case 0:
	case 1:
		text += "\nIf you renamed the field, tag it:\n\t" + renames[0]
	default:
		text += "\nIf you renamed the field, use the line with its new name:\n\t" + strings.Join(renames, "\n\t")
	}
	if c.isIdentity(m) {
		text += "\nThe field identifies the elements of its list, so only an upgrade can remove it."
	}
	if m.was == outboxType || c.isIdentity(m) {
		return text, len(renames) == 0
	}
	text += "\nIf the game no longer needs its values, add this line to the struct:\n\t" + ormtag.RemovedField(m.name)
	if len(renames) == 0 && !otherAdditions {
		text += "\nIf its values move to another field, raise the version and add an upgrade."
	}
	if len(renames) == 0 {
		text += "\nIf its values move to another document, keep the field. In OnActivate, add its value to that document and clear it: both documents are saved together."
	}
	return text, len(renames) == 0 && otherAdditions
}

func (c *comparison) where(name string) string {
	pos := c.now.source[name].pos
	if !pos.IsValid() {
		return name
	}
	return fmt.Sprintf("%s (%s:%d)", name, filepath.Base(pos.Filename), pos.Line)
}

// renames returns the tagged declaration of each new field that could be the missing one.
// otherAdditions reports whether the struct has new fields of other types.
func (c *comparison) renames(m mismatch) (lines []string, otherAdditions bool) {
	for _, f := range c.now.source[m.newStruct].fields {
		is := c.now.Structs[m.newStruct][f.tag.Stored]
		switch {
		case c.old.Structs[m.oldStruct][f.tag.Stored] != "":
		case m.was == is || c.loadsAll(m.was, is):
			lines = append(lines, f.renamedFrom(m.name))
		default:
			otherAdditions = true
		}
	}
	return lines, otherAdditions
}

// renamedFrom returns the declaration of the field with was=, and with its other tags.
func (f sourceField) renamedFrom(stored string) string {
	text, tagged := reflect.StructTag(f.rawTag).Lookup("orm")
	options := slices.DeleteFunc(strings.Split(text, ","), func(o string) bool { return o == "" || strings.HasPrefix(o, "was=") })
	tag := "orm:" + strconv.Quote(strings.Join(append(options, "was="+stored), ","))
	if tagged {
		tag = strings.Replace(f.rawTag, "orm:"+strconv.Quote(text), tag, 1)
	} else {
		tag = strings.TrimSpace(tag + " " + f.rawTag)
	}
	if f.embedded {
		return fmt.Sprintf("%s `%s`", f.goType, tag)
	}
	return fmt.Sprintf("%s %s `%s`", f.name, f.goType, tag)
}

// summary lists the mismatches in one line.
func (c *comparison) summary() string {
	var parts []string
	for _, m := range c.found {
		if m.problem != "" {
			parts = append(parts, m.problem)
		} else if m.is == "" {
			parts = append(parts, m.path+" is missing")
		} else {
			parts = append(parts, fmt.Sprintf("%s is %s instead of %s", m.path, m.is, m.was))
		}
	}
	return strings.Join(parts, ", ")
}

// frozenStructs returns Go declarations that load the old shape. A field that has not changed has
// its current Go type, so that an upgrade can assign it.
func (c *comparison) frozenStructs(version int) string {
	if c.old.Messages[c.old.Root] != nil {
		return "the protobuf message " + c.old.Root + ", with the fields that the lock file lists"
	}
	var b strings.Builder
	for i, queue := 0, []string{c.old.Root}; i < len(queue); i++ {
		owner := queue[i]
		fmt.Fprintf(&b, "type %s struct {\n", frozenName(owner, version))
		for _, name := range slices.Sorted(maps.Keys(c.old.Structs[owner])) {
			typ := c.old.Structs[owner][name]
			if typ == RemovedType {
				fmt.Fprintf(&b, "\t%s\n", ormtag.RemovedField(name))
				continue
			}
			if f, ok := c.unchanged(owner, name); ok {
				typ = f.goType
			} else if inner := innermost(typ); c.old.Messages[inner] != nil {
				typ = strings.TrimSuffix(strings.TrimSuffix(typ, inner), "*") + bytesType
			} else if c.old.Structs[inner] != nil {
				typ = strings.TrimSuffix(typ, inner) + frozenName(inner, version)
				if !slices.Contains(queue, inner) {
					queue = append(queue, inner)
				}
			}
			if exported(name) != name {
				typ += fmt.Sprintf(" `orm:%q`", "name="+name)
			}
			fmt.Fprintf(&b, "\t%s %s\n", exported(name), typ)
		}
		b.WriteString("}\n")
	}
	return strings.TrimSpace(b.String())
}

// unchanged returns the current declaration of a field of the old shape, if that loads all its values.
func (c *comparison) unchanged(owner, name string) (sourceField, bool) {
	was := c.old.Structs[owner][name]
	if owner == c.old.Root {
		owner = c.now.Root
	}
	is := c.now.Structs[owner][name]
	if is == "" || is == RemovedType || !c.loadsAll(was, is) {
		return sourceField{}, false
	}
	return c.now.source[owner].field(name), true
}

// upgradeAdvice returns the lines that upgrade the old shape to the current struct. They do not
// compile until the programmer has converted each changed field.
func (c *comparison) upgradeAdvice(from int) string {
	if c.old.Messages[c.old.Root] != nil || c.now.Messages[c.now.Root] != nil {
		return fmt.Sprintf("Pass orm.UpgradeFrom(%d, ...) to orm.Document, with a type that loads version %[1]d.", from)
	}
	root := c.now.source[c.now.Root]
	var b strings.Builder
	fmt.Fprintf(&b, "orm.Version(%d),\norm.UpgradeFrom(%d, func(old %s) (%s, error) {\n\treturn %[4]s{\n",
		from+1, from, frozenName(c.old.Root, from), root.goType)
	for _, f := range root.fields {
		_, same := c.unchanged(c.old.Root, f.tag.Stored)
		switch {
		case c.now.Structs[c.now.Root][f.tag.Stored] == outboxType:
		case same:
			fmt.Fprintf(&b, "\t\t%s: old.%s,\n", f.name, exported(f.tag.Stored))
		default:
			fmt.Fprintf(&b, "\t\t%s: convert%[1]s(old), // write this conversion\n", f.name)
		}
	}
	b.WriteString("\t}, nil\n}),")
	text := fmt.Sprintf("To convert the stored values, add a frozen copy of version %d:\n%s\nand pass these options to orm.Document:\n%s",
		from, indent(c.frozenStructs(from)), indent(b.String()))
	if from > 1 {
		text += fmt.Sprintf("\nThe upgrade from version %d must then return %s.", from-1, frozenName(c.old.Root, from))
	}
	return text
}

func frozenName(name string, version int) string {
	first, size := utf8.DecodeRuneInString(name)
	suffix := fmt.Sprint("V", version)
	return string(unicode.ToLower(first)) + strings.TrimSuffix(name[size:], suffix) + suffix
}

// exported returns a Go field name for a stored name, which a tag may have set to any text.
func exported(stored string) string {
	name := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return '_'
	}, stored)
	if !token.IsExported(name) {
		return "X" + name
	}
	return name
}

func indent(text string) string { return "\t" + strings.ReplaceAll(text, "\n", "\n\t") }

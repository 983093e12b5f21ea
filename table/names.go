// SPDX-License-Identifier: MIT

package table

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/troupe-go/troupe/internal/tablefile"
	"github.com/troupe-go/troupe/internal/typed"
	"github.com/troupe-go/troupe/table/report"
)

// step is one part of a column name: Drops[2] or Item.
type step struct {
	field   *field
	element int
}

const (
	maxElement   = 1000
	maxNameBytes = 256
	noElement    = -1
)

// undecorated removes the annotations of other table tools, as in Id@verifier and Tags#sep=;.
func undecorated(name string) string {
	if i := strings.IndexAny(name, "@#"); i > 0 {
		return name[:i]
	}
	return name
}

// unnamedColumn is Unreal's name for the column of keys. It also stands for a first column without a name, as Godot has.
const unnamedColumn = "---"

func isUnnamed(name string) bool { return name == "" || name == "#" || name == unnamedColumn }

// foldColumn is fold for the name of a column.
func foldColumn(name string) string {
	if tablefile.Trim(name) == unnamedColumn {
		return unnamedColumn
	}
	return fold(name)
}

// resolve returns the path to the field that a column name means, or nil. The path may end at a
// struct, and may lack the numbers of elements.
func resolve(row *field, name string) []step {
	if len(name) > maxNameBytes {
		return nil
	}
	if path := resolveExact(row, name); path != nil || undecorated(name) == name {
		return path
	}
	return resolveExact(row, undecorated(name))
}

func resolveExact(f *field, name string) (path []step) {
	for part := range strings.SplitSeq(foldColumn(name), ".") {
		steps := resolvePart(f, part)
		if steps == nil {
			return nil
		}
		path = append(path, steps...)
		f = path[len(path)-1].field
	}
	return path
}

// resolvePart accepts Drops and Drops[2], and for lists also Drops2, Drops2Item and DropsItem2.
func resolvePart(parent *field, part string) []step {
	if f := parent.child(part); f != nil {
		return []step{{f, noElement}}
	}
	const digits = "0123456789"
	for _, f := range parent.fields {
		rest, ok := strings.CutPrefix(part, f.folded)
		if !ok || !f.list {
			continue
		}
		if len(rest) > 2 && rest[0] == '[' && rest[len(rest)-1] == ']' {
			rest = rest[1 : len(rest)-1]
		}
		if n, ok := elementNumber(rest); ok {
			return []step{{f, n}}
		}
		for _, c := range f.fields {
			number, ok := strings.CutSuffix(rest, c.folded)
			if !ok || strings.Trim(number, digits) != "" {
				number, ok = strings.CutPrefix(rest, c.folded)
			}
			if n, isNumber := elementNumber(number); ok && isNumber {
				return []step{{f, n}, {c, noElement}}
			}
		}
	}
	return nil
}

// resolveAlias is resolve for other spellings of the lists and structs among fields: with any marks
// between the parts, as in Drops:2:Item and *Drops, or without the name of a list, as in Item2.
func resolveAlias(fields []*field, name string) (path []step) {
	if len(fields) == 0 || len(name) > maxNameBytes || tablefile.IsNote(name) {
		return nil
	}
	parts := strings.FieldsFunc(fold(undecorated(name)), func(r rune) bool { return unicode.IsPunct(r) || unicode.IsSymbol(r) })
	marked := resolveExact(&field{fields: fields}, joinNames(parts))
	if marked != nil && (marked[0].field.list || marked[0].field.kind == kindStruct) {
		return marked
	}
	name = strings.Join(parts, "")
	for _, f := range fields {
		for _, c := range f.fields {
			number, ok := numberIn(name, c.folded)
			if !ok || !f.list {
				continue
			}
			if path != nil {
				return nil // it is ambiguous
			}
			path = []step{{f, number}, {c, noElement}}
		}
	}
	return path
}

// numberIn returns the number that name has in addition to base, at any place, or noElement for base itself.
func numberIn(name, base string) (int, bool) {
	extra := len(name) - len(base)
	for i := len(base); i >= 0 && extra > 0; i-- {
		if name[:i] == base[:i] && name[i+extra:] == base[i:] {
			return elementNumber(name[i : i+extra])
		}
	}
	return noElement, name == base
}

func elementNumber(text string) (int, bool) {
	if text == "" || firstMark(text) >= 0 {
		return 0, false
	}
	n, err := strconv.Atoi(text)
	return n, err == nil && n <= maxElement
}

// joinNames returns the name of a column from its cells in several header rows.
func joinNames(cells []string) (name string) {
	for _, cell := range cells {
		switch _, isNumber := elementNumber(cell); {
		case cell == "":
		case name == "":
			name = cell
		case isNumber:
			name = undecorated(name) + "[" + cell + "]"
		default:
			name = undecorated(name) + "." + cell
		}
	}
	return name
}

// extend adds the text of more to a problem.
func extend(p, more *report.Problem) {
	if strings.HasSuffix(p.Text, "?") {
		p.Text, p.Chinese = p.Text+" "+strings.ToUpper(more.Text[:1])+more.Text[1:], p.Chinese+more.Chinese
		return
	}
	p.Text, p.Chinese = p.Text+"; "+more.Text, p.Chinese+"；"+more.Chinese
}

// columnNames returns the columns of a struct, with one element for each list of structs.
func columnNames(parent *field, prefix, element string) (names []string) {
	for _, f := range parent.fields {
		switch {
		case f.inOneCell():
			names = append(names, prefix+f.name)
		case f.list:
			names = append(names, columnNames(f, prefix+f.name+"["+element+"].", element)...)
		default:
			names = append(names, columnNames(f, prefix+f.name+".", element)...)
		}
	}
	return names
}

// elementIn returns the first digits of a misspelled column name, or "1".
func elementIn(name string) string {
	for part := range strings.FieldsFuncSeq(name, func(r rune) bool { return r < '0' || r > '9' }) {
		return part[:min(len(part), 3)]
	}
	return "1"
}

// unknownName adds the remedy to a problem about a column or a sheet. near may be empty.
func unknownName(p *report.Problem, near string) *report.Problem {
	if near != "" {
		p.Text, p.Chinese = p.Text+"; did you mean "+near+"?", p.Chinese+"；是否应为 "+near+"？"
	} else {
		p.Text, p.Chinese = p.Text+"; if it is a note, start its name with #", p.Chinese+"；如果是备注，请在名称前加 #"
	}
	return p
}

// swapsLetters reports whether two names differ only in the order of two adjacent letters.
func swapsLetters(wrong, name string) bool {
	const shortest = 4 // XP and PX are different names
	a, b := []rune(fold(wrong)), []rune(fold(name))
	if len(a) != len(b) || len(a) < shortest {
		return false
	}
	for i := range len(a) - 1 {
		if a[i] != b[i] {
			a[i], a[i+1] = a[i+1], a[i]
			return unicode.IsLetter(a[i]) && string(a) == string(b)
		}
	}
	return false
}

// nearest returns the name with the smallest edit distance to wrong, or "" if none is similar.
func nearest(wrong string, names []string) string {
	near, _ := closest(wrong, names)
	return near
}

// closest is nearest with the distance.
func closest(wrong string, names []string) (near string, distance int) {
	a, best := []rune(fold(wrong[:min(len(wrong), maxNameBytes)])), maxNameBytes
	for _, name := range names {
		b := []rune(fold(name))
		if d := typed.Distance(a, b); d < best && 2*d <= max(len(a), len(b)) {
			near, best = name, d
		}
	}
	return near, best
}

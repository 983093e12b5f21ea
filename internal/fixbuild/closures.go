// SPDX-License-Identifier: MIT

// Since Go 1.27, closures have no dynamic symbols, and no other package can refer to them. The
// copies that inlining makes have the name of their original, and may differ in what they assume
// about their variables. This file finds the originals by their addresses, for package live.

package fixbuild

import (
	"debug/elf"
	"debug/gosym"
	byteorder "encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// valueSuffix ends the symbol of a function's value. A closure has one if it captures no variable.
const valueSuffix = "·f"

// closureName matches the functions that the compiler makes of the code in a declaration: closures,
// the bodies of loops over functions, and the wrappers of go and defer statements.
var closureName = regexp.MustCompile(`(\.func|\.gowrap|\.deferwrap|-range)[0-9]+(\.[0-9]+)*$`)

// image has the functions of a program or a plugin, also if its symbol table is stripped.
type image struct {
	*binary
	// unnamed has the closures without a dynamic symbol, in the order of their names.
	unnamed []gosym.Func
	// pointers has the addresses that the dynamic loader stores, by their places.
	pointers map[uint64]uint64
}

func readImage(text []byte) (*image, error) {
	b, err := readSymbols(text)
	if err != nil {
		return nil, err
	}
	im := &image{binary: b}
	functions, err := b.functions()
	if err != nil {
		return nil, fmt.Errorf("%w: its table of functions cannot be read: %w", ErrProgram, err)
	}
	for _, f := range functions {
		if closureName.MatchString(f.Name) && !b.isGlobal(f.Name) {
			im.unnamed = append(im.unnamed, f)
		}
	}
	slices.SortFunc(im.unnamed, func(a, b gosym.Func) int { return strings.Compare(a.Name, b.Name) })
	im.pointers, err = b.relativePointers()
	return im, err
}

func (b *binary) isGlobal(name string) bool {
	return elf.ST_BIND(b.symbols[name].Info) == elf.STB_GLOBAL
}

// functions returns the runtime's table of functions.
func (b *binary) functions() ([]gosym.Func, error) {
	section := b.file.Section(".gopclntab")
	if section == nil {
		return nil, elf.ErrNoSymbols
	}
	data, err := section.Data()
	if err != nil {
		return nil, err
	}
	table, err := gosym.NewTable(nil, gosym.NewLineTable(data, 0))
	if err != nil {
		return nil, err
	}
	// The table counts from the first Go function, whose address follows from any symbol.
	i := slices.IndexFunc(table.Funcs, func(f gosym.Func) bool { return b.isGlobal(f.Name) && !b.isGlobal(f.Name+".abi0") })
	if i < 0 {
		return nil, nil // the program does not import package hotfix, which vouch reports
	}
	start := b.symbols[table.Funcs[i].Name].Value - table.Funcs[i].Entry
	for i := range table.Funcs {
		table.Funcs[i].Entry += start
		table.Funcs[i].End += start
	}
	return table.Funcs, nil
}

func (b *binary) relativePointers() (map[uint64]uint64, error) {
	pointers := make(map[uint64]uint64)
	for _, section := range b.file.Sections {
		if section.Type != elf.SHT_RELA { //nolint:misspell // the name in ELF
			continue
		}
		entries := make([]elf.Rela64, section.Size/uint64(byteorder.Size(elf.Rela64{})))
		if err := byteorder.Read(section.Open(), byteorder.LittleEndian, entries); err != nil {
			return nil, err
		}
		for _, e := range entries {
			if elf.R_X86_64(elf.R_TYPE64(e.Info)) == elf.R_X86_64_RELATIVE {
				pointers[e.Off] = uint64(e.Addend)
			}
		}
	}
	return pointers, nil
}

// read returns the bytes at an address, or nil if the file does not have them.
func (b *binary) read(at, size uint64) []byte {
	for _, h := range b.file.Progs {
		if h.Type == elf.PT_LOAD && at >= h.Vaddr && at+size <= h.Vaddr+h.Filesz && h.Off+h.Filesz <= uint64(len(b.text)) {
			return b.text[h.Off+at-h.Vaddr:][:size]
		}
	}
	return nil
}

// pointerAt returns the address that is stored at another, or 0.
func (im *image) pointerAt(at uint64) uint64 {
	if to, ok := im.pointers[at]; ok {
		return to
	}
	if word := im.read(at, 8); word != nil {
		return byteorder.LittleEndian.Uint64(word)
	}
	return 0
}

// closuresOf returns the unnamed closures of a function, with their copies. The image may be nil.
func (im *image) closuresOf(function string) (found []gosym.Func) {
	if im == nil {
		return nil
	}
	for _, prefix := range []string{function + "-range", function + "."} {
		i, _ := slices.BinarySearchFunc(im.unnamed, prefix, func(f gosym.Func, prefix string) int { return strings.Compare(f.Name, prefix) })
		for ; i < len(im.unnamed) && strings.HasPrefix(im.unnamed[i].Name, prefix); i++ {
			found = append(found, im.unnamed[i])
		}
	}
	return found
}

// originals returns the addresses of the unnamed closures that a function itself creates, directly or in its closures.
// A closure without variables has one value for all its copies, which counts as the original.
func (im *image) originals(function string) map[string]uint64 {
	candidates := im.closuresOf(function)
	if len(candidates) == 0 {
		return nil
	}
	own := im.symbols[function]
	used := im.references(own.Value, own.Size)
	for _, f := range candidates {
		if value, ok := im.symbols[f.Name+valueSuffix]; ok {
			used[im.pointerAt(value.Value)] = true
		}
	}
	found := make(map[string]uint64)
	var ambiguous []string // a recursive function can contain a copy of itself
	for {
		i := slices.IndexFunc(candidates, func(f gosym.Func) bool { return used[f.Entry] })
		if i < 0 {
			break
		}
		f := candidates[i]
		candidates = slices.Delete(candidates, i, i+1)
		if found[f.Name] != 0 {
			ambiguous = append(ambiguous, f.Name)
		}
		found[f.Name] = f.Entry
		maps.Copy(used, im.references(f.Entry, f.End-f.Entry))
	}
	for _, name := range ambiguous {
		delete(found, name)
	}
	return found
}

// references returns the addresses to which code may refer, directly or by the global offset table. It
// takes any four bytes as a relative address, so most results are the address of nothing.
func (im *image) references(at, size uint64) map[uint64]bool {
	const width = 4
	targets := make(map[uint64]bool)
	code := im.read(at, size)
	for end := width; end <= len(code); end++ {
		distance := int32(byteorder.LittleEndian.Uint32(code[end-width:]))
		target := at + uint64(end) + uint64(distance)
		targets[target], targets[im.pointers[target]] = true, true
	}
	return targets
}

// closureTable has the addresses of closures by their names. Package live reads it from the last line of a plugin.
type closureTable struct {
	// Program has the closures that the fix replaces.
	Program map[string]uint64
	// Plugin has all closures of the module, because a later fix may replace any of them (HF3).
	Plugin map[string]uint64
}

const closureTableMark = "troupe closures "

// locateClosures returns the last line of a plugin. It removes the closures from the plan that the plugin does not have.
func (m *maker) locateClosures(p *plan, plugin []byte) ([]byte, error) {
	im, err := readImage(plugin)
	if err != nil {
		return nil, err
	}
	table := closureTable{Program: make(map[string]uint64), Plugin: make(map[string]uint64)}
	for _, d := range m.now.decls {
		if d.kind == isFunc && !d.pkg.main {
			maps.Copy(table.Plugin, im.originals(d.symbol))
		}
	}
	for _, c := range p.unnamed {
		if table.Plugin[c.name] == 0 {
			delete(p.replace, c.name)
			p.say("old", c.name, "in closures that already exist")
			continue
		}
		table.Program[c.name] = c.at
	}
	if len(table.Plugin) == 0 {
		return nil, nil
	}
	line, err := json.Marshal(table)
	return slices.Concat([]byte("\n"+closureTableMark), line), err
}

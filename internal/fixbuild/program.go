// SPDX-License-Identifier: MIT

package fixbuild

import (
	"bytes"
	"debug/buildinfo"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/fixfile"
)

// program is a file that runs somewhere.
type program struct {
	path      string
	sum       string
	goVersion string
	module    string // its main module
	main      string // the import path of its package main
	commit    string
	dirty     bool     // built with changes that were not committed
	flags     []string // that change code or the hashes of packages
	env       []string // the same for the environment
	profile   string   // of -pgo, as recorded: only the base name with -trimpath
	tags      []string
	functions []string // that a plugin can see, in order
	// closureValues are the symbols of the closures that capture no variable.
	closureValues []string
	image         *image
}

func readProgram(path string, untestedGo bool) (*program, error) {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrProgram, path, err)
	}
	if !untestedGo {
		if err := checkTested(info.GoVersion); err != nil {
			return nil, err
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := &program{path: path, sum: fixfile.Sum(text), goVersion: info.GoVersion, module: info.Main.Path, main: info.Path, env: buildEnv(info)}
	trimmed := false
	system := make(map[string]string)
	for _, s := range info.Settings {
		system[s.Key] = s.Value
		switch s.Key {
		case "-trimpath":
			trimmed = s.Value == "true"
		case "-race", "-msan", "-asan", "-gcflags", "-cover", "-covermode":
			p.flags = append(p.flags, s.Key+"="+s.Value)
		case "-pgo":
			p.profile = s.Value
		case "-tags":
			p.flags = append(p.flags, s.Key+"="+s.Value)
			p.tags = strings.Split(s.Value, ",")
		case "vcs.revision":
			p.commit = s.Value
		case "vcs.modified":
			p.dirty = s.Value == "true"
		}
	}
	p.flags = append(p.flags, fmt.Sprintf("-trimpath=%v", trimmed))
	if system["GOOS"] != "linux" || system["GOARCH"] != "amd64" || system["CGO_ENABLED"] != "1" {
		return nil, fmt.Errorf("%w: %s is for %s/%s with CGO_ENABLED=%s, want linux/amd64 and 1",
			ErrProgram, path, system["GOOS"], system["GOARCH"], system["CGO_ENABLED"])
	}
	f, err := elf.NewFile(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrProgram, err)
	}
	if !slices.ContainsFunc(f.Progs, func(h *elf.Prog) bool { return h.Type == elf.PT_INTERP }) {
		return nil, fmt.Errorf("%w: %s is linked statically, and cannot load a fix", ErrProgram, path)
	}
	symbols, err := f.DynamicSymbols()
	if err != nil && !errors.Is(err, elf.ErrNoSymbols) {
		return nil, fmt.Errorf("%w: %w", ErrProgram, err)
	}
	for _, s := range symbols {
		if elf.ST_TYPE(s.Info) == elf.STT_FUNC && s.Section != elf.SHN_UNDEF {
			p.functions = append(p.functions, s.Name)
		}
		if function, ok := strings.CutSuffix(s.Name, valueSuffix); ok && closureName.MatchString(function) {
			p.closureValues = append(p.closureValues, s.Name)
		}
	}
	slices.Sort(p.functions)
	p.image, err = readImage(text)
	return p, err
}

func (p *program) has(function string) bool {
	_, ok := slices.BinarySearch(p.functions, function)
	return ok
}

// beginning returns the functions whose names begin so.
func (p *program) beginning(prefix string) []string {
	from, _ := slices.BinarySearch(p.functions, prefix)
	to := from
	for to < len(p.functions) && strings.HasPrefix(p.functions[to], prefix) {
		to++
	}
	return p.functions[from:to]
}

// The names that the linker gives to what a plugin compares when it is opened.
const (
	hashBytes   = "go:link.pkghashbytes."
	packageName = "go:link.pkgname."
	hashAtLink  = "go:link.pkglinkhash."
	hashSize    = 8
)

// vouch writes the program's hashes of packages that may differ into the plugin: they change with
// each line, and the declarations were compared. Any other difference is one of versions or flags.
func vouch(host *program, plugin []byte, mayDiffer func(pkg string) bool) error {
	hashes := make(map[string][]byte)
	for name, s := range host.image.symbols {
		if pkg, ok := strings.CutPrefix(name, hashBytes); ok {
			hash, err := host.image.at(s, hashSize)
			if err != nil {
				return err
			}
			hashes[pkg] = hash
		}
	}
	if len(hashes) == 0 {
		return fmt.Errorf("%w: %s does not import package hotfix, or was stripped of its linker metadata", ErrProgram, host.path)
	}
	fix, err := readSymbols(plugin)
	if err != nil {
		return err
	}
	for name, s := range fix.symbols {
		number, ok := strings.CutPrefix(name, packageName)
		if !ok {
			continue
		}
		pkg, err := fix.at(s, s.Size)
		if err != nil {
			return err
		}
		have, err := fix.at(fix.symbols[hashAtLink+number], hashSize)
		if err != nil {
			return err
		}
		path := string(bytes.TrimRight(pkg, "\x00"))
		want := hashes[path]
		if want == nil || bytes.Equal(have, want) {
			continue
		}
		if !mayDiffer(path) {
			return fmt.Errorf("%w: package %s differs from the one in the program: check module versions, build flags and, without -trimpath, the directory", ErrProgram, path)
		}
		copy(have, want)
	}
	return nil
}

// binary is an ELF file in memory.
type binary struct {
	text    []byte
	file    *elf.File
	symbols map[string]elf.Symbol
}

func readSymbols(text []byte) (*binary, error) {
	f, err := elf.NewFile(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	b := &binary{text, f, make(map[string]elf.Symbol)}
	list, err := f.Symbols()
	if err != nil { // stripped
		list = nil
	}
	more, err := f.DynamicSymbols()
	if err != nil && !errors.Is(err, elf.ErrNoSymbols) {
		return nil, err
	}
	for _, s := range slices.Concat(more, list) {
		if s.Section != elf.SHN_UNDEF {
			b.symbols[s.Name] = s
		}
	}
	return b, nil
}

// at returns the first bytes of a symbol in the file.
func (b *binary) at(s elf.Symbol, size uint64) ([]byte, error) {
	if int(s.Section) >= len(b.file.Sections) || s.Section == elf.SHN_UNDEF {
		return nil, fmt.Errorf("%w: no data for %q", ErrProgram, s.Name)
	}
	section := b.file.Sections[s.Section]
	from := s.Value - section.Addr + section.Offset
	if from+size > uint64(len(b.text)) {
		return nil, fmt.Errorf("%w: no data for %q", ErrProgram, s.Name)
	}
	return b.text[from : from+size], nil
}

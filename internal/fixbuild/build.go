// SPDX-License-Identifier: MIT

package fixbuild

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/fixfile"
)

// Options say what a fix is for.
type Options struct {
	// Program is the file that runs.
	Program string
	// Dir is in the module of the game. Defaults to the working directory.
	Dir string
	// Base is the commit of the program. Defaults to what the program says.
	Base string
	// Was has the source of the program, as far as it differs: texts by their path below the
	// module, nil for files that it did not have. Defaults to what git knows of Base.
	Was map[string][]byte
	// UntestedGo allows a program of a Go release with which hot fixes are not tested.
	UntestedGo bool
}

// Result is what Make has found, and made.
type Result struct {
	Verdicts []Verdict
	File     *fixfile.File // nil after an error
}

// maker makes one fix.
type maker struct {
	options Options
	program *program
	root    string // of the module
	module  string
	tmp     string
	overlay string // a file that puts back what the program was built from
	pgo     string // the flag
	// toolTags are the build tags that the program's environment implies.
	toolTags []string
	// untracked has the files of Options.Was that git does not know.
	untracked map[string]bool
	// outside has the full paths of the Go files that differ from Options.Base, in any module.
	outside []string
	was     *tree
	now     *tree
}

// Make compares, decides and builds. With ErrRefused and ErrNothing, the Result says why. It runs
// git and go, and leaves nothing behind.
func Make(ctx context.Context, o Options) (_ *Result, err error) {
	m := &maker{options: o}
	m.program, err = readProgram(o.Program, o.UntestedGo)
	if err != nil {
		return nil, err
	}
	m.tmp, err = os.MkdirTemp("", "fix")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(m.tmp)) }()
	if err := m.locate(ctx); err != nil {
		return nil, err
	}
	source := ""
	if m.options.Was == nil {
		if source, err = m.askGit(ctx); err != nil {
			return nil, err
		}
	}
	p, err := m.decide(ctx)
	if err != nil {
		return nil, err
	}
	r := &Result{Verdicts: p.verdicts}
	if p.refused() {
		return r, ErrRefused
	}
	if len(p.replace) == 0 {
		return r, ErrNothing
	}
	code, err := m.compile(ctx, p)
	r.Verdicts = p.verdicts
	for _, name := range slices.Sorted(maps.Keys(p.replace)) {
		r.Verdicts = append(r.Verdicts, Verdict{"fix", name, p.replace[name]})
	}
	if err != nil {
		return r, err
	}
	added, texts := make(map[string]string), make(map[string]string)
	for name, text := range p.added {
		added[name] = fixfile.Sum([]byte(text))
	}
	for name := range p.replace {
		if d := m.now.decls[name]; d != nil && !strings.HasPrefix(p.replace[name], "contains ") {
			texts[name] = fixfile.Sum([]byte(d.text))
		}
	}
	r.File, err = fixfile.New(fixfile.Head{
		Build: m.program.sum, Go: m.program.goVersion, Flags: m.program.flags, Commit: m.options.Base, Source: source, Functions: p.replace, Texts: texts, New: added,
	}, code)
	return r, err
}

// locate finds the module, and looks whether this is the place and the toolchain to build from.
func (m *maker) locate(ctx context.Context) error {
	if m.options.Dir == "" {
		m.options.Dir = "."
	}
	m.root = m.options.Dir
	text, err := m.run(ctx, "go", "env", "GOMOD", "GOVERSION")
	if err != nil {
		return err
	}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) < 2 || filepath.Base(lines[0]) != "go.mod" {
		return fmt.Errorf("%w: %s is not in a Go module", ErrProgram, m.options.Dir)
	}
	if want := toolchainOf(m.program.goVersion); want != toolchainOf(lines[1]) {
		return fmt.Errorf("%w: it was built with %s, but the go command is %s: set GOTOOLCHAIN=%s", ErrProgram, want, lines[1], want)
	}
	m.root = filepath.Dir(lines[0])
	if text, err = m.run(ctx, "go", "mod", "edit", "-json"); err != nil {
		return err
	}
	var mod struct{ Module struct{ Path string } }
	if err := json.Unmarshal([]byte(text), &mod); err != nil {
		return err
	}
	m.module = mod.Module.Path
	if m.program.module != m.module {
		return fmt.Errorf("%w: its module is %s, but the module in %s is %s", ErrProgram, m.program.module, m.root, m.module)
	}
	text, err = m.run(ctx, "go", "list", "-f", `{{join context.ToolTags " "}}`, "unsafe")
	m.toolTags = strings.Fields(text)
	return err
}

// askGit finds what differs from the source of the program, and returns the commit of now.
func (m *maker) askGit(ctx context.Context) (source string, err error) {
	if m.options.Base == "" {
		switch {
		case m.program.commit == "":
			return "", fmt.Errorf("%w: it does not record its commit (it was built with -buildvcs=false, or outside of git): pass -base", ErrProgram)
		case m.program.dirty:
			return "", fmt.Errorf("%w: it was built with changes that were not committed: if they do not matter, pass -base %s", ErrProgram, m.program.commit)
		}
		m.options.Base = m.program.commit
	}
	if m.options.Base, err = m.run(ctx, "git", "rev-parse", "--verify", "--end-of-options", m.options.Base+"^{commit}"); err != nil {
		return "", err
	}
	m.options.Base = strings.TrimSpace(m.options.Base)
	changes, err := m.run(ctx, "git", "diff", "--name-status", "-z", "--no-renames", "--relative", m.options.Base, "--", ".")
	if err != nil {
		return "", err
	}
	m.options.Was, m.untracked = make(map[string][]byte), make(map[string]bool)
	words := strings.Split(strings.TrimSuffix(changes, "\x00"), "\x00")
	for i := 0; i+1 < len(words); i += 2 {
		var text []byte
		if words[i] != "A" {
			old, err := m.run(ctx, "git", "show", m.options.Base+":./"+words[i+1])
			if err != nil {
				return "", err
			}
			text = append([]byte{}, old...)
		}
		m.options.Was[words[i+1]] = text
	}
	untracked, err := m.run(ctx, "git", "ls-files", "-z", "--others", "--exclude-standard")
	if err != nil {
		return "", err
	}
	for name := range strings.SplitSeq(untracked, "\x00") {
		if _, known := m.options.Was[name]; name != "" && !known {
			m.options.Was[name], m.untracked[name] = nil, true
		}
	}
	if m.outside, err = m.changedOutside(ctx); err != nil {
		return "", err
	}
	source, err = m.run(ctx, "git", "describe", "--always", "--abbrev=40", "--exclude=*", "--dirty=+")
	return strings.TrimSpace(source), err
}

// decide returns the plan, with all that contains changed code.
func (m *maker) decide(ctx context.Context) (*plan, error) {
	m.was = &tree{root: m.root, module: m.module, tags: m.program.tags, toolTags: m.toolTags, instead: m.options.Was}
	m.now = &tree{root: m.root, module: m.module, tags: m.program.tags, toolTags: m.toolTags}
	if err := errors.Join(m.was.read(), m.now.read()); err != nil {
		return nil, err
	}
	p := compare(m.was, m.now, slices.Sorted(maps.Keys(m.options.Was)))
	if p.refused() {
		return p, nil
	}
	var err error
	if m.pgo, err = m.profileFlag(); err != nil {
		return nil, err
	}
	replace := make(map[string]string)
	n := 0
	for name, text := range m.options.Was {
		at := ""
		if text != nil {
			n++
			at = filepath.Join(m.tmp, fmt.Sprint(n), filepath.Base(name))
			if err := errors.Join(os.Mkdir(filepath.Dir(at), 0o700), os.WriteFile(at, text, 0o600)); err != nil {
				return nil, err
			}
		}
		replace[filepath.Join(m.root, filepath.FromSlash(name))] = at
	}
	if m.overlay, err = m.writeOverlay("was.json", replace); err != nil {
		return nil, err
	}
	deps, err := m.dependencies(ctx)
	if err != nil {
		return nil, err
	}
	p.otherModules(m.was, deps, m.outside)
	in, err := m.inlined(ctx, deps, p.changed())
	if err != nil {
		return nil, err
	}
	p.spread(m.was, m.program, in)
	return p, nil
}

func (m *maker) writeOverlay(name string, replace map[string]string) (string, error) {
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(m.tmp, name)
	return file, os.WriteFile(file, text, 0o600)
}

func (m *maker) tagged() []string {
	if len(m.program.tags) == 0 {
		return nil
	}
	return []string{"-tags=" + strings.Join(m.program.tags, ",")}
}

// missing is how the linker says that new code has no such function.
var missing = regexp.MustCompile(`relocation target (\S+) not defined`)

// compile returns the plugin. A closure that new code does not have any more is left out.
func (m *maker) compile(ctx context.Context, p *plan) ([]byte, error) {
	for {
		code, text, err := m.link(ctx, p)
		if err == nil {
			return code, nil
		}
		left := false
		for _, match := range missing.FindAllStringSubmatch(text, -1) {
			if strings.HasPrefix(p.replace[match[1]], "contains ") {
				delete(p.replace, match[1])
				left = true
			}
		}
		if !left {
			return nil, fmt.Errorf("%w\n%s", err, text[:min(len(text), 4000)])
		}
	}
}

// link builds a plugin whose main refers to the functions, so that their packages are in it.
func (m *maker) link(ctx context.Context, p *plan) (code []byte, said string, err error) {
	var imports, functions, list strings.Builder
	seen := make(map[string]bool)
	texts := new(strings.Builder)
	for n, name := range m.symbols(p) {
		if pkg := m.packageOf(name); !seen[pkg] {
			seen[pkg] = true
			fmt.Fprintf(&imports, "import _ %q\n", pkg)
		}
		fmt.Fprintf(&functions, "//go:linkname f%d %s\nfunc f%d()\n", n, name, n)
		fmt.Fprintf(&list, "f%d, ", n)
		fmt.Fprintln(texts, name)
	}
	for _, name := range slices.Sorted(maps.Keys(m.options.Was)) { // two fixes never have one name
		text, _ := os.ReadFile(filepath.Join(m.root, filepath.FromSlash(name))) // or it is gone
		fmt.Fprintln(texts, name, fixfile.Sum(text))
	}
	dir := "fix" + fixfile.Sum([]byte(texts.String()))[:16]
	main := filepath.Join(m.tmp, "main.go")
	source := fmt.Sprintf("package main\n\nimport _ \"unsafe\"\n%s\n%s\nvar Functions = []func(){%s}\n\nfunc main() {}\n", &imports, &functions, &list)
	script := filepath.Join(m.tmp, "local.map")
	if err := errors.Join(os.WriteFile(main, []byte(source), 0o600), os.WriteFile(script, m.localSymbols(), 0o600)); err != nil {
		return nil, "", err
	}
	added, err := m.methodValues(p)
	if err != nil {
		return nil, "", err
	}
	added[filepath.Join(m.root, dir, "main.go")] = main
	overlay, err := m.writeOverlay("now.json", added)
	if err != nil {
		return nil, "", err
	}
	out := filepath.Join(m.tmp, "fix.so")
	args := slices.Concat([]string{"build", "-buildmode=plugin", "-buildvcs=false", "-overlay", overlay, "-ldflags=-w -extldflags=-Wl,--version-script=" + script}, m.program.flags, []string{m.pgo, "-o", out, "./" + dir})
	if _, said, err := m.output(ctx, "go", args...); err != nil {
		return nil, said, err
	}
	if code, err = os.ReadFile(out); err != nil {
		return nil, "", err
	}
	if err := vouch(m.program, code, func(pkg string) bool { return m.now.pkgs[pkg] != nil }); err != nil {
		return nil, "", err
	}
	table, err := m.locateClosures(p, code)
	if err != nil {
		return nil, "", err
	}
	if err := os.WriteFile(out, code, 0o600); err != nil {
		return nil, "", err
	}
	if _, err := exec.LookPath("strip"); err == nil { // only to make it smaller
		if _, said, err := m.output(ctx, "strip", "--strip-all", out); err != nil {
			return nil, said, err
		}
	}
	code, err = os.ReadFile(out)
	return append(code, table...), "", err
}

// symbols returns the functions that the plugin must contain, in order. The declaration of an unnamed closure stands for it.
func (m *maker) symbols(p *plan) []string {
	all := maps.Clone(p.replace)
	for _, c := range p.unnamed {
		delete(all, c.name)
		if m.now.decls[c.outer] != nil { // the fix may have removed it
			all[c.outer] = ""
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// localSymbols returns a version script with the data that the plugin does not share with the program. The compiler
// numbers unnamed data and closures, and the program's symbol of the same number has other content or old code.
func (m *maker) localSymbols() []byte {
	script := []byte("{ local: *..stmp_*;")
	for _, name := range m.program.closureValues {
		if m.packageOf(name) != "" && m.now.decls[strings.TrimSuffix(name, valueSuffix)] == nil {
			script = fmt.Appendf(script, ` "%s";`, name)
		}
	}
	return append(script, " };\n"...)
}

// methodValues returns files for an overlay that take methods as values. The compiler makes the
// function behind such a value, M-fm, in the packages that take it, which the plugin may not have.
func (m *maker) methodValues(p *plan) (map[string]string, error) {
	files := make(map[string]string)
	for n, name := range slices.Sorted(maps.Keys(p.replace)) {
		symbol, ok := strings.CutSuffix(name, "-fm")
		if !ok {
			continue
		}
		in := m.now.pkgs[m.packageOf(symbol)]
		receiver, method, _ := strings.Cut(strings.TrimPrefix(symbol, in.path+"."), ".")
		taker := fmt.Sprint("troupeFixValue", n)
		file := filepath.Join(m.tmp, taker+".go")
		text := fmt.Sprintf("package %s\n\nfunc %s(r %s) interface{} { return r.%s }\n", in.name, taker, receiver, method)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			return nil, err
		}
		files[filepath.Join(m.root, filepath.FromSlash(in.dir), taker+".go")] = file
	}
	return files, nil
}

// packageOf returns the package of the module in which a function is.
func (m *maker) packageOf(function string) string {
	best := ""
	for path := range m.now.pkgs {
		if strings.HasPrefix(function, path+".") && len(path) > len(best) {
			best = path
		}
	}
	return best
}

// run returns what a command prints, or an error with what it complains about.
func (m *maker) run(ctx context.Context, name string, args ...string) (string, error) {
	out, said, err := m.output(ctx, name, args...)
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, strings.TrimSpace(said[:min(len(said), 4000)]))
	}
	return out, nil
}

func (m *maker) output(ctx context.Context, name string, args ...string) (out, said string, err error) {
	cmd := exec.CommandContext(ctx, name, args...)
	var stdout, stderr bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = m.root, &stdout, &stderr
	cmd.Env = slices.Concat(os.Environ(), []string{"GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=1"}, m.program.env)
	if err = cmd.Run(); err != nil {
		err = fmt.Errorf("%s %s: %w", name, args[0], err)
	}
	return stdout.String(), stderr.String(), err
}

// SPDX-License-Identifier: MIT

package fixbuild

import (
	"context"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// inlinings are, for each function, those into which the compiler has put it.
type inlinings map[string]map[string]bool

// listed has the packages that can contain changed code.
func (m *maker) listed(ctx context.Context, changed map[string]string) ([]string, error) {
	touched := make(map[string]bool)
	for s := range changed {
		touched[m.was.decls[s].pkg.path] = true
	}
	text, err := m.run(ctx, "go", append([]string{"list", "-overlay", m.overlay, "-f", `{{.ImportPath}} {{.Name}} {{join .Deps " "}}`}, append(m.tagged(), "./...")...)...)
	if err != nil {
		return nil, err
	}
	var list []string
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) < 2 || words[1] == "main" || m.was.pkgs[words[0]] == nil {
			continue
		}
		if touched[words[0]] || slices.ContainsFunc(words[2:], func(p string) bool { return touched[p] }) {
			list = append(list, words[0])
		}
	}
	return list, nil
}

// inlined has the compiler list where it has put functions, in the source of the program.
func (m *maker) inlined(ctx context.Context, changed map[string]string) (inlinings, error) {
	packages, err := m.listed(ctx, changed)
	if err != nil || len(packages) == 0 {
		return nil, err
	}
	// The last -gcflags that matches a package counts, and the program's may match only some.
	args := slices.Concat([]string{"build", "-overlay", m.overlay, "-buildvcs=false"}, m.program.flags, []string{"-gcflags=-m"})
	for _, flag := range m.program.flags {
		if value, ok := strings.CutPrefix(flag, "-gcflags="); ok {
			args = append(args, "-gcflags="+strings.TrimPrefix(value, "all=")+" -m")
		}
	}
	_, text, err := m.output(ctx, "go", append(append(args, "-o", "/dev/null"), packages...)...)
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, text[:min(len(text), 4000)])
	}
	return readInlinings(m.was, text), nil
}

// readInlinings reads what the compiler says with -m.
func readInlinings(t *tree, text string) inlinings {
	type place struct{ pkg, file string }
	functions := make(map[place][]*decl)
	names := make(map[string][]string) // symbols by how the compiler writes them there
	for _, d := range t.decls {
		if d.kind != isFunc || d.pkg.main {
			continue
		}
		functions[place{d.pkg.path, d.file}] = append(functions[place{d.pkg.path, d.file}], d)
		local := strings.TrimPrefix(d.symbol, d.pkg.path+".")
		names[d.pkg.path+" "+local] = append(names[d.pkg.path+" "+local], d.symbol)
		names[d.pkg.name+"."+local] = append(names[d.pkg.name+"."+local], d.symbol)
	}
	direct := make(inlinings)
	in := ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if pkg, ok := strings.CutPrefix(line, "# "); ok {
			in, _, _ = strings.Cut(pkg, " ")
			continue
		}
		where, callee, ok := strings.Cut(line, ": inlining call to ")
		at := strings.Split(where, ":")
		if !ok || len(at) < 2 {
			continue
		}
		callee, _, _ = strings.Cut(callee, "[") // of a generic function
		number, _ := strconv.Atoi(at[1])        // 0 is in no function
		for _, d := range functions[place{in, path.Base(at[0])}] {
			if number < d.from || number > d.to {
				continue
			}
			for _, s := range slices.Concat(names[in+" "+callee], names[callee]) {
				if direct[s] == nil {
					direct[s] = make(map[string]bool)
				}
				direct[s][d.symbol] = true
			}
		}
	}
	return direct
}

// holders returns all functions that contain s, directly or by way of others.
func (i inlinings) holders(s string) []string {
	found := make(map[string]bool)
	for todo := []string{s}; len(todo) > 0; todo = todo[1:] {
		for caller := range i[todo[0]] {
			if !found[caller] && caller != s {
				found[caller] = true
				todo = append(todo, caller)
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// ownClosure matches what is behind a function's name in those of the closures that its source
// has. Others come from functions inside it, or live as long as a call.
var ownClosure = regexp.MustCompile(`^\.func[0-9]+(\.func[0-9]+|\.[0-9]+)*$`)

// spread adds to the plan what contains changed code.
func (p *plan) spread(t *tree, program *program, in inlinings) {
	changed := slices.Sorted(maps.Keys(p.replace))
	for _, s := range changed {
		if p.replace[s] != "changed" {
			continue
		}
		for _, holder := range append([]string{s}, in.holders(s)...) {
			why := "contains " + s
			d := t.decls[holder]
			if isGeneric(d.fn) {
				p.say("no", holder, "generic, and "+why)
				continue
			}
			if d.pkg.cgo {
				p.say("no", holder, "its package has C code, and "+why)
				continue
			}
			for _, name := range p.forms(t, program, d) {
				if p.replace[name] == "" {
					p.replace[name] = why
				}
			}
			for _, name := range program.beginning(holder + ".") {
				switch own := ownClosure.MatchString(strings.TrimPrefix(name, holder)); {
				case !own || p.replace[name] != "":
				case p.replace[holder] == "changed": // it may hold other variables now
					p.say("old", name, "where somebody has it already")
				default:
					p.replace[name] = why
				}
			}
		}
	}
	p.inMain(t, changed)
}

// forms returns the names under which the program has a function: besides its own, those that the
// compiler makes for method values, for pointers, and for types that embed its type.
func (p *plan) forms(t *tree, program *program, d *decl) []string {
	names := []string{d.symbol, d.symbol + "-fm"}
	if _, method := methodOf(d); method != "" {
		for _, k := range t.pkgs {
			if k.main {
				continue
			}
			for _, name := range program.beginning(k.path + ".") {
				plain := strings.TrimSuffix(name, "-fm")
				rest := strings.TrimPrefix(plain, k.path+".")
				if typ, m, ok := strings.Cut(rest, "."); ok && m == method && t.decls[plain] == nil && !strings.Contains(typ, "[") {
					names = append(names, name)
				}
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return !program.has(name) })
}

// inMain notes functions of package main that may contain changed code: they call it.
func (p *plan) inMain(t *tree, changed []string) {
	for _, key := range slices.Sorted(maps.Keys(t.decls)) {
		d := t.decls[key]
		if !d.pkg.main || d.kind != isFunc {
			continue
		}
		words := strings.Fields(d.text)
		for _, s := range changed {
			pkg := t.decls[s]
			if p.replace[s] == "changed" && pkg != nil && slices.Contains(words, pkg.fn.Name.Name) && strings.Contains(d.text, " is "+pkg.pkg.path) {
				p.say("old", d.symbol, "may contain "+s+" until the next start")
				break
			}
		}
	}
}

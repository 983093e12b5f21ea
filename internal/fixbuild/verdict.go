// SPDX-License-Identifier: MIT

package fixbuild

import (
	"go/ast"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"
)

// plan is what a fix would change.
type plan struct {
	verdicts []Verdict
	replace  map[string]string // functions with new code, and why
	added    map[string]string // new types and variables, and their text
	unnamed  []unnamedClosure  // the closures in replace that have no symbol
}

type unnamedClosure struct {
	name  string
	outer string // the declared function that contains it
	at    uint64 // in the program
}

// say adds a verdict. One "old" for a name is enough.
func (p *plan) say(do, name, why string) {
	if do != "old" || !slices.ContainsFunc(p.verdicts, func(v Verdict) bool { return v.Do == do && v.Name == name }) {
		p.verdicts = append(p.verdicts, Verdict{do, name, why})
	}
}

// changed returns the existing functions whose source has changed, in order.
func (p *plan) changed() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.replace)), func(s string) bool { return p.replace[s] != "changed" })
}

func (p *plan) refused() bool {
	return slices.ContainsFunc(p.verdicts, func(v Verdict) bool { return v.Do == "no" })
}

// compare decides about every declaration that differs. changed has the files that do.
func compare(was, now *tree, changed []string) *plan {
	p := &plan{replace: make(map[string]string), added: make(map[string]string)}
	p.files(was, now, changed)
	symbols := slices.Sorted(maps.Keys(now.decls))
	for key := range was.decls {
		if now.decls[key] == nil {
			symbols = append(symbols, key)
		}
	}
	slices.Sort(symbols)
	for _, key := range symbols {
		w, n := was.decls[key], now.decls[key]
		if w != nil && n != nil && w.text == n.text && w.kind == n.kind {
			continue
		}
		any := n
		if any == nil {
			any = w
		}
		switch {
		case any.pkg.main:
			p.say("no", any.symbol, "package main cannot be fixed: move the code to another package")
		case any.pkg.cgo:
			p.say("no", any.symbol, "its package has C code")
		case any.kind == isFunc:
			p.function(was, now, w, n)
		case n == nil:
			// the old declaration stays in the program, unused
		case w != nil:
			p.data(w, n)
		case n.kind == isVar && !now.plain(n.pkg, n.value) && was.pkgs[n.pkg.path] != nil:
			p.say("no", n.symbol, "a new variable with a computed value: a fix runs no initializers, so compute it in a function on first use")
		case n.kind != isConst:
			p.added[n.symbol] = n.text
		}
	}
	p.madeAtStart(was)
	return p
}

// files refuses files that are no plain Go.
func (p *plan) files(was, now *tree, changed []string) {
	for _, name := range changed {
		switch ext := path.Ext(name); {
		case name == "go.mod" || name == "go.sum":
			p.say("no", name, "module dependencies changed")
			continue
		case ext == ".go":
			continue
		case ext == ".s" || ext == ".S" || ext == ".c" || ext == ".h" || ext == ".syso":
			if p.inPackage(was, now, path.Dir(name)) {
				p.say("no", name, "assembly and C cannot change")
			}
			continue
		}
		for _, t := range []*tree{was, now} {
			if i := slices.IndexFunc(slices.Collect(maps.Values(t.pkgs)), func(k *pkg) bool { return k.embedded(name) }); i >= 0 {
				p.say("no", name, "an embedded file is part of the program's data")
				break
			}
		}
	}
}

func (*plan) inPackage(was, now *tree, dir string) bool {
	for _, t := range []*tree{was, now} {
		for _, k := range t.pkgs {
			if k.dir == dir {
				return true
			}
		}
	}
	return false
}

// embedded reports whether the package has the file, given by its path below the module.
func (k *pkg) embedded(name string) bool {
	rel := name
	if k.dir != "." {
		var ok bool
		if rel, ok = strings.CutPrefix(name, k.dir+"/"); !ok {
			return false
		}
	}
	for _, pattern := range k.embeds {
		for at := rel; at != "."; at = path.Dir(at) {
			if ok, _ := path.Match(strings.TrimPrefix(pattern, "all:"), at); ok {
				return true
			}
		}
	}
	return false
}

func (p *plan) data(w, n *decl) {
	switch {
	case w.kind != n.kind:
		p.say("no", n.symbol, "kind of declaration changed: the running program has the old one")
	case n.kind == isType:
		p.say("no", n.symbol, "type changed: running values have the old layout")
	case n.kind == isConst:
		p.say("no", n.symbol, "constant changed: its value is compiled into every use; write the new value in the functions that need it")
	default:
		p.say("no", n.symbol, "variable changed: the running program keeps the old variable and its current value")
	}
}

func (p *plan) function(was, now *tree, w, n *decl) {
	if w != nil && w.kind != isFunc || n != nil && n.kind != isFunc {
		p.data(w, n)
		return
	}
	either := n
	if n == nil {
		either = w
	}
	typ, method := methodOf(either)
	sameType := method != "" && was.decls[typ] != nil && now.decls[typ] != nil
	switch {
	case isInit(either):
		if was.pkgs[either.pkg.path] != nil {
			p.say("no", either.symbol, "init functions have already run")
		}
	case n == nil && sameType && ast.IsExported(method):
		p.say("no", w.symbol, "exported method removed: running values still have it")
	case n == nil:
		// its callers have changed
	case isGeneric(n.fn) || w != nil && isGeneric(w.fn):
		p.say("no", n.symbol, "generic: the program has a copy for each type")
	case n.fn.Body == nil || w != nil && w.fn.Body == nil:
		p.say("no", n.symbol, "it has no Go body (assembly or linkname)")
	case w != nil && w.head != n.head:
		p.say("no", n.symbol, "signature changed: callers use the old signature")
	case hasType(n.fn):
		p.say("no", n.symbol, "declares a local type: move the type out of the function")
	case w != nil:
		p.replace[n.symbol] = "changed"
	case sameType && ast.IsExported(method):
		p.say("no", n.symbol, "new exported method: handlers are registered at startup, and running values do not have it")
	case sameType && now.asked(method):
		p.say("no", n.symbol, "new method that an interface requires: running values do not have it")
	default:
		p.replace[n.symbol] = "new"
	}
}

// methodOf returns the symbol of a method's type, and its name; "" if it is none.
func methodOf(d *decl) (typ, method string) {
	r := strings.Trim(receiver(d.fn), "(*).")
	if r == "" {
		return "", ""
	}
	return d.pkg.path + "." + r, d.fn.Name.Name
}

func hasType(d *ast.FuncDecl) (found bool) {
	ast.Inspect(d, func(n ast.Node) bool {
		if _, is := n.(*ast.TypeSpec); is {
			found = true
		}
		return !found
	})
	return found
}

// asked reports whether some interface of the module has a method of that name.
func (t *tree) asked(method string) bool {
	for _, d := range t.decls {
		if d.kind != isFunc && strings.Contains(d.text, "interface {") && slices.Contains(strings.Fields(d.text), method) {
			return true
		}
		if d.kind == isFunc && strings.Contains(d.text, "interface { "+method+" ") {
			return true
		}
	}
	return false
}

// variables of packages that otherwise have constants only.
var stdVariables = []string{"time.UTC", "time.Local"}

// plain reports whether the compiler writes a value into the program, so that no code has to run
// for it.
func (t *tree) plain(k *pkg, value ast.Expr) bool {
	all := func(list ...ast.Expr) bool {
		return !slices.ContainsFunc(list, func(e ast.Expr) bool { return !t.plain(k, e) })
	}
	switch v := value.(type) {
	case nil, *ast.BasicLit, *ast.FuncLit:
		return true
	case *ast.ParenExpr:
		return all(v.X)
	case *ast.UnaryExpr:
		return v.Op != token.ARROW && all(v.X)
	case *ast.BinaryExpr:
		return all(v.X, v.Y)
	case *ast.KeyValueExpr:
		return all(v.Value)
	case *ast.CompositeLit:
		if v.Type != nil && hasMap(v.Type) {
			return false
		}
		if id, ok := v.Type.(*ast.Ident); ok {
			if d := t.decls[k.path+"."+id.Name]; d == nil || strings.HasPrefix(d.text, id.Name+" map ") {
				return false
			}
		}
		return all(v.Elts...)
	case *ast.Ident:
		if slices.Contains([]string{"true", "false", "nil"}, v.Name) {
			return true
		}
		d := t.decls[k.path+"."+v.Name]
		return d != nil && (d.kind == isConst || d.kind == isFunc)
	case *ast.SelectorExpr:
		id, ok := v.X.(*ast.Ident)
		return ok && (id.Name == "time" || id.Name == "math") && !slices.Contains(stdVariables, id.Name+"."+v.Sel.Name)
	case *ast.CallExpr: // a conversion
		id, ok := v.Fun.(*ast.Ident)
		if !ok || len(v.Args) != 1 {
			return false
		}
		d := t.decls[k.path+"."+id.Name]
		return (d != nil && d.kind == isType || d == nil && numeric(id.Name)) && all(v.Args[0])
	}
	return false
}

// hasMap reports whether values of the type may be maps, or of a type that is not known here.
func hasMap(typ ast.Expr) (found bool) {
	ast.Inspect(typ, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.MapType, *ast.SelectorExpr:
			found = true
		}
		return !found
	})
	return found
}

func numeric(name string) bool {
	return slices.Contains(strings.Fields("int int8 int16 int32 int64 uint uint8 uint16 uint32 uint64 uintptr byte rune float32 float64 string"), name)
}

// SPDX-License-Identifier: MIT

package fixbuild

import (
	"go/ast"
	"maps"
	"slices"
	"strings"
)

// madeAtStart reports the variables and init functions that may have called a changed function
// at startup, directly or through others. A fix does not run them again.
func (p *plan) madeAtStart(was *tree) {
	g := newCallGraph(was)
	cause := g.reaching(p.changed())
	for _, key := range slices.Sorted(maps.Keys(was.decls)) {
		d := was.decls[key]
		for _, callee := range g.calledAtStart(d) {
			if s := cause[callee]; s != "" {
				if d.kind == isVar {
					p.say("old", d.symbol, "was initialized at startup by "+s)
				} else {
					p.say("old", d.symbol, "ran at startup with "+s)
				}
				break
			}
		}
	}
}

// callGraph says which declarations refer to which. It knows no types: a method call refers to
// every method of that name in the package and in what it imports.
type callGraph struct {
	tree    *tree
	methods map[string][]*decl // by name
	visible map[*pkg]map[*pkg]bool
}

func newCallGraph(t *tree) *callGraph {
	g := &callGraph{tree: t, methods: make(map[string][]*decl), visible: make(map[*pkg]map[*pkg]bool)}
	for _, key := range slices.Sorted(maps.Keys(t.decls)) {
		if d := t.decls[key]; d.kind == isFunc && d.fn.Recv != nil {
			g.methods[d.fn.Name.Name] = append(g.methods[d.fn.Name.Name], d)
		}
	}
	return g
}

// reaching returns, for each declaration that leads to a changed function, that function.
func (g *callGraph) reaching(changed []string) map[*decl]string {
	users := make(map[*decl][]*decl)
	for _, key := range slices.Sorted(maps.Keys(g.tree.decls)) {
		d := g.tree.decls[key]
		var used []*decl
		if d.kind == isFunc && d.fn.Body != nil {
			used = g.references(d, d.fn.Body)
		} else if d.value != nil {
			used = g.references(d, d.value)
		}
		for _, u := range used {
			users[u] = append(users[u], d)
		}
	}
	cause := make(map[*decl]string)
	var todo []*decl
	for _, s := range changed {
		cause[g.tree.decls[s]], todo = s, append(todo, g.tree.decls[s])
	}
	for ; len(todo) > 0; todo = todo[1:] {
		for _, user := range users[todo[0]] {
			if cause[user] == "" {
				cause[user], todo = cause[todo[0]], append(todo, user)
			}
		}
	}
	return cause
}

// calledAtStart returns what the calls in a variable's value or in an init function refer to.
// A function that is only stored is not called: it gets the new code like any other.
func (g *callGraph) calledAtStart(d *decl) (called []*decl) {
	var code ast.Node
	switch {
	case d.value != nil:
		code = d.value
	case isInit(d) && d.fn.Body != nil:
		code = d.fn.Body
	default:
		return nil
	}
	ast.Inspect(code, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.CallExpr:
			called = append(called, g.references(d, n)...)
			return false
		case *ast.FuncLit:
			return false
		}
		return true
	})
	return called
}

func isInit(d *decl) bool { return d.kind == isFunc && strings.Contains(d.symbol, ".init (") }

// references returns the functions and variables that code in d names.
func (g *callGraph) references(d *decl, code ast.Node) (found []*decl) {
	add := func(key string) {
		if to := g.tree.decls[key]; to != nil && (to.kind == isFunc || to.kind == isVar) {
			found = append(found, to)
		}
	}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			add(d.pkg.key(n.Name))
			for name, path := range d.imports {
				if name[0] == '.' {
					add(path + "." + n.Name)
				}
			}
		case *ast.SelectorExpr:
			if id, ok := n.X.(*ast.Ident); ok {
				if k := g.imported(d, id.Name); k != nil {
					add(k.key(n.Sel.Name))
					return false
				}
			}
			for _, method := range g.methods[n.Sel.Name] {
				if g.sees(d.pkg)[method.pkg] {
					found = append(found, method)
				}
			}
			ast.Inspect(n.X, visit)
			return false
		}
		return true
	}
	ast.Inspect(code, visit)
	return found
}

// imported returns the package of the module that has a name in the file of d, or nil.
func (g *callGraph) imported(d *decl, name string) *pkg {
	if path, ok := d.imports[name]; ok {
		return g.tree.pkgs[path]
	}
	for _, path := range d.imports { // its name may differ from its directory's
		if k := g.tree.pkgs[path]; k != nil && k.name == name {
			return k
		}
	}
	return nil
}

// sees returns k and the packages of the module that it imports, directly or not.
func (g *callGraph) sees(k *pkg) map[*pkg]bool {
	if g.visible[k] == nil {
		g.visible[k] = map[*pkg]bool{k: true}
		for _, path := range k.imports {
			if other := g.tree.pkgs[path]; other != nil {
				maps.Copy(g.visible[k], g.sees(other))
			}
		}
	}
	return g.visible[k]
}

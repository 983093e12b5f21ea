// SPDX-License-Identifier: MIT

// Calls of orm.Document, with their names, versions and upgrades.

package load

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// declaration is a call of orm.Document. call is nil for a type whose call was not found.
type declaration struct {
	pkg  *packages.Package
	typ  types.Type
	call *ast.CallExpr
}

func declarations(pkg *packages.Package) (found []declaration) {
	for _, file := range pkg.Syntax {
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 || !isORM(typeutil.Callee(pkg.TypesInfo, call), "Document") {
				continue
			}
			if args := structArguments(pkg.TypesInfo, call); len(args) == 1 {
				found = append(found, declaration{pkg, args[0], call})
			}
		}
	}
	return found
}

// structArguments returns those type arguments of a call that are structs.
func structArguments(info *types.Info, call *ast.CallExpr) (args []types.Type) {
	for node := range ast.Preorder(call.Fun) {
		name, ok := node.(*ast.Ident)
		if !ok || info.Instances[name].TypeArgs == nil {
			continue
		}
		for arg := range info.Instances[name].TypeArgs.Types() {
			if isConcreteStruct(arg) {
				args = append(args, types.Unalias(arg))
			}
		}
		break
	}
	return args
}

func (d declaration) describe() (*stored.Declaration, error) {
	r := optionReader{pkg: d.pkg, followed: make(map[types.Object]bool)}
	r.result = &stored.Declaration{
		GoType: types.TypeString(d.typ, (*types.Package).Name), Shape: r.shapeOf(d.typ),
		Upgrades: make(map[int]stored.Upgrade), Incomplete: d.call == nil,
	}
	if d.call != nil && r.err == nil {
		r.result.Name = r.text(d.call.Args[0])
		for _, option := range d.call.Args[1:] {
			ast.Inspect(option, r.visit)
		}
	}
	return r.result, r.err
}

// optionReader evaluates the options of one declaration. It follows variables and functions of the
// same package.
type optionReader struct {
	pkg      *packages.Package
	result   *stored.Declaration
	followed map[types.Object]bool
	err      error
}

func (r *optionReader) shapeOf(t types.Type) *stored.Shape {
	shape, err := stored.ShapeOf(t, r.pkg.Types, r.pkg.Fset)
	r.err = errors.Join(r.err, err)
	return shape
}

// text returns the value of a string constant, or of a variable to which only that is assigned.
func (r *optionReader) text(e ast.Expr) string {
	if name, ok := e.(*ast.Ident); ok {
		if v, ok := r.pkg.TypesInfo.Uses[name].(*types.Var); ok {
			if values := r.definitions(v); len(values) == 1 {
				e = values[0].(ast.Expr)
			}
		}
	}
	if value := r.pkg.TypesInfo.Types[e].Value; value != nil && value.Kind() == constant.String {
		return constant.StringVal(value)
	}
	return ""
}

func (r *optionReader) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		callee := typeutil.Callee(r.pkg.TypesInfo, node)
		if isORM(callee, "Version") || isORM(callee, "Upgrade") || isORM(callee, "UpgradeFrom") {
			r.add(callee.Name(), node)
			return false
		}
		return !isORM(callee, "WithComparer")
	case *ast.Ident:
		switch obj := r.pkg.TypesInfo.Uses[node].(type) {
		case *types.Var, *types.Func:
			r.follow(obj)
		}
	}
	return true
}

// add records a call of orm.Version, orm.Upgrade or orm.UpgradeFrom.
func (r *optionReader) add(function string, call *ast.CallExpr) {
	var version int64
	if len(call.Args) > 0 {
		version, _ = constant.Int64Val(constant.ToInt(r.pkg.TypesInfo.Types[call.Args[0]].Value)) // 0 unless constant
	}
	switch args := structArguments(r.pkg.TypesInfo, call); {
	case version < 1:
		r.result.Incomplete = true
	case function == "Version":
		r.result.Version = int(version) // the last one counts
	case len(args) == 2:
		r.result.Upgrades[int(version)] = stored.Upgrade{Old: r.shapeOf(args[0]), New: r.shapeOf(args[1])}
	default:
		r.result.Upgrades[int(version)] = stored.Upgrade{}
	}
}

// follow reads the options that a variable holds or a function returns.
func (r *optionReader) follow(obj types.Object) {
	if r.followed[obj] || !strings.Contains(obj.Type().String(), stored.ORMPath+".TypeOption") {
		return
	}
	r.followed[obj] = true
	definitions := r.definitions(obj)
	if len(definitions) == 0 { // a parameter, or part of another package
		r.result.Incomplete = true
	}
	for _, node := range definitions {
		ast.Inspect(node, r.visit)
	}
}

// definitions returns the body of a function, or the expressions that are assigned to a variable.
func (r *optionReader) definitions(obj types.Object) (found []ast.Node) {
	isName := func(name *ast.Ident) bool { return r.pkg.TypesInfo.ObjectOf(name) == obj }
	isTarget := func(e ast.Expr) bool {
		name, ok := e.(*ast.Ident)
		return ok && isName(name)
	}
	assigned := func(i int, values []ast.Expr) {
		if i >= 0 && len(values) > 0 {
			found = append(found, values[min(i, len(values)-1)])
		}
	}
	for _, file := range r.pkg.Syntax {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.FuncDecl:
				if isName(node.Name) && node.Body != nil {
					found = append(found, node.Body)
				}
			case *ast.ValueSpec:
				assigned(slices.IndexFunc(node.Names, isName), node.Values)
			case *ast.AssignStmt:
				assigned(slices.IndexFunc(node.Lhs, isTarget), node.Rhs)
			}
		}
	}
	return found
}

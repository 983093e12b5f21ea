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
	"golang.org/x/tools/go/types/objectpath"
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

// describe evaluates the declaration. sourceOf loads another package.
func (d declaration) describe(sourceOf func(path string) (*packages.Package, error)) (*stored.Declaration, error) {
	r := optionReader{pkg: d.pkg, sourceOf: sourceOf, followed: make(map[types.Object]bool), arguments: make(map[types.Object]int)}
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

// optionReader evaluates the options of one declaration. It follows variables and functions.
type optionReader struct {
	pkg      *packages.Package
	result   *stored.Declaration
	followed map[types.Object]bool
	callers  []types.Object // that are being followed
	err      error
	sourceOf func(path string) (*packages.Package, error)
	// arguments has the value of each parameter of a called function, or 0 if that is not a known number.
	arguments map[types.Object]int
	// isIndirect is true behind another package or a named type. Releases did not read such options, so they
	// are checked but not recorded: the versions in an existing lock file would contradict them.
	isIndirect bool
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
		if isVersionOption(callee) {
			r.add(callee.Name(), node)
			return false
		}
		if fn, ok := callee.(*types.Func); ok {
			r.follow(fn, node.Args)
		}
	case *ast.Ident:
		switch obj := r.pkg.TypesInfo.Uses[node].(type) {
		case *types.Var, *types.Func:
			r.follow(obj, nil)
		}
	}
	return true
}

func isVersionOption(obj types.Object) bool {
	return isORM(obj, "Version") || isORM(obj, "Upgrade") || isORM(obj, "UpgradeFrom")
}

// add records a call of orm.Version, orm.Upgrade or orm.UpgradeFrom.
func (r *optionReader) add(function string, call *ast.CallExpr) {
	if len(call.Args) == 0 {
		return // the package does not compile
	}
	version := r.number(call.Args[0])
	isDirect := !r.isIndirect && r.pkg.TypesInfo.Types[call.Args[0]].Value != nil
	switch args := structArguments(r.pkg.TypesInfo, call); {
	case version < 1:
		r.result.Incomplete = true
	case function == "Version" && isDirect:
		r.result.Version = version // the last one counts
	case function == "Version":
		r.result.IndirectVersion = version
	case len(args) == 2 && isDirect:
		r.result.Upgrades[version] = stored.Upgrade{Old: r.shapeOf(args[0]), New: r.shapeOf(args[1])}
	default:
		r.result.Upgrades[version] = stored.Upgrade{}
	}
}

// number returns the value of an integer constant, of a parameter, or of a package's variable with one assignment. Otherwise it returns 0.
func (r *optionReader) number(e ast.Expr) int {
	if name, ok := e.(*ast.Ident); ok {
		if v, ok := r.pkg.TypesInfo.Uses[name].(*types.Var); ok {
			values := r.definitions(v)
			if v.Parent() != r.pkg.Types.Scope() || len(values) != 1 {
				return r.arguments[v]
			}
			e = values[0].(ast.Expr)
		}
	}
	n, _ := constant.Int64Val(constant.ToInt(r.pkg.TypesInfo.Types[e].Value)) // 0 unless constant
	return int(n)
}

// follow reads the options that a variable holds, or that a function returns for args.
func (r *optionReader) follow(obj types.Object, args []ast.Expr) {
	isOtherOption := isORM(obj, obj.Name()) && !isVersionOption(obj)
	if isOtherOption || !holdsOptions(obj.Type(), 0) {
		return
	}
	inner := *r
	inner.isIndirect = r.isIndirect || obj.Pkg() != r.pkg.Types || !strings.Contains(obj.Type().String(), stored.ORMPath+".TypeOption")
	inner.pkg, obj = r.inSource(obj)
	if obj == nil {
		r.result.Incomplete = true
		return
	}
	hasNewArguments := r.bind(obj, args)
	isRecursive := slices.Contains(r.callers, obj)
	if isRecursive || r.followed[obj] && !hasNewArguments {
		return
	}
	r.followed[obj] = true
	inner.callers = append(slices.Clip(r.callers), obj)
	definitions := inner.definitions(obj)
	if _, isArgument := r.arguments[obj]; len(definitions) == 0 && !isArgument { // visit reads the arguments of a call
		r.result.Incomplete = true
	}
	for _, node := range definitions {
		ast.Inspect(node, inner.visit)
	}
	r.err = inner.err
}

// bind records the arguments of a call, and reports whether a number differs from that of the previous call.
func (r *optionReader) bind(callee types.Object, args []ast.Expr) (differs bool) {
	fn, ok := callee.(*types.Func)
	for i := 0; ok && i < fn.Signature().Params().Len(); i++ {
		parameter := fn.Signature().Params().At(i)
		n := r.arguments[parameter]
		if i < len(args) {
			n = r.number(args[i])
		}
		differs = differs || n != r.arguments[parameter]
		r.arguments[parameter] = n
	}
	return differs
}

// inSource returns obj in a package with syntax. The object is nil if it cannot be found.
func (r *optionReader) inSource(obj types.Object) (*packages.Package, types.Object) {
	if obj.Pkg() == r.pkg.Types {
		return r.pkg, obj
	}
	path, err := objectpath.For(obj)
	if err != nil || isVersionOption(obj) {
		return nil, nil
	}
	pkg, err := r.sourceOf(obj.Pkg().Path())
	if err != nil {
		r.err = errors.Join(r.err, err)
		return nil, nil
	}
	obj, _ = objectpath.Object(pkg.Types, path) // nil after an error
	return pkg, obj
}

// holdsOptions reports whether t is orm.TypeOption, a collection of it, or a function that returns either.
func holdsOptions(t types.Type, depth int) bool {
	const maxDepth = 8 // ends recursive types
	if isNamed(t, stored.ORMPath, "TypeOption") {
		return true
	}
	holds := func(inner types.Type) bool { return depth < maxDepth && holdsOptions(inner, depth+1) }
	switch u := t.Underlying().(type) {
	case interface{ Elem() types.Type }:
		return holds(u.Elem())
	case *types.Signature:
		return slices.ContainsFunc(slices.Collect(u.Results().Variables()), func(v *types.Var) bool { return holds(v.Type()) })
	}
	return false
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

// SPDX-License-Identifier: MIT

// Inherited handlers that a type loses by accident. Go's selector rules hide them without an error.

package load

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// inheritedHandler is a handler in the method set of an embedded field.
type inheritedHandler struct {
	field      *types.Var
	index      int // of the field in its struct
	fn         *types.Func
	directives directives
}

// String returns the selector that calls the handler: "Base.Kick".
func (h inheritedHandler) String() string { return h.field.Name() + "." + h.fn.Name() }

// checkOverrides checks the package's actor types, and its structs that they embed.
func (s *scanner) checkOverrides() {
	checked := make(map[*types.Named]bool)
	var check func(t types.Type)
	check = func(t types.Type) {
		named, ok := types.Unalias(pointee(t)).(*types.Named)
		if !ok || named.Obj().Pkg() != s.pkg.Types || checked[named.Origin()] {
			return
		}
		named = named.Origin()
		checked[named] = true
		for _, h := range s.inheritedHandlers(named) {
			s.checkOverride(named, h)
		}
		for _, f := range embeddedFields(named) {
			check(f.Type())
		}
	}
	for _, obj := range s.actors() {
		if !hasMethod(obj.Type().(*types.Named), "TroupeMethods") {
			check(obj.Type())
		}
	}
}

func (s *scanner) inheritedHandlers(named *types.Named) (handlers []inheritedHandler) {
	for index, field := range embeddedFields(named) {
		for _, fn := range s.exportedMethods(pointee(field.Type())) {
			d, err := parseDirectives(s.comment(fn), methodDirectives...)
			if err == nil && !d.ignore && notHandler(fn.Signature()) == "" {
				handlers = append(handlers, inheritedHandler{field, index, fn, d})
			}
		}
	}
	return handlers
}

// checkOverride reports h if it is not a handler of the type, unless that is deliberate.
func (s *scanner) checkOverride(named *types.Named, h inheritedHandler) {
	typ, name := named.Obj().Name(), h.fn.Name()
	found, path, _ := types.LookupFieldOrMethod(named, true, s.pkg.Types, name)
	method, isMethod := found.(*types.Func)
	switch {
	case isMethod && len(path) > 1 && path[0] == h.index: // inherited as it is
	case isRoomPlumbing(h.fn): // checkRoomPlumbing reports it
	case isMethod && len(path) == 1:
		s.checkMethodOverride(named, method, h)
	case found != nil && len(path) == 1:
		s.wiring(named, found.Pos(), "the field %s.%s hides the inherited handler %v; rename the field", typ, name, h)
	case found != nil:
		other := named.Underlying().(*types.Struct).Field(path[0])
		s.wiring(named, h.field.Pos(), "%s: %s.%s hides the inherited handler %v; rename it, or add a method %s.%[3]s that calls %[4]v", typ, other.Name(), name, h, typ)
	default:
		s.wiring(named, h.field.Pos(), "%s: the inherited handler %v is lost, because another embedded type also has the name %s; rename one, or add a method %[1]s.%[3]s that calls %[2]v",
			typ, h, name)
	}
}

// checkMethodOverride checks a method that the type declares in place of h.
func (s *scanner) checkMethodOverride(named *types.Named, method *types.Func, h inheritedHandler) {
	d, err := parseDirectives(s.comment(method), methodDirectives...)
	if err != nil {
		return // the kind reports it
	}
	where := named.Obj().Name() + "." + method.Name()
	decl := s.funcDecl(method)
	if !d.override && !slices.Contains(s.usedFuncs(decl), h.fn.Origin()) {
		s.wiring(named, method.Pos(), "%s hides the inherited handler %v; rename it, call %s%[2]v in it, or add the line //troupe:override to replace the handler",
			where, h, receiverPrefix(decl))
		return
	}
	if dropped := droppedDirectives(&h.directives, &d); len(dropped) > 0 {
		var lines []string
		for _, name := range dropped {
			lines = append(lines, directiveLine(s.comment(h.fn), name))
		}
		s.wiring(named, method.Pos(), "%s overrides %v, but directives are not inherited; add %s, or confirm the change with //troupe:override without %s",
			where, h, strings.Join(lines, " and "), strings.Join(dropped, " "))
	}
}

// keptDirectives are the directives whose absence in an override changes who can call it, or its guarantees.
var keptDirectives = []string{"client", "level", "system", "durable", "step", "atomic", "secret", "existing"}

// droppedDirectives returns the keptDirectives that an override has lost without confirming it.
func droppedDirectives(was, is *directives) []string {
	if is.ignore && is.override {
		return nil // the handler is removed on purpose
	}
	dropsClient := is.access == model.System || slices.Contains(is.without, "client")
	lost := map[string]bool{
		"client":   was.access == model.Client && is.access == model.Server,
		"level":    was.level > 0 && is.level == 0 && !dropsClient,
		"system":   was.access == model.System && is.access == model.Server,
		"durable":  was.durable && !is.durable,
		"step":     was.step && !is.step,
		"atomic":   was.atomic && !is.atomic,
		"existing": was.existing && !is.existing,
		"secret":   len(was.secret) > 0 && len(is.secret) == 0,
	}
	return slices.DeleteFunc(slices.Clone(keptDirectives), func(name string) bool {
		return !lost[name] || slices.Contains(is.without, name)
	})
}

// directiveLine returns the line of a directive that group contains, with its arguments.
func directiveLine(group *ast.CommentGroup, name string) string {
	i := slices.IndexFunc(group.List, func(c *ast.Comment) bool { return strings.Fields(c.Text)[0] == "//troupe:"+name })
	if i < 0 {
		return "//troupe:" + name
	}
	return group.List[i].Text
}

// wiring reports forgotten wiring in a type. It is an error only with package room, because other such
// code was valid in a release.
func (s *scanner) wiring(named *types.Named, pos token.Pos, format string, args ...any) {
	if embeddedFromRoom(named, "Room") != nil || embeddedFromRoom(named, "Player") != nil {
		s.errs.add(s.position(pos), format, args...)
		return
	}
	s.warnings.add(s.position(pos), "warning: %s", fmt.Sprintf(format, args...))
}

// funcDecl returns the declaration of a function or method of the package, or an empty one.
func (s *scanner) funcDecl(fn *types.Func) *ast.FuncDecl {
	for _, file := range s.pkg.Syntax {
		for _, decl := range file.Decls {
			if d, ok := decl.(*ast.FuncDecl); ok && d.Name.Pos() == fn.Pos() {
				return d
			}
		}
	}
	return &ast.FuncDecl{Name: ast.NewIdent(fn.Name()), Type: new(ast.FuncType)}
}

// receiverPrefix returns "p." for a method with the receiver p, and "" if the receiver has no name.
func receiverPrefix(decl *ast.FuncDecl) string {
	if decl.Recv == nil || len(decl.Recv.List[0].Names) == 0 {
		return ""
	}
	return decl.Recv.List[0].Names[0].Name + "."
}

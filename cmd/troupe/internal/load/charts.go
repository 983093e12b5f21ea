// SPDX-License-Identifier: MIT

package load

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// FlowPath is the package that runs charts.
const FlowPath = model.TroupePath + "/flow"

// maxChartParams is flow's bound.
const maxChartParams = 8

// chartLines are the //troupe: lines of a chart function or an event.
type chartLines struct {
	title, help string
	is          bool
	was         []string
	tidy        bool
	params      map[string]*model.ChartParam
}

// paramLine is: name =default least..most help.
var paramLine = regexp.MustCompile(`^(\S+)(?:\s+=(\S+))?(?:\s+(\S+?)\.\.(\S+))?(?:\s+(.*))?$`)

// chartDirectives reads the lines of a comment that has //troupe:word. Without that
// line, is is false.
func (s *scanner) chartDirectives(group *ast.CommentGroup, name, word string) (d chartLines) {
	d.params = make(map[string]*model.ChartParam)
	if group == nil {
		return d
	}
	d.help = strings.Join(strings.Fields(group.Text()), " ")
	for _, c := range group.List {
		what, rest := cutDirective(c.Text)
		switch {
		case what == word:
			d.is, d.title = true, rest
		case word == "event":
		case what == "was" && rest != "":
			d.was = append(d.was, strings.Fields(rest)...)
		case what == "tidy":
			d.tidy = true
		case what == "param":
			m := paramLine.FindStringSubmatch(rest)
			if m == nil {
				s.errs.add(s.position(c.Pos()), "%s: //troupe:param needs the name of a parameter", name)
				continue
			}
			d.params[m[1]] = &model.ChartParam{Name: m[1], Default: m[2], Min: m[3], Max: m[4], Help: m[5]}
		}
	}
	return d
}

// palette finds what the package offers to charts.
func (s *scanner) palette() *model.Palette {
	p := &model.Palette{}
	for _, file := range s.pkg.Syntax {
		for _, decl := range file.Decls {
			switch decl := decl.(type) {
			case *ast.FuncDecl:
				if f := s.chartFunc(decl); f != nil {
					p.Funcs = append(p.Funcs, f)
				}
			case *ast.GenDecl:
				for _, spec := range decl.Specs {
					if t, ok := spec.(*ast.TypeSpec); ok {
						if e := s.chartEvent(t); e != nil {
							p.Events = append(p.Events, e)
						}
					}
				}
			}
		}
	}
	slices.SortFunc(p.Funcs, func(a, b *model.ChartFunc) int {
		return cmp.Or(cmp.Compare(a.Self, b.Self), cmp.Compare(a.Name, b.Name))
	})
	slices.SortFunc(p.Events, func(a, b *model.ChartEvent) int { return cmp.Compare(a.Name, b.Name) })
	if obj := s.pkg.Types.Scope().Lookup("ChartPalette"); obj != nil && !p.Empty() {
		s.errs.add(s.position(obj.Pos()), "duplicate name ChartPalette: it would be generated for the package's charts")
	}
	return p
}

func (s *scanner) chartFunc(decl *ast.FuncDecl) *model.ChartFunc {
	d := s.chartDirectives(decl.Doc, decl.Name.Name, "chart")
	if !d.is {
		return nil
	}
	pos := s.position(decl.Name.Pos())
	fn, ok := s.pkg.TypesInfo.Defs[decl.Name].(*types.Func)
	if !ok {
		return nil
	}
	sig := fn.Signature()
	recv := sig.Recv()
	if recv == nil {
		s.errs.add(pos, "%s: //troupe:chart applies only to methods of an actor or of a value that an actor holds", fn.Name())
		return nil
	}
	t := recv.Type()
	if p, isPointer := t.(*types.Pointer); isPointer {
		t = p.Elem()
	}
	named, ok := t.(*types.Named)
	switch {
	case !ok || named.TypeParams().Len() > 0:
		s.errs.add(pos, "%s: charts do not support generic types", fn.Name())
		return nil
	case sig.TypeParams().Len() > 0:
		s.errs.add(pos, "%s.%s: a chart function cannot have type parameters", named.Obj().Name(), fn.Name())
		return nil
	case fn.Exported() && embedsActor(named):
		s.errs.add(pos, "%s.%s: exported methods of actors are handlers; a chart function must be unexported", named.Obj().Name(), fn.Name())
		return nil
	}
	f := &model.ChartFunc{Self: named.Obj().Name(), Name: fn.Name(), Was: d.was, Title: d.title, Help: d.help, Tidy: d.tidy}
	name := f.Self + "." + f.Name
	params := slices.Collect(sig.Params().Variables())
	if len(params) > 0 && isFlow(params[0].Type(), "Turn") {
		f.Turn, params = true, params[1:]
	}
	if len(params) > maxChartParams || sig.Variadic() {
		s.errs.add(pos, "%s: a chart function has at most %d parameters and must not be variadic", name, maxChartParams)
		return nil
	}
	for _, v := range params {
		p := s.chartParam(v, name, d.params[v.Name()])
		if p == nil {
			return nil
		}
		delete(d.params, v.Name())
		f.Params = append(f.Params, p)
	}
	for unknown := range d.params {
		s.errs.add(pos, "%s: //troupe:param %s: there is no such parameter", name, unknown)
	}
	return s.chartResult(f, sig, name, pos)
}

func (s *scanner) chartResult(f *model.ChartFunc, sig *types.Signature, name string, pos token.Position) *model.ChartFunc {
	if sig.Results().Len() > 1 {
		s.errs.add(pos, "%s: a chart function has at most one result", name)
		return nil
	}
	if sig.Results().Len() == 1 {
		t := sig.Results().At(0).Type()
		value := chartType(t)
		switch {
		case isFlow(t, "Status"):
			f.Result = model.ChartStatus
		case types.Identical(t, types.Universe.Lookup("error").Type()):
			f.Result = model.ChartError
		case value == model.ChartTypeBool:
			f.Result = model.ChartBool
		case value != "":
			f.Result, f.Value = model.ChartValue, value
		default:
			s.errs.add(pos, "%s: charts do not support results of type %s", name, t)
			return nil
		}
	}
	if f.Tidy && f.Result != model.ChartStatus {
		s.errs.add(pos, "%s: //troupe:tidy is for functions that return flow.Status", name)
	}
	return f
}

// isFlow reports whether t is flow's type of that name, or a pointer to it.
func isFlow(t types.Type, name string) bool {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == FlowPath && named.Obj().Name() == name
}

// chartType returns what charts call t, or "".
func chartType(t types.Type) model.ChartType {
	if named, ok := types.Unalias(t).(*types.Named); ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == "time" {
		if named.Obj().Name() == "Duration" {
			return model.ChartTypeDuration
		}
		return ""
	}
	basic, ok := t.Underlying().(*types.Basic)
	switch {
	case !ok:
		return ""
	case basic.Info()&types.IsBoolean != 0:
		return model.ChartTypeBool
	case basic.Info()&types.IsInteger != 0:
		return model.ChartTypeInt
	case basic.Info()&types.IsFloat != 0:
		return model.ChartTypeFloat
	case basic.Info()&types.IsString != 0:
		return model.ChartTypeString
	}
	return ""
}

func (s *scanner) chartParam(v *types.Var, owner string, said *model.ChartParam) *model.ChartParam {
	p := &model.ChartParam{}
	if said != nil {
		p = said
	}
	p.Name, p.Go, p.Type = v.Name(), v.Type(), chartType(v.Type())
	if p.Type == "" {
		s.errs.add(s.position(v.Pos()), "%s: charts do not support values of type %s; use bool, a number, string, time.Duration or a type based on one of these", owner, v.Type())
		return nil
	}
	if p.Name == "" || p.Name == "_" {
		s.errs.add(s.position(v.Pos()), "%s: a parameter needs a name, because charts refer to it by name", owner)
		return nil
	}
	named, ok := types.Unalias(v.Type()).(*types.Named)
	if !ok || p.Type == model.ChartTypeDuration {
		return p
	}
	if p.Choices = s.constants(named); p.Choices == nil {
		p.List = named.Obj().Pkg().Name() + "." + named.Obj().Name()
	}
	return p
}

// constants returns the constants of a type that its package declares, in order of the
// source, with their comments if it is this package.
func (s *scanner) constants(named *types.Named) []model.ChartChoice {
	scope := named.Obj().Pkg().Scope()
	var found []*types.Const
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(c.Type(), named) && c.Name() != "_" {
			found = append(found, c)
		}
	}
	slices.SortFunc(found, func(a, b *types.Const) int { return cmp.Compare(a.Pos(), b.Pos()) })
	var list []model.ChartChoice
	for _, c := range found {
		value := c.Val().ExactString()
		if c.Val().Kind() == constant.String {
			value = constant.StringVal(c.Val())
		}
		list = append(list, model.ChartChoice{Value: value, Name: c.Name(), Help: s.constantHelp(c.Pos())})
	}
	return list
}

// constantHelp returns the comment of a constant of this package.
func (s *scanner) constantHelp(pos token.Pos) string {
	for _, file := range s.pkg.Syntax {
		for _, decl := range file.Decls {
			d, ok := decl.(*ast.GenDecl)
			if !ok || d.Tok != token.CONST || pos < d.Pos() || pos > d.End() {
				continue
			}
			for _, spec := range d.Specs {
				if v, ok := spec.(*ast.ValueSpec); ok && pos >= v.Pos() && pos <= v.End() {
					return strings.Join(strings.Fields(v.Doc.Text()+" "+v.Comment.Text()), " ")
				}
			}
		}
	}
	return ""
}

func (s *scanner) chartEvent(spec *ast.TypeSpec) *model.ChartEvent {
	d := s.chartDirectives(s.docs[spec.Name.Pos()], spec.Name.Name, "event")
	if !d.is {
		return nil
	}
	pos := s.position(spec.Name.Pos())
	obj, ok := s.pkg.TypesInfo.Defs[spec.Name].(*types.TypeName)
	if !ok {
		return nil
	}
	fields, ok := obj.Type().Underlying().(*types.Struct)
	if !ok {
		s.errs.add(pos, "%s: //troupe:event applies only to structs", obj.Name())
		return nil
	}
	e := &model.ChartEvent{Name: obj.Name(), Title: d.title, Help: d.help}
	for v := range fields.Fields() {
		p := s.chartParam(v, obj.Name(), nil)
		if p == nil {
			return nil
		}
		e.Fields = append(e.Fields, p)
	}
	return e
}

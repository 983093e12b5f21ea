// SPDX-License-Identifier: MIT

package load

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

var methodDirectives = []string{"client", "level", "system", "max", "durable", "step", "nohistory", "secret", "ignore", "job", "support", "atomic", "override", "ask", "existing"}

// method describes a handler, or returns nil and reports why fn is none.
func (s *scanner) method(k *model.Kind, fn *types.Func) *model.Method {
	pos := s.position(fn.Pos())
	d, err := parseDirectives(s.comment(fn), methodDirectives...)
	if err != nil {
		s.errs.add(pos, "%s.%s: %v", k.Type, fn.Name(), err)
		return nil
	}
	if d.ignore {
		return nil
	}
	sig := fn.Signature()
	if why := notHandler(sig); why != "" {
		s.errs.add(pos, "%s.%s: %s; handlers are func(ctx context.Context, args...) (results..., error). Unexport it or mark it //troupe:ignore if it is not a handler",
			k.Type, fn.Name(), why)
		return nil
	}
	if d.durable {
		if why := notDurable(k, fn); why != "" {
			s.errs.add(pos, "%s.%s: //troupe:durable: %s", k.Type, fn.Name(), why)
		}
	}
	if d.step {
		if why := notStep(k, fn, d.access); why != "" {
			s.errs.add(pos, "%s.%s: //troupe:step: %s", k.Type, fn.Name(), why)
		}
	}
	if d.atomic {
		if why := notAtomic(k, &d); why != "" {
			s.errs.add(pos, "%s.%s: //troupe:atomic: %s", k.Type, fn.Name(), why)
		}
	}
	if d.existing {
		if why := notExisting(k, &d); why != "" {
			s.errs.add(pos, "%s.%s: //troupe:existing: %s", k.Type, fn.Name(), why)
		}
	}
	for _, name := range d.secret {
		if !hasParameter(sig, name) {
			s.errs.add(pos, "%s.%s: //troupe:secret %s: there is no such parameter", k.Type, fn.Name(), name)
		}
	}
	lower := model.Lower(k.Type) + fn.Name()
	m := &model.Method{
		Name: fn.Name(), Access: d.access, MaxBytes: d.max, Level: d.level, Variadic: sig.Variadic(), Durable: d.durable,
		Step: d.step, NoHistory: d.noHistory, Job: d.job, Support: d.support, Secret: d.secret, Doc: d.doc, Pos: pos,
		Atomic: d.atomic, Ask: d.ask, Existing: d.existing, Fallback: d.fallback, Number: carrierNumber(fn),
	}
	m.Carrier = m.Number != 0
	if k.Room && d.access == model.Client {
		s.makeCommand(k, m, sig)
	}
	where := k.Type + "." + fn.Name()
	m.Args = s.tuple(lower+"Args", where, sig.Params(), 1, sig.Params().Len(), "A", pos)
	m.Reply = s.tuple(lower+"Reply", where, sig.Results(), 0, sig.Results().Len()-1, "R", pos)
	return m
}

func notHandler(sig *types.Signature) string {
	params, results := sig.Params(), sig.Results()
	switch {
	case params.Len() == 0 || !isNamed(params.At(0).Type(), "context", "Context"):
		return "the first parameter is not a context.Context"
	case results.Len() == 0 || !types.Identical(results.At(results.Len()-1).Type(), types.Universe.Lookup("error").Type()):
		return "the last result is not an error"
	case sig.TypeParams().Len() > 0:
		return "generic handlers are not supported"
	}
	return ""
}

// hasParameter reports whether a handler has a parameter of that name behind its context.
func hasParameter(sig *types.Signature, name string) bool {
	for i := 1; i < sig.Params().Len(); i++ {
		if sig.Params().At(i).Name() == name {
			return true
		}
	}
	return false
}

// notDurable says why a handler cannot take durable messages.
func notDurable(k *model.Kind, fn *types.Func) string {
	switch {
	case fn.Signature().Results().Len() > 1:
		return "a durable handler returns only an error; send a durable message to respond"
	case k.Form == model.Pool || k.Form == model.Local:
		return fmt.Sprintf("%s actors stop with their node, so they cannot receive durable messages", k.Form)
	}
	for _, prefix := range []string{"Durable", "Withdraw"} {
		if other, _, _ := types.LookupFieldOrMethod(fn.Signature().Recv().Type(), true, fn.Pkg(), prefix+fn.Name()); other != nil {
			return fmt.Sprintf("the generated reference has a method %s%s; rename one", prefix, fn.Name())
		}
	}
	return ""
}

// notStep says why a handler cannot be a step of a transaction.
func notStep(k *model.Kind, fn *types.Func, access model.Access) string {
	switch {
	case fn.Signature().Results().Len() > 1:
		return "a step returns only an error; read the result with a call after the transaction"
	case access != model.Server:
		return fmt.Sprintf("a step cannot be //troupe:%s; mark the handler that calls troupe.Atomically instead", access)
	case k.Form == model.Pool:
		return "the members of a pool are interchangeable, so they cannot take part in transactions"
	}
	return ""
}

// notAtomic says why a handler cannot be all-or-nothing.
func notAtomic(k *model.Kind, d *directives) string {
	switch {
	case d.step:
		return "the transaction already saves or rolls back a step; remove the directive, or call the step from a separate atomic handler"
	case d.noHistory:
		return "the changes of an atomic handler are always recorded; remove //troupe:nohistory"
	case k.Form == model.Pool:
		return "the members of a pool are interchangeable and have no stored state to roll back; remove the directive"
	}
	return ""
}

// notExisting says why a handler cannot depend on whether its actor is stored.
func notExisting(k *model.Kind, d *directives) string {
	switch {
	case d.step:
		return "a step that fails stores nothing; remove the directive, and return an error if the document does not exist"
	case k.Room:
		return "a room is created only when it is opened; remove the directive"
	case k.Form != model.Virtual:
		return "only a virtual actor is created by a message; remove the directive"
	}
	return ""
}

// checkFallbacks checks the handlers that //troupe:existing names.
func (s *scanner) checkFallbacks(k *model.Kind, named *types.Named) {
	signature := func(name string) types.Type {
		fn, _, _ := types.LookupFieldOrMethod(named, true, named.Obj().Pkg(), name)
		return fn.Type()
	}
	for _, m := range k.Methods {
		i := slices.IndexFunc(k.Methods, func(other *model.Method) bool { return other.Name == m.Fallback })
		var why string
		switch {
		case m.Fallback == "":
			continue
		case i < 0 || k.Methods[i] == m:
			why = "the actor has no other handler with that name"
		case !types.Identical(signature(m.Name), signature(m.Fallback)):
			why = "both handlers need the same parameters and results"
		default:
			continue
		}
		s.errs.add(m.Pos, "%s.%s: //troupe:existing else %s: %s", k.Type, m.Name, m.Fallback, why)
	}
}

func isNamed(t types.Type, path, name string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == path && named.Obj().Name() == name
}

// tuple describes the parameters or results from..to as a message.
func (s *scanner) tuple(name, where string, vars *types.Tuple, from, to int, prefix string, pos token.Position) *model.Message {
	m := &model.Message{Name: name, Key: name, Pos: pos}
	taken := make(map[string]bool)
	for i := from; i < to; i++ {
		v := vars.At(i)
		field := model.Upper(v.Name())
		if v.Name() == "" || v.Name() == "_" || taken[field] || !token.IsExported(field) {
			field = fmt.Sprintf("%s%d", prefix, i-from)
		}
		taken[field] = true
		at := s.position(v.Pos())
		if !at.IsValid() {
			at = pos
		}
		label := v.Name()
		if label == "" || label == "_" {
			label = fmt.Sprintf("number %d", i-from+1)
		}
		what := "parameter "
		if prefix == "R" {
			what = "result "
		}
		f, err := s.field(v.Type(), int32(i-from+1), "", where+", "+what+label, at)
		if err != nil {
			continue
		}
		f.Name, f.Param = field, v.Name()
		m.Fields = append(m.Fields, f)
	}
	return m
}

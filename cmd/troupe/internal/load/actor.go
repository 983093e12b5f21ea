// SPDX-License-Identifier: MIT

package load

import (
	"go/types"
	"iter"
	"strings"
)

// lifecycle names the methods that the library calls itself, with their signatures.
var lifecycle = map[string]string{
	"OnActivate":      "func(context.Context) error",
	"OnDeactivate":    "func(context.Context) error",
	"OnTerminated":    "func(context.Context, troupe.Ref, error)",
	"StateBytes":      "func() int64",
	"TroupeMethods":   "func() []troupe.AnyMethod",
	"TroupeConstants": "func() map[string]map[string]string",
}

// embedsActor reports whether t is a struct that embeds troupe.Actor, by itself or
// through the structs that it embeds.
func embedsActor(t types.Type) bool {
	for _, f := range embeddedFields(t) {
		if isActor(pointee(f.Type())) || embedsActor(f.Type()) {
			return true
		}
	}
	return false
}

func isActor(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && isTroupe(named.Obj(), "Actor")
}

// embeddedFields yields the embedded fields of t with their indexes. It yields nothing if t is not a struct.
func embeddedFields(t types.Type) iter.Seq2[int, *types.Var] {
	return func(yield func(int, *types.Var) bool) {
		st, ok := t.Underlying().(*types.Struct)
		for i := 0; ok && i < st.NumFields(); i++ {
			if f := st.Field(i); f.Embedded() && !yield(i, f) {
				return
			}
		}
	}
}

// pointee returns what t points to, or t.
func pointee(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		return p.Elem()
	}
	return t
}

// checkActor reports what compiles and would not work: an Actor that is shared, hooks
// that nobody calls, methods on a copy.
func (s *scanner) checkActor(named *types.Named) {
	name, st := named.Obj().Name(), named.Underlying().(*types.Struct)
	for i := range st.NumFields() {
		if f := st.Field(i); f.Embedded() && isActor(pointee(f.Type())) && !isActor(f.Type()) {
			s.errs.add(s.position(f.Pos()), "%s: embed troupe.Actor by value, not by pointer", name)
		}
	}
	for fn := range named.Methods() {
		sig, pos := fn.Signature(), s.position(fn.Pos())
		want := lifecycle[fn.Name()]
		_, pointer := types.Unalias(sig.Recv().Type()).(*types.Pointer)
		switch {
		case want != "" && signature(sig) != want:
			s.errs.add(pos, "%s.%s: a lifecycle hook must be %s", name, fn.Name(), want)
		case !pointer && fn.Exported() && (want != "" || notHandler(sig) == ""):
			s.errs.add(pos, "%s.%s works on a copy of the actor: declare it on *%s", name, fn.Name(), name)
		}
	}
}

// signature returns the type of a method without the names of its parameters.
func signature(sig *types.Signature) string {
	list := func(vars *types.Tuple) string {
		var texts []string
		for v := range vars.Variables() {
			texts = append(texts, types.TypeString(v.Type(), (*types.Package).Name))
		}
		return strings.Join(texts, ", ")
	}
	results := list(sig.Results())
	if sig.Results().Len() > 1 {
		results = "(" + results + ")"
	}
	return strings.TrimSpace("func(" + list(sig.Params()) + ") " + results)
}

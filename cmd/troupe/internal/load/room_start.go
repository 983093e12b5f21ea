// SPDX-License-Identifier: MIT

// The check that a room or a player calls Start, without which no activation works.

package load

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// startArgument names the type that Start takes, by the type that declares Start.
var startArgument = map[string]string{"Room": "Rules", "Player": "Options"}

// checkRoomStart reports a kind whose OnActivate cannot reach the method Start of base, which it embeds.
func (s *scanner) checkRoomStart(named *types.Named, base *types.Named) {
	typ, baseName := named.Obj().Name(), base.Obj().Name()
	found, _, _ := types.LookupFieldOrMethod(named, true, s.pkg.Types, "OnActivate")
	hook, ok := found.(*types.Func)
	switch {
	case !ok || isMethodOfRoom(hook, baseName, "OnActivate"):
		receiver := model.Lower(string([]rune(typ)[0]))
		s.errs.add(s.position(named.Obj().Pos()), "%s embeds room.%s, but never calls Start; add: func (%s *%[1]s) OnActivate(ctx context.Context) error { return %[3]s.%s }",
			typ, baseName, receiver, s.startCall(base))
	case hook.Pkg() == s.pkg.Types && !s.mayCallStart(hook, baseName, make(map[*types.Func]bool)):
		s.errs.add(s.position(hook.Pos()), "%s embeds room.%s, but its OnActivate never calls Start; add: return %s%s",
			typ, baseName, receiverPrefix(s.funcDecl(hook)), s.startCall(base))
	}
}

// startCall returns a call of Start as source, with the game's types of tickets and results.
func (s *scanner) startCall(base *types.Named) string {
	name := func(i int) string {
		return types.TypeString(base.TypeArgs().At(i), func(p *types.Package) string {
			if p == s.pkg.Types {
				return ""
			}
			return p.Name()
		})
	}
	return "Start(ctx, room." + startArgument[base.Obj().Name()] + "[" + name(1) + ", " + name(2) + "]{})"
}

// mayCallStart reports whether fn is Start, or uses a function that may call it. The bodies of other
// packages are not loaded, so any function of a package that imports package room counts.
func (s *scanner) mayCallStart(fn *types.Func, base string, seen map[*types.Func]bool) bool {
	fn = fn.Origin()
	if seen[fn] || fn.Pkg() == nil {
		return false
	}
	seen[fn] = true
	receiver := fn.Signature().Recv()
	switch {
	case isMethodOfRoom(fn, base, "Start"):
		return true
	case fn.Pkg() != s.pkg.Types:
		return slices.ContainsFunc(fn.Pkg().Imports(), func(p *types.Package) bool { return p.Path() == model.RoomPath })
	case receiver != nil && types.IsInterface(receiver.Type()):
		return fn.Name() == "Start"
	}
	return slices.ContainsFunc(s.usedFuncs(s.funcDecl(fn)), func(used *types.Func) bool { return s.mayCallStart(used, base, seen) })
}

// usedFuncs returns the functions and methods that the code under node refers to, without type arguments.
func (s *scanner) usedFuncs(node ast.Node) (used []*types.Func) {
	for n := range ast.Preorder(node) {
		id, _ := n.(*ast.Ident)
		if fn, ok := s.pkg.TypesInfo.Uses[id].(*types.Func); ok {
			used = append(used, fn.Origin())
		}
	}
	return used
}

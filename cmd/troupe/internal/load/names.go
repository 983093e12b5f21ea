// SPDX-License-Identifier: MIT

package load

import (
	"go/token"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
)

// reserved names the members of every generated reference.
var reserved = map[string]bool{"Handle": true, "Ref": true, "With": true}

// checkNames reports handlers whose generated methods would collide.
func (s *scanner) checkNames(k *model.Kind) {
	taken := make(map[string]bool)
	for _, m := range k.Methods {
		taken[m.Name] = true
	}
	for _, m := range k.Methods {
		switch {
		case reserved[m.Name] || reserved["Send"+m.Name]:
			s.errs.add(m.Pos, "%s.%s: the name is used by the generated reference; rename the method", k.Type, m.Name)
		case taken["Send"+m.Name]:
			s.errs.add(m.Pos, "%s.%s: duplicate name Send%s: it is the one-way form of %s and a handler; rename one", k.Type, m.Name, m.Name, m.Name)
		case m.Ask && taken["Ask"+m.Name]:
			s.errs.add(m.Pos, "%s.%s: duplicate name Ask%s: it is the asynchronous call of %s and a handler; rename one", k.Type, m.Name, m.Name, m.Name)
		case m.Step && taken["Step"+m.Name]:
			s.errs.add(m.Pos, "%s.%s: duplicate name Step%s: it is the transaction step of %s and a handler; rename one", k.Type, m.Name, m.Name, m.Name)
		}
	}
}

// checkDeclarations reports names that the package would declare twice: generated ones
// and those of the source, or those of two handlers.
func (s *scanner) checkDeclarations(p *model.Package) {
	owners := make(map[string]string)
	declare := func(owner string, pos token.Position, names []string) {
		for _, name := range names {
			if obj := s.pkg.Types.Scope().Lookup(name); obj != nil && p.References == nil {
				s.errs.add(s.position(obj.Pos()), "duplicate name %s: it would be generated for %s", name, owner)
				return
			}
			if other, ok := owners[name]; ok {
				s.errs.add(pos, "%s: duplicate name %s: it would be generated for %s too; rename one", owner, name, other)
				return // the other names that they share say no more
			}
			owners[name] = owner
		}
	}
	for _, k := range p.Kinds {
		declare(k.Type, k.Pos, kindNames(k))
	}
	for _, k := range p.Kinds {
		for _, m := range k.Methods {
			declare(k.Type+"."+m.Name, m.Pos, methodNames(k, m))
		}
	}
}

// ReferenceNames lists the names that a reference package declares for k.
func ReferenceNames(k *model.Kind) []string {
	names := append(kindNames(k), k.Type+"Methods", k.Type+"Later")
	for _, m := range k.Methods {
		names = append(names, methodNames(k, m)...)
	}
	return names
}

// kindNames lists what is declared in the package for k, without its handlers.
func kindNames(k *model.Kind) []string {
	lower := model.Lower(k.Type)
	names := []string{k.Type + "Ref", k.Type + "At", lower + "Methods", lower + "Handlers"}
	if k.Room {
		names = append(names, lower+"Commands", k.Type+"OfSeat", k.Type+"OfSeatRef")
	}
	switch k.Form {
	case model.Virtual:
		names = append(names, k.Type+"Of", k.Type+"Named")
	case model.Stub:
		names = append(names, k.Type+"For", k.Type+"ForName", k.Type+"Shard", k.Type+"All", k.Type+"Broadcast")
	case model.Singleton:
		names = append(names, k.Type+"Of")
	case model.Pool:
		names = append(names, k.Type+"For", k.Type+"ForName", k.Type+"Any", k.Type+"All", k.Type+"Broadcast")
	}
	return names
}

// methodNames lists what is declared in the package for a handler of k.
func methodNames(k *model.Kind, m *model.Method) []string {
	lower := model.Lower(k.Type)
	name := lower + m.Name
	return []string{
		name, name + "Args", name + "Reply", lower + "Invoke" + m.Name,
		name + "AppendArgs", name + "ParseArgs", name + "AppendReply", name + "ParseReply",
	}
}

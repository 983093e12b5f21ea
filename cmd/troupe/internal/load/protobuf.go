// SPDX-License-Identifier: MIT

// The protobuf messages that a package stores or sends.

package load

import (
	"context"
	"errors"
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

// addMessages completes the shapes of p with their messages.
func (f *documentFinder) addMessages(ctx context.Context, s *scanner, p *model.Package) (err error) {
	sourceOf := func(path string) (*types.Package, error) {
		pkg, err := f.source(ctx, p.Dir, path)
		if err != nil {
			return nil, err
		}
		return pkg.Types, nil
	}
	var structs []types.Type
	for _, shape := range shapesOf(p) {
		err = errors.Join(err, shape.AddMessages(sourceOf))
		structs = append(structs, shape.StructTypes()...)
	}
	for _, m := range s.messages {
		structs = append(structs, m.Type)
	}
	s.warnOfOlderPlugins(structs)
	return err
}

func shapesOf(p *model.Package) (all []*stored.Shape) {
	for _, d := range p.Documents {
		all = append(all, d.Shape)
		for _, upgrade := range d.Upgrades {
			if upgrade.Old != nil {
				all = append(all, upgrade.Old, upgrade.New)
			}
		}
	}
	for _, e := range p.Events {
		all = slices.Concat(all, e.Published, e.Read)
	}
	for _, shapes := range p.Payloads {
		all = append(all, shapes...)
	}
	return all
}

// warnOfOlderPlugins is no error, because releases accepted such messages.
func (s *scanner) warnOfOlderPlugins(structs []types.Type) {
	paths := make(map[string]bool)
	for _, t := range structs {
		if stored.IsOlderMessage(t) {
			paths[t.(*types.Named).Obj().Pkg().Path()] = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		s.warnings.add(s.position(s.pkg.Syntax[0].Package), "warning: the messages of %s come from an older protoc plugin, so they count as plain structs, "+
			"without their field numbers and oneofs; regenerate them with the current google.golang.org/protobuf/cmd/protoc-gen-go", path)
	}
}

// hasHiddenFields reports whether t is a message with fields that a view cannot read: a oneof, or those of the opaque API.
func hasHiddenFields(t types.Type) bool {
	return stored.IsMessage(t) && slices.ContainsFunc(slices.Collect(t.Underlying().(*types.Struct).Fields()), func(f *types.Var) bool {
		return types.IsInterface(f.Type()) || strings.HasPrefix(f.Name(), "xxx_hidden_")
	})
}

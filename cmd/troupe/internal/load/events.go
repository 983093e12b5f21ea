// SPDX-License-Identifier: MIT

// The events of a package: calls of troupe.PublishDurable and mq.Work.

package load

import (
	"cmp"
	"context"
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/cmd/troupe/internal/model"
	"github.com/troupe-go/troupe/cmd/troupe/internal/stored"
)

const queuePath = model.TroupePath + "/mq"

// events returns the events that a package with actors or its components publish, and the events that the
// package consumes. The consumers of these events, and of those in the lock file in dir, can be anywhere in the module.
func (s *scanner) events(ctx context.Context, dir string) (stored.Events, error) {
	if len(s.actors()) == 0 {
		return nil, nil
	}
	components, err := s.components(ctx, "PublishDurable(")
	if err != nil {
		return nil, err
	}
	events := make(stored.Events)
	for _, publisher := range append([]*scanner{s}, components...) {
		for _, use := range s.eventUses(publisher.pkg) {
			if !use.reads || publisher == s {
				events.Add(use.name, use.reads, use.shape)
			}
		}
	}
	locked, err := lock.Read(dir)
	if err != nil {
		return nil, err
	}
	if len(events)+len(locked.Events) == 0 || s.pkg.Module == nil {
		return events, nil
	}
	consumers, err := loadWithText(ctx, s.pkg.Module, `"`+queuePath+`"`, "./...")
	for _, pkg := range consumers {
		for _, use := range s.eventUses(pkg) {
			isCovered := events[use.name] != nil || locked.Events[use.name] != nil
			if use.reads && isCovered {
				events.Add(use.name, true, use.shape)
			}
		}
	}
	return events, err
}

// eventUse is one call. name is that of the event, or of its Go type if the call has no constant.
type eventUse struct {
	name  string
	reads bool
	shape *stored.Shape
}

func (s *scanner) eventUses(pkg *packages.Package) (found []eventUse) {
	for _, file := range pkg.Syntax {
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.CallExpr)
			if !ok {
				continue
			}
			t, reads := eventType(pkg.TypesInfo, call)
			if t == nil || t == types.Typ[types.Invalid] || types.IsInterface(t) {
				continue
			}
			name := (&optionReader{pkg: pkg}).text(call.Args[len(call.Args)-2])
			name = cmp.Or(name, types.TypeString(pointee(t), (*types.Package).Name))
			found = append(found, eventUse{name, reads, s.eventShape(t, pkg)})
		}
	}
	return found
}

// eventShape returns the JSON form of a type that pkg uses.
func (s *scanner) eventShape(t types.Type, pkg *packages.Package) *stored.Shape {
	shape, errs := stored.EventShape(pointee(t), pkg.Types, pkg.Fset)
	for _, e := range errs {
		if !s.errs.hasLine(e.Pos.Filename, e.Pos.Line) { // a type can have several uses
			s.errs.add(e.Pos, "%s: %v", e.Field, e.Err)
		}
	}
	return shape
}

// eventType returns the type that a call publishes or reads, and nil for other calls.
func eventType(info *types.Info, call *ast.CallExpr) (t types.Type, reads bool) {
	callee := typeutil.Callee(info, call)
	switch {
	case callee == nil || callee.Pkg() == nil:
	case isTroupe(callee, "PublishDurable") && len(call.Args) == 3:
		return info.TypeOf(call.Args[2]), false
	case callee.Pkg().Path() == queuePath && callee.Name() == "Work" && len(call.Args) == 4:
		if do, ok := types.Unalias(info.TypeOf(call.Args[3])).(*types.Signature); ok && do.Params().Len() == 2 {
			return do.Params().At(1).Type(), true
		}
	}
	return nil, false
}

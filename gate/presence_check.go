// SPDX-License-Identifier: MIT

// Reports of a Presence that receives no session events.

package gate

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/troupe-go/troupe"
)

// checkSessionHandlers logs an error for each kind whose Presence cannot work, once. Join is too early
// for it, so Part calls it at the start, and a gate without a server at its first login.
func checkSessionHandlers(node *troupe.Node) {
	c, joined := troupe.Service[*Cluster](node)
	if !joined || c.kindsChecked.Swap(true) {
		return
	}
	for _, kind := range node.Kinds() {
		field, ok := presenceField(kind.Type.Elem())
		if !ok {
			continue
		}
		if remedy := sessionRemedy(kind, field); remedy != "" {
			node.Logger().Error("gate: a Presence has no Session handler, so its player never counts as online",
				"kind", kind.Name, "field", field, "remedy", remedy)
		}
	}
}

// presenceField returns the path of a struct's first Presence, also in nested and embedded structs. It
// follows no pointers, because they can lead to the Presence of another actor.
func presenceField(t reflect.Type) (path string, ok bool) {
	for f := range t.Fields() {
		if f.Type == reflect.TypeFor[Presence]() {
			return f.Name, true
		}
		if f.Type.Kind() != reflect.Struct {
			continue
		}
		if inner, ok := presenceField(f.Type); ok {
			return f.Name + "." + inner, true
		}
	}
	return "", false
}

// sessionRemedy returns what the game must change so that a kind receives session events, or "".
func sessionRemedy(kind troupe.KindInfo, field string) string {
	handler := fmt.Sprintf("func (p *%s) %s(_ context.Context, e gate.SessionEvent) error { return p.%s.Handle(p, e) }",
		kind.Type.Elem().Name(), SessionMethod, field)
	if i := slices.IndexFunc(kind.Methods, isSessionMethod); i >= 0 {
		args := kind.Methods[i].ArgsType()
		if args.Kind() == reflect.Struct && args.NumField() == 1 && acceptsEvent(args.Field(0).Type) {
			return ""
		}
		return "change the handler to: " + handler
	}
	method, declared := kind.Type.MethodByName(SessionMethod)
	switch {
	case !declared, method.Type.NumIn() == 1: // the second is Presence.Session of an embedded Presence
		return "add this method, and run \"troupe gen\" if the game uses it: " + handler
	case method.Type.NumIn() == 3 && acceptsEvent(method.Type.In(2)):
		return "the generated code lacks the method Session: run \"troupe gen\", and do not mark it //troupe:ignore"
	}
	return "change the handler to: " + handler
}

func isSessionMethod(m troupe.AnyMethod) bool { return m.Info().Name == SessionMethod }

func acceptsEvent(parameter reflect.Type) bool {
	return reflect.TypeFor[SessionEvent]().AssignableTo(parameter)
}

// noteHandled records that a Presence has received the login of a player.
func noteHandled(from troupe.Caller, player troupe.Ref) {
	if c, joined := troupe.Service[*Cluster](from); joined {
		c.firstLogin(player.Kind)
	}
}

// firstLogin reports true once for each kind.
func (c *Cluster) firstLogin(kind string) bool {
	if _, known := c.loginKinds.Load(kind); known {
		return false
	}
	_, known := c.loginKinds.LoadOrStore(kind, struct{}{})
	return !known
}

// checkHandled is called after a Session handler has accepted a login. It warns if the first login of a
// kind has not reached the Presence. In a cluster it does nothing, because the actor may be on another node.
func checkHandled(node *troupe.Node, kindName string) {
	c, joined := troupe.Service[*Cluster](node)
	if !joined || !c.firstLogin(kindName) || len(node.Members()) > 0 {
		return
	}
	for _, kind := range node.Kinds() {
		if kind.Name != kindName {
			continue
		}
		if field, ok := presenceField(kind.Type.Elem()); ok {
			node.Logger().Warn("gate: a Session handler has not passed a login to its Presence", "kind", kindName,
				"remedy", fmt.Sprintf("in the handler %s, add: if err := p.%s.Handle(p, e); err != nil { return err }", SessionMethod, field))
		}
	}
}

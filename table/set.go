// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/flow"
	"github.com/troupe-go/troupe/rollout"
)

// Set gives one node the current version of the tables T. After Join, any goroutine may use it.
type Set[T any] struct {
	options
	builtIn *version[T]
	node    *troupe.Node
	rollout *rollout.Set // nil before Join
}

// Actor is what a Set needs of an actor. Every actor and every generated reference has the method.
type Actor interface{ Ref() troupe.Ref }

// Option is an option of [Open], [Join] and [Part].
type Option func(*options)

type options struct {
	name     string
	convert  func(files map[string][]byte) (map[string][]byte, error)
	validate any // func(*T) error
	hooks    []rollout.Hook
}

// Name sets the name of the rollout set, the server part and the admin page. The default is
// "tables". It has up to 40 lower-case letters, digits and '-', and starts with a letter.
func Name(name string) Option { return func(o *options) { o.name = name } }

// Workbooks lets [Set.Plan] and the admin page accept workbooks. Pass xlsx.Convert.
func Workbooks(convert func(files map[string][]byte) (map[string][]byte, error)) Option {
	return func(o *options) { o.convert = convert }
}

// Validate adds a check that needs more than the tables, such as the game's charts. It runs on each
// node for each applied version, also during Join, but not for the built-in files. It may run on
// several goroutines at once, and must not modify the tables.
func Validate[T any](check func(*T) error) Option { return func(o *options) { o.validate = check } }

// Hooks adds hooks other than rollout.Prepare to the rollout set. [Set.Of] returns the tables of
// the version that a hook receives.
func Hooks(hooks ...rollout.Hook) Option {
	return func(o *options) { o.hooks = append(o.hooks, hooks...) }
}

func optionsOf(list []Option) options {
	o := options{name: "tables"}
	for _, option := range list {
		option(&o)
	}
	return o
}

// Open loads the built-in files as [Load] does. They are in effect while no version is applied.
func Open[T any](builtIn fs.FS, options ...Option) (*Set[T], error) {
	s := &Set[T]{options: optionsOf(options)}
	if _, ok := s.validate.(func(*T) error); !ok && s.validate != nil {
		return nil, fmt.Errorf("%w: Validate has a %T, but the tables are a %T", ErrSchema, s.validate, new(T))
	}
	var err error
	if s.builtIn, err = loadFS[T](builtIn); err != nil {
		return nil, err
	}
	return s, nil
}

// Join is [Open] followed by [Set.Join].
func Join[T any](node *troupe.Node, builtIn fs.FS, options ...Option) (*Set[T], error) {
	s, err := Open[T](builtIn, options...)
	if err != nil {
		return nil, err
	}
	if err := s.Join(node); err != nil {
		return nil, err
	}
	return s, nil
}

// Join makes the set follow the versions that are applied in the node's cluster, and provides it to
// the node's actors (troupe.Service). Call it once, before Node.Start. Versions survive a restart
// of the cluster if the node has a database; see package rollout.
func (s *Set[T]) Join(node *troupe.Node) error {
	if s.rollout != nil {
		return fmt.Errorf("%w: the tables have already joined node %s; open them once per node", rollout.ErrConfig, s.node.Name())
	}
	prepare := rollout.Prepare(func(_ context.Context, files map[string][]byte) (any, error) {
		v, err := s.load(files)
		if err != nil { // after a deployment, the node then uses older tables
			node.Logger().Warn("table: version is invalid on this node", "set", s.name, "version", rollout.ID(files), "err", err)
		}
		return v, err
	})
	set, err := rollout.Join(node, s.name, append(s.hooks, prepare)...)
	if err != nil {
		return err
	}
	s.node, s.rollout = node, set
	troupe.Provide(node, s)
	return nil
}

func (s *Set[T]) load(files map[string][]byte) (*version[T], error) {
	v, err := load[T](s.builtIn.schema, files)
	if err != nil {
		return nil, err
	}
	if validate, ok := s.validate.(func(*T) error); ok {
		if problems := problemsOf(recovered(func() error { return validate(v.tables) })); len(problems) > 0 {
			return nil, problems
		}
	}
	return v, nil
}

// For returns the tables that an actor must use. It costs one atomic load and does not allocate.
// Call it once per message, so that the handler sees one version. During a canary, actors may have
// different versions, so a key from another actor may be missing.
func (s *Set[T]) For(actor Actor) *T { return s.versionFor(actor).tables }

// Active returns the node's tables. It ignores a canary for testers or for a share of the actors.
func (s *Set[T]) Active() *T { return s.versionFor(nil).tables }

// Of returns the tables of a version of [Set.Rollout], or the built-in tables for nil.
func (s *Set[T]) Of(v *rollout.Version) *T { return s.loaded(v).tables }

// Rollout returns the underlying set, for its status and history, or nil before Join. Its Apply
// and Undo do not ask for a confirmation of removed keys.
func (s *Set[T]) Rollout() *rollout.Set { return s.rollout }

// ClientJSON returns the version ID and the client columns of an actor's tables, or for nil those
// of [Set.Active]. The JSON is built once per version and must not be modified. It is an object with
// the member "version" and an array of rows for each table that has client columns.
func (s *Set[T]) ClientJSON(actor Actor) (version string, data []byte) {
	return s.versionFor(actor).clientJSON()
}

func (s *Set[T]) versionFor(actor Actor) *version[T] {
	switch {
	case s.rollout == nil:
		return s.builtIn
	case actor == nil:
		return s.loaded(s.rollout.Active())
	}
	return s.loaded(s.rollout.For(actor.Ref()))
}

func (s *Set[T]) loaded(v *rollout.Version) *version[T] {
	if v != nil {
		if loaded, ok := v.Value.(*version[T]); ok {
			return loaded
		}
	}
	return s.builtIn
}

// Lists returns the choices for flow.Config.Lists: for each named key type, the rows of its table in
// [Set.Active]. Join the tables before opening the charts, so that charts can use applied rows.
func (s *Set[T]) Lists() []flow.List {
	var lists []flow.List
	for _, t := range s.builtIn.schema.tables {
		if t.ownsKey {
			lists = append(lists, flow.List{Type: t.key.elem.String(), Choices: func() []flow.Choice {
				return choices(t, t.in(s.versionFor(nil).value()))
			}})
		}
	}
	return lists
}

func choices(t *tableType, rows store) []flow.Choice {
	list, uses := make([]flow.Choice, rows.Len()), map[string]int{}
	for i := range list {
		key := rows.row(i).FieldByIndex(t.key.index)
		list[i] = flow.Choice{Value: formatPlain(key), Name: format(key)}
		if t.label != nil {
			if label := format(rows.row(i).FieldByIndex(t.label.index)); label != "" {
				list[i].Name = label
			}
		}
		if uses[list[i].Value]++; list[i].Name != list[i].Value {
			uses[list[i].Name]++
		}
	}
	for i, c := range list { // a chart may use the name, so it must identify the row
		if uses[c.Name] > 1 && c.Name != c.Value {
			list[i].Name += " (" + c.Value + ")"
		}
	}
	return list
}

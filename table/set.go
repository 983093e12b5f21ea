// SPDX-License-Identifier: MIT

package table

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/rollout"
)

// Set gives one node the current version of the tables T. After Join, any goroutine may use it.
type Set[T any] struct {
	options
	builtIn *version[T]
	node    *troupe.Node
	rollout *rollout.Set // nil before Join
	turns   *turns
	listed  atomic.Bool // Lists was called
	warned  atomic.Bool // see warnUnused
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
// node for each applied version, also during Join, and before a rollback for the tables that would
// return. Only then does it run for the built-in files. It may run more than once and on several
// goroutines at once, and must not modify the tables.
func Validate[T any](check func(*T) error) Option { return func(o *options) { o.validate = check } }

// Hooks adds hooks other than rollout.Prepare and rollout.Check to the rollout set. [Set.Of] returns the tables of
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

// Open loads the built-in files as [Load] does. They are in effect while no version is applied. A
// probable misread, such as a row of types, is only a warning in the log of Join.
func Open[T any](builtIn fs.FS, options ...Option) (*Set[T], error) {
	s := &Set[T]{options: optionsOf(options)}
	if _, ok := s.validate.(func(*T) error); !ok && s.validate != nil {
		return nil, fmt.Errorf("%w: Validate has a %T, but the tables are a %T", ErrSchema, s.validate, new(T))
	}
	var err error
	if s.builtIn, err = openFS[T](builtIn); err != nil {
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
	prepare := rollout.Prepare(func(ctx context.Context, files map[string][]byte) (any, error) { return s.prepare(ctx, node, files) })
	check := rollout.Check(func(_ context.Context, v *rollout.Version) error { return s.recheck(s.loaded(v)) })
	s.node, s.turns = node, turnsOf(node)
	set, err := rollout.Join(node, s.name, append(slices.Clone(s.hooks), prepare, check)...)
	if err != nil {
		s.node = nil
		return err
	}
	private.Of(set).CheckNew(refuseUnconverted)
	s.rollout = set
	troupe.Provide(node, s)
	s.logDoubts(node, s.builtIn)
	if v := set.Active(); v != nil {
		ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
		defer cancel()
		s.warnUnused(ctx, s.loaded(v))
	}
	return nil
}

const joinTimeout = 15 * time.Second

func (s *Set[T]) prepare(ctx context.Context, node *troupe.Node, files map[string][]byte) (v *version[T], err error) {
	running := node.Health().State != "new"
	done := func() {}
	if running { // a node that starts has no players to protect, and needs its tables
		done, err = reserve(s.builtIn.schema.loadCost(files))
	}
	if err == nil {
		defer done()
		v, err = s.load(migrated(files))
	}
	if err != nil { // after a deployment, the node then uses older tables
		node.Logger().Warn("table: version is invalid on this node", "set", s.name, "version", rollout.ID(files), "err", err)
		return nil, err
	}
	v.id = sync.OnceValue(func() string { return rollout.ID(files) }) // the migration must not change it
	s.logDoubts(node, v)
	if running && s.rollout.Active() == nil { // without a database, a node gets the active version after its start
		if now, err := s.rollout.Status(ctx); err == nil && now.Active == rollout.ID(files) {
			s.warnUnused(ctx, v)
		}
	}
	return v, nil
}

func (s *Set[T]) logDoubts(node *troupe.Node, v *version[T]) {
	if doubts := slices.Concat(v.doubts, v.unsplit); len(doubts) > 0 {
		node.Logger().Warn("table: cells may be misread", "set", s.name, "version", v.id(), "err", doubts)
	}
	if lost := v.schema.lostHooks; len(lost) > 0 {
		node.Logger().Warn("table: hook of an embedded type never runs", "set", s.name, "err", lost)
	}
}

func (s *Set[T]) load(files map[string][]byte) (*version[T], error) {
	validate, _ := s.validate.(func(*T) error) // nil without the option
	return load(s.builtIn.schema, files, validate)
}

func (s *Set[T]) runValidate(v *version[T]) error {
	if validate, ok := s.validate.(func(*T) error); ok {
		if problems := problemsOf(recovered(func() error { return validate(v.tables) })); len(problems) > 0 {
			return problems
		}
	}
	return nil
}

// recheck runs the checks whose result may have changed since a version was loaded.
func (s *Set[T]) recheck(v *version[T]) error {
	if err := s.runValidate(v); err != nil {
		return err
	}
	return s.checkCharts(v)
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
// and Undo do not ask for a confirmation of removed keys. Apply does not use the game's encoding.
func (s *Set[T]) Rollout() *rollout.Set { return s.rollout }

// ClientJSON returns the version ID and the client columns of an actor's tables, or for nil those
// of [Set.Active]. The JSON is built once per version and must not be modified. It is an object with
// the member "version" and for each table that has client columns, an array of rows or the row of a [One].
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

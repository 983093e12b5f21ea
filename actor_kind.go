// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/core/lru"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/loglimit"
	"github.com/troupe-go/troupe/internal/promoted"
	"github.com/troupe-go/troupe/internal/syncmap"
)

// initFunc is a func(*T), where T is the kind's actor type. It is stored as an untyped pointer, because a
// closure that converts the argument would cost an allocation for each actor.
type initFunc unsafe.Pointer

// ActorPtr is the constraint of the kind constructors: a pointer to a struct
// that embeds Actor.
type ActorPtr[T any] interface {
	*T
	actorBase() *Actor
}

// Kind describes an actor type to Register. Virtual, Local, Stub, Singleton and Pool create
// kinds. Register refuses a name with '/', '@' or quotes, which are separators in the text form of a Ref.
type Kind struct {
	name   string
	class  kindClass
	typ    reflect.Type // *T
	create func() ActorHolder
	// setUp calls Spawn's init, whose type is erased, for a new instance.
	setUp   func(actor ActorHolder, init initFunc)
	options []Option
	single  bool // a Singleton
}

type kindClass uint8

const (
	classVirtual kindClass = iota
	classLocal
	classStub
	classPool
)

var classNames = [...]string{"virtual", "local", "stub", "pool"}

// Name returns the kind's name.
func (k Kind) Name() string { return k.name }

func newKind[T any, P ActorPtr[T]](name string, class kindClass, options []Option) Kind {
	return Kind{
		name: name, class: class, typ: reflect.TypeFor[P](), options: options,
		create: func() ActorHolder { return P(new(T)) },
		setUp: func(actor ActorHolder, init initFunc) {
			f := *(*func(P))(unsafe.Pointer(&init))
			f(actor.(P))
		},
	}
}

// Option configures a Kind.
type Option struct {
	name  string
	apply func(*kindConfig) error
}

// kindConfig is the result of applying a kind's options.
type kindConfig struct {
	limit       int
	limitBytes  int64
	overflow    Overflow
	idleAfter   time.Duration
	maxActive   int
	maxBytes    int64
	inline      bool
	reentrant   bool
	budget      int
	shards      int
	size        int
	roles       []string
	callers     []string
	disabled    bool
	supervision Supervision
	retries     int
	placement   Placement
	balanced    bool
	stepsLast   bool
}

func option(name string, apply func(*kindConfig) error) Option { return Option{name, apply} }

func atLeast(n, least int) error {
	if n < least {
		return fmt.Errorf("%d is less than %d", n, least)
	}
	return nil
}

// IdleAfter passivates a virtual actor that has received no message for d. A timer that fires
// counts as a message. Passivation happens up to d/4 late, and not while a timer of Actor.After
// is pending. Defaults to 10 minutes; -1 means never.
func IdleAfter(d time.Duration) Option {
	return option("IdleAfter", func(c *kindConfig) error {
		c.idleAfter = d
		if d < time.Millisecond && d != -1 {
			return fmt.Errorf("%v is less than 1ms", d)
		}
		return nil
	})
}

// MaxActive limits the number of active virtual actors of the kind on a node. Above the limit,
// the least recently used of 16 sampled actors is passivated. Actors that are busy or have a pending timer of
// Actor.After are skipped, so the limit can be exceeded temporarily. If an actor's deactivation
// fails, the next attempt follows a backoff of 1 s, which doubles up to 1 min. Defaults to no limit.
func MaxActive(n int) Option {
	return option("MaxActive", func(c *kindConfig) error { c.maxActive = n; return atLeast(n, 1) })
}

// MaxActiveBytes is like MaxActive, but limits the sum of the actors' sizes. The actor type
// must have a method StateBytes() int64, which is called after each batch of turns.
func MaxActiveBytes(n int64) Option {
	return option("MaxActiveBytes", func(c *kindConfig) error { c.maxBytes = n; return atLeast(int(min(n, 1)), 1) })
}

// Inline lets a call run the turn of an idle target on the caller's goroutine, which saves two
// goroutine switches. Use it only for kinds whose handlers never block: a blocked handler would
// hold its caller past the deadline.
func Inline() Option {
	return option("Inline", func(c *kindConfig) error { c.inline = true; return nil })
}

// Reentrant allows call-chain reentrancy: an actor that waits for a call can be called back by
// the actors that it waits for. Without this option, such a call fails with ErrCallCycle. The
// nested handler sees the state that the waiting handler left, so the state must be consistent
// at each outgoing call. A handler that makes calls from several goroutines must wait for those
// goroutines.
func Reentrant() Option {
	return option("Reentrant", func(c *kindConfig) error { c.reentrant = true; return nil })
}

// Budget sets how many messages an actor handles before it yields to other goroutines. Defaults
// to 256.
func Budget(turns int) Option {
	return option("Budget", func(c *kindConfig) error { c.budget = turns; return atLeast(turns, 1) })
}

// Shards sets the number of shards of a stub. It determines which shard owns a key, so all
// nodes must agree, and changing it requires stopping the whole cluster. Defaults to 64.
func Shards(n int) Option {
	return option("Shards", func(c *kindConfig) error { c.shards = n; return atLeast(n, 1) })
}

// Size sets the number of actors in a pool. Defaults to GOMAXPROCS.
func Size(n int) Option {
	return option("Size", func(c *kindConfig) error { c.size = n; return atLeast(n, 1) })
}

// Role restricts a kind to nodes with one of the roles. Defaults to all nodes except those
// whose only role is "gate", because those face the public network.
func Role(names ...string) Option {
	return option("Role", func(c *kindConfig) error { c.roles = append(c.roles, names...); return nil })
}

// Disabled keeps the shards of a stub off this node until Node.Enable is called. All nodes
// register the kind, so that all can send to it, and each node decides whether it starts
// disabled. It has no effect on a standalone node.
func Disabled() Option {
	return option("Disabled", func(c *kindConfig) error { c.disabled = true; return nil })
}

// Retries redelivers a message up to n times after a panic and the restart that follows. After
// that, the message is dead-lettered with ErrPoison. Handlers must be idempotent. Defaults to
// 0: the message that caused a panic is not retried.
func Retries(n int) Option {
	return option("Retries", func(c *kindConfig) error { c.retries = n; return atLeast(n, 0) })
}

// Supervise sets what happens after a panic. Defaults to Restart with backoff.
func Supervise(s Supervision) Option {
	return option("Supervise", func(c *kindConfig) error {
		var err error
		c.supervision, err = s.withDefaults()
		return err
	})
}

// PlaceBy chooses the node for new activations of a virtual kind. Defaults to
// PlaceHash.
func PlaceBy(p Placement) Option {
	return option("PlaceBy", func(c *kindConfig) error { c.placement = p; return nil })
}

// BalanceLoad rebalances the active actors of a virtual kind, for example after a node has
// joined. Actors move away from nodes whose actor count exceeds the mean of the kind's hosts by
// both 25% and 16 actors, to nodes with fewer, at ClusterConfig.RebalanceRate. Use it with
// PlaceLeastLoaded, or with another Placement that tolerates moves. Without it, actors placed
// by hash move to the node that the hash selects, and all others stay where they are.
func BalanceLoad() Option {
	return option("BalanceLoad", func(c *kindConfig) error { c.balanced = true; return nil })
}

// kind is a registered Kind: the actors of one type on one node.
type kind struct {
	Kind
	kindConfig
	node     *Node
	methods  []erased
	byName   map[string]erased
	byNumber map[int32]erased
	numbers  []int32            // of methods
	forGates map[int32]struct{} // numbers of methods that are openToGates
	registry cellSet
	bounds   *lru.List   // nil without MaxActive and MaxActiveBytes
	sweeping atomic.Bool // a sweep for idle actors is scheduled or running
	counts   []countStripe
	reports  []reportStripe // nil without Config.Metrics
	// noOutboxLogged limits the error of refuseDurable to one per kind.
	noOutboxLogged atomic.Bool
	// nextRefusalLog is the node time from which warnOfRefusal logs again.
	nextRefusalLog atomic.Int64
	// oneWayLog limits the lines of mailbox_oneway.go.
	oneWayLog loglimit.Limiter
	isLibrary bool // see isLibraryActor
	// direct is true unless the overflow policy is DropOldest. A send can then push straight into the
	// mailbox.
	direct   bool
	near     bool // direct, and its actors are on this node
	plain    bool // direct, not clustered, and without Reentrant, Retries or StepsLast; see cell.serveSome
	inRow    bool // like plain, but clustered, so a message also needs the node's claim; see cell.serveOwned
	measured bool // StateBytes is implemented and needed
	hasSteps bool // some of its handlers are steps of transactions

	documents     []docfield.Field
	documentTypes []reflect.Type // of the persistent documents
	documentCheck *docfield.Checker
	// declaresDocuments reports that the actor's type shows a document. Otherwise the first load sets hasDocuments.
	declaresDocuments bool
	hasDocuments      atomic.Bool

	restarting []atomic.Bool // per shard of a standalone node: restartShard is under way

	// The templates are what the handles of the kind share; see Handle.to.
	templates            [templateCount]sending
	foreignTemplates     syncmap.Map // foreignTemplate -> *sending
	foreignTemplateCount atomic.Int64

	nextPick     atomic.Uint64
	foreignCount atomic.Int64
	foreign      syncmap.Map // Ref of an actor on another node -> *cell
	clustered    bool        // each id is active on one node of the cluster
	hash         uint32      // identifies the kind on the wire
	hosted       atomic.Bool // this node hosts the kind's actors; see Enable
	unsaved      atomic.Bool // some of its actors are held because they cannot be saved
}

func newKindOf(n *Node, k Kind) (*kind, error) {
	kd := &kind{Kind: k, node: n, byName: map[string]erased{}, byNumber: map[int32]erased{}, forGates: map[int32]struct{}{}}
	if err := kd.configure(); err != nil {
		return nil, err
	}
	if err := checkType(k.typ, k.create); err != nil {
		return nil, err
	}
	if err := checkLostHooks(k.typ); err != nil {
		return nil, err
	}
	methods, err := findMethods(k.typ)
	if err != nil {
		return nil, err
	}
	for _, m := range methods {
		info := m.Info()
		if err := m.prepare(); err != nil {
			return nil, err
		}
		if err := m.omitted(); err != nil {
			n.log.Warn("troupe: field beside an embedded proto message is not serialized", "kind", k.name, "method", info.Name, "err", err)
		}
		if other, ok := kd.byNumber[info.Number]; ok {
			return nil, fmt.Errorf("%w: %s: %s and %s have the same number %d", ErrBadHandler, k.typ.Elem(), other.Info().Name, info.Name, info.Number)
		}
		if _, ok := kd.byName[info.Name]; ok {
			return nil, fmt.Errorf("%w: %s: two handlers named %s", ErrBadHandler, k.typ.Elem(), info.Name)
		}
		kd.methods, kd.numbers = append(kd.methods, m), append(kd.numbers, info.Number)
		kd.byName[info.Name], kd.byNumber[info.Number] = m, m
		if openToGates(m) {
			kd.forGates[info.Number] = struct{}{}
		}
	}
	kd.byNumber[takeMethod.Number] = takeMethod.untyped()
	kd.byNumber[visitAllMethod.Number] = visitAllMethod.untyped()
	kd.isLibrary = isLibraryActor(k.typ.Elem())
	kd.documents = docfield.Of(k.typ)
	kd.documentTypes = docfield.PersistentTypes(kd.documents)
	kd.documentCheck = docfield.NewChecker(k.typ, kd.documents)
	kd.declaresDocuments = docfield.Declares(k.typ)
	kd.hasDocuments.Store(kd.declaresDocuments)
	if err := registerErasure(kd); err != nil {
		return nil, err
	}
	if err := kd.registerSteps(); err != nil {
		return nil, err
	}
	kd.registerTopics()
	kd.numberByName()
	kd.registry.Init()
	kd.initTemplates()
	kd.initCounts()
	if kd.maxActive > 0 || kd.maxBytes > 0 {
		kd.bounds = lru.New(kd.maxActive, kd.maxBytes)
	}
	return kd, nil
}

// numberByName also registers each handler under the number that is derived from its name. A node without
// generated code for the kind knows only those numbers.
func (k *kind) numberByName() {
	for _, m := range k.methods {
		number := methodNumber(m.Info().Name)
		if _, taken := k.byNumber[number]; taken {
			continue
		}
		k.byNumber[number] = m
		if openToGates(m) {
			k.forGates[number] = struct{}{}
		}
	}
}

func (k *kind) configure() error {
	if k.name == "" || k.create == nil {
		return fmt.Errorf("%w: a kind needs a name and a constructor such as Virtual", ErrBadConfig)
	}
	if strings.ContainsAny(k.name, `/@"`) {
		return fmt.Errorf("%w: kind %q: a name must not contain '/', '@' or quotes; rename the kind, "+
			"and keep its documents with orm.Config.FormerKinds", ErrBadConfig, k.name)
	}
	c := kindConfig{
		limit: DefaultMailboxLimit, limitBytes: DefaultMailboxBytes, budget: defaultBudget,
		idleAfter: defaultIdleAfter, shards: defaultShards, size: defaultPoolSize(),
	}
	c.supervision, _ = Supervision{}.withDefaults()
	for _, o := range k.options {
		if o.apply == nil {
			return fmt.Errorf("%w: kind %q: empty Option", ErrBadConfig, k.name)
		}
		if class, ok := optionClass[o.name]; ok && (class != k.class || k.single && o.name == "Shards") {
			return fmt.Errorf("%w: kind %q: %s does not apply to this kind", ErrBadConfig, k.name, o.name)
		}
		if err := o.apply(&c); err != nil {
			return fmt.Errorf("%w: kind %q: %s: %w", ErrBadConfig, k.name, o.name, err)
		}
	}
	if k.single {
		c.shards = 1
	}
	if c.limit == 0 {
		c.limit = DefaultMailboxLimit
	}
	if c.limitBytes == 0 {
		c.limitBytes = DefaultMailboxBytes
	}
	if c.overflow == DropOldest && c.limit < 0 {
		return fmt.Errorf("%w: kind %q: DropOldest needs a MailboxLimit", ErrBadConfig, k.name)
	}
	if c.overflow == DropOldest && c.limitBytes > 0 && c.limitBytes != DefaultMailboxBytes {
		return fmt.Errorf("%w: kind %q: DropOldest uses only MailboxLimit, not MailboxBytes", ErrBadConfig, k.name)
	}
	if c.balanced && c.placement == nil {
		return fmt.Errorf("%w: kind %q: BalanceLoad needs a PlaceBy, because hash placement fixes each actor's node", ErrBadConfig, k.name)
	}
	k.kindConfig = c
	if k.class == classStub {
		k.restarting = make([]atomic.Bool, c.shards)
	}
	k.direct = c.overflow != DropOldest
	k.clustered = k.node.cluster != nil && (k.class == classVirtual || k.class == classStub)
	k.near = k.direct && !k.clustered
	sequential := k.direct && !c.reentrant && c.retries == 0 && !c.stepsLast
	k.plain = sequential && !k.clustered
	k.inRow = sequential && k.clustered
	if c.maxBytes > 0 {
		if _, ok := k.create().(stateSizer); !ok {
			return fmt.Errorf("%w: kind %q: MaxActiveBytes needs a method StateBytes() int64 on %v", ErrBadConfig, k.name, k.typ)
		}
		k.measured = true
	}
	return nil
}

// optionClass lists the options that apply to only one class of kinds.
var optionClass = map[string]kindClass{
	"IdleAfter": classVirtual, "MaxActive": classVirtual, "MaxActiveBytes": classVirtual, "PlaceBy": classVirtual,
	"BalanceLoad": classVirtual,
	"Shards":      classStub, "Disabled": classStub, "Size": classPool,
}

const (
	defaultBudget    = 256
	defaultIdleAfter = 10 * time.Minute
	defaultShards    = 64
)

// stateSizer is implemented by actors of a kind with MaxActiveBytes.
type stateSizer interface{ StateBytes() int64 }

// method returns a handler by its wire number. Generated code numbers handlers
// from 1 and lists them in that order.
func (k *kind) method(number int32) (erased, bool) {
	if i := int(number) - 1; i >= 0 && i < len(k.numbers) && k.numbers[i] == number {
		return k.methods[i], true
	}
	m, ok := k.byNumber[number]
	return m, ok
}

// newCell returns a cell of the kind that is not in the registry yet.
func (k *kind) newCell(id int64, name string) *cell {
	c := new(cell)
	k.initCell(c, id, name)
	return c
}

func (k *kind) initCell(c *cell, id int64, name string) {
	c.kind, c.key.ID = k, id
	c.key.SetName(name)
	if k.bounds != nil {
		c.extra().bound = new(lru.Entry)
	}
	limit := uint32(0)
	if k.limit > 0 {
		limit = uint32(k.limit)
	}
	asQueue(&c.queue).Init(k.node.segments, limit)
	if k.overflow == DropOldest {
		r := new(ringState)
		asRing(r).Init(limit)
		c.extra().ring = r
	}
}

// KindInfo describes a registered kind.
type KindInfo struct {
	Name string
	// Class is "virtual", "local", "stub" or "pool".
	Class   string
	Type    reflect.Type // pointer to the actor's struct
	Shards  int          // of a stub
	Methods []AnyMethod
}

// hooks lists the methods of an actor type that troupe calls itself, each with its interface.
var hooks = map[string]reflect.Type{
	"OnActivate":    reflect.TypeFor[Activator](),
	"OnDeactivate":  reflect.TypeFor[Deactivator](),
	"OnTerminated":  reflect.TypeFor[TerminationWatcher](),
	"StateBytes":    reflect.TypeFor[stateSizer](),
	"TroupeMethods": reflect.TypeFor[Dispatcher](),
}

// ofActor reports whether name is a method of Actor.
func ofActor(name string) bool {
	_, ok := reflect.TypeFor[*Actor]().MethodByName(name)
	return ok
}

// checkType refuses actor types that compile but would not work. t is a pointer to the struct.
func checkType(t reflect.Type, create func() ActorHolder) error {
	if !embedsByValue(create) {
		return fmt.Errorf("%w: %v: embed troupe.Actor by value, not by pointer", ErrBadHandler, t.Elem())
	}
	for i := range t.NumMethod() {
		m := t.Method(i)
		hook, isHook := hooks[m.Name]
		switch {
		case isHook && !t.Implements(hook):
			return fmt.Errorf("%w: %v.%s: it is called by troupe and must be %v", ErrBadHandler, t.Elem(), m.Name, hook.Method(0).Type)
		case m.Name == "TroupeMethods" || !isHook && (m.Type.NumIn() < 2 || m.Type.In(1) != contextType):
		case onCopy(t.Elem(), m.Name):
			return fmt.Errorf("%w: %v.%s works on a copy of the actor: declare it on %v", ErrBadHandler, t.Elem(), m.Name, t)
		}
	}
	return nil
}

// checkLostHooks refuses the hooks of embedded types that Go does not promote. t is a pointer to the struct.
func checkLostHooks(t reflect.Type) error {
	for _, hook := range slices.Sorted(maps.Keys(hooks)) {
		var lost []string
		for _, path := range promoted.Lost(t.Elem(), hook) {
			isPlaceholder := path[len(path)-1].Type.PkgPath() == reflect.TypeFor[Actor]().PkgPath()+"/gate/room"
			if !isPlaceholder {
				lost = append(lost, path.String()+"."+hook)
			}
		}
		if len(lost) > 0 {
			return fmt.Errorf("%w: %v: %s would never run: declare %s on %v, and call the hook of each embedded type in it",
				ErrBadHandler, t.Elem(), strings.Join(lost, " and "), hook, t)
		}
	}
	return nil
}

// embedsByValue reports whether the actor's struct embeds Actor, and not a pointer to it.
func embedsByValue(create func() ActorHolder) (ok bool) {
	defer func() {
		if recover() != nil { // the embedded pointer is nil
			ok = false
		}
	}()
	return create().actorBase() != nil
}

// onCopy reports whether the struct type t itself declares the method with a value receiver.
func onCopy(t reflect.Type, name string) bool {
	if _, ok := t.MethodByName(name); !ok {
		return false
	}
	for i := range t.NumField() {
		if f := t.Field(i); f.Anonymous {
			if _, ok := f.Type.MethodByName(name); ok {
				return false
			}
		}
	}
	return true
}

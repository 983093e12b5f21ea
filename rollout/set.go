// SPDX-License-Identifier: MIT

package rollout

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// Errors of this package.
var (
	// ErrConfig means that a name or an option is invalid.
	ErrConfig = errors.New("rollout: bad configuration")
	// ErrRefused means that nodes refused the version, so it is not applied. The error text has
	// their reasons.
	ErrRefused = errors.New("rollout: refused")
	// ErrNothing means that there is no version to roll back, or none to roll back to.
	ErrNothing = errors.New("rollout: nothing is applied")
	// ErrStale means that the active or the canary version differs from that of BasedOn. Nothing
	// has changed.
	ErrStale = errors.New("rollout: another version was applied meanwhile")
	// ErrElsewhere is for a Prepare function to wrap if a version is meant for other nodes, such as
	// those of another build. The node keeps the previous version, and does not block the rollout.
	ErrElsewhere = errors.New("not for this node")
)

// Set is a node's handle to a named set of files whose versions all nodes share. It is safe for
// concurrent use.
type Set struct {
	privateHolder

	node  *troupe.Node
	name  string
	hooks hooks
	db    *orm.DB // nil: none

	checkNew func(files map[string][]byte) error // nil, or see private.Set

	plan atomic.Pointer[plan]
	poke chan struct{} // wakes run after a change notification
	// delegated has a version that the coordinator wants to roll back, once Check allows it.
	delegated chan haltRequest
	busy      chan struct{} // a cancelable lock; guards the fields below, up to switched

	versions     map[string]*Version   // prepared versions
	refused      map[deployment]string // why a deployment was rolled back here, or its Switch failed
	failed       bool                  // a Switch failed during the last adopt
	missing      string                // why the node does not run the version that it should
	pendingHalts []haltRequest         // local rollbacks that the coordinator does not know yet
	switched     time.Time             // when the node's version changed last

	startID     string      // identifies this start of the node
	tookVersion atomic.Bool // Switch was called, so the coordinator may take the node's end for a crash

	watch watch // owned by run
}

// plan is an order, resolved to the versions that this node uses. It is immutable.
type plan struct {
	order order
	// base is the active version and next the canary. Each is nil if there is none for this node.
	base, next   *Version
	baseAs, asOf deployment // the deployments of base and next
	here         bool       // next applies to the whole node
	salt         uint64
	only         map[troupe.Ref]struct{}
}

// own returns the version of the node itself.
func (p *plan) own() (*Version, deployment) {
	if p.here {
		return p.next, p.asOf
	}
	return p.base, p.baseAs
}

type hooks struct {
	prepare   func(context.Context, map[string][]byte) (any, error)
	check     func(context.Context, *Version) error
	change    func(context.Context, *Version) error
	withdrawn func(*Version)
	blame     func(troupe.Fault, *Version) bool
	group     string
	whole     bool
}

// Hook is an option of [Join] that defines how a node handles versions.
type Hook func(*hooks)

// Prepare sets the function that validates and parses the files of a version before the version can
// become active on this node. Its result becomes Version.Value. An error refuses the version for
// the whole cluster, unless it wraps [ErrElsewhere]. fn may be called again for the same files, but
// never concurrently.
func Prepare(fn func(ctx context.Context, files map[string][]byte) (any, error)) Hook {
	return func(h *hooks) { h.prepare = fn }
}

// Switch sets the function that is called when the node's version changes. v is nil if the node no
// longer has a version. fn must return only when the version is in effect. After an error, the node
// keeps the previous version. fn is not called for a canary that uses Share or Only.
func Switch(fn func(ctx context.Context, v *Version) error) Hook {
	return func(h *hooks) { h.change = fn }
}

// Withdrawn sets the function that is called on each node when a canary ends without becoming the active version.
func Withdrawn(fn func(v *Version)) Hook { return func(h *hooks) { h.withdrawn = fn } }

// Blame sets the function that decides whether version v has caused a fault. It is called for each
// new warning and error of the node (see troupe.Inspector.Faults). The node checks for new faults
// about once per second while a version is active. After 3 such faults within 1 minute, v is rolled
// back.
func Blame(fn func(f troupe.Fault, v *Version) bool) Hook { return func(h *hooks) { h.blame = fn } }

// WholeNodes makes Apply refuse Share and Only, so that all actors of a node have the same version.
func WholeNodes() Hook { return func(h *hooks) { h.whole = true } }

// Group puts the node into a group of nodes that can only switch versions together, such as the
// nodes of one process.
func Group(name string) Hook { return func(h *hooks) { h.group = name } }

// sets holds the sets that a node has joined.
type sets struct {
	mu   sync.Mutex
	list map[string]*Set
}

func (s *sets) of(name string) *Set {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list[name]
}

func (s *sets) all() []*Set {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.list))
}

var setName = regexp.MustCompile(`^[a-z][a-z0-9_.-]{0,39}$`)

// Join adds a node to the named set. Call it before Node.Start. A name has at most 40 lower-case
// letters, digits, '-', '.' and '_', and starts with a letter. If the node has a database (see the
// package comment), Join loads the active version, which may block for up to 15 s.
func Join(node *troupe.Node, name string, hook ...Hook) (*Set, error) {
	if node == nil {
		return nil, fmt.Errorf("%w: no node", ErrConfig)
	}
	if !setName.MatchString(name) {
		return nil, fmt.Errorf("%w: invalid set name %.60q: want at most 40 lower-case letters, digits, '-', '.' and '_', starting with a letter", ErrConfig, name)
	}
	all, ok := troupe.Service[*sets](node)
	if !ok {
		if err := node.Register(
			troupe.Virtual[coordinator](kindCoordinator, troupe.IdleAfter(-1), troupe.PlaceBy(troupe.PlaceLocal)), // it moves only when its node stops
			troupe.Pool[herald](kindHerald, troupe.Size(heralds)),
		); err != nil {
			return nil, fmt.Errorf("rollout: join: %w", err)
		}
		all = &sets{list: make(map[string]*Set)}
		troupe.Provide(node, all)
	}
	s := &Set{
		node: node, name: name, poke: make(chan struct{}, 1), delegated: make(chan haltRequest, 1), busy: make(chan struct{}, 1),
		versions: make(map[string]*Version), refused: make(map[deployment]string), startID: rand.Text(),
	}
	s.privateHolder = private.Hold[private.Set](privateSet{s})
	for _, h := range hook {
		h(&s.hooks)
	}
	s.plan.Store(new(plan))
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.list[name] != nil {
		return nil, fmt.Errorf("%w: node %s has already joined set %s", ErrConfig, node.Name(), name)
	}
	if db, ok := troupe.Service[*orm.DB](node); ok {
		s.db = db
		if err := s.begin(); err != nil {
			return nil, fmt.Errorf("rollout: join %s: %w", name, err)
		}
	}
	all.list[name] = s
	go s.run(node.Inspect().Context())
	return s, nil
}

// begin loads the record directly from the database, and activates its version. Join calls it,
// before the coordinator can be reached.
func (s *Set) begin() error {
	const limit = 15 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	page, err := orm.Find[record](ctx, s.db, orm.Where("Set", orm.Eq, s.name))
	if errors.Is(err, orm.ErrUnknownType) {
		return fmt.Errorf("%w: add rollout.Documents() to orm.Config.Types", err)
	}
	if err != nil || len(page.Items) == 0 {
		return err
	}
	r := &page.Items[0].Data
	r.end(s.node.Name(), false) // an entry left from an earlier start indicates a crash
	if err := r.removeCleanShutdowns(ctx, s.db, func(t taken) bool { return t.Node == s.node.Name() }); err != nil {
		return err
	}
	return s.adopt(ctx, order{r.Seq, r.Base, r.Next, r.Reach, r.Before, r.crashedVersions(s.node.Name())})
}

// For returns the version that an actor must use, or nil if none is applied. It costs one atomic
// load, plus a hash during a canary that uses Share.
func (s *Set) For(ref troupe.Ref) *Version {
	p := s.plan.Load()
	if p.next == nil {
		return p.base
	}
	if p.here || p.order.Reach.Share > 0 && p.order.Reach.has(ref, p.salt) {
		return p.next
	}
	if _, ok := p.only[ref]; ok {
		return p.next
	}
	return p.base
}

// Active returns the node's version, or nil if there is none. It ignores a canary that uses Share
// or Only.
func (s *Set) Active() *Version {
	v, _ := s.plan.Load().own()
	return v
}

// Version returns a current or earlier version by its ID, for work that must finish on the version
// that it started with. The last 100 versions are kept, up to 64 MiB in total. Version blocks if
// the node has to fetch the files.
func (s *Set) Version(ctx context.Context, id string) (*Version, error) { return s.obtain(ctx, id) }

// Files returns the files of a current or earlier version, even if Prepare refuses it on this node.
func (s *Set) Files(ctx context.Context, id string) (map[string][]byte, error) {
	packed, err := s.fetch(ctx, id)
	if err != nil {
		return nil, err
	}
	return unpack(id, packed)
}

// wake makes run ask the coordinator soon.
func (s *Set) wake() {
	select {
	case s.poke <- struct{}{}:
	default:
	}
}

const (
	pollEvery  = 10 * time.Second
	againAfter = time.Second            // the pause after an error, and between checks for faults
	startEvery = 100 * time.Millisecond // until the node has started
)

// run asks the coordinator for the active versions, until the node stops.
func (s *Set) run(ctx context.Context) {
	var last time.Time // time of the last successful update
	listens, pause := false, time.Duration(0)
	for {
		// An expired timer can crash -race in virtual time: go.dev/issue/78156.
		timer := time.NewTimer(max(pause, time.Nanosecond))
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-s.poke:
			timer.Stop()
			last = time.Time{}
		case <-timer.C:
		}
		if !listens {
			self := troupe.Ref{Kind: kindHerald, Node: s.node.Name()}
			// Before Start the program may still register kinds, which a call would read.
			if pause = startEvery; s.node.Health().State == "new" || troupe.CallFrom(ctx, s.node, self, "Listen", nil) != nil {
				continue
			}
			listens = true
		}
		s.checkFaults(ctx)
		s.haltDelegated(ctx)
		pause = againAfter
		if time.Since(last) >= pollEvery-againAfter/2 {
			if s.update(ctx) == nil {
				last = time.Now()
			}
		} else if s.hooks.blame == nil || s.Active() == nil && s.plan.Load().next == nil {
			pause = pollEvery - time.Since(last)
		}
	}
}

func (s *Set) coordinator() troupe.Ref { return troupe.Name(kindCoordinator, s.name) }

// ask calls the coordinator.
func (s *Set) ask(ctx context.Context, method string, result any, args ...any) error {
	return troupe.CallFrom(ctx, s.node.WhileDraining(), s.coordinator(), method, result, args...)
}

func (s *Set) lock(ctx context.Context) error {
	select {
	case s.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *Set) unlock() { <-s.busy }

// update sends the node's report to the coordinator and applies the returned order, until the node is up
// to date.
func (s *Set) update(ctx context.Context) error {
	if err := s.lock(ctx); err != nil {
		return err
	}
	defer s.unlock()
	for {
		for len(s.pendingHalts) > 0 {
			if err := s.ask(ctx, "Halt", nil, s.pendingHalts[0]); err != nil && !errors.Is(err, troupe.ErrAccess) {
				return err
			}
			s.pendingHalts = s.pendingHalts[1:]
		}
		var a answer
		err := s.ask(ctx, "Look", &a, s.reportLocked())
		switch {
		case err != nil || a.Same:
			return err
		case a.Forgotten:
			if err = s.remind(ctx); errors.Is(err, troupe.ErrAccess) {
				return nil // a gateway-only node may not restore the record; another node will
			}
		default:
			err = s.adopt(ctx, a.Order)
		}
		if err != nil {
			return err
		}
	}
}

func (s *Set) report() report {
	s.busy <- struct{}{}
	defer s.unlock()
	return s.reportLocked()
}

func (s *Set) reportLocked() report {
	p := s.plan.Load()
	r := report{Set: s.name, Node: s.node.Name(), Group: s.hooks.group, Seq: p.order.Seq, Missing: s.missing, Failed: s.failed}
	if v, as := p.own(); v != nil {
		r.Active = v.ID
		if s.hooks.change != nil {
			r.As, r.Young = as, time.Since(s.switched) < probation
		}
	}
	r.Born = s.startID
	return r
}

// adopt switches the node to the versions of o. If Switch fails, it tries the next older version.
// It returns an error only if files could not be obtained, and the caller should then retry.
func (s *Set) adopt(ctx context.Context, o order) error {
	canary := s.plan.Load().order.Next.ID
	s.failed = false
	for _, v := range o.Killed {
		s.refused[v] = "this node crashed within 1 minute of switching to the version"
	}
	for {
		p, err := s.planFor(ctx, o)
		if err != nil {
			return err
		}
		was, _ := s.plan.Load().own()
		v, as := p.own()
		sameVersion := v == was || (v != nil && was != nil && v.ID == was.ID)
		if sameVersion || s.hooks.change == nil {
			s.plan.Store(p)
			break
		}
		if v != nil {
			s.tookVersion.Store(true)
			r := s.reportLocked()
			r.As = as
			_ = s.ask(ctx, "Take", nil, r) // best effort: fails before Start, for example
		}
		err = s.guard("Switch", func() error { return s.hooks.change(ctx, v) })
		if err == nil {
			s.switched = time.Now()
			s.plan.Store(p)
			break
		}
		s.node.Logger().Error("rollout: failed to switch version", "set", s.name, "version", as.ID, "err", err)
		s.failed = true
		if v == nil {
			s.missing = err.Error()
			s.plan.Store(p)
			break
		}
		s.refused[as] = err.Error()
	}
	isWithdrawn := canary != "" && canary != o.Next.ID && canary != o.Base.ID
	if isWithdrawn && s.hooks.withdrawn != nil {
		s.reportWithdrawn(ctx, canary)
	}
	s.dropUnused()
	return nil
}

// reportWithdrawn calls the hook of Withdrawn. The caller holds busy.
func (s *Set) reportWithdrawn(ctx context.Context, id string) {
	v, err := s.obtainLocked(ctx, id)
	if err != nil {
		s.node.Logger().Warn("rollout: failed to load a withdrawn canary", "set", s.name, "version", id, "err", err)
		return
	}
	_ = s.guard("Withdrawn", func() error { // guard logs a panic
		s.hooks.withdrawn(v)
		return nil
	})
}

// planFor resolves an order. If this node refuses the active version, the plan uses the newest
// earlier one that the node accepts.
func (s *Set) planFor(ctx context.Context, o order) (*plan, error) {
	p := &plan{order: o}
	s.missing = ""
	get := func(v deployment) (*Version, error) {
		why, bad := s.refused[v]
		if !bad {
			found, err := s.obtainLocked(ctx, v.ID)
			var refusal *refusal
			if !errors.As(err, &refusal) {
				return found, err
			}
			why = refusal.Error()
		}
		if s.missing == "" {
			s.missing = v.ID + ": " + why
		}
		return nil, nil
	}
	var err error
	p.here = slices.Contains(o.Reach.Nodes, s.node.Name())
	if o.Next.ID != "" && (p.here || o.Reach.Share > 0 || len(o.Reach.Only) > 0) {
		if p.next, err = get(o.Next); err != nil {
			return nil, err
		}
		p.asOf, p.here = o.Next, p.here && p.next != nil
		p.salt = saltOf(o.Next.ID)
		p.only = make(map[troupe.Ref]struct{}, len(o.Reach.Only))
		for _, ref := range o.Reach.Only {
			p.only[ref] = struct{}{}
		}
	}
	for _, v := range append([]deployment{o.Base}, backwards(o.Before)...) {
		if v.ID == "" {
			break
		}
		if p.base, err = get(v); err != nil {
			return nil, err
		}
		if p.base != nil {
			p.baseAs = v
			break
		}
	}
	return p, nil
}

func backwards(list []deployment) []deployment {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

// dropUnused drops the prepared versions that are no longer needed. It keeps the previous one, for
// remind.
func (s *Set) dropUnused() {
	o := &s.plan.Load().order
	needed := []deployment{o.Base, o.Next}
	if last := len(o.Before) - 1; last >= 0 {
		needed = append(needed, o.Before[last])
	}
	for id := range s.versions {
		if !slices.ContainsFunc(needed, func(v deployment) bool { return v.ID == id }) {
			delete(s.versions, id)
		}
	}
	for v := range s.refused {
		if v != o.Base && v != o.Next && !slices.Contains(o.Before, v) {
			delete(s.refused, v)
		}
	}
}

// refusal wraps an error of the Prepare or Check hook.
type refusal struct{ error }

func (r *refusal) Unwrap() error { return r.error }

func (s *Set) obtain(ctx context.Context, id string) (*Version, error) {
	if err := s.lock(ctx); err != nil {
		return nil, err
	}
	defer s.unlock()
	return s.obtainLocked(ctx, id)
}

// obtainLocked returns a prepared version. It returns a *refusal if Prepare refuses the version.
func (s *Set) obtainLocked(ctx context.Context, id string) (*Version, error) {
	if v := s.versions[id]; v != nil {
		return v, nil
	}
	packed, err := s.fetch(ctx, id)
	if err != nil {
		return nil, err
	}
	files, err := unpack(id, packed)
	if err != nil {
		return nil, err
	}
	v := &Version{ID: id, Files: files}
	if err := s.prepare(ctx, v); err != nil {
		return nil, err
	}
	s.versions[id] = v
	return v, nil
}

func (s *Set) prepare(ctx context.Context, v *Version) error {
	if s.hooks.prepare == nil {
		return nil
	}
	err := s.guard("Prepare", func() (err error) {
		v.Value, err = s.hooks.prepare(ctx, v.Files)
		return err
	})
	if err != nil && ctx.Err() == nil {
		return &refusal{err}
	}
	return err
}

// fetch gets the files of a version, from the coordinator or the database.
func (s *Set) fetch(ctx context.Context, id string) ([]byte, error) {
	var packed []byte
	for n, of := 0, 1; n < of; n++ {
		var p piece
		err := s.ask(ctx, "Part", &p, piece{ID: id, N: n})
		if err != nil && s.db != nil {
			return readParts(ctx, s.db, s.name, id) // the node has not started, or the coordinator is unreachable
		}
		if err != nil {
			return nil, fmt.Errorf("fetch the files of version %s: %w", id, err)
		}
		if n == 0 {
			packed = make([]byte, 0, min(max(p.Of, 0)*len(p.Data), MaxBytes))
		}
		packed, of = append(packed, p.Data...), p.Of
	}
	return packed, nil
}

// remind restores the record and the files of a coordinator that has no database.
func (s *Set) remind(ctx context.Context) error {
	o := s.plan.Load().order
	for _, v := range append([]deployment{o.Base, o.Next}, o.Before...) {
		if known := s.versions[v.ID]; known != nil {
			if err := s.put(ctx, v.ID, pack(known.Files)); err != nil {
				return err
			}
		}
	}
	return s.ask(ctx, "Remind", nil, o)
}

// put uploads the files of a version to the coordinator, unless the coordinator has them.
func (s *Set) put(ctx context.Context, id string, packed []byte) error {
	var known bool
	if err := s.ask(ctx, "Knows", &known, id); err != nil || known {
		return err
	}
	parts := slices.Collect(slices.Chunk(packed, partBytes))
	for n, data := range parts {
		if err := s.ask(ctx, "Put", nil, upload{id, n, len(parts), data}); err != nil {
			return err
		}
	}
	return nil
}

// guard calls a hook, and converts a panic to an error.
func (s *Set) guard(hook string, fn func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			s.node.Logger().Error("rollout: hook panicked", "set", s.name, "in", hook, "panic", fmt.Sprint(v), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic in %s: %v", hook, v)
		}
	}()
	return fn()
}

const (
	haltAfter  = 3
	haltWithin = time.Minute
)

// watch is what run remembers of faults.
type watch struct {
	last   time.Time // of the newest fault that was judged
	same   int       // how many had that time
	blamed map[deployment][]time.Time
	stuck  deployment // the last version whose automatic rollback Check has refused
	tried  time.Time  // when that was
}

// checkFaults passes new faults to the Blame hook, and rolls back a version that has caused too many.
func (s *Set) checkFaults(ctx context.Context) {
	if s.hooks.blame == nil {
		return
	}
	p := s.plan.Load()
	suspects := []struct {
		v  *Version
		as deployment
	}{{p.next, p.asOf}, {p.base, p.baseAs}}
	for _, f := range s.watch.fresh(s.node.Inspect().Faults()) {
		for _, suspect := range suspects {
			guilty := false
			if suspect.v != nil {
				_ = s.guard("Blame", func() error { guilty = s.hooks.blame(f, suspect.v); return nil })
			}
			if !guilty {
				continue
			}
			if s.watch.count(suspect.as, f.At) {
				s.halt(ctx, suspect.as, fmt.Sprintf("%d errors within a minute, the last one: %s", haltAfter, describe(f)))
				return
			}
			break
		}
	}
}

// describe formats a fault for the history, in at most 4 KiB.
func describe(f troupe.Fault) string {
	const most = 4 << 10
	var b strings.Builder
	b.WriteString(f.Text)
	for _, key := range []string{"actor", "box", "cause", "panic", "err", "stack"} {
		if text := f.About[key]; text != "" {
			b.WriteString(", " + key + ": " + text)
		}
	}
	return strings.ToValidUTF8(b.String()[:min(b.Len(), most)], "")
}

// fresh returns the faults that are new, the oldest first.
func (w *watch) fresh(faults []troupe.Fault) (fresh []troupe.Fault) {
	same := w.same
	slices.Reverse(faults)
	for _, f := range faults {
		switch {
		case f.At.Before(w.last):
			continue
		case f.At.Equal(w.last):
			if same--; same >= 0 {
				continue
			}
			w.same++
		default:
			w.last, w.same, same = f.At, 1, 0
		}
		fresh = append(fresh, f)
	}
	return fresh
}

// count records a fault of v, and reports whether v has had haltAfter faults within haltWithin.
func (w *watch) count(v deployment, at time.Time) bool {
	if w.blamed == nil {
		w.blamed = make(map[deployment][]time.Time)
	}
	times := slices.DeleteFunc(append(w.blamed[v], at), func(t time.Time) bool { return at.Sub(t) > haltWithin })
	w.blamed[v] = times
	if len(times) < haltAfter {
		return false
	}
	delete(w.blamed, v)
	return true
}

// halt rolls a version back on this node immediately, and asks the coordinator to do so on all nodes.
func (s *Set) halt(ctx context.Context, v deployment, why string) {
	if !s.mayHalt(ctx, v, why) || s.lock(ctx) != nil {
		return
	}
	s.node.Logger().Error("rollout: version rolled back automatically", "set", s.name, "version", v.ID, "why", why)
	s.refused[v] = why
	s.pendingHalts = append(s.pendingHalts, haltRequest{v, s.node.Name(), why})
	if err := s.adopt(ctx, s.plan.Load().order); err != nil {
		s.node.Logger().Error("rollout: failed to load the previous version", "set", s.name, "err", err)
	}
	s.unlock()
	_ = s.update(ctx) // on failure, run retries
	s.wake()
}

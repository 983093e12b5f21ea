// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
)

// resolve finds or makes the cell for ref.
func (k *kind) resolve(ref Ref) (*cell, error) {
	if ref.Node != "" && ref.Node != k.node.name {
		return k.resolveForeign(ref)
	}
	switch k.class {
	case classVirtual:
		if len(ref.Name) > maxKeyBytes && k.clustered {
			return nil, fmt.Errorf("%w: the key has %d bytes, the limit in a cluster is %d", ErrBadArguments, len(ref.Name), maxKeyBytes)
		}
	case classLocal:
		if c := k.registry.get(ref.ID, ref.Name); c != nil {
			return c, nil
		}
		if k.node.stopping.Load() {
			return nil, ErrStopped
		}
		return nil, errNotSpawned
	case classPool:
		return k.pick(ref)
	case classStub:
		if !k.isShard(ref) {
			return nil, fmt.Errorf("%w: %v: shards are numbered from 0 to %d; use StubFor to find the shard of a key", ErrNoActor, ref, k.shards-1)
		}
	}
	if k.node.stopping.Load() {
		return nil, ErrStopped
	}
	c := k.registry.getOrAdd(ref.ID, ref.Name, func() *cell { return k.newCell(ref.ID, ref.Name) })
	return c, nil
}

// find returns the cell of ref if it is here already.
func (k *kind) find(ref Ref) *cell {
	if ref.Node != "" && ref.Node != k.node.name {
		return nil
	}
	if k.class == classPool {
		c, _ := k.pick(ref)
		return c
	}
	return k.registry.get(ref.ID, ref.Name)
}

// hashKey spreads refs over the members of a pool.
func hashKey(ref Ref) uint64 {
	if ref.Name != "" {
		return hashName(ref.Name)
	}
	return mix64(uint64(ref.ID))
}

// registry holds the cells of a kind by key. It is sharded by a hash of the key, to reduce lock
// contention.
type registry struct {
	shards [registryShards]registryShard
	count  atomic.Int64
}

const registryShards = 32

type registryShard struct {
	mu    sync.RWMutex
	ids   map[int64]*cell
	names map[string]*cell
	// hot is a frequently used cell of ids, or nil. get finds it without the lock. It is stored
	// under at least a read lock of mu, and cleared under mu before the cell is removed.
	hot atomic.Pointer[cell]
	_   [16]byte
}

// hotOdds: one in this many locked lookups makes its cell the hot one. Storing it on every lookup
// would cost other CPUs more than it saves.
const hotOdds = 16

func (r *registry) init() {
	for i := range r.shards {
		r.shards[i].ids = make(map[int64]*cell)
	}
}

func (r *registry) shard(id int64, name string) *registryShard {
	if name != "" {
		return &r.shards[hashName(name)%registryShards]
	}
	return &r.shards[mix64(uint64(id))%registryShards]
}

func (s *registryShard) getLocked(id int64, name string) *cell {
	if name != "" {
		return s.names[name]
	}
	return s.ids[id]
}

func (s *registryShard) putLocked(c *cell) {
	name := c.name()
	if name == "" {
		s.ids[c.id] = c
		return
	}
	if s.names == nil {
		s.names = make(map[string]*cell)
	}
	s.names[name] = c
}

// get returns the cell of a key, or nil.
func (r *registry) get(id int64, name string) *cell {
	s := r.shard(id, name)
	if name == "" {
		if c := s.hot.Load(); c != nil && c.id == id {
			return c
		}
	}
	s.mu.RLock()
	c := s.getLocked(id, name) // the unlock is not deferred, because this is a hot path
	if c != nil && name == "" && rand.Uint32()%hotOdds == 0 {
		s.hot.Store(c)
	}
	s.mu.RUnlock()
	return c
}

// getOrAdd returns the cell of a key, making it if there is none.
func (r *registry) getOrAdd(id int64, name string, create func() *cell) *cell {
	if c := r.get(id, name); c != nil {
		return c
	}
	s := r.shard(id, name)
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.getLocked(id, name); c != nil {
		return c
	}
	c := create()
	s.putLocked(c)
	r.count.Add(1)
	return c
}

// add inserts c, whose key must be unused.
func (r *registry) add(c *cell) {
	name := c.name()
	s := r.shard(c.id, name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.putLocked(c)
	r.count.Add(1)
}

// removeIf removes c if it is still the cell of its key and cond is nil or returns true. cond runs
// under the shard's lock.
func (r *registry) removeIf(c *cell, cond func() bool) bool {
	name := c.name()
	s := r.shard(c.id, name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hot.CompareAndSwap(c, nil) // before cond, which may close c
	if s.getLocked(c.id, name) != c {
		return false
	}
	if cond != nil && !cond() {
		return false
	}
	if name != "" {
		delete(s.names, name)
	} else {
		delete(s.ids, c.id)
	}
	r.count.Add(-1)
	return true
}

// each calls f for a snapshot of the cells, shard by shard, without locks held.
func (r *registry) each(f func(*cell)) {
	var cells []*cell
	for i := range r.shards {
		s := &r.shards[i]
		cells = cells[:0]
		s.mu.RLock()
		for _, c := range s.ids {
			cells = append(cells, c)
		}
		for _, c := range s.names {
			cells = append(cells, c)
		}
		s.mu.RUnlock()
		for _, c := range cells {
			f(c)
		}
	}
}

// mix64 is the finalizer of splitmix64 (Steele, Lea, Flood 2014).
func mix64(x uint64) uint64 {
	x ^= x >> 30
	x *= 0xbf58476d1ce4e5b9
	x ^= x >> 27
	x *= 0x94d049bb133111eb
	return x ^ x>>31
}

// hashName is FNV-1a followed by mix64. It must be the same on every node and in every version,
// because it maps keys to stub shards.
func hashName(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return mix64(h)
}

// Local actors and pool members are bound to one node, whose name is in their Ref. Messages from
// other nodes go straight to that node, without the directory.

// resolveForeign returns the address cell of such an actor.
func (k *kind) resolveForeign(ref Ref) (*cell, error) {
	if k.node.cluster == nil {
		return nil, fmt.Errorf("%w: %q is not this node", ErrUnreachable, ref.Node)
	}
	if k.class != classLocal && k.class != classPool {
		return nil, fmt.Errorf("%w: %v: a Ref of this kind must not name a node", ErrBadArguments, ref)
	}
	if c, ok := k.foreign.Load(ref); ok {
		return c.(*cell), nil
	}
	c := k.newCell(ref.ID, ref.Name)
	c.extra().foreign = ref.Node
	if k.foreignCount.Add(1) > maxForeign {
		k.foreign.Clear() // the cells are only addresses, and are created again on demand
		k.foreignCount.Store(1)
	}
	stored, _ := k.foreign.LoadOrStore(ref, c)
	return stored.(*cell), nil
}

// maxForeign bounds the addresses that a kind remembers.
const maxForeign = 1 << 16

// pick returns the member that ref names.
func (k *kind) pick(ref Ref) (*cell, error) {
	if ref.Name != "" || ref.ID < 0 || ref.ID >= int64(k.size) {
		return nil, fmt.Errorf("%w: %v: members are numbered from 0 to %d", ErrNoActor, ref, k.size-1)
	}
	if c := k.registry.get(ref.ID, ""); c != nil {
		return c, nil
	}
	if k.node.stopping.Load() {
		return nil, ErrStopped
	}
	// The member was stopped, so create a new cell.
	c := k.registry.getOrAdd(ref.ID, "", func() *cell { return k.newCell(ref.ID, "") })
	return c, nil
}

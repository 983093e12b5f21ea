// SPDX-License-Identifier: MIT

package troupe

import (
	"fmt"

	"github.com/troupe-go/troupe/internal/core/registry"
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
	return k.getOrAdd(ref.ID, ref.Name), nil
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

// peek is find for a cache, such as sending.to. It takes no lock, and may miss the cell.
func (k *kind) peek(ref *Ref) *cell {
	if ref.Node != "" && ref.Node != k.node.name {
		return nil
	}
	return cellOf(k.registry.Peek(ref.ID, ref.Name))
}

// hashKey returns a hash of ref's key that is the same on every node.
func hashKey(ref Ref) uint64 {
	if ref.Name != "" {
		return hashName(ref.Name)
	}
	return mix64(uint64(ref.ID))
}

// cellSet holds the cells of a kind by key. Its methods convert those of registry.Set.
type cellSet struct{ registry.Set }

// cellOf returns the cell that begins with e, or nil.
func cellOf(e *registry.Entry) *cell { return (*cell)(pointer(e)) }

func (s *cellSet) get(id int64, name string) *cell { return cellOf(s.Get(id, name)) }

func (s *cellSet) each(f func(*cell)) { s.Each(func(e *registry.Entry) { f(cellOf(e)) }) }

// getOrAdd returns the cell of a key, making it if there is none.
func (k *kind) getOrAdd(id int64, name string) *cell {
	return cellOf(k.registry.GetOrAdd(id, name, func() *registry.Entry { return &k.newCell(id, name).key }))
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
	return k.getOrAdd(ref.ID, ""), nil // the member was stopped
}

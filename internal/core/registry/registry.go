// SPDX-License-Identifier: MIT

// Package registry is a concurrent set of entries, each with an integer or string key. A lookup that finds its
// entry takes no lock and writes no memory.
//
// The set is a hash table with linear probing, in shards. A change locks one shard.
//
// # Invariants
//
//	RG1  A key has at most one entry.
//	RG2  An entry never moves within a table, and a table that was replaced never changes. So Each sees every
//	     entry that is in the set for the whole call, exactly once.
//	RG3  No slot between an entry's first choice and its slot has the hash 0, and each table has a slot with that
//	     hash. So a search passes removed entries, and ends.
//	RG4  A lookup that begins after the condition of RemoveIf has begun finds the entry only if it has stayed.
package registry

import (
	"hash/maphash"
	"math/bits"
	"sync"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/core/stripe"
)

// Entry is the key of an object, which embeds it. It must not change after Add.
type Entry struct {
	ID   int64   // is the key if name is nil
	name *string // a pointer is 8 bytes smaller, and most keys are integers
}

// Name returns the string key, or "".
func (e *Entry) Name() string {
	if e.name == nil {
		return ""
	}
	return *e.name
}

// SetName makes name the key, unless it is empty.
func (e *Entry) SetName(name string) {
	if name != "" {
		e.name = new(string)
		*e.name = name
	}
}

func (e *Entry) has(id int64, name string) bool {
	if name == "" {
		return e.ID == id && e.name == nil
	}
	return e.name != nil && *e.name == name
}

// Set holds entries. Any goroutine may call its methods after Init. It must not be copied.
type Set struct {
	// The seeds are random, so that clients cannot choose keys that collide.
	nameSeed maphash.Seed
	idSeed   uint64
	tables   []tablePointer // a power of two; apart from the locks, whose cache lines change
	shards   []shard
}

type shard struct {
	mu      sync.Mutex
	entries atomic.Int64 // written under mu
	used    int          // slots with a hash
	_       [40]byte
}

// A table has a power of two of slots.
type table struct{ slots []slot }

type slot struct {
	hash  atomic.Uint64
	entry entryPointer
}

// The lowest bits of slot.hash.
const (
	hashUsed    = 1
	hashLeaving = 2 // the condition of RemoveIf runs
	hashFlags   = 2 // the number of these bits
)

const minSlots = 8

// Init prepares an empty set.
func (s *Set) Init() {
	s.nameSeed = maphash.MakeSeed()
	s.idSeed = maphash.String(s.nameSeed, "ID")
	s.shards = make([]shard, stripe.Count())
	s.tables = make([]tablePointer, len(s.shards))
	empty := &table{slots: make([]slot, 1)} // the first insertion replaces it
	for i := range s.tables {
		s.tables[i].store(empty)
	}
}

func (s *Set) hash(id int64, name string) uint64 {
	if name == "" {
		return s.hashID(id)
	}
	return maphash.String(s.nameSeed, name)&^hashLeaving | hashUsed
}

func (s *Set) hashID(id int64) uint64 {
	high, low := bits.Mul64(uint64(id)^s.idSeed, 0x9e3779b97f4a7c15)
	return bits.RotateLeft64(high^low, 32)&^hashLeaving | hashUsed
}

func (s *Set) shardOf(hash uint64) int { return int(hash>>56) & (len(s.tables) - 1) }

// find returns the slot and the entry of a key, or nil.
func (t *table) find(hash uint64, id int64, name string) (*slot, *Entry) {
	for i, mask := hash>>hashFlags, uint64(len(t.slots)-1); ; i++ {
		s := &t.slots[i&mask]
		switch s.hash.Load() {
		case 0:
			return nil, nil
		case hash:
			if e := s.entry.load(); e != nil && e.has(id, name) {
				return s, e
			}
		}
	}
}

// vacancy returns the first slot for hash that has no entry.
func (t *table) vacancy(hash uint64) *slot {
	for i, mask := hash>>hashFlags, uint64(len(t.slots)-1); ; i++ {
		if s := &t.slots[i&mask]; s.entry.load() == nil {
			return s
		}
	}
}

// trimRun frees the slots without an entry at the end of the run of used slots that contains the first choice of
// hash. It returns their number. Short-lived entries then cause no rebuild.
func (t *table) trimRun(hash uint64) (freed int) {
	i, mask := hash>>hashFlags, uint64(len(t.slots)-1)
	for t.slots[(i+1)&mask].hash.Load() != 0 {
		i++
	}
	for s := &t.slots[i&mask]; s.hash.Load() != 0 && s.entry.load() == nil; s = &t.slots[i&mask] {
		s.hash.Store(0)
		freed++
		i--
	}
	return freed
}

// Peek is Get without any lock. It can miss an entry that RemoveIf is about to keep.
func (s *Set) Peek(id int64, name string) *Entry {
	if name == "" { // most entries are in their first slot, which this finds without a call
		hash := s.hashID(id)
		slots := s.tables[s.shardOf(hash)].load().slots
		first := &slots[hash>>hashFlags&uint64(len(slots)-1)]
		if e := first.entry.load(); first.hash.Load() == hash && e != nil && e.has(id, "") {
			return e
		}
	}
	hash := s.hash(id, name)
	_, e := s.tables[s.shardOf(hash)].load().find(hash, id, name)
	return e
}

// Get returns the entry of a key, or nil. The key is name, unless that is empty.
func (s *Set) Get(id int64, name string) *Entry { return s.GetOrAdd(id, name, nil) }

// GetOrAdd is Get, but adds the result of create if the key has no entry. That result is dropped if another
// goroutine adds the key first.
func (s *Set) GetOrAdd(id int64, name string, create func() *Entry) *Entry {
	hash := s.hash(id, name)
	i := s.shardOf(hash)
	if _, e := s.tables[i].load().find(hash, id, name); e != nil {
		return e
	}
	var created *Entry
	if create != nil {
		created = create() // before the lock, because an allocation can wait for the garbage collector
	}
	s.shards[i].mu.Lock()
	defer s.shards[i].mu.Unlock()
	if _, e := s.tables[i].load().find(hash, id, name); e != nil {
		return e
	}
	if created != nil {
		s.addLocked(i, hash, created)
	}
	return created
}

// Add inserts an entry whose key has none.
func (s *Set) Add(e *Entry) {
	hash := s.hash(e.ID, e.Name())
	i := s.shardOf(hash)
	s.shards[i].mu.Lock()
	defer s.shards[i].mu.Unlock()
	s.addLocked(i, hash, e)
}

func (s *Set) addLocked(i int, hash uint64, e *Entry) {
	shard := &s.shards[i]
	if isCrowded := 4*(shard.used+1) > 3*len(s.tables[i].load().slots); isCrowded {
		s.rebuildLocked(i)
	}
	slot := s.tables[i].load().vacancy(hash)
	if slot.hash.Swap(hash) == 0 {
		shard.used++
	}
	slot.entry.store(e)
	shard.entries.Add(1)
}

// rebuildLocked replaces a shard's table by one that is less than half full.
func (s *Set) rebuildLocked(i int) {
	entries := int(s.shards[i].entries.Load())
	old, rebuilt := s.tables[i].load().slots, &table{slots: make([]slot, max(minSlots, 2<<bits.Len(uint(entries))))}
	for j := range old {
		if old[j].entry.load() != nil {
			copySlot(rebuilt.vacancy(old[j].hash.Load()), &old[j])
		}
	}
	s.shards[i].used = entries
	s.tables[i].store(rebuilt)
}

// RemoveIf removes e if it is in the set, and cond is nil or returns true. cond runs under a lock.
func (s *Set) RemoveIf(e *Entry, cond func() bool) (removed bool) {
	name := e.Name()
	hash := s.hash(e.ID, name)
	i := s.shardOf(hash)
	shard := &s.shards[i]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	t := s.tables[i].load()
	slot, found := t.find(hash, e.ID, name)
	if found != e {
		return false
	}
	if cond != nil {
		slot.hash.Store(hash | hashLeaving) // RG4
		if !cond() {
			slot.hash.Store(hash)
			return false
		}
	}
	slot.entry.store(nil)
	shard.used -= t.trimRun(hash)
	entries := int(shard.entries.Add(-1))
	if isSparse := len(t.slots) > 16*max(entries, minSlots); isSparse {
		s.rebuildLocked(i)
	}
	return true
}

// Len returns the number of entries. It is an estimate while the set changes.
func (s *Set) Len() (entries int) {
	for i := range s.shards {
		entries += int(s.shards[i].entries.Load())
	}
	return entries
}

// Each calls f for the entries, without a lock (RG2). It may also pass entries that are added or removed meanwhile.
func (s *Set) Each(f func(*Entry)) {
	for i := range s.tables {
		slots := s.tables[i].load().slots
		for j := range slots {
			if e := slots[j].entry.load(); e != nil {
				f(e)
			}
		}
	}
}

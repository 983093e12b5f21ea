// SPDX-License-Identifier: MIT

package troupe

// Pool declares a fixed number (see Size) of interchangeable actors on each node. Pick chooses
// a member round-robin. PickFor always chooses the same member for the same key.
func Pool[T any, P ActorPtr[T]](name string, options ...Option) Kind {
	return newKind[T, P](name, classPool, options)
}

// startPool creates the cells of a pool's members. The first message activates a member.
func (k *kind) startPool() {
	for i := range k.size {
		id := int64(i) // the cell may exist: a kind that started earlier can call the pool
		k.getOrAdd(id, "")
	}
}

// Pick returns a handle to a member of a pool, chosen round-robin.
func Pick(from Caller, kindName string) Handle {
	n, _ := callerNode(from)
	var member uint64
	if n != nil {
		if k := n.kindOf(kindName); k != nil {
			member = k.nextPick.Add(1) % uint64(k.members())
		}
	}
	return HandleOf(from, ID(kindName, int64(member)))
}

// PickFor returns a handle to the member of a pool that all messages with this
// key go to.
func PickFor(from Caller, kindName string, key int64) Handle { return StubFor(from, kindName, key) }

// PickForName is PickFor for a string key.
func PickForName(from Caller, kindName, key string) Handle { return StubForName(from, kindName, key) }

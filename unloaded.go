// SPDX-License-Identifier: MIT

// The report of changes to an orm.Doc that is not loaded. Package orm knows only loaded documents.

package troupe

import (
	"fmt"
	"unsafe"
)

// actorStruct returns the address of the actor's struct.
func actorStruct(actor ActorHolder) unsafe.Pointer {
	return (*[2]unsafe.Pointer)(unsafe.Pointer(&actor))[1]
}

// watchUnloaded is called when an instance starts. The fast path for a cell without a cellExt does
// not call turnEnd, so an actor with documents gets a cellExt, as a load would give it.
func watchUnloaded(c *cell) {
	if c.kind.checksUnloaded() {
		c.extra()
	}
}

// checksUnloaded reports whether the kind has documents, and nothing was reported yet.
func (k *kind) checksUnloaded() bool { return len(k.documentProbes) > 0 && !k.unloadedLogged.Load() }

// checkUnloaded logs an error, once per kind, if the actor has changed a document that is not loaded.
func checkUnloaded(c *cell) {
	k, actor := c.kind, actorStruct(c.actor)
	for i := range k.documentProbes {
		probe := &k.documentProbes[i]
		if !probe.ChangedWithoutLoad(actor) || k.unloadedLogged.Swap(true) {
			continue
		}
		k.node.log.Error("troupe: an actor changed a document that is not loaded, the changes are not saved",
			"actor", c.ref(), "field", probe.Name, "remedy", fmt.Sprintf(
				"in func (a *%s) OnActivate(ctx context.Context) error, add: if err := a.%s.Load(ctx, a); err != nil { return err }",
				k.typ.Elem().Name(), probe.Name))
	}
}

// SPDX-License-Identifier: MIT

// Reports about the protections that a store lacks. See "Optional interfaces" in docs/documents.md.

package orm

import "fmt"

const separateSavesRemedy = "run MongoDB as a replica set, which may have one member, and restart the nodes; " +
	"give a custom store Capabilities.AtomicGroups; or keep each actor's state in one document"

// checkProtections warns at the start. The store must have been migrated.
func (db *DB) checkProtections() {
	can, name := db.store.Capabilities(), fmt.Sprintf("%T", db.store)
	if _, ok := db.store.(TokenStore); !ok && !can.Exclusive {
		db.log.Warn("orm: store is not a TokenStore, so nodes do not notice a second server or a copy of their cluster on the database", "store", name,
			"remedy", "implement orm.TokenStore, embed the concrete store in a wrapper, or set Capabilities.Exclusive if only one process can open the database")
	}
	if !can.AtomicGroups {
		db.separateSaves.Store(true)
		db.log.Warn("orm: store saves each document separately, which is safe only for actors with one document", "store", name, "remedy", separateSavesRemedy)
	}
}

// checkSavedTogether logs an error for the first owner whose documents the store can save in part.
func (db *DB) checkSavedTogether(u *unit) {
	if len(u.docs) > 1 && db.separateSaves.CompareAndSwap(true, false) {
		db.log.Error("orm: an actor has several documents, but the store cannot save them atomically", "owner", u.key,
			"why", "a crash can save a part of a turn, so durable messages and reminders can be lost or take effect twice", "remedy", separateSavesRemedy)
	}
}

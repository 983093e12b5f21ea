// SPDX-License-Identifier: MIT

// Reports about the protections that a store lacks. See "Optional interfaces" in docs/reference/custom-stores.md.

package orm

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe/internal/private"
)

const separateSavesRemedy = "run MongoDB as a replica set, which may have one member, and restart the nodes; " +
	"give a custom store Capabilities.AtomicGroups; or keep each actor's state in one document"

// checkProtections warns at the start. The store must have been migrated.
func (db *DB) checkProtections() {
	can, name := db.store.Capabilities(), fmt.Sprintf("%T", db.store)
	if _, ok := db.store.(TokenStore); !ok && !can.Exclusive {
		db.log.Warn("orm: store is not a TokenStore, so nodes do not notice a second server or a copy of their cluster on the database", "store", name,
			"remedy", "implement orm.TokenStore, embed the concrete store in a wrapper, or set Capabilities.Exclusive if only one process can open the database")
	}
	if features := db.overrides.turnedOff(); len(features) > 0 {
		db.log.Info("orm: the store's wrapper turns features off", "store", name, "features", strings.Join(features, "; "), "remedy", passThroughRemedy)
	}
	if !can.AtomicGroups {
		db.separateSaves = new(separateSaves)
		db.log.Warn("orm: store saves each document separately, which is safe only for actors with one document", "store", name, "remedy", separateSavesRemedy)
	}
}

// separateSaves has the actors that were reported for a store without AtomicGroups.
type separateSaves struct {
	mu     sync.Mutex
	kinds  []string
	owners []string // the first of each kind
}

// checkSavedTogether logs an error for the first owner of each kind whose documents the store can save in part.
func (db *DB) checkSavedTogether(u *unit) {
	reported := db.separateSaves
	if reported == nil || len(u.docs) < 2 || private.AllowsPartialSaves(u.owner) {
		return
	}
	reported.mu.Lock()
	defer reported.mu.Unlock()
	kind := u.owner.Ref().Kind
	if slices.Contains(reported.kinds, kind) {
		return
	}
	reported.kinds, reported.owners = append(reported.kinds, kind), append(reported.owners, u.key)
	// The console's finding shows only the latest line, so each line repeats the earlier owners.
	db.log.Error("orm: an actor has several documents, but the store cannot save them atomically", "owner", strings.Join(reported.owners, ", "),
		"why", "a crash can save a part of a turn, so durable messages and reminders can be lost or take effect twice", "remedy", separateSavesRemedy)
}

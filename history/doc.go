// SPDX-License-Identifier: MIT

// Package history reads, expires and erases the recorded changes of documents.
//
// Package orm records every committed change of a field with the tag `orm:"history"`, in the same
// database transaction as the document:
//
//	type PlayerData struct {
//		Gold int64  `orm:"history"`
//		Bag  []Item `orm:"history"`
//	}
//
//	type Item struct {
//		UID  int64 `orm:"item"` // unique in the game; followed between owners
//		Kind int32
//	}
//
// [Part] adds expiry, the console's pages and the server side of "troupe history". [Read], [Trail],
// [At], [All] and [Erase] use only the database. Any goroutine may call them, and they block.
//
// docs/guides/data/history.md is the guide.
//
// # Design
//
// Entries are inserts in the group of their document, keyed by the token of the load and a counter.
// Each has checksums of all marked fields, so a reader detects a gap even in a field that no entry
// touches. Members announce support in their terms, because a new protocol version would rule out a
// rollback.
package history

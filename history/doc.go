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
// [Part] adds expiry, the console's pages and the server side of "troupe history". Prefer those for
// support work. In code, [Read] lists an actor's changes, [Trail] follows an item between owners, and [At]
// returns an earlier state. These functions, [All] and [Erase] use only the database. Any goroutine may
// call them, and they block.
//
// docs/guides/data/history.md is the guide.
package history

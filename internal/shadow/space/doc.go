// SPDX-License-Identifier: MIT

// Package space implements an area of interest: it decides which entities each watcher sees. The
// world is a grid, and a watcher sees its own cell and the cells around it.
//
//	+---+---+---+---+
//	|   | o | o | o |      W sees the cells marked o. All watchers of one cell and team
//	+---+---+---+---+      see the same, so a tick compares every entity once, writes each
//	|   | o | W | o |      change once, and joins one frame for each watched cell.
//	+---+---+---+---+
//	|   | o | o | o |
//	+---+---+---+---+
//
// An Area is the server's side. After each tick, a client that has applied all its frames holds
// exactly the entities in the cells around its center. A client that has lost a frame must be sent
// everything again.
//
// A watcher can instead see the entities in some circles (WatchCircles). It shares no frames.
//
// # Frames
//
// All numbers are uvarints. Fields are encoded by package shadow.
//
//	everything  cells in a row | cells seen to each side | handle of the own entity, or 0 | changes
//	changes     centre cell | sections
//	section     cell | length | records
//	record      (handle - that of the record before) << 2 | what, and then
//	  0 changed   fields that differ, zero byte
//	  1 changed   one field
//	  2 new here  fields that are not zero, zero byte
//	  3 left      nothing: it left this cell, and may be in another
//
// The first record of a section counts from 0. A zero byte in place of a record is an event
// of the entity of the record before:
//
//	event       0 | number | length | data
//
// A cell may have a second section, with the fields that only the watcher's team sees. A client
// applies "left" records only after it has read the whole frame.
//
// This package starts no goroutines, reads no clock, and does not depend on actors.
package space

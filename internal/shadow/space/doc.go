// SPDX-License-Identifier: MIT

// Package space decides what many watchers see of many entities: a grid of cells, of which
// a watcher sees the own and those around it.
//
//	+---+---+---+---+
//	|   | o | o | o |      W sees the cells marked o. All watchers of one cell and team
//	+---+---+---+---+      see the same, so a tick compares every entity once, writes each
//	|   | o | W | o |      change once, and joins one frame for each watched cell.
//	+---+---+---+---+
//	|   | o | o | o |
//	+---+---+---+---+
//
// An Area is the side of the server, a View that of a client. After each tick, a View that
// got all its frames holds exactly the entities in the cells around its centre. One that
// lost some has to be shown everything again.
//
// # Frames
//
// All numbers are uvarints, and fields those of package shadow:
//
//	everything  cells in a row | cells seen to each side | handle of the own entity | changes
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
// A cell may have two sections, the second one with what the watcher's team sees besides.
// What a frame says of entities that left counts when the whole frame was read.
//
// Nothing here starts a goroutine, reads a clock or knows actors.
package space

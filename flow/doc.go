// SPDX-License-Identifier: MIT

// Package flow runs charts: behaviour that designers draw as a tree of boxes, and
// that actors run on their turns. A chart says when, Go functions say how.
//
// A box runs, and ends as done or failed:
//
//	steps   one after another; next and else lead to a sister step or to "end"
//	first   the first child that does not fail; a more urgent one takes over (FC3)
//	all     all children at once, until all are done or one fails
//	race    all children at once, until one ends, with its result
//	pick    one child at random, by weight; one with the weight 0 never
//	repeat  its child again, times times or for ever
//	do      a function of the game, with its arguments by name (with)
//	wait    a time: "2s", "0s..4s" for a random one, "7d", "cron 0 20 * * 6"
//	until   questions say yes
//	on      an event, times times, where its fields fit (where)
//	set     a variable of the chart (vars), to a value, or add an amount
//	fail    fails
//	chart   another chart, put in here when it is loaded, with values for its vars
//
// Any box may have questions: if, asked when it begins, and while, asked at every
// step. within fails it when the time is up, note is a comment, and off leaves it out.
//
// Rules, which the tests are named after:
//
//	FC1  A step visits a box at most once: going back (repeat, a jump backwards)
//	     waits for the next step. So a step ends, whatever was drawn.
//	FC2  A while that says no stops its box, which has then failed. What runs in it
//	     is stopped first, the last child before the others.
//	FC3  In first, a child above the running one takes over when its questions say
//	     yes; one without questions never does. One that took over and failed may not
//	     try again before its questions have said no.
//	FC4  An event is heard by every on box whose turn came before it: the run
//	     catches up first. A box that the event itself leads to does not hear it.
//	FC5  State has all that a run needs to go on: saved together with what the run
//	     did, a reward is neither lost nor doubled.
//	FC6  A run with saved state never begins anew by itself: if a box that it was in is
//	     gone, it stands still until the chart's moved says where it goes on.
//	FC7  A run that is behind replays what was due, each step at its own time, and so
//	     ends where a run would that was stepped all along.
package flow

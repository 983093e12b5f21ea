// SPDX-License-Identifier: MIT

// Package flow runs behavior trees, called charts. Designers draw a chart as a tree of boxes (the
// nodes of the tree), and actors run it on their turns. A chart decides when something happens; Go
// functions implement its conditions and actions. The guide is docs/guides/content/behavior-trees.md.
//
//	run, err := flow.Begin[Wolf](charts, "wolf") // once for each monster
//	status := run.Step(wolf, time.Now())         // at each tick
//
// Mark the conditions and actions with //troupe:chart, and "troupe gen" writes their [Palette]. Pass it
// in a [Config] to [Part], which loads and checks the charts. Actors get the [Charts] with
// [troupe.Service]. [Open] is for tests, and for programs without package server.
//
// A run is one instance of a chart. A [Run] from [Begin] lives in memory, and its owner steps (ticks)
// it, as for a monster. [Runs] are saved in a document of their actor and step themselves, as for the
// quests of a player.
//
// # Node types
//
// A box runs until it is done or has failed. Its key in the chart file gives its type:
//
//	steps   sequence: runs its children in order; next and else jump to a sibling or to "end"
//	first   selector: runs the first child that does not fail; an earlier child can interrupt (FC3)
//	all     parallel: runs all children until all are done or one fails
//	race    runs all children until one ends, and has the result of that child
//	pick    random selector: runs one child, chosen by weight; never one with weight 0
//	repeat  repeats its child; times is the number of rounds, without a limit by default
//	do      action: calls a function of the game, with named arguments (with)
//	wait    waits: "2s", "0s..4s" for a random duration, "7d", "cron 0 20 * * 6"
//	until   waits until its conditions are true
//	on      waits for an event whose fields match (where); times is the number of events
//	set     assigns a value (to) or adds an amount (add) to a variable of the chart (vars)
//	fail    fails at once
//	chart   subchart: includes another chart at load time, with values for its variables
//
// Any box can have conditions: if is checked when the box starts, and while is also checked at
// every step. within is a timeout after which the box fails, note is a comment, and off disables
// the box.
//
// # Execution rules
//
// The tests and the other comments refer to these rules by number.
//
//	FC1  A step visits each box at most once. A repeat or a backward jump continues at
//	     the next step, so every step terminates.
//	FC2  A false while condition stops its box, which then has failed. The running boxes
//	     inside it are stopped first, from the last to the first.
//	FC3  In a selector, a child before the running child interrupts it when its conditions
//	     become true. A child without conditions never interrupts. A child that has
//	     interrupted and failed cannot interrupt again until its conditions have been false.
//	FC4  A run catches up before it receives an event. Every on box that is waiting by then
//	     receives the event. A box that starts as a result of the event does not.
//	FC5  State holds everything that a run needs to continue. If it is saved together with
//	     the effects of the run, a reward is neither lost nor doubled.
//	FC6  A saved run never restarts by itself. If a new version lacks a box that the run is
//	     in, the run stalls until the chart's moved names the box in which it continues.
//	FC7  A run that is behind replays the steps that were due, each at its own time. It
//	     reaches the same state as a run that was stepped all the time.
package flow

// SPDX-License-Identifier: MIT

package main

import (
	"math"
	"os/exec"
	"strings"
	"time"
)

// Summary is the one line of a run.
type Summary struct {
	Seed            uint64             `json:"seed"`
	Commit          string             `json:"commit"`
	DB              string             `json:"db"`
	Lease           string             `json:"lease"`
	Seconds         float64            `json:"seconds"`
	Namespaces      bool               `json:"namespaces"`
	Ops             int64              `json:"ops"`
	Unknown         int64              `json:"unknown"`
	FailedTries     int64              `json:"failed_tries"`
	Classes         map[string]Outcome `json:"ops_by_class"`
	Faults          map[string]int     `json:"faults"`
	FaultsTotal     int                `json:"faults_total"`
	FaultClasses    int                `json:"fault_classes"`
	Impossible      []string           `json:"not_possible_here"` // classes
	Pairs           int                `json:"fault_pairs"`
	Violations      []string           `json:"violations"`
	Violated        map[string]int     `json:"violations_by_invariant"`
	CheckerTimeouts int                `json:"checker_timeouts"`
	LostDurable     int                `json:"lost_durable"`
	Entities        int                `json:"entities"`
	Moves           int                `json:"ownership_moves"`
	Leaders         int                `json:"leader_changes"`
	Loads           int                `json:"db_loads"`
	Writes          int                `json:"db_writes"`
	ZombiesRefused  int                `json:"zombie_writes_refused"`
	Exits           int                `json:"exits_after_last_fault"`
	Transfers       int64              `json:"transfers"`
	BankRounds      int64              `json:"bank_rounds"`
	Bank            BankCounts         `json:"bank"`
	Letters         *LetterCounts      `json:"letters,omitempty"`
	IDs             int                `json:"ids"`
	Handlers        int                `json:"handlers"`
	Overlaps        int                `json:"handler_overlaps"`
	LateHandlers    int                `json:"handlers_late_after_pause"`
	// Transactions on shelves: those that were answered before they were durable
	// may be lost. OldestLost is how much longer their activations went on.
	Shelves    int     `json:"shelves"`
	Txns       int     `json:"transactions"`
	LostQuick  int     `json:"transactions_lost_undurable"`
	OldestLost float64 `json:"oldest_lost_undurable_s"`
	// DesksServed is the time from all nodes being ready until all desks were
	// served, DesksMoved how many moved each time a node went or came.
	DesksServed Gaps  `json:"desks_served_s"`
	DesksMoved  []int `json:"desks_moved"`
	Notes       int   `json:"notes_in_order"`
	// Asked is how many requests of guests were executed; their sessions went on
	// elsewhere, or were lost with their gate.
	Asked    int `json:"guest_requests"`
	Resumed  int `json:"sessions_resumed"`
	Reloaded int `json:"sessions_lost"`
	// Recoveries is how often a majority was lost, and Old what its members did
	// when they came back.
	Recoveries int    `json:"recoveries"`
	Generation uint64 `json:"generation"`
	Old        Old    `json:"old_majority"`
	// Fences is how many loads installed their fence later (PostgreSQL).
	Fences        int     `json:"fences_later"`
	FencesRefused int     `json:"fences_refused"`
	Held          []Held  `json:"held"`
	Rested        float64 `json:"held_s"` // until that was no more than at the start
	// Unavailable is, per class of faults that came alone, how long entities
	// had no answer; Bars compares some of it with the plan.
	Unavailable map[string]Away `json:"unavailable_s"`
	Bars        []Bar           `json:"bars"`
	BarsMissed  int             `json:"bars_missed"`
	// Headlines is what the console said of the faults, FalseAlarms what it said when there
	// had been none for 15 s.
	Headlines   map[string]Told `json:"headlines"`
	FalseAlarms map[string]int  `json:"false_alarms"`
}

// check runs the checkers that need the whole run, and adds up.
func (w *workload) check() *Summary {
	s := &Summary{
		Seed: w.seed, Commit: commit(), DB: w.o.db, Lease: w.o.ttl.String(), Seconds: math.Round(w.now().Seconds()), Namespaces: w.o.namespaces, Faults: make(map[string]int),
		Ops: w.answered.Load(), Unknown: w.unknown.Load(), FailedTries: w.failed.Load(),
		FaultsTotal: len(w.faults), Transfers: w.bank.transfers, BankRounds: w.bank.rounds, IDs: len(w.ids.list),
		Violations: []string{}, Exits: w.exits, Leaders: w.leaders, Letters: w.letters.counts,
	}
	for _, f := range w.faults {
		s.Faults[f.Class]++
		if f.Pair {
			s.Pairs++
		}
	}
	s.Pairs /= 2
	s.FaultClasses = len(s.Faults)
	for _, err := range w.ids.repeated() {
		w.violate(err)
	}
	w.leases(s)
	w.collect()
	s.Loads, s.Writes, s.ZombiesRefused = w.db.Loads, w.db.Writes, w.db.Refused
	s.Entities, s.CheckerTimeouts, s.LostDurable, s.Moves = w.checked.Entities, w.checked.Timeouts, w.checked.Lost, w.checked.Moves
	w.add(s)
	w.measure(s)
	s.Headlines, s.FalseAlarms = told(w.faults, w.headlines)
	for _, v := range w.found {
		s.Violations = append(s.Violations, v.text)
	}
	s.Violated, s.Classes, s.Impossible = w.violated, w.tally.by, w.o.impossible()
	if s.Violated == nil {
		s.Violated = map[string]int{}
	}
	return s
}

// commit is what the run has tested.
func commit() string {
	out, err := exec.Command("git", "describe", "--always", "--dirty").Output()
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(string(out))
}

// add is the figures of shelves, desks, and what the servers counted.
func (w *workload) add(s *Summary) {
	round := func(d time.Duration) float64 { return math.Round(1000*d.Seconds()) / 1000 }
	s.Shelves, s.Txns, s.LostQuick, s.OldestLost = w.shelf.shelves, w.shelf.txns, w.shelf.lost, round(w.shelf.oldest)
	s.DesksServed, s.DesksMoved = gaps(w.desk.took), w.desk.moved
	requests := w.guestsAsked()
	for _, err := range w.guest.check(requests) {
		w.violate(err)
	}
	s.Asked, s.Resumed, s.Reloaded = len(requests), w.guest.resumed, w.guest.reloaded
	s.Recoveries, s.Generation, s.Old = w.quorum.recoveries, w.quorum.generation, w.quorum.old
	s.Held, s.Rested = w.held, round(w.rested)
	counts := w.notes()
	s.Notes, s.Fences, s.FencesRefused = counts["notes"], counts["fences"], counts["fences-refused"]
	s.Bank = w.bank.BankCounts
	s.Bank.Resolved, s.Bank.Batched = counts["resolved"], counts["batched"]
	for _, err := range s.Bank.missing(w.o.db) {
		w.violate(err)
	}
	s.ZombiesRefused += counts["writes-refused"]
	if w.o.db == "postgres" && s.Fences == 0 {
		w.violate(errorf("no load has installed its fence later, as the driver does by default"))
	}
}

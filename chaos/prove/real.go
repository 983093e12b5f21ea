// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// summary is what the report needs of a run of real processes.
type summary struct {
	Seed            int                 `json:"seed"`
	DB              string              `json:"db"`
	Lease           string              `json:"lease"`
	Seconds         float64             `json:"seconds"`
	Ops             int                 `json:"ops"`
	Unknown         int                 `json:"unknown"`
	Classes         map[string]classOps `json:"ops_by_class"`
	Violated        map[string]int      `json:"violations_by_invariant"`
	Impossible      []string            `json:"not_possible_here"`
	Faults          map[string]int      `json:"faults"`
	FaultsTotal     int                 `json:"faults_total"`
	Pairs           int                 `json:"fault_pairs"`
	Violations      []string            `json:"violations"`
	CheckerTimeouts int                 `json:"checker_timeouts"`
	LostDurable     int                 `json:"lost_durable"`
	Entities        int                 `json:"entities"`
	Moves           int                 `json:"ownership_moves"`
	Leaders         int                 `json:"leader_changes"`
	ZombiesRefused  int                 `json:"zombie_writes_refused"`
	Transfers       int                 `json:"transfers"`
	IDs             int                 `json:"ids"`
	Handlers        int                 `json:"handlers"`
	Overlaps        int                 `json:"handler_overlaps"`
	LateHandlers    int                 `json:"handlers_late_after_pause"`
	Shelves         int                 `json:"shelves"`
	Txns            int                 `json:"transactions"`
	LostQuick       int                 `json:"transactions_lost_undurable"`
	OldestLost      float64             `json:"oldest_lost_undurable_s"`
	DesksServed     gapsT               `json:"desks_served_s"`
	DesksMoved      []int               `json:"desks_moved"`
	Notes           int                 `json:"notes_in_order"`
	Asked           int                 `json:"guest_requests"`
	Resumed         int                 `json:"sessions_resumed"`
	Reloaded        int                 `json:"sessions_lost"`
	Recoveries      int                 `json:"recoveries"`
	Generation      int                 `json:"generation"`
	Old             oldT                `json:"old_majority"`
	Fences          int                 `json:"fences_later"`
	FencesRefused   int                 `json:"fences_refused"`
	Held            []heldT             `json:"held"`
	Rested          float64             `json:"held_s"`
	Unavailable     map[string]classT   `json:"unavailable_s"`
	Bars            []barT              `json:"bars"`
}

type (
	gapsT struct {
		P50 float64 `json:"p50"`
		P99 float64 `json:"p99"`
		Max float64 `json:"max"`
		N   int     `json:"n"`
	}
	classT struct {
		Owner  gapsT `json:"owner_hit"`
		Others gapsT `json:"others"`
		Claims gapsT `json:"claims"`
		Moved  int   `json:"others_moved"`
	}
	classOps struct{ OK, Failed, Unknown int }
	oldT     struct{ Ready, Tries, Fenced, Refused int }
	useT     struct {
		Goroutines int `json:"goroutines"`
		Files      int `json:"files"`
		HeapBytes  int `json:"heap_bytes"`
	}
	heldT struct {
		Node       string
		Start, End useT
	}
	barT struct {
		Name, P50, P99, Max string
		N                   int
		Met                 bool
	}
)

// summaries finds the lines of JSON in the output of runs.
func summaries(text []byte) (list []summary) {
	for line := range bytes.Lines(text) {
		var s summary
		if bytes.HasPrefix(line, []byte(`{"seed"`)) && json.Unmarshal(line, &s) == nil {
			list = append(list, s)
		}
	}
	return list
}

// realRun is the section of one run: tables instead of its long line.
func realRun(text []byte) string {
	list := summaries(text)
	if len(list) == 0 {
		return lines(everything)(text[max(0, len(text)-4000):])
	}
	s := list[0]
	var b strings.Builder
	fmt.Fprintf(&b, "Database %s, lease %s, %.0f s: **%d violations**, %d operations (%d never answered), %d faults, %d of them in pairs, %d checker timeouts, "+
		"%d lost durable; %d entities, %d ownership moves, %d leader changes, %d zombie writes refused, %d transfers, %d ids, %d handlers, %d overlaps, %d late after a pause.\n\n",
		s.DB, s.Lease, s.Seconds, len(s.Violations), s.Ops, s.Unknown, s.FaultsTotal, 2*s.Pairs, s.CheckerTimeouts, s.LostDurable, s.Entities, s.Moves, s.Leaders,
		s.ZombiesRefused, s.Transfers, s.IDs, s.Handlers, s.Overlaps, s.LateHandlers)
	for _, v := range s.Violations[:min(len(s.Violations), 20)] {
		fmt.Fprintf(&b, "- %s\n", v)
	}
	b.WriteString("\n")
	s.more(&b)
	b.WriteString("\n| bar, in seconds | p50 | p99 | max | n | met |\n|---|---|---|---|---|---|\n")
	for _, x := range s.Bars {
		met := "yes"
		if !x.Met {
			met = "**no**"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %d | %s |\n", x.Name, x.P50, x.P99, x.Max, x.N, met)
	}
	b.WriteString("\n| class | faults | owner hit: p50 | p99 | max | others: p50 | p99 | max | moved | claims: max |\n|---|---|---|---|---|---|---|---|---|---|\n")
	for _, class := range slices.Sorted(maps.Keys(s.Faults)) {
		a := s.Unavailable[class]
		fmt.Fprintf(&b, "| `%s` | %d | %s | %s | %d | %.2f |\n", class, s.Faults[class], row(a.Owner), row(a.Others), a.Moved, a.Claims.Max)
	}
	return b.String()
}

// more is the figures of the workloads beside entities and accounts.
func (s summary) more(b *strings.Builder) {
	s.byClass(b)
	fmt.Fprintf(b, "Shelves: %d, with %d transactions, of which %d were answered before they were durable and lost (%.2f s before their activation's last answer at most). "+
		"Desks: all served %.2f s after all nodes were ready, at most %.2f s; %s of 20 moved when a node went or came, 5 may; %d notes between them.\n\n",
		s.Shelves, s.Txns, s.LostQuick, s.OldestLost, s.DesksServed.P50, s.DesksServed.Max, strings.Trim(fmt.Sprint(s.DesksMoved), "[]"), s.Notes)
	if s.Asked > 0 {
		fmt.Fprintf(b, "Gates: %d requests of guests were executed; sessions went on at another connection or gate %d times, and were lost %d times.\n\n", s.Asked, s.Resumed, s.Reloaded)
	}
	if s.Recoveries > 0 {
		fmt.Fprintf(b, "A majority was lost and the cluster recovered %d times, up to generation %d. Of the nodes of the old majorities, %d came up; of %d operations on them, "+
			"the database refused %d, %d had another error, none was accepted.\n\n", s.Recoveries, s.Generation, s.Old.Ready, s.Old.Tries, s.Old.Fenced, s.Old.Refused)
	}
	if s.Fences > 0 {
		fmt.Fprintf(b, "%d loads installed their fence after they had returned; %d of these were refused.\n\n", s.Fences, s.FencesRefused)
	}
	if len(s.Held) == 0 {
		return
	}
	fmt.Fprintf(b, "Without load, at the start and %.0f s after the end:\n\n| node | goroutines | open files | heap, MB |\n|---|---|---|---|\n", s.Rested)
	for _, h := range s.Held {
		fmt.Fprintf(b, "| %s | %d, %d | %d, %d | %.1f, %.1f |\n", h.Node, h.Start.Goroutines, h.End.Goroutines, h.Start.Files, h.End.Files,
			float64(h.Start.HeapBytes)/1e6, float64(h.End.HeapBytes)/1e6)
	}
}

// byClass is what was asked, what was violated, and what was left out.
func (s summary) byClass(b *strings.Builder) {
	var each []string
	for _, class := range slices.Sorted(maps.Keys(s.Classes)) {
		o := s.Classes[class]
		each = append(each, fmt.Sprintf("%s %d, %d, %d", class, o.OK, o.Failed, o.Unknown))
	}
	if len(each) > 0 {
		fmt.Fprintf(b, "Operations by class, answered, tries without an answer, never answered: %s.\n\n", strings.Join(each, "; "))
	}
	each = nil
	for _, rule := range slices.Sorted(maps.Keys(s.Violated)) {
		each = append(each, fmt.Sprintf("%s %d", rule, s.Violated[rule]))
	}
	if len(each) > 0 {
		fmt.Fprintf(b, "**Violations by invariant:** %s.\n\n", strings.Join(each, ", "))
	}
	if len(s.Impossible) > 0 {
		fmt.Fprintf(b, "**Not possible on this machine:** %s.\n\n", strings.Join(s.Impossible, ", "))
	}
}

func row(g gapsT) string {
	if g.N == 0 {
		return " | | "
	}
	return fmt.Sprintf("%.2f | %.2f | %.2f", g.P50, g.P99, g.Max)
}

// The minimum coverage of all runs together.
const (
	wantFaults  = 200
	wantClasses = 12
	wantOps     = 2_000_000
)

// together adds runs up and compares them with the bars.
func together(text []byte) string {
	classes := make(map[string]int)
	var ops, faults, pairs, found, timeouts, missed, bars int
	for _, s := range summaries(text) {
		for class, n := range s.Faults {
			classes[class] += n
		}
		ops, faults, pairs = ops+s.Ops, faults+s.FaultsTotal, pairs+s.Pairs
		found, timeouts = found+len(s.Violations), timeouts+s.CheckerTimeouts
		for _, x := range s.Bars {
			bars++
			if !x.Met {
				missed++
			}
		}
	}
	var b strings.Builder
	b.WriteString("| | reached | bar |\n|---|---|---|\n")
	fmt.Fprintf(&b, "| operations | %d | %d |\n| faults | %d, of them %d pairs | %d |\n| classes of faults | %d | %d |\n", ops, wantOps, faults, pairs, wantFaults, len(classes), wantClasses)
	fmt.Fprintf(&b, "| violations | %d | 0 |\n| checker timeouts | %d | 0 |\n| bars of unavailability missed | %d of %d | 0 |\n", found, timeouts, missed, bars)
	var each []string
	for _, class := range slices.Sorted(maps.Keys(classes)) {
		each = append(each, fmt.Sprintf("`%s` %d", class, classes[class]))
	}
	fmt.Fprintf(&b, "\nClasses: %s.\n", strings.Join(each, ", "))
	return b.String()
}

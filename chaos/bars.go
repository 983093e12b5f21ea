// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"
)

// Gaps are percentiles in seconds, of so many entities.
type Gaps struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
	N   int     `json:"n"`
}

// Away is how long entities had no answer during a class of faults: the longest
// time between two answers of an entity that overlaps the fault or the recovery
// from it. Claims is the same for first operations on new entities, of all
// slots together.
type Away struct {
	Owner  Gaps `json:"owner_hit"` // the fault hit the node that had the entity
	Others Gaps `json:"others"`
	Claims Gaps `json:"claims"`
	// Kept and Moved are how many of Others had the same owner, or another one,
	// when the fault ended. Taken is how many of those had no answer for more
	// than half a lease: they were not handed over.
	Kept  int `json:"others_kept"`
	Moved int `json:"others_moved"`
	Taken int `json:"others_taken"`
	// Lost is how many of Owner had another owner afterwards, in faults where it
	// was more than half of them: a node that loses its session loses all, and
	// some are handed over at any time.
	Lost int `json:"owner_lost"`
	// Retries is how many operations failed more than once before they were
	// answered.
	Retries int `json:"failed_twice"`
}

// away is Away before it is counted.
type away struct {
	owner, others, claims             []float64
	kept, moved, taken, lost, retries int
}

func (a *away) add(b *away) {
	a.owner, a.others, a.claims = append(a.owner, b.owner...), append(a.others, b.others...), append(a.claims, b.claims...)
	a.kept, a.moved, a.taken = a.kept+b.kept, a.moved+b.moved, a.taken+b.taken
	a.lost, a.retries = a.lost+b.lost, a.retries+b.retries
}

func gaps(list []float64) Gaps {
	if len(list) == 0 {
		return Gaps{}
	}
	slices.Sort(list)
	at := func(p float64) float64 {
		return math.Round(1000*list[int(math.Ceil(p*float64(len(list))))-1]) / 1000
	}
	return Gaps{at(0.5), at(0.99), at(1), len(list)}
}

// Bar is one line of the plan's table. Its bounds are for a lease of 5 s; what
// depends on the lease is scaled to the one of the run. Zero is no bound.
type Bar struct {
	Name string `json:"name"`
	P50  string `json:"p50,omitempty"`
	P99  string `json:"p99,omitempty"`
	Max  string `json:"max,omitempty"`
	N    int    `json:"n"`
	Met  bool   `json:"met"`
}

// measure finds, for every fault that came alone, how long entities were away.
func (w *workload) measure(s *Summary) {
	for i := range w.slots {
		slices.SortFunc(w.slots[i].list, func(a, b answered) int { return cmp.Compare(a.at, b.at) })
	}
	slices.Sort(w.claims.ends)
	by := make(map[string]*away)
	at := func(key string) *away {
		if by[key] == nil {
			by[key] = &away{}
		}
		return by[key]
	}
	for _, f := range w.faults {
		if f.Pair {
			continue
		}
		a := w.during(f)
		at(f.Class).add(a)
		// The plan's table tells apart whom a fault hits.
		if slices.Contains(f.Nodes, f.Leader) {
			at(f.Class + "@leader").add(a)
		} else {
			at(f.Class + "@other").add(a)
		}
	}
	s.Unavailable = make(map[string]Away)
	for class := range s.Faults {
		if a := by[class]; a != nil {
			s.Unavailable[class] = Away{gaps(a.owner), gaps(a.others), gaps(a.claims), a.kept, a.moved, a.taken, a.lost, a.retries}
		}
	}
	s.Bars = bars(by, w.desk.took, w.o.ttl)
	for _, b := range s.Bars {
		if !b.Met {
			s.BarsMissed++
		}
	}
}

// during measures one fault on the entities of the fast slots: slow ones have no
// answers often enough.
func (w *workload) during(f fault) *away {
	a := &away{}
	until := max(f.Settled, f.End)
	for i := range fastSlots {
		list := w.slots[i].list
		n := sort.Search(len(list), func(i int) bool { return list[i].at > f.Start })
		if n == 0 {
			continue
		}
		before := list[n-1]
		last, longest, owner := before, time.Duration(0), before
		var after *answered
		for _, x := range list[n:] {
			if x.at < until && x.failed > 1 {
				a.retries++
			}
			if x.entity != before.entity {
				continue
			}
			if last.at < until {
				longest = max(longest, x.at-last.at)
			}
			if x.at < f.End {
				owner = x
			} else if after == nil {
				after = &x
			}
			if last = x; last.at > until {
				break
			}
		}
		if longest == 0 {
			continue // its slot left it just then
		}
		if slices.Contains(f.Nodes, int(before.node)) {
			a.owner = append(a.owner, longest.Seconds())
			if after != nil && after.epoch != before.epoch {
				a.lost++
			}
			continue
		}
		a.others = append(a.others, longest.Seconds())
		if owner.epoch == before.epoch {
			a.kept++
		} else {
			a.moved++
			if longest > w.o.ttl/2 {
				a.taken++
			}
		}
	}
	if 2*a.lost <= len(a.owner) {
		a.lost = 0
	}
	longest := time.Duration(0)
	for i := 1; i < len(w.claims.ends); i++ {
		if w.claims.ends[i] > f.Start && w.claims.ends[i-1] < f.End {
			longest = max(longest, w.claims.ends[i]-w.claims.ends[i-1])
		}
	}
	a.claims = append(a.claims, longest.Seconds())
	return a
}

// bars returns the limits on unavailability for the run's lease, and the time that I14
// allows for desks.
func bars(by map[string]*away, desks []float64, ttl time.Duration) (list []Bar) {
	T := ttl.Seconds()
	sum := func(pick func(*away) []float64, keys ...string) []float64 {
		var all []float64
		for _, k := range keys {
			if by[k] != nil {
				all = append(all, pick(by[k])...)
			}
		}
		return all
	}
	owner := func(a *away) []float64 { return a.owner }
	claims := func(a *away) []float64 { return a.claims }
	either := func(a *away) []float64 { return append(slices.Clone(a.owner), a.others...) }
	bar := func(name string, values []float64, p50, p99, most float64) {
		g := gaps(values)
		text := func(got, limit float64) string {
			if limit == 0 {
				return fmt.Sprintf("%.2f", got)
			}
			return fmt.Sprintf("%.2f<=%.2f", got, limit)
		}
		met := g.N > 0
		for _, x := range [][2]float64{{g.P50, p50}, {g.P99, p99}, {g.Max, most}} {
			met = met && (x[1] == 0 || x[0] <= x[1])
		}
		if g.N > 0 {
			list = append(list, Bar{name, text(g.P50, p50), text(g.P99, p99), text(g.Max, most), g.N, met})
		}
	}
	never := func(name string, count func(*away) int, keys ...string) {
		n, of := 0, 0
		for _, k := range keys {
			if by[k] != nil {
				n, of = n+count(by[k]), of+len(by[k].owner)+len(by[k].others)
			}
		}
		if of > 0 {
			list = append(list, Bar{Name: name, Max: fmt.Sprintf("%d<=0", n), N: of, Met: n == 0})
		}
	}
	taken := func(a *away) int { return a.taken }
	bar("SIGKILL of the owner", sum(owner, "kill@other"), T+0.6, T+1.5, T+3)
	bar("SIGKILL of the leader: claims", sum(claims, "kill-leader@leader", "kill@leader"), 0, 2.5, 5)
	never("SIGKILL of the leader: other nodes' entities that were taken over", taken, "kill-leader@leader", "kill@leader")
	bar("SIGKILL of leader and owner", sum(owner, "kill-leader@leader", "kill@leader"), 0, T+5, T+8)
	never("SIGSTOP of half a lease: entities that were lost or taken over", func(a *away) int { return a.taken + a.lost }, "stop-half-ttl")
	bar("SIGSTOP of three leases", sum(owner, "stop-three-ttl@other"), 0, T+1.5, 0)
	bar("disk of the leader hangs", sum(either, "fsync-hang@leader"), 0, 5, 0)
	bar("power cut of all nodes", sum(owner, "power-cut-all"), 0, 0, 10)
	bar("one-way partition", sum(owner, "one-way-out", "one-way-in"), 0, T+3, 0)
	bar("drain", sum(owner, "drain"), 0, 0.25, 1)
	bar("I14: all desks served, after all nodes are ready", desks, 0, 0, 2*T)
	never("drain: operations that failed twice", func(a *away) int { return a.retries }, "drain")
	return list
}

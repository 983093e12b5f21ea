// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// headline is what the console said first at some moment; the rule is empty when all was well.
type headline struct {
	at         time.Duration
	rule, node string
}

// Told is how the console told of the faults of a class that came alone.
type Told struct {
	Faults int `json:"faults"`
	Missed int `json:"missed"` // no new headline until all was well again
	// After is, for each rule that had the headline, how long it took at most, in seconds from
	// the begin of the fault.
	After map[string]float64 `json:"after_s"`
}

// calm is how long after the last fault there must be no headline: the console counts what
// happened in 5 minutes.
const calm = 5*time.Minute + 30*time.Second

// readConsole reads the console as an operator would: on one node, and on the next one when
// that does not answer.
func (w *workload) readConsole(ctx context.Context) {
	client := &http.Client{Timeout: time.Second}
	for i := 0; ctx.Err() == nil; testbed.Pause(ctx, 500*time.Millisecond) {
		h, err := w.c.headline(client, i%nodes)
		if err != nil {
			i++
			continue
		}
		h.at = w.now()
		w.mu.Lock()
		w.headlines = append(w.headlines, h)
		w.mu.Unlock()
	}
}

func (c *cluster) headline(client *http.Client, i int) (h headline, err error) {
	resp, err := client.Get("http://" + c.http(i) + "/admin/api/cluster?history=0")
	if err != nil {
		return h, err
	}
	defer resp.Body.Close()
	var answer struct {
		Findings []struct{ Rule, Node, ErrorID string }
	}
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil || resp.StatusCode != http.StatusOK {
		return h, fmt.Errorf("console of %s: status %d: %w", name(i), resp.StatusCode, err)
	}
	for _, f := range answer.Findings {
		if f.ErrorID == "" { // a logged error outlasts its fault
			h.rule, h.node = f.Rule, f.Node
			break
		}
	}
	return h, nil
}

// told compares the headlines with the faults. alarms are rules of headlines while nothing was
// wrong.
func told(faults []fault, list []headline) (by map[string]Told, alarms map[string]int) {
	by, alarms = make(map[string]Told), make(map[string]int)
	for _, f := range faults {
		if f.Pair {
			continue
		}
		t := by[f.Class]
		if t.After == nil {
			t.After = make(map[string]float64)
		}
		t.Faults++
		if !t.add(f, list) {
			t.Missed++
		}
		by[f.Class] = t
	}
	for _, h := range list {
		ill := slices.ContainsFunc(faults, func(f fault) bool { return h.at >= f.Start && h.at < f.Settled+calm })
		if h.rule != "" && !ill {
			alarms[h.rule]++
		}
	}
	return by, alarms
}

// add notes the headlines that one fault had, and reports whether it had any.
func (t Told) add(f fault, list []headline) (any bool) {
	i, _ := slices.BinarySearchFunc(list, f.Start, func(h headline, t time.Duration) int { return cmp.Compare(h.at, t) })
	last := headline{}
	if i > 0 {
		last = list[i-1]
	}
	seen := map[string]bool{"": true, last.rule + last.node: true}
	for ; i < len(list) && list[i].at <= f.Settled; i++ {
		h := list[i]
		if h.rule == "" || seen[h.rule+h.node] {
			continue
		}
		seen[h.rule+h.node], any = true, true
		t.After[h.rule] = max(t.After[h.rule], (h.at - f.Start).Seconds())
	}
	return any
}

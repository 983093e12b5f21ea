// SPDX-License-Identifier: MIT

package main

import (
	"regexp"
	"sync"
	"time"
)

// Outcome counts the operations of a class, and what they took.
type Outcome struct {
	OK      int64 `json:"ok"`
	Failed  int64 `json:"failed"`  // tries without an answer
	Unknown int64 `json:"unknown"` // operations that were never answered
}

// tally is the outcomes by class.
type tally struct {
	mu sync.Mutex
	by map[string]Outcome
}

func (t *tally) add(class string, o Outcome) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = make(map[string]Outcome)
	}
	sum := t.by[class]
	t.by[class] = Outcome{sum.OK + o.OK, sum.Failed + o.Failed, sum.Unknown + o.Unknown}
}

// violation is one, and when it was noticed: those of a history when that was checked.
type violation struct {
	at   time.Duration
	text string
}

// mostViolations bounds what a broken run lists. All are counted.
const mostViolations = 200

var invariant = regexp.MustCompile(`^[FIX]\d+`)

// violate notes a violation.
func (w *workload) violate(err error) {
	if err == nil {
		return
	}
	rule := invariant.FindString(err.Error())
	if rule == "" {
		rule = "other"
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.violated == nil {
		w.violated = make(map[string]int)
	}
	w.violated[rule]++
	if len(w.found) < mostViolations {
		w.found = append(w.found, violation{w.now(), err.Error()})
	}
}

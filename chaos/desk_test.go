// SPDX-License-Identifier: MIT

package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// violations are those of w, as errors.
func violations(w *workload) (found []error) {
	for _, v := range w.found {
		found = append(found, errors.New(v.text))
	}
	return found
}

// TestDesksAtOnce is I14 by intervals, with planted violations.
func TestDesksAtOnce(t *testing.T) {
	h := func(node int, epoch, from, to int64) handled {
		return handled{entity: deskBase, generation: 1, epoch: epoch, begin: from, end: to, node: node}
	}
	for title, c := range map[string]struct {
		list  []handled
		stops []stopped
		want  string
	}{
		"one after the other": {[]handled{h(0, 5, 1, 2), h(0, 5, 2, 4), h(1, 9, 5, 6)}, nil, ""},
		"at once":             {[]handled{h(0, 5, 1, 9), h(1, 9, 5, 6)}, nil, "I14"},
		"long ago begun":      {[]handled{h(0, 5, 1, 9), h(0, 5, 2, 3), h(1, 9, 5, 6)}, nil, "I14"},
		"paused meanwhile":    {[]handled{h(0, 5, 1, 9), h(1, 9, 5, 6)}, []stopped{{0, 2, 8}}, ""},
		"another was paused":  {[]handled{h(0, 5, 1, 9), h(1, 9, 5, 6)}, []stopped{{1, 2, 8}}, "I14"},
		"in one activation":   {[]handled{h(0, 5, 1, 9), h(0, 5, 5, 6)}, nil, ""},
	} {
		t.Run(title, func(t *testing.T) {
			w := &workload{stops: c.stops}
			w.atOnce(c.list)
			expect(t, violations(w), c.want)
		})
	}
}

// TestDesksMove: more than 1.25·K/n is too much.
func TestDesksMove(t *testing.T) {
	var before [desks]string
	for k := range before {
		before[k] = name(k % nodes)
	}
	if !even(before, nodes) || even(before, nodes-1) {
		t.Error("five nodes share the desks evenly")
	}
	for n, want := range map[int]string{mostMoved: "", mostMoved + 1: "I14"} {
		after := before
		for k := range n {
			after[k] = "n9"
		}
		w := &workload{}
		w.moved(before, after, "n9 came")
		expect(t, violations(w), want)
		if n > mostMoved && even(after, nodes+1) {
			t.Error("one has two more than another")
		}
	}
}

// TestDesksServed: an answer counts if it was asked for since.
func TestDesksServed(t *testing.T) {
	w := &workload{begin: uptime()}
	for k := range w.desk.newest {
		w.desk.newest[k] = attended{Node: "n0", start: time.Duration(10 + k)}
	}
	if w.served(11) == "" {
		t.Error("desk 0 has not been served since")
	}
	if missing := w.served(10); missing != "" || w.desk.seen == 0 {
		t.Error(missing, w.desk.seen)
	}
	if list := bars(nil, []float64{1, 3.9}, 2*time.Second); len(list) != 1 || !list[0].Met {
		t.Errorf("got %v", list)
	}
	if list := bars(nil, []float64{1, 4.1}, 2*time.Second); len(list) != 1 || list[0].Met {
		t.Errorf("got %v", list)
	}
}

// TestNotes: what actors found themselves is a violation; half a line is not.
func TestNotes(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("handlers.n0", "")
	write("handlers.n0.tally", "notes 50\nfences 3\nnotes 50\nnot")
	write("handlers.n1-old", "")
	write("handlers.n1-old.found", "I11: note 3 after note 4\nI2: hal")
	w := &workload{c: &cluster{dir: dir}}
	counts := w.notes()
	if counts["notes"] != 100 || counts["fences"] != 3 {
		t.Errorf("got %v", counts)
	}
	expect(t, violations(w), "I11")
	if len(w.found) != 1 {
		t.Errorf("got %v", w.found)
	}
}

// TestWithoutQuorum: nobody serves when all leases have ended.
func TestWithoutQuorum(t *testing.T) {
	w := &workload{}
	w.quorum.without = []stopped{{begin: 10, end: 20}}
	w.withoutQuorum([]handled{{begin: 9, end: 15}, {begin: 21, end: 22}})
	expect(t, violations(w), "")
	w.withoutQuorum([]handled{{begin: 11, end: 12}})
	expect(t, violations(w), "I4")
}

// TestHeld is I15.
func TestHeld(t *testing.T) {
	usage := func(goroutines, files int, heap int64) testbed.Usage {
		return testbed.Usage{Goroutines: goroutines, Files: files, HeapBytes: heap}
	}
	held := []Held{{Start: usage(40, 20, 1e6)}, {Start: usage(60, 30, 2e6)}, {Start: usage(40, 20, 1e6)}, {Start: usage(30, 20, 1e6)}, {Start: usage(31, 19, 1e6)}}
	if got := atStart(held, 0); got != usage(60, 30, 2e6) {
		t.Errorf("got %v: any voter may lead", got)
	}
	if got := atStart(held, 4); got != usage(31, 20, 1e6) {
		t.Errorf("got %v for workers", got)
	}
	start := usage(100, 100, 100e6)
	for _, c := range []struct {
		end  testbed.Usage
		want bool
	}{
		{usage(110+moreGoroutines, 110+moreFiles, 110e6+moreHeapBytes), true},
		{usage(111+moreGoroutines, 1, 1), false},
		{usage(1, 111+moreFiles, 1), false},
		{usage(1, 1, 111e6+moreHeapBytes), false},
	} {
		if got := within(c.end, start); got != c.want {
			t.Errorf("%v: got %v", c.end, got)
		}
	}
}

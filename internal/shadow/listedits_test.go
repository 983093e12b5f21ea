// SPDX-License-Identifier: MIT

package shadow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"unsafe"
)

type logLine struct {
	Text  string
	Marks []int8
	Seen  map[string][]int8
}

type logbook struct {
	Lines []logLine `live:"all"`
	Bits  []int8    `live:"all"`
}

// logbookCopy is a live logbook with its shadow and a reader's mirror.
type logbookCopy struct{ live, shadow, mirror logbook }

// sync applies the changes to the mirror, compares that with the live value, and returns their size.
func (c *logbookCopy) sync(t *testing.T, s *Sight) int {
	t.Helper()
	var l Look
	l.Begin(All, "")
	s.Diff(&l, unsafe.Pointer(&c.live), unsafe.Pointer(&c.shadow))
	size := len(l.For(All))
	if err := s.Apply(unsafe.Pointer(&c.mirror), l.For(All)); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(c.mirror), fmt.Sprint(c.live); got != want {
		t.Fatalf("mirror\n%s\nwant\n%s", got, want)
	}
	l.Begin(All, "")
	if s.Diff(&l, unsafe.Pointer(&c.live), unsafe.Pointer(&c.shadow)); l.Count() != 0 {
		t.Fatal("the shadow differs after Diff")
	}
	return size
}

func logLines(from, n int) (lines []logLine) {
	for i := range n {
		lines = append(lines, logLine{Text: "line " + strconv.Itoa(from+i)})
	}
	return lines
}

// TestListEditsAreSmall: the size of an edit does not depend on the length of the list.
func TestListEditsAreSmall(t *testing.T) {
	s := sightOf[logbook](t)
	for name, edit := range map[string]func([]logLine) []logLine{
		"remove the head":      func(l []logLine) []logLine { return l[1:] },
		"remove half":          func(l []logLine) []logLine { return l[500:] },
		"remove in the middle": func(l []logLine) []logLine { return slices.Delete(l, 400, 401) },
		"remove scattered": func(l []logLine) []logLine {
			return slices.Delete(slices.Delete(slices.Delete(l, 700, 730), 5, 6), 3, 4)
		},
		"keep the last":     func(l []logLine) []logLine { return append(l[3:], logLines(5000, 3)...) },
		"newest first":      func(l []logLine) []logLine { return slices.Insert(l, 0, logLines(5000, 2)...)[:1000] },
		"move to the front": func(l []logLine) []logLine { return slices.Concat(l[600:601], l[:600], l[601:]) },
		"remove and modify": func(l []logLine) []logLine { l[1].Text, l[800].Text = "a", "b"; return l[1:] },
	} {
		t.Run(name, func(t *testing.T) {
			c := logbookCopy{live: logbook{Lines: logLines(0, 1000)}}
			c.sync(t, s)
			c.live.Lines = edit(c.live.Lines)
			if size := c.sync(t, s.WithListEdits()); size > 64 {
				t.Errorf("%d bytes", size)
			}
		})
	}
}

// TestListsByPosition: the sight for released clients writes only the fields that they know.
func TestListsByPosition(t *testing.T) {
	c := logbookCopy{live: logbook{Bits: []int8{1, 2, 3, 4}}}
	s := sightOf[logbook](t)
	c.sync(t, s)
	c.live.Bits = c.live.Bits[1:]
	var l Look
	l.Begin(All, "")
	s.Diff(&l, unsafe.Pointer(&c.live), unsafe.Pointer(&c.shadow))
	if got, want := fmt.Sprintf("%x", l.For(All)), "13080318041806180814"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func editRandomly[E any](r *rand.Rand, list []E, fresh func() E) []E {
	for range r.IntN(4) {
		i := r.IntN(len(list) + 1)
		switch r.IntN(3) {
		case 0:
			list = slices.Delete(list, i, min(len(list), i+r.IntN(5)))
		case 1:
			for range r.IntN(5) {
				list = slices.Insert(list, i, fresh())
			}
		default:
			if i < len(list) {
				list[i] = fresh()
			}
		}
	}
	return list
}

// TestListEditsReachTheMirror: random edits of nested lists with many equal elements, written by
// both sights in turn.
func TestListEditsReachTheMirror(t *testing.T) {
	s := sightOf[logbook](t)
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		bit := func() int8 { return int8(r.IntN(3)) }
		var c logbookCopy
		for range 40 {
			c.live.Bits = editRandomly(r, c.live.Bits, bit)
			c.live.Lines = editRandomly(r, c.live.Lines, func() logLine { return logLine{Text: "abc"[:r.IntN(4)]} })
			if n := len(c.live.Lines); n > 0 {
				line := &c.live.Lines[r.IntN(n)]
				line.Marks = editRandomly(r, line.Marks, bit)
				line.Seen = map[string][]int8{"a": editRandomly(r, line.Seen["a"], bit)}
			}
			c.sync(t, []*Sight{s, s.WithListEdits(), s.WithListEdits()}[r.IntN(3)])
		}
	}
}

// SPDX-License-Identifier: MIT

// Fields whose numbers have changed. One inserted or removed field moves all later ones, but is one mistake.

package lock

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// A shift compares the numbers of one struct's fields, or of one list of parameters.
type shift struct {
	old, now          map[string]int // by name
	moved             []string       // in the old order
	inserted, removed []string       // the causes, if they are known
	isAmbiguous       bool           // only some of the fields in inserted are new
	isReordered       bool
}

// hiddenFields are the fields of a view's struct that have a number, but that clients do not receive.
type hiddenFields struct {
	now map[string]int
	// stored has the struct's earlier fields if a document records them. A view records only visible fields.
	stored map[string]string
}

// numbersOf returns the numbers by name of the fields whose keys are prefix and a number.
func numbersOf(fields map[string]Field, prefix string) map[string]int {
	numbers := make(map[string]int)
	for key, f := range fields {
		rest, hasPrefix := strings.CutPrefix(key, prefix)
		if n, err := strconv.Atoi(rest); hasPrefix && err == nil {
			numbers[f.Name] = n
		}
	}
	return numbers
}

func inOrder(numbers map[string]int) []string {
	return slices.SortedFunc(maps.Keys(numbers), func(a, b string) int { return cmp.Compare(numbers[a], numbers[b]) })
}

func between(numbers map[string]int, low, high int) []string {
	return slices.DeleteFunc(inOrder(numbers), func(name string) bool { return numbers[name] <= low || numbers[name] >= high })
}

func messageShift(old, now *Message) *shift {
	return shiftOf(numbersOf(old.Fields, ""), numbersOf(now.Fields, ""), hiddenFields{})
}

func shiftOf(old, now map[string]int, hidden hiddenFields) *shift {
	s := &shift{old: old, now: now}
	kept := slices.DeleteFunc(inOrder(old), func(name string) bool { return now[name] == 0 })
	s.isReordered = !slices.IsSortedFunc(kept, func(a, b string) int { return cmp.Compare(now[a], now[b]) })
	previous := "" // which has number 0
	for _, name := range kept {
		if s.distance(name) != 0 {
			s.moved = append(s.moved, name)
			s.addCauses(previous, name, hidden)
		}
		previous = name
	}
	return s
}

func (s *shift) distance(name string) int { return s.now[name] - s.old[name] }

// addCauses looks between two consecutive fields that both versions have.
func (s *shift) addCauses(previous, name string, hidden hiddenFields) {
	growth := s.distance(name) - s.distance(previous)
	switch {
	case s.isReordered:
	case growth > 0:
		added := between(s.now, s.now[previous], s.now[name])
		if len(added) < growth {
			added = append(added, between(hidden.now, s.now[previous], s.now[name])...)
		}
		unstored := slices.DeleteFunc(slices.Clone(added), func(name string) bool { return hidden.stored[name] != "" })
		if len(unstored) >= growth {
			added = unstored
		}
		if len(added) >= growth { // otherwise a tag has changed
			s.inserted = append(s.inserted, added...)
			s.isAmbiguous = s.isAmbiguous || len(added) > growth
		}
	case growth < 0:
		gone := between(s.old, s.old[previous], s.old[name])
		if len(gone) == 0 {
			gone = slices.DeleteFunc(slices.Sorted(maps.Keys(hidden.stored)), func(name string) bool { return s.now[name]+hidden.now[name] > 0 })
		}
		if len(gone) == -growth {
			s.removed = append(s.removed, gone...)
		}
	}
}

// successor returns the number of the field with which to compare an old field. It returns 0 if no field takes its place.
func (s *shift) successor(name string) int {
	if s.now[name] != 0 {
		return s.now[name]
	}
	for other, n := range s.now {
		if n == s.old[name] && !s.explains(other) {
			return n
		}
	}
	return 0
}

// explains reports whether describe covers the new number or the absence of a field.
func (s *shift) explains(name string) bool {
	return slices.Contains(s.moved, name) || slices.Contains(s.inserted, name) || slices.Contains(s.removed, name)
}

// describe returns a text such as "Gold moved from number 1 to 2, because Gems was inserted". prefix precedes the numbers.
func (s *shift) describe(prefix string) string {
	subject := s.moved[0]
	if s.isReordered {
		span := func(name string) int { return max(s.distance(name), -s.distance(name)) }
		subject = slices.MaxFunc(s.moved, func(a, b string) int { return cmp.Compare(span(a), span(b)) })
	}
	text := fmt.Sprintf("%s moved from number %s%d to %[2]s%[4]d", subject, prefix, s.old[subject], s.now[subject])
	if len(s.moved) > 1 {
		text += fmt.Sprintf(" (%d more moved too)", len(s.moved)-1)
	}
	var causes []string
	for _, name := range s.inserted {
		causes = append(causes, name+" was inserted")
	}
	if s.isAmbiguous {
		causes = []string{strings.Join(s.inserted, " or ") + " was inserted"}
	}
	for _, name := range s.removed {
		causes = append(causes, name+" was removed")
	}
	if len(causes) > 0 {
		text += ", because " + strings.Join(causes, " and ")
	}
	return text
}

// remedy begins with a lower-case verb. what is "field", "parameter" or "result".
func (s *shift) remedy(what string) string {
	text := "restore the order"
	switch {
	case len(s.inserted) == 1 && len(s.removed) == 0:
		return "move " + s.inserted[0] + " behind the last " + what
	case len(s.inserted) > 1 && len(s.removed) == 0:
		return "add new " + what + "s only at the end"
	case len(s.inserted) == 0 && len(s.removed) > 0:
		text = "keep " + strings.Join(s.removed, " and ")
	}
	if what != "field" {
		return text
	}
	var tags []string
	for _, name := range s.moved {
		tags = append(tags, fmt.Sprintf("%s `troupe:\"%d\"`", name, s.old[name]))
	}
	return text + ", or keep the numbers with tags: " + strings.Join(tags, ", ")
}

// movedPlaces returns the places, as an Enum names them, whose fields have another number in now.
func (f *File) movedPlaces(now *File) (places []string) {
	add := func(owner string, old, now map[string]Field) {
		kept := make(map[string]string) // paths by parent and name
		for path, field := range now {
			kept[parentOf(path)+field.Name] = path
		}
		for path, field := range old {
			if cmp.Or(kept[parentOf(path)+field.Name], path) != path {
				places = append(places, owner+" "+path)
			}
		}
	}
	for name, was := range f.Views {
		if is := now.Views[name]; is != nil {
			add("view "+name+": field", was.Fields, is.Fields)
		}
	}
	for key, was := range f.Messages {
		if is := now.Messages[key]; is != nil {
			add("struct "+key+": field", was.Fields, is.Fields)
		}
	}
	for kind, k := range f.Kinds {
		for name, was := range k.Methods {
			if is := now.method(kind, name); is != nil {
				add(kind+"."+name+": parameter", was.Args.Fields, is.Args.Fields)
				add(kind+"."+name+": result", was.Reply.Fields, is.Reply.Fields)
			}
		}
	}
	return places
}

// parentOf turns "13.2" into "13.", and "13" into "".
func parentOf(path string) string { return path[:strings.LastIndexByte(path, '.')+1] }

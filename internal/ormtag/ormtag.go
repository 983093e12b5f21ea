// SPDX-License-Identifier: MIT

// Package ormtag parses `orm:"..."` struct tags, for the library and for the generator.
package ormtag

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// Tag has the comma-separated options of one field.
type Tag struct {
	Skip     bool // "-": the field is neither stored nor compared
	Index    bool // "index": the field is a column that Find can use
	History  bool // "history": changes of the field are recorded
	Item     bool // "item": the field identifies its struct as a unique item, for history
	OmitZero bool // "omitzero": a zero value is not stored; only for the library's documents
	// Label is the field's name in queries and history: the value of "name=", or else its Go name.
	Label string
	// Stored is the field's name in the database: the value of "was=", or else Label.
	Stored string
	// Removed has the value of each "removed=": stored names that the struct no longer reads.
	Removed []string
}

// Parse reads the value of the orm tag of the field with the given Go name.
func Parse(field, text string) (Tag, error) {
	tag := Tag{Label: field}
	if text != "" {
		for option := range strings.SplitSeq(text, ",") {
			if err := tag.set(option); err != nil {
				return Tag{}, err
			}
		}
	}
	switch {
	case tag.Stored != "" && (tag.Skip || field == "_"):
		return Tag{}, errors.New("a field that is not stored cannot be tagged was=")
	case len(tag.Removed) > 0 && field != "_":
		return Tag{}, fmt.Errorf("removed= belongs on a blank field: %s", RemovedField(tag.Removed[0]))
	}
	tag.Stored = cmp.Or(tag.Stored, tag.Label)
	return tag, nil
}

func (t *Tag) set(option string) error {
	key, value, _ := strings.Cut(option, "=")
	switch {
	case option == "-":
		t.Skip = true
	case option == "index":
		t.Index = true
	case option == "history":
		t.History = true
	case option == "item":
		t.Item = true
	case option == "omitzero":
		t.OmitZero = true
	case key == "name" && value != "":
		t.Label = value
	case (key == "was" || key == "removed") && value != strings.TrimSpace(value):
		return fmt.Errorf("remove the spaces from %q in the orm tag", option)
	case key == "was" && t.Stored != "":
		return errors.New("the orm tag has was= twice: keep only the field's first name, under which it is still stored")
	case key == "was" && value != "":
		t.Stored = value
	case key == "removed" && value != "":
		t.Removed = append(t.Removed, value)
	default:
		return fmt.Errorf("unknown option %q in the orm tag: known are -, index, history, item, name=, was=, removed=", option)
	}
	return nil
}

// RemovedField returns the line of a struct that declares the removal of a stored field.
func RemovedField(stored string) string { return fmt.Sprintf("_ struct{} `orm:%q`", "removed="+stored) }

// Names checks that the names of one struct's fields are unambiguous. Create it with make.
type Names map[string]Tag

// Add registers the names of a stored or blank field. It fails if an earlier field uses one of them.
func (n Names) Add(field string, tag Tag) error {
	names := []string{tag.Stored, tag.Label}
	if field == "_" {
		names = tag.Removed
	}
	for _, name := range names {
		other, taken := n[name]
		switch {
		case !taken:
		case len(tag.Removed)+len(other.Removed) > 0:
			return fmt.Errorf("the name %q is declared as removed and is used again: documents still hold its old values, so choose another name", name)
		case tag.Stored != tag.Label || other.Stored != other.Label:
			return fmt.Errorf("a second field is named %q: a field with was= keeps both of its names, so choose another name", name)
		default:
			return fmt.Errorf("a second field is named %q", name)
		}
	}
	for _, name := range names {
		n[name] = tag
	}
	return nil
}

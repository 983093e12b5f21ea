// SPDX-License-Identifier: MIT

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
)

// The folders of the records, in the checkout's cache.
const (
	commandRecords = "commands"
	testRecords    = "tests"
)

// A record says that a check has passed with these inputs.
type record struct {
	Name          string
	Configuration string
	Inputs        []entry
}

type entry struct {
	input
	State string
}

func (c *checkout) recordFile(folder string, key ...string) string {
	return filepath.Join(c.cache, folder, digest(key...)+".json")
}

// validRecord returns a record if it exists and its inputs are unchanged, and otherwise nil. It deletes
// an outdated or unreadable record.
func (c *checkout) validRecord(file string) (*record, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	var r record
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		report("deleting the unreadable record %s: %v", c.relative(file), err)
		return nil, os.RemoveAll(file)
	}
	for _, e := range r.Inputs {
		if _, known := c.states[e.input]; !known {
			c.states[e.input] = e.state()
		}
		if c.states[e.input] != e.State {
			report("%s is outdated by %s (%s)", r.Name, c.relative(e.Path), e.Aspect)
			return nil, os.RemoveAll(file)
		}
	}
	return &r, nil
}

// validateAll leaves only the valid records in a folder.
func (c *checkout) validateAll(folder string) error {
	dir := filepath.Join(c.cache, folder)
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".json" {
			continue // another process is writing it
		}
		if _, err := c.validRecord(filepath.Join(dir, file.Name())); err != nil {
			return err
		}
	}
	return nil
}

// runAndRecord traces a command, and writes its record if it passes. If the inputs are uncertain, it
// prints the reason, and returns false without an error.
func (c *checkout) runAndRecord(command []string, r record, file string) (recorded bool, err error) {
	// The cache's folder must not appear in the checkout while a command runs.
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return false, err
	}
	accesses := newCollector(c)
	gap, err := trace(command, accesses.observe)
	if err != nil {
		return false, err
	}
	inputs, changed := accesses.finish()
	if uncertain := errors.Join(gap, changed); uncertain != nil {
		report("%s will run again: %v", r.Name, uncertain)
		return false, nil
	}
	slices.SortFunc(inputs, func(a, b entry) int { return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Aspect, b.Aspect)) })
	r.Inputs = inputs
	err = r.save(file)
	return err == nil, err
}

func (r record) save(file string) error {
	temp, err := os.CreateTemp(filepath.Dir(file), "new")
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	if err := errors.Join(json.NewEncoder(temp).Encode(r), temp.Close()); err != nil {
		return err
	}
	return os.Rename(temp.Name(), file)
}

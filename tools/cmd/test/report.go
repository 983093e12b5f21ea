// SPDX-License-Identifier: MIT

package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// An event is a line of go test -json.
type event struct {
	Action  string
	Package string
	Test    string // empty for the package itself
	Output  string
}

// tally counts top-level tests, examples and fuzz targets.
type tally struct{ passed, failed, skipped int }

func (t tally) String() string {
	return fmt.Sprintf("%d passed, %d failed, %d skipped", t.passed, t.failed, t.skipped)
}

// A report prints what go test would print without -json, and counts the tests.
type report struct {
	out     io.Writer
	verbose bool
	counts  tally
	// outputs has the output of each running package, without that of its passed and skipped tests.
	outputs map[string][]event
}

func newReport(out io.Writer, verbose bool) *report {
	return &report{out: out, verbose: verbose, outputs: make(map[string][]event)}
}

// read handles the events until their stream ends. It prints a line that is no event as it is.
func (r *report) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil {
			r.handle(e)
		} else {
			fmt.Fprintf(r.out, "%s", line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) handle(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if r.verbose || !strings.HasPrefix(e.Output, "=== ") {
			r.outputs[e.Package] = append(r.outputs[e.Package], e)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(e)
		} else {
			r.endTest(e)
		}
	}
}

func (r *report) endTest(e event) {
	if e.Action != "fail" && !r.verbose {
		r.outputs[e.Package] = slices.DeleteFunc(r.outputs[e.Package], func(line event) bool { return line.Test == e.Test })
	}
	if strings.Contains(e.Test, "/") {
		return
	}
	switch e.Action {
	case "pass":
		r.counts.passed++
	case "fail":
		r.counts.failed++
	case "skip":
		r.counts.skipped++
	}
}

// endPackage prints the last line of a package that has passed. After a failure it prints the output of the
// failed tests, and of those that a crash or a timeout has interrupted.
func (r *report) endPackage(e event) {
	lines := r.outputs[e.Package]
	delete(r.outputs, e.Package)
	if e.Action != "fail" && !r.verbose {
		lines = lines[max(0, len(lines)-1):]
	}
	for _, line := range lines {
		fmt.Fprint(r.out, line.Output)
	}
}

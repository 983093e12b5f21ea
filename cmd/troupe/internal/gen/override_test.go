// SPDX-License-Identifier: MIT

package gen_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/cmd/troupe/internal/load"
	"github.com/troupe-go/troupe/internal/testlevel"
)

var warningLine = regexp.MustCompile(`^(.*):(\d+):(\d+): warning: (.*)$`)

// TestHiddenHandlersAreWarnings: such code was valid in a release, so it must still generate.
func TestHiddenHandlersAreWarnings(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	w := newWorkspace(t, parseArchive(t, "overrides.txtar").Files)
	printed := w.mustGen(".")
	var warnings load.Errors
	for line := range strings.Lines(printed) {
		match := warningLine.FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if match == nil {
			t.Fatalf("not a warning: %q", line)
		}
		warning := &load.Error{Text: match[4]}
		warning.Pos.Filename = match[1]
		warning.Pos.Line, _ = strconv.Atoi(match[2]) // the pattern matches only digits
		warning.Pos.Column, _ = strconv.Atoi(match[3])
		warnings = append(warnings, warning)
	}
	w.compareWithComments(warnings)
	long(t)
	if again := w.mustGen("-check", "."); again != printed {
		t.Errorf("-check prints other warnings:\n%s", again)
	}
}

// SPDX-License-Identifier: MIT

// Package patch applies the diff blocks of the manual, for the tests that follow its pages.
package patch

import (
	"fmt"
	"strings"
)

// Apply returns the text with the changes of a diff. A line "@@" separates the hunks, which have no line numbers.
// The unchanged and removed lines of each hunk must therefore occur exactly once.
func Apply(text, diff string) (string, error) {
	for hunk := range strings.SplitSeq(diff, "@@\n") {
		var before, after strings.Builder
		for line := range strings.Lines(hunk) {
			if line[0] != '+' {
				before.WriteString(line[1:])
			}
			if line[0] != '-' {
				after.WriteString(line[1:])
			}
		}
		if count := strings.Count(text, before.String()); count != 1 {
			return "", fmt.Errorf("these lines occur %d times, want once:\n%s", count, &before)
		}
		text = strings.Replace(text, before.String(), after.String(), 1)
	}
	return text, nil
}

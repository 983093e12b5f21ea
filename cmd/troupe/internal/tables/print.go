// SPDX-License-Identifier: MIT

package tables

import (
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe/internal/remote"
	"github.com/troupe-go/troupe/table/report"
)

// printf prints one line, which may contain text from files.
func printf(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, remote.Clean(strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", `\n`)))
}

func printJSON(out io.Writer, r *report.Report) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(r)
}

func printNotes(out io.Writer, r *report.Report) {
	for _, note := range r.Notes {
		printf(out, "note: %s", note)
	}
}

func printSummary(out io.Writer, r *report.Report) {
	printNotes(out, r)
	var tables []string
	for _, t := range r.Tables {
		tables = append(tables, fmt.Sprintf("%s %d", t.Name, t.Rows))
	}
	printf(out, "version %s is valid; rows: %s", r.Version, strings.Join(tables, ", "))
}

func printChanges(out io.Writer, r *report.Report, asJSON bool) error {
	if asJSON {
		return printJSON(out, r)
	}
	printNotes(out, r)
	same := true
	for _, t := range r.Tables {
		if len(t.Changes) == 0 && !t.Reordered {
			continue
		}
		same = false
		printf(out, "%s: %d added, %d changed, %d removed", t.Name, t.Added, t.Changed, t.Removed)
		if t.Reordered {
			printf(out, "  the rows are in another order")
		}
		for _, c := range t.Changes {
			printf(out, "  %s", describe(c))
		}
		if more := t.Added + t.Changed + t.Removed - len(t.Changes); more > 0 {
			printf(out, "  and %d more", more)
		}
	}
	if same {
		printf(out, "no row differs")
	}
	return nil
}

func describe(c report.Change) string {
	var cells []string
	for _, cell := range c.Cells {
		switch c.Kind {
		case "added":
			cells = append(cells, cell.Column+" "+quote(cell.New))
		case "removed":
			cells = append(cells, cell.Column+" "+quote(cell.Old))
		default:
			cells = append(cells, cell.Column+" "+quote(cell.Old)+" -> "+quote(cell.New))
		}
	}
	return strings.TrimSuffix(fmt.Sprintf("%-7s %s: %s", c.Kind, quote(c.Key), strings.Join(cells, ", ")), ": ")
}

// quote adds quotes if the bounds of a value would be unclear.
func quote(value string) string {
	if quoted := strconv.Quote(value); value == "" || strings.ContainsAny(quoted, ` ,\`) {
		return quoted
	}
	return value
}

// SPDX-License-Identifier: MIT

// Package report has the results of package table: problems, differences between versions, and
// client data. It has no dependencies, so that tools can use it without the actor runtime.
//
//	if problems, ok := errors.AsType[report.Errors](err); ok { // err is that of table.Load
//		fmt.Println(problems[0].Cell, problems[0].Text)
//	}
//
// Only a game's own tools need it. [Errors] lists each [Problem] with its cell. A [Report] is the result of
// table.Check, and a [Client] that of table.Client.
package report

import (
	"encoding/json"
	"fmt"
	"strings"
)

// MaxProblems is the number of problems after which a check stops.
const MaxProblems = 100

// Problem is an error or a note, with its place. Parts of the place that do not apply are empty.
type Problem struct {
	File   string `json:"file,omitempty"`   // the workbook, or the CSV file
	Sheet  string `json:"sheet,omitempty"`  // the sheet, or the table of a CSV file
	Cell   string `json:"cell,omitempty"`   // such as F12
	Column string `json:"column,omitempty"` // such as Drops[2].Item
	Text   string `json:"text"`             // the cause and the remedy
	// Chinese is Text in Chinese. It is empty for the errors of a game's own checks.
	Chinese string `json:"chinese,omitempty"`
}

// Place returns the place in the form "monsters.xlsx, Monsters!F12 (Drops[2].Item)".
func (p Problem) Place() string {
	place := p.File
	if place != "" && p.Sheet != "" {
		place += ", "
	}
	place += p.Sheet
	if p.Cell != "" {
		place += "!" + p.Cell
	}
	if p.Column != "" {
		place += " (" + p.Column + ")"
	}
	return place
}

// String returns the place and the text.
func (p Problem) String() string {
	if place := p.Place(); place != "" {
		return place + ": " + p.Text
	}
	return p.Text
}

// Errors is the error for invalid tables. It has 1 to [MaxProblems] problems.
type Errors []Problem

// Error returns one line per problem.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, p := range e {
		lines[i] = p.String()
	}
	if len(e) >= MaxProblems {
		lines = append(lines, fmt.Sprintf("the check stopped after %d problems", MaxProblems))
	}
	return strings.Join(lines, "\n")
}

// Report is the result of checking a version and comparing it with another version.
type Report struct {
	// Version is the ID of the checked files.
	Version string `json:"version"`
	// Problems make the version invalid. Tables is then empty.
	Problems Errors `json:"problems,omitempty"`
	// Notes describe how files were read: their encoding, and their hidden and skipped rows.
	Notes  []Problem `json:"notes,omitempty"`
	Tables []Table   `json:"tables,omitempty"`
	// NamedFiles are the files whose names start with # and that the schema reads anyway.
	NamedFiles []string `json:"namedFiles,omitempty"`
}

// Removed returns the number of keys that the version removes.
func (r *Report) Removed() int {
	n := 0
	for _, t := range r.Tables {
		n += t.Removed
	}
	return n
}

// MaxChanges is the number of rows of each [Change] kind that a [Table] lists.
const MaxChanges = 200

// Table describes one table of a version, and how it differs from the other version.
type Table struct {
	Name    string `json:"name"`
	Rows    int    `json:"rows"`
	Added   int    `json:"added"`
	Changed int    `json:"changed"`
	Removed int    `json:"removed"`
	// Reordered is set if rows that both versions have are in another order.
	Reordered bool `json:"reordered,omitempty"`
	// Changes has the removed rows first. The counts above also include rows beyond MaxChanges.
	Changes []Change `json:"changes,omitempty"`
}

// Change is a row that differs.
type Change struct {
	Kind  string `json:"kind"` // "added", "changed" or "removed"
	Key   string `json:"key"`
	Cells []Cell `json:"cells,omitempty"`
}

// Cell is a value that differs. Values are compared after parsing, so 1.50 equals 1.5.
type Cell struct {
	Column string `json:"column"`
	Old    string `json:"old"`
	New    string `json:"new"`
}

// Client has the columns with the tag client.
type Client struct {
	// JSON is an object with the member "version" and one array of rows per table.
	JSON json.RawMessage `json:"json"`
	// Tables describes those arrays.
	Tables []Field `json:"tables"`
}

// Field describes a member of an object in Client.JSON.
type Field struct {
	Name string `json:"name"`
	// Type is "object", "string", "time" (RFC 3339 text, empty for none), "duration" (milliseconds),
	// "bool", or a sized Go number type such as "int32".
	Type   string  `json:"type"`
	List   bool    `json:"list,omitempty"`   // the member is an array of Type
	Fields []Field `json:"fields,omitempty"` // the members of an object
}

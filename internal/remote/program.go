// SPDX-License-Identifier: MIT

package remote

import "strings"

// Program is the program that runs a command: the troupe command, or a game's server.
type Program struct {
	// Name is the name that the operator types.
	Name string
	// Admin is the admin server to use without -to and TROUPE_TO. It may be empty.
	Admin string
}

// Troupe returns the troupe command, which has no default admin server.
func Troupe() Program { return Program{Name: "troupe"} }

// Usage puts the program's name into a help text that is written for the troupe command.
func (p Program) Usage(text string) string { return strings.ReplaceAll(text, "troupe ", p.Name+" ") }

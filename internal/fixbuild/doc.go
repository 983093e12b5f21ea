// SPDX-License-Identifier: MIT

// Package fixbuild makes fixes: it compares the source with that of a program that runs, decides
// function by function what can change there, and builds a plugin with the new code. Package
// hotfix brings that to the program.
//
// The plugin contains the changed packages themselves, so that nothing in them has to be
// exported. In it, functions call the plugin's own, and all data, types included, is the
// program's. That is why what describes data may not change.
//
// A function that the compiler has put into others is fixed there, too (rule HF4): its own list
// says where, since machine code does not always show it.
package fixbuild

import "errors"

// The errors of this package.
var (
	// ErrRefused: the changes cannot come to the program while it runs. Result has the reasons.
	ErrRefused = errors.New("hotfix: this needs a restart")
	// ErrProgram: the program cannot be fixed, or not from here.
	ErrProgram = errors.New("hotfix: no fix for this program")
	// ErrNothing: no function has changed.
	ErrNothing = errors.New("hotfix: no function has changed")
)

// Verdict is what a change means for the program that runs.
type Verdict struct {
	// Do is "fix"; "old" for what keeps its code until the next start, or until it is made anew;
	// and "no" for what forbids the whole fix.
	Do   string
	Name string // as stacks show it: "game.(*Player).damage"
	Why  string
}

// SPDX-License-Identifier: MIT

package flow

import (
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
)

// kind is what a box does.
type kind byte

// The letters are part of saved state, so their meanings must never change.
const (
	kindDo     kind = 'd'
	kindSteps  kind = 's'
	kindFirst  kind = 'f'
	kindAll    kind = 'a'
	kindRace   kind = 'r'
	kindPick   kind = 'p'
	kindRepeat kind = 'n'
	kindWait   kind = 'w'
	kindUntil  kind = 'u'
	kindOn     kind = 'o'
	kindSet    kind = 'v'
	kindFail   kind = 'x'
	kindSub    kind = 'c'
)

// op is a compiled box. The ops of a chart are in one slice, in preorder, so the descendants of an
// op are the ops after it, up to end. Their cells likewise follow its cell, up to cellsEnd.
type op struct {
	kind         kind
	waits        bool // may run for longer than a step
	tidy         bool // fn is called once more when the box is stopped
	tidies       bool // the op or a descendant has tidy set
	end          int32
	parent       int32
	cell         int32 // index of the cell with the op's state, which is 0 unless it is running
	due          int32 // index of the cell with the deadline, if limit is set
	cellsEnd     int32
	next         int32 // in a sequence: the op after success; 0: the next sibling, -1: the end
	other        int32 // the op after a failure; 0: the sequence fails, -1: the end
	bit          uint8 // position among its siblings, for the bit sets of first and all
	limit        int64 // timeout in ms, or 0
	n, m         int64 // do: see actionID; wait: least and most ms; on and repeat: times; set: the variable, and whether it adds
	cron         *troupe.CronSchedule
	call         call                           // do; set: its value is the argument
	act          func(self any, t *Turn) Status // do
	conds        []cond                         // checked when the box starts
	whiles       []cond                         // the suffix of conds that is also checked at every step
	interrupters []interrupter                  // first: its children that have conditions
	until        []cond
	event        *Event
	where        []match
	weights      []float64
	inits        []slot // sub: its variables
	id           string
}

// call is a function with its arguments.
type call struct {
	fn      *Func
	args    []Value
	dynamic []dynamicArg // arguments that are looked up at each call
}

type dynamicArg struct {
	arg         int
	fn          *Func // a value, or
	variable    int32 // the cell of a variable
	from        Type
	param       *Param
	keeps       bool // the value goes into a variable
	least, most *Value
	choices     *choiceSet
}

// interrupter is a child of a selector that can interrupt a later child (FC3).
type interrupter struct {
	child int32
	bit   uint32
	conds []cond
}

// cond is a compiled condition.
type cond struct {
	call     call
	ask      func(self any, t *Turn) bool // call's function, if it returns a bool
	variable int32                        // the cell of a variable, if call has no function
	not      bool
	compare  byte // '=', '>' or '<'; 0 for a boolean condition
	typ      Type
	bound    Value
	name     string // of the function or the variable
}

type match struct {
	field int
	typ   Type
	value Value
}

// slot is a variable: its cell and its first value. The next cell has Value.rest.
type slot struct {
	name string
	typ  Type
	cell int32
	call call // whose only argument is the value
}

// program is a compiled chart. It is immutable.
type program struct {
	chart, version string
	self           string
	asks           bool     // has conditions or actions that must be polled while it runs
	events         []*Event // that its boxes wait for
	limits         bool     // some box has a limit
	ops            []op
	cells          int
	root           int32  // the cell of the first box
	vars           []slot // of the top-level chart; those of subcharts are in op.inits
	byID           map[string]int32
	moved          map[string]string
	turns          sync.Pool // of *Turn
}

// Values of the cell of a running action, besides its actionID. They are part of saved state.
const (
	anyAction     = 1  // saved by a version that did not name the function
	stoppedAction = -1 // the action restarts when the run continues
)

// actionID identifies a function in saved state.
func actionID(name string) int64 { return int64(hash(name)) + 2 }

// continues reports whether a saved action can continue. It cannot if the box now calls another
// function.
func (o *op) continues(saved int64) bool {
	return saved == anyAction || saved == o.n || slices.ContainsFunc(o.call.fn.Was, func(name string) bool { return actionID(name) == saved })
}

// find returns the op of a box, or -1.
func (p *program) find(id string) int32 {
	if i, ok := p.byID[id]; ok {
		return i
	}
	return -1
}

// SPDX-License-Identifier: MIT

package flow

import (
	"slices"
	"sync"

	"github.com/troupe-go/troupe"
)

// kind is what a box does.
type kind byte

// The letters stand in saved state: they never change their meaning.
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

// op is a box as the interpreter has it. All boxes of a chart lie in one slice, in the
// order in which they are drawn, so those inside of a box follow it, up to end; so do
// their cells.
type op struct {
	kind     kind
	waits    bool // may run for longer than a step
	tidy     bool // fn is called once more when the box is stopped
	tidies   bool // something in it is tidy
	end      int32
	parent   int32
	cell     int32 // what it remembers while it runs; 0 is that it does not run
	due      int32 // the cell with the end of limit
	cellsEnd int32
	next     int32 // of a step: where to go when it is done; 0 is on, -1 to the end
	other    int32 // when it has failed; 0 fails the steps
	bit      uint8 // of a child of first or all
	limit    int64 // ms, 0 is none
	n, m     int64 // do: see actionID; wait: least and most ms; on and repeat: times; set: the variable, and whether it adds
	cron     *troupe.CronSchedule
	call     call                           // do; set: its value is the argument
	act      func(self any, t *Turn) Status // do
	conds    []cond                         // asked when it begins
	whiles   []cond                         // the last of them: asked at every step, too
	urgent   []urge                         // first: its children that have questions
	until    []cond
	event    *Event
	where    []match
	weights  []float64
	inits    []slot // sub: its variables
	id       string
}

// call is a function with its arguments.
type call struct {
	fn    *Func
	args  []Value
	looks []look // arguments that are looked up at each call
}

type look struct {
	arg         int
	fn          *Func // a value, or
	variable    int32 // the cell of a variable
	from        Type
	param       *Param
	keeps       bool // the value goes into a variable
	least, most *Value
	choices     *choiceSet
}

// urge is a child of a first that may take over.
type urge struct {
	child int32
	bit   uint32
	conds []cond
}

// cond is a question of a box.
type cond struct {
	call     call
	ask      func(self any, t *Turn) bool // of call, if it says yes or no
	variable int32                        // the cell of a variable, if call has no function
	not      bool
	compare  byte // =, > or <; 0: yes or no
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

// program is a chart that can run. It never changes.
type program struct {
	chart, version string
	self           string
	asks           bool     // has questions or actions that are called again while it runs
	events         []*Event // that its boxes wait for
	limits         bool     // some box has a limit
	ops            []op
	cells          int
	root           int32  // the cell of the first box
	vars           []slot // of the chart itself and of those that were put in
	byID           map[string]int32
	moved          map[string]string
	turns          sync.Pool // of *Turn
}

// Values of the cell of a running action, besides its actionID. They are part of saved state.
const (
	anyAction     = 1  // saved by a version that did not name the function
	stoppedAction = -1 // it begins again when the run goes on
)

// actionID identifies a function in saved state.
func actionID(name string) int64 { return int64(hash(name)) + 2 }

// continues reports whether an action goes on from a saved cell: not if the box calls another function now.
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

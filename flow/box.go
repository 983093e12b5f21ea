// SPDX-License-Identifier: MIT

package flow

// Source is the content of a chart file. [Parse] reads it, and [Format] writes it.
type Source struct {
	Chart string  // the chart's name: the path of the file without .json
	Self  string  // the type whose functions the chart calls, as in Func.Self
	Note  string  // a comment
	Vars  []Named // the chart's variables (numbers and booleans), with their initial values
	// Moved maps the id of a removed box to the id of the box in which saved runs continue (FC6).
	Moved []Named
	Root  *Box // the root of the tree
}

// Box is a node of a chart. Exactly one of the fields from Steps to Sub is set, and gives its type.
// The package comment describes the types.
type Box struct {
	ID     string  // unique in the chart; the editor generates four characters
	Note   string  // a comment
	Off    bool    // disabled: the chart runs as if the box were absent
	Weight float64 // for a child of Pick; 0 means 1, unless ZeroWeight is set
	If     []Ask   // conditions that are checked when the box starts
	While  []Ask   // conditions that are checked when the box starts and at every step
	Within string  // a timeout after which the box fails
	Next   string  // for a child of Steps: the sibling that runs when it is done; "" is the next one
	Else   string  // for a child of Steps: the sibling that runs if it fails; "" fails the sequence

	Steps, First, All, Race, Pick []*Box // the children of a composite box
	Repeat                        *Box   // the child to repeat
	Do                            string // the name of an action
	Wait                          string // a duration, a range of durations, or a cron schedule
	Until                         []Ask  // the conditions to wait for
	On                            string // the name of the event to wait for
	Set                           string // the name of the variable to change
	Fail                          bool   // the box always fails
	Sub                           string // the name of a subchart; its key in the file is "chart"

	With  []Named // the arguments of Do and Sub
	Where []Named // the field values that the event of On must have
	Times int     // 0 means once for On, and forever for Repeat
	To    *Arg    // for Set: the value to assign
	Add   *Arg    // for Set: the amount to add

	ZeroWeight bool // the file has "weight": 0, so Pick never chooses the box
}

// Ask is a condition: a boolean function or variable, or a comparison of a value with a literal.
type Ask struct {
	Ask  string  // the name of a function; either Ask or Var is set
	Var  string  // the name of a variable of the chart
	Not  bool    // negates the condition
	With []Named // the arguments of the function
	// Is, Above and Below compare a variable, or the value that the function returns, with a
	// literal. At most one of them is set.
	Is, Above, Below *Arg
}

// Named is an argument, an event field or a variable, with its value.
type Named struct {
	Name string
	Arg  Arg
}

// Arg is a value in a chart: a literal (a number, a string or a boolean), or a function or variable
// that is read each time the value is needed.
type Arg struct {
	Text   string // the literal; a number is kept as it is written
	Number bool   // Text is a number
	Truth  bool   // Text is true or false
	Get    string // the name of a function that returns the value
	Var    string // the name of a variable that holds the value
}

// children returns the boxes inside of b, in order.
func (b *Box) children() []*Box {
	if b.Repeat != nil {
		return []*Box{b.Repeat}
	}
	for _, list := range [...][]*Box{b.Steps, b.First, b.All, b.Race, b.Pick} {
		if list != nil {
			return list
		}
	}
	return nil
}

// what returns the box's action or type, for messages. It returns "" if the box has no type.
func (b *Box) what() string {
	switch {
	case b.Do != "":
		return b.Do
	case b.Sub != "":
		return b.Sub
	case b.On != "":
		return "on " + b.On
	case b.Set != "":
		return "set " + b.Set
	case b.Wait != "":
		return "wait " + b.Wait
	case b.Until != nil:
		return "until"
	case b.Fail:
		return "fail"
	case b.Repeat != nil:
		return "repeat"
	case b.Steps != nil:
		return "steps"
	case b.First != nil:
		return "first"
	case b.All != nil:
		return "all"
	case b.Race != nil:
		return "race"
	case b.Pick != nil:
		return "pick"
	}
	return ""
}

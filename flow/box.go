// SPDX-License-Identifier: MIT

package flow

// Source is a chart as its file has it. [Parse] reads one, [Format] writes it.
type Source struct {
	Chart string // name: the file's path without .json
	Self  string // the type whose functions it calls, as the palette names it
	Note  string
	Vars  []Named // variables of the chart: numbers and yes or no, with their first values
	// Moved says where saved runs go on that were in a box which is gone: its id, and
	// that of the box that takes its place (FC6).
	Moved []Named
	Root  *Box
}

// Box is a box of a chart. One of Steps to Chart says what it does.
type Box struct {
	ID     string // unique in the chart; four letters in files that an editor writes
	Note   string
	Off    bool    // left out, as if it were not there
	Weight float64 // of a child of pick; 0 is 1, unless ZeroWeight is set
	If     []Ask   // asked when the box begins
	While  []Ask   // asked when it begins and at every step
	Within string  // a time after which the box fails
	Next   string  // of a step: where to go when it is done; "" is the next one
	Else   string  // of a step: where to go when it has failed; "" fails all

	Steps, First, All, Race, Pick []*Box
	Repeat                        *Box
	Do                            string
	Wait                          string
	Until                         []Ask
	On                            string
	Set                           string
	Fail                          bool
	Sub                           string // "chart" in files

	With  []Named // arguments of Do and Sub
	Where []Named // fields of the event of On
	Times int     // of On and Repeat; 0 is once, and for ever
	To    *Arg    // of Set
	Add   *Arg    // of Set

	ZeroWeight bool // the file says "weight": 0, so pick never chooses the box
}

// Ask is a question: a function that answers with yes or no, or a value to compare.
type Ask struct {
	Ask  string // a function, or
	Var  string // a variable of the chart
	Not  bool
	With []Named
	// At most one, for functions that give a value, and for variables.
	Is, Above, Below *Arg
}

// Named is an argument, a field, or a variable.
type Named struct {
	Name string
	Arg  Arg
}

// Arg is a value in a chart: a number, a text, yes or no, or something that is
// looked up whenever it is needed.
type Arg struct {
	Text   string // of a number as it is written, of a text
	Number bool
	Truth  bool // true or false, in Text
	Get    string
	Var    string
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

// what names what the box does, for people; "" if nothing does.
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

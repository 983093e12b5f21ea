// SPDX-License-Identifier: MIT

package flow

import (
	"math"
	"time"
)

// Status is the result of an action, a box or a chart.
type Status uint8

// Results of actions: success, failure, and not finished yet.
const (
	Done Status = iota + 1
	Failed
	Running
)

// String implements fmt.Stringer.
func (s Status) String() string {
	switch s {
	case Done:
		return "done"
	case Failed:
		return "failed"
	case Running:
		return "running"
	case Stopped:
		return "stopped"
	}
	return "none"
}

// Turn describes the step that calls a chart function. It is valid until the function returns.
type Turn struct {
	now      int64 // in ms
	run      *run
	observer stepObserver // nil unless the step is observed
	op       int32
	first    bool
	stopping bool
	passive  bool // running actions are not called
	frozen   bool // loops do not begin their next round
	args     []Value
	own      [maxParams]Value // backs args if they are evaluated at run time
	event    *Event
	what     any
}

// maxParams bounds the parameters of a chart function.
const maxParams = 8

// Now returns the time of the step, in whole milliseconds. While a run catches up, it is the time
// at which the step was due.
func (t *Turn) Now() time.Time { return time.UnixMilli(t.now) }

// First reports whether this call starts the action, rather than continuing a running action.
func (t *Turn) First() bool { return t.first }

// Stopping reports whether the action is being stopped and must only clean up (see //troupe:tidy).
// The action's result is then ignored.
func (t *Turn) Stopping() bool { return t.stopping }

// Ended converts the error of an action to a Status: Done for nil, and Failed otherwise. It logs
// the first error of each box.
func (t *Turn) Ended(err error) Status {
	if err == nil {
		return Done
	}
	if t.run.from != nil {
		t.run.from.failed(t.run.p, t.run.p.ops[t.op].id, err)
	}
	return Failed
}

// Key returns an idempotency key for the action. The key is the same if a crash makes the action
// run again, and different for every other action. Pass it to other actors that must not repeat an
// effect.
func (t *Turn) Key() uint64 {
	r := t.run
	return mix(r.seed ^ mix(uint64(r.serial)<<32|uint64(hash(r.p.ops[t.op].id))))
}

// Bool returns argument i of the call. Bool, Int, Float, Text and Duration are for generated code.
func (t *Turn) Bool(i int) bool { return t.args[i].bits != 0 }

// Int returns argument i.
func (t *Turn) Int(i int) int64 { return int64(t.args[i].bits) }

// Float returns argument i.
func (t *Turn) Float(i int) float64 { return math.Float64frombits(t.args[i].bits) }

// Text returns argument i.
func (t *Turn) Text(i int) string { return t.args[i].text }

// Duration returns argument i.
func (t *Turn) Duration(i int) time.Duration { return time.Duration(t.args[i].bits) }

// mix spreads the bits of x (SplitMix64).
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// hash is FNV-1a.
func hash(text string) uint32 {
	h := uint32(2166136261)
	for i := range len(text) {
		h = (h ^ uint32(text[i])) * 16777619
	}
	return h
}

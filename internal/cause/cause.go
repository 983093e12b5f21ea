// SPDX-License-Identifier: MIT

// Package cause is the interface between the turns in package troupe and the history in package
// orm. It tells history when to look for changes, and which code has made them.
package cause

// Kind is the kind of code that runs on an actor's turn. History stores these names.
type Kind string

// The kinds of causes.
const (
	Handler    Kind = "handler"
	Step       Kind = "step"    // of a transaction
	Job        Kind = "job"     // the step of a job
	Durable    Kind = "durable" // the handler of a durable message
	Timer      Kind = "timer"
	Activate   Kind = "activate"
	Deactivate Kind = "deactivate"
	Edit       Kind = "edit"       // by an operator
	Panic      Kind = "panic"      // code that has panicked, if the actor resumes
	Background Kind = "background" // other code, such as Actor.Do and the callbacks of views
)

// Cause describes the running code. Actors are named as by Ref.String.
type Cause struct {
	Kind    Kind
	Handler string
	From    string   // the actor that has called the handler, or the sender of a durable message
	With    []string // the other participants of a transaction
	Action  string   // see ActionOf
}

// Source is an actor. Call its methods on the actor's turn.
type Source interface {
	// Cause describes the code that is running. It allocates.
	Cause() Cause
}

// Moment is the reason for a call of Observer.Observe.
type Moment uint8

const (
	// TurnEnd is the end of a handler, timer, hook or durable message.
	TurnEnd Moment = iota
	// DurableFailed is the end of a failed durable handler. Its durable messages are withdrawn.
	DurableFailed
	// StepEnd is the end of a step. The turn continues.
	StepEnd
	// BatchEnd follows Attachment.TurnEnd, in which views may have run callbacks.
	BatchEnd
)

// Observer is an attachment that records changes. Its methods run on the actor's turn.
type Observer interface {
	// Bind is called by Actor.Attach.
	Bind(source Source)
	// Observe records the changes since the last call, with the present cause.
	Observe(moment Moment)
	// Skip replaces Observe at the end of a handler that is marked //troupe:nohistory.
	Skip(handler string)
	// Interrupt is called before a handler of a Reentrant actor runs within another. resume is called
	// after the inner handler.
	Interrupt() (resume func())
}

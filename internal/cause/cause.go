// SPDX-License-Identifier: MIT

// Package cause is the interface between the turns in package troupe and the documents in package
// orm. It tells them when a turn begins and ends, and which code has made its changes.
package cause

import "context"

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
	Panic      Kind = "panic"      // only in stored entries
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

// Observer is an attachment that follows the turns, usually for its documents. Its methods run on the actor's turn.
type Observer interface {
	// Bind is called by Actor.Attach.
	Bind(source Source)
	// BeginTurn precedes the code of the game. It does nothing within a turn.
	BeginTurn()
	// CheckTurn returns the reason why the changes of the turn can never be saved. It must precede KeepTurn.
	CheckTurn() error
	// KeepTurn ends the turn, and records its changes in the history. noHistoryHandler is the name of a handler
	// that is marked //troupe:nohistory, or "".
	KeepTurn(noHistoryHandler string)
	// UndoTurn ends the turn, and undoes its changes since its last write.
	UndoTurn()
	// UndoAttempt is UndoTurn for a failed durable handler. It does nothing if the handler's changes were written.
	UndoAttempt()
	// EndStep records the changes of a step in the history. The turn continues.
	EndStep()
	// SaveKeptTurns is the last save of an instance that has panicked. It blocks.
	SaveKeptTurns(ctx context.Context)
	// Interrupt is called before a handler of a Reentrant actor runs within another. resume is called
	// after the inner handler.
	Interrupt() (resume func())
}

// NoDocuments is embedded by an Observer that needs only the ends and the interruptions of turns.
type NoDocuments struct{}

// Bind implements Observer.
func (NoDocuments) Bind(Source) {}

// BeginTurn implements Observer.
func (NoDocuments) BeginTurn() {}

// CheckTurn implements Observer.
func (NoDocuments) CheckTurn() error { return nil }

// UndoAttempt implements Observer.
func (NoDocuments) UndoAttempt() {}

// EndStep implements Observer.
func (NoDocuments) EndStep() {}

// SaveKeptTurns implements Observer.
func (NoDocuments) SaveKeptTurns(context.Context) {}

// SPDX-License-Identifier: MIT

package txn

import "reflect"

// Guard is an attachment that can refuse the durable changes of its actor. Its methods run on the
// actor's turn, all except FinishStep before the handler. An error takes the place of the handler's result.
type Guard interface {
	// AdmitStep gets the struct of a step's arguments, and the other participants as by Ref.String.
	// Its changes of documents are part of the step.
	AdmitStep(args reflect.Value, others []string) error
	// FinishStep follows a step that has succeeded.
	FinishStep() error
	// AdmitAtomic precedes an atomic handler.
	AdmitAtomic() error
	// AdmitDurable precedes a durable message. Its error is ignored for a message that is only skipped.
	AdmitDurable() error
}

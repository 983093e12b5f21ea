// SPDX-License-Identifier: MIT

package txn

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"

	"github.com/troupe-go/troupe/internal/show"
)

// A visit is a transaction of one actor on behalf of a job. It runs one step and stores a receipt.

// ErrSkip is jobs.ErrSkip. The actor's own node recognizes it, so it needs no error code.
var ErrSkip = errors.New("jobs: actor skipped")

// Call is a step without its actor.
type Call struct {
	Kind, Method string
	Args         []byte
	// Shown has the arguments as text, without secrets.
	Shown string
}

// Visit is the request of a visit.
type Visit struct {
	Method string `troupe:"1"`
	Args   []byte `troupe:"2,secret"`
	// Job is the number of the job, and Floor is the lowest number of an open job.
	Job   uint64 `troupe:"3"`
	Floor uint64 `troupe:"4"`
	// Trial rolls the step back and reports its changes. Job and Floor are ignored.
	Trial bool `troupe:"5"`
}

// Outcome is the final result of a visit. Its values cross nodes.
type Outcome uint8

// The outcomes. Only Committed changes the actor.
const (
	Committed Outcome = iota + 1
	Repeated          // the actor has the job's receipt
	Closed            // the job's number is below the actor's floor
	Missing           // the actor has no stored document
	Skipped           // the step returned ErrSkip
	Failed            // the step returned another error, or its result cannot be stored
	Panicked
	Tried // the step of a trial succeeded
)

// Visited is the reply to a Visit.
type Visited struct {
	Outcome Outcome       `troupe:"1"`
	Error   string        `troupe:"2"` // for Failed and Panicked
	Changes []show.Change `troupe:"3"` // for Tried
}

// Visitor is a service of each node. Ref and Step are those of package troupe, which this package cannot import.
type Visitor[Ref, Step any] interface {
	// ParseStep returns the step of a kind that has a name. The arguments are those of Node.Call.
	ParseStep(kind, method string, args ...any) Step
	// ActorOf returns the actor of a step. It is zero for the zero step.
	ActorOf(s Step) Ref
	// DescribeStep checks a step of a virtual kind, and returns it without its actor.
	DescribeStep(s Step) (Call, error)
	// Visit runs a step on an actor and stores a job's receipt in the same commit. After an error the
	// outcome may be unknown, and the visit can be repeated. ErrUnknownMethod means that the actor's node
	// runs a build without the step.
	Visit(ctx context.Context, ref Ref, v Visit) (Visited, error)
}

// Reserver is a service of each node in a cluster. Ref is troupe.Ref, which this package cannot import.
type Reserver[Ref any] interface {
	// Announce publishes a digest of the node's document versions to the cluster. Call it before the node starts.
	Announce(documentVersions uint32)
	// Reserve claims offline actors of one kind for this node, which makes their visits cheaper. It
	// skips the actors that it cannot or must not claim. Call release once, after the visits.
	Reserve(ctx context.Context, actors []Ref) (release func())
}

// Visitable is a Participant that stores receipts.
type Visitable interface {
	Participant
	// Sign adds the receipt of v to the transaction, after Begin. It returns the outcome if the step
	// must not run, and 0 otherwise. It fails if the actor cannot store receipts.
	// documents are the document types of the actor's kind.
	Sign(ctx context.Context, v *Visit, documents []reflect.Type) (Outcome, error)
	// KeepActivation precedes Begin of a transaction that is not a visit. All changes of the instance are
	// saved from then on, also if it was activated for a visit. It fails for an erased player.
	KeepActivation() error
	// InBackground returns the same participant with a Commit that does not occupy the writers of other transactions.
	InBackground() Visitable
	// Describe returns the documents and the unsent durable messages as a JSON object, without secrets.
	Describe() json.RawMessage
}

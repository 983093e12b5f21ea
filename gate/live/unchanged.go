// SPDX-License-Identifier: MIT

package live

import (
	"context"

	"github.com/troupe-go/troupe/internal/cause"
)

// Unchanged declares that the running handler changes nothing in the view's data. The view then omits
// its diff after this turn, unless another turn of the same batch needs it. Call it in frequent
// handlers, such as one that only forwards a move.
//
// If the handler does change the data, clients receive the change after the actor's next other turn.
// A document's change is still saved, and sent at the latest then.
func (v *View) Unchanged() {
	if v.actor == nil {
		return
	}
	if v.turns == nil {
		v.turns = &turnLog{mayDiffer: true} // it has not seen the earlier turns of this batch
		v.actor.Attach(v.turns)
	}
	v.turns.declared = true
}

// A turnLog is the cause.Observer that notes whether a turn has ended without View.Unchanged.
type turnLog struct {
	cause.NoDocuments
	declared  bool // by the running turn
	mayDiffer bool // since the last call of take
}

var _ cause.Observer = (*turnLog)(nil)

// take reports whether the data may have changed since the last call. A nil log reports true.
func (l *turnLog) take() bool {
	if l == nil {
		return true
	}
	mayDiffer := l.mayDiffer
	l.mayDiffer = false
	return mayDiffer
}

// KeepTurn implements cause.Observer.
func (l *turnLog) KeepTurn(string) {
	l.mayDiffer = l.mayDiffer || !l.declared
	l.declared = false
}

// UndoTurn implements cause.Observer. Data outside of documents keeps its changes.
func (l *turnLog) UndoTurn() { l.mayDiffer, l.declared = true, false }

// Interrupt implements cause.Observer. The outer handler's declaration does not cover the inner one.
func (l *turnLog) Interrupt() (resume func()) {
	l.mayDiffer = true
	return func() {}
}

// TurnEnd implements troupe.Attachment.
func (*turnLog) TurnEnd() {}

// Deactivate implements troupe.Attachment.
func (*turnLog) Deactivate(context.Context) error { return nil }

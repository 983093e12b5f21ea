// SPDX-License-Identifier: MIT

// The protocol of transactions: what each participant does on its turn, and its messages.

package troupe

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/cluster/frame"
	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/txn"
)

// txRequest is the call from one participant to the next.
type txRequest struct {
	Steps    []Step   // that have not run; the first is for the receiver
	Prepared [][]byte // the writes of each earlier participant
	Done     []Ref    // the earlier participants, for history; see restoreDone
	visitor  *visitor // nil unless the transaction is a job's visit; not sent
	// batchLimit, if above 0, limits the batch that this request leads, after a larger one has failed. Not sent.
	batchLimit int
}

// endsHere reports whether the receiver is the last participant.
func (r *txRequest) endsHere() bool {
	_, rest := splitSteps(r.Steps)
	return len(rest) == 0
}

// restoreDone adds the earlier participants that a node without history has dropped (H4). They are the
// last callers of the turn t. The call chain cannot replace Done, because it lacks the names of nodes
// and of kinds that this node does not know.
func (r *txRequest) restoreDone(t *runner) {
	if len(r.Done) >= len(r.Prepared) || t.meta == nil {
		return
	}
	callers := t.meta.chain.refs()
	if len(callers) >= len(r.Prepared) {
		r.Done = append(callers[len(callers)-len(r.Prepared):len(callers)-len(r.Done)], r.Done...)
	}
}

// withReserve applies the function withReserve if the receiver is the first participant.
func (r *txRequest) withReserve(ctx context.Context) (context.Context, context.CancelFunc) {
	if len(r.Prepared) > 0 {
		return ctx, func() {}
	}
	if t, ok := ctx.(*turnContext); ok { // deriving from t would start its timer too
		deadline, _ := t.Deadline()
		earlier := &turnContext{cell: t.cell, chain: t.chain}
		earlier.deadline.Store(t.stamped() - int64(reserveOf(deadline)))
		return earlier, earlier.end
	}
	return withReserve(ctx)
}

// txResult is the final outcome of a transaction (X2). An unknown outcome is an error instead.
type txResult struct {
	Committed bool
	// Actor and Method name the step at which the transaction failed.
	Actor  Ref
	Method string
	Cause  error
	// Yielded: an actor has stopped waiting, to end a deadlock. It may still have found a commit.
	Yielded bool
	// Locked: another database session has locked a row, so a later attempt may commit.
	Locked bool
}

// refuse returns the outcome of a transaction that has failed at s.
func (s Step) refuse(cause error) txResult {
	return txResult{Actor: s.to, Method: s.method, Cause: soundError(cause)}
}

// error returns the result of Atomically.
func (r txResult) error() error {
	if r.Committed {
		return nil
	}
	if r.Locked && !errors.Is(r.Cause, txn.ErrLocked) { // it has no code, so only its text crosses nodes
		r.Cause = &remoteError{text: r.Cause.Error(), is: txn.ErrLocked}
	}
	return &CallError{To: r.Actor, Method: r.Method, Err: &notCommittedError{r.Cause}}
}

type notCommittedError struct{ cause error }

func (e *notCommittedError) Error() string { return ErrNotCommitted.Error() + ": " + e.cause.Error() }

// Unwrap returns the cause first, because only the first sentinel of an error crosses nodes.
func (e *notCommittedError) Unwrap() []error { return []error{e.cause, ErrNotCommitted} }

// RolledBack is for txn.RolledBack.
func (*notCommittedError) RolledBack() bool { return true }

// txMethod is a handler that every kind has.
var txMethod = &Method[txRequest, txResult]{
	Name: "transaction", Number: txNumber,
	Invoke: func(ctx context.Context, self any, request *txRequest, result *txResult) (err error) {
		*result, err = txServer(self.(ActorHolder).actorBase().cell).serveSteps(ctx, request)
		return err
	},
	AppendArgs: appendTxRequest, ParseArgs: parseTxRequest,
	AppendReply: appendTxResult, ParseReply: parseTxResult,
}

// txServer is a *cell. The interface avoids an initialization cycle of txMethod.
type txServer interface {
	serveSteps(ctx context.Context, request *txRequest) (txResult, error)
}

// serveSteps handles the call of the previous participant.
func (c *cell) serveSteps(ctx context.Context, request *txRequest) (txResult, error) {
	if s, err := c.kind.node.checkTrust(c.turn.meta, request.Steps); err != nil {
		return s.refuse(err), nil
	}
	if c.kind.stepsLast && request.endsHere() {
		return commitWithWaiting(ctx, c, request)
	}
	c.turnEnd() // the wait may be long, and the save of earlier changes must then be due (P4)
	return c.participate(ctx, request, txWait{node: c.kind.node, holder: c})
}

// checkTrust returns the first step that the sender of m may not call, and the reason. A node must not
// reach a kind through another participant if it may not call that kind itself.
func (n *Node) checkTrust(m *meta, steps []Step) (Step, error) {
	if m == nil {
		return Step{}, nil
	}
	if from, ok := m.remote.(*remoteReply); ok {
		peer := from.link.Peer()
		for _, s := range steps {
			if k := n.kindOf(s.to.Kind); k != nil && !k.trusts(peer.Granted) {
				return s, fmt.Errorf("%w: from node %q with roles %q", ErrAccess, peer.NodeID, peer.Granted)
			}
		}
	}
	return Step{}, nil
}

// splitSteps separates the steps of the first actor from the others.
func splitSteps(steps []Step) (first, rest []Step) {
	n := 1
	for n < len(steps) && steps[n].to == steps[0].to {
		n++
	}
	return steps[:n], steps[n:]
}

// maxReserve limits the part of the deadline, a tenth, that is kept for reporting a rollback.
const maxReserve = 500 * time.Millisecond

// withReserve returns a context that ends early enough to tell the callers of a rollback.
func withReserve(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, deadline.Add(-reserveOf(deadline)))
}

func reserveOf(deadline time.Time) time.Duration { return min(time.Until(deadline)/10, maxReserve) }

// participate runs the first steps of the request, which are those of c, and then the rest of the
// transaction. It returns only when c knows the outcome (X3). After an error, c does not know it and
// its activation ends. w is its wait for the others.
func (c *cell) participate(ctx context.Context, request *txRequest, w txWait) (txResult, error) {
	ctx, cancel := request.withReserve(ctx)
	defer cancel()
	p := participation{cell: c}
	defer p.end() // also after a panic
	if s, err := p.begin(ctx, request); err != nil {
		return s.refuseWrite(err), nil
	}
	if s, err := p.runSteps(ctx, request); err != nil {
		return s.refuse(err), nil
	}
	own, rest := splitSteps(request.Steps)
	writes, err := p.docs.Prepare(ctx)
	next := txRequest{Steps: rest, Prepared: append(slices.Clip(request.Prepared), writes)}
	if err == nil {
		err = c.kind.node.checkTransactionSize(next)
	}
	if err == nil && request.hasPartners() {
		err = p.checkLocks(ctx, writes)
	}
	switch {
	case err != nil:
		return own[0].refuseWrite(err), nil
	case len(rest) > 0:
		next.Done = append(slices.Clip(request.Done), c.ref())
		return p.forward(ctx, next, w)
	}
	return p.commit(ctx, own[0], p.docs, next.Prepared)
}

// checkTransactionSize applies the limit of messages on every node, so that the result does not
// depend on where the participants are.
func (n *Node) checkTransactionSize(request txRequest) error {
	size := 0
	for _, s := range request.Steps {
		size += len(s.to.Kind) + len(s.to.Name) + len(s.method) + len(s.args)
	}
	for _, writes := range request.Prepared {
		size += len(writes)
	}
	if size > n.cfg.MaxMessageBytes {
		return fmt.Errorf("%w: the arguments and documents of the transaction have %d bytes, Config.MaxMessageBytes is %d",
			ErrTooLarge, size, n.cfg.MaxMessageBytes)
	}
	return nil
}

// forwardSteps calls the next participant. An error means an unknown outcome; the result then has
// the cause to report if the transaction is not committed.
func forwardSteps(ctx context.Context, from Caller, request txRequest, w txWait) (txResult, error) {
	next := request.Steps[0]
	if ctx.Err() != nil {
		return next.refuse(contextError(ctx)), nil
	}
	w.steps = request.Steps
	return w.run(ctx, func(ctx context.Context) (txResult, error) {
		result, err := Invoke(ctx, HandleOf(from, next.to), txMethod, request)
		if failed, ok := err.(*CallError); ok { //nolint:errorlint // the error of this call, not of an inner one
			result = next.refuse(failed.Err)
			if err = nil; !failed.SafeToRetry() {
				err = &CallError{To: next.to, Method: next.method, Sent: true, Err: failed.Err}
			}
		}
		return result, err
	})
}

// Decoders of requests and results ignore trailing bytes, so that later versions can append fields.

func appendTxRequest(b []byte, request *txRequest) []byte {
	b = binary.AppendUvarint(b, uint64(len(request.Steps)))
	for _, s := range request.Steps {
		b = appendSized(fields.AppendText(appendTxRef(b, s.to), s.method), s.args)
	}
	b = binary.AppendUvarint(b, uint64(len(request.Prepared)))
	for _, writes := range request.Prepared {
		b = appendSized(b, writes)
	}
	if len(request.Done) > 0 {
		b = binary.AppendUvarint(b, uint64(len(request.Done)))
	}
	for _, ref := range request.Done {
		b = appendTxRef(b, ref)
	}
	return b
}

func parseTxRequest(b []byte, request *txRequest) error {
	r := fields.Reader{Rest: bytes.Clone(b)} // b is the connection's buffer
	for n := r.Uvarint(); n > 0 && !r.Bad; n-- {
		request.Steps = append(request.Steps, Step{to: parseTxRef(&r), method: r.Text(), args: r.Bytes()})
	}
	n := r.Uvarint()
	r.Require(len(request.Steps) > 0 && n < MaxParticipants)
	for ; n > 0 && !r.Bad; n-- {
		request.Prepared = append(request.Prepared, r.Bytes())
	}
	if len(r.Rest) > 0 {
		n = r.Uvarint()
		r.Require(n < MaxParticipants)
	}
	for ; n > 0 && !r.Bad; n-- {
		request.Done = append(request.Done, parseTxRef(&r))
	}
	if r.Bad {
		return frame.ErrMalformed
	}
	return nil
}

// The first byte of an encoded txResult. Zero is neither, so that no damaged reply is an outcome.
const (
	txCommitted = 1 + iota
	txNotCommitted
)

// The optional last byte of a result.
const (
	txYielded = 1 + iota
	txLocked
)

func appendTxResult(b []byte, result *txResult) []byte {
	if result.Committed {
		return append(b, txCommitted)
	}
	b = fields.AppendText(appendTxRef(append(b, txNotCommitted), result.Actor), result.Method)
	b = appendSized(b, appendError(nil, result.Cause))
	if result.Yielded {
		b = append(b, txYielded)
	} else if result.Locked {
		b = append(b, txLocked)
	}
	return b
}

func parseTxResult(b []byte, result *txResult) error {
	r := fields.Reader{Rest: b}
	outcome := r.Byte()
	if result.Committed = outcome == txCommitted; result.Committed {
		return nil
	}
	result.Actor, result.Method, result.Cause = parseTxRef(&r), r.Text(), parseError(r.Bytes())
	if r.Bad || outcome != txNotCommitted {
		return frame.ErrMalformed
	}
	result.Yielded = len(r.Rest) > 0 && r.Rest[0] == txYielded
	result.Locked = len(r.Rest) > 0 && r.Rest[0] == txLocked
	return nil
}

func appendSized(b, data []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(data))), data...)
}

func appendTxRef(b []byte, ref Ref) []byte {
	b = fields.AppendText(fields.AppendText(b, ref.Kind), ref.Node)
	return fields.AppendText(binary.AppendVarint(b, ref.ID), ref.Name)
}

func parseTxRef(r *fields.Reader) Ref {
	return Ref{Kind: r.Text(), Node: r.Text(), ID: r.Varint(), Name: r.Text()}
}

// SPDX-License-Identifier: MIT

// The encoding of transactions between nodes. Decoders ignore trailing bytes, so that later versions
// can append fields.

package troupe

import (
	"bytes"
	"encoding/binary"

	"github.com/troupe-go/troupe/internal/fields"
	"github.com/troupe-go/troupe/internal/frame"
)

func appendTxRequest(b []byte, request *txRequest) []byte {
	b = binary.AppendUvarint(b, uint64(len(request.Steps)))
	for _, s := range request.Steps {
		b = appendSized(fields.AppendText(appendTxRef(b, s.to), s.method), s.args)
	}
	b = binary.AppendUvarint(b, uint64(len(request.Prepared)))
	for _, writes := range request.Prepared {
		b = appendSized(b, writes)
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

func appendTxResult(b []byte, result *txResult) []byte {
	if result.Committed {
		return append(b, txCommitted)
	}
	b = fields.AppendText(appendTxRef(append(b, txNotCommitted), result.Actor), result.Method)
	return appendSized(b, appendError(nil, result.Cause))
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

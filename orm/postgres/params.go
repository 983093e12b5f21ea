// SPDX-License-Identifier: MIT

package postgres

import (
	"encoding/binary"
	"math"
	"sync"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/sqldoc"
)

// params encodes the parameters of a save's statements in PostgreSQL's binary format, into one
// pooled buffer. The driver's own encoding grows a new buffer for every statement, which would be
// the largest cost of a save. The result of an encode method is valid until the next one, or release.
type params struct {
	buf    []byte
	starts []int
	values [][]byte
}

var paramsPool = sync.Pool{New: func() any { return new(params) }}

// maxKeptParams is the capacity, in bytes, above which a buffer is not returned
// to the pool.
const maxKeptParams = 8 << 20

func newParams() *params { return paramsPool.Get().(*params) }

// encodeRow returns the parameters of statements.saveRow.
func (a *params) encodeRow(w *orm.Write) [][]byte {
	a.buf, a.starts = a.buf[:0], a.starts[:0]
	a.oneText(w.Key)
	if w.Mode == orm.Remove {
		return a.cut()
	}
	for _, n := range [...]uint64{w.Token.Generation, w.Token.Epoch, w.Token.Seq, uint64(w.Schema)} {
		a.oneInt(n)
	}
	data := len(a.starts)
	a.oneText("") // w.Data needs no copy
	for i, c := range w.Table.Columns {
		switch c.Kind {
		case orm.ColumnText:
			s, _ := w.Index[i].(string)
			a.oneText(s)
		case orm.ColumnFloat:
			f, _ := w.Index[i].(float64)
			a.oneInt(math.Float64bits(f))
		default:
			n, _ := w.Index[i].(int64)
			a.oneInt(uint64(n))
		}
	}
	values := a.cut()
	values[data] = w.Data // nil is NULL
	for i, v := range w.Index {
		if v == nil {
			values[data+1+i] = nil
		}
	}
	return values
}

func (a *params) oneText(s string) {
	a.starts = append(a.starts, len(a.buf))
	a.buf = append(a.buf, s...)
}

func (a *params) oneInt(v uint64) {
	a.starts = append(a.starts, len(a.buf))
	a.buf = binary.BigEndian.AppendUint64(a.buf, v)
}

// encodeArrays returns the parameters of statements.saveArrays: one array per column, with one
// element per write. writes must not be empty.
func (a *params) encodeArrays(writes []*orm.Write) [][]byte {
	a.buf, a.starts = a.buf[:0], a.starts[:0]
	a.text(writes, func(w *orm.Write) (string, bool) { return w.Key, true })
	if writes[0].Mode == orm.Remove {
		return a.cut()
	}
	a.ints(writes, func(w *orm.Write) uint64 { return w.Token.Generation })
	a.ints(writes, func(w *orm.Write) uint64 { return w.Token.Epoch })
	a.ints(writes, func(w *orm.Write) uint64 { return w.Token.Seq })
	a.ints(writes, func(w *orm.Write) uint64 { return uint64(w.Schema) })
	a.text(writes, func(w *orm.Write) (string, bool) { return sqldoc.Text(w.Data), w.Data != nil })
	for i, c := range writes[0].Table.Columns {
		a.column(writes, i, c.Kind)
	}
	return a.cut()
}

// column appends the array of the index column i. An element is NULL if the write has nil.
func (a *params) column(writes []*orm.Write, i int, kind orm.ColumnKind) {
	switch kind {
	case orm.ColumnText:
		a.text(writes, func(w *orm.Write) (string, bool) { s, _ := w.Index[i].(string); return s, w.Index[i] != nil })
		return
	case orm.ColumnFloat:
		a.begin(writes, pgtype.Float8OID)
	default:
		a.begin(writes, pgtype.Int8OID)
	}
	for _, w := range writes {
		switch v := w.Index[i].(type) {
		case float64:
			a.int64(math.Float64bits(v))
		case int64:
			a.int64(uint64(v))
		default:
			a.null()
		}
	}
}

func (a *params) null() { a.buf = binary.BigEndian.AppendUint32(a.buf, math.MaxUint32) } // the length -1

// release returns a to the pool.
func (a *params) release() {
	clear(a.values[:cap(a.values)])
	if cap(a.buf) <= maxKeptParams {
		paramsPool.Put(a)
	}
}

// begin writes the header of a one-dimensional array that may contain NULLs.
func (a *params) begin(writes []*orm.Write, elem uint32) {
	a.starts = append(a.starts, len(a.buf))
	for _, v := range [...]uint32{1, 1, elem, uint32(len(writes)), 1} {
		a.buf = binary.BigEndian.AppendUint32(a.buf, v)
	}
}

func (a *params) int64(v uint64) {
	a.buf = binary.BigEndian.AppendUint32(a.buf, 8)
	a.buf = binary.BigEndian.AppendUint64(a.buf, v)
}

func (a *params) ints(writes []*orm.Write, of func(*orm.Write) uint64) {
	a.begin(writes, pgtype.Int8OID)
	for _, w := range writes {
		a.int64(of(w))
	}
}

// text appends an array of strings. An element is NULL if of returns false.
func (a *params) text(writes []*orm.Write, of func(*orm.Write) (s string, ok bool)) {
	a.begin(writes, pgtype.TextOID)
	for _, w := range writes {
		s, ok := of(w)
		if !ok {
			a.null()
			continue
		}
		a.buf = binary.BigEndian.AppendUint32(a.buf, uint32(len(s)))
		a.buf = append(a.buf, s...)
	}
}

// cut slices the buffer into values. Call it last, because an append may move
// the buffer.
func (a *params) cut() [][]byte {
	a.values = a.values[:0]
	for i, start := range a.starts {
		end := len(a.buf)
		if i+1 < len(a.starts) {
			end = a.starts[i+1]
		}
		a.values = append(a.values, a.buf[start:end:end])
	}
	return a.values
}

// SPDX-License-Identifier: MIT

// The encoding of prepared writes between nodes. Each write carries the description of its table,
// because the committing node may lack the document type or have another version of it.

package orm

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/fields"
)

func appendTable(b []byte, t *Table) []byte {
	b = binary.AppendUvarint(fields.AppendText(b, t.Name), uint64(len(t.Columns)))
	for _, c := range t.Columns {
		b = append(fields.AppendText(b, c.Name), byte(c.Kind))
	}
	return b
}

// modeBit is where a write's mode begins in the number of its schema.
const modeBit = 32

func appendWrite(b []byte, w *Write) []byte {
	var room [128]byte
	table := appendTable(room[:0], w.Table)
	b = slices.Grow(b, len(table)+len(w.Key)+len(w.Data)+writeOverheadBytes)
	b = append(binary.AppendUvarint(b, uint64(len(table))), table...)
	b = fields.AppendText(b, w.Key)
	for _, n := range [...]uint64{w.Token.Generation, w.Token.Epoch, w.Token.Seq, uint64(w.Mode)<<modeBit | uint64(w.Schema), uint64(len(w.Data))} {
		b = binary.AppendUvarint(b, n)
	}
	b = append(b, w.Data...)
	for _, v := range w.Index {
		switch v := v.(type) {
		case int64:
			b = binary.AppendVarint(b, v)
		case float64:
			b = binary.LittleEndian.AppendUint64(b, math.Float64bits(v))
		case string:
			b = fields.AppendText(b, v)
		}
	}
	return b
}

var errMalformedWrite = fmt.Errorf("%w: malformed write in a transaction", troupe.ErrBadArguments)

// parseGroup decodes the writes of all participants. Their Data refers to prepared.
func (db *DB) parseGroup(prepared [][]byte) (Group, error) {
	group := make(Group, 0, len(prepared))
	rows := make(map[rowKey]bool)
	for _, encoded := range prepared {
		for r := (fields.Reader{Rest: encoded}); len(r.Rest) > 0; {
			table, err := db.txTables.find(db.cfg.Types, r.Bytes())
			if err != nil {
				return nil, err
			}
			w := parseWrite(&r, table)
			if r.Bad {
				return nil, errMalformedWrite
			}
			row := rowKey{table.Name, w.Key}
			if rows[row] {
				return nil, fmt.Errorf("%w: two participants have loaded %s %s", ErrFenced, table.Name, w.Key)
			}
			rows[row], group = true, append(group, w)
		}
	}
	return group, nil
}

func parseWrite(r *fields.Reader, table *Table) Write {
	w := Write{Table: table, Key: r.Text(), Token: Token{r.Uvarint(), r.Uvarint(), r.Uvarint()}}
	schema := r.Uvarint()
	if schema>>modeBit == uint64(Insert) {
		w.Mode, schema = Insert, schema&(1<<modeBit-1)
	}
	r.Require(checkKey(w.Key) == nil && schema <= math.MaxInt32 && max(w.Token.Generation, w.Token.Epoch, w.Token.Seq) <= maxTokenPart)
	w.Schema = int(schema)
	if data := r.Bytes(); len(data) > 0 {
		w.Data = data
	}
	r.Require(w.Mode == Update || w.Data != nil)
	for _, c := range table.Columns {
		switch c.Kind {
		case ColumnInt:
			w.Index = append(w.Index, r.Varint())
		case ColumnFloat:
			w.Index = append(w.Index, math.Float64frombits(r.Uint64()))
		default:
			w.Index = append(w.Index, r.Text())
		}
	}
	return w
}

// tableCache keeps one *Table per description, because stores cache their statements by *Table.
type tableCache struct {
	mu     sync.Mutex
	tables map[string]*Table
}

// maxCachedTables limits the descriptions that other nodes can add.
const maxCachedTables = 4096

// find returns the table with the given description: that of one of own, if possible.
func (c *tableCache) find(own []*Type, description []byte) (*Table, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.tables == nil {
		c.tables = make(map[string]*Table)
		for _, t := range own {
			c.tables[string(appendTable(nil, t.table))] = t.table
		}
	}
	if t := c.tables[string(description)]; t != nil {
		return t, nil
	}
	if len(c.tables) >= len(own)+maxCachedTables {
		return nil, fmt.Errorf("%w: transactions have named more than %d unknown tables", ErrTooLarge, maxCachedTables)
	}
	r := fields.Reader{Rest: description}
	t := &Table{Name: r.Text()}
	r.Require(isIdentifier(t.Name, 40))
	for n := r.Uvarint(); n > 0 && !r.Bad; n-- {
		column := Column{Name: r.Text(), Kind: ColumnKind(r.Byte())}
		r.Require(isIdentifier(column.Name, 60) && strings.HasPrefix(column.Name, "ix_") && column.Kind >= ColumnInt && column.Kind <= ColumnText)
		t.Columns = append(t.Columns, column)
	}
	if r.Bad || len(r.Rest) > 0 {
		return nil, errMalformedWrite
	}
	c.tables[string(description)] = t
	return t, nil
}

// isIdentifier reports whether a store may put name into a statement.
func isIdentifier(name string, maxBytes int) bool {
	return name != "" && len(name) <= maxBytes && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
}

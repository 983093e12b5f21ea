// SPDX-License-Identifier: MIT

package reads

import "github.com/troupe-go/troupe/orm"

// Rows is the result of a batch, by key.
type Rows map[string]Row

// Row is a row whose data the database may have omitted.
type Row struct {
	orm.Row
	// Size is the number of bytes of the stored data.
	Size int
}

// Columns returns the result columns of a batch's SELECT. maxSize is a number or a placeholder.
func Columns(maxSize string) string {
	return "doc_key, generation, epoch, seq, schema_version, CASE WHEN octet_length(data) <= " + maxSize +
		" THEN data END, coalesce(octet_length(data), 0)"
}

// Add reads a result row that has Columns.
func (rows Rows) Add(scan func(...any) error) error {
	var row Row
	var generation, epoch, seq int64
	if err := scan(&row.Key, &generation, &epoch, &seq, &row.Schema, &row.Data, &row.Size); err != nil {
		return err
	}
	row.Token = orm.Token{Generation: uint64(generation), Epoch: uint64(epoch), Seq: uint64(seq)}
	rows[row.Key] = row
	return nil
}

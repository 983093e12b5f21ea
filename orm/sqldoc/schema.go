// SPDX-License-Identifier: MIT

package sqldoc

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// CreateTable returns the statement that creates the table if it is missing.
func (s *Statements) CreateTable() string {
	d := s.Dialect
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE TABLE IF NOT EXISTS %s (\n", s.Quoted())
	fmt.Fprintf(&b, "\tdoc_key %s NOT NULL PRIMARY KEY,\n", d.Key)
	for _, name := range []string{"generation", "epoch", "seq", "schema_version"} {
		fmt.Fprintf(&b, "\t%s %s NOT NULL,\n", name, d.Int)
	}
	fmt.Fprintf(&b, "\tdata %s", d.Data)
	for _, c := range s.Table.Columns {
		b.WriteString(",\n\t" + s.column(c))
	}
	b.WriteString("\n)" + d.TableOptions)
	return b.String()
}

// AddColumn returns the statement that adds an index column.
func (s *Statements) AddColumn(c orm.Column) string {
	return fmt.Sprintf("ALTER TABLE %s ADD COLUMN %s", s.Quoted(), s.column(c))
}

// column returns the definition of an index column. Its default is not NULL, because a node that does not
// know the column would then create documents that no query finds.
func (s *Statements) column(c orm.Column) string {
	zero := "0"
	if c.Kind == orm.ColumnText {
		zero = "''"
	}
	constraint := ""
	if s.Dialect.NotNull == "" {
		constraint = " NOT NULL"
	}
	return fmt.Sprintf("%s %s%s DEFAULT %s", s.Dialect.Quote(c.Name), s.Dialect.typeOf(c.Kind), constraint, zero)
}

func (d *Dialect) typeOf(kind orm.ColumnKind) string {
	switch kind {
	case orm.ColumnFloat:
		return d.Float
	case orm.ColumnText:
		return d.Text
	}
	return d.Int
}

// checkKinds refuses a column whose SQL type belongs to another ColumnKind. It
// accepts any other type, which an operator may have chosen.
func (s *Statements) checkKinds(types map[string]string) error {
	for _, c := range s.Table.Columns {
		has := strings.ToLower(types[c.Name])
		for _, kind := range []orm.ColumnKind{orm.ColumnInt, orm.ColumnFloat, orm.ColumnText} {
			if has != "" && kind != c.Kind && strings.HasPrefix(strings.ToLower(s.Dialect.typeOf(kind)), has) {
				return fmt.Errorf("%w (or drop the index %s and then the column: Open creates both again)",
					c.OtherKind(s.Name, kind), s.IndexName(c))
			}
		}
	}
	return nil
}

// Missing adds the remedy to an error about a missing table or column.
func (s *Statements) Missing(err error) error {
	run := s.CreateTable()
	longest := 0 // use the longest match: ix_gold is a prefix of ix_gold_total
	for _, c := range s.Table.Columns {
		if len(c.Name) > longest && strings.Contains(err.Error(), c.Name) {
			run, longest = s.AddColumn(c), len(c.Name)
		}
	}
	return fmt.Errorf("%w (open the DB with this document type, which creates it, or run: %s)",
		err, strings.Join(strings.Fields(run), " "))
}

// maxIndexName is the length that every database allows.
const maxIndexName = 63

// IndexName returns the unquoted name of the index on a column. A long name ends in a checksum. An
// existing index may have a different name; see Dialect.Indexed.
func (s *Statements) IndexName(c orm.Column) string {
	name := s.Name + "_" + c.Name
	if len(name) <= maxIndexName {
		return name
	}
	sum := fmt.Sprintf("_%08x", crc32.ChecksumIEEE([]byte(name)))
	return strings.ToValidUTF8(name[:maxIndexName-len(sum)], "") + sum
}

// CreateIndex returns the statement that creates the index on a column.
func (s *Statements) CreateIndex(c orm.Column) string {
	return fmt.Sprintf("CREATE INDEX %s ON %s (%s, doc_key)",
		s.Dialect.Quote(s.IndexName(c)), s.Quoted(), s.Dialect.Quote(c.Name))
}

// ReadRow reads a result row of Statements.Read, or of Statements.Find without an
// order.
func ReadRow(read func(...any) error) (orm.Row, error) {
	var row orm.Row
	var generation, epoch, seq int64
	err := read(&row.Key, &generation, &epoch, &seq, &row.Schema, &row.Data)
	row.Token = orm.Token{Generation: uint64(generation), Epoch: uint64(epoch), Seq: uint64(seq)}
	return row, err
}

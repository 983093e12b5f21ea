// SPDX-License-Identifier: MIT

package bulk

import "context"

// Catalog has the columns of existing tables, by the table's name.
type Catalog map[string][]Column

// Column is a result row of a catalog query. Indexed and Type are as in sqldoc.Dialect.
type Column struct {
	Name, Type       string
	NotNull, Indexed bool
}

// Read adds a result row, which has the table's name and the fields of a Column.
func (c Catalog) Read(read func(...any) error) error {
	var table string
	var column Column
	err := read(&table, &column.Name, &column.Type, &column.NotNull, &column.Indexed)
	c[table] = append(c[table], column)
	return err
}

// Columns is a sqldoc.Migrator.Columns.
func (c Catalog) Columns(_ context.Context, table string) (map[string]string, error) {
	types := make(map[string]string)
	for _, column := range c[table] {
		types[column.Name] = column.Type
	}
	return types, nil
}

// Indexed is a sqldoc.Migrator.Indexed.
func (c Catalog) Indexed(_ context.Context, table string) (map[string]bool, error) {
	indexed := make(map[string]bool)
	for _, column := range c[table] {
		indexed[column.Name] = column.Indexed
	}
	return indexed, nil
}

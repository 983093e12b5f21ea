// SPDX-License-Identifier: MIT

// Refilling index columns after a rolling upgrade. Each node of a cluster records its columns in one row. A
// column that a node lacks stops being filled, and one member refills it when all members have it.

package orm

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
)

// clusterIndexesKey is the row of clusterIndexes. Like indexesKey, it sorts after identity.Key.
const clusterIndexesKey = "troupe:indexes:cluster"

type clusterIndexes struct {
	// Nodes has the columns of each member by table. A node writes no table that it does not list.
	Nodes map[string]map[string]columnList `json:"nodes"`
	// Filled has the columns that need no refill.
	Filled columnList `json:"filled"`
}

// isLacking reports whether a node writes the table of a column without that column.
func (r *clusterIndexes) isLacking(column string) bool {
	table, _, _ := strings.Cut(column, " ")
	for _, tables := range r.Nodes {
		if columns, writes := tables[table]; writes && !slices.Contains(columns, column) {
			return true
		}
	}
	return false
}

// join records the tables of a node, and forgets the nodes that are no longer members. It changes nothing for a
// recorded node whose columns are filled, because all nodes call it when a member has left.
func (r *clusterIndexes) join(node string, tables []*Table, members []string) {
	own := make(map[string]columnList)
	for _, t := range tables {
		own[t.Name] = columnsOf(t)
	}
	isRecorded := r.Nodes[node] != nil && maps.EqualFunc(r.Nodes[node], own, slices.Equal)
	if isRecorded && len(columnsOf(tables...).without(r.Filled)) == 0 {
		return
	}
	if r.Nodes == nil { // Open has filled the columns of the first node
		r.Nodes, r.Filled = make(map[string]map[string]columnList), columnsOf(tables...)
	}
	maps.DeleteFunc(r.Nodes, func(name string, _ map[string]columnList) bool { return !slices.Contains(members, name) })
	r.Nodes[node] = own
	r.Filled = slices.DeleteFunc(r.Filled, r.isLacking)
}

// fillerOf returns the member that refills a column, or "" while a member lacks it.
func (r *clusterIndexes) fillerOf(column string) string {
	if r.isLacking(column) {
		return ""
	}
	table, _, _ := strings.Cut(column, " ")
	for _, node := range slices.Sorted(maps.Keys(r.Nodes)) {
		if _, writes := r.Nodes[node][table]; writes {
			return node
		}
	}
	return ""
}

func (s *identityStore) FillClusterIndexes(ctx context.Context, node string, members func() []string) (done bool, err error) {
	tables := s.db.sortedTables()
	join := func(r *clusterIndexes) { r.join(node, tables, members()) }
	record, err := s.updateClusterIndexes(ctx, join)
	if err != nil {
		return false, err
	}
	own := columnsOf(tables...)
	unfilled := own.without(record.Filled)
	due := slices.DeleteFunc(slices.Clone(unfilled), func(column string) bool { return record.fillerOf(column) != node })
	if len(due) == 0 {
		return len(unfilled) == 0, nil
	}
	if err := s.db.refillExcept(ctx, own.without(due)); err != nil {
		return false, err
	}
	record, err = s.updateClusterIndexes(ctx, func(r *clusterIndexes) {
		r.Filled = append(r.Filled.without(due), slices.DeleteFunc(due, r.isLacking)...) // an old node may have returned
	})
	return err == nil && len(own.without(record.Filled)) == 0, err
}

// updateClusterIndexes applies change to the stored record. It writes only a changed record.
func (s *identityStore) updateClusterIndexes(ctx context.Context, change func(*clusterIndexes)) (r clusterIndexes, err error) {
	row, err := s.db.readRow(ctx, s.table, clusterIndexesKey)
	if errors.Is(err, ErrSchema) {
		return r, identity.ErrNoTable
	}
	if err == nil && row.Data != nil {
		err = json.Unmarshal(row.Data, &r)
	}
	if err != nil {
		return r, fmt.Errorf("orm: read %s in %s: %w", clusterIndexesKey, identity.Table, err)
	}
	before, _ := json.Marshal(r) // it has only strings
	change(&r)
	after, _ := json.Marshal(r)
	if bytes.Equal(before, after) {
		return r, nil
	}
	isUnchanged := func(stored []byte) (bool, error) { return bytes.Equal(stored, row.Data), nil }
	_, saved, err := s.db.swapRow(ctx, s.table, private.UnownedRow{Key: clusterIndexesKey, Data: after, MayReplace: isUnchanged})
	if err == nil && !saved {
		err = identity.ErrInterfered
	}
	if err != nil {
		return r, fmt.Errorf("orm: write %s in %s: %w", clusterIndexesKey, identity.Table, err)
	}
	return r, nil
}

func (l columnList) without(other columnList) columnList {
	return slices.DeleteFunc(slices.Clone(l), func(column string) bool { return slices.Contains(other, column) })
}

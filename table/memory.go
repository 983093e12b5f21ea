// SPDX-License-Identifier: MIT

package table

import (
	"archive/zip"
	"bytes"
	"fmt"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/memlimit"
	"github.com/troupe-go/troupe/internal/tablefile"
)

// smallCost is the memory that is used without a check, which takes a garbage collection.
const smallCost = 16 << 20

// reserve refuses work that needs more bytes than the process has left. Otherwise it bounds the
// garbage until the caller calls done.
func reserve(need int64) (done func(), err error) {
	if need < smallCost {
		return func() {}, nil
	}
	if room, limit := memlimit.Room(); need > room {
		return nil, fmt.Errorf("%w: the tables need about %d MiB of memory, but this node has %d MiB left below its limit of %d MiB; make the tables smaller, or raise the limit",
			troupe.ErrTooLarge, need>>20, max(room, 0)>>20, limit>>20)
	}
	return memlimit.Pace(max(need/16, smallCost/2)), nil
}

// loadCost estimates the memory that loading files takes: the rows with their index, their texts
// and lists, and as much again for the garbage collector.
func (s *schema) loadCost(files map[string][]byte) (cost int64) {
	const perRow = 48 // the key, its entry in the index, and the row's origin
	for name, data := range files {
		t, _ := s.tableOf(name, data)
		if t == nil {
			continue
		}
		rows := min(max(bytes.Count(data, []byte("\n")), bytes.Count(data, []byte("\r"))), MaxRows)
		cost += int64(rows)*(int64(t.row.elem.Size())+perRow) + int64(len(data))
		for separator, size := range t.row.elementSizes(map[string]int64{}) {
			cost += int64(bytes.Count(data, []byte(separator))) * size
		}
	}
	return 2 * cost
}

// elementSizes adds the largest element of the lists below f to sizes, by their separator.
func (f *field) elementSizes(sizes map[string]int64) map[string]int64 {
	if separator, _ := firstSeparator(f.sep); f.list && f.inOneCell() {
		sizes[separator] = max(sizes[separator], int64(f.elem.Size()))
	}
	for _, c := range f.fields {
		c.elementSizes(sizes)
	}
	return sizes
}

// convertCost estimates the memory that converting the workbooks among files takes.
func convertCost(files map[string][]byte) (cost int64) {
	for name, data := range files {
		if !tablefile.IsWorkbook(name) {
			continue
		}
		z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			continue // the conversion refuses it at once
		}
		for _, part := range z.File {
			cost += int64(min(part.UncompressedSize64, MaxBytes))
		}
	}
	return 2 * min(cost, MaxBytes)
}

// SPDX-License-Identifier: MIT

package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/cluster/metastore/core"
)

// claimBatch is the most ids that a node claims with one command.
const claimBatch = 256

func playerIDs(from, count int64) []core.ID {
	ids := make([]core.ID, count)
	for i := range ids {
		ids[i] = core.ID{Kind: "player", Key: firstID + (from+int64(i))<<12}
	}
	return ids
}

// costs are the real times of a directory, which virtual time does not charge by itself.
type costs struct {
	apply time.Duration // one claim
	write time.Duration // a snapshot: encode it, sync the file and read it back, as a voter does for a download
	read  time.Duration // decode the snapshot
}

func directory(t *testing.T, b *compare.B, ids int) { measureDirectory(t, b, ids) }

func measureDirectory(t *testing.T, b *compare.B, ids int) (c costs) {
	const sessions, first = 100, 100_000_000 // a log that is a day old has longer indexes
	before, s, index := heapBytes(), core.NewState(), uint64(first)
	apply := func(cmd core.Command) {
		index++
		_, err := s.Apply(index, 1, core.EncodeEntry(cmd))
		compare.Must(err)
	}
	for i := range sessions {
		apply(core.OpenSession{Node: nodeName(i), Incarnation: core.Incarnation{1, byte(i)}, TTL: 5e9})
	}
	begun := time.Now()
	for from := 0; from < ids; from += claimBatch {
		apply(core.ClaimBatch{Session: first + 1 + index%sessions, IDs: playerIDs(int64(from), int64(min(claimBatch, ids-from)))})
	}
	c.apply = time.Since(begun) / time.Duration(ids)
	b.Report("directory_mb", (heapBytes()-before)/1e6)

	begun = time.Now()
	file, err := os.Create(filepath.Join(t.TempDir(), "snapshot"))
	compare.Must(err)
	defer file.Close()
	size, err := s.Snapshot().WriteTo(file)
	compare.Must(err)
	compare.Must(file.Sync())
	_, err = file.ReadAt(make([]byte, size), 0)
	compare.Must(err)
	c.write = time.Since(begun)

	begun = time.Now()
	s, err = core.Restore(io.NewSectionReader(file, 0, size))
	compare.Must(err)
	c.read = time.Since(begun)
	compare.Check("claims", s.ClaimCount(), ids)

	b.Report("snapshot_mb", float64(size)/1e6)
	b.Report("snapshot_write_s", c.write.Seconds())
	b.Report("snapshot_read_s", c.read.Seconds())
	b.Report("apply_ns", float64(c.apply))
	return c
}

func heapBytes() float64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

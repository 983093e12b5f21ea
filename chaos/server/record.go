// SPDX-License-Identifier: MIT

package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// record is the file that lists every handler with its times, for the check of
// leases by intervals (I4). It is written at once, because the process may be
// killed at any time, and appended to by a node's next process.
//
// Beside it are files of text: what actors found, how often something was done,
// and what guests were asked.
type record struct {
	file, finds, tallies, asks *os.File

	notes     atomic.Int64 // heard since the last tally
	inBatches atomic.Int64 // as of the last tally
}

func openRecord(path string) (r *record, err error) {
	r = &record{}
	for suffix, f := range map[string]**os.File{"": &r.file, ".found": &r.finds, ".tally": &r.tallies, ".asked": &r.asks} {
		if *f, err = os.OpenFile(path+suffix, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// found notes a violation.
func (r *record) found(what string) { _, _ = r.finds.WriteString(what + "\n") }

// tally notes that something was done n times.
func (r *record) tally(what string, n int) {
	if n > 0 {
		_, _ = fmt.Fprintln(r.tallies, what, n)
	}
}

// asked notes a request to a guest.
func (r *record) asked(guest int64, life, number uint64, f troupe.Fence) {
	_, _ = fmt.Fprintln(r.asks, uptime(), guest, life, number, f.Generation, f.Epoch)
}

// tallyEvery is how many notes are counted at once.
const tallyEvery = 50

func (r *record) heard() {
	if r.notes.Add(1)%tallyEvery == 0 {
		r.tally("notes", tallyEvery)
	}
}

// handled writes one entry: entity, generation, epoch, begin and end, as five
// numbers of eight bytes.
func (r *record) handled(entity int64, fence troupe.Fence, begin int64) {
	b := make([]byte, 0, 40)
	for _, n := range [...]uint64{uint64(entity), fence.Generation, fence.Epoch, uint64(begin), uint64(uptime())} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	_, _ = r.file.Write(b)
}

// Close closes the files.
func (r *record) Close() error {
	return errors.Join(r.file.Close(), r.finds.Close(), r.tallies.Close(), r.asks.Close())
}

// uptime is the time since the machine started, in nanoseconds. All processes
// share it, and nothing sets it.
func uptime() int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &t)
	return t.Nano()
}

// swapped counts a swap that has resolved a transaction.
func (r *record) swapped(now, next orm.Token) {
	if now == next {
		r.tally("resolved", 1)
	}
}

// batched counts the transactions that this process has committed in batches, of which there are total.
func (r *record) batched(total int64) {
	if last := r.inBatches.Load(); total > last && r.inBatches.CompareAndSwap(last, total) {
		r.tally("batched", int(total-last))
	}
}

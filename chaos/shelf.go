// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// A shelf is an entity with several documents that are saved together: in two
// tables, at once or when it is time to. Transactions append their number to some
// of them, or read some. As with slots, a few clients work on one shelf at a
// time, which is checked when they leave it.
const (
	shelves   = 8
	perShelf  = 3
	shelfDocs = 3
	shelfOps  = 30 // of a client
	shelfBase = int64(3_000_000_000)
	allDocs   = 1<<shelfDocs - 1
	shelfRest = 110 * time.Millisecond
)

// slip is one append, as the server keeps it: by which transaction, in which
// activation, and in which of its turns.
type slip struct {
	Txn  int64 `json:"t"`
	Life int64 `json:"l"`
	Turn int64 `json:"n"`
}

// shelved is a server's answer.
type shelved struct {
	Generation uint64 `json:"generation"`
	Epoch      uint64 `json:"epoch"`
	Node       string `json:"node"`
	Life       int64  `json:"life"`
	Turn       int64  `json:"turn"`
	Now        int64  `json:"now"`
	First      []slip `json:"first"`
	Second     []slip `json:"second"`
	Third      []slip `json:"third"`

	Lists [shelfDocs][]slip `json:"-"`
}

// txn is a transaction, with all its tries. End is 0 while its outcome is
// unknown. It appends or reads, never both: one that is tried again would not be
// atomic in the eyes of its client.
type txn struct {
	Number         int64
	Appends, Reads uint8 // sets of documents, bit by bit
	Durable        bool  // answered when it is durable, not at once
	Start, End     time.Duration
	shelved
}

func (t *txn) String() string {
	if t.Reads != 0 {
		return fmt.Sprintf("read %d", t.Number)
	}
	return fmt.Sprintf("append %d", t.Number)
}

// shelfHistory is all transactions on one shelf.
type shelfHistory struct {
	shelf int64
	txns  []*txn
	end   *txn // reads all, when all others had ended
}

// shelfLog counts what was checked.
type shelfLog struct {
	mu      sync.Mutex
	shelves int
	txns    int
	lost    int           // answered at once, and lost with their activation
	oldest  time.Duration // of those, from the answer to the last one of their activation
	kept    []kept
	next    int64
}

// doTxn repeats t under its own number until it is answered or ctx ends.
func (w *workload) doTxn(ctx context.Context, rng *rand.Rand, shelf int64, t *txn) bool {
	t.Start = w.now()
	body, err := json.Marshal(struct {
		Number         int64
		Appends, Reads uint8
		Durable        bool
	}{t.Number, t.Appends, t.Reads, t.Durable})
	if err != nil {
		w.violate(err)
		return false
	}
	what := fmt.Sprintf("shelf %d", shelf)
	_, ok := w.repeat(ctx, rng, "transaction", what, func(ctx context.Context, node int) error {
		t.shelved = shelved{}
		return w.post(ctx, node, fmt.Sprintf("/txn/%d", shelf), bytes.NewReader(body), &t.shelved)
	})
	if ok {
		t.End, t.Lists = max(w.now(), 1), [shelfDocs][]slip{t.First, t.Second, t.Third}
	}
	return ok
}

// runShelf works on one shelf after the other until ctx ends; what is open then
// may take until last ends.
func (w *workload) runShelf(ctx, last context.Context, n int) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(0x5e1f+n)))
	for ctx.Err() == nil {
		w.shelf.mu.Lock()
		w.shelf.next++
		h := &shelfHistory{shelf: shelfBase + w.shelf.next}
		w.shelf.mu.Unlock()
		var mu sync.Mutex
		var users sync.WaitGroup
		for i := range perShelf {
			mine := rand.New(rand.NewPCG(rng.Uint64(), uint64(i)))
			users.Go(func() {
				for seq := int64(1); seq <= shelfOps && ctx.Err() == nil; seq++ {
					t := randomTxn(mine, int64(i+1)*1000+seq)
					mu.Lock()
					h.txns = append(h.txns, t)
					mu.Unlock()
					if !w.doTxn(last, mine, h.shelf, t) {
						return
					}
					testbed.Pause(ctx, time.Duration(mine.Int64N(int64(2*shelfRest))))
				}
			})
		}
		users.Wait()
		h.end = &txn{Number: -1, Reads: allDocs, Durable: true}
		w.doTxn(last, rng, h.shelf, h.end)
		w.checkShelf(h)
	}
}

// randomTxn appends to or reads one to all documents.
func randomTxn(rng *rand.Rand, number int64) *txn {
	t := &txn{Number: number}
	some := uint8(1 + rng.IntN(allDocs))
	switch rng.IntN(10) {
	case 0, 1, 2:
		t.Reads, t.Durable = some, true
	case 3, 4, 5:
		t.Appends = some
	default:
		t.Appends, t.Durable = some, true
	}
	return t
}

func (w *workload) checkShelf(h *shelfHistory) {
	c := h.check()
	w.shelf.mu.Lock()
	w.shelf.shelves++
	w.shelf.txns += len(h.txns)
	w.shelf.lost += c.lost
	w.shelf.oldest = max(w.shelf.oldest, c.oldest)
	if h.end.End != 0 {
		w.shelf.kept = append(w.shelf.kept, kept{h.shelf, hashLists(h.end.Lists)})
	}
	w.shelf.mu.Unlock()
	for _, err := range c.found {
		w.violate(err)
	}
}

func hashLists(lists [shelfDocs][]slip) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprint(h, lists)
	return h.Sum64()
}

// verifyShelves is verify for shelves.
func (w *workload) verifyShelves(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, verifyFor)
	defer cancel()
	var users sync.WaitGroup
	const readers = 8
	for i := range readers {
		rng := rand.New(rand.NewPCG(w.seed, uint64(0x5e1fe2d+i)))
		users.Go(func() {
			for n := i; n < len(w.shelf.kept); n += readers {
				k, t := w.shelf.kept[n], &txn{Number: -2, Reads: allDocs, Durable: true}
				switch ok := w.doTxn(ctx, rng, k.entity, t); {
				case !ok:
					w.violate(errorf("I13: shelf %d does not answer at the end", k.entity))
				case hashLists(t.Lists) != k.list:
					w.lost(errorf("I6: shelf %d has changed since it was left alone", k.entity))
				}
			}
		})
	}
	users.Wait()
}

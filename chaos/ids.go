// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

const minters = 4

// idLog is the ids that nodes gave.
type idLog struct {
	mu   sync.Mutex
	list []int64
}

// minter collects ids from all nodes (I9).
func (w *workload) minter(ctx context.Context, number int) {
	rng := rand.New(rand.NewPCG(w.seed, uint64(700+number)))
	for ctx.Err() == nil {
		var id int64
		node := w.pick(rng, -1)
		resp, err := w.c.client.Post("http://"+w.c.http(node)+"/id", "", nil)
		if err == nil {
			if resp.StatusCode == 200 && json.NewDecoder(resp.Body).Decode(&id) == nil {
				w.ids.mu.Lock()
				w.ids.list = append(w.ids.list, id)
				w.ids.mu.Unlock()
				w.answered.Add(1)
				w.tally.add("id", Outcome{OK: 1})
			} else {
				w.tally.add("id", Outcome{Failed: 1})
			}
			_ = resp.Body.Close()
		} else {
			w.tally.add("id", Outcome{Failed: 1})
			w.avoid[node].Store(uptime() + int64(avoidFor))
		}
		testbed.Pause(ctx, time.Duration(10+rng.IntN(30))*time.Millisecond)
	}
}

// repeated is I9.
func (l *idLog) repeated() (found []error) {
	slices.Sort(l.list)
	for i := 1; i < len(l.list); i++ {
		if l.list[i] == l.list[i-1] {
			found = append(found, errorf("I9: id %d was given twice", l.list[i]))
		}
	}
	return found
}

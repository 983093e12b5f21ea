// SPDX-License-Identifier: MIT

//go:build unix

package deploys

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

const rivalCount = 8

// A rival trades, searches for matches and submits scores through the routes of internal/proctest/hosting/testdata/rivals.go.
type rival struct {
	t                   *testing.T
	addr, name, partner string

	mu        sync.Mutex
	trades    []string // the confirmed ones
	counts    rivalCounts
	lastError error
}

// rivalCounts has the confirmed actions.
type rivalCounts struct{ trades, seats, scores int }

func startRivals(t *testing.T, url string) (all []*rival, stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var playing sync.WaitGroup
	for i := range rivalCount {
		r := &rival{t: t, addr: strings.TrimPrefix(url, "http://"), name: fmt.Sprint("r", i), partner: fmt.Sprint("r", (i+1)%rivalCount)}
		all = append(all, r)
		playing.Go(func() {
			for round := 0; sleep(ctx, 200*time.Millisecond); round++ {
				r.trade(ctx, fmt.Sprint(r.name, "-", round))
				r.search(ctx)
			}
		})
		playing.Go(func() {
			for sleep(ctx, 200*time.Millisecond) {
				r.score(ctx)
			}
		})
	}
	stop = func() {
		cancel()
		playing.Wait()
	}
	t.Cleanup(stop)
	return all, stop
}

func (r *rival) request(ctx context.Context, action string, result any) error {
	err := proctest.RequestJSON(ctx, http.MethodPost, r.addr+"/rivals/"+r.name+"/"+action, result)
	if err == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastError = err
	return err
}

func (r *rival) progress() (counts rivalCounts, lastError error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts, r.lastError
}

// trade does not retry, so each trade may take effect at most once.
func (r *rival) trade(ctx context.Context, id string) {
	err := r.request(ctx, "trade?with="+r.partner+"&id="+id, new(any))
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.trades = append(r.trades, id)
	r.counts.trades++
}

func (r *rival) search(ctx context.Context) {
	var reply struct{ Seats int }
	err := r.request(ctx, "search", &reply)
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	assert.GreaterOrEqual(r.t, reply.Seats, r.counts.seats, "the seats of %s", r.name)
	r.counts.seats = reply.Seats
}

// score submits one point. After an error, the next call repeats its ID, so the sum is always exact.
func (r *rival) score(ctx context.Context) {
	before, _ := r.progress()
	var entry struct{ Score int }
	err := r.request(ctx, fmt.Sprint("score?id=", before.scores), &entry)
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts.scores++
	assert.Equal(r.t, r.counts.scores, entry.Score, "the points of %s", r.name)
}

// storedRival is a rival's document.
type storedRival struct {
	Key  string
	Data struct {
		Trades []string
		Seats  []struct {
			Match string
			Index int
		}
	}
}

// auditRivals checks that each trade has both sides or none, and each match two players. The rivals must have stopped.
func auditRivals(stored []storedRival, rivals []*rival) (err error) {
	sides, players, seats := map[string][]string{}, map[string][]string{}, map[string][]int{}
	for _, s := range stored {
		for _, id := range s.Data.Trades {
			sides[id] = append(sides[id], s.Key)
		}
		for _, seat := range s.Data.Seats {
			players[seat.Match] = append(players[seat.Match], s.Key)
			seats[seat.Match] = append(seats[seat.Match], seat.Index)
		}
	}
	isPair := func(keys []string) bool { return len(keys) == 2 && keys[0] != keys[1] }
	for _, r := range rivals {
		for _, id := range r.trades {
			if sides[id] == nil {
				err = errors.Join(err, fmt.Errorf("the confirmed trade %s is lost", id))
			}
		}
	}
	for id, keys := range sides {
		if !isPair(keys) {
			err = errors.Join(err, fmt.Errorf("the trade %s has the sides %v", id, keys))
		}
	}
	for match, keys := range players {
		slices.Sort(seats[match])
		if !isPair(keys) || !slices.Equal(seats[match], []int{0, 1}) {
			err = errors.Join(err, fmt.Errorf("the match %s has the players %v in the seats %v", match, keys, seats[match]))
		}
	}
	return err
}

func TestAuditRivals(t *testing.T) {
	for documents, want := range map[string]string{
		`[]`:                                 "is lost",
		`[{"Data": {"Trades": ["t"]}}]`:      "has the sides",
		`[{"Data": {"Trades": ["t", "t"]}}]`: "has the sides",
		`[{"Data": {"Seats": [{}]}}]`:        "has the players",
		`[{"Key": "a", "Data": {"Seats": [{}]}}, {"Data": {"Seats": [{}]}}]`: "in the seats [0 0]",
	} {
		var stored []storedRival
		require.NoError(t, json.Unmarshal([]byte(documents), &stored))
		require.ErrorContains(t, auditRivals(stored, []*rival{{trades: []string{"t"}}}), want, documents)
	}
}

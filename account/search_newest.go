// SPDX-License-Identifier: MIT

// The list of the newest accounts. It is a few rows "4new <time> <account>" in the search index's table, which each node
// writes in the background, so a sign-up needs no further request. A crash can lose the last seconds of the list.
//
// An index of the records' creation times would be exact. But an upgraded game would have to build it before its start,
// which a large table or a dump delays, and a damaged record prevents.

package account

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

const (
	// newestAccount is the index value of the rows. No scan of any release includes it.
	newestAccount int64 = -1
	newestFormat        = "4new %019d %d"
	// keptNewest exceeds maxMatches, because some of the accounts may be erased.
	keptNewest = 2 * maxMatches
	// A node writes after one to two times newestDelay, so that nodes seldom remove the same rows.
	newestDelay = time.Second
)

// signUps has the keys of the last accounts that this node has created. Any goroutine may use it.
type signUps struct {
	changed chan struct{}
	mu      sync.Mutex
	keys    []string
}

func (s *signUps) add(r *record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keys = lastKeys(append(s.keys, fmt.Sprintf(newestFormat, r.Created.UnixNano(), r.ID)))
	s.signal()
}

func (s *signUps) signal() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// mergedWith returns the newest of the own and the stored keys, oldest first. Keys from a clock that was ahead
// count as the oldest, because they would otherwise keep all later accounts out of the list.
func (s *signUps) mergedWith(stored []string, now time.Time) []string {
	s.mu.Lock()
	keys := slices.Concat(s.keys, stored)
	s.mu.Unlock()
	slices.Sort(keys)
	keys = slices.Compact(keys)
	future, _ := slices.BinarySearch(keys, fmt.Sprintf(newestFormat, now.Add(clustertime.Tolerance).UnixNano(), 0))
	return lastKeys(slices.Concat(keys[future:], keys[:future]))
}

func lastKeys(keys []string) []string { return keys[max(0, len(keys)-keptNewest):] }

func (a *Accounts) storedNewest(ctx context.Context) (keys []string, err error) {
	rows, err := a.index.readKeys(ctx, newestAccount)
	for _, row := range rows {
		keys = append(keys, row.Key)
	}
	return keys, err
}

// saveNewestUntilStop makes no request at rest.
func (a *Accounts) saveNewestUntilStop(ctx context.Context) error {
	for isRunning := true; isRunning; {
		select {
		case <-a.signUps.changed:
			isRunning = sleep.For(ctx, newestDelay+rand.N(newestDelay)) // a stop ends the delay, but not the write
		case <-ctx.Done():
			if len(a.signUps.changed) == 0 {
				return nil
			}
			isRunning = false
		}
		if err := a.saveNewest(context.WithoutCancel(ctx)); err != nil {
			a.warn("account: failed to save the list of the newest accounts", "err", err)
			a.signUps.signal()
		}
	}
	return nil
}

func (a *Accounts) saveNewest(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	stored, err := a.storedNewest(ctx)
	if err != nil {
		return err
	}
	wanted := a.signUps.mergedWith(stored, a.clock.Now())
	older := except(stored, wanted)
	older = older[:min(len(older), 2*keptNewest)] // many nodes may have written at once
	return a.index.writeKeys(ctx, newestAccount, except(wanted, stored), older)
}

// newest returns the accounts that have signed up last, newest first. It reads at most keptNewest records.
func (a *Accounts) newest(ctx context.Context) (found matches, err error) {
	stored, err := a.storedNewest(ctx)
	keys := a.signUps.mergedWith(stored, a.clock.Now())
	for i := len(keys) - 1; i >= 0 && len(found) < maxMatches && err == nil; i-- {
		account, failed := a.Get(ctx, accountOf(keys[i][strings.LastIndexByte(keys[i], ' ')+1:]))
		if errors.Is(failed, orm.ErrData) {
			a.warn("account: list of the newest accounts omits a damaged record", "err", failed)
			continue
		}
		err = found.add(match{Account: account, Partial: true}, failed)
	}
	return found, err
}

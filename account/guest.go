// SPDX-License-Identifier: MIT

// A new guest in a cluster, where each wait can be a round trip between zones.

package account

import (
	"cmp"
	"context"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/private"
)

// insertGuestInCluster stores the record of createGuest. At the same time it claims the player, and reads
// whether the ID is free. That read finds an earlier account of the ID both before and after the insert. It
// can miss only one that is created at the same moment, which then refuses the issued token.
func (a *Accounts) insertGuestInCluster(ctx context.Context, r *record, issued string) error {
	for _, c := range r.Characters {
		a.claimer.ClaimAhead(a.Player(c))
	}
	var stored *record
	var unread error
	var reading sync.WaitGroup
	reading.Go(func() { stored, unread = a.read(ctx, r.ID) })
	unsaved := private.Of(a.db).Insert(ctx, troupe.ID(kindAccount, r.ID), r)
	reading.Wait()
	if err := cmp.Or(unsaved, unread); err != nil {
		return err
	}
	if stored.Version != 0 && stored.device(issued) == nil {
		return errBusy // the ID is taken
	}
	return nil
}

// SPDX-License-Identifier: MIT

// Erased players. The record of the account is the only mark of an erasure, so the first load of a player that
// is not stored asks package account. If the player is erased, its visit stays provisional, and any other load fails.

package orm

import (
	"context"
	"fmt"
	"reflect"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/wakeup"
)

var errErased = fmt.Errorf("%w: %w", troupe.ErrNoActor, wakeup.ErrErased)

// isErased reports whether the owner, which has just loaded b, is an erased player. Only its first load reports that.
// A player is not erased while it has a document, or for its handler Erase, which package account may repeat.
func (u *unit) isErased(ctx context.Context, b *binding) (bool, error) {
	isStored := b.key == u.key && b.isStored()
	if isStored || len(u.docs) > 0 || u.actor == nil {
		return false, nil
	}
	askAccounts, hasAccounts := troupe.Service[wakeup.IsErased[troupe.Ref]](u.actor)
	if !hasAccounts || isErasing(u.actor) {
		return false, nil
	}
	erased, err := askAccounts(ctx, u.owner.Ref())
	if err != nil || !erased {
		return false, err
	}
	documents := docfield.Of(reflect.TypeOf(private.StructOf(u.actor)))
	hasOther, err := u.isStored(ctx, docfield.PersistentTypes(documents))
	return !hasOther, err
}

func isErasing(actor *troupe.Actor) bool {
	instances, _ := troupe.Service[private.Instances](actor)
	return instances.(instance.Erasures[troupe.Actor]).IsErasing(actor)
}

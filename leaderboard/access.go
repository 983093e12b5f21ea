// SPDX-License-Identifier: MIT

package leaderboard

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// absentKey is the key of no row. The keys of a board's rows have a slash.
const absentKey = "troupe:absent"

// storeAccess is what the store and the privileges of its user allow.
type storeAccess struct {
	orm.Capabilities
	store orm.Store
	// probe removes absentKey from each table.
	probe orm.Group
	// One of these is set when the database has answered the probe.
	mayRemove, mayNotRemove atomic.Bool
}

func newStoreAccess(db *orm.DB, types []*orm.Type) *storeAccess {
	store := private.Of(db).Store()
	a := &storeAccess{Capabilities: store.Capabilities(), store: store}
	for _, typ := range types {
		a.probe = append(a.probe, orm.Write{Table: typ.Table(), Key: absentKey, Mode: orm.Remove})
	}
	return a
}

// isPlain reports whether boards must write as plain.go describes. The first call makes a request.
func (a *storeAccess) isPlain(ctx context.Context, log *slog.Logger) (bool, error) {
	switch {
	case !a.Inserts || !a.AtomicGroups || a.mayNotRemove.Load():
		return true, nil
	case a.mayRemove.Load():
		return false, nil
	}
	_, err := a.store.Save(ctx, []orm.Group{a.probe})
	switch {
	case err == nil:
		a.mayRemove.Store(true)
		return false, nil
	case !errors.Is(err, identity.ErrForbidden):
		return false, fmt.Errorf("leaderboard: check the privilege DELETE: %w", err)
	}
	known := a.mayNotRemove.Swap(true)
	if !known {
		log.Warn("leaderboard: the database user lacks DELETE, so boards are slower and leave empty rows; grant it and restart", "err", err)
	}
	return true, nil
}

// noteFailure makes the next activation probe again, because the privilege may have been revoked.
func (a *storeAccess) noteFailure() { a.mayRemove.Store(false) }

// SPDX-License-Identifier: MIT

package rollout

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// A node that shuts down cleanly cannot rely on the coordinator to notice: when the whole cluster stops,
// the coordinator may stop first. So each node records its clean shutdown in a document of its own. The
// document is a PartData, because older versions have a table for that type and never use this key.

// keptShutdowns is how many clean shutdowns of a node are remembered.
const keptShutdowns = 8

func shutdownKey(set, node string) string { return set + "/stopped/" + node }

// OnDeactivate records the clean shutdown of the node. It does not run after a crash.
func (h *herald) OnDeactivate(ctx context.Context) error {
	if h.Node().Health().State != "stopping" {
		return nil
	}
	for _, s := range h.sets().all() {
		if s.db == nil || !s.tookVersion.Swap(false) {
			continue
		}
		if err := s.recordShutdown(ctx, h); err != nil {
			h.Logger().Warn("rollout: failed to record clean shutdown", "set", s.name, "node", s.node.Name(), "err", err)
		}
	}
	return nil
}

func (s *Set) recordShutdown(ctx context.Context, owner orm.Owner) error {
	key := shutdownKey(s.name, s.node.Name())
	doc := new(orm.Doc[PartData])
	if err := doc.LoadKey(ctx, owner, key); err != nil {
		return err
	}
	lives := tail(append(strings.Fields(string(doc.Data.Data)), s.startID), keptShutdowns)
	doc.Data = PartData{Of: key, Data: []byte(strings.Join(lives, " "))}
	return doc.Release(ctx)
}

// removeCleanShutdowns removes the recorded crashes that were really clean shutdowns. It checks
// only the entries for which concerns returns true. It does nothing without a database.
func (r *record) removeCleanShutdowns(ctx context.Context, db *orm.DB, concerns func(taken) bool) error {
	if db == nil {
		return nil
	}
	var errs []error
	r.Taken = slices.DeleteFunc(slices.Clone(r.Taken), func(t taken) bool {
		if !t.Died || !concerns(t) {
			return false
		}
		page, err := orm.Find[PartData](ctx, db, orm.Where("Of", orm.Eq, shutdownKey(r.Set, t.Node)))
		errs = append(errs, err)
		return err == nil && len(page.Items) > 0 && slices.Contains(strings.Fields(string(page.Items[0].Data.Data)), t.Born)
	})
	return errors.Join(errs...)
}

// tail returns the last n elements of a list.
func tail[T any](list []T, n int) []T { return list[max(0, len(list)-n):] }

// SPDX-License-Identifier: MIT

package rollout

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
)

// doBaseline marks an entry of record.Acts that Status leaves out.
const doBaseline = "baseline"

type privateHolder = private.Holder[private.Set]

// privateSet implements private.Set.
type privateSet struct{ set *Set }

func (p privateSet) CheckNew(check func(files map[string][]byte) error) { p.set.checkNew = check }

func (p privateSet) AddBaseline(ctx context.Context, id string) error {
	if id == "" || len(id) > idDigits {
		return fmt.Errorf("%w: %.40q is not the ID of a version", ErrConfig, id)
	}
	return p.set.ask(ctx, "AddBaseline", nil, id)
}

// Baselines returns the [ID] of each set of built-in files that the applied versions take into account.
// A build that does not find its own ID has files that no operator has seen. A baseline is kept as
// long as an entry of the history. With a database, Baselines also works before Node.Start.
func (s *Set) Baselines(ctx context.Context) ([]string, error) {
	var ids []string
	err := s.ask(ctx, "Baselines", &ids)
	if err == nil {
		return ids, nil
	}
	if s.db == nil {
		return nil, err
	}
	page, err := orm.Find[record](ctx, s.db, orm.Where("Set", orm.Eq, s.name))
	if err != nil || len(page.Items) == 0 {
		return nil, err
	}
	return page.Items[0].Data.baselines(), nil
}

// AddBaseline serves privateSet.AddBaseline.
func (k *coordinator) AddBaseline(ctx context.Context, id string) error {
	if slices.Contains(k.doc.Data.baselines(), id) {
		return nil
	}
	k.doc.Data.Acts = slices.Clone(k.doc.Data.Acts)
	if k.doc.Data.note(Act{At: time.Now(), By: "rollout", Do: doBaseline, Version: id}); k.db == nil {
		return nil
	}
	return k.doc.Save(ctx)
}

// Baselines serves Set.Baselines.
func (k *coordinator) Baselines(context.Context) ([]string, error) {
	return k.doc.Data.baselines(), nil
}

func (r *record) baselines() (ids []string) {
	for _, a := range r.Acts {
		if a.Do == doBaseline {
			ids = append(ids, a.Version)
		}
	}
	return ids
}

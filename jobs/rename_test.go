// SPDX-License-Identifier: MIT

package jobs_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type renamedData struct {
	World  int32 `orm:"index,was=Realm"`
	Paid   int64
	Outbox orm.Outbox
}

// renamedPlayer is jobtest.Player in a release that has renamed the field Realm.
type renamedPlayer struct {
	troupe.Actor
	doc orm.Doc[renamedData]
}

func (p *renamedPlayer) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }

var renamedCompensate = &troupe.Method[amount, struct{}]{
	Name: "Compensate", Number: 1, Step: true,
	Invoke: func(_ context.Context, self any, a *amount, _ *struct{}) error {
		self.(*renamedPlayer).doc.Data.Paid += a.Gold
		return nil
	},
}

func (*renamedPlayer) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{renamedCompensate}
}

func TestFilterOnARenamedField(t *testing.T) { // J4
	renamed := false
	release := func(_ int, cfg *server.Config) {
		if renamed {
			cfg.Kinds = []troupe.Kind{troupe.Virtual[renamedPlayer]("player")}
			cfg.Documents = []*orm.Type{orm.Document[renamedData](jobtest.Documents()[0].Name())}
		}
	}
	simulate(t, options{players: 20, disk: true, jobs: jobs.Config{Rate: 2}, server: release}, func(t *testing.T, w *world) {
		require.NoError(t, w.pay("before", 1, realm(1)))
		require.NoError(t, jobs.Pause(t.Context(), w.node(), "before"))

		renamed = true
		w.RestartAll()
		require.NoError(t, jobs.Resume(t.Context(), w.node(), "before"))
		w.await("before", jobs.Done)
		step := troupe.StepOf(troupe.HandleOf(w.node(), troupe.ID("player", 0)), renamedCompensate, amount{1})
		for _, name := range []string{"before", "after"} {
			require.NoError(t, jobs.Start(t.Context(), w.node(), name, step, jobs.Over[renamedData](orm.Where("World", orm.Eq, 1))))
		}
		require.NoError(t, jobs.Pause(t.Context(), w.node(), "after"))

		renamed = false
		w.RestartAll()
		require.NoError(t, jobs.Resume(t.Context(), w.node(), "after"))
		w.await("after", jobs.Done)
		require.Equal(t, map[int64]int{0: 10, 2: 10}, w.paid())
	})
}

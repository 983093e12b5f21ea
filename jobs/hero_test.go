// SPDX-License-Identifier: MIT

package jobs_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/internal/jobtest"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

type (
	wallet struct {
		Realm int32 `orm:"index"`
		Gold  int64 `orm:"history"`
	}
	mailbox struct {
		Gold   int64 `orm:"history"`
		Outbox orm.Outbox
	}
	chest struct {
		Gold int64 `orm:"index"`
	}
)

var (
	wallets   = orm.Document[wallet]("wallet")
	mailboxes = orm.Document[mailbox]("mailbox")
	chests    = orm.Document[chest]("chest")
)

const startingGold = 100

// hero has three documents. OnActivate does not load the chest.
type hero struct {
	troupe.Actor
	heroHooks
	wallet  orm.Doc[wallet]
	mailbox orm.Doc[mailbox]
	house   struct{ chest *orm.Doc[chest] }
}

type heroHook = func(ctx context.Context, h *hero) error

type heroHooks struct{ activate, deactivate heroHook }

// OnActivate loads the mailbox first if the id is odd.
func (h *hero) OnActivate(ctx context.Context) error {
	loads := []func(context.Context, orm.Owner) error{h.wallet.Load, h.mailbox.Load}
	if err := errors.Join(loads[h.ID()%2](ctx, h), loads[1-h.ID()%2](ctx, h)); err != nil {
		return err
	}
	if !h.wallet.Exists() {
		h.wallet.Data.Gold = startingGold
	}
	h.heroHooks, _ = troupe.Service[heroHooks](h)
	if h.activate == nil {
		return nil
	}
	return h.activate(ctx, h)
}

func (h *hero) OnDeactivate(ctx context.Context) error {
	if h.deactivate == nil {
		return nil
	}
	return h.deactivate(ctx, h)
}

type amount struct{ Gold int64 }

type heroMethod = troupe.Method[amount, struct{}]

func heroHandler(info troupe.MethodInfo, f func(ctx context.Context, h *hero, gold int64) error) *heroMethod {
	return &heroMethod{MethodInfo: info, Invoke: func(ctx context.Context, self any, a *amount, _ *struct{}) error {
		return f(ctx, self.(*hero), a.Gold)
	}}
}

// addGold fails after its change if gold is negative.
func addGold(_ context.Context, h *hero, gold int64) error {
	h.wallet.Data.Gold += gold
	if gold < 0 {
		return errStep
	}
	return nil
}

var (
	heroPay  = heroHandler(troupe.MethodInfo{Name: "Pay", Number: 1, Step: true, ArgNames: []string{"gold"}}, addGold)
	heroGift = heroHandler(troupe.MethodInfo{Name: "Gift", Number: 2, Durable: true}, addGold)
	heroEarn = heroHandler(troupe.MethodInfo{Name: "Earn", Number: 3}, func(ctx context.Context, h *hero, gold int64) error {
		return errors.Join(addGold(ctx, h, gold), h.wallet.Save(ctx))
	})
	heroRemind = heroHandler(troupe.MethodInfo{Name: "Remind", Number: 4}, func(ctx context.Context, h *hero, gold int64) error {
		return errors.Join(h.send(h.ID(), time.Second, gold), h.wallet.Save(ctx))
	})
	heroClear = heroHandler(troupe.MethodInfo{Name: "Clear", Number: 5}, func(ctx context.Context, h *hero, _ int64) error {
		return h.mailbox.Delete(ctx)
	})
	heroErase = heroHandler(troupe.MethodInfo{Name: "Erase", Number: 6}, func(ctx context.Context, h *hero, _ int64) error {
		return errors.Join(h.mailbox.Delete(ctx), h.wallet.Delete(ctx))
	})
)

func (*hero) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{heroPay, heroGift, heroEarn, heroRemind, heroClear, heroErase}
}

func (h *hero) send(to int64, after time.Duration, gold int64) error {
	return troupe.PostDurable(troupe.HandleOf(h, heroRef(to)), heroGift, time.Now().Add(after), amount{gold})
}

// moveGold is the OnActivate of a release that keeps the gold in another document.
func moveGold(_ context.Context, h *hero) error {
	h.mailbox.Data.Gold += h.wallet.Data.Gold
	h.wallet.Data.Gold = 0
	return nil
}

func heroRef(id int64) troupe.Ref { return troupe.ID("hero", id) }

const heroIdle = 5 * time.Second

// withHeroes returns the options of a world whose jobs read pages of four heroes.
func withHeroes(hooks heroHooks) options {
	return options{jobs: jobs.Config{Rate: 4}, server: func(_ int, cfg *server.Config) {
		cfg.Kinds = append(cfg.Kinds, troupe.Virtual[hero]("hero", troupe.IdleAfter(heroIdle), troupe.PlaceBy(troupe.PlaceLocal)))
		cfg.Documents = append(cfg.Documents, wallets, mailboxes, chests)
		cfg.Parts = append(cfg.Parts, server.Part{Name: "hooks", Setup: func(_ context.Context, s *server.Server) error {
			troupe.Provide(s.Node(), hooks)
			return nil
		}})
	}}
}

func (w *world) putHeroes(typ *orm.Type, doc string, ids ...int64) {
	for _, id := range ids {
		require.NoError(w.t, jobtest.Put(w.t.Context(), w.store, typ, map[string]string{fmt.Sprint("hero/", id): doc}))
	}
}

// putTombstones stores deleted mailboxes that the queue removes after a time.
func (w *world) putTombstones(after time.Duration, ids ...int64) {
	w.putHeroes(mailboxes, fmt.Sprintf(`{"Outbox":{"Deleted":true,"Due":%d}}`, time.Now().Add(after).UnixMicro()), ids...)
}

func (w *world) call(id int64, m *heroMethod, gold int64) {
	w.t.Helper()
	_, err := troupe.Invoke(w.t.Context(), troupe.HandleOf(w.node(), heroRef(id)), m, amount{gold})
	require.NoError(w.t, err)
}

// deliver does what the queue does. Without messages, that is its cleanup.
func (w *world) deliver(id int64, messages ...troupe.Arrival) {
	taken, err := troupe.DeliverLetters(w.t.Context(), w.node(), heroRef(id), messages)
	require.NoError(w.t, err)
	require.Empty(w.t, taken.Failed)
}

func payStep(from troupe.Caller, id, gold int64) troupe.Step {
	return troupe.StepOf(troupe.HandleOf(from, heroRef(id)), heroPay, amount{gold})
}

func (w *world) payHeroes(name string, gold int64, target jobs.Target) {
	require.NoError(w.t, jobs.Start(w.t.Context(), w.node(), name, payStep(w.node(), 0, gold), target))
}

func (w *world) tryHeroes(target jobs.Target) jobs.Trial {
	trial, err := jobs.Try(w.t.Context(), w.node(), payStep(w.node(), 0, 1), target)
	require.NoError(w.t, err)
	for _, s := range trial.Samples {
		require.Empty(w.t, s.Error, s.Actor)
	}
	return trial
}

type purses = map[int64]int64

// gold returns the saved gold of each stored hero.
func (w *world) gold() purses {
	all := purses{}
	addStored(w, all, func(d wallet) int64 { return d.Gold })
	addStored(w, all, func(d mailbox) int64 { return d.Gold })
	addStored(w, all, func(d chest) int64 { return d.Gold })
	return all
}

func addStored[T any](w *world, to purses, gold func(T) int64) {
	page, err := orm.Find[T](w.t.Context(), server.Of(w.node()).DB(), orm.Limit(1000))
	require.NoError(w.t, err)
	for _, found := range page.Items {
		to[found.Ref.ID] += gold(found.Data)
	}
}

// requireNoHero fails if any hero has a row, a history entry or an instance.
func requireNoHero(t *testing.T, w *world) {
	t.Helper()
	require.Empty(t, w.gold())
	require.Empty(t, w.store.Documents("mailbox"))
	for e, err := range history.All(t.Context(), server.Of(w.node()).DB(), time.Time{}, time.Time{}) {
		t.Fatal("history entry:", e, err)
	}
	for i := range w.Size() {
		require.Zero(t, w.Node(i).Active("hero"))
	}
}

// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/troupetest"
)

const startingGold = 100

type heirData struct {
	Gold   int64
	Outbox orm.Outbox
}

// heir saves its starting gold in OnActivate, so that each ordinary activation stores it.
type heir struct {
	troupe.Actor
	doc orm.Doc[heirData]
}

func (h *heir) OnActivate(ctx context.Context) error {
	if err := h.doc.Load(ctx, h); err != nil || h.doc.Exists() {
		return err
	}
	h.doc.Data.Gold = startingGold
	return h.doc.Save(ctx)
}

type payment struct{ From, To, Gold int64 }

type heirMethod = troupe.Method[payment, struct{}]

func heirHandler(info troupe.MethodInfo, f func(context.Context, *heir, payment) error) *heirMethod {
	return &heirMethod{MethodInfo: info, Invoke: func(ctx context.Context, self any, p *payment, _ *struct{}) error {
		return f(ctx, self.(*heir), *p)
	}}
}

func heirOf(from troupe.Caller, id int64) troupe.Handle {
	return troupe.HandleOf(from, troupe.ID("player", id))
}

func addGold(_ context.Context, h *heir, p payment) error {
	h.doc.Data.Gold += p.Gold
	return nil
}

var (
	heirGrant = heirHandler(troupe.MethodInfo{Name: "Grant", Number: 1, Durable: true}, addGold)
	heirBook  = heirHandler(troupe.MethodInfo{Name: "Book", Number: 2, Step: true}, addGold)
	// heirGift returns the gold if its receiver is not stored.
	heirGift = heirHandler(troupe.MethodInfo{Name: "Gift", Number: 3, Durable: true, Existing: true}, func(ctx context.Context, h *heir, p payment) error {
		return troupe.RunIfStored(ctx, h, func(ctx context.Context) error { return addGold(ctx, h, p) }, func(context.Context) error {
			return troupe.PostDurable(heirOf(h, p.From), heirGrant, time.Time{}, p)
		})
	})
	// heirShare sends a grant, a reminder and a gift.
	heirShare = heirHandler(troupe.MethodInfo{Name: "Share", Number: 4}, func(ctx context.Context, h *heir, p payment) error {
		to := heirOf(h, p.To)
		h.doc.Data.Gold -= 3 * p.Gold
		return errors.Join(troupe.PostDurable(to, heirGrant, time.Time{}, p), troupe.PostDurable(to, heirGift, time.Time{}, p),
			troupe.PostDurable(to, heirGrant, time.Now().Add(5*time.Second), p), h.doc.Save(ctx))
	})
	heirErase = &troupe.Method[struct{}, struct{}]{Name: "Erase", Number: 5, Invoke: func(ctx context.Context, self any, _, _ *struct{}) error {
		return self.(*heir).doc.Delete(ctx)
	}}
)

func (*heir) TroupeMethods() []troupe.AnyMethod {
	return []troupe.AnyMethod{heirGrant, heirBook, heirGift, heirShare, heirErase}
}

func heirs(s *server.Config) {
	s.Kinds = []troupe.Kind{troupe.Virtual[heir]("player")}
	s.Documents = []*orm.Type{orm.Document[heirData]("player")}
}

// requireErased sends each form of message from a node to an erased player. The sender loses two gold to dead letters.
func (w *world) requireErased(node *troupe.Node, sender, erased int64) {
	t, ctx := w.t, w.t.Context()
	gold := func(id int64) int64 {
		var data heirData
		stored, err := server.Of(node).DB().Read(ctx, troupe.ID("player", id), &data)
		require.NoError(t, err)
		require.Equal(t, id == sender, stored)
		return data.Gold
	}
	before, dead := gold(sender), len(w.Queue().Dead())
	one := payment{From: sender, To: erased, Gold: 1}

	require.NoError(t, troupe.Post(heirOf(node, erased), heirGrant, one))
	_, err := troupe.Invoke(ctx, heirOf(node, erased), heirGrant, one)
	require.ErrorIs(t, err, troupe.ErrNoActor)
	err = troupe.Atomically(ctx, node, troupe.StepOf(heirOf(node, sender), heirBook, payment{Gold: -1}), troupe.StepOf(heirOf(node, erased), heirBook, one))
	require.ErrorIs(t, err, troupe.ErrNotCommitted)
	require.ErrorIs(t, err, troupe.ErrNoActor)
	_, err = troupe.Invoke(ctx, heirOf(node, sender), heirShare, one)
	require.NoError(t, err)
	time.Sleep(10 * time.Second)

	require.Zero(t, gold(erased))
	require.Equal(t, before-2, gold(sender), "the gift has returned")
	require.Len(t, w.Queue().Dead(), dead+2)
	require.Contains(t, w.Queue().Dead()[dead].Reason, "erased")
}

func TestErasedPlayerStaysErased(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			testlevel.Landing(t, "minutes of a cluster's virtual time")
			restarts := nodes == 1 // three Raft logs on a disk are too slow
			runCluster(t, troupetest.Config{Nodes: nodes, Disk: restarts}, account.Config{Realms: map[string]int{"south": 2}}, heirs, func(t *testing.T, w *world) {
				ann, bob := w.register("ann"), w.register("bob").Account.ID
				for range 2 {
					w.must("character", fields{"token": ann.Token, "realm": "south"})
				}
				both, err := w.accounts().Get(t.Context(), ann.Account.ID)
				require.NoError(t, err)
				require.Len(t, both.Characters, 2)
				for _, id := range []int64{both.Characters[0].Player, bob} { // the second character is never stored
					_, err := troupe.Invoke(t.Context(), heirOf(w.Node(0), id), heirGrant, payment{})
					require.NoError(t, err)
				}
				require.NoError(t, w.accounts().Delete(t.Context(), ann.Account.ID, 0))
				time.Sleep(20 * time.Second)

				for _, c := range both.Characters {
					w.requireErased(w.Node(0), bob, c.Player)
				}
				time.Sleep(3 * time.Minute)
				require.Len(t, w.store.Documents("player"), 1, "no tombstone is left")
				if restarts {
					w.RestartAll()
				}
				for node := range nodes {
					w.requireErased(w.Node(node), bob, both.Characters[0].Player)
				}
				require.Regexp(t, `one-way message dropped.* method=Grant .*the player is erased`, w.logged())
				require.NotContains(t, w.logged(), "activation failed")
			})
		})
	}
}

func TestDeletedPlayerOfALiveAccountIsCreatedAgain(t *testing.T) {
	runGame(t, 1, account.Config{}, heirs, func(t *testing.T, w *world) {
		player := troupe.ID("player", w.register("ann").Account.ID)
		require.NoError(t, w.Node(0).Call(t.Context(), player, "Erase", nil))
		require.NoError(t, w.Node(0).Inspect().Passivate(t.Context(), player))
		time.Sleep(3 * time.Minute)
		require.Empty(t, w.store.Documents("player"))
		_, err := troupe.Invoke(t.Context(), heirOf(w.Node(0), player.ID), heirGrant, payment{})
		require.NoError(t, err)
		require.Len(t, w.store.Documents("player"), 1)
	})
}

// lateLoader has no OnActivate, and loads its document in each handler.
type lateLoader struct {
	troupe.Actor
	album orm.Doc[album]
}

func (l *lateLoader) Collect(ctx context.Context) error {
	if err := l.album.Load(ctx, l); err != nil {
		return err
	}
	l.album.Data.Count++
	return l.album.Release(ctx)
}

func (l *lateLoader) Erase(ctx context.Context) error {
	if err := l.album.Load(ctx, l); err != nil {
		return err
	}
	return l.album.Delete(ctx)
}

func TestErasedPlayerCannotLoadInAHandler(t *testing.T) {
	game := func(s *server.Config) {
		s.Kinds = []troupe.Kind{troupe.Virtual[lateLoader]("player")}
		s.Documents = []*orm.Type{orm.Document[album]("album")}
	}
	runGame(t, 1, account.Config{}, game, func(t *testing.T, w *world) {
		id := w.register("ann").Account.ID
		require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		time.Sleep(30 * time.Second)
		require.Contains(t, w.logged(), "account: erased")
		require.ErrorIs(t, w.Node(0).Call(t.Context(), troupe.ID("player", id), "Collect", nil), troupe.ErrNoActor)
		require.Empty(t, w.store.Documents("album"))
	})
}

// SPDX-License-Identifier: MIT

// The game of the model, and the check of its books.

package mq_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

const purses = 8

type purseData struct {
	// Gold begins at 0, and may be negative.
	Gold int64
	// Sent and Got have the IDs of the ordered gifts by partner, in order. The key 0 has the other gifts.
	Sent, Got map[int64][]int64
	// Prizes has the IDs of the gifts from outside, and Published those of the events.
	Prizes, Published []int64
	Outbox            orm.Outbox
}

type purse struct {
	troupe.Actor
	doc   orm.Doc[purseData]
	model *model
}

type giftSort int

const (
	ordered giftSort = iota
	delayed          // a reminder
	fragile          // becomes a dead letter while model.isBroken is set
	prize            // from Queue.As
)

type gift struct {
	// ID is unique in all rounds.
	ID, From, To int64
	Sort         giftSort
	HasEvent     bool
}

func (g *gift) gold() int64 { return 1 + g.ID%7 }

// lane returns the key of purseData.Sent or Got.
func (g *gift) lane(partner int64) int64 {
	if g.Sort == ordered {
		return partner
	}
	return 0
}

func purseOf(from troupe.Caller, id int64) troupe.Handle {
	return troupe.HandleOf(from, troupe.ID("purse", id))
}

func (p *purse) OnActivate(ctx context.Context) error {
	p.model, _ = troupe.Service[*model](p)
	err := p.doc.Load(ctx, p)
	if d := &p.doc.Data; d.Sent == nil {
		d.Sent, d.Got = map[int64][]int64{0: {}}, map[int64][]int64{0: {}}
	}
	return err
}

func (*purse) TroupeMethods() []troupe.AnyMethod { return []troupe.AnyMethod{give, receive} }

var give = &troupe.Method[gift, struct{}]{
	Name: "Give", Number: 1,
	Invoke: func(ctx context.Context, self any, g *gift, _ *struct{}) error {
		p, at := self.(*purse), time.Time{}
		if g.Sort == delayed {
			at = time.Now().Add(time.Duration(g.ID%20) * time.Second)
		}
		if err := troupe.PostDurable(purseOf(p, g.To), receive, at, *g); err != nil {
			return err
		}
		d := &p.doc.Data
		d.Gold, d.Sent[g.lane(g.To)] = d.Gold-g.gold(), append(d.Sent[g.lane(g.To)], g.ID)
		if g.HasEvent && troupe.PublishDurable(p, "gift", g) == nil {
			d.Published = append(d.Published, g.ID)
		}
		return p.doc.Save(ctx)
	},
}

var receive = &troupe.Method[gift, struct{}]{
	Name: "Receive", Number: 2, Durable: true,
	Invoke: func(_ context.Context, self any, g *gift, _ *struct{}) error {
		p := self.(*purse)
		d := &p.doc.Data
		if d.Gold += g.gold(); g.Sort == prize {
			d.Prizes = append(d.Prizes, g.ID)
		} else {
			d.Got[g.lane(g.From)] = append(d.Got[g.lane(g.From)], g.ID)
		}
		return p.model.troubleWith(g)
	},
}

// troubleWith delays or fails a gift. Only a fragile one fails often enough to become a dead letter.
func (m *model) troubleWith(g *gift) error {
	if g.Sort == fragile && m.isBroken.Load() {
		return errBug
	}
	if g.To != m.troubled.Load() {
		return nil
	}
	m.mu.Lock()
	m.attempts[g.ID]++
	attempt := m.attempts[g.ID]
	m.mu.Unlock()
	switch {
	case attempt >= modelTries-1:
		return nil
	case g.ID%8 == 0 && attempt == 1:
		time.Sleep(7 * time.Second) // the queue parks the gift meanwhile
		return nil
	}
	return errBug
}

func (m *model) handleEvent(_ context.Context, g gift) error {
	if g.Sort == fragile && m.isBroken.Load() {
		return errors.New("the books are closed")
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.handled[g.ID] = true
	return nil
}

// checkBooks compares the saved purses. No message may be pending.
func (m *model) checkBooks() (gifts int) {
	t := m.t
	var all [purses + 1]purseData
	for id := int64(1); id <= purses; id++ {
		_, err := m.anyServer().DB().Read(t.Context(), troupe.ID("purse", id), &all[id])
		require.NoError(t, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	var gold int64
	var sent, got []int64
	prizes := make(map[int64]bool)
	for from := int64(1); from <= purses; from++ {
		d := &all[from]
		for to := int64(1); to <= purses; to++ {
			require.Equal(t, fmt.Sprint(d.Sent[to]), fmt.Sprint(all[to].Got[from]), "the gifts from %d to %d", from, to)
			gifts += len(d.Sent[to])
		}
		gold, sent, got = gold+d.Gold, append(sent, d.Sent[0]...), append(got, d.Got[0]...)
		for _, id := range d.Prizes {
			require.False(t, prizes[id], "prize %d has arrived twice", id)
			prizes[id], gold = true, gold-(&gift{ID: id}).gold()
		}
		for _, id := range d.Published {
			require.True(t, m.handled[id], "event %d is lost", id)
		}
	}
	require.ElementsMatch(t, sent, got, "the reminders and the retried gifts")
	for _, id := range m.confirmedPrizes {
		require.True(t, prizes[id], "prize %d is lost", id)
	}
	require.Zero(t, gold)
	return gifts + len(sent) + len(prizes)
}

// SPDX-License-Identifier: MIT

package recipes

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
)

// The players of a random story. Those from 1 to survivors stay.
const (
	survivors = 3
	erased    = survivors + 1 // is erased in the middle of the story
	unknown   = survivors + 2 // never exists
)

// A story is a random sequence of overlapping calls on a slow database, with crashes and an erasure.
type story struct {
	*world
	*rand.Rand
	clients int64 // players 1 to clients have a session
}

// A call runs on its own goroutine, and may fail. The checks at the end of a story hold for any outcome.
type call func(ctx context.Context) error

func stories(t *testing.T, test func(t *testing.T, s *story)) {
	seeds := uint64(20)
	if !testlevel.IsLong() {
		seeds = 2
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			run(t, func(t *testing.T, w *world) {
				s := &story{world: w, Rand: rand.New(rand.NewPCG(seed, 1)), clients: erased}
				w.erased = troupe.ID("player", erased)
				commit := s.upTo(100 * time.Millisecond)
				w.store.Before = func(context.Context, []orm.Group) error {
					time.Sleep(commit)
					return nil
				}
				w.create(1, 2, 3, erased)
				test(t, s)
				w.absent(0, erased, unknown)
			})
		})
	}
}

func (s *story) upTo(d time.Duration) time.Duration { return time.Duration(s.Int64N(int64(d))) }

// client returns a player who has a session, and anyID any id that a client can name.
func (s *story) client() int64 { return 1 + s.Int64N(s.clients) }
func (s *story) anyID() int64  { return 1 + s.Int64N(unknown) }

// play runs rounds of the calls that next returns, and then waits for the durable messages.
func (s *story) play(next func() call) {
	const rounds, callsPerRound = 8, 6
	erasure, crash := 2+s.IntN(rounds-2), s.IntN(rounds)
	for round := range rounds {
		var calls []call
		if round == erasure {
			s.clients = survivors
			calls = append(calls, s.player(erased).Erase)
		}
		for range callsPerRound {
			calls = append(calls, next())
		}
		s.overlap(calls, round == crash || s.IntN(5) == 0)
		if round == erasure {
			require.NoError(s.t, s.player(erased).Erase(s.t.Context())) // as package account does after a crash
		}
	}
	settle()
}

// overlap starts the calls at random moments, and crashes the node among them if told to.
func (s *story) overlap(calls []call, crash bool) {
	const span = 300 * time.Millisecond
	var running sync.WaitGroup
	for _, c := range calls {
		delay := s.upTo(span)
		running.Go(func() {
			time.Sleep(delay)
			_ = c(s.t.Context())
		})
	}
	if crash {
		time.Sleep(s.upTo(span))
		s.crash()
	}
	running.Wait()
	if crash {
		s.start()
	}
}

// total returns the count of each item that the survivors own or have in their inboxes.
func (s *story) total() map[string]int64 {
	sum := map[string]int64{}
	for id := int64(1); id <= survivors; id++ {
		d, _ := s.stored(id)
		require.GreaterOrEqual(s.t, d.Gold, int64(0), "gold of player %d", id)
		sum["gold"] += d.Gold
		for item, count := range d.Items {
			require.GreaterOrEqual(s.t, count, int64(0), "%s of player %d", item, id)
			sum[item] += count
		}
		for _, mail := range s.mails(id) {
			sum[mail.Attachment.Item] += mail.Attachment.Count
		}
	}
	return sum
}

// give grants goods, and saves them.
func (s *story) give(id int64, goods ...Goods) {
	for _, g := range goods {
		require.NoError(s.t, s.player(id).Grant(s.t.Context(), g))
	}
	s.create(id)
}

func TestRandomDailyClaims(t *testing.T) {
	stories(t, func(t *testing.T, s *story) {
		for day := int64(1); day <= 2; day++ {
			s.play(func() call { return s.player(s.client()).ClaimDaily })
			for id := int64(1); id <= survivors; id++ {
				if err := s.player(id).ClaimDaily(t.Context()); err != nil {
					require.ErrorIs(t, err, ErrClaimed)
				}
				s.owns(id, 100*day, 0)
			}
			s.outage(24 * time.Hour)
		}
	})
}

// TestRandomMail: the erased player claims nothing and pays in silver, so no gold may disappear.
func TestRandomMail(t *testing.T) {
	shortenMailLifetime(t)
	stories(t, func(t *testing.T, s *story) {
		for id := int64(1); id <= survivors; id++ {
			s.give(id, gold(20))
		}
		s.give(erased, Goods{"silver", 20})
		var confirmed sync.Map // by the item of a purchase
		purchases := 0
		s.play(func() call {
			from, to, mail := s.client(), s.anyID(), 1+s.Int64N(5)
			player, recipient := s.player(from), s.player(to)
			attachment := []Goods{{}, gold(1), gold(7)}[s.IntN(3)]
			switch action := s.IntN(4); {
			case from == erased:
				attachment = Goods{"silver", 1}
			case action == 0:
				return func(ctx context.Context) error { return player.ClaimMail(ctx, mail) }
			case action == 1:
				purchases++
				item := fmt.Sprint("purchase ", purchases)
				return func(ctx context.Context) error {
					err := recipient.ReceiveMail(ctx, Mail{Attachment: Goods{item, 1}})
					confirmed.Store(item, err == nil && to <= survivors)
					return err
				}
			}
			return func(ctx context.Context) error { return player.WriteMail(ctx, to, "hello", attachment) }
		})
		for _, wait := range []time.Duration{0, mailLifetime} {
			time.Sleep(wait)
			total := s.total()
			require.EqualValues(t, 20*survivors, total["gold"])
			for item, ok := range confirmed.Range {
				if count := total[item.(string)]; ok.(bool) || count != 0 {
					require.EqualValues(t, 1, count, item)
				}
			}
		}
	})
}

// TestRandomTrades: every item costs 10 gold. The erased player sells shields, so no sword may disappear.
func TestRandomTrades(t *testing.T) {
	stories(t, func(t *testing.T, s *story) {
		for id := int64(1); id <= erased; id++ {
			s.give(id, gold(20), sword, Goods{"shield", 1})
		}
		s.play(func() call {
			from, to := s.anyID(), 1+s.Int64N(survivors)
			seller, buyer := s.player(from), s.player(to)
			offer := Offer{Seller: from, Buyer: to, Number: 1 + s.Int64N(3), Goods: sword, Price: gold(10)}
			if from == erased {
				offer.Goods.Item = "shield"
			}
			hasSession := from <= s.clients
			if hasSession && s.IntN(5) == 0 {
				return seller.CancelTrade
			}
			return func(ctx context.Context) (err error) {
				if hasSession {
					offer, err = seller.OfferTrade(ctx, to, offer.Goods, offer.Price)
				}
				if err != nil {
					return err
				}
				return buyer.AcceptTrade(ctx, offer)
			}
		})
		require.EqualValues(t, survivors, s.total()["sword"])
		for id := int64(1); id <= survivors; id++ {
			d, _ := s.stored(id)
			require.EqualValues(t, 40, d.Gold+10*(d.Items["sword"]+d.Items["shield"]), "player %d", id)
		}
	})
}

func TestRandomFriends(t *testing.T) {
	stories(t, func(t *testing.T, s *story) {
		s.play(func() call {
			player, other, add := s.player(s.client()), s.anyID(), s.IntN(3) > 0
			return func(ctx context.Context) error { return player.SetFriend(ctx, other, add) }
		})
		for a := int64(1); a <= unknown; a++ {
			for b := int64(1); b <= unknown; b++ {
				one, _ := s.stored(a)
				other, _ := s.stored(b)
				require.Equal(t, one.Added[b], other.AddedBy[a], "player %d has added player %d", a, b)
			}
		}
	})
}

func TestRandomGuilds(t *testing.T) {
	names := []string{"Diggers", "Miners"}
	stories(t, func(t *testing.T, s *story) {
		s.play(func() call {
			player, other, name, action := s.player(s.client()), s.anyID(), names[s.IntN(2)], s.IntN(5)
			return func(ctx context.Context) error {
				if action == 0 {
					return player.RemoveMember(ctx, other)
				}
				return player.JoinGuild(ctx, name, action == 1)
			}
		})
		for _, name := range names {
			members, err := GuildNamed(s.node, name).Members(t.Context())
			require.NoError(t, err)
			for id := int64(1); id <= unknown; id++ {
				d, _ := s.stored(id)
				require.Equal(t, d.Guild == name, slices.Contains(members, id), "player %d in %s", id, name)
			}
		}
	})
}

// TestRandomPayments: payments and refunds arrive in any order, and the provider repeats each until it succeeds.
func TestRandomPayments(t *testing.T) {
	stories(t, func(t *testing.T, s *story) {
		notify := func(p payment) call {
			apply := s.player(p.Player).Fulfill
			if p.Refund {
				apply = s.player(p.Player).Refund
			}
			return func(ctx context.Context) error { return apply(ctx, p.Order, p.Goods) }
		}
		sent := map[payment]bool{}
		s.play(func() call {
			order := s.IntN(5)
			p := payment{Order: fmt.Sprint(order), Player: s.anyID(), Goods: gold(1 << order), Refund: s.IntN(4) == 0}
			sent[p] = true
			return notify(p)
		})
		want := map[int64]int64{}
		for p := range sent {
			if err := notify(p)(t.Context()); p.Player > survivors {
				require.ErrorIs(t, err, ErrNotFound)
			} else {
				require.NoError(t, err)
			}
			refund := p
			refund.Refund = true
			if !sent[refund] {
				want[p.Player] += p.Goods.Count
			}
		}
		s.outage(time.Second)
		for id := int64(1); id <= survivors; id++ {
			s.owns(id, want[id], 0)
		}
	})
}

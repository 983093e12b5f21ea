// SPDX-License-Identifier: MIT

package roommodel

import (
	"context"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash/bots"
)

// TestStakesWithAttachedClients is TestStakes in which half of the logins are of attached clients.
func TestStakesWithAttachedClients(t *testing.T) {
	eachSeed(t, 1, inMemory, func(m *model) {
		m.hasAttachedClients = true
		newStakes(m).run()
	})
}

// cashPlayer and cashTable are the requests that both kinds of client have.
type (
	cashPlayer interface {
		Sit(ctx context.Context, way, target string) error
		Tables(ctx context.Context) ([]bots.Listing, error)
		Leave(ctx context.Context) error
		CreateParty(ctx context.Context) (string, error)
		JoinParty(ctx context.Context, code string) error
		LeaveParty(ctx context.Context) error
		BuyChips(ctx context.Context, gold int64) error
		BuyLate(ctx context.Context, gold int64, delay time.Duration) error
		WagerLate(ctx context.Context, chips int64, delay time.Duration, bySeatNumber bool) error
	}
	cashTable interface {
		Wager(ctx context.Context, player, chips int64) error
		SendWager(player, chips int64) error
		Score(ctx context.Context, player, points int64) error
		SendScore(player, points int64) error
		TakeBack(ctx context.Context, player int64) error
		Fumble(ctx context.Context) error
		BanNext(ctx context.Context) error
		Admit(ctx context.Context, access int32) error
	}
)

// cashScreenLocked is device.cashScreen.
func (c *attachedClient) cashScreenLocked() screen {
	at := &c.purse.At
	s := screen{searching: at.Searching, playing: at.Playing, party: at.Party.Code, paused: at.Paused, code: at.Code, gold: c.purse.Gold}
	if at.Room != "" {
		s.at = troupe.Name(at.Kind, at.Room)
	}
	if members := c.infos[at.Room].Members; at.Playing && int(at.Seat) < len(members) {
		s.chips = members[at.Seat].Stake
	}
	return s
}

// attachedCash implements cashPlayer and cashTable.
type attachedCash struct{ *attachedClient }

func (c attachedCash) Sit(ctx context.Context, way, target string) error {
	return c.do(ctx, "sit", cash.Request{Way: way, Target: target})
}

func (c attachedCash) Tables(ctx context.Context) (tables []bots.Listing, err error) {
	err = c.call(ctx, "tables", cash.Request{}, &tables)
	return tables, err
}

func (c attachedCash) JoinParty(ctx context.Context, code string) error {
	return c.do(ctx, "joinParty", cash.Request{Target: code})
}

func (c attachedCash) BuyChips(ctx context.Context, gold int64) error {
	return c.do(ctx, "buy", cash.Request{Amount: gold})
}

func (c attachedCash) BuyLate(ctx context.Context, gold int64, delay time.Duration) error {
	return c.do(ctx, "buyLate", cash.Request{Amount: gold, Delay: delay})
}

func (c attachedCash) WagerLate(ctx context.Context, chips int64, delay time.Duration, bySeatNumber bool) error {
	return c.do(ctx, "wagerLate", cash.Request{Amount: chips, Delay: delay, BySeatNumber: bySeatNumber})
}

func (c attachedCash) Wager(ctx context.Context, player, chips int64) error {
	return c.do(ctx, "wager", cash.Request{Player: player, Amount: chips})
}

func (c attachedCash) SendWager(player, chips int64) error {
	return c.write("sendWager", cash.Request{Player: player, Amount: chips}, nil)
}

func (c attachedCash) Score(ctx context.Context, player, points int64) error {
	return c.do(ctx, "score", cash.Request{Player: player, Amount: points})
}

func (c attachedCash) SendScore(player, points int64) error {
	return c.write("sendScore", cash.Request{Player: player, Amount: points}, nil)
}

func (c attachedCash) TakeBack(ctx context.Context, player int64) error {
	return c.do(ctx, "takeBack", cash.Request{Player: player})
}

func (c attachedCash) Fumble(ctx context.Context) error { return c.do(ctx, "fumble", cash.Request{}) }

func (c attachedCash) BanNext(ctx context.Context) error { return c.do(ctx, "ban", cash.Request{}) }

func (c attachedCash) Admit(ctx context.Context, access int32) error {
	return c.do(ctx, "admit", cash.Request{Amount: int64(access)})
}

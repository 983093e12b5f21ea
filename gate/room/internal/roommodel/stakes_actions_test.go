// SPDX-License-Identifier: MIT

// What the players of package cash do.

package roommodel

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash/bots"
)

func (s *stakes) choices(a action) []choice {
	if a.device == nil {
		return []choice{{6, action.login}, {1, action.disturbPlayer}, {4, action.wait}}
	}
	anywhere := []choice{
		{2, action.login},
		{1, action.tunnel},
		{1, action.depart},
		{4, action.disturbPlayer},
		{1, s.disturbDirectory},
		{1, action.failResults},
		{1, s.sit},
		{1, s.buy},
		{1, s.bet},
		{3, s.quitParty},
	}
	switch {
	case a.screen.playing && a.screen.paused:
		return append(anywhere, []choice{{60, action.wait}, {4, s.cashOut}, {5, s.buy}, {5, s.bet}, {3, action.disturbRoom}}...)
	case a.screen.playing && a.screen.at.Kind == "table":
		return append(anywhere, []choice{
			{36, s.bet},
			{12, s.buy},
			{6, s.buyLate},
			{8, s.cashOut},
			{8, s.fumble},
			{2, s.ban},
			{4, s.admit},
			{2, action.abort},
			{6, action.disturbRoom},
			{4, s.betLate},
			{4, s.takeBack},
			{10, s.score},
		}...)
	case a.screen.playing:
		return append(anywhere, []choice{{50, action.wait}, {8, s.cashOut}, {1, action.abort}, {6, action.disturbRoom}}...)
	case a.screen.searching:
		return append(anywhere, []choice{{50, action.wait}, {6, s.cashOut}}...)
	default:
		return append(anywhere, []choice{{70, s.sit}, {10, s.gather}}...)
	}
}

func (a action) cashPlayer() cashPlayer {
	if c := a.device.attached; c != nil {
		return attachedCash{c}
	}
	return bots.NewPlayerClient(a.device.session)
}

func (a action) cashTable() cashTable {
	if c := a.device.attached; c != nil {
		return attachedCash{c}
	}
	return bots.NewTableClient(a.device.session)
}

// amount is sometimes one that the game must refuse.
func (a action) amount() int64 {
	if a.random.IntN(8) == 0 {
		return pick[int64](a.random, -5, 0, 500, 1<<63-1)
	}
	return 1 + a.random.Int64N(40)
}

var joinRefusals = map[int32]string{
	room.ErrFull.Code: "full", room.ErrLocked.Code: "locked", room.ErrBanned.Code: "banned", room.ErrPaused.Code: "paused",
	cash.ErrNoGold.Code: "no gold", cash.ErrRefused.Code: "by the rules",
}

func (s *stakes) sit(a action) {
	way := pick(a.random, cash.ByPlay, cash.ByPlay, cash.ByKey, cash.ByKey, cash.ByCode, cash.ByCode, cash.ByList, cash.ByBackfill, cash.ByBackfill, cash.ByOpening)
	var target string
	switch way {
	case cash.ByKey:
		target = a.recent(&s.tableKeys)
	case cash.ByCode:
		target = a.recent(&s.tableCodes)
	case cash.ByList:
		tables, err := a.cashPlayer().Tables(a.ctx)
		a.report("list", err)
		if len(tables) == 0 {
			return
		}
		target = pick(a.random, tables...).Key
	}
	err := a.cashPlayer().Sit(a.ctx, way, target)
	a.report(fmt.Sprintf("sit by %s %s", way, target), err)
	refusal, known := joinRefusals[codeOf(err)]
	a.ledger.with(func() { a.ledger.countIf(known, "join refused: "+refusal) })
}

// share tells the other people the key and the code of the player's table.
func (s *stakes) share(a action) {
	if a.screen.code != "" {
		a.ledger.with(func() {
			s.tableKeys, s.tableCodes = append(s.tableKeys, a.screen.at.Name), append(s.tableCodes, a.screen.code)
		})
	}
}

// gather joins the party of a person who is waiting, or else creates one and waits. The party then looks for seats.
func (s *stakes) gather(a action) {
	select {
	case code := <-s.invitations:
		a.report("join "+code, a.cashPlayer().JoinParty(a.ctx, code))
		s.sit(a)
		return
	default:
	}
	code, err := a.cashPlayer().CreateParty(a.ctx)
	a.report("create the party "+code, err)
	if err != nil {
		return
	}
	select {
	case s.invitations <- code:
		time.Sleep(pick(a.random, 20*time.Millisecond, time.Second))
	case <-a.ctx.Done():
	}
}

func (s *stakes) quitParty(a action) { a.report("quit the party", a.cashPlayer().LeaveParty(a.ctx)) }

func (s *stakes) cashOut(a action) {
	err := a.cashPlayer().Leave(a.ctx)
	a.report("leave", err)
	a.ledger.with(func() { a.ledger.countIf(err == nil && a.screen.paused, "left during a pause") })
}

func (s *stakes) bet(a action) {
	s.share(a)
	chips := a.amount()
	if s.books.build.Zones && a.random.IntN(2) == 0 { // a player without chips can make this bet
		chips = 0
	}
	a.report("bet", a.cashTable().Wager(a.ctx, a.id, chips))
}

func (s *stakes) takeBack(a action) { a.report("take back", a.cashTable().TakeBack(a.ctx, a.id)) }

func (s *stakes) score(a action) {
	for range pick(a.random, 0, 3) {
		a.report("score, one-way", a.cashTable().SendScore(a.id, 1+a.random.Int64N(1<<40)))
	}
	a.report("score", a.cashTable().Score(a.ctx, a.id, 1+a.random.Int64N(1<<40)))
}

// betLate lets a bet through the player's actor race as buyLate does.
func (s *stakes) betLate(a action) {
	delay := s.unseatSoon(a)
	a.report("bet late", a.cashPlayer().WagerLate(a.ctx, a.amount(), delay, a.random.IntN(2) == 0))
}

// fumbler is the only player who provokes panics, which must pause no room.
const fumbler = 2

// fumble first sends a burst of bets, after which a command runs without a copy for its rollback.
func (s *stakes) fumble(a action) {
	if a.id != fumbler {
		s.bet(a)
		return
	}
	for range pick(a.random, 0, 6) {
		a.report("bet, one-way", a.cashTable().SendWager(a.id, 1))
	}
	a.report("fumble", a.cashTable().Fumble(a.ctx))
}

func (s *stakes) ban(a action) {
	s.share(a)
	a.report("ban", a.cashTable().BanNext(a.ctx))
}

func (s *stakes) admit(a action) {
	access := pick(a.random, room.Locked, room.ByCode, room.ByKey, room.Public, room.Public, room.Public)
	a.report(fmt.Sprint("admit ", access), a.cashTable().Admit(a.ctx, int32(access)))
}

func (s *stakes) buy(a action) {
	if s.books.build.Zones && a.random.IntN(4) > 0 { // most zones must stay without a stake
		s.bet(a)
		return
	}
	gold := a.amount()
	s.purchase(a, gold, func() error { return a.cashPlayer().BuyChips(a.ctx, gold) })
}

// buyLate lets a purchase race with the end of the table, or with the player's removal and the seat's next player.
func (s *stakes) buyLate(a action) {
	const gold = 25
	delay := s.unseatSoon(a)
	s.purchase(a, gold, func() error { return a.cashPlayer().BuyLate(a.ctx, gold, delay) })
}

// unseatSoon returns for how long the player should hold its turn.
func (s *stakes) unseatSoon(a action) time.Duration {
	id, via, end := a.id, a.node(), a.random.IntN(3) == 0
	delay := pick(a.random, 20*time.Millisecond, 3*time.Second, 3*time.Second)
	s.share(a)
	a.background.Go(func() {
		time.Sleep(20 * time.Millisecond)
		err := a.through(via, func(ctx context.Context, n *troupe.Node) error {
			return cash.TableAt(n, a.screen.at).Unseat(ctx, id, end)
		})
		a.ledger.note("%v unseats player %d: %v", a.screen.at, id, err)
	})
	return delay
}

// purchase compares the result of buy with the books.
func (s *stakes) purchase(a action, gold int64, buy func() error) {
	b := s.books
	var before wallet
	var played bool
	b.with(func() { before, played = *b.wallet(a.id), b.wallet(a.id).last.plays() })
	err := buy()
	a.report(fmt.Sprint("buy ", gold), err)
	b.with(func() {
		if err == nil && b.wallet(a.id).bought < before.bought+gold {
			b.violate("RM11: the acknowledged purchase of player %d is not saved", a.id)
		}
		b.countIf(codeOf(err) == room.ErrPaused.Code, "purchase refused: paused")
		if own := before.last; played && codeOf(err) == room.ErrNoSeat.Code {
			reused := slices.ContainsFunc(own.table.playing(), func(other *stay) bool { return other != own && other.seat == own.seat })
			b.countIf(reused, "purchase refused: seat reused")
			b.countIf(own.table.ended, "purchase refused: ended")
		}
	})
}

func (s *stakes) disturbDirectory(a action) {
	a.disturb(troupe.Name("troupe.room.directory", pick(a.random, "table:low", "match:ranked")))
}

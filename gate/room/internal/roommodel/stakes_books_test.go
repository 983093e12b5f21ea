// SPDX-License-Identifier: MIT

// The reference model of stakes. It replays the saved journals of package cash, and reads no amount from the record of package room.

package roommodel

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/gate/room/internal/roommodel/cash"
	"github.com/troupe-go/troupe/orm"
)

// books has the gold of a world, as the commits imply it. The ledger's lock guards it.
type books struct {
	*ledger
	wallets map[int64]*wallet
	tables  map[troupe.Ref]*table // of both kinds, until their deletion
	results map[string]bool       // by Result.ID
	rake    int64                 // with the pots that no player was left to get
	fees    int64                 // that have not become stakes
	booked  map[string]int64      // the winnings of the house, by the shard of the books

	build     cash.Build // of the nodes that start from now on
	badBuilds periods
}

type wallet struct {
	gold, bought int64
	payments     []cash.Payment
	// unpaid are the stays without a result. last is the latest stay, or an empty one.
	unpaid []*stay
	last   *stay
}

// A stay lasts from the payment of a fee to its result.
type stay struct {
	player int64
	room   troupe.Ref
	table  *table // nil without a seat
	seat   room.Seat

	fee, paid, chips, bet int64
	decided, aborted      bool
	// left is set for a player whose result was held. heldUntil is 0 unless that hold lasts.
	left      bool
	heldUntil int64
	points    []int64 // of the settlements that the player has not got yet
}

func (s *stay) plays() bool { return s.table != nil && !s.decided }

type table struct {
	ref      troupe.Ref
	opened   time.Time
	journal  []cash.Event
	seats    [cash.Seats]*stay // the latest of each seat
	players  []int64           // all that have had a seat
	banned   []int64
	pot      int64
	ended    bool
	tookBack bool

	phase      phase
	firstPause time.Time
}

// phase is the part of the record that the model reads, because a paused room cannot write its journal.
type phase struct {
	Finished, Aborted bool
	Paused            time.Time
	PauseCause        string
}

func (p phase) isPaused() bool { return !p.Paused.IsZero() }

func (p phase) cause() string {
	switch {
	case strings.Contains(p.PauseCause, "no node has the kind"):
		return missingKind
	case strings.Contains(p.PauseCause, "its command"):
		return "command"
	case strings.Contains(p.PauseCause, "cannot load"):
		return "unreadable state"
	case strings.Contains(p.PauseCause, "OnActivate"):
		return "OnActivate"
	default:
		return "panics"
	}
}

func newBooks(l *ledger) *books {
	return &books{
		ledger: l, wallets: map[int64]*wallet{}, tables: map[troupe.Ref]*table{}, results: map[string]bool{}, booked: map[string]int64{},
		build: cash.Build{Fee: 100, ResultFault: l.ResultFault},
	}
}

func (b *books) wallet(player int64) *wallet {
	if b.wallets[player] == nil {
		b.wallets[player] = &wallet{gold: cash.StartingGold(player), last: new(stay)}
	}
	return b.wallets[player]
}

// committed applies a commit, which has at most one room. A purchase follows the room's other changes in that commit.
func (b *books) committed(group orm.Group) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var ref troupe.Ref
	documents := map[string][]byte{}
	for _, w := range group {
		if kind, key, _ := strings.Cut(w.Key, "/@"); kind == "table" || kind == "match" {
			ref, documents[w.Table.Name] = troupe.Name(kind, key), w.Data
		}
		if strings.HasPrefix(w.Key, "troupe.room.books/") && w.Data != nil {
			b.savedShard(w.Key, decode[shard](b.ledger, w.Data))
		}
	}
	b.savedTable(ref, documents)
	for _, w := range group {
		id, err := strconv.ParseInt(strings.TrimPrefix(w.Key, "player/"), 10, 64)
		if w.Table.Name == "wallet" && err == nil && w.Data != nil {
			b.savedWallet(id, decode[cash.Wallet](b.ledger, w.Data), ref)
		}
	}
}

// shard is the document of one shard of the package's books.
type shard struct {
	Accounts []struct{ Sums struct{ Won, Paid int64 } }
}

func (b *books) savedShard(key string, saved *shard) {
	b.booked[key] = 0
	for _, account := range saved.Accounts {
		b.booked[key] += account.Sums.Won - account.Sums.Paid
	}
}

func (b *books) savedTable(ref troupe.Ref, documents map[string][]byte) {
	data, written := documents[cashStates]
	t, state := b.tables[ref], decode[cash.State](b.ledger, data)
	if t == nil {
		if state == nil {
			return
		}
		t = &table{ref: ref, opened: time.Now()}
		b.tables[ref] = t
	}
	before := t.phase
	if next := decode[phase](b.ledger, documents["troupe_room"]); next != nil {
		t.phase = *next
	}
	if state != nil {
		staysPaused := before.isPaused() && before.Paused.Equal(t.phase.Paused)
		b.replay(t, state.Journal, staysPaused)
	}
	b.checkPhase(t, before)
	if t.phase.Finished && !t.ended {
		b.end(t)
	}
	if written && state == nil {
		delete(b.tables, ref)
		if !t.ended {
			b.violate("RM11: %v is deleted before its end", ref)
		}
	}
}

func (b *books) replay(t *table, journal []cash.Event, paused bool) {
	if !hasPrefix(journal, t.journal) {
		b.violate("RM3: the journal of %v changes from %v to %v", t.ref, t.journal, journal)
		return
	}
	for _, e := range journal[len(t.journal):] {
		b.log("%v saves %+v", t.ref, e)
		switch {
		case e.Kind == cash.Failed:
			b.violate("RM13: %v has saved the changes of a rule or a command that has failed", t.ref)
		case paused && e.Kind != cash.Wagered: // a bet that works ends the pause that it has caused
			b.violate("RM14: %v has run %+v during its pause", t.ref, e)
		case e.Kind == cash.Joined:
			b.join(t, e)
		case e.Kind == cash.Banned:
			t.banned = append(t.banned, e.Player)
		case e.Kind == cash.Finished:
			b.end(t)
		case e.Kind != cash.Decided || !t.ended:
			b.play(t, e)
		}
	}
	t.journal = journal
}

var neededAccess = map[string]room.Access{
	cash.ByOpening: room.Locked, "": room.ByCode, cash.ByCode: room.ByCode, cash.ByKey: room.ByKey, cash.ByList: room.ByKey,
	cash.ByPlay: room.Public, cash.ByBackfill: room.Public,
}

func (b *books) join(t *table, e cash.Event) {
	s := b.wallet(e.Player).last
	hasPaid := s.room == t.ref && s.table == nil && !s.decided
	switch {
	case !hasPaid:
		b.violate("RM12: player %d has not paid for its seat in %v; its last stay is %+v", e.Player, t.ref, s)
		return
	case e.Seat >= cash.Seats || slices.Contains(t.playing(), t.seats[e.Seat]):
		b.violate("RM12: %v is overfilled by %+v", t.ref, e)
		return
	case t.ended || slices.Contains(t.banned, e.Player) || e.Access < neededAccess[e.Way]:
		b.violate("RM12: %v must refuse %+v; it has banned %v", t.ref, e, t.banned)
	}
	if e.Way == "" {
		b.counts["seat with a party"]++
	} else {
		b.counts["seat by "+e.Way]++
	}
	if former := t.seats[e.Seat]; former != nil {
		b.counts["seat reused"]++
		b.countIf(slices.Contains(b.wallet(former.player).unpaid, former), "seat reused before its payout")
	}
	b.countIf(slices.ContainsFunc(b.wallet(e.Player).unpaid, func(other *stay) bool { return other.heldUntil > 0 }), "seat during a hold")
	s.table, s.seat = t, e.Seat
	t.seats[e.Seat], t.players = s, append(t.players, e.Player)
	if t.ref.Kind == "match" {
		s.wager(s.chips)
	}
}

func (s *stay) wager(chips int64) {
	s.chips -= chips
	s.bet += chips
	s.table.pot += chips
}

func (t *table) playing() []*stay {
	return slices.DeleteFunc(slices.Clone(t.seats[:]), func(s *stay) bool { return s == nil || s.decided })
}

func (t *table) hasStakes() bool {
	return t.pot > 0 || slices.ContainsFunc(t.playing(), func(s *stay) bool { return s.chips > 0 || s.paid > 0 })
}

// play applies an event of a seat.
func (b *books) play(t *table, e cash.Event) {
	i := slices.IndexFunc(t.playing(), func(s *stay) bool { return s.seat == e.Seat && (e.Kind == cash.Won || s.player == e.Player) })
	if i < 0 {
		b.violate("RM12: %v has %+v for a player without that seat", t.ref, e)
		return
	}
	s := t.seats[e.Seat]
	isCommand := e.Kind == cash.Wagered || e.Kind == cash.TakenBack || e.Kind == cash.Settled
	if isCommand && s.left {
		b.violate("RM12: %v has %+v for a player who has left", t.ref, e)
	}
	switch e.Kind {
	case cash.TakenBack:
		b.countIf(s.bet > 0, "bet taken back")
		t.tookBack = t.tookBack || s.bet > 0
		s.wager(-s.bet)
	case cash.Settled:
		s.points = append(s.points, e.Chips)
	case cash.Held:
		s.left, s.heldUntil = true, e.Time+cash.HeldFor.Milliseconds()
	case cash.Fined:
		b.counts["hold ended by the hand"]++
		s.wager(min(cash.Fine, s.chips))
		s.heldUntil = 0
	case cash.Wagered:
		if e.Chips < 0 || e.Chips > s.chips {
			b.violate("RM11: %v accepts a bet of %d from %+v", t.ref, e.Chips, s)
		}
		s.wager(e.Chips)
	case cash.Won:
		b.counts["pot won in a "+t.ref.Kind]++
		if t.ref.Kind == "table" {
			b.rake += t.pot / 20
			t.pot -= t.pot / 20
		}
		s.chips, t.pot = s.chips+t.pot, 0
		for _, other := range t.playing() {
			other.bet = 0
		}
	case cash.Decided:
		b.counts["cash-out"]++
		b.countIf(s.heldUntil > 0, "hold expired")
		if e.Time < s.heldUntil {
			b.violate("RM15: %v fixes the result of %+v during its hold", t.ref, s)
		}
		s.decided, s.heldUntil = true, 0
	}
}

// end returns the pot to the remaining players: their own bets, and then equal parts.
func (b *books) end(t *table) {
	remaining, aborted := t.playing(), t.phase.Aborted
	b.log("%v ends with a pot of %d: %+v", t.ref, t.pot, t.phase)
	b.countIf(aborted && t.pot > 0, "abort with a pot")
	b.countIf(aborted && len(remaining) < len(t.players), "abort after a cash-out")
	b.countIf(aborted && t.tookBack && t.pot > 0, "abort after a bet was taken back")
	t.ended = true
	if len(remaining) == 0 {
		b.rake += t.pot
	}
	for _, s := range remaining {
		s.wager(-s.bet)
	}
	for i, s := range remaining {
		s.wager(-t.pot / int64(len(remaining)-i))
		s.decided, s.aborted, s.heldUntil = true, aborted, 0
		b.countIf(aborted && s.paid > s.fee, "abort after a purchase")
		b.countIf(aborted && s.fee != b.build.Fee, "abort after a change of the fee")
	}
}

// checkPhase checks that each pause and each abort has a cause.
func (b *books) checkPhase(t *table, before phase) {
	isBuildBad := b.badBuilds.overlap(time.Now().Add(-callsEndWithin), forever)
	switch {
	case t.phase.Aborted && !before.Aborted:
		byOperator := b.room(t.ref).mayAbort || slices.ContainsFunc(t.players, func(id int64) bool {
			return b.player(id).aborts.overlap(t.opened.Add(-callsEndWithin), forever)
		})
		expired := isBuildBad && !t.firstPause.IsZero() && time.Since(t.firstPause) >= cash.MaxPause
		b.countIf(expired && !byOperator, "pause expired: "+before.cause())
		if !expired && !byOperator {
			b.violate("RM14: %v is aborted without a cause; its first pause has begun at %v", t.ref, t.firstPause)
		}
	case t.phase.isPaused() && !before.isPaused():
		b.counts["pause: "+t.phase.cause()]++
		if t.firstPause.IsZero() {
			t.firstPause = t.phase.Paused
		}
		if b.build.Zones && t.phase.cause() == "command" && !t.hasStakes() {
			b.violate("RM17: %v has no stakes, but pauses: %s", t.ref, t.phase.PauseCause)
		}
		if !isBuildBad {
			b.violate("RM14: %v pauses without a bad deploy: %s", t.ref, t.phase.PauseCause)
		}
	case before.isPaused() && !t.phase.isPaused():
		b.counts["resumed: "+before.cause()]++
	}
}

// savedWallet applies a player's document. partner is the room in the same commit, or zero.
func (b *books) savedWallet(id int64, next *cash.Wallet, partner troupe.Ref) {
	w := b.wallet(id)
	if !hasPrefix(next.Payments, w.payments) {
		b.violate("RM11: the payments of player %d change from %v to %v", id, w.payments, next.Payments)
		return
	}
	for _, p := range next.Payments[len(w.payments):] {
		b.log("player %d saves %+v", id, p)
		w.gold += p.Gold
		if fee := -p.Gold; fee > 0 {
			w.last = &stay{player: id, room: p.Room, fee: fee, paid: fee, chips: fee}
			if b.build.Zones {
				w.last.paid, w.last.chips = 0, 0
				b.fees += fee
			}
			w.unpaid = append(w.unpaid, w.last)
		} else if p.Points > 0 {
			b.settle(id, p)
		} else {
			b.payOut(id, p)
		}
	}
	price, s := w.gold-next.Gold, w.last
	w.payments, w.gold = next.Payments, next.Gold
	if price == 0 {
		return
	}
	b.log("player %d saves a purchase of %d in %v", id, price, partner)
	hasSeat := s.plays() && !s.left && s.room == partner
	if price < 0 || !hasSeat || s.table.phase.isPaused() {
		b.violate("RM11: player %d pays %d to %v without a running seat there; its last stay is %+v", id, price, partner, s)
	}
	b.counts["purchase"]++
	w.bought += price
	s.paid += price
	s.chips += price
}

// settle removes a settlement, which must be the next one of its stay.
func (b *books) settle(id int64, p cash.Payment) {
	w := b.wallet(id)
	i := slices.IndexFunc(w.unpaid, func(s *stay) bool {
		return len(s.points) > 0 && p == cash.Payment{Room: s.room, Points: s.points[0], ID: p.ID}
	})
	if i < 0 || b.results[p.ID] {
		b.violate("RM15: player %d gets the settlement %+v, which is not its next; its last stay is %+v", id, p, w.last)
		return
	}
	s := w.unpaid[i]
	b.counts["settlement"]++
	b.countIf(s.aborted, "settlement after an abort")
	b.results[p.ID], s.points = true, s.points[1:]
}

// payOut ends the oldest stay that is owed exactly this result.
func (b *books) payOut(id int64, p cash.Payment) {
	w := b.wallet(id)
	i := slices.IndexFunc(w.unpaid, func(s *stay) bool {
		owed := cash.Payment{Room: s.room, Gold: s.chips, Paid: s.paid, Aborted: s.aborted || s.table == nil, ID: p.ID}
		return !s.plays() && len(s.points) == 0 && p == owed
	})
	if i < 0 || b.results[p.ID] {
		b.violate("RM11: player %d gets %+v, which it is not owed; its last stay is %+v", id, p, w.last)
		return
	}
	b.counts["payout"]++
	b.countIf(w.unpaid[i].table == nil, "refund without a seat")
	b.results[p.ID], w.unpaid[i].decided = true, true
	w.unpaid = slices.Delete(w.unpaid, i, i+1)
}

// checkTotal runs after all rooms are deleted, and all players have returned.
func (b *books) checkTotal() {
	created := b.rake + b.fees
	for id, w := range b.wallets {
		created += w.gold - cash.StartingGold(id)
		for _, s := range w.unpaid {
			b.violate("RM11: no result has followed %+v", s)
		}
	}
	if created != 0 {
		b.violate("RM11: the sum of all gold and the rake has changed by %d", created)
	}
	var booked int64
	for _, sum := range b.booked {
		booked += sum
	}
	if booked != b.rake {
		b.violate("RM16: the books say that the house has won %d, but it has won %d", booked, b.rake)
	}
}

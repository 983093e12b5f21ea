// SPDX-License-Identifier: MIT

// What the players and the operators of the model do. Calls may fail, as in a game.

package roommodel

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/internal/wakeup"
)

// An action is one step of a person, on its own goroutine.
type action struct {
	*model
	*person
	random *rand.Rand
	screen screen
	ctx    context.Context
}

// A choice is an action with its weight.
type choice struct {
	weight int
	do     func(action)
}

var (
	whileOffline = []choice{{6, action.login}, {1, action.open}, {1, action.disturbPlayer}, {6, action.wait}}
	whileFree    = []choice{
		{24, action.search}, {8, action.playPrivately}, {6, action.challenge}, {6, action.spectate}, {5, action.createParty}, {14, action.joinParty},
	}
	whileSearching = []choice{{8, action.leave}, {30, action.wait}}
	whilePlaying   = []choice{{22, action.move}, {22, action.step}, {12, action.count}, {6, action.leave}, {2, action.ram}, {2, action.abort}, {12, action.disturbRoom}}
	whilePaused    = []choice{{30, action.wait}, {20, action.leave}, {15, action.erase}, {8, action.abort}}
	always         = []choice{
		{4, action.open},
		{2, action.leave},
		{1, action.search},
		{1, action.move},
		{1, action.leaveParty},
		{2, action.removeFromParty},
		{2, action.joinParty},
		{4, action.login},
		{4, action.tunnel},
		{3, action.depart},
		{6, action.disturbPlayer},
		{3, action.disturbParty},
		{2, action.failResults},
		{2, action.erase},
	}
)

func (a action) choices() []choice {
	switch {
	case a.device == nil:
		return whileOffline
	case a.screen.playing && a.screen.paused:
		return slices.Concat(whilePaused, always)
	case a.screen.playing:
		return slices.Concat(whilePlaying, always)
	case a.screen.searching:
		return slices.Concat(whileSearching, always)
	default:
		return slices.Concat(whileFree, always)
	}
}

// run takes one of the actions that suit the person's screen.
func (a action) run(choicesOf func(action) []choice) {
	if a.device != nil {
		a.screen = a.device.screen()
	}
	choices := choicesOf(a)
	total := 0
	for _, c := range choices {
		total += c.weight
	}
	n := a.random.IntN(total)
	for _, c := range choices {
		n -= c.weight
		if n < 0 {
			c.do(a)
			return
		}
	}
}

func pick[E any](random *rand.Rand, from ...E) E { return from[random.IntN(len(from))] }

func (action) wait() {}

func (a action) kind() string { return pick(a.random, "race", "race", "table") }

func (a action) mode() string { return pick(a.random, "", "", "", "", "", "", Refused, Doomed) }

func (a action) node() int { return a.random.IntN(a.Size()) }

func (a action) report(what string, err error) {
	a.ledger.with(func() {
		a.ledger.log("player %d: %s: %v", a.id, what, err)
		if err == nil {
			a.ledger.counts[strings.Fields(what)[0]]++
		}
	})
}

// codeOf returns the code of a refusal, or 0.
func codeOf(err error) int32 {
	var status *client.StatusError
	var refusal *troupe.UserError
	switch {
	case errors.As(err, &status):
		return status.User
	case errors.As(err, &refusal):
		return refusal.Code
	}
	return 0
}

// login also replaces a connected device. Like a page with an invitation link, the new client may join a party at once.
func (a action) login() {
	previous := a.device
	if previous != nil {
		previous.retire()
		defer previous.close(false)
	}
	login := a.world.login
	if a.hasAttachedClients && a.random.IntN(2) == 0 {
		login = a.world.attach
	}
	var err error
	a.device, err = login(a.id)
	a.report("login", err)
	if err != nil {
		a.ledger.fail("player %d cannot log in: %v", a.id, err)
	} else if a.invitation != "" && a.random.IntN(3) == 0 {
		a.join(a.invitation)
	}
}

func (a action) depart() {
	a.report("depart", nil)
	a.device.close(a.random.IntN(2) == 0)
	a.device = nil
}

// tunnel takes the network away for up to twice the grace time of a race.
func (a action) tunnel() {
	length := time.Duration(a.random.Int64N(int64(2 * RaceGrace)))
	a.report(fmt.Sprint("tunnel of ", length), nil)
	a.device.disconnect()
	time.Sleep(length)
	a.device.reconnect()
}

func (a action) search() {
	queue := a.kind()
	a.report("search in "+queue, a.device.Play(a.ctx, queue))
}

func (a action) leave() {
	l := a.ledger
	l.with(func() { l.player(a.id).leaving = forever })
	err := a.device.Leave(a.ctx)
	a.report("leave", err)
	l.with(func() {
		l.player(a.id).leaving = time.Now()
		if err == nil {
			l.player(a.id).leaving = time.Time{}
		}
		stays := slices.Contains(l.seatsOf(a.id), a.screen.at)
		if err == nil && a.screen.playing && stays {
			l.violate("RM2: player %d has left, but keeps its seat in %v", a.id, a.screen.at)
		}
	})
}

func (a action) playPrivately() {
	a.report("private room", a.device.Private(a.ctx, a.kind(), a.mode()))
}

func (a action) challenge() {
	others, release := a.invite(1)
	defer release()
	if len(others) == 0 || others[0] == a.id {
		return
	}
	ref := troupe.Name(a.kind(), fmt.Sprint("duel", a.ledger.Draw()))
	a.repeatOpening(ref, func() error { return a.device.Challenge(context.Background(), ref.Kind, ref.Name, others[0]) })
}

// open opens a room for any players, whether or not they are online or free.
func (a action) open() {
	ids, release := a.invite(1 + a.random.IntN(3))
	defer release()
	var players []troupe.Ref
	for _, id := range ids {
		players = append(players, playerRef(id))
	}
	if len(players) == 0 {
		return
	}
	ref, mode := troupe.Name(a.kind(), fmt.Sprint("room", a.ledger.Draw())), a.mode()
	open := func() error {
		return a.through(a.node(), func(ctx context.Context, n *troupe.Node) error { return room.Open(ctx, n, ref, mode, players...) })
	}
	a.repeatOpening(ref, open)
}

// repeatOpening calls open up to three times, and compares each result with the database.
func (a action) repeatOpening(ref troupe.Ref, open func() error) {
	l := a.ledger
	for range 1 + a.random.IntN(3) {
		err := open()
		a.report(fmt.Sprint("open ", ref), err)
		l.with(func() {
			h := l.room(ref)
			opened := h.saved != nil
			reportsEnd := opened && (h.deleted || h.saved.Finished) && codeOf(err) == room.ErrNoRoom.Code
			falseSuccess, falseRefusal := err == nil && !opened, codeOf(err) != 0 && opened && !reportsEnd
			if falseSuccess || falseRefusal {
				l.violate("RM1: the opening of %v has returned %v, but the room's being saved is %t", ref, err, opened)
			}
		})
		time.Sleep(pick(a.random, 0, 0, 10*time.Millisecond, time.Second, 8*time.Second))
	}
}

func (a action) spectate() {
	var rooms []troupe.Ref
	a.ledger.with(func() {
		for ref, h := range a.ledger.rooms {
			if h.saved != nil && !h.deleted {
				rooms = append(rooms, ref)
			}
		}
	})
	if len(rooms) > 0 {
		slices.SortFunc(rooms, func(x, y troupe.Ref) int { return strings.Compare(x.Name, y.Name) })
		ref := pick(a.random, rooms...)
		a.report(fmt.Sprint("spectate ", ref), a.device.Look(a.ctx, ref.Kind, ref.Name))
	}
}

func (a action) step() {
	commands := a.device.commands(a.screen.at.Kind)
	if a.random.IntN(2) == 0 {
		a.report("step", commands.Step(a.ctx))
	} else {
		a.report("step, one-way", commands.SendStep())
	}
}

// count sends a series of commands, and one-way requests to the player between them.
func (a action) count() {
	l := a.ledger
	commands, id := a.device.commands(a.screen.at.Kind), l.Draw()
	l.with(func() { l.series[id] = &series{player: a.id, began: time.Now()} })
	var err error
	for index := int32(1); index <= 12 && err == nil; index++ {
		err = commands.SendCount(id, index)
		if a.random.IntN(3) == 0 {
			err = errors.Join(err, a.device.SendIdle())
		}
		time.Sleep(pick(a.random, 0, 0, 0, time.Millisecond, 499*time.Millisecond))
	}
	a.report(fmt.Sprint("count ", id), err)
}

func (a action) ram() { a.report("ram", a.device.bump(a.ctx)) }

// move calls an atomic command. The rules refuse every third one.
func (a action) move() {
	l := a.ledger
	number := l.Draw() * pick[int64](a.random, 1, 1, -1)
	opening, err := a.device.commands(a.screen.at.Kind).Move(a.ctx, number)
	a.report(fmt.Sprint("move ", number), err)
	if err != nil {
		return
	}
	l.with(func() {
		for _, h := range l.rooms {
			saved := h.saved != nil && h.saved.Opening == opening && slices.Contains(h.saved.Moves, number)
			if saved && slices.ContainsFunc(h.saved.Seats, func(s SeatState) bool { return s.Player == a.id }) {
				return
			}
		}
		l.violate("RM3: the acknowledged move %d of player %d is not saved in its room", number, a.id)
	})
}

func (a action) createParty() {
	code, err := a.device.CreateParty(a.ctx)
	a.report("create the party "+code, err)
	if err == nil {
		a.ledger.with(func() { a.codes = append(a.codes, code) })
	}
	// CreateParty also returns the code of a party that has just removed the player.
	if a.ledger.partyOf(a.id) == noParty {
		a.ledger.noteParty(a.id, code, err, time.Now())
	}
}

func (a action) joinParty() { a.join(a.recent(&a.codes)) }

// recent returns one of the last three elements, or a code that does not exist.
func (a action) recent(list *[]string) string {
	chosen := "0123456789"
	a.ledger.with(func() {
		if last := (*list)[max(len(*list)-3, 0):]; len(last) > 0 {
			chosen = pick(a.random, last...)
		}
	})
	return chosen
}

func (a action) join(code string) {
	began := time.Now()
	err := a.device.JoinParty(context.Background(), code)
	a.report("join "+code, err)
	a.invitation = code
	a.ledger.noteParty(a.id, code, err, began)
}

func (a action) leaveParty() {
	err := a.device.LeaveParty(a.ctx)
	a.report("quit the party", err)
	a.ledger.noteParty(a.id, noParty, err, time.Now())
}

func (a action) removeFromParty() {
	names := slices.Sorted(maps.Keys(a.screen.members))
	if len(names) == 0 {
		return
	}
	name := pick(a.random, names...)
	done := a.ledger.beginRemoval(name, a.ledger.partyOf(a.id) == a.screen.party)
	err := a.device.RemoveFromParty(a.ctx, a.screen.members[name])
	a.report("remove "+name, err)
	done(err)
}

// abort is an operator's call of the room, or of the player, who may be in another room by then.
func (a action) abort() {
	l := a.ledger
	if a.random.IntN(2) == 0 {
		l.with(func() { l.room(a.screen.at).mayAbort = true })
		a.report("abort", a.call(a.node(), a.screen.at, "AbortRoom"))
		return
	}
	var p *playerHistory
	l.with(func() {
		p = l.player(a.id)
		p.aborts.begin()
		p.releases = append(p.releases, period{from: time.Now(), to: forever})
	})
	err := a.call(a.node(), playerRef(a.id), "AbortRoom")
	a.report("abort", err)
	l.with(func() {
		p.aborts.end()
		p.releases.end()
		if err == nil || codeOf(err) == room.ErrNoSeat.Code {
			p.releases = p.releases[:len(p.releases)-1]
		}
	})
}

func (a action) failResults() {
	l := a.ledger
	l.with(func() { l.player(a.id).resultFault = pick(a.random, "error", "panic") })
	id := a.id
	a.background.Go(func() {
		time.Sleep(30 * time.Second)
		l.with(func() { l.player(id).resultFault = "" })
	})
}

// erase does what package account does, and then gives the person a new account.
func (a action) erase() {
	l, id := a.ledger, a.id
	var seats []troupe.Ref
	invited := false
	l.with(func() {
		invited = a.invited[id] > 0
		l.player(id).erasing, seats = !invited, l.seatsOf(id)
	})
	if invited {
		return
	}
	a.depart()
	if a.screen.playing && a.random.IntN(2) == 0 {
		a.unloadRoom()
	}
	a.await(5*time.Minute, time.Second, func() error {
		err := a.call(a.node(), playerRef(id), wakeup.EraseMethod)
		if err != nil {
			return fmt.Errorf("RM5: player %d cannot be erased: %w", id, err)
		}
		return nil
	})
	a.report("erase", nil)
	l.with(func() {
		l.checkErased(id, seats)
		a.id, a.invitation = a.newAccount(), ""
	})
}

// unloadRoom lets the next message activate the player's room, which then contacts its present players.
func (a action) unloadRoom() {
	a.report(fmt.Sprint("unload ", a.screen.at), a.through(a.node(), func(ctx context.Context, n *troupe.Node) error {
		return n.Inspect().Passivate(ctx, a.screen.at)
	}))
}

func (a action) disturbPlayer() { a.disturb(playerRef(a.id)) }

func (a action) disturbRoom() { a.disturb(a.screen.at) }

func (a action) disturbParty() {
	if a.screen.party != "" {
		a.disturb(troupe.Name(partyKind, a.screen.party))
	}
}

// disturb moves an actor to another node, or makes it panic.
func (a action) disturb(ref troupe.Ref) {
	to, panics := a.node(), a.Size() == 1 || a.random.IntN(2) == 0
	for i := range a.Size() {
		n := a.Node(i)
		if n == nil {
			continue
		}
		where, active := n.Inspect().Where(ref)
		switch {
		case !active || where != n.Name():
		case panics:
			done := a.ledger.actorPanics(ref)
			a.report(fmt.Sprint("panic of ", ref), n.Inspect().Panic(a.ctx, ref))
			done()
			return
		case i != to:
			a.report(fmt.Sprint("handover of ", ref), n.Inspect().Move(a.ctx, ref, nameOf(to)))
			return
		}
	}
}

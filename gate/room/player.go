// SPDX-License-Identifier: MIT

package room

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/matchmaking"
	"github.com/troupe-go/troupe/orm"
)

// Options connects a Player to the game. All fields are optional. The functions run on the player's turn.
type Options[T, R any] struct {
	// Name returns the name that the other members of a room or a party see. It is cut to 128 bytes.
	Name func() string
	// Ticket returns what the matchmaking rule and Rules.Open know about the player. mode is the
	// queue of a search, or the mode of another room. Ticket must change nothing.
	Ticket func(mode string) T
	// Enter is called before the player gets a seat, for example to charge a stake with PayIn. It is all or
	// nothing, and is saved together with the seat. After an error, the room does not open, and the
	// player's search ends. After nil, exactly one Result follows: an aborted one if the player gets no seat.
	Enter func(ctx context.Context, e Entry) error
	// Result applies the result of a room to the player's documents, exactly once. It is all or nothing,
	// like a handler with //troupe:atomic. After an error or a panic, its changes are rolled back, the
	// seat is free, and the room repeats the result for a week. Its calls to other actors must be idempotent.
	Result func(ctx context.Context, result Result[R]) error
	// Location returns where the player belongs in a lasting world, or the zero Destination for nowhere. A connected player
	// travels there whenever it has no seat, journey or search, and is no spectator: after a login, and after the result of
	// each stay, also after Leave. refusal is nil at first. If the player cannot enter, Location is called again within 5 s,
	// with the cause, and can name another room. Location must change nothing.
	Location func(refusal error) Destination
	// View has further options for the synchronization of Doc, such as live.On.
	View []live.Option
}

// plainOptions has the fields of Options that do not depend on the game's types, and that a player needs after Start.
type plainOptions struct {
	Name      func() string
	Enter     func(ctx context.Context, e Entry) error
	Location  func(refusal error) Destination
	hasResult bool
}

// Entry describes the room in which a player is about to get a seat.
type Entry struct {
	Room troupe.Ref
	// Mode and Matched are those of the Opening.
	Mode    string
	Matched bool
}

// Result is what a player gets from a room.
type Result[R any] struct {
	Room troupe.Ref
	// Mode is Opening.Mode.
	Mode string
	Seat Seat
	// Gone reports that the player has not stayed until the end of the room.
	Gone bool
	// Aborted reports that the room has ended without a result for this player. Value is then zero.
	Aborted bool
	// Value is what Rules.Result has returned.
	Value R
	// Payout is the seat's final stake. Add it to the player's document in every case, also after an abort.
	Payout int64
	// Paid is the sum of Player.PayIn and Room.PayIn for this seat.
	Paid int64
	// ID differs for each seat that a player takes, also in one room, and for each settlement. It suits as the ID of a leaderboard score.
	ID string
	// Interim reports that Value is that of Room.Settle. The result of the stay follows, so Payout and Paid are 0.
	Interim bool
	// Late reports that the player has entered another room since this stay, for example after it has left a paused
	// room. Add the gains and the payout, but ignore what the later ticket has replaced, such as a hero's position.
	Late bool
}

// Player is embedded in the game's player, in place of troupe.Actor. D is the player's document
// type, with the directive //troupe:live and a field of type State. T and R are the game's types of
// tickets and results, which must suit encoding/json.
//
// Clients can call Leave and the methods of parties. The game decides whether it offers Search,
// PlayPrivately, Spectate, Travel and the methods that join a room, and calls them from its own client methods.
//
// A game that declares its own Session or Erase must call the method of Player from it.
//
//troupe:ignore
type Player[D, T, R any] struct {
	troupe.Actor
	// Doc is the player's document. Its client sees the fields with a live tag.
	Doc orm.Doc[D]
	// Client is the player's session.
	Client gate.Presence
	// View synchronizes Doc.
	View live.View

	playerFields
	typed typedPlayer[T, R]
}

// playerFields is a playerCore without its methods; see typed.go.
type playerFields playerCore

func (p *Player[D, T, R]) core() *playerCore { return (*playerCore)(&p.playerFields) }

// playerCore has the logic of a Player. Start sets its first five fields.
type playerCore struct {
	*troupe.Actor
	doc    document       // Player.Doc
	client *gate.Presence // Player.Client
	view   *live.View     // Player.View
	game   gamePlayer

	service *service
	opts    plainOptions
	state   *State // in Doc.Data; nil until Start has loaded it

	deferSave bool // the Seeker's change is saved with the next one

	viewer       gate.Viewer // zero until the next heartbeat, if the client needs a snapshot
	timer        troupe.Timer
	attempt      int64 // of the opening that has last reserved the seat, or 0
	interrupted  bool  // the server has ended the session
	entering     bool  // Options.Enter is running
	enterFailed  bool  // in its last call
	partyVersion int64 // of State.Party.Members
	notice       seatNotice
	resultFrom   troupe.Ref // the room whose Options.Result is running, or zero
	travelState  travelState

	leavesInTransit int
	askedForResults time.Time  // zero after a login
	skipped         troupe.Ref // see SkipLastRoom
	// Each way to a room has its own limit, so that wrong codes do not block quick play.
	attempts, refusedOpenings, refusedPublicJoins attemptLimit
	// namePanicked is when a panic of Options.Name was last logged.
	namePanicked time.Time
}

// OnActivate fails. The game's player declares its own OnActivate, which calls Start.
func (p *Player[D, T, R]) OnActivate(context.Context) error { return errPlayerNotStarted }

// Start loads Doc, synchronizes it to the client, and continues the player's search, seat and party.
// Call it in OnActivate, before any use of Doc.
//
//troupe:ignore
func (p *Player[D, T, R]) Start(ctx context.Context, opts Options[T, R]) (err error) {
	p.typed.onTicket, p.typed.onResult = opts.Ticket, opts.Result
	p.typed.queues, _ = troupe.Service[*matchmaking.Config[T]](&p.Actor)
	core := p.core()
	core.Actor, core.doc, core.client, core.view, core.game = &p.Actor, &p.Doc, &p.Client, &p.View, &p.typed
	core.opts = plainOptions{Name: opts.Name, Enter: opts.Enter, Location: opts.Location, hasResult: opts.Result != nil}
	return core.start(ctx, opts.View, &p.Doc.Data)
}

// start is Player.Start. data points to Doc.Data.
func (p *playerCore) start(ctx context.Context, viewOptions []live.Option, data any) (err error) {
	p.service, err = serviceOf(p)
	if err != nil {
		return err
	}
	err = p.doc.Load(ctx, p)
	if err != nil {
		return err
	}
	p.state = fieldOf[State](p.service, data)
	if p.state == nil {
		return fmt.Errorf("%w: the room.State in %v must not be behind a pointer", troupe.ErrBadConfig, reflect.TypeOf(data).Elem())
	}
	p.notice.pass = p.state.Stored.Pass
	p.state.sumOwed()
	p.state.dropOutdatedJourney()
	p.Attach(freezeWatch{p.freezing})
	if p.opts.Location != nil || p.state.Stored.Journey != nil {
		p.watchJourneys()
	}
	if p.game.hasQueues() {
		err = p.game.seeker().Start(p, matchmaking.Options{State: &p.state.Stored.Search, Save: p.saveSearch, Present: p.acceptsOffers, Changed: p.searchChanged})
		if err != nil {
			return err
		}
	}
	p.scheduleBeat()
	return p.view.Show(p, p.doc, append([]live.Option{live.Owner(p.client)}, viewOptions...)...)
}

// Session receives the events of the gateway. The end of a session ends neither a search nor a seat.
// Both expire, so a reload of the page is a short absence like any other.
func (p *Player[D, T, R]) Session(ctx context.Context, e gate.SessionEvent) error {
	return p.core().Session(ctx, e)
}

func (p *playerCore) Session(_ context.Context, e gate.SessionEvent) error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	wasOnline := p.client.Online()
	err := p.client.Handle(p, e)
	if err != nil {
		return err
	}
	p.notice.renew(e)
	if e.Change == gate.Opened {
		p.travelState.isErased, p.travelState.refusal = false, nil
	}
	online := p.client.Online()
	if online != wasOnline || online && e.Change.Renews() {
		p.viewer, p.interrupted, p.askedForResults = gate.Viewer{}, e.Interrupted(), time.Time{}
		p.beat()
	}
	return nil
}

// beat reports to the player's room and party.
func (p *playerCore) beat() {
	p.announceSeat()
	s := p.state
	if !s.Stored.Room.IsZero() {
		send(p, p.service.addressOf(s.Stored.Room), roomBeat{
			From: p.Ref(), Pass: s.Stored.Pass, Seated: s.Playing, Name: p.name(),
			Viewer: p.currentViewer(), Node: p.Node().Name(), Interrupted: p.interrupted, Paused: s.Paused,
		})
	}
	p.repeatLeaves()
	p.beatParty()
	p.scheduleBeat()
}

// scheduleBeat repeats the heartbeat while the client is connected, or a reservation is open.
func (p *playerCore) scheduleBeat() {
	p.timer.Stop()
	s := p.state
	belongs := !s.Stored.Room.IsZero() || s.Party.Code != ""
	hasReceiver := belongs || slices.ContainsFunc(s.Stored.Past, stay.isOwed)
	reportsPresence := hasReceiver && p.client.Online()
	if reportsPresence || s.isReserved() {
		p.timer = p.After(heartbeat, func(context.Context) {
			p.view.Unchanged()
			p.beat()
		})
	}
}

// currentViewer returns the zero Viewer while the client is not connected, or must not see its room yet.
func (p *playerCore) currentViewer() gate.Viewer {
	if !p.client.Online() || p.hidesRoom() {
		p.viewer = gate.Viewer{}
	} else if p.viewer.IsZero() {
		p.viewer = p.client.Viewer(p)
	}
	return p.viewer
}

// name returns Options.Name as valid UTF-8 of at most maxNameBytes. After a panic it is empty, because every room needs it.
func (p *playerCore) name() (name string) {
	if p.opts.Name == nil {
		return ""
	}
	err := recovered(func() error {
		name = p.opts.Name()
		return nil
	})
	if err != nil && time.Since(p.namePanicked) >= logEvery {
		p.namePanicked = time.Now()
		p.Logger().Error("room: Name panicked", "error", err)
	}
	return cut(name, maxNameBytes)
}

// Leave cancels a search, gives a seat up, or stops watching a room. A player who gives a seat up is
// Gone, and gets its result; in a paused room, only after the pause. A party's search ends for all its members. The player stays in its party.
// While the client is connected, Leave also cancels a journey. If a match has just been found, Leave fails with matchmaking.ErrMatched.
//
//troupe:client
//troupe:support
func (p *Player[D, T, R]) Leave(ctx context.Context) error { return p.core().Leave(ctx) }

func (p *playerCore) Leave(ctx context.Context) error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	if p.state.Searching {
		return p.cancelSearch(ctx)
	}
	p.cancelJourney()
	if p.state.Stored.Pass != 0 {
		err := p.leaveSeat(ctx)
		if err != nil {
			return err
		}
	}
	p.setRoom(troupe.Ref{})
	return p.save(ctx)
}

func (p *playerCore) dismiss(ctx context.Context, m dismissRequest) error {
	if s := &p.state.Stored; s.Room != m.From || s.Pass == 0 {
		return ErrNoSeat
	}
	return p.Leave(ctx)
}

// Erase removes the player from its queue, rooms and party, and deletes Doc. Package account calls
// it. A game with other data declares its own Erase, and calls this method last.
func (p *Player[D, T, R]) Erase(ctx context.Context) error { return p.core().Erase(ctx) }

func (p *playerCore) Erase(ctx context.Context) error {
	if p.state == nil {
		return errPlayerNotStarted
	}
	if p.state.Stored.Search.Waiting() {
		err := p.cancelSearch(ctx) // it fails until a match that has begun has sent its last message
		if err != nil {
			return err
		}
	}
	p.travelState.isErased = true
	err := errors.Join(p.eraseFromRooms(ctx), p.leaveParty(ctx))
	if err != nil {
		return err
	}
	p.timer.Stop()
	return p.doc.Delete(ctx)
}

func (p *playerCore) eraseFromRooms(ctx context.Context) error {
	s := &p.state.Stored
	for _, past := range append([]stay{{Room: s.Room}}, s.Past...) {
		exists, err := p.service.exists(ctx, past.Room)
		mayBeOpening := past.Room == s.Room && s.Pass != 0
		if err == nil && (exists || mayBeOpening) {
			_, err = ask[polled](ctx, p, p.service.addressOf(past.Room), eraseRequest{From: p.Ref()})
		}
		if err != nil {
			return fmt.Errorf("room: erasure in %v: %w", past.Room, err)
		}
	}
	return nil
}

// exists reports whether a room or a party is stored, or is a place. It reads the database, because an activation would leave rows.
func (s *service) exists(ctx context.Context, ref troupe.Ref) (bool, error) {
	if ref.IsZero() {
		return false, nil
	}
	if s.placeOf(ref) != "" { // it opens at its first message
		return true, nil
	}
	var d record
	_, err := s.db.Read(ctx, ref, &d)
	return d.exists(), err
}

// RoomMessage receives the messages of this package. Games do not call it.
func (p *Player[D, T, R]) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	return p.core().RoomMessage(ctx, data)
}

func (p *playerCore) RoomMessage(ctx context.Context, data []byte) (reply []byte, err error) {
	if p.state == nil {
		return nil, errPlayerNotStarted
	}
	switch operationOf(data) {
	case opReserve:
		return serve(ctx, data, p.serveReservation)
	case opSeated:
		return note(data, p.noteSeated)
	case opUnknown:
		return receive(ctx, data, p.doubtRoom)
	case opPause:
		return note(data, p.notePause)
	case opRoute:
		return serve(ctx, data, p.route)
	case opReach:
		return json.Marshal(reachReply{Present: p.reachesGate(ctx)})
	case opResult:
		return receive(ctx, data, p.applyResult)
	case opSettle:
		return serve(ctx, data, p.serveSettlement)
	case opDismiss:
		return receive(ctx, data, p.dismiss)
	case opParty:
		return receive(ctx, data, p.updateParty)
	case opSearch:
		return receive(ctx, data, p.joinSearch)
	case opCancel:
		return receive(ctx, data, p.followCancel)
	default:
		return nil, unknownOperation(data)
	}
}

func (p *playerCore) notePause(m pauseNotice) {
	if m.From == p.state.Stored.Room {
		p.state.Paused = m.Paused
	}
}

// save also writes in the handler of a durable message, because a room may rely on the result.
func (p *playerCore) save(ctx context.Context) error { return p.doc.Save(private.SaveNow(ctx)) }

// SPDX-License-Identifier: MIT

// The journeys that a player continues or begins by itself: a stored one, and the one to Options.Location.

package room

import (
	"context"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/backoff"
)

const (
	// journeyTries is the number of attempts after which a journey turns back, if a room does not respond. They take about 30 s.
	journeyTries    = 10
	minJourneyPause = 250 * time.Millisecond
	maxJourneyPause = 5 * time.Second
	// journeyTimeout bounds an attempt that has no caller.
	journeyTimeout = 10 * time.Second
	// quietLocations is the number of journeys to a location that can be refused without a warning.
	quietLocations = 3
)

// travelState is what a player knows about its journeys in addition to the document.
type travelState struct {
	isWatched   bool // the player has a travelWatch
	isErased    bool // until the next login
	isScheduled bool // timer is running
	timer       troupe.Timer

	failures int       // of the stored journey
	retryAt  time.Time // of the stored journey

	location Destination // the last result of Options.Location
	refusal  error       // of location
	askAt    time.Time   // the earliest time of the next journey to a location
	// locations counts the journeys to a location since the player has last had a seat.
	locations int
	loggedAt  time.Time // of the last failure of a location
}

// travelWatch is a troupe.Attachment. Many messages can end a seat or bring a result, so it checks after each turn.
type travelWatch struct{ player *playerCore }

func (w travelWatch) TurnEnd() { w.player.scheduleJourney() }

func (travelWatch) Deactivate(context.Context) error { return nil }

// watchJourneys attaches the travelWatch, which other players do not need.
func (p *playerCore) watchJourneys() {
	if !p.travelState.isWatched {
		p.travelState.isWatched = true
		p.Attach(travelWatch{p})
	}
}

// setJourney replaces the stored journey. next may be nil. It does not save.
func (p *playerCore) setJourney(next *journey) {
	t := &p.travelState
	p.state.Stored.Journey = next
	t.timer.Stop()
	t.isScheduled, t.failures, t.retryAt = false, 0, time.Time{}
	if next != nil {
		p.watchJourneys()
	}
}

// noteArrival follows each new seat.
func (p *playerCore) noteArrival() {
	if p.state.Stored.isArriving() {
		p.setJourney(nil)
	}
	p.travelState.refusal, p.travelState.locations = nil, 0
}

func (p *playerCore) noteRefusal(to Destination, cause error) {
	if to == p.travelState.location {
		p.travelState.refusal = cause
	}
}

func journeyPause(earlier int) time.Duration {
	return backoff.Jitter(backoff.Backoff{Min: minJourneyPause, Max: maxJourneyPause}.Pause(earlier))
}

// mayRetryJourney counts a failed attempt, unless the database is down. A departure is repeated without
// a limit, because the way back needs the same room.
func (p *playerCore) mayRetryJourney() bool {
	t := &p.travelState
	t.retryAt = time.Now().Add(journeyPause(t.failures))
	if p.service.canSave() {
		t.failures++
	}
	return t.failures < journeyTries || p.state.Stored.isLeaving()
}

// nextJourney returns when the player should continue its journey, or go to its location. A player
// without a client waits, because its new seat would only expire.
func (p *playerCore) nextJourney() (at time.Time, isDue bool) {
	s, t := &p.state.Stored, &p.travelState
	isBusy := s.isArriving() || s.awaitsResult() || s.Search.Waiting()
	switch {
	case isBusy || t.isErased || !p.client.Online():
		return at, false
	case s.Journey != nil:
		return t.retryAt, true
	case p.opts.Location == nil || s.Pass != 0 || s.Spectates:
		return at, false
	}
	to, err := p.location()
	return t.askAt, err != nil || to != Destination{}
}

// location returns the result of Options.Location, or its panic.
func (p *playerCore) location() (to Destination, err error) {
	err = recovered(func() error {
		to = p.opts.Location(p.travelState.refusal)
		return nil
	})
	return to, err
}

func (p *playerCore) scheduleJourney() {
	t := &p.travelState
	if t.isScheduled {
		return
	}
	at, isDue := p.nextJourney()
	if !isDue {
		return
	}
	t.isScheduled = true
	t.timer = p.After(max(time.Until(at), time.Millisecond), func(ctx context.Context) {
		t.isScheduled = false
		at, isDue := p.nextJourney()
		if !isDue || time.Now().Before(at) {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, journeyTimeout)
		defer cancel()
		if p.state.Stored.Journey == nil {
			p.goToLocation(ctx)
		} else {
			p.continueJourney(ctx)
		}
	})
}

// continueJourney makes the next attempt of the stored journey.
func (p *playerCore) continueJourney(ctx context.Context) {
	t := &trip{player: p, journey: *p.state.Stored.Journey, hasBegun: true}
	_ = p.travel(ctx, t) // it logs the cause, and decides what follows
}

func (p *playerCore) goToLocation(ctx context.Context) {
	t := &p.travelState
	to, err := p.location()
	if err == nil {
		err = p.service.checkDestination(to)
	}
	t.location = to
	if err == nil {
		p.setJourney(new(p.planJourney(to)))
		p.continueJourney(ctx)
	} else {
		t.refusal = err
	}
	switch {
	case time.Since(t.loggedAt) < logEvery:
	case err != nil:
		t.loggedAt = time.Now()
		p.Logger().Error("room: Location failed", "destination", to, "error", err)
	case t.refusal != nil && t.locations >= quietLocations:
		t.loggedAt = time.Now()
		p.Logger().Warn("room: player cannot enter its Location, retrying", "destination", to, "error", t.refusal)
	}
	t.askAt = time.Now().Add(journeyPause(t.locations))
	t.locations++
}

// cancelJourney is the part of Leave that concerns a journey. A game can call Leave at a logout, which must not cancel it.
func (p *playerCore) cancelJourney() {
	if p.client.Online() {
		p.setJourney(nil)
	}
}

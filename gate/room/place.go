// SPDX-License-Identifier: MIT

// Places: rooms that open at their first message, need no player, and never end by themselves.
//
// Config.Places names them, so that players and directories know them without an activation. The record
// keeps that fact, and a wrong configuration therefore ends no place.

package room

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/instance"
)

// lineSeparator precedes the number in the key of a place's second and later lines.
const lineSeparator = "~"

func lineKey(name string, line int) string {
	if line == 1 {
		return name
	}
	return name + lineSeparator + strconv.Itoa(line)
}

// linesOf returns 0 unless name is that of a place.
func (s *service) linesOf(kind, name string) int {
	if s.cfg.Places == nil || !s.rooms[kind] || !isKey(name) {
		return 0
	}
	return max(0, s.cfg.Places(s.node, kind, name))
}

// placeOf returns the name of the place that has a line with the room's key, or "".
func (s *service) placeOf(room troupe.Ref) (name string) {
	if s.linesOf(room.Kind, room.Name) > 0 {
		return room.Name
	}
	name, number, _ := strings.CutLast(room.Name, lineSeparator)
	line, err := strconv.Atoi(number)
	isLineKey := err == nil && line > 1 && lineKey(name, line) == room.Name && isKey(room.Name)
	if !isLineKey || line > s.linesOf(room.Kind, name) {
		return ""
	}
	return name
}

// storedPlace is a small document beside the record of a place, by which the watchdog finds those that tick.
type storedPlace struct {
	Ticks bool
}

// loadPlace follows the load of the record. It turns a running room into a place if the configuration names its key,
// or the mode of a room that already serves as a line.
func (r *roomCore) loadPlace(ctx context.Context, svc *service, rules *plainRules) error {
	d := &r.record.Data
	isNamed := svc.placeOf(r.self) != ""
	if d.exists() && !d.ended() && !d.Place {
		d.Place = isNamed || d.servesAsLine(rules) && svc.linesOf(r.self.Kind, d.Mode) > 0
	}
	isPlace := d.Place || isNamed
	if !isPlace || svc.cfg.Places == nil {
		return nil
	}
	r.Attach(restartWatch{r})
	return r.loadOwn(ctx, svc, &r.place)
}

// servesAsLine reports whether a room that is no place keeps a state for later players.
func (r *record) servesAsLine(rules *plainRules) bool {
	isEndless := (r.Endless || rules.Endless) && !rules.hasMaxDuration
	return isEndless && r.KeepEmpty > 0 && !r.Matched
}

// isDeletedPlace reports whether the state of a place only waits for its deletion.
func (r *record) isDeletedPlace() bool { return r.Place && r.ended() }

// notePlaceTicks leaves the stored value while the rules are unknown.
func (r *roomCore) notePlaceTicks() {
	if r.record.Data.Place && r.service.cfg.Places != nil && !r.unloaded {
		r.place.Data.Ticks = r.rules.Tick != nil
	}
}

// openPlace opens a place within Start. After an error the activation fails, so no handler sees a place that is not open.
func (r *roomCore) openPlace(ctx context.Context, name string) error {
	if r.record.Data.HasState { // of a deleted room
		err := r.deleteState(ctx)
		if err != nil {
			return err
		}
	}
	setup := roomSetup{Mode: name}
	switch {
	case r.rules.MaxPlayers > 0 && r.listable:
		setup.Access = Public
	case r.rules.MaxPlayers > 0:
		setup.Access = ByKey
	}
	rollBack := r.service.documents().Checkpoint(r)
	err := r.begin(ctx, openRequest{roomSetup: setup, place: true})
	if err == nil {
		r.notePlaceTicks()
		err = r.record.Save(ctx)
	}
	if err != nil {
		rollBack()
		r.stats().refused.Add(1)
		return fmt.Errorf("room: the place has not opened: %w", err)
	}
	r.stats().opened.Add(1)
	r.written = true
	r.openReserve()
	return r.run()
}

// A restartWatch is a troupe.Attachment that activates a ticking place again after a move to another node, or a panic.
// Without players, no message would do that.
type restartWatch struct{ room *roomCore }

func (restartWatch) TurnEnd() {}

func (restartWatch) Deactivate(context.Context) error { return nil }

// InstanceFailed implements instance.FailureObserver.
func (w restartWatch) InstanceFailed(failure instance.Failure) {
	if failure == instance.Panic {
		w.wake()
	}
}

// InstanceMoves implements instance.MoveObserver.
func (w restartWatch) InstanceMoves() { w.wake() }

func (w restartWatch) wake() {
	if r := w.room; r.place.Data.Ticks {
		send(r.Node().WhileDraining(), r.self, wakeRequest{})
	}
}

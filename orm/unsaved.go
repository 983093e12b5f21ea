// SPDX-License-Identifier: MIT

package orm

import (
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/internal/docfield"
	"github.com/troupe-go/troupe/internal/instance"
	"github.com/troupe-go/troupe/internal/private"
)

// reportEvery is the minimum interval between two reports about one owner that
// cannot be saved.
const reportEvery = time.Minute

// reportUnsaved logs that the documents of u cannot be saved and calls
// Config.OnTrouble, at most once per reportEvery. Any goroutine may call it.
func (u *unit) reportUnsaved(err error) {
	now := max(1, int64(time.Since(u.db.begun))) // monotonic, because the wall clock can jump
	last := u.reportedAt.Load()
	if last != 0 && now-last < int64(reportEvery) || !u.reportedAt.CompareAndSwap(last, now) {
		return
	}
	u.db.log.Error("orm: an actor cannot be saved", "owner", u.key, "err", err)
	u.db.onTrouble(u, err)
}

// onTrouble calls Config.OnTrouble. The DB survives its panics.
func (db *DB) onTrouble(u *unit, err error) {
	if db.cfg.OnTrouble == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			db.log.Error("orm: Config.OnTrouble panicked", "owner", u.key, "panic", v)
		}
	}()
	db.cfg.OnTrouble(u.owner.Ref(), err)
}

// checkSize warns once when a document exceeds 3/4 of Config.MaxDocBytes.
func (u *unit) checkSize(b *binding, size int) {
	limit := u.db.cfg.MaxDocBytes
	if b.auxiliary {
		limit = u.db.maxBytesOf(b)
	}
	if b.large || size <= limit-limit/4 {
		return
	}
	b.large = true
	err := fmt.Errorf("%w: document %s of %s has %d bytes, and can no longer be saved above Config.MaxDocBytes, %d",
		ErrAlmostTooLarge, b.typ.name, b.key, size, limit)
	u.db.log.Warn("orm: a document is close to its limit", "owner", u.key, "err", err)
	u.db.onTrouble(u, err)
}

// hasValues reports whether a load would replace changes of the document at data.
func hasValues(typ *Type, data unsafe.Pointer) bool {
	return !docfield.IsZero(typ.goType, data) && !hasNoValues(reflect.NewAt(typ.goType, data).Elem())
}

// hasNoValues reports whether v is zero, apart from empty maps and slices.
func hasNoValues(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Map, reflect.Slice:
		return v.Len() == 0
	case reflect.Struct:
		for i := range v.NumField() {
			if !hasNoValues(v.Field(i)) {
				return false
			}
		}
		return true
	}
	return v.IsZero()
}

// checkCopy returns an error if data belongs to a copy of the loaded Doc, and a save would not write its value.
func (b *binding) checkCopy(data unsafe.Pointer) error {
	if data == b.live || !docfield.Differ(b.typ.goType, data, b.live) {
		return nil
	}
	return fmt.Errorf("save %s %s: %w", b.typ.name, b.key, errCopied)
}

var errCopied = fmt.Errorf("%w: the Doc was copied or moved after its load; keep a pointer to it", ErrNotLoaded)

// checkOtherDocuments returns an error if the owner has changed a document that is in no unit.
func (u *unit) checkOtherDocuments() error {
	if u.turn.hasSavedCopy && u.turn.undoes {
		return errCopied
	}
	if instances, hosted := troupe.Service[private.Instances](u.actor); hosted && u.turn.undoes && !u.gone.Load() {
		return instances.CheckDocuments(u.actor)
	}
	return nil
}

// checkSuperseded reports an owner that keeps running and changing, although another owner has taken its key.
func (u *unit) checkSuperseded() {
	if u.superseded.Load() && !u.lossLogged.Load() && u.changed() {
		u.logLoss(errReplaced)
	}
}

// InstanceFailed implements instance.FailureObserver.
func (u *unit) InstanceFailed(failure instance.Failure) {
	u.failure = failure
	if failure == instance.Abort {
		u.lossLogged.Store(true) // a crashed process logs nothing
	}
}

var errNoFinalSave = errors.New("the activation has ended without a save of these changes")

// reportEnd reports the changes that an ending owner has not sent, or that the database has refused. A write
// that is still in flight is left to written.
func (u *unit) reportEnd() {
	deactivationErr := u.failed
	var writeErr error
	if u.settled() {
		writeErr = u.settle()
	}
	if u.failure == instance.Panic && !u.turn.undoes {
		deactivationErr = u.failed // the owner has continued since, and its last write may have succeeded
		if deactivationErr == nil {
			return
		}
	}
	switch {
	case writeErr == nil && !u.changed():
	case deactivationErr != nil && !u.ended.Load():
		u.db.lost.add(u, deactivationErr)
	case u.failure == instance.FailedActivation: // no caller has seen the changes, and the next activation repeats them
		u.db.repeats.Warn(u.db.log, "orm: OnActivate failed, its changes are not saved", "owner", u.key)
	case writeErr != nil:
		u.logLoss(writeErr)
	case u.ended.Load():
		u.logLoss(ErrFenced)
	default:
		u.logLoss(errNoFinalSave)
	}
}

// logLoss logs at most one error for a unit. Unlike losses.add, it does not fail Close. Any goroutine may call it.
func (u *unit) logLoss(err error) {
	wasLogged := u.lossLogged.Swap(true)
	if !wasLogged {
		u.db.log.Error("orm: an actor has ended, and its last changes are lost", "owner", u.key, "err", err)
	}
}

// losses counts the actors that ended with changes that could not be saved.
type losses struct {
	mu     sync.Mutex
	owners int
	first  error
}

func (l *losses) add(u *unit, err error) {
	if u.lost.Swap(true) {
		return
	}
	u.logLoss(err)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.owners++; l.first == nil {
		l.first = fmt.Errorf("%s: %w", u.key, err)
	}
}

// err returns the error for Close, nil if nothing was lost.
func (l *losses) err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.owners == 0 {
		return nil
	}
	return fmt.Errorf("orm: the last changes of %d actors are lost; the first: %w", l.owners, l.first)
}

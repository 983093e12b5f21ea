// SPDX-License-Identifier: MIT

// Upgrades of stored documents from older versions of their type.

package orm

import (
	"fmt"
	"reflect"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
)

// UpgradeFunc converts the stored bytes of one version to those of the next. It must depend only on
// its argument, and must not retain it.
type UpgradeFunc func(old []byte) ([]byte, error)

// upgrade converts documents of one version to the next.
type upgrade struct {
	convert UpgradeFunc
	old     *shadow.Plan // the frozen struct; nil if convert works on JSON
}

// run returns a panic of the game's function as an error. Upgrades also run outside of actors, for
// queries and for new indexes, where one odd document must not end the process.
func (u upgrade) run(data []byte) (result []byte, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return u.convert(data)
}

// Upgrade registers a migration of documents from version from to version from+1. It works on the
// stored JSON, so it is independent of later changes to the Go type.
//
// The upgraded document keeps its stored Outbox, whatever fn returns. fn is not called for a
// deleted document.
func Upgrade(from int, fn UpgradeFunc) TypeOption {
	return func(t *Type) { t.addUpgrade(from, upgrade{convert: fn}) }
}

// UpgradeFrom is Upgrade with Go types: Old is a frozen copy of the struct as it was in version
// from, New the struct of version from+1. Old may omit the Outbox.
func UpgradeFrom[Old, New any](from int, fn func(Old) (New, error)) TypeOption {
	return func(t *Type) {
		oldName := fmt.Sprintf("%s version %d", t.name, from)
		newName := fmt.Sprintf("%s version %d", t.name, from+1)
		oldPlan, err := compilePlan(oldName, reflect.TypeFor[Old]())
		t.fail(err)
		newPlan, err := compilePlan(newName, reflect.TypeFor[New]())
		t.fail(err)
		if t.err != nil {
			return
		}
		t.addUpgrade(from, upgrade{old: oldPlan, convert: func(data []byte) ([]byte, error) {
			var old Old
			if err := decodeInto(oldName, oldPlan, t.codec, data, unsafe.Pointer(&old)); err != nil {
				return nil, err
			}
			next, err := fn(old)
			if err != nil {
				return nil, err
			}
			return encodeFrom(newName, newPlan, t.codec, make([]byte, 0, len(data)), unsafe.Pointer(&next))
		}})
	}
}

func (t *Type) addUpgrade(from int, u upgrade) {
	if _, dup := t.upgrades[from]; dup {
		t.fail(fmt.Errorf("%w: %s: two upgrades from version %d", ErrConfig, t.name, from))
	}
	t.upgrades[from] = u
}

// upgradeRunner calls the upgrade from one version. Check has one that also inspects the values.
type upgradeRunner func(from int, u upgrade, data []byte) ([]byte, error)

func runUpgrade(_ int, u upgrade, data []byte) ([]byte, error) { return u.run(data) }

// decodeOlder reads a document of an older version into the zero value at ptr. It refuses unknown
// members.
func (t *Type) decodeOlder(schema int, data []byte, ptr unsafe.Pointer, run upgradeRunner) error {
	stored, err := t.outboxIn(data)
	if err != nil {
		return err
	}
	field := t.outboxAt(ptr)
	switch {
	case stored == nil:
	case field == nil && len(stored.Out) > 0:
		return fmt.Errorf("%w: %s: the stored Outbox has pending messages or reminders, but version %d has no Outbox: add the field again",
			ErrUpgrade, t.name, t.version)
	case field != nil && stored.Deleted && isEncodedTombstone(data):
		*field = *stored
		return nil
	}
	for v := schema; v < t.version; v++ {
		u := t.upgrades[v]
		if u.convert == nil {
			return fmt.Errorf("%w: %s: no upgrade from version %d to %d: add orm.UpgradeFrom(%d, ...)", ErrUpgrade, t.name, v, v+1, v)
		}
		if u.old != nil {
			data = withoutUndeclaredOutbox(u.old, data)
		}
		data, err = run(v, u, data)
		if err != nil {
			return fmt.Errorf("%w: %s from version %d: %w", ErrUpgrade, t.name, v, err)
		}
	}
	if stored != nil {
		data = withoutMember(data, t.outboxPath)
	}
	if err := decodeInto(t.name, t.plan, t.codec, withoutUndeclaredOutbox(t.plan, data), ptr); err != nil {
		return err
	}
	if stored != nil && field != nil {
		*field = *stored
	}
	return nil
}

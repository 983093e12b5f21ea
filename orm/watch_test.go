// SPDX-License-Identifier: MIT

package orm_test

import (
	"errors"
	"reflect"
	"testing"
	"time"
	"unsafe"

	"github.com/troupe-go/troupe/internal/shadow"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// ahead takes the shadow along whenever it is asked to look, as a view does.
type ahead struct {
	plan    *shadow.Plan
	subject shadow.Subject
	looks   int
	gone    bool
}

func (a *ahead) Look() {
	a.looks++
	if !a.plan.Equal(a.subject.Live, a.subject.Shadow) {
		a.plan.Copy(a.subject.Shadow, a.subject.Live)
		a.subject.Document.Stale()
	}
}

func (a *ahead) Gone() { a.gone = (*player)(unsafe.Pointer(a.subject.Live)).Gold == 5 }

// TestWatchedDocumentIsSaved: what a view has seen first is saved all the same, and before
// a save hides a change from the view, it is asked to look.
func TestWatchedDocumentIsSaved(t *testing.T) {
	ctx, store := t.Context(), ormtest.NewMemory()
	db := openDB(t, store, orm.Config{FlushEvery: time.Hour})
	h := newHero(t, db, 1, 1, 1)
	plan, err := shadow.Compile(reflect.TypeFor[player](), func(string) []byte { return nil })
	if err != nil {
		t.Fatal(err)
	}
	h.run(func() {
		view := &ahead{plan: plan}
		if _, err := new(orm.Doc[player]).Watch(view); !errors.Is(err, orm.ErrNotLoaded) {
			t.Errorf("Watch before Load: %v", err)
		}
		if view.subject, err = h.doc.Watch(view); err != nil {
			t.Fatal(err)
		}
		if _, err := h.doc.Watch(view); !errors.Is(err, orm.ErrConfig) {
			t.Errorf("a second view: %v", err)
		}
		h.doc.Data.Gold = 4
		view.Look()
		if !h.doc.Dirty() {
			t.Error("a change that was shown is not dirty")
		}
		if err := h.doc.Save(ctx); err != nil {
			t.Fatal(err)
		}
		wantDoc(t, store, "player", "player/1", goldDoc(4))
		h.doc.Data.Gold = 5
		before := view.looks
		if err := h.doc.Release(ctx); err != nil {
			t.Fatal(err)
		}
		wantDoc(t, store, "player", "player/1", goldDoc(5))
		if view.looks == before || !view.gone {
			t.Errorf("%d looks in a save, gone with the data: %t", view.looks-before, view.gone)
		}
	})
}

// SPDX-License-Identifier: MIT

package ormtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/orm"
)

// ownersKey is one pair of documents and what is known about it.
type ownersKey struct {
	world *ownersWorld
	id    int64

	// Of the driver.
	fence   orm.Fence
	owner   *ownersActor
	at      int         // the owner's node
	home    *ownersNode // its life that the owner was activated in
	loads   int
	zombies sync.WaitGroup

	mu     sync.Mutex
	last   int64          // number of the last purchase
	acked  map[int64]bool // purchases whose Save returned nil
	newest orm.Token      // of all loads and acknowledged saves that are over
}

// run makes random steps, and then waits for the stale owners that still write.
func (k *ownersKey) run(steps int) {
	err := k.activate(rand.IntN(2), false)
	for i := 0; i < steps && err == nil; i++ {
		err = k.step()
	}
	if err != nil {
		k.world.t.Errorf("owner %d: %v", k.id, err)
	}
	k.zombies.Wait()
	if k.owner != nil {
		k.owner.leave()
		k.owner.jobs.Wait()
	}
}

// step changes the documents or their owner. It fails if a new owner cannot load them.
func (k *ownersKey) step() error {
	switch n := rand.IntN(100); {
	case n < 50:
		k.buy(k.owner, true)
	case n < 60:
		ctx, cancel := context.WithTimeout(context.Background(), patience())
		_ = k.owner.tick(ctx) // see check
		cancel()
	case n < 75:
		k.buy(k.owner, false)
	case n < 80: // a handoff
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		_ = k.owner.deactivate(ctx) // fails when it was fenced, or its node has crashed
		cancel()
		return k.activate(1-k.at, false)
	case n < 85: // a panic: the node continues with a new activation
		k.owner.leave()
		return k.activate(k.at, rand.IntN(2) == 0)
	default: // a takeover while the old owner is alive
		old := k.owner
		err := k.activate(1-k.at, false)
		if err != nil {
			return err
		}
		k.zombies.Go(func() { k.haunt(old) })
	}
	return nil
}

// haunt lets an owner that was overtaken go on: what it is told to have saved
// counts like everything else.
func (k *ownersKey) haunt(old *ownersActor) {
	for range 3 {
		k.buy(old, true)
		nap(maxLate)
	}
	old.leave()
	old.jobs.Wait()
}

// buy makes one purchase. Only the driver and the ghosts call it.
func (k *ownersKey) buy(a *ownersActor, save bool) {
	k.mu.Lock()
	k.last++
	number := k.last
	k.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), patience())
	defer cancel()
	if err := a.buy(ctx, number, save); err != nil || !save {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.acked[number] = true
}

// patience is how long a caller waits for its Save: mostly until it ends, but
// sometimes it leaves the outcome in doubt.
func patience() time.Duration {
	if rand.IntN(3) == 0 {
		return rand.N(30 * time.Millisecond)
	}
	return 10 * time.Second
}

// activationLimit is how long loads may fail before the store counts as unavailable.
const activationLimit = time.Minute

// activate creates an owner on node at, and checks what it loads. It retries for activationLimit,
// with a new fence for each attempt, as in a cluster. With again, the first attempt uses the fence
// of the previous owner, unless that owner's node has crashed since.
func (k *ownersKey) activate(at int, again bool) error {
	w := k.world
	deadline := time.Now().Add(activationLimit)
	for ; ; again = false {
		home := w.node(at)
		if !again || home != k.home {
			k.nextFence()
		}
		a := &ownersActor{ref: troupe.ID("owner", k.id)}
		if w.fenced {
			a.fence, a.calm = k.fence, rand.IntN(2) == 0
		}
		db := home.db
		a.doc.Use(db)
		a.twin.Use(db)
		k.mu.Lock()
		before := make([]int64, 0, len(k.acked))
		for number := range k.acked {
			before = append(before, number)
		}
		newest := k.newest
		k.mu.Unlock()
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		err := a.run(func() error {
			return errors.Join(a.doc.Load(ctx, a), a.twin.Load(ctx, a))
		})
		cancel()
		if err == nil {
			k.owner, k.at, k.home = a, at, home
			k.loads++
			k.check(a, before, newest)
			return nil
		}
		a.leave()
		a.jobs.Wait()
		if time.Now().After(deadline) {
			return fmt.Errorf("no load succeeded for %v: %w", activationLimit, err)
		}
	}
}

// nextFence grants a newer fence: a later epoch or, rarely, a new generation,
// whose epochs start over.
func (k *ownersKey) nextFence() {
	k.fence.Epoch += 1 + rand.Uint64N(3)
	if rand.IntN(8) == 0 {
		k.fence = orm.Fence{Generation: k.fence.Generation + 1, Epoch: 1}
	}
}

// check compares a load with what was known before it began.
func (k *ownersKey) check(a *ownersActor, before []int64, newest orm.Token) {
	t := k.world.t
	token := a.doc.Token()
	if token.Compare(newest) <= 0 {
		t.Errorf("owner %d: loaded token %v after %v (I3)", k.id, token, newest)
	}
	k.mu.Lock()
	if token.Compare(k.newest) > 0 {
		k.newest = token
	}
	k.mu.Unlock()
	have := make(map[int64]bool, len(a.doc.Data.Purchases))
	for _, number := range a.doc.Data.Purchases {
		if have[number] {
			t.Errorf("owner %d: purchase %d is there twice", k.id, number)
		}
		have[number] = true
	}
	for _, number := range before {
		if !have[number] {
			t.Errorf("owner %d: purchase %d was acknowledged and is gone; loaded %v by %v (I6)", k.id, number, token, a.fence)
		}
	}
	if n := int64(len(a.doc.Data.Purchases)); a.doc.Data.Count != n {
		t.Errorf("owner %d: %d purchases, the count is %d", k.id, n, a.doc.Data.Count)
	}
	// When one of the loads is forgotten, the owner may see two times at once;
	// nothing that it saves may come from that.
	key, _ := orm.Key(a.ref)
	_, torn := k.world.forgot.Load(forgotten(key, a.fence))
	if !torn && a.doc.Data.Count != a.twin.Data.Count {
		t.Errorf("owner %d: count %d, its twin's %d", k.id, a.doc.Data.Count, a.twin.Data.Count)
	}
}

// audit reads the document when all is over.
func (k *ownersKey) audit() {
	typ := k.world.types()[0]
	db, err := orm.Open(context.Background(), &lateStore{Store: k.world.store}, orm.Config{Types: []*orm.Type{typ}, Logger: quiet()})
	if err != nil {
		k.world.t.Errorf("audit: %v", err)
		return
	}
	defer db.Close(context.Background()) // nothing is waiting
	key, _ := orm.Key(troupe.ID("owner", k.id))
	page, err := orm.Find[ownersData](context.Background(), db, orm.Limit(100))
	if err != nil {
		k.world.t.Errorf("audit: %v", err)
		return
	}
	i := slices.IndexFunc(page.Items, func(f orm.Found[ownersData]) bool { return f.Key == key })
	if i < 0 && len(k.acked) == 0 { // on a slow machine, the crashes can interrupt every save of one owner
		return
	}
	if i < 0 {
		k.world.t.Errorf("owner %d: no document after %d acknowledged purchases (I6)", k.id, len(k.acked))
		return
	}
	for number := range k.acked {
		if !slices.Contains(page.Items[i].Data.Purchases, number) {
			k.world.t.Errorf("owner %d: purchase %d was acknowledged and is not in the database (I6)", k.id, number)
		}
	}
}

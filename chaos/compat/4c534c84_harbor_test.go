// SPDX-License-Identifier: MIT

package compat

import (
	"maps"
	"sync"

	"github.com/troupe-go/troupe/account"
	harbor "github.com/troupe-go/troupe/chaos/compat/4c534c84"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/gate/live"
	"github.com/troupe-go/troupe/table"
)

// harborRun is one run of the program of 4c534c84. In each stored world:
//
//   - The queue has two partitions, pending messages, reminders, events for two groups, and two dead letters.
//     The variables around backlog list them.
//   - The accounts of sailors have registered in that order.
//   - The first sailor has the seat in a zone. Its hero is near the wolf, and far from the dragon.
//   - The active version of the game table is stored in GBK, and the one before it in Windows-1252.
type harborRun struct {
	running // the first of the servers
	servers []running
	groups  *consumers
}

const zoneKey = "coast"

var (
	sailors = []string{"Ann", "水手鲍勃", "Cid"}

	hero   = harbor.Creature{Name: "hero", Pos: [2]float32{150.5, 120.25}}
	wolf   = harbor.Creature{Name: "灰狼", Pos: [2]float32{230, 40}}
	dragon = harbor.Creature{Name: "dragon", Pos: [2]float32{900, 875.125}}
	// movedHero is near the dragon.
	movedHero = harbor.Creature{Name: hero.Name, Pos: [2]float32{850, 850}}

	chineseItems = []string{"长剑", "药水"}
	westernItems = []string{"Épée", "Cœur d’or"}
)

func (w harborRun) resume() {
	w.resumeQueue()
	w.expectNewestAccounts("Cid", "水手鲍勃", "Ann")
	w.register("Dee")

	w.expectZone(hero, wolf)
	w.check(w.zone().Place(w.ctx, movedHero))

	w.expectItems(chineseItems)
	plan, err := w.tables().PlanUndo(w.ctx)
	w.check(err)
	w.check(plan.Apply(w.ctx, "roll back"))
	w.expectItems(westernItems)
}

// reopen checks that nothing is lost or repeated.
func (w harborRun) reopen() {
	w.reopenQueue()
	w.expectNewestAccounts("Dee", "Cid", "水手鲍勃", "Ann")
	w.expectZone(movedHero, dragon)
	w.expectItems(westernItems)
}

func (w harborRun) register(name string) account.Login {
	w.t.Helper()
	login, err := shared[*account.Accounts](w.running).Register(w.ctx, account.Credentials{Name: name, Password: password})
	w.check(err)
	return login
}

func (w harborRun) expectNewestAccounts(want ...string) {
	w.t.Helper()
	var list struct{ Accounts []account.Account }
	w.request("accounts/newest", nil, &list)
	var names []string
	for _, a := range list.Accounts {
		names = append(names, a.Name)
	}
	w.equal("the newest accounts", names, want)
}

func (w harborRun) zone() harbor.ZoneRef { return harbor.ZoneNamed(w.Node(), zoneKey) }

// expectZone signs the first sailor in, and checks the creatures that its client sees.
func (w harborRun) expectZone(creatures ...harbor.Creature) {
	w.t.Helper()
	device, view := &client.Account{URL: w.URL()}, new(areaView)
	w.check(device.Do(w.ctx, "signin", client.AccountRequest{Name: sailors[0], Password: password}, nil))
	session, err := client.Dial(w.ctx, client.Config{Login: device.Login, OnPush: func(push client.Push) {
		if err := view.take(push); err != nil {
			w.t.Error(err)
		}
	}})
	w.check(err)
	defer session.Close()

	want := make(map[harbor.Creature]bool)
	for _, c := range creatures {
		want[c] = true
	}
	w.poll(func() bool { return maps.Equal(view.creatures(), want) })
	w.equal("the creatures that the client sees", view.creatures(), want)
}

// areaView is a client's copy of the area. It is safe for concurrent use.
type areaView struct {
	mu     sync.Mutex
	mirror live.SpaceMirror[harbor.Creature]
}

func (v *areaView) take(push client.Push) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	_, err := v.mirror.Take(push.Event, push.Data)
	return err
}

func (v *areaView) creatures() map[harbor.Creature]bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	seen := make(map[harbor.Creature]bool)
	for c := range v.mirror.All() {
		seen[c.State] = true
	}
	return seen
}

func (w harborRun) tables() *table.Set[harbor.Tables] {
	return shared[*table.Set[harbor.Tables]](w.running)
}

func (w harborRun) expectItems(want []string) {
	w.t.Helper()
	names := func() []string {
		items := &w.tables().Active().Items
		first, _ := items.Get(1)
		second, _ := items.Get(2)
		return []string{first.Name, second.Name}
	}
	w.poll(func() bool { return names()[0] == want[0] })
	w.equal("the items", names(), want)
}

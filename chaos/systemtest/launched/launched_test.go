// SPDX-License-Identifier: MIT

//go:build linux && amd64 && cgo

// Package launched tests that a launched game can gain each feature, and lose it again in a rollback.
// It follows docs/operate/rolling-upgrade.md and the guides. Its build constraint is that of hot fixes.
package launched

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
)

// parts has the features of testdata/release.go, except the recipes.
const parts = "queue jobs history leaderboard matchmaking room flow table hotfix prom otel"

// The players with the IDs 1 to savedPlayers have played before the upgrade. Only the giver and the buyer return.
const (
	giver = iota + 1
	buyer
	firstReceiver // of a friend request and a gift
	lastReceiver  = 6
	savedPlayers  = 10
)

// A change is a pair of values of $RELEASE. The empty release is the starter.
type change struct{ name, from, to string }

func TestLaunchedGameGainsFeatures(t *testing.T) {
	testlevel.Long(t, "builds programs, and starts processes")
	changes := []change{{"everything", "", parts + " recipes"}}
	for part := range strings.FieldsSeq(parts) {
		changes = append(changes, change{part, "", part})
	}
	changes = append(changes,
		change{"recipes", "queue", "queue recipes"},
		change{"console", "-console", ""},
		change{"account", "-account -mail", ""},
		change{"gate", "-account -mail -gate", ""})
	built := build(t)
	for _, c := range changes {
		for _, nodes := range []int{1, 3} {
			t.Run(fmt.Sprintf("%s on %d", c.name, nodes), func(t *testing.T) {
				t.Parallel()
				newSite(t, built, nodes).addAndRemove(c)
			})
		}
	}
}

func has(release, feature string) bool { return slices.Contains(strings.Fields(release), feature) }

func (s *site) addAndRemove(c change) {
	s.release = c.from
	s.start(s.Names...)
	want := s.savePlayers()
	var bots []*bot
	for i := range 3 {
		bots = append(bots, &bot{id: 100 + i})
		if !has(c.from, "-account") {
			bots = append(bots, &bot{device: new(client.Account)})
		}
	}

	s.deploy(c.to, "check-documents", bots)
	s.whilePlaying(bots, func() { s.useParts(c.to) })
	s.expect(want)
	if has(c.to, "recipes") {
		s.useRecipes(want)
	}

	s.deploy(c.from, "check-documents -rollback", bots)
	s.do(firstReceiver, "Hire", 0) // the earlier release saves a document with later fields
	want[firstReceiver].hire()
	s.expect(starterFields(want))

	if has(c.to, "recipes") { // the feature returns with its data
		s.deploy(c.to, "check-documents", bots)
		s.expect(want)
		s.claimGift(lastReceiver, want)
	}
	s.expectBots(bots)
	assert.Empty(s.t, s.Grep(`ERROR|panic`, s.Names...), "failures of background work")
}

// deploy restarts one node at a time. A single server cannot serve during its restart.
func (s *site) deploy(release, check string, bots []*bot) {
	s.release = release
	check += " -db " + s.Database
	if !s.clustered() {
		s.stop("n1")
		s.Run("n1", check)
		s.start("n1")
		s.whilePlaying(bots, func() {})
		return
	}
	s.whilePlaying(bots, func() {
		s.Run("n1", check)
		for _, node := range s.Names {
			s.stop(node)
			s.start(node)
			s.awaitDigs(bots)
		}
	})
}

// useParts activates the singletons of the added parts, so that the rollback finds them running.
func (s *site) useParts(release string) {
	if has(release, "jobs") {
		proctest.Output(s.t, s.On("n1", exec.Command(s.tool, "job", "list")))
	}
	if has(release, "leaderboard") {
		s.do(giver, "score", 7)
		assert.Contains(s.t, s.Run("n1", "leaderboard show best 1"), "player/1")
	}
	if !has(release, "-account") {
		s.whilePlaying([]*bot{{device: new(client.Account)}}, func() {})
	}
}

// player has the stored fields that the test compares. The starter has the first four.
type player struct {
	Gold, Miners, Price int64
	Items               map[string]int64
	Added, AddedBy      map[int]bool
	Outbox              struct{ Due int64 } // 0 after all deliveries, which check-documents -rollback requires
}

func (p *player) hire() {
	p.Gold -= p.Price
	p.Miners++
	p.Price = 10 + 5*p.Miners*p.Miners
}

func starterFields(players map[int]*player) map[int]*player {
	reduced := map[int]*player{}
	for id, p := range players {
		reduced[id] = &player{Gold: p.Gold, Miners: p.Miners, Price: p.Price, Items: p.Items}
	}
	return reduced
}

func (s *site) savePlayers() map[int]*player {
	players := map[int]*player{}
	for id := 1; id <= savedPlayers; id++ {
		p := &player{Gold: int64(25 + id), Price: 10}
		for range p.Gold {
			s.do(id, "Dig", 0)
		}
		s.do(id, "Hire", 0) // saves
		p.hire()
		players[id] = p
	}
	return players
}

// useRecipes uses each recipe, and adds the effects to want.
func (s *site) useRecipes(want map[int]*player) {
	s.do(buyer, "ClaimDaily", 0)
	s.do(giver, "buy", 0)
	s.do(giver, "sell", buyer)
	want[buyer].Gold += 70
	want[giver].Gold += 30
	want[buyer].Items = map[string]int64{"sword": 1}
	want[giver].Items, want[giver].Added = map[string]int64{"sword": 0}, map[int]bool{}
	for id := firstReceiver; id <= lastReceiver; id++ {
		s.do(giver, "buy", id)
		s.do(giver, "befriend", id)
		s.do(giver, "gift", id)
		want[giver].Added[id], want[id].AddedBy = true, map[int]bool{giver: true}
	}
	for id := firstReceiver; id <= lastReceiver; id++ {
		s.await(func() error {
			var mails map[int]any
			require.NoError(s.t, s.try(id, "mails", 0, &mails))
			if len(mails) != 1 {
				return fmt.Errorf("player %d has the mails %v, want the gift", id, mails)
			}
			return nil
		})
	}
	s.claimGift(firstReceiver, want) // the other gifts stay in their inboxes during the rollback
}

func (s *site) claimGift(id int, want map[int]*player) {
	s.do(id, "claim", 1)
	want[id].Items = map[string]int64{"sword": 1}
	s.expect(want)
}

// expect waits until the database has these documents. It activates no player.
func (s *site) expect(want map[int]*player) {
	s.t.Helper()
	for id, p := range want {
		s.await(func() error {
			var stored player
			require.NoError(s.t, s.try(id, "stored", 0, &stored))
			if got, want := fmt.Sprintf("%+v", stored), fmt.Sprintf("%+v", *p); got != want { // a nil map equals an empty one
				return fmt.Errorf("player %d: stored %s, want %s", id, got, want)
			}
			return nil
		})
	}
}

// expectBots checks the bots without a view. Hire saves their documents.
func (s *site) expectBots(bots []*bot) {
	want := map[int]*player{}
	for _, b := range bots {
		if b.device != nil {
			continue
		}
		p := &player{Gold: b.digs.Load(), Price: 10}
		for ; p.Gold < p.Price; p.Gold++ {
			s.do(b.id, "Dig", 0)
		}
		s.do(b.id, "Hire", 0)
		p.hire()
		want[b.id] = p
	}
	s.expect(want)
}

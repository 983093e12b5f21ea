// SPDX-License-Identifier: MIT

package compat

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/troupe-go/troupe"
	poker "github.com/troupe-go/troupe/chaos/compat/3ea76194"
	arena "github.com/troupe-go/troupe/chaos/compat/af935beb"
	"github.com/troupe-go/troupe/gate/room"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

// TestStored3ea76194 opens the worlds of package 3ea76194 twice, and continues them.
func TestStored3ea76194(t *testing.T) {
	eachPokerSite(t, "3ea76194/testdata/v*", func(t *testing.T, s site) { s.continuePoker(t, arena.Voter) })
}

// eachPokerSite restores each stored world, and runs a subtest with it.
func eachPokerSite(t *testing.T, pattern string, test func(*testing.T, site)) {
	t.Parallel()
	for _, dir := range storedVersions(t, pattern) {
		for _, d := range databases {
			t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
				t.Parallel()
				s := site{database: d, dir: t.TempDir()}
				s.address, s.tables = d.restore(t, dir)
				unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
				test(t, s)
			})
		}
	}
}

// The players of the stored table, by their seats.
const (
	// winner has applied a settlement of 10. Its settlements of 20 and 30 are pending.
	winner room.Seat = iota
	// leaver has left, and knows that its result is held.
	leaver
)

// pokerRun is one run of the program of 3ea76194.
type pokerRun struct{ running }

// pokerPlayer has an ID in the format of an account's.
func pokerPlayer(seat room.Seat) troupe.Ref { return troupe.ID("gambler", 1<<52+2*int64(seat)) }

// pokerTable has a key in the format of a match's ID.
func pokerTable() troupe.Ref { return troupe.Name("table", "ABCDEFGHIJKLMNOPQRSTUVWX27") }

// runPoker calls visit with a started server, which has the node of a fair.
func (s site) runPoker(t *testing.T, node fairNode, visit func(pokerRun)) {
	t.Helper()
	w := pokerRun{running{harness: newHarness(t)}}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg := poker.Assembly()
	cfg.Node, cfg.DataDir, cfg.Store = node(s.dir, store).Node, s.dir, store
	cfg.Node.Logger = w.logger()
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	defer w.close()
	w.check(w.Start(w.ctx))
	visit(w)
}

func (s site) continuePoker(t *testing.T, node fairNode) {
	s.runPoker(t, node, pokerRun.resume)
	s.runPoker(t, node, pokerRun.reopen)
}

func (w pokerRun) resume() {
	w.check(w.table().Pay(w.ctx, winner, 40))
	w.expectReceipts(winner, settled(10, 20, 30, 40)...)

	w.expectReceipts(leaver)
	w.check(w.table().EndHand(w.ctx, leaver, winner, 25))
	w.expectReceipts(leaver, poker.Receipt{Payout: poker.BuyIn - 25})

	entry, err := poker.Winnings.Submit(w.ctx, w.Node(), leaderboard.Score{Player: pokerPlayer(winner), ID: "second", Value: 90})
	w.check(err)
	w.equal("the score", entry.Score, int64(100))
}

// reopen checks that nothing is repeated. A player's result follows all of its settlements.
func (w pokerRun) reopen() {
	w.check(w.table().Close(w.ctx))
	w.expectReceipts(winner, append(settled(10, 20, 30, 40), poker.Receipt{Payout: poker.BuyIn + 25})...)
	w.expectReceipts(leaver, poker.Receipt{Payout: poker.BuyIn - 25})
	w.equal("the gold", []int64{w.player(winner).Gold, w.player(leaver).Gold}, []int64{125, -25})
}

func (w pokerRun) table() poker.TableRef { return poker.TableAt(w.Node(), pokerTable()) }

func (w pokerRun) player(seat room.Seat) poker.GamblerData {
	return readStored[poker.GamblerData](w.running, pokerPlayer(seat))
}

func settled(prizes ...int64) (receipts []poker.Receipt) {
	for _, prize := range prizes {
		receipts = append(receipts, poker.Receipt{Prize: prize, Interim: true})
	}
	return receipts
}

func (w pokerRun) expectReceipts(seat room.Seat, want ...poker.Receipt) {
	w.t.Helper()
	w.poll(func() bool { return len(w.player(seat).Receipts) >= len(want) })
	w.equal(fmt.Sprint("the receipts of seat ", seat), fmt.Sprint(w.player(seat).Receipts), fmt.Sprint(want))
}

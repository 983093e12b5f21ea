// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	game "github.com/troupe-go/troupe/chaos/compat/595afab"
	"github.com/troupe-go/troupe/chaos/compat/595afab/bots"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// tokenFile, in the node's directory, holds a login token for ann that the commit has signed.
const tokenFile = "token"

// TestStored595afab opens the worlds of package 595afab twice, and continues them. In each world:
//
//   - ann has paid bob three times, in transactions with the guild. Each payment sent mail. The
//     first was processed, the second is in the stream, and the third only in ann's outbox.
//   - The document of "gone" was deleted after it had received mail.
//   - A sword costs 10 in the built-in table. Applied versions made that 20 and 30, and 40 for ann.
//   - The gateway has stored the cluster's token key.
func TestStored595afab(t *testing.T) {
	var all sync.WaitGroup // the subtests mostly wait for timers
	for _, dir := range storedVersions(t, "595afab/testdata/v*") {
		for _, d := range databases {
			for variant, r := range d.variants() {
				all.Go(func() {
					t.Run(filepath.Base(dir)+"/"+d.name+variant, func(t *testing.T) {
						s := site{database: d, dir: t.TempDir()}
						unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
						s.address, s.tables = d.restore(t, dir)
						s.importQueue(t, s.dir)
						resumeServer(t, s, r)
						reopenServer(t, s)
					})
				})
			}
		}
	}
	all.Wait()
}

func resumeServer(t *testing.T, s site, r *raise) {
	w := s.assembleServer(t)
	defer w.close()
	if r != nil {
		r.install(w.Node(), shared[*mq.Queue](w))
		troupe.Provide(w.Node(), game.Policy(func(string) error { return r.accept() }))
	}
	w.check(w.Start(w.ctx))
	if r != nil {
		r.run(w.harness)
	}

	// Ann is not called before her mail arrives: the queue must activate her.
	w.expectMail("bob", "processed", "in stream", "in outbox")
	w.expectPayments(3)
	w.equal("the deleted player", w.show("gone"), game.Summary{})
	w.expectPrices(30, 40)

	ann := w.login(s)
	defer ann.Close()
	player := bots.NewPlayerClient(ann)
	w.expectRefusal(player.Pay(w.ctx, 3, "bob", 100, "repeated"), game.ErrDone)
	w.expectRefusal(player.Pay(w.ctx, 4, "bob", 1000, "too much"), game.ErrNotEnough)
	w.check(player.Pay(w.ctx, 4, "bob", 100, "after the upgrade"))
	w.undo()
	w.expectPrices(30, 30)
}

func reopenServer(t *testing.T, s site) {
	w := s.assembleServer(t)
	defer w.close()
	w.check(w.Start(w.ctx))

	ann := w.login(s)
	defer ann.Close()
	w.check(bots.NewPlayerClient(ann).Pay(w.ctx, 5, "bob", 100, "after the restart"))
	w.expectMail("bob", "processed", "in stream", "in outbox", "after the upgrade", "after the restart")
	w.expectPayments(5)
	w.expectPrices(30, 30)
	w.undo()
	w.expectPrices(20, 20)
}

func (s site) assembleServer(t *testing.T) running {
	t.Helper()
	w := running{harness: newHarness(t)}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg, err := game.Assembly(game.Config{Dir: s.dir, Store: store, Logger: w.logger()})
	w.check(err)
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	return w
}

func (w running) player(name string) game.PlayerRef { return game.PlayerNamed(w.Node(), name) }

func (w running) show(name string) game.Summary {
	w.t.Helper()
	s, err := w.player(name).Show(w.ctx)
	w.check(err)
	return s
}

// login gets the gateway's address from /login, and connects with the stored token.
func (w running) login(s site) *client.Client {
	w.t.Helper()
	request, err := http.NewRequestWithContext(w.ctx, http.MethodPost, w.URL()+"/login?name=other", nil)
	w.check(err)
	response, err := http.DefaultClient.Do(request)
	w.check(err)
	defer response.Body.Close()
	var answer struct{ Gate gate.Info }
	w.check(errors.Join(client.CheckLogin(response), json.NewDecoder(response.Body).Decode(&answer)))
	token, err := os.ReadFile(filepath.Join(s.dir, tokenFile))
	w.check(err)
	session, err := client.Dial(w.ctx, client.Config{Login: func(context.Context) (client.Ticket, error) {
		return client.Ticket{Addr: answer.Gate.WebSocket, Token: string(token)}, nil
	}})
	w.check(err)
	return session
}

func (w running) expectMail(name string, want ...string) {
	w.t.Helper()
	w.poll(func() bool { return len(w.show(name).Mail) >= len(want) })
	w.equal("the mail of "+name, w.show(name).Mail, want)
}

func (w running) expectPayments(n int64) {
	w.t.Helper()
	fees, err := game.GuildOf(w.Node(), 1).Balance(w.ctx)
	w.check(err)
	w.equal("gold of ann, bob and the guild", []int64{w.show("ann").Gold, w.show("bob").Gold, fees}, []int64{1000 - 101*n, 100 * n, n})
	rich, err := orm.Find[game.Account](w.ctx, w.DB(), orm.Where("Gold", orm.Eq, 100*n))
	w.check(err)
	if len(rich.Items) != 1 || rich.Items[0].Key != "player/@bob" {
		w.t.Fatalf("found %+v, want bob", rich.Items)
	}
}

func (w running) expectRefusal(err error, want *troupe.UserError) {
	w.t.Helper()
	if status, ok := errors.AsType[*client.StatusError](err); !ok || status.User != want.Code {
		w.t.Fatalf("got %v, want %v", err, want)
	}
}

// expectPrices checks the whole table of bob and of ann, which differ in the price of a sword.
func (w running) expectPrices(bob, ann int64) {
	w.t.Helper()
	tables := shared[*table.Set[game.Tables]](w)
	for name, price := range map[string]int64{"bob": bob, "ann": ann} {
		item := func(id game.ItemID) game.Item {
			row, _ := tables.Of(tables.Rollout().For(w.player(name).Ref())).Items.Get(id)
			return row
		}
		w.poll(func() bool { return item(1).Price == price })
		w.equal("the items of "+name, []game.Item{item(1), item(2)}, []game.Item{
			{ID: 1, Name: "sword", Price: price, Cooldown: 2 * time.Second}, {ID: 2, Name: "盾牌", Price: 25, Cooldown: time.Minute},
		})
	}
}

func (w running) undo() {
	w.t.Helper()
	plan, err := shared[*table.Set[game.Tables]](w).PlanUndo(w.ctx)
	w.check(err)
	w.check(plan.Apply(w.ctx, "roll back"))
}

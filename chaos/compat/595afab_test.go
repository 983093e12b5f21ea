// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	"github.com/troupe-go/troupe/rollout"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
)

// tokenFile, in the node's directory, holds a login token for ann that the release has signed.
const tokenFile = "token"

// TestStored595afab opens the worlds of package 595afab twice, and continues them. In each world:
//
//   - ann has paid bob three times, in transactions with the guild. Each payment sent mail. The
//     first was processed, the second is in the stream, and the third only in ann's outbox.
//   - The document of "gone" was deleted after it had received mail.
//   - A sword costs 10 in the built-in table. Applied versions made that 20 and 30, and 40 for ann.
//   - The gateway has stored the cluster's token key.
func TestStored595afab(t *testing.T) {
	types, err := game.Types()
	if err != nil {
		t.Fatal(err)
	}
	if *write != "" {
		storeServer(t, *write, types)
	}
	versions, err := filepath.Glob("595afab/testdata/v*")
	if err != nil || len(versions) == 0 {
		t.Fatal("there is no stored world", err)
	}
	var all sync.WaitGroup // the subtests mostly wait for timers
	for _, dir := range versions {
		for _, d := range databases {
			for variant, r := range d.variants() {
				all.Go(func() {
					t.Run(filepath.Base(dir)+"/"+d.name+variant, func(t *testing.T) {
						s := site{database: d, dir: t.TempDir()}
						unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
						s.address, s.tables = d.restore(t, dir, types)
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
	w := s.assembleServer(t, nil)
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
	w := s.serve(t, nil)
	defer w.close()

	ann := w.login(s)
	defer ann.Close()
	w.check(bots.NewPlayerClient(ann).Pay(w.ctx, 5, "bob", 100, "after the restart"))
	w.expectMail("bob", "processed", "in stream", "in outbox", "after the upgrade", "after the restart")
	w.expectPayments(5)
	w.expectPrices(30, 30)
	w.undo()
	w.expectPrices(20, 20)
}

// storeServer creates a world in each database and packs it into dir. It runs only with -write.
func storeServer(t *testing.T, dir string, types []*orm.Type) {
	createFolder(t, dir)
	for _, d := range databases {
		s := site{database: d, dir: t.TempDir(), address: d.create(t, types), tables: prefix}
		writeServer(t, s)
		writeOutbox(t, s)
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, types)
	}
}

func refuseBacklog(text string) error {
	if text != "processed" {
		return errors.New("not now")
	}
	return nil
}

func writeServer(t *testing.T, s site) {
	w := s.serve(t, refuseBacklog)
	defer w.close()
	ann := w.player("ann")
	w.check(troupe.Atomically(w.ctx, w.Node(), ann.StepAdd(1000), ann.StepRecord(0, "gone", "processed")))
	w.expectMail("gone", "processed")
	w.check(w.player("gone").Erase(w.ctx))
	w.check(ann.Pay(w.ctx, 1, "bob", 100, "processed"))
	w.expectMail("bob", "processed")
	w.check(ann.Pay(w.ctx, 2, "bob", 100, "in stream"))
	w.await("a failed delivery", func() bool { return shared[*mq.Queue](w).Status(w.ctx).InTrouble == 1 })

	for price, scope := range []rollout.Option{rollout.AtOnce(), rollout.AtOnce(), rollout.Only(ann.Ref())} {
		csv := fmt.Sprintf("ID,Name,Price,Cooldown\n1,sword,%d,2s\n2,盾牌,25,1m\n", 20+10*price)
		plan, err := shared[*table.Set[game.Tables]](w).Plan(w.ctx, map[string][]byte{"Items.csv": []byte(csv)})
		w.check(err)
		w.check(plan.Apply(w.ctx, "new price", scope))
	}
	token := shared[*gate.Keys](w).Sign(gate.Claims{Purpose: gate.PurposeLogin, Player: ann.Ref(), Expires: time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)})
	w.check(os.WriteFile(filepath.Join(s.dir, tokenFile), []byte(token), 0o600))
}

// writeOutbox commits a payment while the queue cannot be reached.
func writeOutbox(t *testing.T, s site) {
	w := s.serve(t, refuseBacklog)
	defer w.close()
	w.check(shared[*mq.Queue](w).Stop(w.ctx))
	w.check(w.player("ann").Pay(w.ctx, 3, "bob", 100, "in outbox"))
	box, _, err := w.DB().StoredOutbox(w.ctx, w.player("ann").Ref())
	w.check(err)
	w.equal("number of messages in the outbox", len(box.Out), 1)
}

// running is one run of the program of 595afab.
type running struct {
	*server.Server
	*harness
}

func (s site) serve(t *testing.T, accept game.Policy) running {
	t.Helper()
	w := s.assembleServer(t, accept)
	w.check(w.Start(w.ctx))
	return w
}

func (s site) assembleServer(t *testing.T, accept game.Policy) running {
	t.Helper()
	w := running{harness: newHarness(t)}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg, err := game.Assembly(game.Config{Dir: s.dir, Store: store, QueuePort: w.freePort(), Logger: w.logger(), Accept: accept})
	w.check(err)
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	return w
}

func (w running) close() { w.finish(w.Stop(w.ctx)) }

func shared[T any](w running) T {
	w.t.Helper()
	v, ok := server.Shared[T](w.Server)
	if !ok {
		w.t.Fatalf("no part shares a %T", v)
	}
	return v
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

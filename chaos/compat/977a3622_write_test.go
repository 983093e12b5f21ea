// SPDX-License-Identifier: MIT

package compat

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	game "github.com/troupe-go/troupe/chaos/compat/977a3622"
	"github.com/troupe-go/troupe/chaos/compat/977a3622/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/orm"
)

// storeClusterTowns creates a cluster's town in each database and packs it into dir. It runs only with -write.
func storeClusterTowns(t *testing.T, dir string, types []*orm.Type) {
	createFolder(t, dir)
	for _, d := range databases {
		s := site{database: d, dir: t.TempDir(), address: d.create(t, types), tables: prefix}
		writeTown(t, s.voter, town.writeClusterState)
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, types)
	}
}

// storeStandaloneTown creates a standalone node's town and packs it into dir. It runs only with -write.
func storeStandaloneTown(t *testing.T, dir string) {
	createFolder(t, dir)
	s := newStandaloneSite(t)
	writeTown(t, s.standalone, func(town) {})
	pack(t, s.dir, filepath.Join(dir, s.name+".node.tar.gz"))
	s.save(t, s.address, dir, nil)
}

func (w town) writeClusterState() {
	id := w.clusterID()
	w.equal("the length of the cluster's ID", len(id), 16)
	w.check(os.WriteFile(filepath.Join(w.Config().DataDir, clusterIDFile), []byte(id), 0o600))
	w.check(clustertime.Of(w.Node()).Set(w.ctx, storedReference))
}

// writeTown runs the program twice. It calls last before the second shutdown.
func writeTown(t *testing.T, node townNode, last func(town)) {
	var tokens sync.Map // confirmation tokens by address
	sendConfirm := func(_ context.Context, a account.Account, token string) error {
		tokens.Store(a.PendingEmail, token)
		return nil
	}
	runTown(t, node, game.Config{Tries: 1, SendConfirm: sendConfirm}, func(w town) {
		w.writeCompletedMail()
		w.writeAccounts(&tokens)
		status, _ := w.send("api/call", callEarn("5oo", "typo"))
		w.equal("the status of a call with a bad argument", status, http.StatusBadRequest)
		w.grant(grantReason)
	})
	runTown(t, node, game.Config{Tries: 1000}, func(w town) {
		w.writePendingMail()
		last(w)
	})
}

// writeCompletedMail starts the server, and stores a processed message and the dead letter.
func (w town) writeCompletedMail() {
	troupe.Provide(w.Node(), game.Policy(func(text string) error {
		if text == deadMail {
			return errors.New(deadReason)
		}
		return nil
	}))
	w.check(w.Start(w.ctx))
	w.check(w.player(writer).Write(w.ctx, addressee, townMail[0]))
	w.check(w.player(writer).Write(w.ctx, cursed, deadMail))
	w.expectMail(addressee, townMail[0])
	w.await("the dead letter", func() bool { return len(w.deadLetters()) == 1 })
}

func (w town) writeAccounts(tokens *sync.Map) {
	guest, confirmed, pending := &client.Account{URL: w.URL()}, &client.Account{URL: w.URL()}, &client.Account{URL: w.URL()}
	w.check(guest.Do(w.ctx, "guest", client.AccountRequest{}, nil))
	w.check(confirmed.Do(w.ctx, "register", client.AccountRequest{Name: confirmedName, Email: confirmedEmail, Password: password}, nil))
	w.check(pending.Do(w.ctx, "register", client.AccountRequest{Name: pendingName, Email: pendingEmail, Password: password}, nil))
	w.await("the confirmation token", func() bool {
		_, sent := tokens.Load(confirmedEmail)
		return sent
	})
	token, _ := tokens.Load(confirmedEmail)
	w.check(confirmed.Do(w.ctx, "confirm", client.AccountRequest{Ticket: token.(string)}, nil))

	for device, gold := range map[*client.Account]int64{guest: guestGold, confirmed: confirmedGold} {
		session := w.connect(device)
		w.check(errors.Join(bots.NewPlayerClient(session).Earn(w.ctx, gold), session.Close()))
	}
	w.check(os.WriteFile(w.tokenPath(), []byte(guest.Token), 0o600))
}

// writePendingMail starts the server, and stores the pending messages and the reminders.
func (w town) writePendingMail() {
	link := &cutCarrier{Carrier: w.queue()}
	troupe.Provide[troupe.Carrier](w.Node(), link)
	troupe.Provide(w.Node(), game.Policy(func(string) error { return errors.New("not now") }))
	w.check(w.Start(w.ctx))

	w.check(w.player(writer).Write(w.ctx, addressee, townMail[1]))
	w.await("a failed delivery", func() bool { return w.queue().Status(w.ctx).InTrouble == 1 })
	w.await("an empty outbox", func() bool { return len(w.outbox(writer).Out) == 0 })

	// As after a crash, writer does not learn that the queue has stored the first of two messages.
	link.cut.Store(true)
	w.check(w.player(writer).Write(w.ctx, addressee, townMail[2]))
	w.check(w.player(writer).Write(w.ctx, addressee, townMail[3]))
	box := w.outbox(writer)
	_, _, err := w.queue().Carry(w.ctx, playerRef(writer), box.Last, box.Out[:1])
	w.check(err)
	w.await("two messages in the stream", func() bool { return w.queue().Status(w.ctx).Waiting == 2 })

	w.check(w.player(planner).Schedule(w.ctx, reminded, distantMail, time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)))
	due := time.Now().Add(10 * time.Second) // after the shutdown
	w.check(w.player(planner).Schedule(w.ctx, reminded, overdueMail[1], due.Add(time.Millisecond)))
	w.check(w.player(planner).Schedule(w.ctx, reminded, overdueMail[0], due))
	w.equal("messages in the outboxes of writer and planner", []int{len(w.outbox(writer).Out), len(w.outbox(planner).Out)}, []int{2, 3})
}

func (w town) outbox(player int64) orm.Outbox {
	box, _, err := w.DB().StoredOutbox(w.ctx, playerRef(player))
	w.check(err)
	return box
}

// cutCarrier is a message broker that cannot be reached after cut is set.
type cutCarrier struct {
	troupe.Carrier
	cut atomic.Bool
}

func (c *cutCarrier) Carry(ctx context.Context, from troupe.Ref, last troupe.Mark, letters []troupe.Letter) (uint64, troupe.Mark, error) {
	if c.cut.Load() {
		return offline{}.Carry(ctx, from, last, letters)
	}
	return c.Carrier.Carry(ctx, from, last, letters)
}

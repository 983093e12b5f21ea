// SPDX-License-Identifier: MIT

package compat

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/chaos/compat/47e34258/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
)

// storeRealm creates a world of package 47e34258 in each database and packs it into dir.
// It runs only with -write. TestStored47e34258 describes the result.
func storeRealm(t *testing.T, dir string, types []*orm.Type) {
	createFolder(t, dir)
	for _, d := range databases {
		s := site{database: d, dir: t.TempDir(), address: d.create(t, types), tables: prefix}
		writeRealm(t, s)
		writeRealmOutbox(t, s)
		pack(t, s.dir, filepath.Join(dir, d.name+".node.tar.gz"))
		d.save(t, s.address, dir, types)
	}
}

func refusePending(text string) error {
	if strings.HasPrefix(text, "in ") {
		return errors.New("not now")
	}
	return nil
}

func writeRealm(t *testing.T, s site) {
	w := s.serveRealm(t, jobs.Config{Rate: 1, Concurrency: 1}, refusePending)
	defer w.close()
	w.writeAccounts()

	partitions := make(map[int]bool)
	for _, id := range residents {
		w.check(w.player(id).Enter(w.ctx, 1, 100))
		partitions[int(troupe.ShardOf(id, 4))] = true
	}
	w.equal("partitions with residents", len(partitions), 4)
	w.check(troupe.Atomically(w.ctx, w.Node(), w.player(1).StepTake(sword)))
	w.trade(1, 2)

	w.mailAll("before the raise")
	w.expectAllMail("before the raise")
	w.check(w.queue().RaisePartitions(w.ctx, 4))
	w.mailAll("after the raise")
	w.expectAllMail("before the raise", "after the raise")

	w.startJob()
	w.await("a part of the job", func() bool { return w.paid() >= 4 })
	w.check(jobs.Pause(w.ctx, w.Node(), jobName))
	w.expectPausedJob()

	w.mailAll("in stream")
	w.await("the failed deliveries", func() bool { return w.queue().Status(w.ctx).InTrouble == len(residents) })
}

func (w realm) writeAccounts() {
	guest := &client.Account{URL: w.URL()}
	w.check(guest.Do(w.ctx, "guest", client.AccountRequest{}, nil))
	w.check(os.WriteFile(filepath.Join(w.dir, tokenFile), []byte(guest.Token), 0o600))
	for _, name := range []string{"password", "banned", "leaving"} {
		device := &client.Account{URL: w.URL()}
		w.check(device.Do(w.ctx, "register", client.AccountRequest{Name: name, Email: name + "@example.com", Password: password}, nil))
	}
	for name, gold := range accountGold {
		session := w.connect(name)
		w.check(errors.Join(bots.NewPlayerClient(session).Enter(w.ctx, 2, gold), session.Close()))
	}
	w.check(w.accounts().Ban(w.ctx, w.accountID("banned"), account.Ban{Reason: "spam"}))
	w.check(w.signIn("leaving").Do(w.ctx, "delete", client.AccountRequest{Password: password}, nil))
}

// writeRealmOutbox sends mail while the queue cannot be reached.
func writeRealmOutbox(t *testing.T, s site) {
	w := s.serveRealm(t, jobs.Config{}, refusePending)
	defer w.close()
	w.check(w.queue().Stop(w.ctx))
	w.mailAll("in outbox")
	box, _, err := w.DB().StoredOutbox(w.ctx, playerRef(postmaster))
	w.check(err)
	w.equal("number of messages in the outbox", len(box.Out), len(residents))
}

// SPDX-License-Identifier: MIT

package compat

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	game "github.com/troupe-go/troupe/chaos/compat/47e34258"
	"github.com/troupe-go/troupe/chaos/compat/47e34258/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/jobs"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

const (
	password   = "correct horse"
	jobName    = "outage"
	postmaster = 100 // the player who sends all mail
)

var (
	// residents are the players of realm 1.
	residents = []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}
	sword     = game.Card{UID: 7340032001, Name: "龙剑"}
	// accountGold identifies the character of each account.
	accountGold = map[string]int64{"guest": 11, "password": 12, "provider": 13, "banned": 14, "leaving": 15}
)

// TestStored47e34258 opens the worlds of package 47e34258 twice, and continues them. In each world:
//
//   - There is an account for each key of accountGold. "leaving" is in its grace period, and tokenFile has
//     the guest's device token.
//   - The residents began with 100 gold. A paused job has paid 500 to some of them.
//   - The sword went to resident 1, and then to resident 2. Gold and cards have history.
//   - The queue has four partitions, all with residents. Each resident has processed one message before the
//     raise and one after it. A third is in the partition, and a fourth only in the postmaster's outbox.
func TestStored47e34258(t *testing.T) {
	var all sync.WaitGroup // the subtests mostly wait for timers
	for _, dir := range storedVersions(t, "47e34258/testdata/v*") {
		for _, d := range databases {
			all.Go(func() {
				t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
					s := site{database: d, dir: t.TempDir()}
					unpack(t, filepath.Join(dir, d.name+".node.tar.gz"), s.dir)
					s.address, s.tables = d.restore(t, dir)
					s.importQueue(t, s.dir)
					resumeRealm(t, s)
					reopenRealm(t, s)
				})
			})
		}
	}
	all.Wait()
}

func resumeRealm(t *testing.T, s site) {
	w := s.serveRealm(t)
	defer w.close()

	// The postmaster is not called before its mail arrives: the queue must activate it.
	w.expectAllMail("before the raise", "after the raise", "in stream", "in outbox")
	w.expectPausedJob()
	w.check(jobs.Resume(w.ctx, w.Node(), jobName))
	w.expectFinishedJob()
	w.expectTrail(1, 1, 2)
	w.trade(2, 3)

	w.expectCharacters("guest", "password", "provider")
	w.expectNoLogin("banned", "spam")
	w.expectNoLogin("leaving", "delet")
	w.check(w.accounts().Unban(w.ctx, w.accountID("banned")))
	w.check(w.signIn("leaving").Do(w.ctx, "undelete", client.AccountRequest{}, nil))
}

func reopenRealm(t *testing.T, s site) {
	w := s.serveRealm(t)
	defer w.close()

	w.mailAll("after the restart")
	w.expectAllMail("before the raise", "after the raise", "in stream", "in outbox", "after the restart")
	w.startJob() // repeats nothing (J4)
	w.expectFinishedJob()
	w.expectTrail(1, 1, 2, 2, 3)
	w.expectCharacters("guest", "password", "provider", "banned", "leaving")
}

// realm is one run of the program of 47e34258.
type realm struct {
	running
	dir string
}

func (s site) serveRealm(t *testing.T) realm {
	t.Helper()
	w := realm{running{harness: newHarness(t)}, s.dir}
	store, err := s.open(w.ctx, s.address, s.tables)
	w.check(err)
	cfg := game.Assembly(game.Config{Dir: s.dir, Store: store, Logger: w.logger()})
	cfg.Node.Late = -1 // on a busy machine, expectNoLogin would get "the server is full" instead of the stored reason
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	w.check(w.Start(w.ctx))
	return w
}

func (w realm) accounts() *account.Accounts { return shared[*account.Accounts](w.running) }

func (w realm) player(id int64) game.PlayerRef { return game.PlayerOf(w.Node(), id) }

func (w realm) show(id int64) game.Summary {
	w.t.Helper()
	s, err := w.player(id).Show(w.ctx)
	w.check(err)
	return s
}

func (w realm) mailAll(text string) {
	w.t.Helper()
	w.check(w.player(postmaster).Write(w.ctx, residents, text))
}

func (w realm) expectAllMail(want ...string) {
	w.t.Helper()
	for _, id := range residents {
		w.poll(func() bool { return len(w.show(id).Mail) >= len(want) })
		w.equal("the mail of "+playerRef(id).String(), w.show(id).Mail, want)
	}
}

func (w realm) startJob() {
	w.t.Helper()
	w.check(jobs.Start(w.ctx, w.Node(), jobName, w.player(0).StepCompensate(500), jobs.Over[game.Profile](orm.Where("Realm", orm.Eq, 1))))
}

func (w realm) job() jobs.Status {
	w.t.Helper()
	status, err := jobs.Get(w.ctx, w.Node(), jobName)
	w.check(err)
	return status
}

// paid counts the residents that the job has paid exactly once.
func (w realm) paid() int {
	return len(slices.DeleteFunc(slices.Clone(residents), func(id int64) bool { return w.show(id).Gold != 600 }))
}

func (w realm) expectPausedJob() {
	w.t.Helper()
	if job, paid := w.job(), w.paid(); job.State != jobs.Paused || job.Cause != jobs.CauseOperator || paid == 0 || paid == len(residents) {
		w.t.Fatalf("got %+v with %d paid residents, want a job that was paused halfway", job, paid)
	}
}

// expectFinishedJob also checks each resident's history, back to the state before the job.
func (w realm) expectFinishedJob() {
	w.t.Helper()
	w.await("the end of the job", func() bool { return w.job().State == jobs.Done })
	job := w.job()
	w.equal("counted and paid residents", []int{int(job.Done), w.paid()}, []int{len(residents), len(residents)})
	for _, id := range residents {
		page, err := history.Read(w.ctx, w.DB(), playerRef(id), history.Query{Field: "Gold"})
		w.check(err)
		if e := page.Entries; len(e) != 2 || e[0].Cause != "job" || e[1].Reason != "start" {
			w.t.Fatalf("the history of resident %d is %+v, want the job and the start", id, e)
		}
		before, err := history.At[game.Profile](w.ctx, w.DB(), playerRef(id), job.Started)
		w.check(err)
		w.equal("gold before the job", before.Gold, int64(100))
	}
}

func (w realm) trade(from, to int64) {
	w.t.Helper()
	w.check(troupe.Atomically(w.ctx, w.Node(), w.player(from).StepGive(sword), w.player(to).StepTake(sword)))
}

// expectTrail takes the players at which the sword went in and out, alternately.
func (w realm) expectTrail(players ...int64) {
	w.t.Helper()
	trail, err := history.Trail(w.ctx, w.DB(), strconv.FormatInt(sword.UID, 10))
	w.check(err)
	var got, want []string
	for _, step := range trail.Steps {
		got = append(got, step.Move+" "+step.Actor)
	}
	for i, id := range players {
		want = append(want, []string{"in ", "out "}[i%2]+playerRef(id).String())
	}
	w.equal("the trail", got, want)
	w.equal("the holders", trail.Holders, []history.Holder{{Actor: playerRef(players[len(players)-1]).String(), Document: "profile", Field: "Cards"}})
}

func (w realm) accountID(name string) int64 {
	w.t.Helper()
	a, err := w.accounts().ByName(w.ctx, name)
	w.check(err)
	return a.ID
}

// signIn returns a device of an account. Only a guest's stored token can be used: the others expire.
func (w realm) signIn(name string) *client.Account {
	w.t.Helper()
	device := &client.Account{URL: w.URL()}
	switch name {
	case "guest":
		token, err := os.ReadFile(filepath.Join(w.dir, tokenFile))
		w.check(err)
		device.Token = string(token)
	case "provider":
		w.check(device.Do(w.ctx, "signin", client.AccountRequest{Provider: "platform", Ticket: "user-1"}, nil))
	default:
		w.check(device.Do(w.ctx, "signin", client.AccountRequest{Name: name + "@example.com", Password: password}, nil))
	}
	return device
}

func (w realm) connect(name string) *client.Client {
	w.t.Helper()
	session, err := client.Dial(w.ctx, client.Config{Login: w.signIn(name).Login})
	w.check(err)
	return session
}

func (w realm) expectCharacters(names ...string) {
	w.t.Helper()
	for _, name := range names {
		session := w.connect(name)
		summary, err := bots.NewPlayerClient(session).Show(w.ctx)
		w.check(errors.Join(err, session.Close()))
		w.equal("the gold of "+name, summary.Gold, accountGold[name])
	}
}

func (w realm) expectNoLogin(name, reason string) {
	w.t.Helper()
	if _, err := w.signIn(name).Login(w.ctx); err == nil || !strings.Contains(err.Error(), reason) {
		w.t.Fatalf("login of %s: got %v, want a refusal with %q", name, err, reason)
	}
}

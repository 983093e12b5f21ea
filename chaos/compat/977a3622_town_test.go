// SPDX-License-Identifier: MIT

package compat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	game "github.com/troupe-go/troupe/chaos/compat/977a3622"
	"github.com/troupe-go/troupe/chaos/compat/977a3622/bots"
	"github.com/troupe-go/troupe/gate/client"
	"github.com/troupe-go/troupe/history"
	"github.com/troupe-go/troupe/mq"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/server"
)

// The players of a town that have no account.
const (
	writer    int64 = iota + 1 // sends townMail to addressee
	addressee                  // had a failing handler
	planner                    // holds the reminders
	reminded                   // receives the reminders
	cursed                     // is the receiver of the dead letter
)

const (
	deadMail    = "dead letter 世界"
	distantMail = "due in the year 2200"
	grantReason = "lost in the outage 补偿"

	confirmedName, confirmedEmail = "DarkKnight", "bruce@example.com"
	pendingName, pendingEmail     = "月光骑士", "luna@example.com"

	// Each amount of gold identifies a player.
	guestGold, confirmedGold, grantedGold int64 = 11, 12, 500
)

var (
	// townMail says where each message was at shutdown; see TestStoredB20e2b3.
	townMail    = []string{"processed", "retried", "in stream and outbox", "in outbox"}
	overdueMail = []string{"overdue 1", "overdue 2"}
)

// town is one run of the program of 977a3622. Its methods use only the public API. In each stored town:
//
//   - writer has sent townMail to addressee, who has processed only the first message.
//   - planner has the reminders overdueMail, which became due after the shutdown, and distantMail.
//   - deadMail is a dead letter.
//   - A guest is signed in, and tokenFile has the device token. The tokens of other accounts expire.
//   - One account has a confirmed address, and another one a pending address. Both are in the search index.
//   - The audit log has two calls by an operator. One gave grantedGold to writer, and one failed.
//   - Gold is stored under its former name, with an index and history.
type town struct{ running }

// A townNode returns the server of a town, with its database and its directory.
type townNode func(*harness) server.Config

// newTown returns a server that is not started.
func newTown(t *testing.T, node townNode) town {
	t.Helper()
	w := town{running{harness: newHarness(t)}}
	cfg := node(w.harness)
	cfg.Admin.Dev = true
	var err error
	w.Server, err = server.New(w.ctx, cfg)
	w.check(err)
	return w
}

func runTown(t *testing.T, node townNode, visit func(town)) {
	t.Helper()
	w := newTown(t, node)
	defer w.close()
	visit(w)
}

// resume starts a stored town, checks it and changes it.
func (w town) resume() {
	w.expectSearch() // before the start, after which a scan would rebuild a lost index
	w.check(w.Start(w.ctx))

	// No sender is called before its messages arrive: the queue must activate the senders.
	w.expectMail(addressee, townMail...)
	w.expectMail(reminded, overdueMail...)

	dead := w.deadLetters()
	if len(dead) != 1 || dead[0].To != playerRef(cursed) || dead[0].Method != "Receive" || !strings.Contains(dead[0].Reason, deadReason) {
		w.t.Fatalf("dead letters: got %+v, want one for %v", dead, playerRef(cursed))
	}
	w.expectMail(cursed)
	w.check(w.queue().SendAgain(w.ctx, dead[0].Number))
	w.expectMail(cursed, deadMail)
	w.exchange("after the upgrade")

	w.expectAccounts()
	w.expectGrants(grantReason)
	w.grant("after the upgrade")
}

// reopen starts the town that resume has left, and checks that nothing is lost or repeated.
func (w town) reopen() {
	w.expectSearch()
	w.check(w.Start(w.ctx))

	w.exchange("after the upgrade", "after the restart")
	w.equal("number of dead letters", len(w.deadLetters()), 0)
	for text, want := range map[string]int{distantMail: 1, overdueMail[0]: 0, overdueMail[1]: 0} {
		n, err := w.player(planner).Cancel(w.ctx, reminded, text)
		w.check(err)
		w.equal("number of pending reminders "+text, n, want)
	}

	w.expectAccounts()
	w.expectGrants("after the upgrade", grantReason)
}

func (w town) queue() *mq.Queue { return shared[*mq.Queue](w.running) }

func (w town) accounts() *account.Accounts { return shared[*account.Accounts](w.running) }

func (w town) player(id int64) game.PlayerRef { return game.PlayerOf(w.Node(), id) }

func (w town) show(id int64) game.Summary {
	w.t.Helper()
	s, err := w.player(id).Show(w.ctx)
	w.check(err)
	return s
}

func (w town) expectMail(id int64, want ...string) {
	w.t.Helper()
	w.poll(func() bool { return len(w.show(id).Mail) >= len(want) })
	w.equal("the mail of "+playerRef(id).String(), w.show(id).Mail, want)
}

// exchange sends the last of texts after each stored message, and expects the stored mail followed by
// texts. The queue keeps the order, so a duplicate of a stored message would arrive earlier.
func (w town) exchange(texts ...string) {
	w.t.Helper()
	last := texts[len(texts)-1]
	w.check(w.player(writer).Write(w.ctx, addressee, last))
	w.check(w.player(planner).Write(w.ctx, reminded, last))
	w.check(w.player(writer).Write(w.ctx, cursed, last))
	w.expectMail(addressee, slices.Concat(townMail, texts)...)
	w.expectMail(reminded, slices.Concat(overdueMail, texts)...)
	w.expectMail(cursed, slices.Concat([]string{deadMail}, texts)...)
}

func (w town) deadLetters() []mq.DeadLetter {
	w.t.Helper()
	w.check(w.queue().Wait(w.ctx))
	dead, err := w.queue().DeadLetters(w.ctx, 0, 10)
	w.check(err)
	return dead
}

// expectSearch looks for parts of names and addresses, which only the index can find.
func (w town) expectSearch() {
	w.t.Helper()
	for text, want := range map[string]string{"dark": confirmedName, "knigh": confirmedName, "bruce@": confirmedName, "骑士": pendingName, "luna": pendingName} {
		var names []string
		w.check(w.accounts().FindPlayers(w.ctx, text, func(_ troupe.Ref, name string) { names = append(names, name) }))
		w.equal("the search for "+text, names, []string{want})
	}
}

func (w town) expectAccounts() {
	w.t.Helper()
	type address struct {
		Email, Pending string
		Confirmed      bool
	}
	for name, want := range map[string]address{confirmedName: {Email: confirmedEmail, Confirmed: true}, pendingName: {Pending: pendingEmail}} {
		a, err := w.accounts().ByName(w.ctx, name)
		w.check(err)
		w.equal("the address of "+name, address{a.Email, a.PendingEmail, a.EmailConfirmed}, want)
	}

	token, err := os.ReadFile(w.tokenPath())
	w.check(err)
	w.expectGold(&client.Account{URL: w.URL(), Token: string(token)}, guestGold)
	device := &client.Account{URL: w.URL()}
	w.check(device.Do(w.ctx, "signin", client.AccountRequest{Name: confirmedEmail, Password: password}, nil))
	w.expectGold(device, confirmedGold)
}

func (w town) tokenPath() string { return filepath.Join(w.Config().DataDir, tokenFile) }

func (w town) connect(device *client.Account) *client.Client {
	w.t.Helper()
	session, err := client.Dial(w.ctx, client.Config{Login: device.Login})
	w.check(err)
	return session
}

func (w town) expectGold(device *client.Account, want int64) {
	w.t.Helper()
	session := w.connect(device)
	summary, err := bots.NewPlayerClient(session).Show(w.ctx)
	w.check(errors.Join(err, session.Close()))
	w.equal("the gold of a client", summary.Gold, want)
}

// callEarn returns the body with which an operator gives gold to writer in the console.
func callEarn(gold, why string) map[string]any {
	return map[string]any{"ref": playerRef(writer).String(), "method": "Earn", "args": []string{gold}, "why": why}
}

func (w town) grant(why string) {
	w.t.Helper()
	w.request("api/call", callEarn(fmt.Sprint(grantedGold), why), new(any))
}

// expectGrants takes the reasons of all grants, the newest first. It checks the renamed field with its
// index and its history, and the audit log.
func (w town) expectGrants(reasons ...string) {
	w.t.Helper()
	gold := grantedGold * int64(len(reasons))
	w.equal("the granted gold", w.show(writer).Gold, gold)
	for amount, want := range map[int64]int{gold: 1, guestGold: 1, guestGold - 1: 0} {
		found, err := orm.Find[game.Profile](w.ctx, w.DB(), orm.Where("Gold", orm.Eq, amount))
		w.check(err)
		w.equal(fmt.Sprint("number of players with the gold ", amount), len(found.Items), want)
	}

	type action struct {
		User, Do, Method, Why, Detail string
		Done, Failed                  bool
	}
	var wantActions []action
	var wantCauses, causes []string
	for _, why := range reasons {
		wantActions = append(wantActions, action{User: devUser, Do: "call", Method: "Earn", Why: why, Detail: "500", Done: true})
		wantCauses = append(wantCauses, devUser+": "+why)
	}
	wantActions = append(wantActions, action{User: devUser, Do: "call", Method: "Earn", Why: "typo", Detail: "(not recorded)", Done: true, Failed: true})
	var audit struct{ Entries []action }
	w.request("api/audit?user="+devUser+"&actor="+playerRef(writer).String(), nil, &audit)
	w.equal("the audit log", audit.Entries, wantActions)

	page, err := history.Read(w.ctx, w.DB(), playerRef(writer), history.Query{Field: "Gold"})
	w.check(err)
	for _, e := range page.Entries {
		causes = append(causes, e.Operator+": "+e.Why)
	}
	w.equal("the causes in the history", causes, wantCauses)
}

// devUser is the operator of a development server.
const devUser = "local"

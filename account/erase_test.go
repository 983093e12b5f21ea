// SPDX-License-Identifier: MIT

package account_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/big"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/account"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/leaderboard"
	"github.com/troupe-go/troupe/server"
)

func (w *world) introduce(name string) reply {
	w.t.Helper()
	r := w.register(name)
	require.NoError(w.t, w.Node(0).Call(w.t.Context(), troupe.ID("player", r.Account.ID), "Introduce", nil))
	return r
}

// stores reports whether the database has a text in an account or player.
func (w *world) stores(text string) bool {
	return strings.Contains(fmt.Sprint(w.store.Documents("player"), w.store.Documents("troupe_account"), w.store.Documents("troupe_account_claim")), text)
}

func TestExport(t *testing.T) {
	extra := func(_ context.Context, a account.Account) (any, error) { return map[int64]string{a.ID: "mail"}, nil }
	run(t, 1, account.Config{Export: extra}, func(t *testing.T, w *world) {
		ann := w.introduce("ann")
		w.introduce("bob")
		export := w.must("export", fields{"token": ann.Token}).Body
		for _, want := range []string{`"email":"ann@mail.test"`, `"Name":"ann"`, `long end"`, `"Best":"+Inf"`, fmt.Sprintf(`"game":{"%d":"mail"}`, ann.Account.ID)} {
			require.Contains(t, export, want)
		}
		require.NotRegexp(t, "bob|PIN|argon2|Outbox", export)
	})
}

func TestExportOfForeignTypes(t *testing.T) {
	type customer struct {
		Balance  *big.Int
		Address  netip.Addr
		Card     string `json:"-"`
		Referrer *customer
	}
	extra := func(_ context.Context, a account.Account) (any, error) {
		c := &customer{Balance: big.NewInt(12), Address: netip.MustParseAddr("127.0.0.7"), Card: "hidden"}
		if a.Name == "cycle" {
			c.Referrer = c
		}
		return c, nil
	}
	run(t, 1, account.Config{Export: extra}, func(t *testing.T, w *world) {
		require.Equal(t, 503, w.do("export", fields{"token": w.register("cycle").Token}).Status)
		require.Contains(t, w.logged(), "Export: the data has a cycle")
		require.Contains(t, w.must("export", fields{"token": w.register("ann").Token}).Body, `"game":{"Address":"127.0.0.7","Balance":12,"Referrer":null}`)
	})
}

func TestExportAndErasureCoverLeaderboards(t *testing.T) {
	const board leaderboard.Board = "points"
	withBoard := func(s *server.Config) {
		s.Parts = append(s.Parts, leaderboard.Part(leaderboard.Config{Boards: map[leaderboard.Board]leaderboard.Rules{board: {}}}))
	}
	runGame(t, 4, account.Config{}, withBoard, func(t *testing.T, w *world) {
		ann, bob := w.introduce("ann").Account, w.introduce("bob").Account
		for _, a := range []account.Account{ann, bob} {
			_, err := board.Submit(t.Context(), w.Node(0), leaderboard.Score{Player: troupe.ID("player", a.ID), ID: "match", Value: 77, Label: a.Name})
			require.NoError(t, err)
		}
		onGateway, _ := server.Shared[*account.Accounts](w.Server(3))
		export, err := onGateway.Export(t.Context(), ann.ID)
		require.NoError(t, err)
		require.Regexp(t, `"leaderboards":.*"Board":"points".*"Score":77,"Label":"ann"`, string(export))
		require.NotContains(t, string(export), "bob")

		require.NoError(t, onGateway.Delete(t.Context(), ann.ID, 0))
		time.Sleep(30 * time.Second)
		top, err := board.Top(t.Context(), w.Node(0), 10)
		require.NoError(t, err)
		require.Equal(t, []leaderboard.Entry{{Rank: 1, Player: troupe.ID("player", bob.ID), Score: 77, Label: "bob"}}, top.Entries)
	})
}

func TestDeletionHasGracePeriod(t *testing.T) {
	run(t, 1, account.Config{Grace: time.Minute}, func(t *testing.T, w *world) {
		ann, bob := w.introduce("annabel"), w.introduce("bobby")
		w.must("link", fields{"token": ann.Token, "password": password, "provider": "steam", "ticket": "user:7"})
		w.must("delete", fields{"token": ann.Token, "password": password})
		w.must("delete", fields{"token": bob.Token, "password": password})
		time.Sleep(59 * time.Second)
		require.True(t, w.stores(`"Name":"annabel","Story"`))
		w.must("undelete", fields{"token": w.must("signin", fields{"name": "bobby", "password": password}).Token})
		time.Sleep(10 * time.Second)
		require.False(t, w.stores("annabel"))
		require.Equal(t, "token", w.do("undelete", fields{"token": ann.Token}).Code)
		require.Equal(t, "wrong", w.do("signin", fields{"name": "annabel", "password": password}).Code)
		require.Equal(t, fmt.Sprintf("[%d]", ann.Account.ID), strings.TrimSpace(w.admin("GET", "erased", nil).Body))
		require.NotEqual(t, ann.Account.ID, w.register("annabel").Account.ID)
		require.NotEqual(t, ann.Account.ID, w.must("signin", fields{"provider": "steam", "ticket": "user:7"}).Account.ID)
		require.True(t, w.stores(`"Name":"bobby","Story"`))
		require.Equal(t, 1, w.earn(w.play(w.device(bob.Token))))
	})
}

func TestInfoReportsEndOfGracePeriod(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann := w.introduce("annabel")
		require.False(t, w.must("delete", fields{"token": ann.Token, "password": password}).Account.GraceOver)
		require.Equal(t, 200, w.admin("POST", "act", fields{"do": "erase", "id": ann.Account.ID}).Status)
		require.True(t, w.must("info", fields{"token": ann.Token}).Account.GraceOver)
	})
}

// A later Closed event would activate the player, whose handler may write its document.
func TestErasureClosesAnInterruptedSession(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		ann := w.register("annabel")
		player := troupe.ID("player", ann.Account.ID)
		session := w.play(w.device(ann.Token))
		stopped := w.Gate(0)
		require.NoError(t, stopped.Stop(t.Context()))
		require.NoError(t, session.Close())
		gates, _ := server.Shared[*gate.Cluster](w.Server(0))
		next, err := gates.NewGate(gate.Config{Keys: gate.NewKeys(), Logger: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		defer func() { require.NoError(t, next.Stop(t.Context())) }()

		require.NoError(t, w.accounts().Delete(t.Context(), ann.Account.ID, 0))
		time.Sleep(30 * time.Second)
		require.Equal(t, fmt.Sprintf("[%d]", ann.Account.ID), strings.TrimSpace(w.admin("GET", "erased", nil).Body))
		_ = w.Node(0).Inspect().Passivate(t.Context(), player) // it may be inactive already
		time.Sleep(time.Minute)
		_, err = w.Node(0).Inspect().Status(t.Context(), player)
		require.ErrorIs(t, err, troupe.ErrNoActor)
	})
}

func TestErasureSurvivesCrash(t *testing.T) {
	testlevel.Landing(t, "a simulation")
	started := make(chan string, 10)
	forget := func(ctx context.Context, _ account.Account) error {
		started <- server.FromContext(ctx).Node().Name()
		return nil
	}
	run(t, 3, account.Config{Forget: forget}, func(t *testing.T, w *world) {
		ann := w.introduce("annabel")
		w.faults.Hang.Store(ann.Account.ID)
		require.NoError(t, w.accounts().Delete(t.Context(), ann.Account.ID, 0))
		time.Sleep(20 * time.Second)
		require.Len(t, started, 1, "one node does the work")
		w.Crash(int((<-started)[1] - '0'))
		w.faults.Hang.Store(0)
		require.True(t, w.stores("annabel"))
		time.Sleep(90 * time.Second)
		require.False(t, w.stores("annabel"))
		require.Len(t, started, 1)
	})
}

func TestFailingErasureIsReportedAndRetried(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		fails, keeps, works := w.introduce("fails").Account.ID, w.introduce("keeps").Account.ID, w.introduce("works").Account.ID
		w.faults.Fail.Store(fails)
		w.faults.Keep.Store(keeps)
		for _, id := range []int64{fails, keeps, works} {
			require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		}
		time.Sleep(30 * time.Second)
		require.False(t, w.stores("works"))
		require.Len(t, w.Server(0).Admin().Findings(), 2)
		require.Contains(t, w.logged(), "the guild is unreachable")
		require.Contains(t, w.logged(), "has not deleted the document in its field doc")
		require.Equal(t, "taken", w.do("register", fields{"name": "fails", "password": password}).Code)
		require.Equal(t, "wrong", w.do("signin", fields{"name": "fails", "password": password}).Code)
		w.faults.Fail.Store(0)
		w.faults.Keep.Store(0)
		time.Sleep(90 * time.Second)
		require.False(t, w.stores("fails") || w.stores("keeps"))
		require.Empty(t, w.Server(0).Admin().Findings())
	})
}

func TestStuckFunctionStopsNoOtherAccount(t *testing.T) {
	var stuck chan struct{}
	var sent atomic.Int64
	block := func(a account.Account) {
		if a.Name != "works" {
			<-stuck
		}
	}
	run(t, 1, account.Config{
		Forget: func(_ context.Context, a account.Account) error {
			block(a)
			return nil
		},
		SendReset: func(_ context.Context, a account.Account, _ string) error {
			block(a)
			sent.Add(1)
			return nil
		},
	}, func(t *testing.T, w *world) {
		stuck = make(chan struct{})
		defer close(stuck)
		for i := range 4 { // as many as there are senders
			name := fmt.Sprint("stuck", i)
			id := w.register(name).Account.ID
			w.must("forgot", fields{"name": name})
			require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		}
		time.Sleep(3 * time.Minute)
		require.Len(t, w.Server(0).Admin().Findings(), 5, "four deletions, and the resets that were not sent")
		require.Contains(t, w.logged(), "Forget has not returned")
		id := w.introduce("works").Account.ID
		w.must("forgot", fields{"name": "works"})
		require.NoError(t, w.accounts().Delete(t.Context(), id, 0))
		time.Sleep(80 * time.Second)
		require.EqualValues(t, 1, sent.Load())
		require.False(t, w.stores("works"))
	})
}

func TestHangingErasuresDelayNoOther(t *testing.T) {
	forget := func(ctx context.Context, a account.Account) error {
		if a.Guest {
			<-ctx.Done()
		}
		return ctx.Err()
	}
	run(t, 1, account.Config{Forget: forget, Signups: -1}, func(t *testing.T, w *world) {
		for range 100 {
			require.NoError(t, w.accounts().Delete(t.Context(), w.must("guest", fields{}).Account.ID, 0))
		}
		time.Sleep(2 * time.Second)
		require.NoError(t, w.accounts().Delete(t.Context(), w.introduce("works").Account.ID, 0))
		time.Sleep(20 * time.Second)
		require.False(t, w.stores("works"))
	})
}

func TestListOfErasedAccounts(t *testing.T) {
	run(t, 1, account.Config{}, func(t *testing.T, w *world) {
		const a, b = "4503599627370496", "4503599627370498"
		for _, list := range []string{
			"[" + a + "," + b + "]", "\ufeff[\r\n " + a + ",\r\n " + b + "\r\n]\r\n", a + "\r" + b + "\r" + a, `"` + a + `" ` + b,
			`level=INFO msg="account: erased" node=n1 account=` + a + "\n" + `{"msg":"account: erased","account":` + b + "}",
		} {
			require.JSONEq(t, `{"deleted":0,"gone":2}`, w.admin("POST", "erase-again", fields{"list": list}).Body, "%q", list)
		}
		for _, list := range []string{w.admin("GET", "erased", nil).Body, "\ufeff[]\r\n"} {
			require.JSONEq(t, `{"deleted":0,"gone":0}`, w.admin("POST", "erase-again", fields{"list": list}).Body, "%q", list)
		}
		for _, list := range []string{"", "\n", "[", "4.5036E+15", a[1:], a + b, a + "\n" + `msg="account: password reset not sent" account=` + b} {
			require.Equal(t, 400, w.admin("POST", "erase-again", fields{"list": list}).Status, "%q", list)
		}
	})
}

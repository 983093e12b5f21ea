// SPDX-License-Identifier: MIT

//go:build linux && !race

package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

const payers, purses = 16, 8

// payments is a load of durable messages. Each payer repeats an order until a node confirms it.
type payments struct {
	f         *fleet
	confirmed atomic.Int64
	// finish waits for the open orders, and abandon does not.
	finish, abandon func()
}

// startPayments uses the payers from first on, which must be new.
func (f *fleet) startPayments(first int64) *payments {
	retrying, abandon := context.WithCancel(f.t.Context())
	ordering, finish := context.WithCancel(retrying)
	var running sync.WaitGroup
	p := &payments{f: f, finish: func() { finish(); running.Wait() }, abandon: func() { abandon(); running.Wait() }}
	for payer := first; payer < first+payers; payer++ {
		running.Go(func() {
			for number := int64(1); ordering.Err() == nil; number++ {
				p.pay(retrying, letters.Order{Payer: payer, Number: number, Purse: 1 + rand.Int64N(purses), Gold: 1 + rand.Int64N(16)})
				testbed.Pause(ordering, rand.N(100*time.Millisecond))
			}
		})
	}
	f.t.Cleanup(p.abandon)
	p.awaitMore()
	return p
}

func (p *payments) pay(ctx context.Context, order letters.Order) {
	text, _ := json.Marshal(order) // only numbers
	var err error
	for end := time.Now().Add(patience); time.Now().Before(end); testbed.Pause(ctx, 200*time.Millisecond) {
		addr := p.f.Addr(p.f.Names[rand.N(len(p.f.Names))], proctest.PlayerPort)
		if _, err = proctest.Request(ctx, http.MethodPost, addr+"/pay/"+url.PathEscape(string(text))); err == nil {
			p.confirmed.Add(1)
		}
		if err == nil || ctx.Err() != nil {
			return
		}
	}
	p.f.t.Errorf("the order %+v fails: %v", order, err)
}

func (p *payments) awaitMore() {
	p.f.t.Helper()
	want := p.confirmed.Load() + 20*payers
	require.Eventually(p.f.t, func() bool { return p.confirmed.Load() >= want }, patience, 20*time.Millisecond, "the payments have stopped")
}

// awaitBooks waits until each stored payment has taken effect once and in order, and returns their number.
func (f *fleet) awaitBooks() (paid int64) {
	f.t.Helper()
	var books letters.Books
	require.EventuallyWithT(f.t, func(t *assert.CollectT) {
		require.NoError(t, proctest.RequestJSON(f.t.Context(), http.MethodGet, f.Addr(f.Names[0], proctest.PlayerPort)+"/books", &books))
		require.NoError(t, books.Check(books.Paid))
	}, patience, 200*time.Millisecond)
	require.Contains(f.t, f.adminJSON(f.Names[0], "/queue/overview"), `"dead":0`)
	f.t.Logf("the books balance: %+v", books)
	return books.Paid
}

// A liveBackup is one that was made during payments.
type liveBackup struct {
	*payments
	// least and most bound the number of its payments.
	least, most int64
}

// backUp runs a backup, and waits for payments that it lacks.
func (p *payments) backUp(run func()) liveBackup {
	b := liveBackup{payments: p, least: p.confirmed.Load()}
	run()
	b.most = p.confirmed.Load() + payers
	p.awaitMore()
	return b
}

// requireRestored audits a game that runs on the backup, and then new payments to the same purses.
func (b liveBackup) requireRestored() {
	t := b.f.t
	restored := b.f.awaitBooks()
	require.GreaterOrEqual(t, restored, b.least)
	require.LessOrEqual(t, restored, b.most)
	later := b.f.startPayments(1 + payers)
	later.finish()
	require.Equal(t, restored+later.confirmed.Load(), b.f.awaitBooks())
}

// ownPostgres is a server that a test may crash.
type ownPostgres struct {
	t       *testing.T
	bed     *testbed.Bed
	process *proctest.Process
}

func startOwnPostgres(t *testing.T) *ownPostgres {
	dir, err := testbed.TempDir("procedures")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
	bed, err := testbed.New(t.Context(), dir, "mygame")
	require.NoError(t, err)
	t.Cleanup(bed.Close)
	pg := &ownPostgres{t: t, bed: bed}
	pg.start()
	return pg
}

func (pg *ownPostgres) start() {
	var err error
	if pg.process, err = pg.bed.StartPostgres(pg.t.Context(), "postgres"); errors.Is(err, testbed.ErrNoPostgres) {
		proctest.Missing(pg.t, err.Error())
	}
	require.NoError(pg.t, err)
}

// create returns the URL of a new database.
func (pg *ownPostgres) create(name string) string {
	db, err := sql.Open("pgx", testbed.PostgresURL())
	require.NoError(pg.t, err)
	defer db.Close()
	_, err = db.Exec("CREATE DATABASE " + name)
	require.NoError(pg.t, err)
	return strings.Replace(testbed.PostgresURL(), "/postgres?", "/"+name+"?", 1)
}

// TestGoldThroughCrashesAndARestore kills three nodes together with their database, and then restores a live backup on
// empty disks. The loss of unsynced files needs root, so it is the fault power-cut-all of `chaos -letters`.
func TestGoldThroughCrashesAndARestore(t *testing.T) {
	t.Parallel()
	needProgram(t, "pg_restore")
	pg := startOwnPostgres(t)
	f := newFleet(t, "n1", "n2", "n3")
	f.Database = pg.create("game")
	f.follow("operate/certificates.md", "Creating certificates")
	f.Up(f.Names...)
	load := f.startPayments(1)
	crash := func() {
		pg.process.Signal(syscall.SIGKILL)
		f.signal(syscall.SIGKILL, f.Names...)
		<-pg.process.Done()
		pg.start()
		f.Up(f.Names...)
		load.awaitMore()
	}
	crash()
	f.run("mygame queue partitions 4 -why test")
	crash()

	commands := blocks(t, "operate/backup.md", "PostgreSQL")
	restored := pg.create("game2")
	local := strings.NewReplacer("postgres://ann@db.example/game2", "'"+restored+"'", "postgres://ann@db.example/game", "'"+f.Database+"'")
	backup := load.backUp(func() {
		const listQueue = "pg_restore --data-only --table doc_troupe_queue_log --file - monday.dump | cut -f 1"
		for dumps := 0; dumps == 0 || !strings.Contains(f.run(listQueue), "/journal/"); dumps++ {
			require.Less(t, dumps, 20, "no backup has messages in the queue")
			f.run(local.Replace(commands[0]))
		}
	})
	load.finish()
	require.Equal(t, load.confirmed.Load(), f.awaitBooks(), "after the crashes")

	f.loseDisk(f.Names...)
	f.run(local.Replace(commands[1]))
	f.Database = restored
	f.follow("incidents/recovery.md", "Using a database with a new cluster")
	backup.requireRestored()
}

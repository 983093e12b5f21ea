// SPDX-License-Identifier: MIT

// Guildload runs the transactions of the cases orm/guild on PostgreSQL, and prints a line of JSON. The
// cases also build it with the library of older commits, so it uses only the API of 595afab.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/bench/peers/orm/accounts"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
)

const players = 200

type load struct {
	shared   bool
	delay    time.Duration
	duration time.Duration
}

type result struct {
	Transactions, Commits  int64
	Seconds, CommitSeconds float64
}

func main() {
	var l load
	flag.BoolVar(&l.shared, "shared", true, "all players pay one guild; otherwise each pays an account of its own")
	flag.DurationVar(&l.delay, "delay", 0, "time that is added to each commit")
	flag.DurationVar(&l.duration, "duration", time.Second, "how long new transactions begin")
	flag.Parse()
	r, err := l.run(context.Background())
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(r)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// slowStore delays and counts the commits of transactions.
type slowStore struct {
	*postgres.Store
	delay         time.Duration
	commits, took atomic.Int64
}

func (s *slowStore) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	began := time.Now()
	outcomes, err := s.Store.Save(ctx, groups)
	if orm.LockLimit(ctx) > 0 {
		time.Sleep(s.delay)
		s.commits.Add(1)
		s.took.Add(int64(time.Since(began)))
	}
	return outcomes, err
}

func (l load) run(ctx context.Context) (r result, err error) {
	store := &slowStore{delay: l.delay}
	if store.Store, err = postgres.Open(ctx, os.Getenv("TROUPE_TEST_POSTGRES"), postgres.Options{}); err != nil {
		return r, err
	}
	db, err := orm.Open(ctx, store, orm.Config{Types: []*orm.Type{orm.Document[accounts.Data]("ormbench_guild")}})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, db.Close(ctx)) }()
	node, err := troupe.New(troupe.Config{Late: time.Hour}) // the players saturate the node, which must not shed their calls
	if err != nil {
		return r, err
	}
	troupe.Provide(node, db)
	if err := errors.Join(node.Register(accounts.Kind(), troupe.Virtual[accounts.Account]("guild", troupe.StepsLast())), node.Start(ctx)); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, node.Stop(ctx)) }()

	paid := make([]int64, players)
	if err := l.checkBalances(ctx, node, paid); err != nil { // activates all actors
		return r, err
	}
	began, errs := time.Now(), make([]error, players)
	var all sync.WaitGroup
	for id := range int64(players) {
		payer, payee := accounts.AccountOf(node, id), accounts.AccountAt(node, l.payee(id))
		all.Go(func() {
			for ; errs[id] == nil && time.Since(began) < l.duration; paid[id]++ {
				errs[id] = troupe.Atomically(ctx, node, payer.StepAdd(-1), payee.StepAdd(1))
			}
		})
	}
	all.Wait()
	r = result{Commits: store.commits.Load(), Seconds: time.Since(began).Seconds(), CommitSeconds: time.Duration(store.took.Load()).Seconds()}
	for _, n := range paid {
		r.Transactions += n
	}
	return r, errors.Join(errors.Join(errs...), l.checkBalances(ctx, node, paid))
}

func (l load) payee(player int64) troupe.Ref {
	if l.shared {
		return troupe.ID("guild", 0)
	}
	return troupe.ID("account", players+player)
}

// checkBalances compares all actors with the number of payments of each player.
func (l load) checkBalances(ctx context.Context, node *troupe.Node, paid []int64) error {
	want := map[troupe.Ref]int64{}
	for id, n := range paid {
		want[troupe.ID("account", int64(id))] -= n
		want[l.payee(int64(id))] += n
	}
	errs := make(chan error, len(want))
	for ref, gold := range want {
		go func() {
			got, err := accounts.AccountAt(node, ref).AddAndSave(ctx, 0)
			if err == nil && got != gold {
				err = fmt.Errorf("%v has %d, want %d", ref, got, gold)
			}
			errs <- err
		}()
	}
	var err error
	for range want {
		err = errors.Join(err, <-errs)
	}
	return err
}

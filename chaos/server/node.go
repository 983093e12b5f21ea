// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/admin"
	"github.com/troupe-go/troupe/chaos/bank"
	"github.com/troupe-go/troupe/chaos/letters"
	"github.com/troupe-go/troupe/console"
	"github.com/troupe-go/troupe/gate"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/transport"
)

// idle is after how long an entity that nobody asks for is passivated.
const idle = 8 * time.Second

// parked is how many goroutines wait for work. By default it is so many that one
// could not see others that stay (I15).
const parked = 8

func runNode(ctx context.Context, o options) error {
	log := slog.New(slog.NewTextHandler(os.Stderr, nil)).With("node", o.name)
	if o.second {
		o.listen, o.http, o.gate = "127.0.0.1:0", "127.0.0.1:0", "127.0.0.1:0"
	}
	record, err := openRecord(o.record)
	if err != nil {
		return err
	}
	defer record.Close()
	cc, err := o.cluster()
	if err != nil {
		return err
	}
	n, err := troupe.New(troupe.Config{Name: o.name, Logger: log, Cluster: cc, MaxParked: parked})
	if err != nil {
		return err
	}
	db, err := openDB(ctx, o, log, record)
	if err != nil {
		return err
	}
	troupe.Provide(n, db)
	troupe.Provide(n, record)
	err = n.Register(
		troupe.Virtual[entity]("entity", troupe.IdleAfter(idle)),
		troupe.Virtual[shelf]("shelf", troupe.IdleAfter(idle)),
		troupe.Virtual[guest]("guest", troupe.IdleAfter(idle)),
		bank.Kind(idle), bank.GuildKind(idle),
		troupe.Stub[desk]("desk", troupe.Shards(desks)),
	)
	if err != nil {
		return err
	}
	desk, err := admin.Join(n, admin.Config{Allow: func(*http.Request, admin.Act) (string, error) { return "chaos", nil }})
	if err != nil {
		return err
	}
	desk.Mount("", console.Handler(desk, console.Config{Name: "chaos"}))
	gates, err := gate.Join(n)
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	stopQueue := func(context.Context) error { return nil }
	if o.letters {
		queue, err := joinQueue(n, mux)
		if err != nil {
			return err
		}
		stopQueue = queue.Stop
	}
	if err := n.Start(ctx); err != nil {
		return err
	}
	ids, err := n.NewIDSource(ctx, "ids", troupe.SnowflakeConfig{})
	if err != nil {
		return errors.Join(err, n.Stop(ctx))
	}
	door, err := openGate(gates, o.gate, log)
	if err != nil {
		return errors.Join(err, n.Stop(ctx))
	}
	addRoutes(mux, n, ids)
	err = serve(ctx, o.http, mux)
	last, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	return errors.Join(err, door.close(last), n.Stop(last), stopQueue(last), db.Close(last))
}

// cluster is what the command line says about the cluster.
func (o options) cluster() (*troupe.ClusterConfig, error) {
	cc := &troupe.ClusterConfig{
		Name: "chaos", Listen: o.listen, Dev: o.dev, TTL: o.ttl, DataDir: o.data, Voter: o.voter,
		OnFatal: func(error) { os.Exit(3) }, // the driver starts it again
	}
	for _, v := range strings.Split(o.voters, ",") {
		name, addr, _ := strings.Cut(v, "=")
		cc.Join = append(cc.Join, addr)
		if o.voter && !o.late {
			cc.Bootstrap = append(cc.Bootstrap, troupe.Server{Name: name, Addr: addr})
		}
	}
	if o.dev {
		return cc, nil
	}
	var err error
	file := func(suffix string) string { return filepath.Join(o.dir, o.name+suffix) }
	cc.Credentials, err = transport.LoadCredentials(file(".pem"), file(".key"), filepath.Join(o.dir, "ca.pem"))
	return cc, err
}

// documents are the types that the database keeps.
func documents() []*orm.Type {
	return append(bank.Documents(), orm.Document[journal]("journal"), orm.Document[book]("book"), orm.Document[index]("index"))
}

// dbLimit bounds the wait for a database that is down, or for the network.
const dbLimit = 20 * time.Second

func openDB(ctx context.Context, o options, log *slog.Logger, r *record) (*orm.DB, error) {
	cfg := orm.Config{Types: documents(), Logger: log, SaveTimeout: 3 * time.Second}
	if o.letters {
		cfg.Types = slices.Concat(cfg.Types, letters.Documents())
	}
	if !isPostgres(o.db) {
		return orm.Open(ctx, &remoteDB{url: "http://" + o.db, record: r}, cfg)
	}
	ctx, cancel := context.WithTimeout(ctx, dbLimit)
	defer cancel()
	for {
		store, err := postgres.Open(context.WithoutCancel(ctx), o.db, postgres.Options{})
		if err != nil {
			return nil, err
		}
		db, err := orm.Open(ctx, counted{Store: store, record: r}, cfg)
		if err == nil {
			return db, nil
		}
		_ = store.Close()
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// recoverNode is what an operator runs after a majority of the voters was lost
// (F14). It prints the new generation.
func recoverNode(_ context.Context, o options) error {
	cc, err := o.cluster()
	if err != nil {
		return err
	}
	generation, err := troupe.Recover(troupe.Config{Name: o.name, Cluster: cc})
	if err == nil {
		_, err = fmt.Println(generation)
	}
	return err
}

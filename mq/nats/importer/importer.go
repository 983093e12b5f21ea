// SPDX-License-Identifier: MIT

// Package importer moves the NATS queue of an earlier version into the game's database. Most games use the
// command import-queue. This package is for a game with a store that the command cannot open.
//
//	result, err := importer.Run(ctx, store, importer.Config{Dirs: []string{"n1", "n2", "n3"}})
//
// docs/operate/import-queue.md is the guide.
package importer

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"

	"github.com/troupe-go/troupe/internal/dbcopy"
	"github.com/troupe-go/troupe/internal/queue"
	"github.com/troupe-go/troupe/mq/internal/natsmsg"
	"github.com/troupe-go/troupe/mq/internal/oldqueue"
	"github.com/troupe-go/troupe/mq/nats/internal/connect"
	"github.com/troupe-go/troupe/orm"
)

// Config says where the earlier queue is. It has either Dirs or Servers, or neither if the queue is lost.
type Config struct {
	// Dirs has the data directories of the nodes that have run the embedded servers, or their queue directories.
	Dirs []string
	// Servers has the URLs of the studio's own NATS servers. TLS is optional.
	Servers []string
	TLS     *tls.Config
	// Name is the name that the queue had. It defaults to "game".
	Name string
	// FormerKinds must be orm.Config.FormerKinds of the game.
	FormerKinds map[string]string
	// AcceptLoss continues if the queue is missing or does not match the database. Messages that may have been
	// processed then become dead letters, and further dead letters describe the loss.
	AcceptLoss bool
}

// Result counts what the database has received.
type Result struct {
	Messages, Events, DeadLetters int
	// InDoubt counts the dead letters that the import has added.
	InDoubt int
}

var (
	// ErrMismatch means that the earlier queue is missing, or does not belong to this state of the database.
	ErrMismatch = oldqueue.ErrDisagree
	// ErrDone means that the database has its queue already.
	ErrDone = queue.ErrExists
	// ErrNoQueue means that the database has never had a queue.
	ErrNoQueue = errors.New("the database has never had a queue")
)

// Run imports the queue of a stopped game, and closes the store. It changes neither the files nor the servers of
// the earlier queue. After any error, it can be repeated. It blocks.
func Run(ctx context.Context, store orm.Store, cfg Config) (result Result, err error) {
	db, err := dbcopy.Open(ctx, store, "database")
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, db.Close(context.WithoutCancel(ctx))) }()
	if len(cfg.Dirs) > 0 && len(cfg.Servers) > 0 {
		return result, errors.New("the queue is either in directories or on NATS servers, not in both")
	}
	if exists, err := queue.Exists(ctx, store); err != nil {
		return result, err
	} else if exists {
		return result, cmp.Or(oldqueue.DeleteBackup(ctx, store), ErrDone)
	}
	if old, err := oldqueue.Read(ctx, store); old == nil {
		return result, cmp.Or(err, ErrNoQueue)
	}
	if err := db.CheckSource(ctx); err != nil {
		return result, fmt.Errorf("the game must be stopped: %w", err)
	}
	if result, err = cfg.run(ctx, store); err != nil {
		return Result{}, err
	}
	return result, oldqueue.DeleteBackup(ctx, store)
}

func (c *Config) run(ctx context.Context, store orm.Store) (Result, error) {
	old, err := oldqueue.Read(ctx, store) // again, because the game is now known to be stopped
	if old == nil {
		return Result{}, cmp.Or(err, ErrNoQueue)
	}
	options := oldqueue.Options{
		Name: cmp.Or(c.Name, natsmsg.DefaultName), IsBridged: len(c.Servers) > 0, StoredKind: c.storedKind, AcceptLoss: c.AcceptLoss,
	}
	isSelfContained, err := old.IsSelfContained(ctx)
	if err != nil {
		return Result{}, err
	}
	if !isSelfContained && len(c.Dirs)+len(c.Servers) > 0 {
		source := &streams{name: options.Name, keepsPrograms: options.IsBridged}
		closeSource, err := c.open(ctx, source, old.Layout())
		if err != nil {
			return Result{}, err
		}
		defer closeSource()
		options.Streams = source
	}
	var counts oldqueue.Counts
	err = queue.Create(ctx, store, func(ctx context.Context, log *queue.Import) (err error) {
		counts, err = old.Import(ctx, log, options)
		return err
	})
	return Result(counts), err
}

// open connects a source to the servers, or to temporary servers on copies of the files.
func (c *Config) open(ctx context.Context, source *streams, layout oldqueue.Layout) (closeSource func(), err error) {
	stop, config := func() {}, c.TLS
	urls, err := connect.Normalize(c.Servers)
	if len(c.Dirs) > 0 {
		config = nil
		urls, stop, err = c.startServers(ctx, source.name, layout)
	}
	if err != nil {
		return nil, err
	}
	if source.js, err = connect.Open(urls, config); err != nil {
		stop()
		return nil, err
	}
	return func() {
		source.js.Conn().Close()
		stop()
	}, nil
}

// storedKind follows orm.DB.KindNames.
func (c *Config) storedKind(kind string) string {
	former, isRenamed := c.FormerKinds[kind]
	if _, isReused := c.FormerKinds[former]; !isRenamed || isReused {
		return kind
	}
	return former
}

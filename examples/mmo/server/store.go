// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/examples/mmo/game"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	"github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
	"github.com/troupe-go/troupe/server"
)

// ErrDatabase is in the error of Start if the -db flag names a database that this program cannot open.
var ErrDatabase = server.ErrConfig

// temporary is the value of -db for a file that is removed at the end.
const temporary = "memory:"

// useDatabase gives cfg the game's database. Package server opens a URL with one of the parts.
func (s *Server) useDatabase(cfg *server.Config) (err error) {
	cfg.Parts = append(cfg.Parts, postgres.Part(postgres.Options{}), mysql.Part(mysql.Options{}))
	if s.file == nil {
		cfg.Database = s.cfg.Database
	} else {
		cfg.Store, err = s.file.open()
	}
	return err
}

// ErrDataDir means that a cluster lacks a directory for its Raft log, which must last as long as its
// database.
var ErrDataDir = errors.New("a cluster on a database server needs -data, a persistent directory")

// chooseFiles sets the data directory, and the database file unless the database is a URL.
func (s *Server) chooseFiles() (err error) {
	c := &s.cfg
	isURL := strings.Contains(c.Database, "://")
	if isURL && c.DataDir == "" && (c.Nodes > 1 || c.Node > 0) {
		return ErrDataDir
	}
	if !isURL && c.Database != temporary {
		s.file, s.dataDir = &sharedFile{path: c.Database}, cmp.Or(c.DataDir, c.Database+".cluster")
		return nil
	}
	if s.tempDir, err = os.MkdirTemp("", "mmo-"); err != nil {
		return err
	}
	s.dataDir = cmp.Or(c.DataDir, s.tempDir)
	if !isURL {
		s.file = &sharedFile{path: filepath.Join(s.tempDir, "mmo.db")}
	}
	return nil
}

// sharedFile is the embedded store. Its file can be open only once, so the nodes of this process
// share one handle.
type sharedFile struct {
	path string

	mu    sync.Mutex
	store *bolt.Store
	users int
}

// open returns a store for one orm.DB, which closes it.
func (f *sharedFile) open() (_ orm.Store, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.users == 0 {
		if f.store, err = bolt.Open(f.path, bolt.Options{}); err != nil {
			return nil, fmt.Errorf("database: %w", err)
		}
	}
	f.users++
	return &sharedStore{f.store, sync.OnceValue(f.release)}, nil
}

// release closes the file with its last user.
func (f *sharedFile) release() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.users--; f.users > 0 {
		return nil
	}
	return f.store.Close()
}

// sharedStore is one user's view of a sharedFile.
type sharedStore struct {
	orm.Store
	release func() error
}

// Close implements orm.Store.
func (s *sharedStore) Close() error { return s.release() }

// Audit reads every character from the database, after Stop.
func (s *Server) Audit(ctx context.Context, each func(id string, d *game.PlayerData)) (err error) {
	cfg := server.Config{Documents: game.Documents(), Node: troupe.Config{Logger: s.log}, Offline: true}
	if err := s.useDatabase(&cfg); err != nil {
		return err
	}
	reader, err := server.New(ctx, cfg) // opens the database; the node never starts
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, reader.Stop(ctx)) }()
	var after *orm.Position
	for {
		page, err := orm.Find[game.PlayerData](ctx, reader.DB(), orm.Limit(500), orm.After(after))
		if err != nil {
			return err
		}
		for _, f := range page.Items {
			each(f.Key, &f.Data)
		}
		if after = page.Next; after == nil {
			return nil
		}
	}
}

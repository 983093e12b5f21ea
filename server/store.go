// SPDX-License-Identifier: MIT

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/internal/readonly"
	"github.com/troupe-go/troupe/internal/storefile"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// databaseError adds the database's name to err, and a remedy unless err has its own.
func databaseError(name string, err error) error {
	if isCredentialError(err) { // checkOwner has asked other nodes
		return err
	}
	refused := errors.Is(err, errOtherDatabase) || identity.IsRefusal(err) || errors.Is(err, identity.ErrForbidden)
	hasRemedy := refused || errors.Is(err, orm.ErrConfig) || errors.Is(err, storefile.ErrIncomplete) || errors.Is(err, identity.ErrFull)
	if hasRemedy || !strings.Contains(name, "://") {
		return fmt.Errorf("database %s: %w", name, err)
	}
	return fmt.Errorf("database %s: %w; check that the database is running and that -db is correct", name, err)
}

// driver opens the databases of some URL schemes.
type driver struct {
	schemes []string
	open    func(ctx context.Context, url string) (orm.Store, error)
}

// StorePart returns a part that opens Config.Database if that is a URL with the scheme name or one
// of aliases. The packages of the stores use it; see postgres.Part.
func StorePart(name string, open func(ctx context.Context, url string) (orm.Store, error), aliases ...string) Part {
	return Part{Name: name, store: &driver{schemes: append([]string{name}, aliases...), open: open}}
}

// databaseForms lists the values of -db that a program with these parts accepts.
func databaseForms(parts []Part) string {
	var urls []string
	for _, p := range parts {
		if p.store != nil {
			urls = append(urls, ", "+p.Name+"://...")
		}
	}
	slices.Sort(urls)
	return "a file" + strings.Join(urls, "")
}

// notFile matches URLs and connection strings, also mistyped ones, which must not become the name
// of a new, empty database. A Windows drive has one letter.
var notFile = regexp.MustCompile(`^[^/\\]{2,}:|^[^/\\]*[=@]`)

// schemeName matches the scheme of a URL, such as mysql+tls or jdbc:mysql.
var schemeName = regexp.MustCompile(`^(jdbc:)?[\w+.-]*$`)

// strayPassword matches a password in a malformed URL without scheme and query: a parameter that
// lacks its "?", or user information that lacks its "@", so that it reads as a port.
var strayPassword = regexp.MustCompile(`(?i)(password|pwd)=|^[^/:@[(]*:\d*[^\d,/\\@][^@]*$`)

// describe returns a database URL without the parts that may hold a password.
func describe(url string) string {
	scheme, rest, _ := strings.Cut(url, "://")
	if query := strings.Index(rest, "?"); query >= 0 && query < strings.LastIndex(rest, "@") {
		return scheme + "://..." // the user information or the query has a reserved character
	}
	if rest, _, _ = strings.Cut(rest, "?"); strayPassword.MatchString(rest) {
		return scheme + "://..."
	}
	return scheme + "://" + rest[strings.LastIndex(rest, "@")+1:]
}

// describeStore is describe with the database that the store uses, which can differ from the URL's.
func describeStore(url string, store orm.Store) string {
	named, ok := store.(interface{ Database() string })
	if !ok {
		return describe(url)
	}
	scheme, rest, _ := strings.Cut(describe(url), "://")
	hosts, _, _ := strings.Cut(rest, "/")
	return scheme + "://" + hosts + "/" + named.Database()
}

// openStore returns the store of Config.Database, and its name for messages.
func (s *Server) openStore(ctx context.Context) (store orm.Store, name string, err error) {
	c := &s.cfg
	if c.Store != nil {
		store, c.Store = c.Store, nil
		return store, nameOfCustomStore, nil
	}
	c.Database = strings.TrimSpace(c.Database) // a secret from a file ends with a line end
	return s.openDatabase(ctx, c.Database)
}

const nameOfCustomStore = "of Config.Store"

// openDatabase is openStore for a value of -db.
func (s *Server) openDatabase(ctx context.Context, database string) (store orm.Store, name string, err error) {
	c := &s.cfg
	scheme, _, isURL := strings.Cut(database, "://")
	for _, p := range s.parts {
		if isURL && p.store != nil && slices.Contains(p.store.schemes, scheme) {
			if store, err = p.store.open(ctx, database); err != nil {
				return nil, "", databaseError(describe(database), err)
			}
			return store, describeStore(database, store), nil
		}
	}
	const addPart = "for another database, add its part to Config.Parts, such as postgres.Part"
	switch {
	case isURL && schemeName.MatchString(scheme):
		return nil, "", badConfig("-db: unknown scheme %q; this program opens %s; %s", scheme, databaseForms(s.parts), addPart)
	case isURL, notFile.MatchString(database):
		return nil, "", badConfig("-db is neither a file name nor a URL; this program opens %s", databaseForms(s.parts))
	case c.Node.Cluster != nil:
		return nil, "", badConfig("the nodes of a cluster cannot share a database file; set -db to a URL (this program opens %s; %s)", databaseForms(s.parts), addPart)
	}
	name = cmp.Or(database, filepath.Join(c.DataDir, c.Name+".db"))
	if readonly.Is(ctx) {
		store, err = openFileToRead(name)
		return store, name, err
	}
	if database == "" {
		if err := os.MkdirAll(c.DataDir, 0o700); err != nil {
			return nil, "", fmt.Errorf("%w; set -data to a writable directory", err)
		}
	}
	if err = storefile.CheckNotEmpty(name); err == nil {
		store, err = bolt.Open(name, bolt.Options{})
	}
	if errors.Is(err, storefile.ErrIncomplete) {
		return nil, "", fmt.Errorf("database: %w", err)
	}
	if err != nil {
		return nil, "", fmt.Errorf("database: %w; check -db and -data, and that no other server uses the file", err)
	}
	return store, name, nil
}

// errFileInUse is the error of an embedded store whose file another process has locked.
var errFileInUse = bolterrors.ErrTimeout

func openFileToRead(name string) (orm.Store, error) {
	info, err := os.Stat(name)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil, fmt.Errorf("the database %s is missing or empty; check -db and -data", name)
	}
	store, err := bolt.Open(name, bolt.Options{ReadOnly: true})
	if errors.Is(err, storefile.ErrIncomplete) {
		return nil, fmt.Errorf("database: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf(`database: %w; if a server uses the file, copy it with "%s backup FILE", and pass -db FILE`, err, programName())
	}
	return store, nil
}

// dbConfig returns Config.DB with the document types of the game and of all parts.
func (s *Server) dbConfig() (orm.Config, error) {
	cfg := s.cfg.DB
	cfg.Types = slices.Concat(cfg.Types, s.cfg.Documents)
	for _, p := range s.parts {
		cfg.Types = append(cfg.Types, p.Documents...)
	}
	if slices.Contains(cfg.Types, nil) {
		return cfg, badConfig("a document type in Documents is nil")
	}
	cfg.Types = orm.Distinct(cfg.Types)
	cfg.Logger = cmp.Or(cfg.Logger, s.cfg.Node.Logger)
	if !s.cfg.Offline { // a test must not depend on its machine
		fitBuffers(&cfg, s.cfg.memory())
	}
	return cfg, nil
}

// fitBuffers lowers the defaults for encoded documents in a small container. After an outage, all changed documents are
// saved at once, and a driver copies each batch several times.
func fitBuffers(cfg *orm.Config, memory int64) {
	const defaultsFrom = 2 << 30 // the memory at which the formulas reach the defaults of package orm
	if memory >= defaultsFrom {
		return
	}
	cfg.MaxPendingBytes = cmp.Or(cfg.MaxPendingBytes, int(memory/32))
	cfg.MaxBatchBytes = cmp.Or(cfg.MaxBatchBytes, int(memory/512))
}

// openDB opens the database, if the game or a part has a document type.
func (s *Server) openDB(ctx context.Context) error {
	cfg, err := s.dbConfig()
	if err != nil || len(cfg.Types) == 0 {
		return err
	}
	store, name, err := s.openStore(ctx)
	if err != nil {
		return err
	}
	if err := s.checkNotLeftBehind(ctx, store, name, cfg.Types); err != nil {
		return errors.Join(databaseError(name, err), store.Close())
	}
	if os.Getenv(devDirVariable) != "" && s.cfg.Database == "" {
		cfg.Logger = slog.New(draftLog{cfg.Logger.Handler()})
	}
	opening := ctx
	if !s.cfg.Offline {
		opening = identity.WithPrecheck(ctx, func(db identity.Database) error { return s.checkOwner(ctx, db) })
	}
	if isUnderDevCommand() { // under troupe dev, the generator has just checked the released names
		opening = private.AllowDrafts(opening)
	}
	if s.db, err = orm.Open(opening, store, cfg); err != nil {
		return errors.Join(databaseError(name, err), store.Close())
	}
	s.database = name
	s.clock.row.db = s.db
	if b, ok := store.(backuper); ok {
		s.Share(embeddedStore{b})
	}
	s.push("database", s.db.Close)
	return nil
}

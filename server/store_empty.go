// SPDX-License-Identifier: MIT

// The refusal of an empty database while the embedded store has the game's players.

package server

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// checkNotLeftBehind refuses a start on which all players would start without their data. It makes no request unless a file
// may be an embedded store. name is that of the store's database.
func (s *Server) checkNotLeftBehind(ctx context.Context, store orm.Store, name string, types []*orm.Type) error {
	isShared := !store.Capabilities().Exclusive
	files := s.formerFiles(name, isShared)
	mayBeFormerFile := name == nameOfCustomStore && !isShared
	if len(files) == 0 || mayBeFormerFile {
		return nil
	}
	tables := []string{identity.Table}
	for _, t := range types {
		tables = append(tables, t.Name())
	}
	used, err := hasDocuments(ctx, store, tables)
	if err != nil {
		return err
	}
	if used {
		isNew, err := s.joinsNewCluster(ctx, store, types)
		if !isNew {
			return err
		}
	}
	former, err := s.findPlayedFile(ctx, files, types)
	if err != nil {
		return identity.Refusal(fmt.Errorf("it is new to this node, and the embedded store beside it is unreadable: %w; to start without its data, add -start-empty", err))
	}
	problem := former.problem(name, used)
	if problem == "" {
		return nil
	}
	return identity.Refusal(fmt.Errorf("%s; to start without that data, add -start-empty (see docs/operate/move-database.md)", problem))
}

// joinsNewCluster reports whether a used database may have been empty until other nodes of this cluster started on it.
// A voter suspects that at its first start. Other nodes cannot tell a first start, and suspect it while there are no players.
func (s *Server) joinsNewCluster(ctx context.Context, store orm.Store, types []*orm.Type) (bool, error) {
	cc := s.cfg.Node.Cluster
	if cc == nil || s.cfg.Offline {
		return false, nil
	}
	if _, hasLog, err := s.readDirectory(); hasLog || err != nil {
		return false, nil //nolint:nilerr // the start reports such a directory
	}
	owner, err := readOwner(ctx, store)
	if err != nil {
		return false, err
	}
	if owner.Lease != nil || owner.Copy != nil { // a standalone server or a copy has filled it
		return false, nil
	}
	if cc.Voter {
		return true, nil
	}
	played, err := hasDocuments(ctx, store, s.playerTables(types))
	return !played && err == nil, err
}

// problem returns why a server must not start on a database beside this file, or "". used is false for an empty database.
func (f formerFile) problem(database string, used bool) string {
	command := fmt.Sprintf(`"%s copy-database %s %s"`, programName(), f.path, placeholderOf(database))
	switch {
	case !f.played, used && f.movedTo != "":
		return ""
	case f.movedTo != "":
		return fmt.Sprintf("it is empty, but the game's data has moved from the embedded store %s to %s; check -db", f.path, f.movedTo)
	case used:
		return fmt.Sprintf("other nodes have started on it, but the game's data has not been moved from the embedded store %s; "+
			"stop them, empty their directories, create an empty database, and run %s", f.path, command)
	}
	return fmt.Sprintf("it is empty, but the embedded store %s has the game's data; check -db, or stop the game and move it with %s", f.path, command)
}

// placeholderOf returns how a command names a database. The name of a server lacks its user and its parameters.
func placeholderOf(name string) string {
	if strings.Contains(name, "://") || name == nameOfCustomStore {
		return "URL"
	}
	return name
}

// playerTables returns the tables of accounts and of the game. Parts write other documents at any start.
func (s *Server) playerTables(types []*orm.Type) (names []string) {
	for _, t := range types {
		if s.isGameType(t.Name()) || t.Name() == accountTable {
			names = append(names, t.Name())
		}
	}
	return names
}

// accountTable is the table of package account, which this package does not import.
const accountTable = "troupe_account"

func hasDocuments(ctx context.Context, store orm.Store, tables []string) (bool, error) {
	for _, name := range tables {
		rows, err := store.Find(ctx, &orm.Table{Name: name}, orm.Query{Limit: 1})
		if err != nil && !errors.Is(err, orm.ErrSchema) {
			return false, err
		}
		if len(rows) > 0 {
			return true, nil
		}
	}
	return false, nil
}

// readOwner is identity.Read for a store without a DB.
func readOwner(ctx context.Context, store orm.Store) (owner identity.Record, err error) {
	rows, err := store.Find(ctx, &orm.Table{Name: identity.Table}, orm.Query{Limit: 1})
	if err != nil && !errors.Is(err, orm.ErrSchema) {
		return owner, err
	}
	if len(rows) == 0 || rows[0].Key != identity.Key {
		return owner, nil
	}
	err = identity.Decode(rows[0].Data, &owner)
	return owner, err
}

// SPDX-License-Identifier: MIT

// The refusal of an empty database while the embedded store has the game's players.

package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm"
)

// checkNotLeftBehind refuses a start on which all players would start without their data. It makes no request unless the file of the
// embedded store exists. name is that of the store's database.
func (s *Server) checkNotLeftBehind(ctx context.Context, store orm.Store, name string, types []*orm.Type) error {
	file := s.formerFile()
	_, isShared := store.(orm.TokenStore)
	mayBeThatFile := name == nameOfCustomStore && !isShared
	if file == "" || isSameFile(file, name) || mayBeThatFile {
		return nil
	}
	names := []string{identity.Table}
	for _, t := range types {
		names = append(names, t.Name())
	}
	used, err := hasDocuments(ctx, store, names)
	if used || err != nil {
		return err
	}
	used, err = s.isPlayed(ctx, file, types)
	if !used {
		return err
	}
	return identity.Refusal(fmt.Errorf(`it is empty, but the embedded store %s has the game's data; check -db, or stop the game and move it with "%s copy-database %[1]s %[3]s"; `+
		"to start without that data, add -start-empty (see docs/operate/move-database.md)", file, programName(), placeholderOf(name)))
}

// placeholderOf returns how a command names a database. The name of a server lacks its user and its parameters.
func placeholderOf(name string) string {
	if strings.Contains(name, "://") || name == nameOfCustomStore {
		return "URL"
	}
	return name
}

// formerFile returns the existing file that a standalone server with these flags uses without -db, or "".
func (s *Server) formerFile() string {
	c := &s.cfg
	isTest := c.Offline && c.DataDir == defaultDataDir // it must not depend on the working directory
	if c.StartEmpty || isTest {
		return ""
	}
	dirs := []string{c.DataDir}
	if c.DataDir == filepath.Join(defaultDataDir, c.Node.Name) {
		dirs = append(dirs, defaultDataDir)
	}
	for _, dir := range dirs {
		file := filepath.Join(dir, c.Name+".db")
		if info, err := os.Stat(file); err == nil && info.Size() > 0 {
			return file
		}
	}
	return ""
}

func isSameFile(file, database string) bool {
	a, errA := os.Stat(file)
	b, errB := os.Stat(strings.TrimPrefix(database, "sqlite://"))
	return errA == nil && errB == nil && os.SameFile(a, b)
}

// isPlayed reports whether an embedded store has accounts or documents of the game. Parts write other documents at any start.
func (s *Server) isPlayed(ctx context.Context, file string, types []*orm.Type) (played bool, err error) {
	embedded, err := openFileToRead(file)
	if errors.Is(err, errFileInUse) {
		return true, nil
	}
	if err != nil {
		return false, identity.Refusal(fmt.Errorf("it is empty, and the embedded store beside it is unreadable: %w; to start without its data, add -start-empty", err))
	}
	defer embedded.Close() // nothing was written
	var names []string
	for _, t := range types {
		if s.isGameType(t.Name()) || t.Name() == accountTable {
			names = append(names, t.Name())
		}
	}
	return hasDocuments(ctx, embedded, names)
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

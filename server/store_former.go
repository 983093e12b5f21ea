// SPDX-License-Identifier: MIT

// The search for the embedded store that a game has had before its present database.

package server

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/troupe-go/troupe/orm"
)

// formerFiles returns the existing files that may have been the game's embedded store, the likely ones first. It can repeat a file.
func (s *Server) formerFiles(database string, isShared bool) (files []string) {
	c := &s.cfg
	isTest := c.Offline && c.DataDir == defaultDataDir // it must not depend on the working directory
	if c.StartEmpty || isTest {
		return nil
	}
	dirs, usual := []string{c.DataDir}, c.Name+".db"
	if c.Node.Cluster != nil && !c.Offline { // a node often gets another directory than the standalone server had
		dirs = append(dirs, defaultDataDir)
		files = append(files, filepath.Join(c.DataDir, "..", usual))
	}
	for _, dir := range dirs {
		files = append(files, filepath.Join(dir, usual))
	}
	if isShared { // beside a file, the game may keep other files on purpose
		files = append(files, databaseFilesIn(dirs)...)
	}
	return slices.DeleteFunc(files, func(file string) bool {
		info, err := os.Stat(file)
		return err != nil || info.Size() == 0 || isSameFile(file, database)
	})
}

// databaseFilesIn returns the files that -db may have named.
func databaseFilesIn(dirs []string) (files []string) {
	const raftLog = "raft.db"
	for _, dir := range dirs {
		entries, _ := os.ReadDir(dir) // the directory may be missing
		for _, entry := range entries {
			if name := entry.Name(); filepath.Ext(name) == ".db" && name != raftLog {
				files = append(files, filepath.Join(dir, name))
			}
		}
	}
	return files
}

func isSameFile(file, database string) bool {
	a, errA := os.Stat(file)
	b, errB := os.Stat(strings.TrimPrefix(database, "sqlite://"))
	return errA == nil && errB == nil && os.SameFile(a, b)
}

// formerFile is the state of an embedded store.
type formerFile struct {
	path string
	// played is true if it has accounts or documents of the game.
	played bool
	// movedTo names the target of a complete copy.
	movedTo string
}

// findPlayedFile prefers a file that has been moved, because the others are then its backups. It returns zero if no file has players.
func (s *Server) findPlayedFile(ctx context.Context, paths []string, types []*orm.Type) (first formerFile, err error) {
	for _, path := range paths {
		f, err := s.readFormerFile(ctx, path, types)
		if err != nil || f.movedTo != "" {
			return f, err
		}
		if !first.played {
			first = f
		}
	}
	return first, nil
}

func (s *Server) readFormerFile(ctx context.Context, path string, types []*orm.Type) (formerFile, error) {
	f := formerFile{path: path}
	embedded, err := openFileToRead(path)
	switch {
	case err != nil && filepath.Base(path) != s.cfg.Name+".db":
		return f, nil //nolint:nilerr // the file may be another program's
	case errors.Is(err, errFileInUse):
		return formerFile{path: path, played: true}, nil
	case err != nil:
		return f, err
	}
	defer embedded.Close() // nothing was written
	owner, err := readOwner(ctx, embedded)
	if err != nil {
		return f, err
	}
	if owner.Copy != nil && owner.Copy.Verified {
		f.movedTo = owner.Copy.Target
	}
	f.played, err = hasDocuments(ctx, embedded, s.playerTables(types))
	return f, err
}

// SPDX-License-Identifier: MIT

package sqlite

import (
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/troupe-go/troupe/internal/storefile"
)

// prepareFile creates a missing file and refuses a truncated one.
func prepareFile(path string, params url.Values) error {
	if path == ":memory:" {
		return nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return createFile(path, params)
	}
	// SQLite reads the missing part of a page as zeros. After a crash, its log has that page.
	wal, err := os.Stat(path + "-wal")
	hasLog := err == nil && wal.Size() > 0
	truncated := storefile.Incomplete(fmt.Errorf("the file is truncated at %d bytes", info.Size()))
	const minPageBytes = 512
	if info.Size() > 0 && info.Size() < minPageBytes { // SQLite would overwrite a file of 1 byte
		return truncated
	}
	return withFile(path, params, func(db *sql.DB) error {
		var pageBytes, tables int64
		err := db.QueryRow("SELECT page_size, (SELECT count(*) FROM sqlite_schema) FROM pragma_page_size").Scan(&pageBytes, &tables)
		var failure *sqlite.Error
		switch {
		case errors.As(err, &failure) && (failure.Code()&0xff == sqlite3.SQLITE_CORRUPT || failure.Code() == sqlite3.SQLITE_NOTADB):
			return storefile.Incomplete(err)
		case err == nil && !hasLog && info.Size()%pageBytes != 0:
			return truncated
		}
		return err
	})
}

// createFile creates a database with mode 0600. SQLite itself would use 0644, but gives the -wal and -shm files the database's mode.
func createFile(path string, params url.Values) error {
	err := storefile.Create(path, func(temporary string) error {
		if err := createEmpty(temporary); err != nil {
			return err
		}
		return withFile(temporary, params, (*sql.DB).Ping)
	})
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) { // the file system has no hard links, or path is a symbolic link
		return createEmpty(path)
	}
	return nil
}

func createEmpty(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	return f.Close()
}

// makePrivate corrects the mode of a database that another program, or an earlier version, has created.
func makePrivate(path string) {
	if target, err := filepath.EvalSymlinks(path); err == nil { // SQLite keeps its other files beside the target
		path = target
	}
	for _, suffix := range []string{"", "-wal", "-shm"} {
		storefile.MakePrivate(path + suffix)
	}
}

func withFile(path string, params url.Values, f func(*sql.DB) error) error {
	writes, reads, err := openPools(path, params)
	if err != nil {
		return err
	}
	return errors.Join(f(writes), writes.Close(), reads.Close())
}

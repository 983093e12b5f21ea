// SPDX-License-Identifier: MIT

package compat

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/troupe-go/troupe/internal/proctest"
)

var write = flag.String("write", "", "store new worlds in this `folder`, which must not exist; see README.md")

// create returns an empty directory and an empty database for a new world.
func (d database) create(t *testing.T) site {
	s := site{database: d, dir: t.TempDir(), tables: prefix}
	switch d.name {
	case "bolt":
		s.address = filepath.Join(t.TempDir(), "world.db")
	case "postgres":
		s.address = proctest.Postgres(t, "")
	case "mariadb":
		s.address = strings.TrimPrefix(proctest.MySQL(t), "mysql://")
	}
	return s
}

// save writes the directory and the database of a stopped world into dir, for unpack and restore.
func (s site) save(t *testing.T, dir string) {
	require.NoError(t, os.MkdirAll(dir, 0o755))
	var files bytes.Buffer
	archive := tar.NewWriter(&files)
	require.NoError(t, errors.Join(archive.AddFS(os.DirFS(s.dir)), archive.Close()))
	gzipTo(t, filepath.Join(dir, s.name+".node.tar.gz"), files.Bytes())

	if s.isShared() {
		require.NoError(t, os.WriteFile(filepath.Join(dir, s.name+".sql"), s.dump(t), 0o644))
		return
	}
	data, err := os.ReadFile(s.address)
	require.NoError(t, err)
	gzipTo(t, filepath.Join(dir, s.name+".db.gz"), data)
}

// dump returns the whole database as SQL.
func (s site) dump(t *testing.T) []byte {
	command := exec.Command("pg_dump", "--inserts", "--no-owner", "--table="+prefix+"*", "--dbname", s.address)
	if s.name == "mariadb" {
		cfg, err := mysql.ParseDSN(s.address)
		require.NoError(t, err)
		command = exec.Command("mariadb-dump", "--host=127.0.0.1", "--skip-dump-date", "--hex-blob", "--user="+cfg.User, cfg.DBName)
	}
	text, err := command.Output()
	require.NoError(t, err, command.Path)
	return regexp.MustCompile(`(?m)^\\.*\n`).ReplaceAll(text, nil) // commands of psql
}

func gzipTo(t *testing.T, file string, data []byte) {
	var packed bytes.Buffer
	z, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	require.NoError(t, err)
	_, err = z.Write(data)
	require.NoError(t, errors.Join(err, z.Close(), os.WriteFile(file, packed.Bytes(), 0o644)))
}

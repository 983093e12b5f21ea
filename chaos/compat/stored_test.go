// SPDX-License-Identifier: MIT

package compat

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
	mysqlstore "github.com/troupe-go/troupe/orm/mysql"
	"github.com/troupe-go/troupe/orm/postgres"
)

// write is how a version that counts as released stores its world, once, from a checkout
// of that version. Each program has its own test and its own folders. The folder must not
// exist:
//
//	go test -run 'TestStored$' -write testdata/v10 .
//	go test -run 'TestStored3ea76194$' -write 3ea76194/testdata/v10 .
//	go test -run 'TestStored3ea76194Moved$' -write 3ea76194/testdata/moved/v10 .
var write = flag.String("write", "", "store a new world in this `folder`")

// prefix is what the names of tables begin with in the dumps.
const prefix = "compat_"

// database is one that worlds are stored in.
type database struct {
	name     string
	variable string // has the address of the server
	// open returns a store, whose tables begin with prefix.
	open func(ctx context.Context, address, prefix string) (orm.Store, error)
	dump []string // the command that writes the tables
	run  func(ctx context.Context, address, text string) error
}

var databases = []database{
	{
		name: "bolt",
		open: func(_ context.Context, address, _ string) (orm.Store, error) {
			return bolt.Open(address, bolt.Options{})
		},
	},
	{
		name: "postgres", variable: "TROUPE_TEST_POSTGRES",
		open: func(ctx context.Context, address, prefix string) (orm.Store, error) {
			return postgres.Open(ctx, address, postgres.Options{Prefix: prefix})
		},
		dump: []string{"pg_dump", "--inserts", "--no-owner", "--table=" + prefix + "*", "--dbname"},
		run:  runOnPostgres,
	},
	{
		name: "mariadb", variable: "TROUPE_TEST_MYSQL",
		open: func(_ context.Context, address, prefix string) (orm.Store, error) {
			return mysqlstore.Open(address, mysqlstore.Options{Prefix: prefix})
		},
		dump: []string{"mariadb-dump", "--host=127.0.0.1", "--skip-dump-date", "--hex-blob"},
		run: func(ctx context.Context, address, text string) error {
			cfg, err := mysql.ParseDSN(address)
			if err != nil {
				return err
			}
			cfg.MultiStatements = true
			db, err := sql.Open("mysql", cfg.FormatDSN())
			if err != nil {
				return err
			}
			_, err = db.ExecContext(ctx, text)
			return errors.Join(err, db.Close())
		},
	},
}

func runOnPostgres(ctx context.Context, address, text string) error {
	conn, err := pgx.Connect(ctx, address)
	if err != nil {
		return err
	}
	_, err = conn.PgConn().Exec(ctx, text).ReadAll()
	return errors.Join(err, conn.Close(ctx))
}

// TestStored opens the worlds that released versions stored, with the log of the node
// that kept them, finds everything whole, and goes on with them.
func TestStored(t *testing.T) {
	if *write != "" {
		store(t, *write)
	}
	versions, err := filepath.Glob("testdata/v*")
	if err != nil || len(versions) == 0 {
		t.Fatal("there is no stored world", err)
	}
	for _, dir := range versions {
		for _, d := range databases {
			t.Run(filepath.Base(dir)+"/"+d.name, func(t *testing.T) {
				log := filepath.Join(t.TempDir(), "log")
				unpack(t, filepath.Join(dir, d.name+".log.tar.gz"), log)
				address, tables := d.restore(t, dir, Types())
				for range 2 { // what is written today opens, too
					visit(t, log, func() (orm.Store, error) { return d.open(t.Context(), address, tables) })
				}
			})
		}
	}
}

// visit opens a world, compares it with what was stored, and changes it and back.
func visit(t *testing.T, log string, open func() (orm.Store, error)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s, err := open()
	if err != nil {
		t.Fatal(err)
	}
	w, err := Open(ctx, log, s)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := w.Close(ctx); err != nil {
			t.Error(err)
		}
	}()
	for id, name := range map[int64]string{1: "Ann", 2: "鲍勃"} {
		p := PlayerOf(w.Node, id)
		sheet, diary, err := p.Show(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if want := Full(name, 100*id); !reflect.DeepEqual(normal(sheet), normal(want)) {
			t.Errorf("player %d has\n%+v, want\n%+v", id, sheet, want)
		}
		want := []string{name + " was born", "世界，你好"}
		if id == 2 {
			want = nil // it was deleted
		}
		if !reflect.DeepEqual(diary, want) {
			t.Errorf("the diary of player %d is %q, want %q", id, diary, want)
		}
		for _, price := range []int64{5, -5} { // saved over what the old node wrote last
			if _, _, err := p.Trade(ctx, []Item{{Name: "rope", Count: 1}}, map[string]int64{"rope": price}, &Item{}, time.Now(), []byte{1}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if n, err := GuildOf(w.Node).Join(ctx, "Ann"); err != nil || n != 1 {
		t.Error("the guild has", n, err)
	}
	rich, err := orm.Find[Sheet](ctx, w.DB, orm.Where("Gold", orm.Ge, 150), orm.Where("Played", orm.Gt, time.Hour))
	if err != nil || len(rich.Items) != 1 || rich.Items[0].Key != "player/2" {
		t.Errorf("found %+v, %v", rich, err)
	}
	if id, err := w.IDs.Next(); err != nil || id == 0 {
		t.Error("no id:", id, err)
	}
}

// normal makes times comparable: their zone counts by its offset, not its pointer.
func normal(s Sheet) Sheet {
	_, offset := s.Local.Zone()
	s.Local = s.Local.In(time.FixedZone("", offset))
	s.Created = s.Created.UTC()
	return s
}

// restore brings a stored database back and returns where it is.
func (d database) restore(t *testing.T, dir string, types []*orm.Type) (address, tables string) {
	if d.variable == "" {
		address = filepath.Join(t.TempDir(), "world.db")
		if err := os.WriteFile(address, gunzip(t, filepath.Join(dir, d.name+".db.gz")), 0o644); err != nil {
			t.Fatal(err)
		}
		return address, ""
	}
	address = serverOf(t, d)
	tables = prefix + strings.ToLower(rand.Text()[:8]) + "_"
	t.Cleanup(func() { d.drop(t, address, tables, types) })
	text, err := os.ReadFile(filepath.Join(dir, d.name+".sql"))
	if err == nil {
		err = d.run(t.Context(), address, strings.ReplaceAll(string(text), prefix, tables))
	}
	if err != nil {
		t.Fatal(err)
	}
	return address, tables
}

// drop removes the tables of the document types from a server.
func (d database) drop(t *testing.T, address, tables string, types []*orm.Type) {
	for _, typ := range types {
		if err := d.run(context.Background(), address, "drop table if exists "+tables+typ.Name()); err != nil {
			t.Error(err)
		}
	}
}

// create returns the address for a new world, whose tables begin with prefix.
func (d database) create(t *testing.T, types []*orm.Type) string {
	if d.variable == "" {
		return filepath.Join(t.TempDir(), "world.db")
	}
	address := serverOf(t, d)
	t.Cleanup(func() { d.drop(t, address, prefix, types) })
	return address
}

// save writes the documents of a new world into dir, for restore.
func (d database) save(t *testing.T, address, dir string, types []*orm.Type) {
	if d.variable == "" {
		data, err := os.ReadFile(address)
		if err != nil {
			t.Fatal(err)
		}
		gzipTo(t, filepath.Join(dir, d.name+".db.gz"), data)
		return
	}
	args := append(d.dump[1:], address)
	if d.name == "mariadb" {
		cfg, err := mysql.ParseDSN(address)
		if err != nil {
			t.Fatal(err)
		}
		args = append(d.dump[1:], "--user="+cfg.User, cfg.DBName)
		for _, typ := range types {
			args = append(args, prefix+typ.Name())
		}
	}
	out, err := exec.Command(d.dump[0], args...).Output()
	if err != nil {
		t.Fatal(d.dump[0], err)
	}
	out = regexp.MustCompile(`(?m)^\\.*\n`).ReplaceAll(out, nil) // commands of psql
	if err := os.WriteFile(filepath.Join(dir, d.name+".sql"), out, 0o644); err != nil {
		t.Fatal(err)
	}
}

func serverOf(t *testing.T, d database) string {
	address := os.Getenv(d.variable)
	if address == "" && os.Getenv("CI") != "" {
		t.Fatalf("%s is not set", d.variable)
	}
	if address == "" {
		t.Skipf("%s is not set", d.variable)
	}
	return address
}

// store makes a new world in each database and packs it into dir.
func store(t *testing.T, dir string) {
	ctx := t.Context()
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, d := range databases {
		log := filepath.Join(t.TempDir(), "log")
		address := d.create(t, Types())
		for range 2 { // the second time with a log that has a history
			s, err := d.open(ctx, address, prefix)
			if err != nil {
				t.Fatal(err)
			}
			w, err := Open(ctx, log, s)
			if err != nil {
				t.Fatal(err)
			}
			ann, bob := PlayerOf(w.Node, 1), PlayerOf(w.Node, 2)
			if err := errors.Join(ann.Create(ctx, "Ann", 100), bob.Create(ctx, "鲍勃", 200), bob.Forget(ctx), w.Close(ctx)); err != nil {
				t.Fatal(err)
			}
		}
		pack(t, log, filepath.Join(dir, d.name+".log.tar.gz"))
		d.save(t, address, dir, Types())
	}
}

// createFolder creates the folder for a new world. It fails if the folder exists.
func createFolder(t *testing.T, dir string) {
	if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o755), os.Mkdir(dir, 0o755)); err != nil {
		t.Fatal(err)
	}
}

func gzipTo(t *testing.T, file string, data []byte) {
	f, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	z, _ := gzip.NewWriterLevel(f, gzip.BestCompression)
	_, err = z.Write(data)
	if err := errors.Join(err, z.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
}

func gunzip(t *testing.T, file string) []byte {
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func pack(t *testing.T, dir, file string) {
	var text strings.Builder
	w := tar.NewWriter(&text)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close()); err != nil {
		t.Fatal(err)
	}
	gzipTo(t, file, []byte(text.String()))
}

func unpack(t *testing.T, file, dir string) {
	r := tar.NewReader(strings.NewReader(string(gunzip(t, file))))
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if h.FileInfo().IsDir() {
			if err := os.MkdirAll(path, 0o755); err != nil {
				t.Fatal(err)
			}
			continue
		}
		data, err := io.ReadAll(r)
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

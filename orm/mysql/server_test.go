// SPDX-License-Identifier: MIT

//go:build unix

package mysql

import (
	"database/sql"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
	"github.com/troupe-go/troupe/internal/testlevel"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// TestServerCrash kills the database server and starts it again, several times.
func TestServerCrash(t *testing.T) {
	srv := newServer(t)
	srv.start()
	opts := Options{Prefix: "crash_"}
	ormtest.RunCrashes(t, func(t *testing.T) orm.Store {
		s, err := Open(srv.dsn(), opts)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}, func() {
		srv.kill()
		srv.start()
	})
}

// TestNoRoomForStatements: a server that prepares no more statements still saves.
func TestNoRoomForStatements(t *testing.T) {
	srv := newServer(t)
	srv.flags = []string{"--max-prepared-stmt-count=0"}
	srv.start()
	s, err := Open(srv.dsn(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	ctx, table := t.Context(), ormtest.Table()
	if err := s.Migrate(ctx, []*orm.Table{table}); err != nil {
		t.Fatal(err)
	}
	row, err := s.LoadFence(ctx, table, "a/1", orm.FirstToken(orm.Fence{Generation: 1, Epoch: 1}, 1))
	if err != nil {
		t.Fatal(err)
	}
	row.Token.Seq++
	const doc = `{"Name":"it's \\"\u0000\\""}`
	w := orm.Write{Table: table, Key: "a/1", Token: row.Token, Schema: 1, Data: []byte(doc), Index: table.ZeroIndex()}
	if out, err := s.Save(ctx, []orm.Group{{w}}); err != nil || out[0] != orm.Saved {
		t.Fatalf("Save: got %v, %v", out, err)
	}
	if row, err := s.Read(ctx, table, "a/1"); err != nil || string(row.Data) != doc {
		t.Errorf("Read: got %s, %v, want %s", row.Data, err, doc)
	}
}

// server is the test's own MariaDB, or the MySQL whose program TROUPE_TEST_MYSQLD names.
type server struct {
	t      *testing.T
	daemon string
	oracle bool // MySQL, not MariaDB
	dir    string
	user   string
	port   int
	flags  []string // more for the server
	cmd    *exec.Cmd
}

// newServer makes an empty database, or skips where that cannot be.
func newServer(t *testing.T) *server {
	t.Helper()
	testlevel.Long(t, "a database server of its own takes seconds")
	s := &server{t: t, daemon: os.Getenv("TROUPE_TEST_MYSQLD"), user: "mysql"}
	install := []string{s.daemon, "--no-defaults", "--initialize-insecure"}
	if s.oracle = s.daemon != ""; !s.oracle {
		install = []string{"mariadb-install-db", "--no-defaults", "--auth-root-authentication-method=normal", "--skip-test-db"}
		s.daemon = "/usr/sbin/mariadbd"
		if path, err := exec.LookPath("mariadbd"); err == nil {
			s.daemon = path
		}
		for _, program := range []string{install[0], s.daemon} {
			if _, err := exec.LookPath(program); err != nil {
				t.Skipf("no MariaDB server is installed, and TROUPE_TEST_MYSQLD is not set: %v", err)
			}
		}
	}
	var err error
	if s.dir, err = os.MkdirTemp("", "mariacrash"); err != nil { //nolint:usetesting // the server's user cannot reach into t.TempDir
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(s.dir) })
	s.chooseUser()
	install = append(install, "--datadir="+filepath.Join(s.dir, "data"), "--user="+s.user)
	if out, err := exec.Command(install[0], install[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", install[0], err, out)
	}
	s.port = proctest.ReservePorts(t, 1)
	t.Cleanup(s.kill)
	return s
}

// chooseUser runs MariaDB as the user mysql where we are root.
func (s *server) chooseUser() {
	if os.Getuid() != 0 || s.oracle {
		if u, err := user.Current(); err == nil {
			s.user = u.Username
		}
		return
	}
	u, err := user.Lookup(s.user)
	if err != nil {
		s.t.Skip("there is no user mysql to run the server")
	}
	uid, _ := strconv.Atoi(u.Uid)
	gid, _ := strconv.Atoi(u.Gid)
	if err := os.Chown(s.dir, uid, gid); err != nil {
		s.t.Fatal(err)
	}
}

func (s *server) dsn() string { return fmt.Sprintf("root@tcp(127.0.0.1:%d)/mysql", s.port) }

// start starts the server and waits until it answers.
func (s *server) start() {
	s.t.Helper()
	s.cmd = exec.Command(s.daemon, append([]string{
		"--no-defaults", "--datadir=" + filepath.Join(s.dir, "data"), "--user=" + s.user,
		"--port=" + strconv.Itoa(s.port), "--bind-address=127.0.0.1", "--socket=" + filepath.Join(s.dir, "sock"),
		"--pid-file=" + filepath.Join(s.dir, "pid"), "--innodb-buffer-pool-size=16M", "--loose-mysqlx=OFF",
	}, s.flags...)...)
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	for deadline := time.Now().Add(30 * time.Second); ; {
		err := s.ping()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("the server does not answer: %v", err)
		}
		<-time.After(20 * time.Millisecond)
	}
}

// exec runs a statement on a connection of its own.
func (s *server) exec(query string) {
	s.t.Helper()
	db, err := sql.Open("mysql", s.dsn())
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close() // end of the statement
	if _, err := db.Exec(query); err != nil {
		s.t.Fatalf("%s: %v", query, err)
	}
}

func (s *server) ping() error {
	conn, err := net.DialTimeout("tcp", fmt.Sprintf("127.0.0.1:%d", s.port), time.Second)
	if err != nil {
		return err // quieter than the driver
	}
	_ = conn.Close() // it answers
	db, err := sql.Open("mysql", s.dsn())
	if err != nil {
		return err
	}
	defer db.Close() // nothing was written
	return db.PingContext(s.t.Context())
}

// kill ends the server at once, without a chance to write anything.
func (s *server) kill() {
	if s.cmd == nil {
		return
	}
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait() // it was killed
	s.cmd = nil
}

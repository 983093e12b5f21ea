// SPDX-License-Identifier: MIT

//go:build linux

package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest"
)

// DatabasePort is the port of the run's database.
const DatabasePort = 18300

// ErrNoPostgres means that StartPostgres found no server to start.
var ErrNoPostgres = errors.New("no PostgreSQL server is installed: initdb is neither in PATH nor in /usr/lib/postgresql/*/bin, or there is no user postgres")

// PostgresURL returns the URL of the server of StartPostgres.
func PostgresURL() string { return PostgresURLOf(DatabaseIP()) }

// PostgresURLOf returns a URL with other hosts, such as DriverIP for the server of StartStandby.
func PostgresURLOf(hosts ...string) string {
	port := ":" + strconv.Itoa(DatabasePort)
	return "postgres://postgres@" + strings.Join(hosts, port+",") + port + "/postgres?sslmode=disable"
}

// StartPostgres starts a PostgreSQL server with its files in Dir, and waits until it responds. The
// first call creates the files. A later call starts the server again after a crash.
func (b *Bed) StartPostgres(ctx context.Context, log string) (*proctest.Process, error) {
	pg, err := findPostgres(filepath.Join(b.Dir, "postgres"))
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(pg.dir); err != nil {
		if err := pg.initialize(ctx); err != nil {
			return nil, err
		}
	}
	return b.run(ctx, pg, DatabaseIP(), log)
}

// StandbyName is the application_name of the server of StartStandby.
const StandbyName = "standby"

// StartStandby starts a streaming replica of the server of StartPostgres, at DriverIP. Call it once, inside Enter.
func (b *Bed) StartStandby(ctx context.Context, log string) (*proctest.Process, error) {
	pg, err := findPostgres(filepath.Join(b.Dir, StandbyName))
	if err != nil {
		return nil, err
	}
	source := fmt.Sprintf("host=%s port=%d user=postgres application_name=%s", DatabaseIP(), DatabasePort, StandbyName)
	if err := pg.create(ctx, "pg_basebackup", "-D", "data", "-N", "-c", "fast", "-R", "-d", source); err != nil {
		return nil, err
	}
	return b.run(ctx, pg, DriverIP(), log)
}

// run starts a server that listens at ip, and waits until it responds.
func (b *Bed) run(ctx context.Context, pg *postgres, ip, log string) (*proctest.Process, error) {
	port := strconv.Itoa(DatabasePort)
	for range 20 { // the children of a killed server may hold its shared memory for a moment
		p, err := b.Start(pg.command(ctx, "postgres", "-D", "data", "-p", port, "-k", pg.dir, "-c", "listen_addresses="+ip,
			"-c", "shared_buffers=64MB", "-c", "max_connections=600", "-c", "max_wal_size=256MB"), log)
		if err != nil {
			return nil, err
		}
		for try := 0; try < 300 && p.State() == nil; try++ {
			if pg.command(ctx, "pg_isready", "-q", "-h", ip, "-p", port).Run() == nil {
				return p, nil
			}
			Pause(ctx, 100*time.Millisecond)
		}
		p.Kill()
	}
	return nil, fmt.Errorf("the PostgreSQL server does not respond; see %s", b.LogPath(log))
}

// postgres is an installation of PostgreSQL and the directory of one server.
type postgres struct {
	bin, dir string
	as       *syscall.Credential // nil: this user, who is not root
}

func findPostgres(dir string) (*postgres, error) {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if path, err := exec.LookPath("initdb"); err == nil && len(found) == 0 {
		found = append(found, path)
	}
	if len(found) == 0 {
		return nil, ErrNoPostgres
	}
	pg := &postgres{bin: filepath.Dir(slices.Max(found)), dir: dir}
	if os.Getuid() != 0 || os.Getenv(inside) == asUser {
		return pg, nil
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		return nil, ErrNoPostgres
	}
	uid, _ := strconv.Atoi(u.Uid)
	gid, _ := strconv.Atoi(u.Gid)
	pg.as = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return pg, nil
}

func (pg *postgres) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(pg.bin, name), args...)
	cmd.Dir, cmd.SysProcAttr = pg.dir, unprivileged(pg.as)
	return cmd
}

// create makes the server's directory, and runs the program that fills it.
func (pg *postgres) create(ctx context.Context, program string, args ...string) error {
	if err := errors.Join(os.Chmod(filepath.Dir(pg.dir), 0o711), os.Mkdir(pg.dir, 0o700)); err != nil {
		return err
	}
	if pg.as != nil {
		if err := os.Chown(pg.dir, int(pg.as.Uid), int(pg.as.Gid)); err != nil {
			return err
		}
	}
	if out, err := pg.command(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", program, err, out)
	}
	return nil
}

func (pg *postgres) initialize(ctx context.Context) error {
	if err := pg.create(ctx, "initdb", "-D", "data", "-U", "postgres", "-A", "trust", "-N", "-E", "UTF8"); err != nil {
		return err
	}
	hba := []byte("local all all trust\nhost all all 0.0.0.0/0 trust\nhost replication all 0.0.0.0/0 trust\n")
	return os.WriteFile(filepath.Join(pg.dir, "data", "pg_hba.conf"), hba, 0o644) //nolint:gosec // the server's user reads it; there is nothing secret
}

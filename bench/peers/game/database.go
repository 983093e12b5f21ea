// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/troupe-go/troupe/bench/compare"
	"github.com/troupe-go/troupe/internal/proctest"
)

const databaseLog = "postgres"

// A database is a PostgreSQL server of one sample, so that all its CPU time is the contender's.
type database struct {
	url     string
	port    int
	process *proctest.Process
	conn    *pgx.Conn // for checks and readings, never used during a measurement
}

// startDatabase uses PostgreSQL's defaults, except that it allows more than Nakama's 100 connections.
// options are further arguments of the server.
func startDatabase(ctx context.Context, processes *proctest.Group, port int, options []string) (*database, error) {
	programs, err := findPostgres()
	if err != nil {
		return nil, err
	}
	data := filepath.Join(processes.Dir, "postgres")
	owner, err := makeDataDir(data)
	if err != nil {
		return nil, err
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(programs, name), append(args, "-D", data)...)
		cmd.Dir = processes.Dir
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: owner}
		return cmd
	}
	err = run(command("initdb", "--no-sync", "--auth=trust", "--username=postgres", "--encoding=UTF8", "--locale=C.UTF-8"))
	if err != nil {
		return nil, err
	}
	db := &database{url: "postgres://postgres@" + proctest.Addr(port) + "/postgres?sslmode=disable", port: port}
	args := append([]string{"-h", "127.0.0.1", "-p", strconv.Itoa(port), "-k", "", "-c", "max_connections=200"}, options...)
	db.process, err = processes.Start(command("postgres", args...), databaseLog)
	if err != nil {
		return nil, err
	}
	err = processes.Await(ctx, databaseLog, time.Minute, func() (err error) {
		db.conn, err = pgx.Connect(ctx, db.url)
		return err
	})
	return db, err
}

func (db *database) stop(ctx context.Context) error {
	err := db.conn.Close(ctx)
	db.process.Signal(syscall.SIGQUIT) // without a checkpoint
	return errors.Join(err, db.process.Wait(time.Minute))
}

// findPostgres returns the folder of PostgreSQL's programs, which Debian keeps out of PATH.
func findPostgres() (string, error) {
	_, err := exec.LookPath("ss")
	if err != nil || runtime.GOOS != "linux" {
		return "", compare.Skip("the measurement needs Linux and the program ss")
	}
	if initdb, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(initdb), nil
	}
	installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
	if len(installed) == 0 {
		return "", compare.Skip("PostgreSQL's initdb is not in PATH")
	}
	return filepath.Dir(installed[len(installed)-1]), nil
}

// makeDataDir returns the user that PostgreSQL must run as, because it refuses root, or nil for the current user.
func makeDataDir(dir string) (*syscall.Credential, error) {
	err := os.Mkdir(dir, 0o700)
	if err != nil || os.Getuid() != 0 {
		return nil, err
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return nil, err
	}
	var owner syscall.Credential
	if _, err := fmt.Sscan(nobody.Uid+" "+nobody.Gid, &owner.Uid, &owner.Gid); err != nil {
		return nil, err
	}
	return &owner, errors.Join(os.Chmod(filepath.Dir(dir), 0o711), os.Chown(dir, int(owner.Uid), int(owner.Gid)))
}

// run returns the output of a failed command in the error.
func run(cmd *exec.Cmd) error {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Path), err, out)
	}
	return nil
}

// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/troupe-go/troupe/internal/proctest/testbed"
)

// dbStats are the figures of the database. A PostgreSQL server counts rows only.
type dbStats struct {
	Loads, Writes, Refused int
	Violations             []string
}

// dbURL is what nodes are told.
func (c *cluster) dbURL() string {
	if c.o.db == "postgres" {
		return testbed.PostgresURL() + "&connect_timeout=2"
	}
	return fmt.Sprintf("%s:%d", testbed.DatabaseIP(), testbed.DatabasePort)
}

// startDB starts the database, again after a crash.
func (c *cluster) startDB(ctx context.Context) (err error) {
	if c.o.db == "postgres" {
		return c.startPostgres(ctx)
	}
	c.db, err = c.bed.Start(exec.Command(c.bin, "-mode", "db", "-dir", c.dir, "-http", c.dbURL()), logName)
	return err
}

// restartDB is a crash of the database (F13).
func (c *cluster) restartDB(ctx context.Context, down time.Duration) error {
	c.db.Kill()
	testbed.Pause(ctx, down)
	return c.startDB(ctx)
}

// signalDB sends a signal to all processes of the database.
func (c *cluster) signalDB(s syscall.Signal) {
	pid := c.db.PID()
	for _, p := range append(children(pid), pid) {
		_ = syscall.Kill(p, s)
	}
}

// children returns the processes that pid has started.
func children(pid int) []int {
	var list []int
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, f := range files {
		text, _ := os.ReadFile(f)
		for len(text) > 0 {
			var child, n int
			if _, err := fmt.Sscanf(string(text), "%d%n", &child, &n); err != nil {
				break
			}
			list, text = append(list, child), text[min(len(text), len(strconv.Itoa(child))+1):]
		}
	}
	return list
}

// stats asks the database for what it has seen since it started.
func (c *cluster) stats() (d dbStats, err error) {
	if c.o.db == "postgres" {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		out, err := exec.CommandContext(ctx, c.bin, "-mode", "audit", "-db", c.dbURL()).Output()
		if err != nil {
			return d, fmt.Errorf("the database does not answer: %w", err)
		}
		return d, json.Unmarshal(out, &d)
	}
	resp, err := c.client.Get("http://" + c.dbURL() + "/stats")
	if err != nil {
		return d, fmt.Errorf("the database does not answer: %w", err)
	}
	defer resp.Body.Close()
	return d, json.NewDecoder(resp.Body).Decode(&d)
}

// startPostgres starts the server, and creates the tables at the first start.
func (c *cluster) startPostgres(ctx context.Context) error {
	first := c.db == nil
	db, err := c.bed.StartPostgres(ctx, logName)
	if err != nil {
		return err
	}
	if c.db = db; !first {
		return nil
	}
	if out, err := exec.CommandContext(ctx, c.bin, "-mode", "prepare", "-db", c.dbURL()).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

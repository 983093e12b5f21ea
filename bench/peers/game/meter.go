// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"
)

// A reading has the counters of the server and of PostgreSQL at one moment.
type reading struct {
	serverCPU, databaseCPU time.Duration
	requests               map[string]int // to PostgreSQL, by connection
}

// measure runs work, which returns its number of operations, and reports the costs of one.
// The case's result is the CPU time of the server and PostgreSQL together.
func (w *world) measure(ctx context.Context, work func() (operations float64, err error)) error {
	time.Sleep(time.Until(w.started.Add(w.scaled(settleTime))))
	before, err := w.read(ctx)
	if err != nil {
		return err
	}
	w.toggleProfile()
	operations, err := work()
	if err != nil {
		return err
	}
	after, err := w.read(ctx)
	if err != nil {
		return err
	}
	w.toggleProfile()
	server, database := after.serverCPU-before.serverCPU, after.databaseCPU-before.databaseCPU
	w.b.Elapsed(time.Duration(float64(server+database) / operations * float64(w.b.N))) // the harness divides by N
	w.b.Report("database_us", float64(database.Microseconds())/operations)
	requests := 0
	for connection, count := range after.requests {
		requests += count - before.requests[connection]
	}
	w.b.Report("round_trips", float64(requests)/operations)
	return nil
}

func (w *world) read(ctx context.Context) (r reading, err error) {
	r.databaseCPU, err = w.db.cpuTime(ctx)
	if err != nil {
		return r, err
	}
	r.serverCPU, err = cpuTime(w.serverPID())
	if err != nil {
		return r, err
	}
	r.requests, err = w.db.requests(ctx)
	return r, err
}

// cpuTime returns the user and system time of all threads of a process.
func cpuTime(pid int) (time.Duration, error) {
	const schedulerClock = 2
	var t unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|schedulerClock), &t) // the ID that clock_getcpuclockid returns
	return time.Duration(t.Nano()), err
}

// cpuTime includes the background processes and those that have ended, but not the process of db.conn.
func (db *database) cpuTime(ctx context.Context) (time.Duration, error) {
	rows, err := db.conn.Query(ctx, "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()")
	if err != nil {
		return 0, err
	}
	pids, err := pgx.CollectRows(rows, pgx.RowTo[int])
	if err != nil {
		return 0, err
	}
	var total time.Duration
	for _, pid := range append(pids, db.process.PID()) {
		used, err := cpuTime(pid)
		hasEnded := errors.Is(err, unix.EINVAL)
		if err != nil && !hasEnded {
			return 0, err
		}
		total += used
	}
	ended, err := endedChildrenTime(db.process.PID())
	return total + ended, err
}

// endedChildrenTime reads cutime and cstime of /proc/PID/stat.
func endedChildrenTime(pid int) (time.Duration, error) {
	const clockTick, cutimeAfterName = 10 * time.Millisecond, 13
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}
	_, afterName, _ := strings.Cut(string(stat), ") ")
	var user, system int
	_, err = fmt.Sscan(strings.Join(strings.Fields(afterName)[cutimeAfterName:], " "), &user, &system)
	return time.Duration(user+system) * clockTick, err
}

var receivedSegments = regexp.MustCompile(`(?m)^\S+\s+\S+\s+\S+\s+(\S+)\s.*\bdata_segs_in:(\d+)`)

// requests counts the TCP segments with data that PostgreSQL has received on each open connection.
// On loopback, that is one for each write of a driver, and so one for each round trip.
func (db *database) requests(ctx context.Context) (map[string]int, error) {
	filter := fmt.Sprintf("sport = :%d", db.port)
	out, err := exec.CommandContext(ctx, "ss", "--tcp", "--info", "--numeric", "--no-header", "--oneline", "state", "established", filter).Output()
	if err != nil {
		return nil, fmt.Errorf("ss: %w", err)
	}
	counts := map[string]int{}
	for _, match := range receivedSegments.FindAllStringSubmatch(string(out), -1) {
		counts[match[1]], err = strconv.Atoi(match[2])
		if err != nil {
			return nil, err
		}
	}
	delete(counts, db.conn.PgConn().Conn().LocalAddr().String())
	return counts, nil
}

func residentKiB(pid int) (kib float64, err error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(status), "VmRSS:")
	_, err = fmt.Sscan(rest, &kib)
	return kib, err
}

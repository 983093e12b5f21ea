// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"github.com/troupe-go/troupe/bench/compare"
)

// A reading has the counters of the server and of PostgreSQL at one moment.
type reading struct {
	serverCPU, databaseCPU time.Duration
	walBytes               int64
	database, players      connections // of PostgreSQL, and of the server's port for clients
}

// A cost is what the server and PostgreSQL have used for a number of operations.
type cost struct {
	operations             float64
	serverCPU, databaseCPU time.Duration
	walBytes               int64
	database, players      traffic
}

// measure runs work, which returns its number of operations, and reports the costs of one.
// The case's result is the CPU time of the server and PostgreSQL together.
func (w *world) measure(ctx context.Context, work func() (operations float64, err error)) error {
	_, err := w.measureCost(ctx, work)
	return err
}

// measureCost is measure for a scenario that reports more of the cost.
func (w *world) measureCost(ctx context.Context, work func() (operations float64, err error)) (cost, error) {
	time.Sleep(time.Until(w.started.Add(w.scaled(settleTime))))
	w.toggleProfile()
	before, err := w.read(ctx)
	if err != nil {
		return cost{}, err
	}
	operations, err := work()
	if err != nil {
		return cost{}, err
	}
	after, err := w.read(ctx)
	if err != nil {
		return cost{}, err
	}
	w.toggleProfile()
	c := cost{
		operations:  operations,
		serverCPU:   after.serverCPU - before.serverCPU,
		databaseCPU: after.databaseCPU - before.databaseCPU,
		walBytes:    after.walBytes - before.walBytes,
		database:    after.database.since(before.database),
		players:     after.players.since(before.players),
	}
	w.b.Elapsed(time.Duration(float64(c.serverCPU+c.databaseCPU) / operations * float64(w.b.N))) // the harness divides by N
	w.b.Report("database_us", float64(c.databaseCPU.Microseconds())/operations)
	w.b.Report("round_trips", float64(c.database.segmentsIn)/operations)
	return c, nil
}

// report adds all parts of the cost of one operation, with a prefix to their names.
func (c cost) report(b *compare.B, prefix string) {
	b.Report(prefix+"server_us", float64(c.serverCPU.Microseconds())/c.operations)
	b.Report(prefix+"database_us", float64(c.databaseCPU.Microseconds())/c.operations)
	b.Report(prefix+"round_trips", float64(c.database.segmentsIn)/c.operations)
	b.Report(prefix+"database_bytes", float64(c.database.bytesIn)/c.operations)
	b.Report(prefix+"wal_bytes", float64(c.walBytes)/c.operations)
	b.Report(prefix+"client_writes", float64(c.players.segmentsOut)/c.operations)
	b.Report(prefix+"client_bytes", float64(c.players.bytesOut)/c.operations)
}

func (w *world) read(ctx context.Context) (r reading, err error) {
	err = w.db.conn.QueryRow(ctx, "SELECT (pg_current_wal_insert_lsn() - '0/0')::bigint").Scan(&r.walBytes)
	if err != nil {
		return r, err
	}
	r.databaseCPU, err = w.db.cpuTime(ctx)
	if err != nil {
		return r, err
	}
	r.serverCPU, err = cpuTime(w.serverPID())
	if err != nil {
		return r, err
	}
	r.database, err = connectionsOf(ctx, w.db.port)
	if err != nil {
		return r, err
	}
	delete(r.database, w.db.conn.PgConn().Conn().LocalAddr().String())
	r.players, err = connectionsOf(ctx, w.site.playersPort())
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

func residentKiB(pid int) (kib float64, err error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(status), "VmRSS:")
	_, err = fmt.Sscan(rest, &kib)
	return kib, err
}

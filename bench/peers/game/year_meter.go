// SPDX-License-Identifier: MIT

package main

import (
	"context"
	"time"
)

// yearCounters are the totals of the server and PostgreSQL at one moment.
type yearCounters struct {
	cpu          time.Duration
	blocks, rows float64
}

// statementTotals omits the statements of the measurement, which has its own role.
const statementTotals = `SELECT coalesce(sum(shared_blks_hit + shared_blks_read), 0)::float8, coalesce(sum(rows), 0)::float8
	FROM pg_stat_statements WHERE userid <> 'meter'::regrole`

func (y *yearRun) counters(ctx context.Context) (c yearCounters, err error) {
	err = y.db.conn.QueryRow(ctx, statementTotals).Scan(&c.blocks, &c.rows)
	if err != nil {
		return c, err
	}
	c.cpu, err = y.db.cpuTime(ctx)
	c.cpu += y.endedCPU
	if err != nil || !y.processes.Running(serverLog) {
		return c, err
	}
	running, err := cpuTime(y.serverPID())
	c.cpu += running
	return c, err
}

// measureStep reports the CPU time of the server and PostgreSQL, the blocks that PostgreSQL has touched,
// and the rows that its statements have returned or changed.
func (y *yearRun) measureStep(ctx context.Context, step yearStep) error {
	before, err := y.counters(ctx)
	if err != nil {
		return err
	}
	if err := step.run(ctx); err != nil {
		return err
	}
	after, err := y.counters(ctx)
	if err != nil {
		return err
	}
	operations := float64(step.operations)
	y.b.Report(step.name+"_cpu_ms", (after.cpu-before.cpu).Seconds()*1000/operations)
	y.b.Report(step.name+"_blocks", (after.blocks-before.blocks)/operations)
	y.b.Report(step.name+"_rows", (after.rows-before.rows)/operations)
	return nil
}

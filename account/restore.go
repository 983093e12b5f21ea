// SPDX-License-Identifier: MIT

// Detection of a database restore that undoes erasures. An erased account keeps its record, so their
// number falls only by a restore. Each node remembers the number outside the database.

package account

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/troupe-go/troupe/internal/atomicfile"
	"github.com/troupe-go/troupe/internal/errorlog"
	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/orm"
)

const (
	// recountEvery is for the erasures that do not change the newest one, such as those of a node whose clock is behind.
	recountEvery = 10 * time.Minute
	countTimeout = 30 * time.Second
)

// erasureCount is a node's record of the number of erased accounts. One goroutine at a time uses it.
type erasureCount struct {
	a     *Accounts
	path  string
	count int64
	// newest is the last erasure at the time counted, as Unix time. Reading it is cheaper than counting.
	newest  int64
	counted time.Time
}

// watchForRestore compares the number of erased accounts now, and then until the shutdown. Call it in
// Part.Start, which does not wait for it. The node must not erase accounts before the result is closed.
func (a *Accounts) watchForRestore() <-chan struct{} {
	c := &erasureCount{a: a, path: filepath.Join(a.server.Config().DataDir, "erased-accounts.count")}
	c.warn(c.load())
	compared := make(chan struct{})
	a.server.Go(func(ctx context.Context) error {
		c.compareUnlessStopped(ctx)
		close(compared)
		for round := 1; sleep.For(ctx, sweepEvery); round++ {
			isIdleRound := round%int(idleEvery/sweepEvery) == 0
			if isIdleRound || a.hasRecentSweeps() {
				c.compareUnlessStopped(ctx)
			}
		}
		c.warn(c.compare(context.WithoutCancel(ctx), time.Second/2))
		return nil
	})
	return compared
}

func (c *erasureCount) compareUnlessStopped(ctx context.Context) {
	err := c.compare(ctx, countTimeout)
	if ctx.Err() == nil {
		c.warn(err)
	}
}

func (c *erasureCount) warn(err error) {
	if err != nil {
		c.a.warn("account: failed to record the number of erased accounts, a restore may go unnoticed", "err", err)
	}
}

func (c *erasureCount) load() error {
	text, err := os.ReadFile(c.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(text), &c.count)
	}
	return err
}

func (c *erasureCount) compare(ctx context.Context, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	erased := orm.Where("Erased", orm.Gt, 0)
	last, err := orm.Find[record](ctx, c.a.db, erased, orm.OrderBy("Erased"), orm.Descending(), orm.Limit(1))
	if err != nil {
		return err
	}
	var newest int64
	if len(last.Items) > 0 {
		newest = last.Items[0].Data.Erased
	}
	if newest == c.newest && time.Since(c.counted) < recountEvery {
		return nil
	}
	count, err := orm.Count[record](ctx, c.a.db, erased)
	if err != nil {
		return err
	}
	if count == c.count { // only now, because further erasures may follow within the same second
		c.newest, c.counted = newest, time.Now()
		return nil
	}
	if count < c.count {
		c.a.log.Error("account: database was restored from a backup, erased accounts may exist again", errorlog.DataLoss,
			"why", fmt.Sprintf("the number of erased accounts has fallen from %d to %d", c.count, count),
			"remedy", `give the log lines of the erasures to "Erase again" on the page Accounts, or to "troupe account erase-again"; repeat later bans and sign-outs`)
	}
	c.count = count
	return atomicfile.Write(c.path, fmt.Appendln(nil, count))
}

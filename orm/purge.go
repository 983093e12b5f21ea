// SPDX-License-Identifier: MIT

// The purge of the rows of short-lived types that have no document (O8).
//
// A row has no time, and older versions could not maintain one. The purge therefore has two phases. One
// lists the keys and tokens of the empty rows, in pages that it stores in purgeTable. The other follows
// purgeAfter later, and removes the listed rows whose token is unchanged. The next listing starts at once.
//
// Each table has a row with its purgeState. A node claims the work by loading that row, and each of its steps
// saves the row together with the page. A node that has lost the claim can therefore change neither.

package orm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/troupe-go/troupe/internal/clustertime"
	"github.com/troupe-go/troupe/internal/sleep"
)

const (
	// purgeAfter is the shortest time between the last load or write of a row and its removal.
	purgeAfter = 24 * time.Hour
	// purgeCheckEvery is how often a node compares the time with that of the next step. That needs no request.
	purgeCheckEvery = time.Minute
	// purgeClaim is how long other nodes wait after the last step of a node.
	purgeClaim = 10 * time.Minute
	// purgeTimeout limits one step, which handles up to purgePage rows and is followed by purgePause.
	purgeTimeout = time.Minute
	purgePage    = 500
	purgePause   = 100 * time.Millisecond
	// purgeTable has the key "TYPE/" for each purgeState, and "TYPE/NUMBER" for each page.
	purgeTable = "troupe_purge"
)

// purgeState is the progress of one table.
type purgeState struct {
	// Next is the reference time at which a node may take the next step.
	Next time.Time
	// Listing is false while the stored pages wait or are processed.
	Listing bool
	// After is the last key that the listing has examined. Pages is the number of pages that it has stored.
	After string
	Pages int
}

// listedRow is an element of a page.
type listedRow struct {
	Key   string
	Token [3]uint64
}

var errPurgeClaimed = errors.New("another node continues the purge")

// purger purges one table.
type purger struct {
	db      *DB
	clock   *clustertime.Clock
	table   *Table
	journal *Table // purgeTable

	state purgeState
	token Token // of the row of state, while this node has the claim
}

// Purges implements private.DB.
func (p privateDB) Purges() bool { return len(p.db.shortLived) > 0 }

// RunPurge implements private.DB.
func (p privateDB) RunPurge(ctx context.Context, clock *clustertime.Clock) {
	journal := &Table{Name: purgeTable}
	var purgers []*purger
	for _, typ := range p.db.cfg.Types {
		if p.db.shortLived[typ] {
			purgers = append(purgers, &purger{db: p.db, clock: clock, table: typ.table, journal: journal})
		}
	}
	// The random part keeps nodes from claiming at the same moment.
	for sleep.Unless(ctx.Done(), purgeCheckEvery+rand.N(purgeCheckEvery/4)) {
		for _, one := range purgers {
			one.runIfDue(ctx)
		}
	}
}

func (p *purger) runIfDue(ctx context.Context) {
	if p.clock.Confirmed().IsZero() || !p.mustLook() {
		return
	}
	err := p.run(ctx)
	if err == nil || ctx.Err() != nil {
		return
	}
	p.state.Next = p.clock.Confirmed().Add(purgeClaim)
	if !errors.Is(err, errPurgeClaimed) {
		p.db.log.Warn("orm: failed to purge the rows of deleted documents", "type", p.table.Name, "err", err)
	}
}

func (p *purger) isDue() bool { return !p.clock.Confirmed().Before(p.state.Next) }

// isMisdated reports whether a clock that was ahead has set the time of the next step.
func (p *purger) isMisdated() bool {
	return p.state.Next.After(p.clock.Now().Add(purgeAfter + clustertime.Tolerance))
}

func (p *purger) mustLook() bool { return p.isDue() || p.isMisdated() }

// run takes all steps that are due.
func (p *purger) run(ctx context.Context) error {
	claimed, err := p.claim(ctx)
	if !claimed {
		return err
	}
	for {
		done, err := p.step(ctx)
		if err != nil || done || !sleep.Unless(ctx.Done(), purgePause) {
			return err
		}
	}
}

// claim reads the state, and reports whether this node may take the next step. It reads before it loads,
// because a load interrupts the node that has the claim.
func (p *purger) claim(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, purgeTimeout)
	defer cancel()
	row, err := findRow(privateDB{p.db}.Reserve(ctx), p.db.store, p.journal, p.stateKey())
	if err != nil && !errors.Is(err, ErrSchema) {
		return false, err
	}
	if err := p.setState(row); err != nil || !p.mustLook() {
		return false, err
	}
	row, err = p.db.loadUnowned(ctx, p.journal, p.stateKey())
	if err != nil {
		return false, err
	}
	if err := p.setState(row); err != nil || !p.mustLook() {
		return false, err
	}
	if p.isDue() {
		err = p.save(ctx, p.clock.Confirmed().Add(purgeClaim))
		return err == nil, err
	}
	return false, p.save(ctx, p.clock.Now().Add(purgeAfter)) // misdated: the period starts again
}

func (p *purger) stateKey() string { return p.table.Name + "/" }

func (p *purger) setState(row Row) error {
	p.state, p.token = purgeState{}, row.Token
	if row.Data == nil {
		return nil
	}
	if err := json.Unmarshal(row.Data, &p.state); err != nil {
		return fmt.Errorf("%w: row %s of %s: %w", ErrData, row.Key, purgeTable, err)
	}
	return nil
}

// save writes the state with the time of the next step, together with changes of pages.
func (p *purger) save(ctx context.Context, next time.Time, pages ...Write) error {
	p.state.Next = next
	data, err := json.Marshal(p.state)
	if err != nil {
		return err
	}
	p.token.Seq++
	group := append(Group{{Table: p.journal, Key: p.stateKey(), Token: p.token, Schema: 1, Data: data}}, pages...)
	outcomes, err := p.db.store.Save(WithLockLimit(ctx, transactionLockLimit), []Group{group})
	if err == nil && outcomes[0] != Saved {
		return errPurgeClaimed
	}
	return err
}

// step handles one page. It reports whether the listing has ended.
func (p *purger) step(ctx context.Context) (done bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, purgeTimeout)
	defer cancel()
	if p.state.Listing {
		return p.listPage(ctx)
	}
	return false, p.removePage(ctx)
}

func (p *purger) listPage(ctx context.Context) (done bool, err error) {
	empty, after, err := p.db.store.EmptyRows(ctx, p.table, p.state.After, purgePage)
	if err != nil {
		return false, err
	}
	var listed []listedRow
	for _, row := range empty {
		if row.Key != generationKey {
			listed = append(listed, listedRow{row.Key, [3]uint64{row.Token.Generation, row.Token.Epoch, row.Token.Seq}})
		}
	}
	var pages []Write
	if len(listed) > 0 {
		data, err := json.Marshal(listed)
		if err != nil {
			return false, err
		}
		p.state.Pages++
		key := fmt.Sprintf("%s%09d", p.stateKey(), p.state.Pages)
		pages = append(pages, Write{Table: p.journal, Key: key, Token: Token{Seq: 1}, Schema: 1, Data: data, Mode: Insert})
	}
	if after == "" {
		p.state = purgeState{}
		return true, p.save(ctx, p.clock.Now().Add(purgeAfter), pages...)
	}
	p.state.After = after
	return false, p.save(ctx, p.clock.Confirmed().Add(purgeClaim), pages...)
}

// removePage removes the rows of the first stored page, or starts the listing if there is none.
func (p *purger) removePage(ctx context.Context) error {
	found, err := p.db.store.Find(ctx, p.journal, Query{After: &Position{Key: p.stateKey()}, Limit: 1})
	if err != nil {
		return err
	}
	next := p.clock.Confirmed().Add(purgeClaim)
	if len(found) == 0 || !strings.HasPrefix(found[0].Key, p.stateKey()) {
		p.state.Listing = true
		return p.save(ctx, next)
	}
	// The save comes first, and proves that the page is not from a later listing. After a failure below,
	// the next listing finds the rows again.
	if err := p.save(ctx, next, Write{Table: p.journal, Key: found[0].Key, Mode: Remove}); err != nil {
		return err
	}
	var listed []listedRow
	if err := json.Unmarshal(found[0].Data, &listed); err != nil {
		return fmt.Errorf("%w: row %s of %s: %w", ErrData, found[0].Key, purgeTable, err)
	}
	rows := make([]Row, len(listed))
	for i, row := range listed {
		rows[i] = Row{Key: row.Key, Token: Token{Generation: row.Token[0], Epoch: row.Token[1], Seq: row.Token[2]}}
	}
	return p.db.store.Purge(ctx, p.table, rows)
}

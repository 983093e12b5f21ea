// SPDX-License-Identifier: MIT

package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/internal/private"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/ormtest"
)

// errConnection is what a client of the database sees when it cannot know
// whether its write was applied.
var errConnection = errors.New("sim: connection to the database lost")

// database keeps documents under the fence rules of package orm, and delays,
// repeats, reorders and hides writes.
type database struct {
	history *history
	trouble bool              // whether writes misbehave at all
	onWrite func(data []byte) // may be nil
	// tables, if set, has the rows of the queue, and a copy of the documents for the queue's queries.
	tables *ormtest.Memory

	mu   sync.Mutex
	rng  *rand.Rand
	rows map[string]*orm.Row
}

func newDatabase(seed uint64, h *history, trouble bool) *database {
	return &database{history: h, trouble: trouble, rng: rand.New(rand.NewPCG(seed, 0xdb)), rows: make(map[string]*orm.Row)}
}

// session is the database as one node reaches it. When its node dies it
// answers nothing any more, but what is on its way still arrives.
type session struct {
	*database
	gone atomic.Bool // the node is dead
	cut  atomic.Bool // the node cannot reach the database
}

var _ orm.Store = (*session)(nil)

// Capabilities implements orm.Store. Exclusive turns off the heartbeats, which have no table here.
func (s *session) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: 2, Exclusive: true}
}

// Migrate implements orm.Store.
func (s *session) Migrate(ctx context.Context, tables []*orm.Table) error {
	if s.tables == nil {
		return nil
	}
	return s.tables.Migrate(ctx, tables)
}

// Find implements orm.Store.
func (s *session) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	switch {
	case t.Name == identity.Table:
		return nil, orm.ErrSchema // the tables are fixed
	case s.tables == nil:
		return nil, nil
	case s.gone.Load() || s.cut.Load():
		return nil, errConnection
	}
	return s.tables.Find(ctx, t, q)
}

func isOfQueue(t *orm.Table) bool {
	return t.Name == private.QueueLogTable || t.Name == private.QueueItemsTable
}

// Close implements orm.Store.
func (s *session) Close() error { return nil }

// fate is what becomes of one request.
type fate struct {
	there, back time.Duration
	late        time.Duration // not zero: arrives that much later, unanswered
	again       time.Duration // not zero: arrives a second time
	hidden      bool          // applied, but the answer is lost
}

func (d *database) draw() fate {
	d.mu.Lock()
	defer d.mu.Unlock()
	ms := func(n int) time.Duration { return time.Duration(1+d.rng.IntN(n)) * time.Millisecond }
	f := fate{there: ms(4), back: ms(4)}
	if !d.trouble {
		return f
	}
	switch p := d.rng.Float64(); {
	case p < 0.04:
		f.late = ms(4000)
	case p < 0.10:
		f.again = ms(2500)
	case p < 0.13:
		f.hidden = true
	case p < 0.20:
		f.there, f.back = ms(300), ms(300)
	}
	return f
}

func (s *session) travel(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
		return ctx.Err()
	}
	if s.gone.Load() || s.cut.Load() {
		return errConnection
	}
	return nil
}

// LoadFence implements orm.Store.
func (s *session) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	f := s.draw()
	if err := s.travel(ctx, f.there); err != nil {
		return orm.Row{}, err
	}
	var row orm.Row
	var err error
	if isOfQueue(t) {
		row, err = s.tables.LoadFence(ctx, t, key, first)
	} else {
		row, err = s.load(t.Name+"/"+key, first)
	}
	if e := s.travel(ctx, f.back); e != nil {
		return orm.Row{}, e
	}
	return row, err
}

func (d *database) load(key string, first orm.Token) (orm.Row, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.rows[key]
	if r == nil {
		r = &orm.Row{Key: key}
		d.rows[key] = r
	}
	fence := first.Fence()
	if !orm.CanLoad(r.Token, fence) {
		return orm.Row{}, fmt.Errorf("row has %v, owner %v: %w", r.Token, fence, orm.ErrFenced)
	}
	old := r.Token
	r.Token = orm.LoadToken(old, first)
	d.history.accepted(key, r.Token, fence, true)
	row := *r
	row.Data = bytes.Clone(r.Data)
	return row, nil
}

// laterSession is a session whose loads are fenced behind their back.
type laterSession struct{ *session }

var _ orm.FenceLater = laterSession{}

// Read implements orm.FenceLater.
func (s laterSession) Read(ctx context.Context, t *orm.Table, key string) (orm.Row, error) {
	f := s.draw()
	if err := s.travel(ctx, f.there); err != nil {
		return orm.Row{}, err
	}
	row := s.read(t.Name + "/" + key)
	row.Key = key
	return row, s.travel(ctx, f.back)
}

func (d *database) read(key string) orm.Row {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.rows[key]
	if r == nil {
		return orm.Row{}
	}
	row := *r
	row.Data = bytes.Clone(r.Data)
	return row
}

// Install implements orm.FenceLater.
func (s laterSession) Install(ctx context.Context, fences []orm.Install) ([]orm.Outcome, error) {
	return s.request(ctx, func() []orm.Outcome { return s.install(fences) })
}

func (d *database) install(fences []orm.Install) []orm.Outcome {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := make([]orm.Outcome, len(fences))
	for i, in := range fences {
		key := in.Table.Name + "/" + in.Key
		r := d.rows[key]
		switch {
		case r != nil && r.Token == in.Token:
			out[i] = orm.Saved // a repetition
		case r != nil && r.Token == in.Was:
			r.Token = in.Token
			d.history.accepted(key, in.Token, in.Token.Fence(), true)
			out[i] = orm.Saved
		default:
			d.history.refused()
			out[i] = orm.Fenced
		}
	}
	return out
}

// Save implements orm.Store.
func (s *session) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	return s.request(ctx, func() []orm.Outcome { return s.apply(groups) })
}

// SwapToken implements orm.Store.
func (s *session) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	f := s.draw()
	if err := s.travel(ctx, f.there); err != nil {
		return orm.Token{}, err
	}
	return s.swap(t.Name+"/"+key, was, next), s.travel(ctx, f.back)
}

func (d *database) swap(key string, was, next orm.Token) orm.Token {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.rows[key]
	if r == nil {
		return orm.Token{}
	}
	if r.Token == was {
		r.Token = next
	}
	return r.Token
}

// request lets a request that writes meet its fate.
func (s *session) request(ctx context.Context, write func() []orm.Outcome) ([]orm.Outcome, error) {
	f := s.draw()
	if err := s.travel(ctx, f.there); err != nil {
		return nil, err
	}
	if f.late > 0 {
		time.AfterFunc(f.late, func() { write() })
		_ = s.travel(ctx, f.back)
		return nil, errConnection
	}
	if f.again > 0 {
		time.AfterFunc(f.again, func() { write() })
	}
	out := write()
	if err := s.travel(ctx, f.back); err != nil {
		return nil, err
	}
	if f.hidden {
		return nil, errConnection
	}
	return out, nil
}

func (d *database) apply(groups []orm.Group) []orm.Outcome {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := make([]orm.Outcome, len(groups))
	for i, g := range groups {
		out[i] = d.applyLocked(g)
	}
	return out
}

// saveInTables ignores the end of the request, because a write may arrive after it.
func (d *database) saveInTables(g orm.Group) orm.Outcome {
	outcomes, err := d.tables.Save(context.Background(), []orm.Group{g})
	if err != nil {
		d.history.violated("the database has refused a write to %s: %v", g[0].Table.Name, err)
		return orm.Fenced
	}
	return outcomes[0]
}

func (d *database) applyLocked(g orm.Group) orm.Outcome {
	if len(g) > 0 && isOfQueue(g[0].Table) {
		return d.saveInTables(g)
	}
	for _, w := range g {
		r := d.rows[w.Table.Name+"/"+w.Key]
		if r == nil || !w.Token.CanWrite(r.Token) && w.Token != r.Token {
			d.history.refused()
			return orm.Fenced
		}
	}
	for _, w := range g {
		key := w.Table.Name + "/" + w.Key
		r := d.rows[key]
		if w.Token == r.Token {
			continue // a repetition
		}
		*r = orm.Row{Key: w.Key, Token: w.Token, Schema: w.Schema, Data: bytes.Clone(w.Data)}
		d.history.accepted(key, w.Token, w.Token.Fence(), false)
		if d.tables != nil && w.Table.Name != identity.Table {
			d.saveInTables(orm.Group{{Table: w.Table, Key: w.Key, Mode: orm.Remove}})
			w.Mode = orm.Insert
			d.saveInTables(orm.Group{w})
		}
		if d.onWrite != nil {
			d.onWrite(w.Data)
		}
	}
	return orm.Saved
}

// Tokens implements orm.Store, for the rows that Find returns.
func (s *session) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	return s.Find(ctx, t, orm.Query{Limit: limit, After: &orm.Position{Key: after}})
}

// Purge implements orm.Store. It keeps the rows, because the simulation checks that the token of a row only grows.
func (*session) Purge(context.Context, *orm.Table, []orm.Row) error { return nil }

// EmptyRows is not needed by the game.
func (*session) EmptyRows(context.Context, *orm.Table, string, int) ([]orm.Row, string, error) {
	return nil, "", errors.ErrUnsupported
}

// Count is not needed by the game.
func (*session) Count(context.Context, *orm.Table, []orm.Condition) (int64, error) {
	return 0, errors.ErrUnsupported
}

// ClearTokens is not needed by the game.
func (*session) ClearTokens(context.Context, *orm.Table, string, string) error {
	return errors.ErrUnsupported
}

// ListTables is not needed by the game.
func (*session) ListTables(context.Context) ([]*orm.Table, error) { return nil, errors.ErrUnsupported }

// ScanRows is not needed by the game.
func (*session) ScanRows(context.Context, *orm.Table, *orm.Position, int) ([]orm.Write, error) {
	return nil, errors.ErrUnsupported
}

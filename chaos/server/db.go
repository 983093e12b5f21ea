// SPDX-License-Identifier: MIT

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/troupe-go/troupe/internal/identity"
	history "github.com/troupe-go/troupe/internal/journal"
	"github.com/troupe-go/troupe/orm"
	"github.com/troupe-go/troupe/orm/bolt"
)

// Stats are what the database has seen; violations are of I2 and I3.
type Stats struct {
	Loads, Writes, Refused int
	Violations             []string
}

// dbServer is the embedded store behind HTTP. It checks what it accepts.
type dbServer struct {
	store  *bolt.Store
	tables map[string]*orm.Table

	mu    sync.Mutex
	last  map[string]orm.Token
	stats Stats
}

// The requests and their answer. They are JSON: a gob encoder per request
// would spend most of its time on describing its types.
type (
	loadRequest struct {
		Table, Key string
		First      orm.Token
	}
	swapRequest struct {
		Table, Key string
		Was, Next  orm.Token
	}
	saveWrite struct {
		Table  string
		Key    string
		Token  orm.Token
		Schema int
		Data   []byte
		Mode   orm.WriteMode
	}
	findRequest struct {
		Table string
		Query orm.Query
	}
	answer struct {
		Row      orm.Row
		Rows     []orm.Row
		Outcomes []int
		Fenced   bool
		Error    string
	}
)

func runDB(ctx context.Context, o options) error {
	store, err := bolt.Open(filepath.Join(o.dir, "documents.db"), bolt.Options{})
	if err != nil {
		return err
	}
	s := &dbServer{store: store, tables: make(map[string]*orm.Table), last: make(map[string]orm.Token)}
	all := tables()
	for _, name := range []string{history.LinksTable, history.Table("balance")} {
		all = append(all, &orm.Table{Name: name}) // without the index by time, which the replay does not need
	}
	for _, t := range all {
		s.tables[t.Name] = t
	}
	if err := store.Migrate(ctx, all); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /load", s.load)
	mux.HandleFunc("POST /save", s.save)
	mux.HandleFunc("POST /swap", s.swap)
	mux.HandleFunc("POST /find", s.find)
	mux.HandleFunc("GET /stats", func(w http.ResponseWriter, _ *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		_ = json.NewEncoder(w).Encode(s.stats)
	})
	return errors.Join(serve(ctx, o.http, mux), store.Close())
}

func (s *dbServer) load(w http.ResponseWriter, r *http.Request) {
	var q loadRequest
	if json.NewDecoder(r.Body).Decode(&q) != nil {
		return
	}
	s.mu.Lock()
	row, err := s.store.LoadFence(r.Context(), s.tables[q.Table], q.Key, q.First)
	s.stats.Loads++
	if err == nil {
		s.acceptedLocked(q.Table+" "+q.Key, row.Token)
	}
	s.mu.Unlock() // the client may be cut off: nobody waits for it
	_ = json.NewEncoder(w).Encode(answerOf(row, nil, err))
}

func (s *dbServer) save(w http.ResponseWriter, r *http.Request) {
	var q [][]saveWrite
	if json.NewDecoder(r.Body).Decode(&q) != nil {
		return
	}
	groups := make([]orm.Group, len(q))
	for i, g := range q {
		for _, x := range g {
			t := s.tables[x.Table]
			groups[i] = append(groups[i], orm.Write{Table: t, Key: x.Key, Token: x.Token, Schema: x.Schema, Data: x.Data, Index: t.ZeroIndex(), Mode: x.Mode})
		}
	}
	s.mu.Lock()
	out, err := s.store.Save(r.Context(), groups)
	for i := range out {
		if out[i] != orm.Saved {
			s.stats.Refused++
			continue
		}
		for _, x := range q[i] {
			if row := x.Table + " " + x.Key; x.Mode == orm.Update && s.last[row] != x.Token { // not a repetition
				s.stats.Writes++
				s.acceptedLocked(row, x.Token)
			}
		}
	}
	s.mu.Unlock()
	_ = json.NewEncoder(w).Encode(answerOf(orm.Row{}, out, err))
}

func (s *dbServer) swap(w http.ResponseWriter, r *http.Request) {
	var q swapRequest
	if json.NewDecoder(r.Body).Decode(&q) != nil {
		return
	}
	s.mu.Lock()
	now, err := s.store.SwapToken(r.Context(), s.tables[q.Table], q.Key, q.Was, q.Next)
	if row := q.Table + " " + q.Key; err == nil && now == q.Next && s.last[row] != now {
		s.acceptedLocked(row, now)
	}
	s.mu.Unlock()
	_ = json.NewEncoder(w).Encode(answerOf(orm.Row{Token: now}, nil, err))
}

func (s *dbServer) find(w http.ResponseWriter, r *http.Request) {
	var q findRequest
	if json.NewDecoder(r.Body).Decode(&q) != nil {
		return
	}
	rows, err := s.store.Find(r.Context(), s.tables[q.Table], q.Query)
	a := answerOf(orm.Row{}, nil, err)
	a.Rows = rows
	_ = json.NewEncoder(w).Encode(a)
}

// acceptedLocked checks that tokens only grow.
func (s *dbServer) acceptedLocked(key string, token orm.Token) {
	if token.Compare(s.last[key]) <= 0 {
		s.stats.Violations = append(s.stats.Violations, fmt.Sprintf("I2/I3: %s accepted %v after %v", key, token, s.last[key]))
		return
	}
	s.last[key] = token
}

func answerOf(row orm.Row, out []orm.Outcome, err error) answer {
	a := answer{Row: row, Fenced: errors.Is(err, orm.ErrFenced)}
	for _, o := range out {
		a.Outcomes = append(a.Outcomes, int(o))
	}
	if err != nil {
		a.Error = err.Error()
	}
	return a
}

// remoteDB is the database as a node sees it.
type remoteDB struct {
	url    string
	client http.Client
	record *record
}

var _ orm.Store = (*remoteDB)(nil)

// Capabilities implements orm.Store. Exclusive turns off the heartbeats, which have no table here.
func (*remoteDB) Capabilities() orm.Capabilities {
	return orm.Capabilities{Writers: 2, Exclusive: true}
}

// Migrate implements orm.Store; the database process has done it.
func (*remoteDB) Migrate(context.Context, []*orm.Table) error { return nil }

// Find implements orm.Store, for queries by key.
func (d *remoteDB) Find(ctx context.Context, t *orm.Table, q orm.Query) ([]orm.Row, error) {
	if t.Name == identity.Table {
		return nil, orm.ErrSchema // the tables are fixed
	}
	a, err := d.ask(ctx, "/find", findRequest{t.Name, q})
	return a.Rows, err
}

// Close implements orm.Store.
func (*remoteDB) Close() error { return nil }

func (d *remoteDB) ask(ctx context.Context, path string, q any) (answer, error) {
	var body bytes.Buffer
	if err := json.NewEncoder(&body).Encode(q); err != nil {
		return answer{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, d.url+path, &body)
	if err != nil {
		return answer{}, err
	}
	resp, err := d.client.Do(req)
	if err != nil {
		return answer{}, err
	}
	defer resp.Body.Close()
	var a answer
	if err := json.NewDecoder(resp.Body).Decode(&a); err != nil {
		return a, err
	}
	switch {
	case a.Fenced:
		return a, fmt.Errorf("%s: %w", a.Error, orm.ErrFenced)
	case a.Error != "":
		return a, errors.New(a.Error)
	}
	return a, nil
}

// LoadFence implements orm.Store.
func (d *remoteDB) LoadFence(ctx context.Context, t *orm.Table, key string, first orm.Token) (orm.Row, error) {
	if t.Name == identity.Table {
		return orm.Row{}, orm.ErrSchema // the tables are fixed
	}
	a, err := d.ask(ctx, "/load", loadRequest{t.Name, key, first})
	return a.Row, err
}

// Save implements orm.Store.
func (d *remoteDB) Save(ctx context.Context, groups []orm.Group) ([]orm.Outcome, error) {
	q := make([][]saveWrite, len(groups))
	for i, g := range groups {
		for _, w := range g {
			q[i] = append(q[i], saveWrite{w.Table.Name, w.Key, w.Token, w.Schema, w.Data, w.Mode})
		}
	}
	a, err := d.ask(ctx, "/save", q)
	var out []orm.Outcome
	for _, o := range a.Outcomes {
		out = append(out, orm.Outcome(o))
	}
	return out, err
}

// SwapToken implements orm.Store.
func (d *remoteDB) SwapToken(ctx context.Context, t *orm.Table, key string, was, next orm.Token) (orm.Token, error) {
	a, err := d.ask(ctx, "/swap", swapRequest{t.Name, key, was, next})
	d.record.swapped(a.Row.Token, next)
	return a.Row.Token, err
}

// Tokens implements orm.Store, for the rows that Find returns.
func (d *remoteDB) Tokens(ctx context.Context, t *orm.Table, after string, limit int) ([]orm.Row, error) {
	return d.Find(ctx, t, orm.Query{Limit: limit, After: &orm.Position{Key: after}})
}

// Purge implements orm.Store. It keeps the rows, because the database process checks that the token of a row only grows.
func (*remoteDB) Purge(context.Context, *orm.Table, []orm.Row) error { return nil }

// EmptyRows is not needed by the game.
func (*remoteDB) EmptyRows(context.Context, *orm.Table, string, int) ([]orm.Row, string, error) {
	return nil, "", errors.ErrUnsupported
}

// Count is not needed by the game.
func (*remoteDB) Count(context.Context, *orm.Table, []orm.Condition) (int64, error) {
	return 0, errors.ErrUnsupported
}

// ClearTokens is not needed by the game.
func (*remoteDB) ClearTokens(context.Context, *orm.Table, string, string) error {
	return errors.ErrUnsupported
}

// ListTables is not needed by the game.
func (*remoteDB) ListTables(context.Context) ([]*orm.Table, error) { return nil, errors.ErrUnsupported }

// ScanRows is not needed by the game.
func (*remoteDB) ScanRows(context.Context, *orm.Table, *orm.Position, int) ([]orm.Write, error) {
	return nil, errors.ErrUnsupported
}

// SPDX-License-Identifier: MIT

// The checks with which a node finds out whether it can read and write the database, also while no
// actor loads or saves; see package internal/serving. Package internal/identity calls them.

package orm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/fnv"

	"github.com/troupe-go/troupe/internal/identity"
	"github.com/troupe-go/troupe/orm/internal/conns"
)

const (
	// probeBytes is more than the largest packet of an Ethernet with jumbo frames.
	probeBytes = 10_000
	// probeRows bounds the rows of the probes, because the names of nodes can change with each deploy.
	probeRows = 1024
	// absentKey is the key of a row that does not exist. The key of an actor has a slash.
	absentKey = "troupe:absent"
)

// fencedWrite returns a write that the database must accept as a statement, but that changes no row.
func fencedWrite(t *Table) Write {
	return Write{Table: t, Key: absentKey, Token: Token{Generation: maxTokenPart}, Index: t.ZeroIndex()}
}

// save applies one write, and ignores whether it is fenced.
func (s *identityStore) save(ctx context.Context, w Write) error {
	ctx, cancel := s.request(ctx)
	defer cancel()
	_, err := s.db.store.Save(ctx, []Group{{w}})
	return err
}

// probeTogether sends the fencedWrite of each table in one request. It reports false if the caller must save each write
// by itself: to name a refused table, to check those after a locked one, or because a proxy refuses such a request.
func (s *identityStore) probeTogether(ctx context.Context, tables ...*Table) (decided bool, err error) {
	if len(tables) == 0 {
		return false, nil
	}
	groups := make([]Group, len(tables))
	for i, t := range tables {
		groups[i] = Group{fencedWrite(t)}
	}
	ctx, cancel := s.request(ctx)
	defer cancel()
	_, err = s.db.store.Save(conns.AsProbe(ctx), groups)
	if permanent(err) || locked(err) {
		return false, nil
	}
	return true, err
}

func (s *identityStore) CheckWritable(ctx context.Context) error {
	decided, err := s.probeTogether(ctx, s.table)
	if !decided {
		err = s.save(ctx, fencedWrite(s.table))
	}
	return ignoreSchemaError(err)
}

// ignoreSchemaError returns nil for ErrSchema, because a store may need Migrate in each process before it writes.
func ignoreSchemaError(err error) error {
	if errors.Is(err, ErrSchema) {
		return nil
	}
	return err
}

func (s *identityStore) CheckTables(ctx context.Context) error {
	if !s.Shared() {
		return nil
	}
	ctx, tables := WithNoLockWait(ctx), s.db.sortedTables()
	decided, err := s.probeTogether(ctx, tables...)
	if err != nil {
		return fmt.Errorf("this node cannot write the documents: %w", err)
	}
	if decided {
		return nil
	}
	for _, t := range tables {
		err := s.save(ctx, fencedWrite(t))
		if errors.Is(err, ErrRefused) && !errors.Is(err, identity.ErrForbidden) {
			err = fmt.Errorf("%w; %w", err, identity.ErrForbidden)
		}
		if err != nil && !locked(err) {
			return fmt.Errorf("this node cannot write the documents %q: %w", t.Name, err)
		}
	}
	return nil
}

// checkAtomicGroups saves a group whose second write is fenced, and refuses a database that applies the first. It
// finds engines that no store knows. A database gets this test once, before its first owner, because a server may log the failed write.
func (s *identityStore) checkAtomicGroups(ctx context.Context) error {
	if !s.Shared() {
		return nil
	}
	ctx, cancel := context.WithTimeout(s.conns.Reserve(ctx), 3*identity.RequestTimeout) // for three requests
	defer cancel()
	row, err := s.db.loadUnowned(ctx, s.table, identity.Key)
	noOwner := []byte("{}")
	hasOwner := row.Data != nil && !bytes.Equal(row.Data, noOwner) // another node was faster
	if err != nil || hasOwner {
		return err
	}
	row.Token.Seq++
	fenced := fencedWrite(s.table)
	fenced.Key = identity.Key + ":absent" // stores write in the order of the keys
	if _, err := s.db.store.Save(ctx, []Group{{{Table: s.table, Key: identity.Key, Token: row.Token, Schema: 1, Data: noOwner}, fenced}}); err != nil {
		return err
	}
	stored, err := s.db.store.Tokens(ctx, s.table, "", 1)
	if err != nil || len(stored) == 0 || stored[0].Token != row.Token {
		return err
	}
	return identity.Refusal(fmt.Errorf("%w: the database has committed a part of a transaction that was rolled back; %s", ErrConfig, conns.EngineRemedy))
}

// checkEngine returns the store's refusal of its engine, which an operator can change at any time.
func (s *identityStore) checkEngine(ctx context.Context) error {
	ctx, cancel := s.request(ctx)
	defer cancel()
	return s.conns.CheckEngine(ctx)
}

func (s *identityStore) Probe(ctx context.Context, node string) error {
	if err := s.checkEngine(ctx); err != nil {
		return err
	}
	suspected := s.db.trouble.isSuspected()
	if !suspected && (!s.Shared() || s.lease.isRecent()) {
		return nil
	}
	var err error
	if suspected {
		err = s.probeLargeRow(ctx, node)
	} else {
		// This check repeats, so it uses prepared statements. CheckWritable would send its SQL each time.
		err = ignoreSchemaError(s.save(ctx, fencedWrite(s.table)))
	}
	if locked(err) || errors.Is(err, identity.ErrNoTable) { // a restore is in progress
		err = nil
	}
	if err == nil && s.db.trouble.forbidden.Swap(false) {
		err = s.checkPrivileges(ctx)
	}
	if suspected || err != nil { // a load may have failed meanwhile
		s.db.trouble.suspected.Store(err != nil)
	}
	if err == nil && suspected {
		s.db.trouble.answered() // a commit may be waiting for its next retry
	}
	return err
}

// checkPrivileges updates and inserts a row without a document in each table. It ignores other
// permanent errors, because a constraint may refuse only that row.
func (s *identityStore) checkPrivileges(ctx context.Context) error {
	for _, t := range s.db.sortedTables() {
		insert := Write{Table: t, Key: checkedRow, Schema: 1, Index: t.ZeroIndex(), Mode: Insert}
		for _, w := range []Write{fencedWrite(t), insert} {
			err := s.save(WithNoLockWait(ctx), w)
			outage := err != nil && !permanent(err) && !locked(err)
			if outage || errors.Is(err, identity.ErrForbidden) {
				s.db.trouble.forbidden.Store(true)
				return fmt.Errorf("documents %q: %w", t.Name, err)
			}
		}
	}
	return nil
}

func (s *identityStore) ProbeThoroughly(ctx context.Context, node string) error {
	if s.Shared() {
		s.db.trouble.suspected.Store(true)
	}
	return s.Probe(ctx, node)
}

// probeLargeRow writes and reads a row that needs several packets in each direction.
func (s *identityStore) probeLargeRow(ctx context.Context, node string) error {
	ctx, cancel := s.request(ctx)
	defer cancel()
	owner, err := s.Read(ctx)
	if err != nil {
		return err
	}
	if owner.ID == "" && owner.Lease == nil { // a new row would collide with a restore in progress
		return s.CheckWritable(ctx)
	}
	key := probeKey(node)
	row, err := s.db.loadUnowned(ctx, s.table, key)
	if err != nil {
		return err
	}
	row.Token.Seq++
	data := fmt.Appendf(nil, `{"padding":"%s"}`, bytes.Repeat([]byte("."), probeBytes))
	write := Write{Table: s.table, Key: key, Token: row.Token, Schema: 1, Data: data}
	err = s.save(WithNoLockWait(ctx), write)      // it is fenced if another node shares the row
	if err == nil && len(row.Data) < probeBytes { // the row is new, so its load was small
		_, err = s.db.loadUnowned(ctx, s.table, key)
	}
	if err != nil {
		return err
	}
	write.Mode, write.Data = Insert, []byte("{}") // the row exists, so this only needs the privilege
	return s.save(WithNoLockWait(ctx), write)
}

// probeKey sorts after identity.Key, because older versions read the first row of the table.
func probeKey(node string) string {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(node)) // a hash never fails
	return fmt.Sprint("troupe:probe:", sum.Sum32()%probeRows)
}

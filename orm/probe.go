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

func (s *identityStore) CheckWritable(ctx context.Context) error {
	_, err := s.db.store.Save(ctx, []Group{{fencedWrite(s.table)}})
	if errors.Is(err, ErrSchema) { // a store may need Migrate in each process before it writes
		return nil
	}
	return err
}

func (s *identityStore) CheckTables(ctx context.Context) error {
	if !s.Shared() {
		return nil
	}
	for _, t := range s.db.sortedTables() {
		_, err := s.db.store.Save(WithNoLockWait(ctx), []Group{{fencedWrite(t)}})
		if errors.Is(err, ErrRefused) && !errors.Is(err, identity.ErrForbidden) {
			err = fmt.Errorf("%w; %w", err, identity.ErrForbidden)
		}
		if err != nil && !locked(err) {
			return fmt.Errorf("this node cannot write the documents %q: %w", t.Name, err)
		}
	}
	return nil
}

func (s *identityStore) Probe(ctx context.Context, node string) error {
	suspected := s.db.trouble.suspected.Load()
	if !s.Shared() && !suspected {
		return nil
	}
	err := s.probe(ctx, node)
	if locked(err) || errors.Is(err, identity.ErrNoTable) { // a restore is in progress
		err = nil
	}
	if err == nil && s.db.trouble.forbidden.Swap(false) {
		err = s.checkPrivileges(ctx)
	}
	s.db.trouble.suspected.Store(err != nil)
	if err == nil && suspected {
		s.db.trouble.answered() // a commit may be waiting for its next retry
	}
	return err
}

// checkPrivileges updates and inserts a row without a document in each table. It ignores other
// permanent errors, because a constraint may refuse only that row.
func (s *identityStore) checkPrivileges(ctx context.Context) error {
	for _, t := range s.db.sortedTables() {
		groups := []Group{{fencedWrite(t)}}
		if s.db.store.Capabilities().Inserts {
			groups = append(groups, Group{{Table: t, Key: checkedRow, Schema: 1, Index: t.ZeroIndex(), Mode: Insert}})
		}
		for _, group := range groups {
			_, err := s.db.store.Save(WithNoLockWait(ctx), []Group{group})
			outage := err != nil && !permanent(err) && !locked(err)
			if outage || errors.Is(err, identity.ErrForbidden) {
				s.db.trouble.forbidden.Store(true)
				return fmt.Errorf("documents %q: %w", t.Name, err)
			}
		}
	}
	return nil
}

// probe reads and writes a row that needs several packets in each direction.
func (s *identityStore) probe(ctx context.Context, node string) error {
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
	_, err = s.db.store.Save(WithNoLockWait(ctx), []Group{{write}}) // it is fenced if another node shares the row
	if err != nil || !s.db.store.Capabilities().Inserts {
		return err
	}
	write.Mode, write.Data = Insert, []byte("{}") // the row exists, so this only needs the privilege
	_, err = s.db.store.Save(WithNoLockWait(ctx), []Group{{write}})
	return err
}

// probeKey sorts after identity.Key, because older versions read the first row of the table.
func probeKey(node string) string {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(node)) // a hash never fails
	return fmt.Sprint("troupe:probe:", sum.Sum32()%probeRows)
}
